package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores {@link WholeTree}s at the beginnings of an archive's segments, also in an archive that had
 * none. Damage costs the history up to the next one. One thread at a time.
 *
 * <p>The trees have an allowance of space, which grows with time and with the records. So a small
 * tree is stored once a day, and a large one less often.
 */
final class TreeKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(TreeKeeper.class);
    private static final long DAILY_BYTES = 64 << 10;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** This many bytes of records add one to the allowance. */
    private static final int RECORD_BYTES_A_BYTE = 8;

    private final ArchiveFiles files;
    private long triedRecord; // no tree is due at a segment that begins up to here

    TreeKeeper(ArchiveFiles files) {
        this.files = files;
    }

    /** Looks at all segments again, after records or trees have changed. */
    void reset() {
        triedRecord = 0;
    }

    /** The first segment that lacks a tree. */
    Optional<SegmentStat> firstDue(List<SegmentStat> segments, long lastRecord) throws IOException {
        List<WholeTree> trees = new ArrayList<>(WholeTree.listIn(files.trees()));
        long neededBytes = 0; // the oldest segment gets one in any case
        long allowedBytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            SegmentStat segment = segments.get(i);
            SegmentStat next = i + 1 < segments.size() ? segments.get(i + 1) : null;
            long end = next == null ? lastRecord + 1 : next.firstIndex();
            boolean hasTree = false;
            while (!trees.isEmpty() && trees.getFirst().record() < end) {
                hasTree = true;
                neededBytes = Math.max(DAILY_BYTES, trees.removeFirst().diskBytes());
                allowedBytes = 0;
            }
            if (!hasTree
                    && allowedBytes >= neededBytes
                    && segment.firstIndex() > triedRecord
                    && segment.firstIndex() < end) {
                return Optional.of(segment);
            }
            long millis = next == null ? 0 : next.startedMillis() - segment.startedMillis();
            allowedBytes += Math.max(0, millis) * DAILY_BYTES / DAY_MILLIS;
            allowedBytes += segment.diskBytes() / RECORD_BYTES_A_BYTE;
        }
        return Optional.empty();
    }

    /**
     * Stores all trees that are due, in one replay.
     *
     * @param journal that the archive was opened with
     */
    void storeDue(OpenArchive open, Timeline journal, ProgressListener progress)
            throws IOException {
        List<SegmentStat> segments = open.records().stat().segments();
        long lastRecord = open.records().lastIndex();
        Replayer replayer = null;
        try {
            for (Optional<SegmentStat> due = firstDue(segments, lastRecord);
                    due.isPresent();
                    due = firstDue(segments, lastRecord)) {
                Optional<WholeTree> tree =
                        open.entries()
                                .placeOfTree(files.trees(), due.get().firstIndex())
                                .filter(place -> place.index() >= open.timeline().baseIndex());
                if (tree.isPresent()) {
                    replayer =
                            replayer == null
                                    ? start(open, journal, progress, tree.get())
                                    : replayer;
                    store(tree.get(), replayer, progress);
                }
                triedRecord = due.get().firstIndex();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            if (replayer != null) {
                replayer.close();
            }
        }
    }

    private static Replayer start(
            OpenArchive open, Timeline journal, ProgressListener progress, WholeTree first)
            throws IOException {
        return open.timeline().replayerInto(journal, first.index(), Long.MAX_VALUE, progress);
    }

    /** Stores nothing within a gap. */
    private void store(WholeTree tree, Replayer replayer, ProgressListener progress)
            throws IOException {
        replayer.to(tree.index(), progress);
        replayer.handOver();
        if (!replayer.isSubstituted()) {
            files.createTreeDirectory();
            tree.write(replayer.tree(), ArchivedEntries.nodesOfWholeTree(replayer.tree()));
        }
    }

    void delete(Predicate<WholeTree> isUnwanted) throws IOException {
        for (WholeTree tree : WholeTree.listIn(files.trees())) {
            if (isUnwanted.test(tree)) {
                Files.delete(tree.file());
                reset();
            }
        }
    }

    /** Deletes the damaged trees, which are then stored again. */
    void deleteDamaged() throws IOException {
        List<WholeTree> damaged = new ArrayList<>();
        for (WholeTree tree : WholeTree.listIn(files.trees())) {
            if (tree.isDamaged()) {
                LOG.warn("{} is damaged, and is written again", tree.file());
                damaged.add(tree);
            }
        }
        if (!damaged.isEmpty()) {
            files.noteOtherRecords(0); // a gap may have ended at one of them
            delete(damaged::contains);
        }
    }
}
