package org.jpmxcfs.fuse.mount.kernel.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A notification to the kernel, built in place. One thread. */
public final class Notice {
    /** Size of the largest notice. */
    public static final int BYTES_MAX = 40;

    private static final int INVALIDATE_INODE = 2;
    private static final int RESEND = 7;
    private static final int INCREASE_EPOCH = 8;
    private static final int PRUNE = 9;

    private final ByteBuffer bytes;

    /** Builds notices at the start of {@code bytes}. */
    public Notice(ByteBuffer bytes) {
        this.bytes = bytes.duplicate().order(ByteOrder.nativeOrder());
    }

    /** Invalidates the attributes and all cached content of a node. Returns the size. */
    public int nodeChanged(long node) {
        begin(INVALIDATE_INODE);
        bytes.putLong(node).putLong(0).putLong(0); // from the first byte to the last
        return finish();
    }

    /** Invalidates all names by starting a new epoch. Returns the size. */
    public int epochEnded() {
        begin(INCREASE_EPOCH);
        return finish();
    }

    /**
     * Lets the kernel repeat all requests that were received and not answered. Returns the size.
     */
    public int unansweredWanted() {
        begin(RESEND);
        return finish();
    }

    /** Evicts a node and the names that lead to it, unless it is in use. Returns the size. */
    public int nodeGone(long node) {
        begin(PRUNE);
        bytes.putInt(1).putInt(0).putLong(0).putLong(node);
        return finish();
    }

    private void begin(int code) {
        bytes.clear().position(4);
        bytes.putInt(code).putLong(0); // a notice has no request
    }

    private int finish() {
        bytes.putInt(0, bytes.position());
        return bytes.position();
    }
}
