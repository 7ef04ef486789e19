package org.jpmxcfs.fuse.retention;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.data.StoredLimits;
import org.jpmxcfs.log.chronicle.JournalStat;

/**
 * A start with lower limits of the history, which would delete entries. It is announced, and the
 * former limits hold for a while, so that a mistake can be corrected.
 *
 * @param former the limits that were last in force
 * @param warning what will be deleted, when, and how to prevent it
 */
record LimitChange(History former, String warning) {
    /** Empty if these limits delete nothing that the former ones keep. */
    static Optional<LimitChange> at(
            Instant now,
            History limits,
            JournalStat ofJournal,
            Archive archive,
            DataDirectory data) {
        History former = StoredLimits.of(data);
        if (!limits.isBelow(former)) {
            return Optional.empty();
        }
        archive.load();
        Optional<JournalStat> archived = archive.state().map(Archive.State::records);
        JournalStat journal = archived.orElse(ofJournal); // whichever has the oldest history
        long millis = now.toEpochMilli();
        // The most that the new limits may delete, and the least that the former ones do.
        long first = firstKept(limits, journal, archived.isPresent(), new History.Run(0, millis));
        if (first
                <= firstKept(
                        former, journal, archived.isPresent(), new History.Run(millis, millis))) {
            return Optional.empty();
        }
        long firstMillis =
                journal.segments().stream()
                        .filter(segment -> segment.firstIndex() == first)
                        .mapToLong(JournalStat.SegmentStat::startedMillis)
                        .findFirst()
                        .orElse(millis);
        String warning =
                "--history was lowered to %s, so the history before %s (entry %d) will be deleted after %s: to keep it, start with --history=%s before then"
                        .formatted(
                                limits.text(),
                                Instant.ofEpochMilli(firstMillis).truncatedTo(ChronoUnit.SECONDS),
                                archived.isPresent()
                                        ? archive.trimming().firstIndexFrom(first)
                                        : first,
                                now.plus(limits.steadyTime()).truncatedTo(ChronoUnit.SECONDS),
                                former.text());
        return Optional.of(new LimitChange(former, warning));
    }

    private static long firstKept(
            History limits, JournalStat journal, boolean isArchive, History.Run run) {
        return limits.firstIndexToKeep(
                journal, run, isArchive ? limits.archiveBytesMax() : limits.bytes());
    }
}
