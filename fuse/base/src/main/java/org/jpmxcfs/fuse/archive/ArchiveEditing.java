package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.archive.WholeTree;

/** Lets redactions rewrite the {@link Archive}, and notes those that are done. Any thread. */
public final class ArchiveEditing {
    /** Reads or rewrites the records of an archive, of which none is in the newest segment. */
    @FunctionalInterface
    public interface Edit {
        /** Returns false if it was interrupted. */
        boolean apply(ChronicleJournal records, AuditChain chain) throws IOException;
    }

    private final Archive archive;
    private final ArchiveFiles files;
    private final TreeKeeper trees;
    private final ReentrantLock lock;

    ArchiveEditing(Archive archive, ArchiveFiles files, TreeKeeper trees, ReentrantLock lock) {
        this.archive = archive;
        this.files = files;
        this.trees = trees;
        this.lock = lock;
    }

    /** Whether there is an archive that a redaction has not been carried out in. */
    public boolean lacksRedaction(String id) throws IOException {
        return files.exists() && !files.redacted().contains(id);
    }

    /**
     * Gives a redaction access to the records, if there is an archive.
     *
     * @return false if it was interrupted
     */
    public boolean edit(Edit edit) throws IOException {
        lock.lock();
        try {
            archive.readState();
            if (archive.state().isEmpty()) {
                return true;
            }
            List<SegmentStat> segments = archive.state().get().records().segments();
            if (segments.getLast().firstIndex() <= archive.state().get().records().lastIndex()) {
                archive.closeRecords(); // opening begins a new segment
            }
            archive.openRecords();
            archive.chain().advance(archive.records(), archive.records().lastIndex(), _ -> true);
            return edit.apply(archive.records(), archive.chain());
        } catch (StoppedException stopped) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Replaces rows in the whole trees. Call it within {@link #edit}. */
    public void editTrees(UnaryOperator<Entry> edit) throws IOException {
        trees.deleteDamaged();
        for (WholeTree tree : WholeTree.listIn(files.trees())) {
            tree.edit(edit);
        }
    }

    /** Notes that a redaction has been carried out in the archive, if there is one. */
    public void noteRedacted(String id) throws IOException {
        lock.lock();
        try {
            if (lacksRedaction(id)) {
                Set<String> ids = files.redacted();
                ids.add(id);
                files.storeRedacted(ids);
            }
        } finally {
            lock.unlock();
        }
    }
}
