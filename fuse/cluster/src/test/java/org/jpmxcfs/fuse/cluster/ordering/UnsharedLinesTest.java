package org.jpmxcfs.fuse.cluster.ordering;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnsharedLinesTest {
    private static final LogLine OF_PEER = line("peer", 7, 100, "pvedaemon");
    private static final LogLine EARLIER = line("own", 2, 110, "pvedaemon");
    private static final LogLine LAST = line("own", 3, 120, "pvedaemon");
    private static final LogLine START = line("own", 1, 200, LogLine.DAEMON_TAG);

    private final ClusterLog stored = new ClusterLog();
    private final List<String> sent = new ArrayList<>();
    private final UnsharedLines unshared =
            new UnsharedLines("own", () -> stored, line -> sent.add(line.tag()));

    private static LogLine line(String node, long uid, long timeSeconds, String tag) {
        return new LogLine(uid, 0, timeSeconds, 6, 7, node, "root@pam", tag, "text");
    }

    @BeforeEach
    void recordOwnLines() {
        stored.restore(EARLIER);
        stored.restore(LAST);
    }

    @Test
    void aLineThatTheMergeDoesNotBringBackIsOneGap() throws IOException {
        unshared.check(List.of(START));
        assertEquals(List.of(), sent);

        unshared.check(List.of(OF_PEER, EARLIER, START));
        unshared.check(List.of(OF_PEER, EARLIER, START));

        assertEquals(List.of(LogLine.GAP_TAG), sent);
    }

    @Test
    void anOrdinaryRestartIsNoGap() throws IOException {
        stored.restore(line("own", 4, 130, LogLine.DAEMON_TAG));
        stored.restore(line("own", 5, 140, LogLine.GAP_TAG));

        unshared.check(List.of());
        unshared.check(List.of(START));
        unshared.check(List.of(OF_PEER, EARLIER, LAST, START));

        assertEquals(List.of(), sent);
    }

    @Test
    void aLineThatWasRecordedInTheNextSecondIsNoGap() throws IOException {
        unshared.check(List.of(OF_PEER, line("own", 3, 119, "pvedaemon"), START));

        assertEquals(List.of(), sent);
    }

    @Test
    void aRestartOfAllNodesIsNoGap() throws IOException {
        unshared.check(List.of(line("peer", 1, 190, LogLine.DAEMON_TAG), START));

        assertEquals(List.of(), sent);
    }

    @Test
    void aRestartedObserverDoesNotRepeatTheGap() throws IOException {
        unshared.check(List.of(OF_PEER, EARLIER, START, line("own", 2, 210, LogLine.GAP_TAG)));

        assertEquals(List.of(), sent);
    }
}
