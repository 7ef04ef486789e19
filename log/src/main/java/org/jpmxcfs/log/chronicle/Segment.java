package org.jpmxcfs.log.chronicle;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;

/** One file of the journal, with Chronicle's number for it. */
record Segment(Path file, int cycle, SegmentStart start) {
    /** The size of its compressed file; 0 if it has none. */
    long compressedBytes() {
        return JournalDirectory.compressedFile(file).length();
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
}
