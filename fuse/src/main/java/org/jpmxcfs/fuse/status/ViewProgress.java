package org.jpmxcfs.fuse.status;

/**
 * How far the view of objects and settings has followed the journal.
 *
 * @param index the last entry that it has; -1 if that is not known yet
 * @param storedIndex the position in its file; the entries up to {@code index} changed nothing more
 * @param lastIndex the last final entry when the question was asked
 */
public record ViewProgress(long index, long storedIndex, long lastIndex) {}
