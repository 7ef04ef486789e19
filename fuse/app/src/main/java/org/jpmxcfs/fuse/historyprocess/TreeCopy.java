package org.jpmxcfs.fuse.historyprocess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of the daemon's tree, replayed from the journal. It is loaded at its first use. Reading
 * the mount instead would load the daemon, and a witness has none. Any thread may call.
 *
 * <p>All contents are in memory, so the tree needs no open file, and several threads can read it.
 */
final class TreeCopy implements Supplier<Tree> {
    private static final Logger LOG = LoggerFactory.getLogger(TreeCopy.class);

    /** With more entries to catch up, it is faster to start from a stored state. */
    private static final long BEHIND_MAX = 64 << 10;

    private final DataDirectory data;
    private final LongSupplier appliedIndex;

    // Guarded by this.
    private Replayer replayer; // null until the tree is loaded
    private RecordPosition position; // of the last applied entry; null if it is unknown

    /** All entries up to {@code appliedIndex} are final. */
    TreeCopy(DataDirectory data, LongSupplier appliedIndex) {
        this.data = data;
        this.appliedIndex = appliedIndex;
    }

    /**
     * The tree with all entries that the daemon has applied. Each call asks the daemon, so a caller
     * that reads many files keeps the result.
     *
     * @throws UncheckedIOException if the journal cannot be read
     */
    @Override
    public synchronized Tree get() {
        long last = appliedIndex.getAsLong();
        try {
            if (replayer == null || !catchUp(last)) {
                replayer = null; // its memory is free for the next one
                position = null;
                replayer = load(last);
            }
            return replayer.tree();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The files of the tree that {@link #get} returns now, for reading many of them. */
    SharedFiles files() {
        Tree now = get();
        return new SequencedFiles(() -> now, null);
    }

    /** Returns false if the tree must be loaded again, as after retention or a snapshot. */
    private boolean catchUp(long last) {
        long behind = last - replayer.tree().appliedIndex();
        if (behind <= 0 || behind > BEHIND_MAX) {
            return behind == 0;
        }
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            journal.unlock(); // retention must not wait for this process
            if (position != null) {
                journal.searchEndFrom(replayer.tree().appliedIndex(), position);
            }
            replay(journal.snapshot(last), last);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("the copy of the tree is loaded again", e);
            return false;
        }
    }

    private void replay(EntrySource entries, long last) throws IOException {
        Tree tree = replayer.tree();
        boolean isNear = position != null && entries.holds(tree.appliedIndex(), position);
        try (JournalReader reader =
                entries.reader(tree.appliedIndex() + 1, isNear ? position : null)) {
            while (tree.appliedIndex() < last) {
                Entry entry = reader.next();
                if (entry == null) {
                    throw new UserException("the journal ends before entry " + last);
                }
                replayer.apply(entry);
            }
            position = reader.position();
        }
        replayer.handOver();
    }

    private Replayer load(long last) throws IOException {
        try (OpenPast past = OpenPast.upTo(data, last);
                Replayer loaded = past.timeline().at(last, ProgressListener.NONE)) {
            // In the order of the journal, so that each part of it is decompressed once.
            loaded.tree().entries().stream()
                    .sorted(Comparator.comparingLong(Attributes::version))
                    .forEach(entry -> loaded.tree().content(entry.inode()));
            loaded.handOver();
            return loaded; // closing it ends only its reader
        }
    }
}
