package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.StoreException;

/** Finds and repairs damage in the archive of a journal. Such damage never affects a start. */
public final class ArchiveCheck {
    private final Path journalDirectory;
    private final JournalConfig config;

    public ArchiveCheck(Path journalDirectory, String bootId) {
        this.journalDirectory = journalDirectory;
        this.config = JournalConfig.of(OpenArchive.recordsIn(journalDirectory), bootId);
    }

    /** Reads the whole archive, and returns its first damage; empty also without an archive. */
    public Optional<String> damage() {
        return firstFault().map(fault -> "the archive of the history is damaged: " + fault);
    }

    private Optional<String> firstFault() {
        try {
            if (!OpenArchive.isIn(journalDirectory) || !ReadOnlyJournal.isIn(journalDirectory)) {
                return Optional.empty();
            }
            Optional<Damage> damage = ChronicleJournal.summarize(config).damage();
            if (damage.isEmpty()) {
                DatabaseOrigin.requireIntact(OpenArchive.baseIn(journalDirectory));
                try (ReadOnlyJournal journal = ReadOnlyJournal.open(journalDirectory)) {
                    OpenArchive.of(journalDirectory, journal.id()).close();
                }
            }
            return damage.map(Damage::sentence);
        } catch (StoreException e) {
            return Optional.of(OpenArchive.unreadableBase(journalDirectory, e).getMessage());
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(FailureText.of(e));
        }
    }

    /**
     * Ends the archive before its first damage, or puts it aside if its beginning is damaged. The
     * next start continues it from the journal, after a gap if that begins later.
     *
     * @return the dated names of the former files
     */
    public List<Path> repair(InstantSource clock) throws IOException {
        new HistoryIndexer(config.directory(), OpenArchive.baseIn(journalDirectory)).dropAll();
        List<Path> kept = new ArrayList<>(ChronicleJournal.repair(config, clock));
        if (firstFault().isPresent() || !OpenArchive.isIn(journalDirectory)) {
            return DatedCopy.put(OpenArchive.directoryIn(journalDirectory), clock.instant())
                    .stream()
                    .toList();
        }
        return kept;
    }
}
