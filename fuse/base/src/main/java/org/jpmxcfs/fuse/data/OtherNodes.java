package org.jpmxcfs.fuse.data;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;

/** Files of other nodes in a tree. They stay: a guest that runs elsewhere may need them. */
public record OtherNodes(Tree tree, String ownName) {
    /** One line for each other node with its files; empty where the tree names no cluster. */
    public List<String> lines() {
        Attributes nodes = tree.find("nodes");
        return !namesCluster() || nodes == null
                ? List.of()
                : tree.list(nodes.inode()).stream()
                        .filter(node -> node.isDirectory() && !node.name().equals(ownName))
                        .map(node -> line(node.name()))
                        .toList();
    }

    private String line(String node) {
        String directory = "nodes/" + node + "/";
        long count =
                tree.entries().stream()
                        .filter(file -> !file.isDirectory())
                        .filter(file -> tree.pathOf(file.inode()).startsWith(directory))
                        .count();
        return "nodes/%s belongs to another node and is kept (%s)"
                .formatted(Names.toText(node), Plural.of(count, "file"));
    }

    /** The other name that all guests are filed under, as after the host was renamed. */
    public Optional<String> formerName() {
        Set<String> names =
                tree.guests().list().stream().map(Guest::node).collect(Collectors.toSet());
        return namesCluster() || names.size() != 1 || names.contains(ownName)
                ? Optional.empty()
                : names.stream().findFirst();
    }

    private boolean namesCluster() {
        return tree.find("corosync.conf") != null;
    }
}
