package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A start is killed at each system call that changes files, in each case of
 * docs/internals/start-up.md. The next start ends in the state that an undisturbed one reaches.
 *
 * <p>Of kills at the same call between the same files, which most cases share, every fourth is
 * followed up. {@code -Djpmxcfs.kill=all} follows up all, and also kills at each write, which takes
 * several times as long.
 */
class StartCrashIT {
    private static final String NAMES =
            "rename,renameat,renameat2,link,linkat,unlink,unlinkat,mkdir,rmdir";
    private static final String WRITES =
            NAMES + ",ftruncate,write,pwrite64,fallocate,fdatasync,fsync,msync";
    private static final boolean IS_WHOLE = "all".equals(System.getProperty("jpmxcfs.kill"));
    private static final String CALLS = IS_WHOLE ? WRITES : NAMES;

    @TempDir static Path temp;

    private static final Map<String, FoundNode> FOUND = new LinkedHashMap<>();
    private static final FoundNode.Points POINTS =
            new FoundNode.Points(IS_WHOLE ? 1 : FoundNode.Points.REPETITIONS);

    /** Makes a data directory what a start finds. */
    @FunctionalInterface
    private interface Preparation {
        void of(FoundNode node) throws Exception;
    }

    /**
     * One case.
     *
     * @param host the machine's {@code corosync.conf}; null for none
     */
    private record Case(String name, byte[] host, String bootId, Preparation preparation) {
        @Override
        public String toString() {
            return name;
        }
    }

    /**
     * What a node has after a start.
     *
     * @param files of its tree
     * @param version of its tree, which decides whose tree leads in a cluster
     * @param isJoining whether it waits for the tree of its cluster
     * @param former files that it goes back to if it meets no other node
     * @param past files as of the last entry before the start
     */
    private record State(
            Map<String, String> files,
            long version,
            boolean isJoining,
            Map<String, String> former,
            Map<String, String> past) {}

    private static Case of(String name, byte[] host, Preparation preparation) {
        return new Case(name, host, "boot-1", preparation);
    }

    static List<Case> cases() {
        byte[] alone = StartedNode.conf("node1");
        byte[] others = StartedNode.conf("node1", "node2");
        return List.of(
                of("new node", null, node -> FileTree.delete(node.dir)),
                of("new node with the machine's file", alone, node -> FileTree.delete(node.dir)),
                of("config.db missing", null, node -> Files.delete(node.database())),
                of(
                        "config.db missing, joins others",
                        others,
                        node -> Files.delete(node.database())),
                of("config.db missing, left others", null, FoundNode::leaveOthers),
                of("as it was closed", null, node -> {}),
                of("left by a crash", null, FoundNode::kill),
                of("older copy", null, FoundNode::putOlderCopyBack),
                of("older copy after a crash, log deleted", null, FoundNode::putBackAfterKill),
                of("changed by hand", others, node -> node.sql("'cores: 3'")),
                of("written by pmxcfs", null, FoundNode::giveToPmxcfs),
                of("cannot be read", null, node -> Files.writeString(node.database(), "x")),
                of("damaged by the disk after a crash", null, FoundNode::damageAfterKill),
                of("without a journal", null, FoundNode::deleteJournal),
                of("damaged journal, all stored", null, FoundNode::damageJournal),
                of("middle segment missing", null, FoundNode::loseMiddleSegment),
                of("newest segment missing", null, FoundNode::loseNewestSegment),
                of("backup unpacked over it", null, FoundNode::unpackBackup),
                new Case("unsynced end cut off", null, "boot-2", FoundNode::leaveHalfAnEntry),
                of("member, config.db changed", null, FoundNode::editMember),
                of("member, state lost", null, FoundNode::loseStateOfMember));
    }

    /** All starts run in one process, whose classes are loaded once. */
    @BeforeAll
    static void killStarts() throws Exception {
        List<String> arguments = new ArrayList<>();
        for (Case start : cases()) {
            FoundNode node = new FoundNode(temp.resolve("node-" + FOUND.size()));
            start.preparation.of(node);
            Files.createDirectories(node.dir);
            Path host = Path.of(node.dir + ".conf");
            if (start.host != null) {
                Files.write(host, start.host);
            }
            FOUND.put(start.name, node);
            arguments.addAll(List.of(node.dir.toString(), host.toString(), start.bootId));
        }
        StoppedProcess.run(
                CALLS,
                StoppedProcess.java(StartedNode.class, arguments),
                call -> {
                    for (FoundNode node : FOUND.values()) {
                        if (Files.notExists(Path.of(node.dir + ".done"))) {
                            node.keep(call, POINTS);
                            return;
                        }
                    }
                });
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void shouldEndAsUndisturbedWhereverAStartWasKilled(Case start) throws Exception {
        FoundNode node = FOUND.get(start.name);
        State undisturbed = state(node.dir, start, node.last);
        assertFalse(node.killed.isEmpty());
        for (Map.Entry<Path, String> killed : node.killed.entrySet()) {
            assertEquals(
                    undisturbed,
                    state(killed.getKey(), start, node.last),
                    "killed after " + killed.getValue());
        }
    }

    private static State state(Path data, Case start, long last) throws IOException {
        try (StartedNode node = StartedNode.start(data, start.host, start.bootId)) {
            Tree tree = node.materializer().tree();
            NodeState found = NodeState.of(node.data());
            long former = found instanceof NodeState.Joining joining ? joining.formerIndex() : 0;
            boolean hasPast =
                    last > 0
                            && node.journal().firstIndex() <= last
                            && last <= node.journal().lastIndex();
            return new State(
                    files(tree),
                    tree.version(),
                    found instanceof NodeState.Joining,
                    former == 0 ? Map.of() : filesAt(node, former),
                    hasPast ? filesAt(node, last) : Map.of());
        }
    }

    private static Map<String, String> filesAt(StartedNode node, long index) throws IOException {
        try (Timeline past = node.past();
                Replayer then = past.at(index, ProgressListener.NONE)) {
            return files(then.tree());
        }
    }

    private static Map<String, String> files(Tree tree) {
        Map<String, String> files = new TreeMap<>();
        for (Attributes entry : tree.entries()) {
            files.put(
                    tree.pathOf(entry.inode()),
                    entry.isDirectory()
                            ? "/"
                            : new String(
                                    tree.content(entry.inode()).toBytes(),
                                    StandardCharsets.ISO_8859_1));
        }
        return files;
    }
}
