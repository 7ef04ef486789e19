package org.jpmxcfs.fuse.mount.kernel.protocol;

/**
 * The operations that the kernel requests, as far as this program handles them. The kernel does the
 * others by itself, such as copies between files.
 */
public enum Opcode {
    LOOKUP(1, 0, 1),
    FORGET(2, 8, 0), // removes lookups of a node
    GETATTR(3, 16, 0),
    SETATTR(4, 88, 0),
    READLINK(5, 0, 0),
    MKNOD(8, 16, 1), // creates a file without opening it
    MKDIR(9, 8, 1),
    UNLINK(10, 0, 1),
    RMDIR(11, 0, 1),
    RENAME(12, 8, 2),
    OPEN(14, 8, 0),
    READ(15, 40, 0),
    WRITE(16, 40, 0),
    STATFS(17, 0, 0),
    RELEASE(18, 24, 0), // after the last use of an open file
    FSYNC(20, 16, 0),
    FLUSH(25, 24, 0), // a descriptor of an open file was closed
    INIT(26, 16, 0), // the first request of a mount
    OPENDIR(27, 8, 0),
    READDIR(28, 40, 0),
    RELEASEDIR(29, 24, 0),
    FSYNCDIR(30, 16, 0),
    CREATE(35, 16, 1),
    INTERRUPT(36, 8, 0), // the client of a request has received a signal
    DESTROY(38, 0, 0), // the mount is gone
    BATCH_FORGET(42, 8, 0),
    READDIRPLUS(44, 40, 0), // with the attributes of the entries
    RENAME2(45, 16, 2),
    SYNCFS(50, 8, 0);

    private static final Opcode[] BY_NUMBER = new Opcode[64];

    static {
        for (Opcode opcode : values()) {
            BY_NUMBER[opcode.number] = opcode;
        }
    }

    /** Its number in the protocol. */
    public final int number;

    final int argumentBytes; // the minimum, without names
    final int nameCount; // after the argument

    Opcode(int number, int argumentBytes, int nameCount) {
        this.number = number;
        this.argumentBytes = argumentBytes;
        this.nameCount = nameCount;
    }

    /** The opcode with this number, or null. */
    static Opcode of(int number) {
        return number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : null;
    }

    /** Whether it changes the tree. */
    public boolean isChange() {
        return switch (this) {
            case SETATTR, MKNOD, MKDIR, UNLINK, RMDIR, RENAME, RENAME2, WRITE, CREATE -> true;
            default -> false;
        };
    }

    /** Whether the kernel expects no answer. */
    public boolean isUnanswered() {
        return this == FORGET || this == BATCH_FORGET || this == INTERRUPT || this == DESTROY;
    }
}
