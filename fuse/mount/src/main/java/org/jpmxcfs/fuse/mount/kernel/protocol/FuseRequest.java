package org.jpmxcfs.fuse.mount.kernel.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A request, decoded in place from the buffer that the kernel has filled, so it is valid until the
 * next one is decoded. Each accessor names the opcodes that it applies to. {@link #decode} has
 * checked everything that accessors read. One thread.
 */
public final class FuseRequest {
    /** Size of the header before the argument. */
    public static final int HEADER_BYTES = 40;

    private static final int O_TRUNC = 01000;

    /** Longest name that any kernel sends; older kernels send 1024 bytes at most. */
    public static final int NAME_BYTES_MAX = 4095;

    private static final int ARGUMENT = HEADER_BYTES;
    private static final int FORGET_BYTES = 16;

    private static final int SET_MODE = 1;
    private static final int SET_UID = 1 << 1;
    private static final int SET_GID = 1 << 2;
    private static final int SET_SIZE = 1 << 3;
    private static final int SET_MTIME = 1 << 5;
    private static final int UNCHANGED = -1;

    /** The result of decoding. */
    public enum Verdict {
        /** A complete request. */
        REQUEST,
        /** A request with an unknown opcode; its header is valid. */
        UNKNOWN,
        /** A request with an invalid argument; its header is valid. */
        MALFORMED,
        /** Too short for a header, so it cannot be answered. */
        NOTHING
    }

    private final ByteBuffer bytes;
    private final byte[] name = new byte[NAME_BYTES_MAX];
    private int length;
    private Opcode opcode;
    private int lastName; // offset of the last name

    /** Decodes requests at the start of {@code bytes}. */
    public FuseRequest(ByteBuffer bytes) {
        this.bytes = bytes.duplicate().order(ByteOrder.nativeOrder());
    }

    /** Decodes a request of {@code count} bytes. */
    public Verdict decode(int count) {
        length = count;
        opcode = null;
        if (count < HEADER_BYTES || count > bytes.capacity()) {
            return Verdict.NOTHING;
        }
        if (bytes.getInt(0) != count) {
            return Verdict.MALFORMED;
        }
        Opcode known = Opcode.of(bytes.getInt(4));
        if (known == null) {
            return Verdict.UNKNOWN;
        }
        opcode = known;
        boolean isComplete =
                count >= ARGUMENT + known.argumentBytes && hasNames(known) && isSane(known);
        return isComplete ? Verdict.REQUEST : Verdict.MALFORMED;
    }

    private boolean hasNames(Opcode known) {
        int at = ARGUMENT + known.argumentBytes;
        for (int i = 0; i < known.nameCount; i++) {
            int end = endOfName(at);
            if (end < 0) {
                return false;
            }
            lastName = at;
            at = end + 1;
        }
        return true;
    }

    /** Offset of the NUL after a name; -1 if the name is invalid. */
    private int endOfName(int start) {
        int limit = Math.min(length, start + NAME_BYTES_MAX + 1);
        for (int i = start; i < limit; i++) {
            byte b = bytes.get(i);
            if (b == 0) {
                return i == start ? -1 : i;
            }
            if (b == '/') {
                return -1;
            }
        }
        return -1;
    }

    private boolean isSane(Opcode known) {
        return switch (known) {
            case READ, READDIR, READDIRPLUS -> offset() >= 0 && size() >= 0;
            case WRITE ->
                    offset() >= 0
                            && size() >= 0
                            && size() <= length - ARGUMENT - known.argumentBytes;
            case BATCH_FORGET ->
                    forgetCount() >= 0
                            && forgetCount()
                                    <= (length - ARGUMENT - known.argumentBytes) / FORGET_BYTES;
            default -> true;
        };
    }

    /** The operation; null unless the verdict is {@link Verdict#REQUEST}. */
    public Opcode opcode() {
        return opcode;
    }

    /** The number that matches the answer to the request. */
    public long unique() {
        return bytes.getLong(8);
    }

    /** Whether another process has received it and was killed before it had answered. */
    public boolean isRepeated() {
        return unique() < 0;
    }

    /** Id of the node. */
    public long node() {
        return bytes.getLong(16);
    }

    /** The user id with which the client accesses the file system. */
    public int uid() {
        return bytes.getInt(24);
    }

    /**
     * Thread that makes the request, as seen from the mounting process; 0 if it is not visible
     * there.
     */
    public int pid() {
        return bytes.getInt(32);
    }

    /** The only name, or the first of two, with one char for each byte. */
    public String name() {
        return nameAt(ARGUMENT + opcode.argumentBytes);
    }

    /** RENAME, RENAME2: the second name. */
    public String newName() {
        return nameAt(lastName);
    }

    private String nameAt(int start) {
        int count = endOfName(start) - start;
        bytes.get(start, name, 0, count);
        return new String(name, 0, count, StandardCharsets.ISO_8859_1);
    }

    /** OPEN, CREATE, OPENDIR: flags of open(2). */
    public int openFlags() {
        return bytes.getInt(ARGUMENT);
    }

    /** READ, WRITE, RELEASE, FSYNC and their directory variants: the handle. */
    public long handle() {
        return bytes.getLong(ARGUMENT);
    }

    /** READ, WRITE, READDIR, READDIRPLUS: the offset. */
    public long offset() {
        return bytes.getLong(ARGUMENT + 8);
    }

    /** READ, WRITE, READDIR, READDIRPLUS: the number of bytes. */
    public int size() {
        return bytes.getInt(ARGUMENT + 16);
    }

    /** READ, WRITE: the present open(2) flags of the descriptor. */
    public int descriptorFlags() {
        return bytes.getInt(ARGUMENT + 32);
    }

    /** WRITE: whether the kernel writes back pages of a memory mapping. */
    public boolean isFromPages() {
        return (bytes.getInt(ARGUMENT + 20) & 1) != 0;
    }

    /**
     * Whether a client waits for a change. This excludes writing back pages, which the kernel holds
     * until it is answered.
     */
    public boolean isChange() {
        return opcode != null
                && (opcode.isChange() || isTruncatingOpen())
                && !(opcode == Opcode.WRITE && isFromPages());
    }

    /** Whether it opens an existing file and truncates it. */
    public boolean isTruncatingOpen() {
        return opcode == Opcode.OPEN && (openFlags() & O_TRUNC) != 0;
    }

    /** WRITE: a copy of the bytes. */
    public byte[] data() {
        byte[] data = new byte[size()];
        bytes.get(ARGUMENT + Opcode.WRITE.argumentBytes, data);
        return data;
    }

    /** MKNOD, MKDIR: file type and permission bits. */
    public int mode() {
        return bytes.getInt(ARGUMENT);
    }

    /** RENAME, RENAME2: id of the target directory. */
    public long newDirectory() {
        return bytes.getLong(ARGUMENT);
    }

    /** RENAME2: flags of renameat2(2). */
    public int renameFlags() {
        return bytes.getInt(ARGUMENT + 8);
    }

    /** INTERRUPT: the number of the request whose client has received a signal. */
    public long interrupted() {
        return bytes.getLong(ARGUMENT);
    }

    /** FORGET: the number of lookups to remove. */
    public long forgotten() {
        return bytes.getLong(ARGUMENT);
    }

    /** BATCH_FORGET: the number of nodes. */
    public int forgetCount() {
        return bytes.getInt(ARGUMENT);
    }

    /** BATCH_FORGET: id of the {@code i}th node. */
    public long forgetNode(int i) {
        return bytes.getLong(ARGUMENT + 8 + i * FORGET_BYTES);
    }

    /** BATCH_FORGET: the number of lookups to remove of the {@code i}th node. */
    public long forgotten(int i) {
        return bytes.getLong(ARGUMENT + 8 + i * FORGET_BYTES + 8);
    }

    /** SETATTR: whether the permission bits change. */
    public boolean setsMode() {
        return setsAny(SET_MODE);
    }

    /** SETATTR: the new permission bits. */
    public int newMode() {
        return argumentInt(68);
    }

    /** SETATTR: whether owner or group change. */
    public boolean setsOwner() {
        return setsAny(SET_UID | SET_GID);
    }

    /** SETATTR: the new owner, or -1. */
    public int newUid() {
        return setsAny(SET_UID) ? argumentInt(76) : UNCHANGED;
    }

    /** SETATTR: the new group, or -1. */
    public int newGid() {
        return setsAny(SET_GID) ? argumentInt(80) : UNCHANGED;
    }

    /** SETATTR: whether the size changes. */
    public boolean setsSize() {
        return setsAny(SET_SIZE);
    }

    /** SETATTR: the new size; negative if out of range. */
    public long newSize() {
        return bytes.getLong(ARGUMENT + 16);
    }

    /** SETATTR: whether the modification time changes. */
    public boolean setsMtime() {
        return setsAny(SET_MTIME);
    }

    /** SETATTR: the new modification time, in seconds since 1970. */
    public long newMtime() {
        return bytes.getLong(ARGUMENT + 40);
    }

    private boolean setsAny(int attributes) {
        return (argumentInt(0) & attributes) != 0;
    }

    /** A 32-bit number of the argument, for {@link Negotiation}. */
    int argumentInt(int offset) {
        return bytes.getInt(ARGUMENT + offset);
    }

    /** Size of the argument, including names and data. */
    int argumentSize() {
        return length - ARGUMENT;
    }
}
