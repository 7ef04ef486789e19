package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds damage in the {@link Archive}, and stores the trees that limit its cost. Any thread. */
public final class ArchiveProtection {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    private final Archive archive;
    private final ArchiveFiles files;
    private final TreeKeeper trees;
    private final CheckNote checkNote;
    private final ChronicleJournal journal;

    ArchiveProtection(
            Archive archive,
            ArchiveFiles files,
            TreeKeeper trees,
            CheckNote checkNote,
            ChronicleJournal journal) {
        this.archive = archive;
        this.files = files;
        this.trees = trees;
        this.checkNote = checkNote;
        this.journal = journal;
    }

    /**
     * Stores the whole trees that are due.
     *
     * @param shouldStop is asked after each entry, and may rest
     */
    public void storeTrees(BooleanSupplier shouldStop) {
        archive.attemptIf(
                known ->
                        trees.firstDue(known.records().segments(), known.records().lastIndex())
                                .isPresent(),
                () -> {
                    try (Timeline source = archive.openJournal();
                            OpenArchive open = archive.openBefore(source)) {
                        if (open.matches(journal)) {
                            trees.storeDue(open, source, StoppedException.when(shouldStop));
                        }
                    }
                    return true;
                });
    }

    /**
     * Reads all files of the archive if that is due, and notes the damaged ones.
     *
     * @param shouldStop is asked after each record, and may rest
     */
    public void check(Instant now, BooleanSupplier shouldStop) {
        archive.attemptIf(_ -> checkNote.isDue(now), () -> runCheck(now, shouldStop));
    }

    private boolean runCheck(Instant now, BooleanSupplier shouldStop) throws IOException {
        trees.deleteDamaged();
        List<ArchiveCheck.Fault> faults = findFaults(shouldStop);
        List<Path> damaged = faults.stream().map(ArchiveCheck.Fault::file).distinct().toList();
        // A reader that has asked for the check may have seen a gap that is gone.
        if (checkNote.isRequested() || !damaged.equals(checkNote.damagedFiles())) {
            faults.forEach(fault -> LOG.warn(fault.sentence()));
            discardDerived(faults);
        }
        // Only now: after a crash, the former note lets the next check discard the rest.
        checkNote.store(damaged, now);
        // The state takes the damaged files from that note, and a damaged base gets no index.
        archive.readState();
        archive.index(shouldStop);
        return true;
    }

    private List<ArchiveCheck.Fault> findFaults(BooleanSupplier shouldStop) throws IOException {
        try (Timeline source = archive.openJournal()) {
            ProgressListener progress = StoppedException.when(shouldStop);
            return archive.checkBefore(source).faults(record -> progress.advance(record, record));
        }
    }

    /**
     * Discards what was derived from the records before some were damaged or put back: the index on
     * disk, the open writer with its list of segments, and which segments have been tried for a
     * whole tree. These three do not depend on each other.
     */
    private void discardDerived(List<ArchiveCheck.Fault> faults) throws IOException {
        long lastGapIndex =
                faults.stream().mapToLong(ArchiveCheck.Fault::lastIndex).max().orElse(0);
        files.noteOtherRecords(lastGapIndex);
        archive.closeRecords();
        trees.reset();
    }
}
