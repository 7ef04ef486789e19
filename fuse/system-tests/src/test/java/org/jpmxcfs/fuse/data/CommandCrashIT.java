package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Commands that make something else of a stopped node are killed at each system call that changes
 * names. The node is then what it was, or what it was to become, and the next command ends it.
 */
class CommandCrashIT {
    private static final String NAMES =
            "rename,renameat,renameat2,link,linkat,unlink,unlinkat,mkdir,rmdir";

    private static final String NAME = StartedNode.NAME;

    @TempDir static Path temp;

    private static final Map<Step, FoundNode> FOUND = new LinkedHashMap<>();
    private static final FoundNode.Points POINTS =
            new FoundNode.Points(FoundNode.Points.REPETITIONS);

    /** What is done to a data directory. */
    @FunctionalInterface
    private interface Work {
        void on(DataDirectory data) throws Exception;
    }

    /** A step from one state of a node to another. */
    enum Step {
        CREATE(data -> {}, CommandCrashIT::create),
        JOIN(data -> {}, CommandCrashIT::join),
        LEAVE(CREATE.work, data -> run(data, "leave", "--to-local")),
        LEAVE_WITHOUT_TREE(JOIN.work, data -> run(data, "leave", "--to-local")),
        RECOVER(CREATE.work, CommandCrashIT::recover),
        RESTORE_FILES(CREATE.work, CommandCrashIT::restoreFiles),
        RESTORE_ARCHIVE(CommandCrashIT::backUp, CommandCrashIT::restore);

        private final Work before;
        private final Work work;

        Step(Work before, Work work) {
            this.before = before;
            this.work = work;
        }
    }

    /** What a node is after a command. */
    private record State(NodeState node, boolean hasAdoption, List<String> files) {}

    private static void run(DataDirectory data, String... words) {
        List<String> command = new ArrayList<>(List.of("cluster"));
        command.addAll(List.of(words));
        command.add("--data-dir=" + data);
        if (!words[0].equals("recover")) {
            command.add("--node=" + NAME);
        }
        CommandRun.of(command.toArray(String[]::new)); // refused if it is done already
    }

    private static void create(DataDirectory data) throws IOException {
        run(data, "create", "home", "--address=127.0.0.1");
        if (!NodeState.isMember(data)) { // the tree is half that of a cluster, as it says
            run(data, "leave", "--to-local");
            run(data, "create", "home", "--address=127.0.0.1");
        }
    }

    private static void recover(DataDirectory data) throws IOException {
        if (NodeState.isMember(data)) {
            run(data, "recover", "--force-new-cluster", "--yes");
        } else {
            create(data);
        }
    }

    private static void join(DataDirectory data) throws IOException {
        DataDirLock held = DataDirLock.take(data);
        try {
            if (NodeState.isMember(data)) {
                return;
            }
            SecureRandom random = new SecureRandom();
            Authority authority = Authority.create("home", random, InstantSource.system());
            var keys = Keys.generate(random);
            LinkIdentity link =
                    new LinkIdentity(
                            "home",
                            1,
                            NAME,
                            keys.getPrivate(),
                            authority.issue(
                                    List.of(NAME),
                                    keys.getPublic(),
                                    Authority.NODE_DAYS,
                                    InstantSource.system()),
                            authority.certificate());
            Path aside = FormerTree.newDirectory(data, Instant.now());
            ClusterFiles.in(data)
                    .replace(
                            new ClusterIdentity("home", link, "127.0.0.1", 7000),
                            MarkFile::join,
                            Optional.empty(),
                            now -> FormerTree.putAside(data, now, aside, true, Map.of(), Set.of()));
        } finally {
            held.close();
        }
    }

    /** As a running member does whose files were deleted. */
    private static void restoreFiles(DataDirectory data) throws IOException {
        DataDirLock held = DataDirLock.take(data);
        try {
            StoredMember member = StoredMember.of(data, NAME).orElseThrow();
            ClusterFiles.in(data)
                    .replace(
                            member.identity(),
                            member.marks()::copyTo,
                            member.listenAddress(),
                            now -> now);
        } finally {
            held.close();
        }
    }

    /** The archive is in the data directory, because copies of that need it, too. */
    private static void backUp(DataDirectory data) throws IOException {
        Files.createDirectory(data.path().resolve("machine"));
        archive("backup", data, "--unencrypted", "--with-history", "--node=" + NAME);
    }

    private static void restore(DataDirectory data) {
        archive("restore", data, "--yes");
    }

    private static void archive(String word, DataDirectory data, String... options) {
        List<String> command = new ArrayList<>(List.of("node", word, data + "/archive"));
        command.add("--root=" + data + "/machine");
        command.add("--data-dir=" + data);
        command.addAll(List.of(options));
        CommandRun done = CommandRun.of(command.toArray(String[]::new));
        assertEquals(0, done.status(), done::toString);
    }

    /** Runs the steps, in a process that is stopped again and again. */
    public static void main(String[] arguments) throws Exception {
        for (int i = 0; i < arguments.length; i += 2) {
            Step.valueOf(arguments[i]).work.on(new DataDirectory(Path.of(arguments[i + 1])));
            Files.createFile(Path.of(arguments[i + 1] + ".done"));
        }
        Runtime.getRuntime().halt(0);
    }

    @BeforeAll
    static void killCommands() throws Exception {
        List<String> arguments = new ArrayList<>();
        for (Step step : Step.values()) {
            FoundNode node = new FoundNode(temp.resolve(step.name()));
            step.before.on(new DataDirectory(node.dir));
            FOUND.put(step, node);
            arguments.addAll(List.of(step.name(), node.dir.toString()));
        }
        StoppedProcess.run(
                NAMES,
                StoppedProcess.java(CommandCrashIT.class, arguments),
                call -> {
                    for (FoundNode node : FOUND.values()) {
                        if (Files.notExists(Path.of(node.dir + ".done"))) {
                            node.keep(call, POINTS);
                            return;
                        }
                    }
                });
    }

    @ParameterizedTest
    @EnumSource
    void shouldEndWithTheNextCommandWhereverItWasKilled(Step step) throws Exception {
        FoundNode node = FOUND.get(step);
        State undisturbed = state(node.dir);
        assertFalse(node.killed.isEmpty());
        for (Map.Entry<Path, String> killed : node.killed.entrySet()) {
            step.work.on(new DataDirectory(killed.getKey()));
            assertEquals(undisturbed, state(killed.getKey()), "killed after " + killed.getValue());
        }
    }

    private static State state(Path dir) throws IOException {
        DataDirectory data = new DataDirectory(dir);
        DataDirLock held = DataDirLock.take(data);
        try {
            NodeRecord record = NodeRecord.of(data);
            assertEquals(List.of(), record.moves());
            if (record.state() instanceof NodeState.Member) {
                ClusterFiles.in(data).load();
                MarkFile.open(data.mark());
            }
            boolean hasTree = Files.exists(data.database());
            try (StoppedNode node = hasTree ? StoppedNode.open(data, line -> {}) : null) {
                return new State(
                        record.state(),
                        record.adoption() != null,
                        hasTree ? files(node.tree()) : List.of());
            }
        } finally {
            held.close();
        }
    }

    private static List<String> files(Tree tree) {
        TreeSet<String> files = new TreeSet<>();
        for (Attributes entry : tree.entries()) {
            files.add(tree.pathOf(entry.inode()));
        }
        return List.copyOf(files);
    }
}
