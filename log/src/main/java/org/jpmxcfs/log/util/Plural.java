package org.jpmxcfs.log.util;

/** Counts things in messages. */
public final class Plural {
    private Plural() {}

    /** Returns {@code 1 guest}, {@code 2 guests} or {@code 2 entries} for a regular noun. */
    public static String of(long count, String noun) {
        if (count == 1) {
            return "1 " + noun;
        }
        return count + " " + noun.replaceFirst("(?<![aeiou])y$", "ie") + "s";
    }
}
