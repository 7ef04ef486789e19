package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.materializer.views.Bookkeeping;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Selects the entries of a journal that an archive keeps, and appends them to it as {@linkplain
 * ArchivedEntries records}. It omits refused and repeated requests, Raft's own entries, routine log
 * lines, and entries that change only {@linkplain Skip ephemeral nodes}, except for requests to
 * {@linkplain HaQueue HA}.
 *
 * <p>Wherever entries are omitted, it writes a {@link Skip} before the next kept entry. A replay of
 * the archive thus gives each kept entry the same inodes and versions as a replay of the journal.
 *
 * <p>This class is not thread-safe, and it must be the only writer of its target.
 */
public final class Archiver {
    /** Stored in archives, where it identifies the transfer that stands for missing entries. */
    static final String GAP_REASON = "the journal no longer had these changes";

    /** Identifies the transfer that a reader returns in place of lost records. */
    static final String DAMAGE_REASON = "damage in the archive has cost these changes";

    /**
     * A copy can be stopped after each <em>part</em>, which ends at this many entries or at {@link
     * #PART_BYTES} of archived contents.
     */
    private static final int PART_ENTRIES = 4 << 10;

    private static final int PART_BYTES = 1 << 20;

    /** The journal of an archive. */
    public interface Target {
        /** The number of the last record. */
        long lastRecord();

        /** Appends the next record, which is part of the entry with this index. */
        void append(Entry record, long index) throws IOException;
    }

    private final Target target;
    private final Predicate<Mutation.LogMessage> isRoutine;
    private long lastIndex;
    private long partBytes; // of the contents that were archived in the present part

    /**
     * Continues an archive.
     *
     * @param lastIndex the last entry of the archive, or of its base
     * @param isRoutine the log lines to omit
     */
    public Archiver(Target target, long lastIndex, Predicate<Mutation.LogMessage> isRoutine) {
        this.target = target;
        this.lastIndex = lastIndex;
        this.isRoutine = isRoutine;
    }

    /** The last entry that the archive covers. */
    public long lastIndex() {
        return lastIndex;
    }

    /**
     * Archives the next entries of a journal.
     *
     * @param shouldStop is asked after each few thousand entries, and each mebibyte of archived
     *     contents
     */
    public void copy(Timeline journal, BooleanSupplier shouldStop) throws IOException {
        long last = journal.lastIndex();
        try (Replayer replayer = journal.at(lastIndex, ProgressListener.NONE)) {
            Entry entry = null;
            for (int count = 1; replayer.tree().appliedIndex() < last; count++) {
                entry = replayer.next(last);
                apply(entry, replayer);
                if (count % PART_ENTRIES == 0 || partBytes >= PART_BYTES) {
                    partBytes = 0;
                    replayer.handOver();
                    if (replayer.tree().openTransfer() == null && shouldStop.getAsBoolean()) {
                        break;
                    }
                }
            }
            if (entry != null && entry.index() > lastIndex) {
                // An entry without effect shows how far the archive reaches.
                Skip skip = Skip.thin(lastIndex, replayer.tree());
                append(skip, withMutation(entry, new Mutation.TermOpened()));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void apply(Entry entry, Replayer replayer) throws IOException {
        Tree tree = replayer.tree();
        Mutation mutation = entry.mutation();
        List<String> paths = Replayer.pathsOf(entry, tree);
        boolean isRequest = HaQueue.isFilledBy(mutation, paths, tree);
        if (!isRequest && isOmitted(mutation, paths, tree)) {
            replayer.apply(entry);
            return;
        }
        Skip skip = null;
        if (isRequest) {
            skip = Skip.thinWith(paths, lastIndex, tree);
        } else if (mutation instanceof Transfer.Begun
                || paths.stream().anyMatch(BackgroundPaths::isEphemeral)) {
            skip = Skip.exact(lastIndex, tree);
        } else if (entry.index() > lastIndex + 1) {
            skip = Skip.thin(lastIndex, tree);
        }
        long version = tree.version();
        long lastUid = tree.clusterLog().lastUid();
        boolean isDone = replayer.apply(entry).isDone();
        if (mutation instanceof Transfer.Committed && isDone) {
            // Its digest would confirm a guess of a content that is redacted later.
            append(skip, RemovedContent.removeFrom(entry));
        } else if (mutation instanceof Mutation.LogMessage line) {
            if (tree.clusterLog().lastUid() != lastUid
                    || Bookkeeping.includes(line.tag(), line.text())) {
                append(skip, entry);
            }
        } else if (mutation instanceof Transfer ? isDone : tree.version() != version) {
            append(skip, entry);
        }
    }

    /** Whether an entry is omitted whatever its outcome is. */
    private boolean isOmitted(Mutation mutation, List<String> paths, Tree tree) {
        return switch (mutation) {
            case Mutation.Write _,
                    Mutation.Create _,
                    Mutation.Rename _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.Delete _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _ ->
                    areEphemeral(mutation, paths, tree);
            // The first line of a node stays, because NodeNames reads the log.
            case Mutation.LogMessage line ->
                    isRoutine.test(line)
                            && tree.clusterLog().newest(ClusterLog.LINES_MAX).stream()
                                    .anyMatch(earlier -> earlier.node().equals(line.node()));
            case Mutation.TermOpened _, Mutation.MembersChanged _, Mutation.VerificationAsked _ ->
                    true;
            case Transfer _ -> false;
        };
    }

    private static boolean areEphemeral(Mutation mutation, List<String> paths, Tree tree) {
        boolean hasDirectory = mutation instanceof Mutation.MakeDirectory;
        for (String path : paths) {
            Attributes node = tree.find(path);
            hasDirectory |= node != null && node.isDirectory();
        }
        for (String path : paths) {
            if (!Skip.isEphemeral(path, hasDirectory)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Continues the archive over entries that the journal no longer has. One transfer leads from
     * the archive's last state to the journal's oldest, so the history shows a gap there.
     */
    public void bridge(Timeline archive, Timeline journal) throws IOException {
        try (Replayer from = archive.at(lastIndex, ProgressListener.NONE);
                Replayer to = journal.replayer()) {
            append(
                    skipOverGap(from.tree(), to.tree(), GAP_REASON),
                    endOfGap(journal.baseIndex(), newestMillisOf(to.tree())));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * The skip with a transfer from one tree to another, which {@link #endOfGap} commits. The first
     * tree loses its ephemeral nodes.
     */
    static Skip skipOverGap(Tree from, Tree to, String reason) {
        long index = from.appliedIndex();
        new Skip(index, from.root(), List.of(), List.of())
                .applyTo(from, index, /* isThin= */ false);
        List<Transfer> parts = new ArrayList<>();
        TreeDifference.of(from, to)
                .forEachPart(
                        new Transfer.Begun(Transfer.Source.DATABASE, 0, to.version(), reason),
                        parts::add);
        parts.removeLast(); // the commit is the entry itself
        return new Skip(index, from.root(), List.of(), parts);
    }

    static Entry endOfGap(long index, long timeMillis) {
        Mutation commit = new Transfer.Committed(RemovedContent.ofSize(Limits.CHECKSUM_BYTES));
        return new Entry(index, 0, 0, 0, timeMillis, commit);
    }

    /** The time of the last change or log line of a tree. */
    static long newestMillisOf(Tree tree) {
        return 1_000
                * tree.clusterLog().newest(1).stream()
                        .mapToLong(LogLine::timeSeconds)
                        .reduce(tree.root().mtime(), Math::max);
    }

    /** Whether a transfer stands for entries that the archive lacks. */
    public static boolean isGap(Transfer.Begun begun) {
        return begun.source() == Transfer.Source.DATABASE
                && (begun.reason().equals(GAP_REASON) || begun.reason().equals(DAMAGE_REASON));
    }

    /** Appends an entry after its skip, which may be null. */
    private void append(Skip skip, Entry entry) throws IOException {
        if (skip != null) {
            for (Entry record :
                    ArchivedEntries.recordsOf(target.lastRecord() + 1, skip, entry.timeMillis())) {
                target.append(record, entry.index());
            }
        }
        target.append(ArchivedEntries.recordOf(target.lastRecord() + 1, entry), entry.index());
        lastIndex = entry.index();
        if (entry.mutation() instanceof Mutation.Write write) {
            partBytes += write.data().length;
        }
    }

    private static Entry withMutation(Entry entry, Mutation mutation) {
        return new Entry(entry.index(), 0, entry.origin(), 0, entry.timeMillis(), mutation);
    }
}
