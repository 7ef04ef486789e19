package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.history.TransferSummary;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * A gap of the history, as seen from a time within it. It begins with the last recorded write, and
 * ends with the state transfers that stand for the missing writes.
 *
 * @param toMillis empty if the gap lasts until now
 * @param interruption why the node does not record now; empty for a gap that has ended
 * @param changedPaths the configuration that is known to have changed within the gap
 * @param doubtfulPaths all paths that differ after the gap, or are not proven to be the same
 * @param unchangedFiles the files that have had one version throughout the gap
 */
record UnrecordedPeriod(
        long fromMillis,
        OptionalLong toMillis,
        Optional<String> interruption,
        List<String> changedPaths,
        Set<String> doubtfulPaths,
        Set<String> unchangedFiles) {

    /** The gap that contains a time, whose last entry has this index; empty if there is none. */
    static Optional<UnrecordedPeriod> at(
            Timeline timeline, long index, long timeMillis, RecordingCheck recording)
            throws IOException {
        Optional<Entry> next = nextWriteOrTransfer(timeline, index);
        if (next.isEmpty()) {
            Optional<String> interruption = recording.interruption();
            return interruption.isEmpty()
                    ? Optional.empty()
                    : Optional.of(untilNow(timeline, index, interruption.get()));
        }
        if (isWrite(next.get())) {
            return Optional.empty();
        }
        // An archive omits HA's writes, so the gap may begin long after the entry.
        return ofTransfersAfter(timeline, index)
                .filter(gap -> !timeline.isArchived(index) || gap.fromMillis <= timeMillis);
    }

    /** Spares most questions the replay. A node that misses writes still adds log lines. */
    private static Optional<Entry> nextWriteOrTransfer(Timeline timeline, long index)
            throws IOException {
        if (index == timeline.lastIndex()) {
            return Optional.empty();
        }
        try (JournalReader reader = timeline.entriesFrom(index + 1)) {
            Entry entry = reader.next();
            while (entry != null && entry.index() <= timeline.lastIndex()) {
                if (isWrite(entry) || entry.mutation() instanceof Transfer) {
                    return Optional.of(entry);
                }
                entry = reader.next();
            }
            return Optional.empty();
        }
    }

    private static UnrecordedPeriod untilNow(Timeline timeline, long index, String interruption)
            throws IOException {
        try (Replayer replayer = timeline.at(index, ProgressListener.NONE)) {
            return new UnrecordedPeriod(
                    replayer.tree().root().mtime() * 1_000,
                    OptionalLong.empty(),
                    Optional.of(interruption),
                    List.of(),
                    Set.of(),
                    Set.of());
        }
    }

    /** Also a refused write shows that the node was recording. */
    private static boolean isWrite(Entry entry) {
        return entry.mutation() instanceof Mutation.Rename || entry.mutation().at() != null;
    }

    /** An observer makes one transfer for each known author, so all up to the next write count. */
    private static Optional<UnrecordedPeriod> ofTransfersAfter(Timeline timeline, long index)
            throws IOException {
        try (Replayer replayer = timeline.at(index, ProgressListener.NONE)) {
            List<PathChange> transfers = new ArrayList<>();
            long fromMillis = 0;
            long version = 0; // after the newest transfer
            while (replayer.tree().appliedIndex() < timeline.lastIndex()) {
                Entry entry = replayer.next(timeline.lastIndex());
                Attributes root = replayer.tree().root();
                boolean followsOmittedWrite = !transfers.isEmpty() && root.version() != version;
                if (isWrite(entry) || followsOmittedWrite) {
                    break;
                }
                PathChange transfer = replayer.change(entry);
                if (transfer != null) {
                    fromMillis = transfers.isEmpty() ? root.mtime() * 1_000 : fromMillis;
                    version = replayer.tree().version();
                    transfers.add(transfer);
                }
            }
            return transfers.isEmpty()
                    ? Optional.empty()
                    : Optional.of(of(fromMillis, transfers, replayer.tree()));
        }
    }

    private static UnrecordedPeriod of(long fromMillis, List<PathChange> transfers, Tree after) {
        Set<String> unchanged =
                after.entries().stream()
                        .filter(node -> !node.isDirectory())
                        .map(file -> after.pathOf(file.inode()))
                        .collect(Collectors.toCollection(HashSet::new));
        SortedSet<String> changed = new TreeSet<>();
        Set<String> doubtful = new HashSet<>();
        for (PathChange transfer : transfers) {
            TransferSummary summary = transfer.takeover();
            doubtful.addAll(summary.sizes().keySet());
            // The transfer of a repair also has the files whose content is merely unproven.
            if (!summary.isOfDamage()) {
                changed.addAll(summary.configurationPaths());
            }
        }
        unchanged.removeAll(doubtful);
        long toMillis = transfers.get(transfers.size() - 1).timeMillis();
        return new UnrecordedPeriod(
                fromMillis,
                OptionalLong.of(toMillis),
                Optional.empty(),
                List.copyOf(changed),
                doubtful,
                unchanged);
    }

    /** Whether some of these files have existed throughout the gap, and none has changed. */
    boolean hasKept(Predicate<String> files) {
        return unchangedFiles.stream().anyMatch(files) && doubtfulPaths.stream().noneMatch(files);
    }

    /** Whether it has ended, and only the state of services differs after it. */
    boolean hasKeptAllSettings() {
        return toMillis.isPresent()
                && doubtfulPaths.stream()
                        .allMatch(path -> path.isEmpty() || BackgroundPaths.isAny(path));
    }

    /** Such as {@code not recorded from TIME to TIME}. */
    String words(ZoneId zone) {
        return toMillis.isPresent()
                ? "not recorded " + TimeText.span(fromMillis, toMillis.getAsLong(), zone)
                : "not recorded since %s: %s"
                        .formatted(TimeText.withZone(fromMillis, zone), interruption.orElseThrow());
    }
}
