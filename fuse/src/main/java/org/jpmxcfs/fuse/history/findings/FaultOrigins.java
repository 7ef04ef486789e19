package org.jpmxcfs.fuse.history.findings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.WorkBudget;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * Finds the change since which a fault exists. It takes back the changes of the files that the
 * fault depends on, in memory and newest first, until the check no longer finds it.
 */
public final class FaultOrigins {
    /** How many changes are read in turn; most faults are young. */
    private static final List<Integer> REACHES = List.of(16, 256, 4_096);

    private final HistoryView view;
    private final Timeline timeline;
    private final SortedMap<String, byte[]> present;
    private final String node;

    /** What a change did to its files. */
    private record Edit(ChangeHead head, List<FileDifference> files) {}

    /** Prepares searches from the contents in which {@link ConfigCheck} has found the faults. */
    public FaultOrigins(
            HistoryView view, Timeline timeline, SortedMap<String, byte[]> present, String node) {
        this.view = view;
        this.timeline = timeline;
        this.present = present;
        this.node = node;
    }

    /** The change that brought each fault, as far as the history has it. */
    public Map<ConfigFault, ChangeHead> of(List<ConfigFault> faults, ProgressListener progress)
            throws IOException {
        Map<ConfigFault, ChangeHead> origins = new HashMap<>();
        for (int reach : REACHES) {
            List<ConfigFault> open =
                    faults.stream().filter(it -> !origins.containsKey(it)).toList();
            if (open.isEmpty()) {
                break;
            }
            ChangeFilter filter =
                    ChangeFilter.ALL.of(
                            path -> open.stream().anyMatch(fault -> fault.dependsOn().test(path)));
            ChangeQuery query =
                    new ChangeQuery(
                            new Subject.OfPath(""),
                            filter,
                            Optional.empty(),
                            Optional.empty(),
                            true);
            List<Change> changes = view.newest(query, reach);
            List<Edit> edits = editsOf(changes, progress);
            for (ConfigFault fault : open) {
                originOf(fault, edits).ifPresent(head -> origins.put(fault, head));
            }
            if (changes.size() < reach) {
                break;
            }
        }
        return origins;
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
                                        number -> new Edit(change.head(), new ArrayList<>()))
                                .files()
                                .add(0, file));
        return List.copyOf(edits.values());
    }

    private Optional<ChangeHead> originOf(ConfigFault fault, List<Edit> edits) {
        Predicate<String> matters = fault.dependsOn();
        SortedMap<String, byte[]> files = new TreeMap<>(present);
        files.keySet().removeIf(matters.negate());
        for (Edit edit : edits) {
            boolean isTouched = false;
            for (FileDifference file : edit.files()) {
                if (!matters.test(file.pathBefore()) && !matters.test(file.pathAfter())) {
                    continue;
                }
                if (file.before() != null && RemovedContent.isIn(file.before())) {
                    return Optional.empty(); // a wrong name is worse than none
                }
                files.remove(file.pathAfter());
                if (file.before() != null && matters.test(file.pathBefore())) {
                    files.put(file.pathBefore(), file.before());
                }
                isTouched = true;
            }
            if (isTouched && !isIn(files, fault)) {
                return Optional.of(edit.head());
            }
        }
        return Optional.empty();
    }

    private boolean isIn(SortedMap<String, byte[]> files, ConfigFault fault) {
        WorkBudget.check();
        return ConfigCheck.of(files, node).stream()
                .anyMatch(found -> found.identity().equals(fault.identity()));
    }
}
