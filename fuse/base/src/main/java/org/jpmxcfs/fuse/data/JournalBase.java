package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;

/** The state that the journal begins with. Without it neither can be replayed. */
final class JournalBase {
    private static final String OF_ANOTHER = "of another journal";

    private JournalBase() {}

    /** Writes a new base if the old one does not fit the journal; returns what that loses. */
    static Optional<String> renew(
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            InstantSource clock)
            throws IOException {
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
            materializer.copyTo(data.base());
        } catch (StoreException e) {
            if (isNew || e.reason() != StoreException.Reason.FULL) {
                throw e;
            }
            // Retention gives the base up on a full disk, and writes it again.
            return Optional.of(
                    "%s, the tree that the journal begins with, was %s. There is no history until the disk has space for it."
                            .formatted(data.base(), trouble));
        }
        if (isNew) {
            return Optional.empty();
        }
        return Optional.of(
                "%s, the tree that the journal begins with, was %s. It now holds the tree as of entry %d; what was before cannot be shown any more.%s"
                        .formatted(
                                data.base(),
                                trouble,
                                materializer.flushedIndex(),
                                kept.map(old -> " The old one is kept as " + old + ".")
                                        .orElse("")));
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
                ? "at entry %d, while the journal has %d to %d"
                        .formatted(base.appliedIndex(), journal.firstIndex(), journal.lastIndex())
                : "";
    }
}
