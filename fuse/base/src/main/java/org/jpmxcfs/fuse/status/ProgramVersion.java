package org.jpmxcfs.fuse.status;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

public final class ProgramVersion {
    private static final Pattern NUMBER_AND_TIME =
            Pattern.compile("\\d{1,9}(\\.\\d{1,9})*(\\+\\d{14})?");

    private ProgramVersion() {}

    /** Such as {@code 1.0.0+20261221093000.abcdef0123}, as the launcher gives it. */
    public static String current() {
        return System.getProperty("jpmxcfs.version", "unknown");
    }

    /** Compares by number, and then by the time of the commit; false if a version is unknown. */
    public static boolean isOlder(String version, String other) {
        long[] parts = partsOf(version);
        return parts.length > 0 && Arrays.compare(parts, partsOf(other)) < 0;
    }

    private static long[] partsOf(String version) {
        Matcher known = NUMBER_AND_TIME.matcher(version);
        if (!known.lookingAt()) {
            return new long[0];
        }
        // The -1 ends the number, so that 1.0+TIME comes before 1.0.1.
        return Arrays.stream(known.group().replace("+", ".-1.").split("\\."))
                .mapToLong(Long::parseLong)
                .toArray();
    }

    /** What tells one build from another, also of the same version; empty if unknown. */
    public static String build() {
        return System.getProperty("jpmxcfs.build", "");
    }
}
