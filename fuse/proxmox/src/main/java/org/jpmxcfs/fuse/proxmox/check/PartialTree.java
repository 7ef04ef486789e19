package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallLevel;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Loads just enough of a tree to find the faults that some changes add. A file that is left out, or
 * loaded as an empty one, can only hide or add faults that are the same before and after.
 *
 * <ul>
 *   <li>An edit of a guest needs the files of its {@link GuestContext}, and one of a guest's
 *       firewall needs that of the cluster.
 *   <li>Any other change also needs the files of the cluster, and the names of guests and nodes.
 *   <li>The content of another guest is needed if the context differs for it, or if a changed guest
 *       has other {@linkplain GuestFacts.Claims claims}.
 *   <li>The content of another firewall is needed if that of the cluster changes.
 * </ul>
 */
final class PartialTree {
    private final ChangeCheck tree;
    private final Map<String, Optional<byte[]>> changes;
    private final IncrementalCheck before;
    private final ConfigFiles after; // the context and the changed files only
    private final Set<String> loaded = new HashSet<>();

    private PartialTree(ChangeCheck tree, Map<String, Optional<byte[]>> changes) {
        this.tree = tree;
        this.changes = changes;
        before = new IncrementalCheck("", new ConfigFiles(tree::factsOf));
        after = new ConfigFiles(tree::factsOf);
    }

    /** A check with the present versions of the files that matter to changes of files. */
    static IncrementalCheck load(ChangeCheck tree, Map<String, Optional<byte[]>> changes)
            throws IOException {
        return new PartialTree(tree, changes).load();
    }

    private IncrementalCheck load() throws IOException {
        boolean areLocalEdits = true;
        for (Map.Entry<String, Optional<byte[]>> change : changes.entrySet()) {
            boolean stays = read(change.getKey()).isPresent() && change.getValue().isPresent();
            areLocalEdits &= isLocal(change.getKey(), stays);
            after.update(change.getKey(), change.getValue());
        }
        for (String path : GuestContext.FILES) {
            if (!loaded.contains(path)) {
                after.update(path, read(path));
            }
        }
        if (changes.keySet().stream().anyMatch(path -> FirewallLevel.of(path).isPresent())) {
            readIfMissing(List.of(FirewallFile.OF_CLUSTER));
        }
        boolean haveClaimsChanged =
                changes.keySet().stream()
                        .anyMatch(path -> !before.files().claims(path).equals(after.claims(path)));
        if (!areLocalEdits || haveClaimsChanged) {
            readIfMissing(List.copyOf(ConfigFiles.OF_CLUSTER));
            loadNodes(haveClaimsChanged);
        }
        if (changes.containsKey(FirewallFile.OF_CLUSTER)) {
            List<String> firewalls = new ArrayList<>(tree.filesBelow("firewall"));
            firewalls.addAll(tree.filesBelow("sdn/firewall"));
            readIfMissing(firewalls);
        }
        return before;
    }

    /** Whether a change cannot affect the faults in other files, apart from a guest's claims. */
    private static boolean isLocal(String path, boolean stays) {
        return path.startsWith(GuestPath.NODES)
                ? stays
                : !ConfigFiles.OF_CLUSTER.contains(path) && !path.equals(FirewallFile.OF_CLUSTER);
    }

    private void loadNodes(boolean haveClaimsChanged) throws IOException {
        GuestContext old = GuestContext.of(before.files());
        GuestContext next = GuestContext.of(after);
        boolean needsAllGuests = haveClaimsChanged || old.differsForAll(next);
        for (String path : tree.filesBelow("nodes")) {
            GuestPath guest = GuestPath.parse(path);
            boolean isNeeded =
                    guest == null
                            ? changes.containsKey(FirewallFile.OF_CLUSTER)
                                    && ConfigFiles.isRead(path)
                            : needsAllGuests || old.differsFor(Long.toString(guest.id()), next);
            if (isNeeded) {
                readIfMissing(List.of(path));
            } else if (!loaded.contains(path)) {
                before.update(path, Optional.of(new byte[0]));
            }
        }
    }

    private void readIfMissing(List<String> paths) throws IOException {
        for (String path : paths) {
            if (!loaded.contains(path)) {
                read(path);
            }
        }
    }

    private Optional<byte[]> read(String path) throws IOException {
        Optional<byte[]> content = tree.present(path);
        before.update(path, content);
        loaded.add(path);
        return content;
    }
}
