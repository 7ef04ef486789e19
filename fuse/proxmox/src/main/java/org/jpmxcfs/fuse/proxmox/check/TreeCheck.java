package org.jpmxcfs.fuse.proxmox.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeListener;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The findings in the present tree, which monitoring asks for each minute. It keeps an {@link
 * IncrementalCheck} up to date by the attributes of the files. Thread-safe.
 */
public final class TreeCheck {
    private final Supplier<Tree> trees;
    private final IncrementalCheck check;
    private final AtomicBoolean wasReplaced = new AtomicBoolean();
    private final TreeListener listener =
            new TreeListener() {
                @Override
                public void replaced() {
                    wasReplaced.set(true);
                }
            };
    private Optional<Tree> followed = Optional.empty();
    private Map<String, Attributes> checked = Map.of(); // by path
    private long checkedVersion;

    /**
     * A check on the node with this name.
     *
     * @param trees gives the present tree, which need not be the same object each time
     */
    public TreeCheck(Supplier<Tree> trees, String node) {
        this.trees = trees;
        check = new IncrementalCheck(node);
    }

    /** The findings as JSON, each with the guests and the existing path that its place names. */
    public synchronized byte[] json() {
        List<ConfigFault> faults = faults();
        Tree tree = followed.orElseThrow();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode findings = json.putArray("findings");
        for (ConfigFault fault : faults) {
            ObjectNode finding = StatusJson.tree(fault.finding());
            fault.where().guests().forEach(finding.putArray("guests")::add);
            fault.where()
                    .path()
                    .filter(path -> tree.find(path) != null)
                    .ifPresent(path -> finding.put("path", Names.toText(path)));
            findings.add(finding);
        }
        return StatusJson.bytes(json);
    }

    /** The present faults. Only the files that have changed since the last call are read. */
    public synchronized List<ConfigFault> faults() {
        catchUp();
        return check.faults();
    }

    /** A check of the present tree that belongs to the caller, who may update it. */
    public synchronized IncrementalCheck snapshot() {
        catchUp();
        return new IncrementalCheck(check);
    }

    private void catchUp() {
        Tree tree = trees.get();
        if (!followed.equals(Optional.of(tree))) {
            followed.ifPresent(former -> former.listeners().remove(listener));
            tree.listeners().add(listener);
            followed = Optional.of(tree);
            wasReplaced.set(true);
        }
        // In the tree of another node, a file with the same attributes may have another content.
        boolean areAllNew = wasReplaced.getAndSet(false);
        long version = tree.version();
        if (areAllNew || version != checkedVersion) {
            update(tree, areAllNew);
            checkedVersion = version;
        }
    }

    private void update(Tree tree, boolean areAllNew) {
        Map<String, Attributes> present = new HashMap<>();
        collect(tree, tree.root(), "", present);
        for (String path : checked.keySet()) {
            if (!present.containsKey(path)) {
                check.update(path, Optional.empty());
            }
        }
        present.forEach((path, file) -> {
            if (areAllNew || !file.equals(checked.get(path))) {
                check.update(path, content(tree, path, file));
            }
        });
        checked = present;
    }

    private static Optional<byte[]> content(Tree tree, String path, Attributes file) {
        return ConfigFiles.isRead(path)
                ? Optional.ofNullable(tree.contentOnce(file.inode())).map(Content::toBytes)
                : Optional.of(new byte[0]);
    }

    private static void collect(
            Tree tree, Attributes directory, String prefix, Map<String, Attributes> files) {
        for (Attributes child : tree.list(directory.inode())) {
            String path = prefix + child.name();
            if (!child.isDirectory()) {
                files.put(path, child);
            } else if (!TreePaths.isPrivate(path)) {
                collect(tree, child, path + '/', files);
            }
        }
    }
}
