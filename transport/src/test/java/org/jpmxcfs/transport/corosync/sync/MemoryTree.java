package org.jpmxcfs.transport.corosync.sync;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/**
 * A tree in memory that follows the rules of pmxcfs to the letter, its oddities included. What it
 * answers is 0 or more, or the negative errno of the original.
 */
public final class MemoryTree {
    /** The versions of pmxcfs whose rules differ. */
    public enum Rules {
        /** Up to 9.1.6, as in the recordings. Older versions of jpmxcfs have them too. */
        OLD,
        /** From 9.1.7 on. */
        NEW
    }

    static final int EACCES = 13;
    static final int EEXIST = 17;
    static final int ENOENT = 2;
    static final int ENOTDIR = 20;
    static final int EFBIG = 27;
    static final int ENOTEMPTY = 39;

    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final byte[] NOTHING = {};
    private static final Pattern GUEST =
            Pattern.compile("nodes/([^/]+)/(qemu-server|openvz|lxc)/([1-9][0-9]*)\\.conf");

    private final TreeMap<Long, WireRow> rows = new TreeMap<>(Long::compareUnsigned);
    private final Map<String, Long> children = new HashMap<>();
    private final Map<Long, Integer> childCounts = new HashMap<>();
    private final RowDigests digests;
    private final Rules rules;
    private int writer; // of the change that is being applied
    private long mtime;

    /** What a path leads to. */
    private record Place(WireRow parent, String name, WireRow row, int errno) {}

    /** An empty tree with the old rules. */
    public MemoryTree(long version, int rootWriter, long rootMtime) {
        this(Rules.OLD, WireRow.root(version, rootWriter, rootMtime));
    }

    /** An empty tree. */
    public MemoryTree(Rules rules, WireRow root) {
        this.rules = rules;
        rows.put(0L, root);
        digests = new RowDigests(root);
    }

    /** A tree with these rows, the root among them. */
    public static MemoryTree of(Collection<WireRow> rows) {
        MemoryTree tree = new MemoryTree(0, 0, 0);
        rows.forEach(tree::put);
        return tree;
    }

    /** Applies a change as the original does. */
    public int apply(int node, int seconds, FileChange change) {
        writer = node;
        mtime = Integer.toUnsignedLong(seconds);
        return switch (change.kind()) {
            case WRITE -> write(change);
            case MAKE_DIRECTORY -> makeDirectory(change);
            case DELETE -> delete(change.path());
            case RENAME -> rename(change);
            case CREATE -> create(change);
            case SET_MTIME -> setMtime(change);
            case REQUEST_UNLOCK -> 0;
            case UNLOCK -> unlock(change);
        };
    }

    /** The rows, in the order of their inodes. */
    public List<WireRow> rows() {
        return new ArrayList<>(rows.values());
    }

    /** The row of an inode, or null. */
    public WireRow row(long inode) {
        return rows.get(inode);
    }

    /** What the tree consists of. */
    public TreeIndex index() {
        return digests.index();
    }

    /** The checksum of a verification. */
    public byte[] checksum() {
        MessageDigest sha = Sha256.begin();
        rows.values().forEach(row -> add(row, sha));
        return sha.digest();
    }

    private static void add(WireRow row, MessageDigest sha) {
        byte[] name = Names.toBytes(row.name());
        ByteBuffer out = ByteBuffer.allocate(37 + name.length).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(row.inode()).putLong(row.version()).putInt(row.writer());
        out.putInt((int) row.mtime()).putInt(row.size()).put(row.type()).putLong(row.parent());
        sha.update(out.put(name).array());
        sha.update(row.type() == WireRow.FILE ? row.data() : NOTHING);
    }

    /** Takes over rows of another tree. */
    public void take(Collection<WireRow> put, Collection<Long> dropped) {
        dropped.forEach(inode -> remove(rows.get(inode)));
        // All old names are free before the new ones are taken: rows may have changed places.
        put.forEach(row -> remove(rows.get(row.inode())));
        put.forEach(this::put);
    }

    /** Names the state of a lock; null when there is no such directory. */
    public byte[] lockDigest(String path) {
        WireRow row = find(path);
        if (row == null || row.type() != WireRow.DIRECTORY) {
            return null;
        }
        MessageDigest sha = Sha256.begin();
        add(row, sha);
        return sha.digest();
    }

    private int write(FileChange c) {
        if (c.offset() + c.data().length > FILE_BYTES_MAX) {
            return -EFBIG;
        }
        Place place = place(c.path());
        if (place.errno != 0) {
            return -place.errno;
        }
        if (isGuestElsewhere(c.path())) {
            return -EEXIST;
        }
        WireRow row = place.row;
        if (row == null || row.type() != WireRow.FILE) {
            return row == null ? -ENOENT : -ENOTDIR;
        }
        int end = (int) c.offset() + c.data().length;
        // Old rules: a file without content gets the requested size, and content only with bytes.
        boolean hasContent = rules == Rules.NEW || row.data().length > 0;
        int size = hasContent && !c.cuts() ? Math.max(end, row.size()) : end;
        byte[] data = hasContent || c.data().length > 0 ? Arrays.copyOf(row.data(), size) : NOTHING;
        System.arraycopy(
                c.data(), 0, data, (int) c.offset() * (data.length > 0 ? 1 : 0), c.data().length);
        change(row, mtime, size, data);
        return c.data().length;
    }

    private int makeDirectory(FileChange c) {
        Place place = place(c.path());
        if (place.errno != 0 || place.row != null) {
            return place.errno != 0 ? -place.errno : -EEXIST;
        }
        add(place, WireRow.DIRECTORY);
        return 0;
    }

    private int create(FileChange c) {
        Place place = place(c.path());
        if (place.errno != 0) {
            return -place.errno;
        }
        if (isGuestElsewhere(c.path())) {
            return -EEXIST;
        }
        if (place.row != null) {
            return place.row.type() == WireRow.FILE ? -EEXIST : -ENOTDIR;
        }
        add(place, WireRow.FILE);
        return 0;
    }

    private int delete(String path) {
        WireRow row = find(path);
        if (row == null || row.inode() == 0) {
            return row == null ? -ENOENT : -EACCES;
        }
        if (hasChildren(row)) {
            return -ENOTEMPTY;
        }
        remove(row);
        stepRoot(mtime);
        return 0;
    }

    private int rename(FileChange c) {
        WireRow from = find(c.path());
        if (from == null || from.inode() == 0) {
            return from == null ? -ENOENT : -EACCES;
        }
        Matcher source = GUEST.matcher(c.path());
        Matcher target = GUEST.matcher(c.to());
        boolean isSame =
                source.matches() && target.matches() && source.group(3).equals(target.group(3));
        if (from.type() == WireRow.FILE && isGuestElsewhere(c.to()) && !isSame) {
            return -EEXIST;
        }
        if (from.type() == WireRow.DIRECTORY && c.path().startsWith("priv/lock/")) {
            return -EACCES;
        }
        Place place = place(c.to());
        if (place.errno != 0) {
            return -place.errno;
        }
        if (rules == Rules.NEW && from.equals(place.row)) {
            return 0;
        }
        if ((place.row != null && hasChildren(place.row))
                || (rules == Rules.NEW && hasChildren(from))) {
            return -ENOTEMPTY;
        }
        // Old rules: what is in the way goes before it is known whether the rest is allowed.
        remove(place.row);
        if (hasChildren(from)) {
            return -ENOTEMPTY;
        }
        remove(from);
        long version = stepRoot(mtime);
        put(
                new WireRow(
                        from.inode(),
                        place.parent.inode(),
                        version,
                        writer,
                        mtime,
                        from.size(),
                        from.type(),
                        place.name,
                        from.data()));
        return 0;
    }

    private int setMtime(FileChange c) {
        Place place = place(c.path());
        if (place.errno != 0) {
            return -place.errno;
        }
        WireRow row = place.row;
        if (row == null) {
            return -ENOENT;
        }
        boolean isLock = row.type() == WireRow.DIRECTORY && c.path().matches("priv/lock/[^/]+");
        if (isLock && (c.offset() < row.mtime() || row.writer() != writer)) {
            return -EACCES;
        }
        change(row, c.offset(), row.size(), row.data());
        return 0;
    }

    private int unlock(FileChange c) {
        boolean isSame = Arrays.equals(c.data(), lockDigest(c.path()));
        return isSame && c.path().startsWith("priv/lock/") ? delete(c.path()) : 0;
    }

    private Place place(String path) {
        String trimmed = path.replaceAll("/+$", "");
        int slash = trimmed.lastIndexOf('/');
        WireRow parent = find(slash < 0 ? "" : trimmed.substring(0, slash));
        String name = trimmed.substring(slash + 1);
        if (parent == null) {
            return new Place(null, name, null, ENOENT);
        }
        if (parent.type() != WireRow.DIRECTORY) {
            return new Place(parent, name, null, ENOTDIR);
        }
        if (name.isEmpty() || name.equals(".") || name.equals("..")) {
            return new Place(parent, name, null, EACCES);
        }
        return new Place(parent, name, child(parent, name), 0);
    }

    private WireRow find(String path) {
        WireRow row = rows.get(0L);
        if (path.equals(".")) {
            return row;
        }
        for (String name : path.split("/")) {
            if (!name.isEmpty()) {
                row = row == null ? null : child(row, name);
            }
        }
        return row;
    }

    private WireRow child(WireRow parent, String name) {
        Long inode = children.get(parent.inode() + "/" + name);
        return inode == null ? null : rows.get(inode);
    }

    private boolean isGuestElsewhere(String path) {
        Matcher guest = GUEST.matcher(path);
        if (!guest.matches()) {
            return false;
        }
        for (WireRow row : rows.values()) {
            if (row.type() == WireRow.FILE && row.name().equals(guest.group(3) + ".conf")) {
                Matcher other = GUEST.matcher(pathOf(row));
                boolean isSame =
                        !other.matches()
                                || (other.group(1).equals(guest.group(1))
                                        && other.group(2).equals(guest.group(2)));
                if (!isSame) {
                    return true;
                }
            }
        }
        return false;
    }

    private String pathOf(WireRow row) {
        WireRow parent = rows.get(row.parent());
        return row.parent() == 0 ? row.name() : pathOf(parent) + "/" + row.name();
    }

    private boolean hasChildren(WireRow row) {
        return childCounts.getOrDefault(row.inode(), 0) > 0;
    }

    private void add(Place place, byte type) {
        long version = stepRoot(mtime);
        long parent = place.parent.inode();
        put(new WireRow(version, parent, version, writer, mtime, 0, type, place.name, NOTHING));
    }

    private void change(WireRow row, long newMtime, int size, byte[] data) {
        long version = stepRoot(newMtime);
        put(
                new WireRow(
                        row.inode(),
                        row.parent(),
                        version,
                        writer,
                        newMtime,
                        size,
                        row.type(),
                        row.name(),
                        data));
    }

    private long stepRoot(long newMtime) {
        long version = rows.get(0L).version() + 1;
        put(WireRow.root(version, writer, newMtime));
        return version;
    }

    private void put(WireRow row) {
        WireRow before = rows.put(row.inode(), row);
        digests.put(row);
        if (row.inode() != 0 && before == null) {
            children.put(row.parent() + "/" + row.name(), row.inode());
            childCounts.merge(row.parent(), 1, Integer::sum);
        }
    }

    private void remove(WireRow row) {
        if (row == null || row.inode() == 0) {
            return;
        }
        rows.remove(row.inode());
        digests.remove(row.inode());
        children.remove(row.parent() + "/" + row.name());
        childCounts.merge(row.parent(), -1, Integer::sum);
    }

    @Override
    public String toString() {
        return index().toString();
    }
}
