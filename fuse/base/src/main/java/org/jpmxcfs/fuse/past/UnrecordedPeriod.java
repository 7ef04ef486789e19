package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.data.PlannedStop;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.history.TransferSummary;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * A gap of the history. It begins with the last recorded write, and ends with the state transfers
 * that stand for the missing writes. The only place that decides what a gap may have hidden.
 *
 * @param toMillis empty if the gap lasts until now
 * @param lastIndex the entry that ends its last state transfer; empty as {@code toMillis}
 * @param interruption why the node does not record now; empty for a gap that has ended
 * @param isPlanned whether all its state transfers follow a {@link PlannedStop}
 * @param changedPaths the configuration that is known to have changed within the gap
 * @param doubtfulPaths all paths that differ after the gap, or are not proven to be the same
 * @param writtenSettings the files of settings among the doubtful paths, in order. Such a file may
 *     have its former content again, and so hide a change that was taken back.
 * @param unchangedFiles the files that have had one version throughout the gap
 * @param lastWrites the files whose last write in the gap is dated, with its second since 1970
 */
public record UnrecordedPeriod(
        long fromMillis,
        OptionalLong toMillis,
        OptionalLong lastIndex,
        Optional<String> interruption,
        boolean isPlanned,
        List<String> changedPaths,
        Set<String> doubtfulPaths,
        List<String> writtenSettings,
        Set<String> unchangedFiles,
        Map<String, Long> lastWrites) {

    /** Enough for the firmware of a server, and for the stop of its guests. */
    private static final Duration REBOOT_MAX = Duration.ofMinutes(15);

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
                    OptionalLong.empty(),
                    Optional.of(interruption),
                    false,
                    List.of(),
                    Set.of(),
                    List.of(),
                    Set.of(),
                    Map.of());
        }
    }

    /** Also a refused write shows that the node was recording. */
    private static boolean isWrite(Entry entry) {
        return entry.mutation() instanceof Mutation.Rename || entry.mutation().at() != null;
    }

    /**
     * The gap of the state transfers that end after an entry; empty if a write comes first. An
     * observer makes one transfer for each known author, so all up to the next write count.
     */
    public static Optional<UnrecordedPeriod> ofTransfersAfter(Timeline timeline, long index)
            throws IOException {
        try (Replayer replayer = timeline.at(index, ProgressListener.NONE)) {
            Outline before = Outline.of(replayer.tree());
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
                    : Optional.of(of(fromMillis, before, transfers, replayer.tree()));
        }
    }

    private static UnrecordedPeriod of(
            long fromMillis, Outline before, List<PathChange> transfers, Tree after) {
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
        Outline now = Outline.of(after);
        Set<String> unchanged = new HashSet<>(now.files);
        unchanged.removeAll(doubtful);
        return new UnrecordedPeriod(
                fromMillis,
                OptionalLong.of(transfers.getLast().timeMillis()),
                OptionalLong.of(transfers.getLast().index()),
                Optional.empty(),
                transfers.stream()
                        .map(transfer -> transfer.takeover().begun().reason())
                        .allMatch(reason -> reason.startsWith(PlannedStop.REASON)),
                List.copyOf(changed),
                doubtful,
                doubtful.stream().filter(path -> isSetting(path, before, now)).sorted().toList(),
                unchanged,
                lastWrites(changed, before, fromMillis, after));
    }

    /**
     * A deleted file has no time. Nor has one whose row is not newer than the gap's beginning: it
     * was edited with SQL, or comes from an older database.
     */
    private static Map<String, Long> lastWrites(
            Set<String> changed, Outline before, long fromMillis, Tree after) {
        Map<String, Long> seconds = new HashMap<>();
        for (String path : changed) {
            Attributes file = after.find(path);
            if (file != null
                    && file.version() > before.version
                    && file.mtime() * 1_000 >= fromMillis) {
                seconds.put(path, file.mtime());
            }
        }
        return seconds;
    }

    /**
     * Whether a write of a path may have changed a setting. Proxmox saves some of its generated
     * keys again at each boot, so those count only if their content differs. It may also apply the
     * configuration of SDN again, which changes only a record.
     */
    private static boolean isSetting(String path, Outline before, Outline after) {
        if (BackgroundPaths.isGenerated(path)) {
            return !Objects.equals(before.generated.get(path), after.generated.get(path));
        }
        return hasSettings(path) && (before.files.contains(path) || after.files.contains(path));
    }

    /** Whether each write of a file at this path may have changed a setting. */
    public static boolean hasSettings(String path) {
        return !BackgroundPaths.isAny(path)
                && !BackgroundPaths.isState(path)
                && !AtomicWrites.isTemporary(path);
    }

    /** The version of a tree, its files, and the contents of those that Proxmox generates. */
    private record Outline(long version, Set<String> files, Map<String, ByteBuffer> generated) {
        static Outline of(Tree tree) {
            Outline outline = new Outline(tree.version(), new HashSet<>(), new HashMap<>());
            for (Attributes node : tree.entries()) {
                if (node.isDirectory()) {
                    continue;
                }
                String path = tree.pathOf(node.inode());
                outline.files.add(path);
                if (BackgroundPaths.isGenerated(path)) {
                    byte[] content = tree.content(node.inode()).toBytes();
                    outline.generated.put(path, ByteBuffer.wrap(content));
                }
            }
            return outline;
        }
    }

    /** Whether some of these files have existed throughout the gap, and none has changed. */
    boolean hasKept(Predicate<String> files) {
        return unchangedFiles.stream().anyMatch(files) && doubtfulPaths.stream().noneMatch(files);
    }

    /** Whether a file that changed in the gap is known to have had its last content by a time. */
    public boolean isLastWrittenBefore(String path, Instant time) {
        return lastWrites.getOrDefault(path, Long.MAX_VALUE) < time.getEpochSecond();
    }

    /** The files of settings that exist after the gap, and were last written from a time on. */
    public List<String> settingsWrittenSince(Instant time) {
        return writtenSettings.stream()
                .filter(path -> hasSettings(path) && lastWrites.containsKey(path))
                .filter(path -> !isLastWrittenBefore(path, time))
                .toList();
    }

    /** Whether it has ended, and no file of settings was written within it. */
    boolean hasKeptAllSettings() {
        return toMillis.isPresent() && writtenSettings.isEmpty();
    }

    /** Whether it deserves no mail: it is of a short reboot or restart, and kept all settings. */
    public boolean isQuiet() {
        return isPlanned
                && hasKeptAllSettings()
                && Math.abs(toMillis.getAsLong() - fromMillis) <= REBOOT_MAX.toMillis();
    }

    /** The beginning of a message about a time within it. */
    public String wordsOfTimeInIt(ZoneId zone) {
        String span =
                toMillis.isPresent()
                        ? TimeText.span(fromMillis, toMillis.getAsLong(), zone)
                        : "since %s: %s"
                                .formatted(
                                        TimeText.withZone(fromMillis, zone),
                                        interruption.orElseThrow());
        return "the given time is in a gap of the history (not recorded %s)".formatted(span);
    }
}
