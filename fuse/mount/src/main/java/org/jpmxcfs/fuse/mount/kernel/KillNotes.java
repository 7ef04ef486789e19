package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.ComputedInodes;
import org.jpmxcfs.fuse.mount.ops.DirectoryEntry;
import org.jpmxcfs.fuse.mount.ops.FileModes;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the next process needs to take a mount over if this one is killed: the changes whose clients
 * have no answer, and a file for each node with what the tree does not say. That is what clients
 * see if it is removed while they have it open, and the name that an alias stands for.
 *
 * @param directory of the files; empty for a mount that ends with this process
 * @param notedIds the nodes that have a file. Most have none, and a failing deletion would cost
 *     each save a system call and an exception.
 */
record KillNotes(UnansweredChanges unanswered, Optional<Path> directory, Set<Long> notedIds) {
    private static final Logger LOG = LoggerFactory.getLogger(KillNotes.class);
    private static final String CHANGES = "unanswered";
    private static final String NODES = "nodes";

    /** Begins with a new mount. If there is no room for notes, the mount ends with this process. */
    static KillNotes begin(Optional<Path> directory) {
        if (directory.isPresent()) {
            try {
                FileTree.delete(directory.get().resolve(NODES));
                // The numbers of its requests would be taken for those of this mount.
                Files.deleteIfExists(directory.get().resolve(CHANGES));
                return takeOver(directory);
            } catch (IOException e) {
                LOG.warn("the mount ends if this process is killed: {}", FailureText.of(e));
            }
        }
        return none();
    }

    static boolean areIn(Path directory) {
        return Files.exists(directory.resolve(CHANGES));
    }

    static KillNotes none() {
        return new KillNotes(
                UnansweredChanges.forgotten(), Optional.empty(), ConcurrentHashMap.newKeySet());
    }

    /** Continues the notes of another process. */
    static KillNotes takeOver(Optional<Path> directory) throws IOException {
        if (directory.isEmpty()) {
            return none();
        }
        Path nodes = Files.createDirectories(directory.get().resolve(NODES));
        Set<Long> notedIds = ConcurrentHashMap.newKeySet();
        try (Stream<Path> files = Files.list(nodes)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("-?[0-9]+"))
                    .forEach(name -> notedIds.add(Long.parseLong(name)));
        }
        return new KillNotes(
                UnansweredChanges.in(directory.get().resolve(CHANGES)),
                Optional.of(nodes),
                notedIds);
    }

    void keep(PassedMount.Node node) {
        notedIds.add(node.id());
        try {
            DurableFiles.replace(file(node.id()), node.toBytes(), FileTree.OWNER_FILE);
        } catch (IOException e) {
            LOG.warn("an open file that is removed would be lost with this process", e);
        }
    }

    void forget(long id) {
        if (notedIds.remove(id)) {
            try {
                Files.deleteIfExists(file(id));
            } catch (IOException e) {
                LOG.warn("the content of a removed file stays in memory: {}", e.getMessage());
            }
        }
    }

    private Path file(long id) {
        return directory.orElseThrow().resolve(Long.toString(id));
    }

    /** The nodes that were noted. */
    private List<PassedMount.Node> noted() {
        List<PassedMount.Node> all = new ArrayList<>();
        for (long id : notedIds) {
            try {
                all.add(PassedMount.Node.of(Files.readAllBytes(file(id))));
            } catch (IOException e) {
                LOG.warn("{}: an open file that was removed is lost: {}", file(id), e.toString());
            }
        }
        return all;
    }

    /**
     * What the kernel may know from a process that was killed: everything that is in the tree, and
     * what was noted.
     */
    List<PassedMount.Node> everything(TreeOperations operations) {
        Map<Long, PassedMount.Node> all = new HashMap<>();
        for (long inode : operations.computed()) {
            Name name = new Name(TreeOperations.ROOT, operations.at(inode).path());
            add(inode, name.key(), all);
        }
        add(TreeOperations.ROOT, 0, all);
        addNames(operations, TreeOperations.ROOT, all);
        for (PassedMount.Node noted : noted()) {
            boolean isThere =
                    operations.status(operations.at(noted.inode()), new FileStatus()) == 0;
            if (!isThere || noted.id() != noted.inode()) {
                all.put(
                        noted.id(),
                        PassedMount.Node.uncounted(
                                noted.id(), noted.inode(), noted.nameKey(), noted.left()));
            } else {
                forget(noted.id()); // it was not removed after all
            }
        }
        return List.copyOf(all.values());
    }

    private static void addNames(
            TreeOperations operations, long directory, Map<Long, PassedMount.Node> all) {
        List<DirectoryEntry> entries = new ArrayList<>();
        operations.list(operations.at(directory), entries);
        for (DirectoryEntry entry : entries) {
            if (entry.isDots() || ComputedInodes.includes(entry.inode())) {
                continue;
            }
            add(entry.inode(), new Name(directory, entry.name()).key(), all);
            if (entry.mode() == FileModes.DIRECTORY) {
                addNames(operations, entry.inode(), all);
            }
        }
    }

    private static void add(long inode, long nameKey, Map<Long, PassedMount.Node> all) {
        all.put(inode, PassedMount.Node.uncounted(inode, inode, nameKey, null));
    }
}
