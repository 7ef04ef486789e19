package org.jpmxcfs.fuse.proxmox.check;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
 * The findings in the present tree, which monitoring and open pages ask for often. It keeps an
 * {@link IncrementalCheck} up to date by the paths that the tree reports, so a question costs
 * nothing for the files that have not changed. Thread-safe.
 */
public final class TreeCheck {
    /** With more unread changes, all files are read again. */
    private static final int CHANGED_MAX = 16 << 10;

    private final Supplier<Tree> trees;
    private final IncrementalCheck check;
    private final Set<String> checked = new HashSet<>(); // the paths of the files that it has
    private Optional<Changes> followed = Optional.empty();

    /** The files that have changed in one tree. Its writer adds them, and never waits. */
    private static final class Changes implements TreeListener {
        private final Tree tree;
        private final Set<String> paths = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean areAllNew = new AtomicBoolean(true);

        Changes(Tree tree) {
            this.tree = tree;
        }

        @Override
        public void named(Attributes node) {
            changed(node);
        }

        @Override
        public void unnamed(Attributes node) {
            changed(node);
        }

        /** A directory has no files when it comes, goes or moves. */
        @Override
        public void changed(Attributes node) {
            if (node.isDirectory() || areAllNew.get()) {
                return;
            }
            String directory = tree.pathOf(node.parent());
            if (directory == null || paths.size() >= CHANGED_MAX) {
                replaced();
            } else {
                paths.add(directory.isEmpty() ? node.name() : directory + '/' + node.name());
            }
        }

        @Override
        public void replaced() {
            areAllNew.set(true);
        }
    }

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
        Tree tree = followed.orElseThrow().tree;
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
        if (followed.filter(changes -> changes.tree.equals(tree)).isEmpty()) {
            followed.ifPresent(former -> former.tree.listeners().remove(former));
            followed = Optional.of(new Changes(tree));
            tree.listeners().add(followed.get());
        }
        try {
            read(followed.get());
        } catch (RuntimeException unreadable) {
            followed.get().replaced(); // the marks of the unread files are gone
            throw unreadable;
        }
    }

    /** Each mark is taken before its files are read, so a change in between leaves a new one. */
    private void read(Changes changes) {
        Tree tree = changes.tree;
        Set<String> paths = new HashSet<>();
        if (changes.areAllNew.getAndSet(false)) {
            paths.addAll(checked);
            collect(tree, tree.root(), "", paths);
        }
        paths.addAll(changes.paths);
        for (String path : paths) {
            changes.paths.remove(path);
            update(tree, path);
        }
    }

    private void update(Tree tree, String path) {
        Attributes file = tree.find(path);
        if (file == null || file.isDirectory() || TreePaths.isSecret(path)) {
            checked.remove(path);
            check.update(path, Optional.empty());
        } else {
            checked.add(path);
            check.update(path, content(tree, path, file));
        }
    }

    private static Optional<byte[]> content(Tree tree, String path, Attributes file) {
        return ConfigFiles.isRead(path)
                ? Optional.ofNullable(tree.contentOnce(file.inode())).map(Content::toBytes)
                : Optional.of(new byte[0]);
    }

    private static void collect(Tree tree, Attributes directory, String prefix, Set<String> files) {
        for (Attributes child : tree.list(directory.inode())) {
            String path = prefix + child.name();
            if (child.isDirectory()) {
                collect(tree, child, path + '/', files);
            } else {
                files.add(path);
            }
        }
    }
}
