package org.jpmxcfs.fuse.files;

/**
 * An entry as the value of {@code --at} or {@code --since}, such as {@code entry:930}. Advice uses
 * this form, because a command that writes may refuse a plain number as a possible time of day.
 */
public final class EntryArgument {
    public static final String PREFIX = "entry:";

    private EntryArgument() {}

    public static String of(long index) {
        return PREFIX + index;
    }
}
