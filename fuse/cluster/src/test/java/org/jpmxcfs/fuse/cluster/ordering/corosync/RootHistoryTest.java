package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.TreeMap;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.junit.jupiter.api.Test;

class RootHistoryTest {
    private static final long MILLIS = 1_000_000;
    private static final long CUT_NANOS_MAX = 180_000 * MILLIS;

    private final RootHistory history = new RootHistory();

    @Test
    void shouldNotBeSureOfChangesThatCameJustBeforeACut() {
        history.begin(root(10, 1), 0);
        for (int i = 0; i < 50; i++) {
            history.messageReceived(root(10 + i, 1), i * 20 * MILLIS);
        }

        long sure = history.sureVersion(49 * 20 * MILLIS, CUT_NANOS_MAX);

        assertTrue(sure >= 35 && sure <= 50, () -> "sure up to " + sure);
        assertEquals(sure, history.sureVersion(CUT_NANOS_MAX, CUT_NANOS_MAX));
        assertEquals(Long.MAX_VALUE, history.sureVersion(3600_000 * MILLIS, CUT_NANOS_MAX));
    }

    @Test
    void shouldTellAnEarlierStateFromAnother() {
        history.begin(root(10, 1), 0);
        history.messageReceived(root(11, 2), 0);

        assertFalse(history.isForeign(TreeIndex.of(root(10, 1), new TreeMap<>())));
        assertTrue(history.isForeign(TreeIndex.of(root(11, 1), new TreeMap<>())));
        assertFalse(history.isForeign(TreeIndex.of(root(12, 1), new TreeMap<>())));
    }

    private static WireRow root(long version, int writer) {
        return WireRow.root(version, writer, 1_000);
    }
}
