package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports history that was lost although its limits would have kept it. */
final class HistoryLosses {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final Duration LOSS_REPORTED = Duration.ofDays(1);

    private record Loss(Instant time, String what, long freeBytes) {}

    private final DataDirectory data;
    private final Archive archive;
    private final String journalId;
    private final InstantSource clock;
    private volatile Loss loss; // the last one; null before the first

    HistoryLosses(
            DataDirectory data, Archive archive, ChronicleJournal journal, InstantSource clock) {
        this.data = data;
        this.archive = archive;
        this.journalId = journal.id().toString();
        this.clock = clock;
    }

    /** Notes what the journal loses before an entry, unless the archive has it. */
    void noteInJournal(long firstIndex, long freeBytes) {
        long firstLost = archive.lastIndex() + 1;
        if (archive.state().isEmpty()) {
            noteBefore(firstIndex, freeBytes);
        } else if (firstLost < firstIndex) {
            note("from entry %d to %d".formatted(firstLost, firstIndex - 1), freeBytes);
        }
    }

    void noteBefore(long firstIndex, long freeBytes) {
        note("before entry " + firstIndex, freeBytes);
    }

    private void note(String what, long freeBytes) {
        if (loss == null || !loss.what().equals(what)) {
            loss = new Loss(clock.instant(), what, freeBytes);
            warning().ifPresent(LOG::warn);
        }
    }

    /** When history was last deleted for lack of space, for a day. Any thread. */
    Optional<String> warning() {
        return Optional.ofNullable(loss)
                .filter(last -> !clock.instant().isAfter(last.time().plus(LOSS_REPORTED)))
                .map(last ->
                        "the history %s was deleted at %s, because only %d MiB of the disk were free: free some disk space, or lower the size of --history"
                                .formatted(
                                        last.what(),
                                        last.time().truncatedTo(ChronoUnit.SECONDS),
                                        last.freeBytes() >> 20));
    }

    /** Compares the archive with its mark, which is outside the journal's directory. */
    void watchArchive() {
        try {
            boolean isMarked = isMarked();
            if (archive.state().isPresent() && !isMarked) {
                DurableFiles.replace(
                        data.archiveMark(), journalId.getBytes(StandardCharsets.US_ASCII));
            } else if (isMarked && !data.archive().exists()) {
                LossNote.report(
                        data,
                        data.archive().directory()
                                + " is missing, and with it the history before the journal; if a backup has that directory, put it back",
                        clock.instant());
                forgetArchive();
            }
        } catch (IOException e) {
            LOG.debug("cannot compare the archive with {}", data.archiveMark(), e);
        }
    }

    private boolean isMarked() {
        try {
            return Files.readString(data.archiveMark()).equals(journalId);
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    /** The archive is gone, and that was reported. */
    void forgetArchive() throws IOException {
        Files.deleteIfExists(data.archiveMark());
    }
}
