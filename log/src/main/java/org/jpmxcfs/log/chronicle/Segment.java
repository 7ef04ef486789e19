package org.jpmxcfs.log.chronicle;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;

/** One file of the journal, with Chronicle's number for it. */
record Segment(Path file, int cycle, SegmentStart start) {
    /** The size of its compressed file; 0 if it has none. */
    long compressedBytes() {
        return JournalDirectory.isCompressed(file)
                ? JournalDirectory.compressedFile(file).length()
                : 0;
    }

    boolean exists() {
        return Files.exists(file) || JournalDirectory.isCompressed(file);
    }

    JournalException damaged(String how, long expected) {
        return new JournalException(
                Reason.DAMAGED,
                "entry %d cannot be read: %s %s; run 'jpmxcfs journal verify'"
                        .formatted(expected, JournalDirectory.storedFile(file), how));
    }

    /** The failure for an entry in the segment after this one, which no table lists. */
    JournalException lacksSuccessor(long expected, Segment later) throws JournalException {
        String fault =
                JournalDirectory.list(file.getParent()).stream()
                        .filter(other ->
                                other.compareTo(file) > 0 && other.compareTo(later.file) < 0)
                        .map(other ->
                                JournalDirectory.storedFile(other) + " is damaged at its beginning")
                        .findFirst()
                        .orElse(
                                "the segment after "
                                        + JournalDirectory.storedFile(file)
                                        + " is missing");
        return new JournalException(
                Reason.DAMAGED,
                "entry %d cannot be read: %s; run 'jpmxcfs journal verify'"
                        .formatted(expected, fault));
    }
}
