package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lines that daemons from before the socket understand, written to plain files. */
class OlderDaemonTest {
    @TempDir Path mount;

    @Test
    void shouldWriteTheLinesOfEarlierVersions() throws IOException {
        assertEquals("flush\n", lineOf(new Request.Flush()));
        assertEquals("verify\n", lineOf(new Request.Verify()));
        assertEquals("move-leader\n", lineOf(new Request.MoveLeader()));
        assertEquals("connect a=10.0.0.1\n", lineOf(new Request.Connect(Map.of("a", "10.0.0.1"))));
        assertEquals(
                "mount-read-only adm /a b\n", lineOf(new Request.MountReadOnly("/a b", "adm")));
    }

    @Test
    void shouldLogInByTheFileOfTheWebUi() throws IOException {
        Path web = Files.writeString(mount.resolve(".jpmxcfs-web"), "http://a\n");

        Request.WebAddress address =
                ControlClient.ask(mount, new Request.AllowLogin("0123456789", 1));

        assertEquals("http://a", address.url());
        assertEquals("0123456789\n", Files.readString(web));
    }

    @Test
    void shouldRefuseWhatItDoesNotKnow() {
        Request.Run run = new Request.Run(List.of(), "/", 0, false, false, "");

        String reason = assertThrows(RefusedException.class, () -> lineOf(run)).reason();

        assertTrue(reason.contains("does not know the request 'run'"), reason);
    }

    @Test
    void shouldNotTakeADaemonThatHasLostItsSocketForAnOlderOne() throws IOException {
        Files.writeString(mount.resolve(".jpmxcfs"), "{\"socket\":{}}");

        String reason =
                assertThrows(
                                RefusedException.class,
                                () -> ControlClient.ask(mount, new Request.Flush()))
                        .reason();

        assertTrue(reason.startsWith("nothing listens at "), reason);
    }

    private String lineOf(Request<?> request) throws IOException {
        Path status = Files.writeString(mount.resolve(".jpmxcfs"), "");
        ControlClient.ask(mount, request);
        return Files.readString(status);
    }
}
