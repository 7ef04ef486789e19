package org.jpmxcfs.log;

/** Consecutive entries of a journal, by their indexes; both ends are included. */
public record EntryRange(long first, long last) {
    /** The range in a message: {@code entry 7}, or {@code entries 7 to 9}. */
    public String text() {
        return first == last ? "entry " + first : "entries %d to %d".formatted(first, last);
    }
}
