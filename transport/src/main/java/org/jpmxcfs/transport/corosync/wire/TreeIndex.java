package org.jpmxcfs.transport.corosync.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.util.BinarySearch;
import org.jpmxcfs.log.util.Sha256;

/**
 * The digests of all rows of a tree, with the root's version, time and writer. Two trees are the
 * same if and only if their indexes are, byte for byte.
 *
 * <p>In binary: version of the root (8 bytes), largest inode (8), writer (4), time (4), count of
 * entries (4), bytes of all this (4); for each entry, in ascending order, inode (8) and digest
 * (32).
 */
public final class TreeIndex {
    private static final int HEAD_BYTES = 32;
    private static final int ENTRY_BYTES = Long.BYTES + Sha256.BYTES;

    private final byte[] bytes;
    private final ByteBuffer view;

    private TreeIndex(byte[] bytes) {
        this.bytes = bytes;
        this.view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * The index of a tree.
     *
     * @param root the row of inode 0
     * @param digests those of all rows, the root's included, by inode in unsigned order
     */
    public static TreeIndex of(WireRow root, SortedMap<Long, byte[]> digests) {
        int count = digests.size();
        ByteBuffer out =
                ByteBuffer.allocate(HEAD_BYTES + count * ENTRY_BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(root.version()).putLong(count == 0 ? 0 : digests.lastKey());
        out.putInt(root.writer()).putInt((int) root.mtime()).putInt(count).putInt(out.capacity());
        digests.forEach((inode, digest) -> out.putLong(inode).put(digest));
        return new TreeIndex(out.array());
    }

    /** The index that these bytes spell; the array belongs to it from here on. */
    public static TreeIndex decode(byte[] bytes) throws MalformedException {
        if (bytes.length < HEAD_BYTES) {
            throw new MalformedException("index of " + bytes.length + " bytes");
        }
        TreeIndex index = new TreeIndex(bytes);
        long expected = HEAD_BYTES + (long) ENTRY_BYTES * Integer.toUnsignedLong(index.count());
        if (expected != bytes.length || index.view.getInt(28) != bytes.length) {
            throw new MalformedException("index whose lengths do not add up");
        }
        for (int i = 1; i < index.count(); i++) {
            if (Long.compareUnsigned(index.inode(i - 1), index.inode(i)) >= 0) {
                throw new MalformedException("index whose inodes do not rise");
            }
        }
        return index;
    }

    /** The bytes of the index, not to be changed. */
    public byte[] encode() {
        return bytes;
    }

    public long version() {
        return view.getLong(0);
    }

    public int writer() {
        return view.getInt(16);
    }

    /** When it was changed last, seconds since 1970, unsigned 32 bit. */
    public long mtime() {
        return Integer.toUnsignedLong(view.getInt(20));
    }

    /** How many entries there are, the root included. */
    public int count() {
        return view.getInt(24);
    }

    /** Inode of an entry, 0 to {@code count - 1}. */
    public long inode(int entry) {
        return view.getLong(HEAD_BYTES + entry * ENTRY_BYTES);
    }

    public boolean has(long inode) {
        int at =
                BinarySearch.firstFrom(
                        count(), entry -> Long.compareUnsigned(inode(entry), inode) < 0);
        return at < count() && inode(at) == inode;
    }

    public byte[] digest(int entry) {
        int from = HEAD_BYTES + entry * ENTRY_BYTES + Long.BYTES;
        return Arrays.copyOfRange(bytes, from, from + Sha256.BYTES);
    }

    /** Inodes of this tree that are missing or different in any of the others, ascending. */
    public List<Long> lackedByAny(List<TreeIndex> others) {
        TreeSet<Long> inodes = new TreeSet<>(Long::compareUnsigned);
        others.forEach(other -> inodes.addAll(lackedBy(other, true)));
        return List.copyOf(inodes);
    }

    /** Inodes of this tree that are not in use in the other, ascending. */
    public List<Long> unusedIn(TreeIndex other) {
        return lackedBy(other, false);
    }

    private List<Long> lackedBy(TreeIndex other, boolean orOtherwise) {
        List<Long> inodes = new ArrayList<>();
        int j = 0;
        for (int i = 0; i < count(); i++) {
            long inode = inode(i);
            while (j < other.count() && Long.compareUnsigned(other.inode(j), inode) < 0) {
                j++;
            }
            boolean isUsed = j < other.count() && other.inode(j) == inode;
            if (!isUsed || (orOtherwise && !isSame(i, other, j))) {
                inodes.add(inode);
            }
        }
        return inodes;
    }

    private boolean isSame(int entry, TreeIndex other, int otherEntry) {
        int from = HEAD_BYTES + entry * ENTRY_BYTES;
        int otherFrom = HEAD_BYTES + otherEntry * ENTRY_BYTES;
        return Arrays.equals(
                bytes, from, from + ENTRY_BYTES, other.bytes, otherFrom, otherFrom + ENTRY_BYTES);
    }

    /** Whether this tree takes precedence over the other: a later version or time. */
    public boolean isAheadOf(TreeIndex other) {
        int byVersion = Long.compareUnsigned(version(), other.version());
        return byVersion > 0 || (byVersion == 0 && mtime() > other.mtime());
    }

    /** This index without one of its entries, which is not the root. */
    public TreeIndex without(long inode, WireRow root) {
        SortedMap<Long, byte[]> rest = digests();
        rest.remove(inode);
        return of(root, rest);
    }

    /** This index with a row added or replaced. */
    public TreeIndex with(WireRow row, WireRow root) {
        SortedMap<Long, byte[]> next = digests();
        next.put(row.inode(), row.digest());
        return of(root, next);
    }

    private SortedMap<Long, byte[]> digests() {
        SortedMap<Long, byte[]> digests = new TreeMap<>(Long::compareUnsigned);
        for (int entry = 0; entry < count(); entry++) {
            digests.put(inode(entry), digest(entry));
        }
        return digests;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TreeIndex i && Arrays.equals(bytes, i.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "version " + Long.toUnsignedString(version()) + " with " + count() + " entries";
    }
}
