package org.jpmxcfs.fuse.status;

public final class ProgramVersion {
    private ProgramVersion() {}

    /** Such as {@code 1.0.0+20261221093000.abcdef0123}, as the launcher gives it. */
    public static String current() {
        return System.getProperty("jpmxcfs.version", "unknown");
    }

    /** What tells one build from another, also of the same version; empty if unknown. */
    public static String build() {
        return System.getProperty("jpmxcfs.build", "");
    }
}
