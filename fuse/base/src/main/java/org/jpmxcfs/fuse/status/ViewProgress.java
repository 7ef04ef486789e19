package org.jpmxcfs.fuse.status;

/**
 * How far the view of objects and settings has followed the journal.
 *
 * @param index the last entry that it has
 * @param storedIndex the position in its file; the entries up to {@code index} changed nothing
 *     more. {@link #UNCHECKED} if the file was not checked since the question.
 * @param lastIndex the last final entry when the question was asked
 */
public record ViewProgress(long index, long storedIndex, long lastIndex) {
    public static final long UNCHECKED = -1;

    /** Whether its file may be read for all entries up to this one. */
    public boolean covers(long entry) {
        return storedIndex != UNCHECKED && index >= entry;
    }
}
