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
        archive.attemptIf(known -> checkNote.isDue(now), () -> runCheck(now, shouldStop));
    }

    private boolean runCheck(Instant now, BooleanSupplier shouldStop) throws IOException {
        trees.deleteDamaged();
        List<ArchiveCheck.Fault> faults;
        try (Timeline source = archive.openJournal()) {
            ProgressListener progress = StoppedException.when(shouldStop);
            faults = archive.checkBefore(source).faults(record -> progress.advance(record, record));
        }
        List<Path> damaged = faults.stream().map(ArchiveCheck.Fault::file).distinct().toList();
        // A reader that has asked for the check may have seen a gap that is gone.
        if (checkNote.isRequested() || !damaged.equals(checkNote.damagedFiles())) {
            faults.forEach(fault -> LOG.warn(fault.sentence()));
            files.noteOtherRecords(
                    faults.stream().mapToLong(ArchiveCheck.Fault::lastIndex).max().orElse(0));
            archive.closeRecords();
            trees.reset();
        }
        checkNote.store(damaged, now);
        archive.readState();
        archive.index(shouldStop);
        return true;
    }
}
