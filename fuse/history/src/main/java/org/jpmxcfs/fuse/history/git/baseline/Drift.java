package org.jpmxcfs.fuse.history.git.baseline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.git.MaskedSecrets;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The differences between the tree and a directory with the intended configuration.
 *
 * @param files those that differ, by path: before is the tree, after is the directory
 * @param states the paths of further files that differ, but are state and were not named
 * @param named the files and directories that the user has named
 */
public record Drift(List<FileDifference> files, Set<String> states, Set<String> named) {
    static Drift between(
            SharedFiles tree,
            BaselineDirectory directory,
            BaselineScope scope,
            StateFiles stateFiles)
            throws IOException {
        List<String> roots = scope.named().isEmpty() ? List.of("") : scope.named();
        SortedMap<String, byte[]> present = tree.contents(roots, scope::includes);
        SortedSet<String> paths = new TreeSet<>(present.keySet());
        // No checkout has a private key, so its absence is no request to delete it.
        paths.removeIf(path -> Secrets.isSecretFile(path, present.get(path)));
        paths.addAll(directory.files().keySet());
        paths.removeIf(path -> !directory.isComparable(path));
        List<FileDifference> files = new ArrayList<>();
        for (String path : paths) {
            byte[] now = present.get(path);
            byte[] intended = intended(path, directory.files().get(path), now);
            if (!Arrays.equals(now, intended)) {
                files.add(new FileDifference(path, now, path, intended));
            }
        }
        List<String> unnamed =
                files.stream()
                        .map(FileDifference::pathBefore)
                        .filter(path -> !scope.named().contains(path))
                        .toList();
        Set<String> states = stateFiles.among(unnamed, 0);
        files.removeIf(file -> states.contains(file.pathBefore()));
        return new Drift(files, states, Set.copyOf(scope.named()));
    }

    /** What the tree is to hold for a content of the directory. */
    static byte[] intended(String path, byte[] content, byte[] now) {
        if (content == null || now == null) {
            return content;
        }
        byte[] filled = MaskedSecrets.filled(content, now);
        if (GuestPath.parse(path) != null) {
            return GuestIdentity.in(now).writtenInto(filled);
        }
        // Nodes ignore a corosync.conf whose number is not higher than the present one.
        return path.equals(CorosyncConf.PATH) ? ConfigVersion.successor(filled, now) : filled;
    }

    /** Whether the files of the tree are still as they were at the comparison. */
    public boolean isCurrent(SharedFiles tree) throws IOException {
        for (FileDifference file : files) {
            byte[] now = tree.read(file.pathBefore()).orElse(null);
            if (!Arrays.equals(file.before(), now)) {
                return false;
            }
        }
        return true;
    }

    /** Plans to make the tree as the directory. Refuses a guest that is locked. */
    public RestorationPlan plan(SharedFiles tree, boolean isPruning) throws IOException {
        SortedMap<String, byte[]> wanted = new TreeMap<>();
        for (FileDifference file : files) {
            if (file.after() != null || isPruning) {
                GuestPath guest = GuestPath.parse(file.pathBefore());
                if (guest != null && file.before() != null) {
                    RestorationTarget.requireUnlocked(guest, file.before());
                }
                wanted.put(file.pathBefore(), file.after());
            }
        }
        return RestorationPlan.of(
                wanted, RestorationTarget.of(tree), KeepPolicy.ofApply(named), isPruning);
    }
}
