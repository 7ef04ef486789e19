package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.findings.FaultOrigins;
import org.jpmxcfs.fuse.proxmox.check.ChangeCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.materializer.history.ProgressListener;

/** The findings of {@code check} that changes have caused, and that their undo does not remove. */
final class RemainingFindings {

    private RemainingFindings() {}

    /**
     * One line for each.
     *
     * @param undone newest first
     * @param draft the tree without them
     */
    static List<String> of(ChangeUndo.Context context, List<Change> undone, Draft draft)
            throws IOException {
        Map<String, Optional<byte[]>> earlier = new HashMap<>();
        for (ChangedFile file : undone.stream().flatMap(it -> it.files().stream()).toList()) {
            if (!file.isDirectory()) {
                earlier.put(draft.locate(file.path()), context.versions().before(file));
            }
        }
        Map<String, Optional<byte[]>> planned = new HashMap<>();
        for (String path :
                Stream.concat(earlier.keySet().stream(), draft.paths().stream()).toList()) {
            planned.put(path, draft.content(path));
        }
        // Only the history tells which change has caused a fault, but a search of it is slow.
        ChangeCheck.Lasting lasting = draft.check().lastingDespite(planned, earlier);
        List<ConfigFault> faults = lasting.faults();
        if (faults.isEmpty()) {
            return List.of();
        }
        Set<Long> numbers =
                undone.stream().map(it -> it.head().number()).collect(Collectors.toSet());
        long first = undone.stream().mapToLong(it -> it.head().firstIndex()).min().orElseThrow();
        Map<ConfigFault, ChangeHead> origins =
                new FaultOrigins(
                                context.view(),
                                context.past().timeline(),
                                lasting.check(),
                                ChangeFilter.after(first - 1, _ -> true))
                        .of(faults, () -> false, ProgressListener.NONE)
                        .origins();
        return origins.entrySet().stream()
                .filter(origin -> numbers.contains(origin.getValue().number()))
                .map(origin -> origin.getKey().finding().line())
                .toList();
    }
}
