package org.jpmxcfs.fuse.history.findings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.IncrementalCheck;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * Finds the changes since which faults exist. It takes back the changes of the files that they
 * depend on, in memory and newest first, once for all of them. The change without which a fault is
 * gone has brought it.
 */
public final class FaultOrigins {
    /** The most faults that are followed. */
    static final int FAULTS_MAX = 100;

    /** How many changes are listed in turn; most faults are young. */
    private static final List<Integer> REACHES = List.of(16, 256, 4_096);

    /** The most changes whose contents are in memory at a time. */
    private static final int BATCH_MAX = 16;

    private final HistoryView view;
    private final Timeline timeline;
    private final IncrementalCheck check;
    private final ChangeFilter searched;
    private final List<ConfigFault> open = new ArrayList<>();
    private final Map<ConfigFault, ChangeHead> origins = new LinkedHashMap<>();
    private long takenBackFrom = Long.MAX_VALUE; // the number of the oldest change taken back

    /** What a change did to its files, the last step first. */
    private record Edit(ChangeHead head, List<FileDifference> files) {}

    /**
     * What a search has found.
     *
     * @param origins the change that brought each fault, as far as it was found
     * @param older the faults that are there without any of the searched changes
     * @param isLimited whether a limit has ended the search before the history did
     */
    public record Result(
            Map<ConfigFault, ChangeHead> origins, List<ConfigFault> older, boolean isLimited) {}

    /**
     * Prepares one search among some changes, such as those after an entry. It leaves the check in
     * a past state.
     */
    public FaultOrigins(
            HistoryView view, Timeline timeline, IncrementalCheck check, ChangeFilter searched) {
        this.searched = searched;
        this.view = view;
        this.timeline = timeline;
        this.check = check;
    }

    /** Follows faults that the check has found, until {@code shouldStop} is true. */
    public Result of(
            List<ConfigFault> faults, BooleanSupplier shouldStop, ProgressListener progress)
            throws IOException {
        faults.stream().limit(FAULTS_MAX).forEach(open::add);
        for (int reach : REACHES) {
            List<Change> changes = view.newest(query(), reach);
            List<Change> left =
                    changes.stream().filter(it -> it.head().number() < takenBackFrom).toList();
            for (int end = left.size(); end > 0 && !open.isEmpty(); end -= BATCH_MAX) {
                progress.advance(changes.size() - end, REACHES.getLast());
                List<Change> batch = left.subList(Math.max(0, end - BATCH_MAX), end);
                for (Edit edit : editsOf(batch, progress)) {
                    if (!open.isEmpty() && shouldStop.getAsBoolean()) {
                        return new Result(origins, List.of(), true);
                    }
                    takeBack(edit);
                }
            }
            if (open.isEmpty() || changes.size() < reach) {
                return new Result(origins, List.copyOf(open), faults.size() > FAULTS_MAX);
            }
        }
        return new Result(origins, List.of(), true);
    }

    /** The changes of the files that an open fault depends on. */
    private ChangeQuery query() {
        return new ChangeQuery(
                new Subject.OfPath(""),
                searched.of(this::matters),
                Optional.empty(),
                Optional.empty(),
                true);
    }

    private boolean matters(String path) {
        return open.stream().anyMatch(fault -> fault.dependsOn().test(path));
    }

    /** The changes whose contents the journal still has, newest first. */
    private List<Edit> editsOf(List<Change> changes, ProgressListener progress) throws IOException {
        SortedMap<Long, Edit> edits = new TreeMap<>(Comparator.reverseOrder());
        List<Change> held =
                changes.stream()
                        .filter(change -> change.head().firstIndex() > timeline.baseIndex())
                        .filter(change -> change.head().number() <= timeline.lastIndex())
                        .toList();
        ChangeContents.forEach(
                timeline,
                held,
                progress,
                (change, file) ->
                        edits.computeIfAbsent(
                                        change.head().number(),
                                        _ -> new Edit(change.head(), new ArrayList<>()))
                                .files()
                                .add(0, file));
        return List.copyOf(edits.values());
    }

    private void takeBack(Edit edit) {
        takenBackFrom = edit.head().number();
        for (FileDifference file : edit.files()) {
            if (file.before() != null && RemovedContent.isIn(file.before())) {
                // A wrong name is worse than none.
                open.removeIf(fault -> fault.dependsOn().test(file.pathBefore()));
            } else if (matters(file.pathBefore()) || matters(file.pathAfter())) {
                if (!file.pathAfter().equals(file.pathBefore())) {
                    check.update(file.pathAfter(), Optional.empty());
                }
                check.update(file.pathBefore(), Optional.ofNullable(file.before()));
            }
        }
        if (open.isEmpty()) {
            return;
        }
        Set<String> left =
                check.faults().stream().map(ConfigFault::identity).collect(Collectors.toSet());
        for (ConfigFault fault : List.copyOf(open)) {
            if (!left.contains(fault.identity())) {
                open.remove(fault);
                origins.put(fault, edit.head());
            }
        }
    }
}
