package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.JournalStat;

/**
 * A start with lower limits of the history, which would delete entries. It is announced, and the
 * former limits hold for a while, so that a mistake can be corrected.
 *
 * @param former the limits that were last in force
 * @param warning what will be deleted, when, and how to prevent it
 */
record LimitChange(History former, String warning) {
    /** The file of the limits in force: the age in minutes, and the size in bytes. */
    private static final Pattern STORED = Pattern.compile("([1-9]\\d{0,11}) ([1-9]\\d{6,17})\n");

    /** Empty if these limits delete nothing that the former ones keep. */
    static Optional<LimitChange> at(
            Instant now,
            History limits,
            JournalStat ofJournal,
            Archive archive,
            DataDirectory data) {
        History former = stored(data);
        if (!limits.isBelow(former)) {
            return Optional.empty();
        }
        archive.load();
        Optional<JournalStat> archived = archive.state().map(Archive.State::records);
        JournalStat journal = archived.orElse(ofJournal); // whichever has the oldest history
        long millis = now.toEpochMilli();
        ToLongFunction<History> firstKept =
                of ->
                        of.firstIndexToKeep(
                                journal,
                                millis,
                                archived.isPresent() ? of.archiveBytesMax(of.bytes()) : of.bytes());
        long first = firstKept.applyAsLong(limits);
        if (first <= firstKept.applyAsLong(former)) {
            return Optional.empty();
        }
        long firstMillis =
                journal.segments().stream()
                        .filter(segment -> segment.firstIndex() == first)
                        .mapToLong(JournalStat.SegmentStat::startedMillis)
                        .findFirst()
                        .orElse(millis);
        String warning =
                "--history was lowered to %s, so the history before %s (entry %d) will be deleted at %s: to keep it, start with --history=%s before then"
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

    /** Notes the limits that are in force from now on. */
    static void store(History limits, DataDirectory data) throws IOException {
        if (limits.text().equals(History.DEFAULT.text())) {
            Files.deleteIfExists(data.historyLimits());
        } else if (!limits.text().equals(stored(data).text())) {
            String line = limits.age().toMinutes() + " " + limits.bytes() + "\n";
            DurableFiles.replace(data.historyLimits(), line.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static History stored(DataDirectory data) {
        try {
            Matcher line = STORED.matcher(Files.readString(data.historyLimits()));
            return line.matches()
                    ? new History(
                            Duration.ofMinutes(Long.parseLong(line.group(1))),
                            Long.parseLong(line.group(2)))
                    : History.DEFAULT;
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            return History.DEFAULT;
        }
    }
}
