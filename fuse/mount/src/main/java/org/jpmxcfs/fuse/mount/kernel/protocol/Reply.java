package org.jpmxcfs.fuse.mount.kernel.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jpmxcfs.fuse.mount.ops.DirectoryEntry;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.fuse.mount.ops.TreeUsage;

/**
 * An answer, built in place in the buffer that it is sent from. Call {@link #begin}, then the
 * methods for the opcode, then {@link #finish} or {@link #refuse}. One thread.
 */
public final class Reply {
    /** Size of the header before the answer itself. */
    public static final int HEADER_BYTES = 16;

    /** A cache timeout in seconds that never ends in practice: 34 years. */
    public static final long FOREVER = 1L << 30;

    /** Reads and writes of the open file bypass the page cache. */
    public static final int OPEN_DIRECT = 1;

    /** The kernel need not report closed descriptors. */
    public static final int OPEN_NO_FLUSH = 1 << 5;

    private static final int STATFS_BYTES = 80;
    private static final int ATTRIBUTES_BYTES = 88; // struct fuse_attr
    private static final int ENTRY_BYTES = 40 + ATTRIBUTES_BYTES;
    private static final int NAME_HEADER_BYTES = 24; // before a name in a listing
    private static final int TYPE_SHIFT = 12; // from the type in st_mode to the type in a listing

    private final ByteBuffer bytes;
    private final int ownerGid;
    private int listingEnd;

    /** Builds answers at the start of {@code bytes}; root and this group own everything. */
    public Reply(ByteBuffer bytes, int ownerGid) {
        this.ownerGid = ownerGid;
        this.bytes = bytes.duplicate().order(ByteOrder.nativeOrder());
    }

    /** Starts an answer. */
    public void begin() {
        bytes.clear().position(HEADER_BYTES);
    }

    /** Completes an answer and returns its size. */
    public int finish(long unique) {
        return header(0, unique, bytes.position());
    }

    /**
     * Turns the answer into an error and returns its size. Anything that was added to it is
     * dropped.
     *
     * @param error error number, positive
     */
    public int refuse(long unique, int error) {
        return header(-error, unique, HEADER_BYTES);
    }

    private int header(int error, long unique, int length) {
        bytes.putInt(0, length);
        bytes.putInt(4, error);
        bytes.putLong(8, unique);
        return length;
    }

    /**
     * LOOKUP, MKNOD, MKDIR, CREATE and entries of READDIRPLUS: a node with its name.
     *
     * @param nameSeconds how long the kernel may cache the name
     * @param statusSeconds how long the kernel may cache the attributes
     */
    public void putEntry(long node, long nameSeconds, FileStatus status, long statusSeconds) {
        bytes.putLong(node);
        bytes.putLong(0); // generation: ids are never reused
        bytes.putLong(nameSeconds);
        bytes.putLong(statusSeconds);
        bytes.putInt(0);
        bytes.putInt(0);
        put(status);
    }

    /** READDIRPLUS: the kernel looks the name up when it needs the node. */
    public void putNoEntry() {
        fill(ENTRY_BYTES);
    }

    /** GETATTR, SETATTR. */
    public void putAttributes(FileStatus status, long statusSeconds) {
        bytes.putLong(statusSeconds);
        bytes.putLong(0);
        put(status);
    }

    /** OPEN, OPENDIR, and CREATE after its entry. */
    public void putOpened(long handle, int flags) {
        bytes.putLong(handle);
        bytes.putInt(flags);
        bytes.putInt(0);
    }

    /** WRITE: the number of bytes written. */
    public void putCount(int count) {
        bytes.putInt(count);
        bytes.putInt(0);
    }

    /** READ: the bytes. */
    public void putBytes(byte[] array, int start, int length) {
        bytes.put(array, start, length);
    }

    /** READLINK: a text with one char for each byte. */
    public void putText(String text) {
        for (int i = 0; i < text.length(); i++) {
            bytes.put((byte) text.charAt(i));
        }
    }

    /** STATFS. */
    public void putUsage(TreeUsage usage) {
        int start = bytes.position();
        bytes.putLong(usage.blocks()).putLong(usage.blocksFree()).putLong(usage.blocksFree());
        bytes.putLong(usage.entries()).putLong(usage.entriesFree());
        bytes.putInt(TreeUsage.BLOCK_BYTES)
                .putInt(TreeUsage.NAME_BYTES_MAX)
                .putInt(TreeUsage.BLOCK_BYTES);
        fill(STATFS_BYTES - (bytes.position() - start));
    }

    /** READDIR, READDIRPLUS: starts a listing of at most {@code size} bytes. */
    public void beginListing(int size) {
        listingEnd = bytes.position() + Math.min(size, bytes.remaining());
    }

    /**
     * READDIR, and READDIRPLUS after the entry: adds a name to the listing.
     *
     * @param nextOffset the offset that continues after this name; not 0
     * @return false if there is no space for it
     */
    public boolean putName(DirectoryEntry entry, long nextOffset) {
        String name = entry.name();
        if (bytes.position() + nameBytes(name) > listingEnd) {
            return false;
        }
        bytes.putLong(entry.inode()).putLong(nextOffset).putInt(name.length());
        bytes.putInt(entry.mode() >>> TYPE_SHIFT);
        putText(name);
        fill(-name.length() & 7);
        return true;
    }

    /** READDIRPLUS: whether there is space for a name with its entry. */
    public boolean hasRoomForEntry(String name) {
        return bytes.position() + ENTRY_BYTES + nameBytes(name) <= listingEnd;
    }

    private static int nameBytes(String name) {
        return (NAME_HEADER_BYTES + name.length() + 7) & ~7;
    }

    /** The remaining space in bytes. */
    public int room() {
        return bytes.remaining();
    }

    ByteBuffer bytes() {
        return bytes;
    }

    void fill(int count) {
        for (int i = 0; i < count; i++) {
            bytes.put((byte) 0);
        }
    }

    private void put(FileStatus status) {
        bytes.putLong(status.inode).putLong(status.size).putLong(status.blocks);
        bytes.putLong(status.mtime).putLong(status.mtime).putLong(status.mtime);
        bytes.putInt(0).putInt(0).putInt(0); // nanoseconds
        bytes.putInt(status.mode).putInt(status.links).putInt(0).putInt(ownerGid);
        bytes.putInt(0).putInt(TreeUsage.BLOCK_BYTES).putInt(0);
    }
}
