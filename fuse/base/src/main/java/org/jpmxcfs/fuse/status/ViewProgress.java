package org.jpmxcfs.fuse.status;

import org.jpmxcfs.log.util.Plural;

/**
 * How far the view of objects and settings has followed the journal.
 *
 * @param baseIndex the entry after which it begins
 * @param index the last entry that it has
 * @param storedIndex the position in its file; the entries up to {@code index} changed nothing
 *     more. {@link #UNCHECKED} if the file was not checked since the question.
 * @param lastIndex the last final entry when the question was asked
 */
public record ViewProgress(long baseIndex, long index, long storedIndex, long lastIndex) {
    public static final long UNCHECKED = -1;

    /** Whether its file may be read for all entries up to this one. */
    public boolean covers(long entry) {
        return storedIndex != UNCHECKED && index >= entry;
    }

    public String text() {
        return "the view of the history " + distance();
    }

    /** Such as {@code is 900 entries behind the journal (10 % done)}. */
    public String distance() {
        if (index <= baseIndex || index >= lastIndex) {
            return "is being opened";
        }
        return "is %s behind the journal (%d %% done)"
                .formatted(
                        Plural.of(lastIndex - index, "entry"),
                        100 * (index - baseIndex) / (lastIndex - baseIndex));
    }
}
