package org.jpmxcfs.fuse.mount.kernel.protocol;

import java.nio.ByteBuffer;

/**
 * The protocol version and features that this program and the kernel agree on in INIT.
 *
 * @param minor the minor version to use
 * @param flags features that both support and this program uses
 */
public record Negotiation(int minor, long flags) {
    /** Version of the protocol. */
    public static final int MAJOR = 7;

    /** The oldest minor version with all messages that are used: Linux 4.20. */
    public static final int MINOR_MIN = 28;

    /** The newest minor version that this program was tested with: Linux 6.18 to 7.2. */
    public static final int MINOR_MAX = 45;

    /** The largest write, in bytes. */
    public static final int WRITE_BYTES_MAX = 1 << 20;

    private static final int READAHEAD_BYTES_MAX = 1 << 17;
    private static final int BACKGROUND_MAX = 64;

    /**
     * How long a client waits for an answer before the kernel ends the mount. Without a limit, it
     * would wait for ever for a process that hangs or is not started again. No start takes as long.
     */
    private static final int ANSWER_SECONDS_MAX = 600;

    private static final long ASYNC_READ = 1;
    private static final long OPEN_TRUNCATES = 1 << 3; // open includes O_TRUNC
    private static final long BIG_WRITES = 1 << 5;
    private static final long AUTO_INVALIDATE = 1 << 12;
    private static final long READDIRPLUS = 1 << 13;
    private static final long READDIRPLUS_AUTO = 1 << 14;
    private static final long PARALLEL_DIRECTORIES = 1 << 18;
    private static final long MAX_PAGES = 1 << 22;
    private static final long CACHE_LINKS = 1 << 23;
    private static final long EXTENDED = 1 << 30;
    private static final long DIRECT_MAPPED = 1L << 36;
    private static final long ANSWER_LIMITED = 1L << 42; // Linux 6.15

    private static final long WANTED =
            ASYNC_READ
                    | OPEN_TRUNCATES
                    | BIG_WRITES
                    | AUTO_INVALIDATE
                    | READDIRPLUS
                    | READDIRPLUS_AUTO
                    | PARALLEL_DIRECTORIES
                    | MAX_PAGES
                    | CACHE_LINKS
                    | EXTENDED
                    | DIRECT_MAPPED
                    | ANSWER_LIMITED;

    /** The major version of an INIT request. */
    public static int major(FuseRequest init) {
        return init.argumentInt(0);
    }

    /** The minor version of an INIT request. */
    public static int minor(FuseRequest init) {
        return init.argumentInt(4);
    }

    /** Negotiates with an INIT request of the same major version. */
    public static Negotiation with(FuseRequest init) {
        long offered = init.argumentInt(12) & 0xFFFF_FFFFL;
        if ((offered & EXTENDED) != 0 && init.argumentSize() >= 20) {
            offered |= (long) init.argumentInt(16) << 32;
        }
        return new Negotiation(Math.min(minor(init), MINOR_MAX), offered & WANTED);
    }

    /** Whether the kernel supports everything that is required. */
    public boolean isEnough() {
        return minor >= MINOR_MIN && (flags & MAX_PAGES) != 0;
    }

    /** These features without listings that include attributes. */
    public Negotiation withoutStatusInListings() {
        return new Negotiation(minor, flags & ~(READDIRPLUS | READDIRPLUS_AUTO));
    }

    /**
     * Writes the answer to INIT.
     *
     * @param pageBytes size of the kernel's pages, in which it counts the largest read
     */
    public void put(Reply reply, int pageBytes) {
        ByteBuffer bytes = reply.bytes();
        bytes.putInt(MAJOR).putInt(minor).putInt(READAHEAD_BYTES_MAX).putInt((int) flags);
        bytes.putShort((short) BACKGROUND_MAX).putShort((short) (BACKGROUND_MAX * 3 / 4));
        bytes.putInt(WRITE_BYTES_MAX).putInt(1); // timestamps have a granularity of 1 ns
        bytes.putShort((short) (WRITE_BYTES_MAX / pageBytes)).putShort((short) 0);
        bytes.putInt((int) (flags >>> 32)).putInt(0); // no file systems below this one
        bytes.putShort((short) ANSWER_SECONDS_MAX); // ignored without the flag
        reply.fill(22);
    }

    /** Writes the answer to a kernel with a newer major version, which then repeats INIT. */
    public static void putMajor(Reply reply) {
        reply.bytes().putInt(MAJOR).putInt(MINOR_MAX);
        reply.fill(56);
    }
}
