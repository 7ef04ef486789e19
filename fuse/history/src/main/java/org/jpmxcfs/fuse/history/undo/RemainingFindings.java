package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.findings.FaultOrigins;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.materializer.history.ProgressListener;

/** The findings of {@code check} that changes have caused, and that their undo does not remove. */
final class RemainingFindings {

    private RemainingFindings() {}

    /** One line for each. The draft must be without the whole changes. */
    static List<String> of(ChangeUndo.Context context, List<Change> undone, Draft draft)
            throws IOException {
        Map<String, Optional<byte[]>> files = new HashMap<>();
        for (ChangedFile file : undone.stream().flatMap(it -> it.files().stream()).toList()) {
            for (String path : file.isDirectory() ? List.<String>of() : file.paths()) {
                files.put(path, draft.content(path));
            }
        }
        for (String path : draft.paths()) {
            files.put(path, draft.content(path));
        }
        ConfigCheck.Lasting lasting = ConfigCheck.lastingDespite(draft.tree(), files);
        List<ConfigFault> faults =
                lasting.faults().stream().filter(it -> !it.finding().hint()).toList();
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
                                ChangeFilter.after(first - 1, path -> true))
                        .of(faults, () -> false, ProgressListener.NONE)
                        .origins();
        return origins.entrySet().stream()
                .filter(origin -> numbers.contains(origin.getValue().number()))
                .map(origin -> origin.getKey().finding().line())
                .toList();
    }
}
