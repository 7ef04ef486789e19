package org.jpmxcfs.transport.corosync.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jpmxcfs.log.model.Coded;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;

/**
 * One change of the tree, as a daemon asks all others for it. Paths are in the form of {@link
 * Names}, without a slash at the front, and otherwise as the sender wrote them: an empty component,
 * a dot or a missing name is for the rules of the tree to refuse.
 *
 * <p>In binary: size of the data (4 bytes), offset (4), length of the path (4), length of the
 * target (4), flags (4), path, target, data; both lengths count a final NUL, and 0 stands for none.
 * The two kinds that free a lock are a digest (32) and a path with its NUL.
 *
 * @param to the new path of a rename; null for none
 * @param offset position of the first byte to write, or the modification time to set; unsigned 32
 *     bit
 * @param data the bytes to write, or the digest that names the state of a lock: SHA-256 over its
 *     row; never changed
 * @param cuts whether a file ends behind the written bytes, be it shorter or longer than before
 */
public record FileChange(
        Kind kind, String path, String to, long offset, byte[] data, boolean cuts) {
    /** The kinds of change, in the order of their numbers, which begin with 1. */
    public enum Kind implements Coded {
        WRITE(1), // writes bytes, maybe none, into a file, which grows where needed
        MAKE_DIRECTORY(2),
        DELETE(3), // removes a file or an empty directory
        RENAME(4), // gives an entry another name or parent, and replaces an existing target
        CREATE(5),
        SET_MTIME(6), // sets the modification time; on a lock, renews it
        REQUEST_UNLOCK(
                7), // asks the lowest node to free a lock that it has seen like this for long
        UNLOCK(8); // removes a lock that still is in this state

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    private static final int FIXED_BYTES = 5 * Integer.BYTES;
    private static final byte[] NOTHING = {};

    private FileChange(Kind kind, String path) {
        this(kind, path, null, 0, NOTHING, false);
    }

    public static FileChange write(String path, long offset, byte[] data, boolean cuts) {
        return new FileChange(Kind.WRITE, path, null, offset, data, cuts);
    }

    public static FileChange makeDirectory(String path) {
        return new FileChange(Kind.MAKE_DIRECTORY, path);
    }

    public static FileChange delete(String path) {
        return new FileChange(Kind.DELETE, path);
    }

    public static FileChange rename(String path, String to) {
        return new FileChange(Kind.RENAME, path, to, 0, NOTHING, false);
    }

    public static FileChange create(String path) {
        return new FileChange(Kind.CREATE, path);
    }

    public static FileChange setMtime(String path, long mtime) {
        return new FileChange(Kind.SET_MTIME, path, null, mtime, NOTHING, false);
    }

    public static FileChange requestUnlock(String path, byte[] digest) {
        return new FileChange(Kind.REQUEST_UNLOCK, path, null, 0, digest, false);
    }

    public static FileChange unlock(String path, byte[] digest) {
        return new FileChange(Kind.UNLOCK, path, null, 0, digest, false);
    }

    private static boolean isOfLock(Kind kind) {
        return kind == Kind.REQUEST_UNLOCK || kind == Kind.UNLOCK;
    }

    public int subtype() {
        return kind.code();
    }

    public byte[] encode() {
        byte[] name = Names.toBytes(path + '\0');
        if (isOfLock(kind)) {
            return ByteBuffer.allocate(data.length + name.length).put(data).put(name).array();
        }
        byte[] target = to == null ? NOTHING : Names.toBytes(to + '\0');
        ByteBuffer out =
                ByteBuffer.allocate(FIXED_BYTES + name.length + target.length + data.length)
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(data.length).putInt((int) offset).putInt(name.length).putInt(target.length);
        return out.putInt(cuts ? 1 : 0).put(name).put(target).put(data).array();
    }

    public static FileChange decode(int subtype, byte[] payload) throws MalformedException {
        Kind kind =
                Coded.find(Kind.values(), subtype)
                        .orElseThrow(
                                () -> new MalformedException("change of unknown kind " + subtype));
        if (payload.length < (isOfLock(kind) ? Limits.CHECKSUM_BYTES : FIXED_BYTES)) {
            throw new MalformedException("change of " + payload.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        if (isOfLock(kind)) {
            byte[] digest = new byte[Limits.CHECKSUM_BYTES];
            in.get(digest);
            return new FileChange(
                    kind, Envelope.text(in, in.remaining(), "path"), null, 0, digest, false);
        }
        long size = Integer.toUnsignedLong(in.getInt());
        long offset = Integer.toUnsignedLong(in.getInt());
        long pathBytes = Integer.toUnsignedLong(in.getInt());
        long toBytes = Integer.toUnsignedLong(in.getInt());
        boolean cuts = in.getInt() != 0;
        if (size + pathBytes + toBytes != in.remaining()) {
            throw new MalformedException("change whose lengths do not add up");
        }
        String path = Envelope.text(in, (int) pathBytes, "path");
        String to =
                toBytes == 0 && kind != Kind.RENAME
                        ? null
                        : Envelope.text(in, (int) toBytes, "target");
        byte[] data = new byte[(int) size];
        in.get(data);
        return new FileChange(kind, path, to, offset, data, cuts);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FileChange c
                && kind == c.kind
                && path.equals(c.path)
                && Objects.equals(to, c.to)
                && offset == c.offset
                && Arrays.equals(data, c.data)
                && cuts == c.cuts;
    }

    @Override
    public int hashCode() {
        return Objects.hash(kind, path, offset, Arrays.hashCode(data));
    }

    @Override
    public String toString() {
        return kind + " " + path + (to == null ? "" : " to " + to);
    }
}
