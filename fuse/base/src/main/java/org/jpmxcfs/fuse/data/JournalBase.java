package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the journal begins with. Without it neither can be replayed.
 *
 * @param file its database; one that does not exist stands for the empty tree
 * @param index its last entry
 */
record JournalBase(Path file, long index) {
    private static final Logger LOG = LoggerFactory.getLogger(JournalBase.class);
    private static final String OF_ANOTHER = "of another journal";

    /** The base of a journal, given the position of {@code base.db}. */
    static Optional<JournalBase> of(
            DataDirectory data, DatabasePosition stored, UUID journal, boolean hasFirstEntry) {
        if (stored.follows(journal)) {
            return Optional.of(new JournalBase(data.base(), stored.appliedIndex()));
        }
        return hasFirstEntry && beganEmpty(data, journal)
                ? Optional.of(new JournalBase(data.journal().resolve(".no-base"), 0))
                : Optional.empty();
    }

    /** Entry 1 does not show that: it may also follow a tree that was taken over from pmxcfs. */
    private static boolean beganEmpty(DataDirectory data, UUID journal) {
        try {
            return Files.readString(data.emptyStart()).equals(journal.toString());
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Why {@link #of} has found none. */
    static String absence(DataDirectory data) {
        return "%s, the tree that the journal begins with, is %s, and the journal cannot be replayed without it"
                .formatted(
                        data.base(),
                        Files.exists(data.base()) ? "damaged or " + OF_ANOTHER : "missing");
    }

    /** The position of a database; none if it is missing or damaged. */
    static DatabasePosition positionOf(Path database) throws StoreException {
        try {
            return DatabasePosition.of(database).orElse(DatabasePosition.NONE);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            return DatabasePosition.NONE;
        }
    }

    /** Records it if the base is the empty tree, so that the journal can be replayed without it. */
    static void noteIfEmpty(DataDirectory data, ChronicleJournal journal) {
        if (journal.firstIndex() > 1 || beganEmpty(data, journal.id())) {
            return;
        }
        try {
            DatabasePosition base = positionOf(data.base());
            if (base.follows(journal.id())
                    && base.appliedIndex() == 0
                    && base.treeVersion() == SqliteStore.UNTOUCHED_VERSION) {
                DurableFiles.replace(
                        data.emptyStart(),
                        journal.id().toString().getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException e) {
            LOG.debug(
                    "cannot write {}, which records that the journal began with an empty tree",
                    data.emptyStart(),
                    e);
        }
    }

    /** Writes a new base if the old one does not fit the journal; returns what that loses. */
    static Optional<String> renew(
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            InstantSource clock)
            throws IOException {
        Optional<BaseDraft> draft = BaseDraft.recover(data, journal);
        if (draft.isPresent()) {
            return store(draft.get(), data);
        }
        String trouble = trouble(data.base(), journal);
        if (trouble.isEmpty()) {
            return Optional.empty();
        }
        boolean isNew =
                journal.lastIndex() < journal.firstIndex()
                        && materializer.flushedIndex() + 1 == journal.firstIndex();
        // That of another journal is needed with it: a crash may interrupt putting both aside.
        boolean isKept = !isNew || trouble.equals(OF_ANOTHER);
        Optional<Path> kept =
                isKept ? DatedCopy.put(data.base(), clock.instant()) : Optional.empty();
        try {
            if (!isNew && journal.firstIndex() == 1 && beganEmpty(data, journal.id())) {
                try (Timeline past = Timeline.open(journal, journal.id(), data.base(), null)) {
                    past.rebuild(data.base(), 0, List.of(), ProgressListener.NONE);
                }
                return Optional.of(
                        "%s, the tree that the journal begins with, was %s. That tree was empty, so the file was written again."
                                .formatted(data.base(), trouble));
            }
            materializer.copyTo(data.base());
        } catch (StoreException e) {
            if (isNew || e.reason() != StoreException.Reason.FULL) {
                throw e;
            }
            // Retention gives the base up on a full disk, and writes it again.
            return Optional.of(
                    "%s, the tree that the journal begins with, was %s. There is no history until the disk has space for a new copy of that file."
                            .formatted(data.base(), trouble));
        }
        if (isNew) {
            return Optional.empty();
        }
        LossNote.write(
                data,
                "%s was %s, so the journal's history begins after entry %d"
                        .formatted(data.base(), trouble, materializer.flushedIndex()),
                clock.instant());
        return Optional.of(
                "%s, the tree that the journal begins with, was %s. The history now begins after entry %d; earlier changes can no longer be shown.%s"
                        .formatted(
                                data.base(),
                                trouble,
                                materializer.flushedIndex(),
                                kept.map(old -> " The old file is backed up as " + old + ".")
                                        .orElse("")));
    }

    /** If the disk still cannot take the draft, retention stores it later. */
    private static Optional<String> store(BaseDraft draft, DataDirectory data) {
        try {
            Backups.copyWhole(draft.file(), data.base());
            draft.delete();
            return Optional.empty();
        } catch (StoreException e) {
            LOG.debug("cannot store {}", draft.file(), e);
            return Optional.of(
                    "%s, the tree that the journal begins with, cannot be written, and waits in %s. Free some disk space before the next reboot, or the history that is not archived is lost."
                            .formatted(data.base(), draft.directory()));
        }
    }

    private static String trouble(Path base, ChronicleJournal journal) throws StoreException {
        try {
            return DatabasePosition.of(base).map(found -> gap(found, journal)).orElse("missing");
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            return "damaged";
        }
    }

    private static String gap(DatabasePosition base, ChronicleJournal journal) {
        if (!base.follows(journal.id())) {
            return OF_ANOTHER;
        }
        return base.appliedIndex() + 1 < journal.firstIndex()
                        || base.appliedIndex() > journal.lastIndex()
                ? "a database as of entry %d, which does not match the journal (entries %d to %d)"
                        .formatted(base.appliedIndex(), journal.firstIndex(), journal.lastIndex())
                : "";
    }
}
