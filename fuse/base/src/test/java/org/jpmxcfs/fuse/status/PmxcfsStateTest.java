package org.jpmxcfs.fuse.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PmxcfsStateTest {
    @ParameterizedTest
    @CsvSource({
        "writable, WRITABLE, false",
        "no-quorum, NO_QUORUM, false",
        "ahead, AHEAD, false",
        "not-running, NOT_RUNNING, true",
        "hung, HUNG, true",
        "of-a-later-version, AHEAD, false"
    })
    void shouldTakeTheStateFromItsFieldWhateverTheTroubleSays(
            String name, PmxcfsState expected, boolean isUnusable) throws IOException {
        NodeStatus status =
                read(
                        "{\"mode\":\"observer\",\"trouble\":\"pmxcfs is not running; x\",\"pmxcfs\":\"%s\"}"
                                .formatted(name));

        assertEquals(Optional.of(expected), status.pmxcfsState());
        assertEquals(isUnusable, status.whyPmxcfsIsUnusable().isPresent());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    WRITABLE    | ""
                    NO_QUORUM   | pmxcfs has no quorum, so the changes of other nodes are not recorded; see 'pvecm status'
                    NOT_RUNNING | pmxcfs is not running; start it with 'systemctl start pve-cluster'
                    HUNG        | pmxcfs does not answer; if that lasts, check its disk and Corosync, and see 'journalctl -u pve-cluster'
                    AHEAD       | recording is paused: less than 256 MB of the disk are free; free some space
                    """)
    void shouldUnderstandTheSentencesOfTheLastRelease(PmxcfsState expected, String trouble)
            throws IOException {
        NodeStatus status = read("{\"mode\":\"observer\",\"trouble\":\"%s\"}".formatted(trouble));

        assertEquals(Optional.of(expected), status.pmxcfsState());
    }

    @Test
    void shouldBeInTheStatusOfAnObserverOnly() throws IOException {
        OrderStatus observer = OrderStatus.ofObserver(PmxcfsState.NO_QUORUM).with(Optional.empty());
        NodeStatus single = read("{\"mode\":\"local\",\"trouble\":\"pmxcfs is not running; x\"}");

        assertEquals("no-quorum", StatusJson.tree(observer).path("pmxcfs").asString());
        assertEquals(Optional.empty(), single.pmxcfsState());
    }

    private static NodeStatus read(String json) throws IOException {
        return StatusJson.read(json.getBytes(StandardCharsets.UTF_8), NodeStatus.class);
    }
}
