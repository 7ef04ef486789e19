package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An archive as it is at one moment, for reading. Another process may be writing it. One thread.
 *
 * @param records its journal, which keeps its segments until it is unlocked or closed
 */
public record OpenArchive(ReadOnlyJournal records, ArchivedEntries entries, Timeline timeline)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenArchive.class);

    /** The directory of the archive of a journal. */
    public static Path directoryIn(Path journalDirectory) {
        return journalDirectory.resolve(".archive");
    }

    /** The archive's own journal. */
    public static Path recordsIn(Path journalDirectory) {
        return directoryIn(journalDirectory).resolve("records");
    }

    /** The state that an archive begins with. */
    public static Path baseIn(Path journalDirectory) {
        return directoryIn(journalDirectory).resolve("base.db");
    }

    /** The file with {@link #lastGapIn}. It is replaced before and after a gap is added. */
    public static Path gapFileIn(Path journalDirectory) {
        return directoryIn(journalDirectory).resolve("gap");
    }

    /**
     * The entry that ends the archive's newest gap; empty if it has none. A view that was built
     * before may list changes in the gap, whose contents are gone.
     */
    public static String lastGapIn(Path journalDirectory) throws IOException {
        try {
            return Files.readString(gapFileIn(journalDirectory), StandardCharsets.ISO_8859_1)
                    .strip();
        } catch (NoSuchFileException none) {
            return "";
        }
    }

    /** As {@link #lastGapIn}: 0 without a gap, and the largest index if its file is damaged. */
    public static long lastGapIndexIn(Path journalDirectory) throws IOException {
        String text = lastGapIn(journalDirectory);
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException damaged) {
            return Long.MAX_VALUE;
        }
    }

    /** The IDs of the redactions that were carried out in it. Earlier releases skip an archive. */
    static Path redactedIn(Path journalDirectory) {
        return directoryIn(journalDirectory).resolve("redacted");
    }

    /** What a copy of an archive needs beside its records; not all of them exist. */
    public static List<Path> filesBesideRecords(Path journalDirectory) {
        return List.of(
                baseIn(journalDirectory),
                gapFileIn(journalDirectory),
                redactedIn(journalDirectory));
    }

    /** Whether a journal has an archive, readable or not. */
    public static boolean isIn(Path journalDirectory) throws IOException {
        return ReadOnlyJournal.isIn(recordsIn(journalDirectory));
    }

    /** Opens the archive of a journal, which must have one. */
    public static OpenArchive of(Path journalDirectory, UUID journalId) throws IOException {
        // The records first: they stay from then on, and the base can only become newer.
        Path directory = recordsIn(journalDirectory);
        ReadOnlyJournal records = ReadOnlyJournal.open(directory);
        try {
            EntrySource snapshot = records.snapshot();
            Path base = baseIn(journalDirectory);
            ArchivedEntries entries =
                    new ArchivedEntries(snapshot, records.stat(), DatabasePosition.indexOf(base));
            return new OpenArchive(
                    records,
                    entries,
                    Timeline.open(entries, journalId, base, HistoryIndex.in(directory)));
        } catch (StoreException e) {
            records.close();
            throw unreadableBase(journalDirectory, e);
        } catch (IOException | RuntimeException e) {
            records.close();
            throw e;
        }
    }

    /** Replaces a failure whose advice is meant for {@code config.db}. */
    static IOException unreadableBase(Path journalDirectory, StoreException cause) {
        return cause.reason() == StoreException.Reason.DAMAGED
                ? new IOException(baseIn(journalDirectory) + " is damaged", cause)
                : cause;
    }

    /**
     * Opens the archive of a journal if it has one that can be opened. The recent history must not
     * depend on it; the daemon reports an archive that it cannot open.
     */
    public static Optional<OpenArchive> find(Path journalDirectory, UUID journalId) {
        try {
            return isIn(journalDirectory)
                    ? Optional.of(of(journalDirectory, journalId))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("the history begins with the journal", e);
            return Optional.empty();
        }
    }

    /** Whether history before its base was recorded, and has been deleted. */
    public boolean hasDeletedHistory() throws IOException {
        return records.firstIndex() > 1 || timeline.isBaseAdvanced(); // see Archive.create
    }

    /**
     * Whether the journal has the archive's last entry, or begins after it. A rejoin or a repair
     * may have given other entries the indexes of archived ones.
     */
    public boolean matches(EntrySource journal) throws IOException {
        long last = entries.lastIndex();
        if (last < journal.firstIndex() || last > journal.lastIndex()) {
            return last <= journal.lastIndex();
        }
        Entry archived = entries.entry(last, null);
        Entry original = journal.entry(last, null);
        return archived == null
                || archived.mutation()
                        instanceof Transfer.Committed // that of a gap has no original
                || (archived.timeMillis() == original.timeMillis()
                        && archived.origin() == original.origin());
    }

    @Override
    public void close() throws IOException {
        try (records) {
            timeline.close();
        }
    }
}
