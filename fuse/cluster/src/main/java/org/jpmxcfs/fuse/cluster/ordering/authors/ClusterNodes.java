package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The nodes in the corosync.conf of a tree. Any thread may use this.
 *
 * <p>An id keeps its last name, because the file is empty, partial or missing while an editor saves
 * it.
 */
public final class ClusterNodes {
    /** The id in the changes of a node without a cluster. */
    private static final int ALONE = 0;

    private final String ownName;
    private final Supplier<Tree> tree;
    private final Map<Integer, String> lastNames = new HashMap<>();
    private NodeNames names = new NodeNames(Map.of());
    private Attributes file; // from which they were read; null if there is none

    public ClusterNodes(String ownName, Supplier<Tree> tree) {
        this.ownName = ownName;
        this.tree = tree;
    }

    String ownName() {
        return ownName;
    }

    /** The name of a node, or its id if the name is unknown. */
    public synchronized String nameOf(int node) {
        return node == ALONE ? ownName : lastNames.getOrDefault(node, names().of(node));
    }

    public boolean isOwn(int node) {
        return nameOf(node).equals(ownName);
    }

    /** How many nodes the file names now. */
    public int count() {
        return names().names().size();
    }

    /** The names of all other present nodes, by id. */
    public Map<Integer, String> others() {
        Map<Integer, String> others = new TreeMap<>(names().names());
        others.keySet().removeIf(this::isOwn);
        return others;
    }

    private synchronized NodeNames names() {
        Attributes present = tree.get().find(CorosyncConf.PATH);
        if (!Objects.equals(present, file)) {
            names = NodeNames.of(tree.get());
            lastNames.putAll(names.names());
            file = present;
        }
        return names;
    }
}
