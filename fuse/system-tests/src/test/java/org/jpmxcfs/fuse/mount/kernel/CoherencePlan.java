package org.jpmxcfs.fuse.mount.kernel;

import java.util.Locale;

/**
 * The files of the coherence stress and the changes of each. Versions start with 1. If the result
 * of a change is unknown, it may still take effect, so that file is abandoned. Another one replaces
 * it, with the first version of the next {@link #VERSIONS_MAX}.
 */
enum CoherencePlan {
    /** Changed in place; always the same size. */
    SAME,
    /** Changed in place; larger each time, until it is replaced by a small one. */
    GROWING,
    /** Replaced as a whole. */
    REPLACED,
    /** Rewritten, and each fourth time restored to the content of two versions before. */
    RESTORED,
    /** A file whose name contains its version and changes with it. */
    NAMED;

    /** How many files there are of each. */
    static final int FILES = 4;

    /** The number of clients that change the files, each its share. */
    static final int SHARES = 2;

    private static final long VERSIONS_MAX = 1_000_000; // of one file; a multiple of ROUND
    private static final int ROUND = 4;

    /** Whose share a file is. */
    static int share(int file) {
        return file % SHARES;
    }

    /** Whether a version is the first one of its file. */
    static boolean isFirst(long version) {
        return version % VERSIONS_MAX == 1;
    }

    /** The first version of the file that takes the place of that with this version. */
    static long nextFirst(long version) {
        return (version / VERSIONS_MAX + 1) * VERSIONS_MAX + 1;
    }

    /** Whether all has happened to a file that can. */
    static boolean isWholeRound(long version) {
        return version % VERSIONS_MAX > ROUND;
    }

    /** Whether a version is a restored earlier one. */
    boolean isRestored(long version) {
        return this == RESTORED && version % ROUND == ROUND - 1;
    }

    /** The number in the content of a version. */
    private long number(long version) {
        return isRestored(version) ? version - 2 : version;
    }

    /** The newest version whose content has this number. */
    long newest(long number) {
        return number > 0 && isRestored(number + 2) ? number + 2 : number;
    }

    /** Whether its versions differ in size. */
    boolean isSized() {
        return this != SAME;
    }

    int size(long version) {
        return VersionedText.size(number(version), isSized());
    }

    byte[] text(long version) {
        return VersionedText.of(number(version), isSized());
    }

    /** Place on the board. */
    int slot(int file) {
        return ordinal() * FILES + file;
    }

    String directory() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Where a version is. */
    String path(int file, long version) {
        long name = this == NAMED ? version : version / VERSIONS_MAX;
        return directory() + "/" + file + "-" + name;
    }
}
