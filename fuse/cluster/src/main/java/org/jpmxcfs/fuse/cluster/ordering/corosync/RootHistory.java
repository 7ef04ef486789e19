package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.concurrent.TimeUnit;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/**
 * The recent states of a tree, each known by its root: version, time and writer of the last change.
 * One thread at a time.
 */
final class RootHistory {
    private static final int STATES_MAX = 1 << 13;

    /** A change that arrived this long before another one has reached all members. */
    private static final long SURE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final long[] versions = new long[STATES_MAX];
    private final long[] changes = new long[STATES_MAX]; // time and writer
    private long sureVersion;
    private long markedVersion;
    private long markedNanos;
    private long changedNanos; // when the newest state was seen first

    /** All members have the tree of this node now. */
    void begin(WireRow root, long nowNanos) {
        add(root, nowNanos);
        sureVersion = 0;
        markedVersion = root.version();
        markedNanos = nowNanos;
    }

    /** The present state, when a message has come or the members have changed. */
    void add(WireRow root, long nowNanos) {
        int place = (int) (root.version() % STATES_MAX);
        if (versions[place] != root.version()) {
            changedNanos = nowNanos;
        }
        versions[place] = root.version();
        changes[place] = change((int) root.mtime(), root.writer());
    }

    /**
     * The last version that had certainly reached all members when some were cut off.
     *
     * @param cutNanosMax Corosync has noticed a cut by then
     */
    long sureVersion(long nowNanos, long cutNanosMax) {
        return nowNanos - changedNanos > cutNanosMax ? Long.MAX_VALUE : sureVersion;
    }

    /** A message has arrived, so all members have the messages of a while before. */
    void messageReceived(WireRow root, long nowNanos) {
        add(root, nowNanos);
        if (nowNanos - markedNanos >= SURE_NANOS) {
            sureVersion = markedVersion;
            markedVersion = root.version();
            markedNanos = nowNanos;
        }
    }

    /** Whether the tree never was in this state; false also if that is too long ago to know. */
    boolean isForeign(TreeIndex state) {
        int place = (int) (state.version() % STATES_MAX);
        return versions[place] == state.version()
                && changes[place] != change((int) state.mtime(), state.writer());
    }

    private static long change(int seconds, int writer) {
        return ((long) seconds << Integer.SIZE) | Integer.toUnsignedLong(writer);
    }
}
