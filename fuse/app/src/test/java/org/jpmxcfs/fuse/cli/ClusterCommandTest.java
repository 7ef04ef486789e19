package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.Token;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.FreePort;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterCommandTest {
    private static final Member SELF = new Member(1, "node1", "10.0.0.1", 5410, true);

    @TempDir Path dir;

    @Test
    void shouldMakeAClusterOfANodeAndKeepItsTree() throws Exception {
        // given
        write("storage.cfg", "dir: local");

        // when
        CommandRun run = create("home");

        // then
        assertEquals(0, run.status(), run.err());
        ClusterIdentity identity = ClusterFiles.in(new DataDirectory(dir)).load();
        assertEquals("home", identity.clusterName());
        assertEquals("node1", identity.link().nodeName());
        try (StoppedNode node = open()) {
            SnapshotMetadata mark = MarkFile.open(new DataDirectory(dir).mark()).mark();
            assertEquals(new SnapshotMetadata(node.lastIndex(), 0, List.of(SELF)), mark);
            assertEquals("dir: local", read(node, "storage.cfg"));
            assertEquals(List.of(SELF), conf(node).members());
            assertTrue(read(node, "priv/jpmxcfs/ca.key").contains("BEGIN PRIVATE KEY"));
        }
    }

    @Test
    void shouldRefuseToMakeAClusterOfOne() throws Exception {
        // given
        create("home");

        // when / then
        assertRefused(
                "this node is in cluster home already; first leave that cluster with 'jpmxcfs cluster leave --to-local --data-dir=",
                create("other"));
        Files.move(dir.resolve("cluster"), dir.resolve("gone"));
        assertRefused(
                "the tree has a corosync.conf, so this node belongs to a cluster;",
                create("other"));
    }

    @Test
    void shouldFinishAnInterruptedCreationOnlyWithTheSameWords() throws Exception {
        // given
        create("home");
        Files.move(dir.resolve("cluster"), dir.resolve("gone"));

        // when
        CommandRun other = cluster("create", "home", "--node=node1", "--address=10.0.0.2");
        CommandRun same = create("home");

        // then
        assertRefused("the tree has a corosync.conf", other);
        assertEquals(0, same.status(), same::toString);
        assertTrue(NodeState.isMember(new DataDirectory(dir)));
    }

    @Test
    void shouldRefuseToMakeANewClusterOfAMemberThatHadOthers() throws Exception {
        // given
        write(
                CorosyncConf.PATH,
                new String(
                        CorosyncConf.fresh("home", SELF)
                                .withNode(new Member(2, "node2", "10.0.0.2", 5410, true))
                                .toBytes(),
                        StandardCharsets.UTF_8));

        // when / then
        assertRefused("the tree has a corosync.conf", create("home"));
    }

    @Test
    void shouldRefuseWhatCanNotBeANameOrAnAddress() throws IOException {
        assertRefused(
                "a cluster's name must consist of at most 15 letters", create("a".repeat(16)));
        assertRefused(
                "'no_name' cannot be a node name", cluster("create", "home", "--node=no_name"));
        assertRefused(
                "'10 0' is neither an IP address nor a host name",
                cluster("create", "home", "--node=node1", "--address=10 0"));
        assertRefused(
                "--port is 0; it goes from 1 to 65535",
                cluster("create", "home", "--node=node1", "--address=10.0.0.1", "--port=0"));
        assertFalse(NodeState.isMember(new DataDirectory(dir)));
    }

    @Test
    void shouldNotWorkUnderARunningDaemon() throws Exception {
        // given
        DataDirLock daemon = DataDirLock.take(new DataDirectory(dir));

        // when / then
        assertRefused("data directory is in use by the daemon", create("home"));
        assertRefused(
                "data directory is in use by the daemon", cluster("leave", "--to-local", "--yes"));
        daemon.close();
        create("home");
        daemon = DataDirLock.take(new DataDirectory(dir));
        assertRefused(
                "data directory is in use by the daemon",
                cluster("recover", "--force-new-cluster", "--yes"));
        daemon.close();
    }

    @Test
    void shouldSendANodeOfACorosyncClusterToPvecmBeforeItsServiceIsStopped() throws Exception {
        // given
        byte[] conf = CorosyncConf.fresh("home", SELF).toBytes();
        write("corosync.conf", new String(conf, StandardCharsets.UTF_8));
        DataDirLock daemon = DataDirLock.take(new DataDirectory(dir));

        // when
        CommandRun run = cluster("recover", "--force-new-cluster", "--yes");
        daemon.close();

        // then
        assertRefused("a Corosync cluster regains quorum with 'pvecm expected'", run);
        assertFalse(run.err().contains("--to-local"), run::err);
    }

    /** As docs/emergency.md says of a cluster of which only the witness is left. */
    @Test
    void shouldBeginAgainWithTheTreeOfTheOnlyMemberThatIsLeft(@TempDir Path fresh)
            throws Exception {
        // given
        create("home");
        write("nodes/node1/qemu-server/100.conf", "cores: 1");
        Path file = dir.resolve("exported.db");
        String data = "--data-dir=" + fresh;

        // when
        for (String command :
                List.of(
                        "db export %s --data-dir=%s".formatted(file, dir),
                        "db import %s %s".formatted(file, data),
                        "cluster leave --to-local --yes --node=node1 " + data,
                        "cluster create home --node=node1 --address=10.0.0.1 " + data)) {
            CommandRun run = CommandRun.of(command.split(" "));
            assertEquals(0, run.status(), command + ": " + run);
        }

        // then
        assertTrue(NodeState.isMember(new DataDirectory(fresh)));
        try (StoppedNode node = StoppedNode.open(new DataDirectory(fresh), line -> {})) {
            assertEquals("cores: 1", read(node, "nodes/node1/qemu-server/100.conf"));
        }
    }

    @Test
    void shouldMakeAMemberANodeOfItsOwn() throws Exception {
        // given
        create("home");
        write("nodes/node1/config", "own");
        write("nodes/node2/qemu-server/100.conf", "cores: 1");

        // when
        CommandRun run = cluster("leave", "--to-local", "--yes");

        // then
        assertEquals(0, run.status(), run.err());
        assertTrue(
                run.out().contains("nodes/node2 belongs to another node and is kept (1 file)\n"),
                run.out());
        assertFalse(NodeState.isMember(new DataDirectory(dir)));
        try (StoppedNode node = open()) {
            assertEquals(null, node.tree().find("corosync.conf"));
            assertEquals(null, node.tree().find("priv/jpmxcfs"));
            assertEquals("cores: 1", read(node, "nodes/node2/qemu-server/100.conf"));
        }
        assertEquals(1, countOf("cluster."));
        assertRefused(
                dir + ": this node is in no cluster", cluster("leave", "--to-local", "--yes"));
        assertEquals(0, create("again").status());
    }

    @Test
    void shouldDeleteWhatOtherNodesLeftOnlyWhenAskedTo() throws Exception {
        // given
        create("home");
        write("nodes/node1/config", "own");
        write("nodes/node2/qemu-server/100.conf", "cores: 1");

        // when
        CommandRun run = cluster("leave", "--to-local", "--yes", "--purge");

        // then
        assertTrue(run.out().contains("nodes/node2: removed"), run.out() + run.err());
        try (StoppedNode node = open()) {
            assertEquals(null, node.tree().find("nodes/node2"));
            assertEquals("own", read(node, "nodes/node1/config"));
        }
    }

    @Test
    void shouldKeepTheTreeOfAMemberThatWaitsForAnother() throws Exception {
        // given
        create("home");
        write("nodes/node1/config", "own");
        giveUpState();

        // when
        CommandRun run = cluster("leave", "--to-local", "--yes");

        // then
        assertEquals(0, run.status(), run::toString);
        try (StoppedNode node = open()) {
            assertEquals(null, node.tree().find("corosync.conf"));
            assertEquals("own", read(node, "nodes/node1/config"));
        }
    }

    @Test
    void shouldSeparateAMemberThatWaitsForAnotherTree() throws Exception {
        // given
        create("home");
        write("nodes/node1/qemu-server/101.conf", "memory: 1");
        giveUpState();

        // when
        CommandRun run = separate();

        // then
        assertEquals(0, run.status(), run::toString);
        assertTrue(run.out().contains("with its guests 101"), run::toString);
        try (StoppedNode node = open()) {
            assertEquals(null, node.tree().find("corosync.conf"));
            assertEquals("memory: 1", read(node, "nodes/node1/qemu-server/101.conf"));
        }
    }

    @Test
    void shouldSeparateAMemberWithoutFilesOfItsOwn() throws Exception {
        // given
        create("home");
        write("nodes/node2/qemu-server/100.conf", "cores: 1");

        // when
        CommandRun run = separate();

        // then
        assertEquals(0, run.status(), run::toString);
        try (StoppedNode node = open()) {
            assertEquals(null, node.tree().find("corosync.conf"));
            assertEquals(null, node.tree().find("nodes/node2"));
        }
    }

    @Test
    void shouldNotTakeAnotherNameForThatOfTheNode() throws Exception {
        // given a node that was killed in the middle of its separation
        create("home");
        write("nodes/node1/qemu-server/100.conf", "cores: 1");
        Files.move(dir.resolve("cluster"), dir.resolve("cluster.2026-01-01T000000Z"));

        // when
        CommandRun run = cluster("leave", "--to-local", "--yes", "--purge", "--node=berlin");

        // then
        assertRefused("the tree has no directory nodes/berlin", run);
    }

    private CommandRun separate() throws IOException {
        return CommandRun.of(
                "node",
                "separate",
                "--yes",
                "--node=node1",
                "--root=" + Files.createDirectory(dir.resolve("root")),
                "--data-dir=" + dir);
    }

    /** Leaves a member as if it was stopped before it had the tree of another one. */
    private void giveUpState() throws Exception {
        DataDirectory data = new DataDirectory(dir);
        MarkFile.open(data.mark()).rejoin();
        JournalConfig config = JournalConfig.of(data.journal(), BootId.read());
        try (ChronicleJournal journal = ChronicleJournal.open(config, Clock.systemUTC())) {
            journal.restartAt(1);
        }
    }

    @Test
    void shouldNotDeleteItsOwnGuestsAfterAnInterruptedRenaming() throws Exception {
        // given a renaming that was killed after its changes of the tree
        create("home");
        write("nodes/berlin/qemu-server/101.conf", "cores: 2");
        write("nodes/node2/qemu-server/100.conf", "cores: 1");
        NodeRecord.change(new DataDirectory(dir), now -> now.withRenaming("node1 berlin"));

        // when
        CommandRun run = cluster("leave", "--to-local", "--yes", "--purge");

        // then
        assertEquals(0, run.status(), run::toString);
        try (StoppedNode node = open()) {
            assertEquals(null, node.tree().find("nodes/node2"));
            assertEquals("cores: 2", read(node, "nodes/berlin/qemu-server/101.conf"));
        }
    }

    @Test
    void shouldMakeANewClusterOfASurvivor() throws Exception {
        // given
        create("home");
        ClusterIdentity old = ClusterFiles.in(new DataDirectory(dir)).load();
        try (StoppedNode node = open()) {
            CorosyncConf three =
                    conf(node)
                            .withNode(new Member(2, "node2", "10.0.0.2", 5410, true))
                            .withNode(new Member(3, "node3", "10.0.0.3", 5410, true));
            node.files().replace("corosync.conf", three.toBytes());
        }

        // when
        CommandRun unsure = cluster("recover", "--force-new-cluster");
        CommandRun run = cluster("recover", "--force-new-cluster", "--yes");

        // then
        assertRefused("there is no terminal to ask on; if you are sure, give --yes", unsure);
        assertEquals(0, run.status(), run.err());
        assertTrue(run.out().contains("Changes that other nodes acknowledged after"), run.out());
        ClusterIdentity fresh = ClusterFiles.in(new DataDirectory(dir)).load();
        assertNotEquals(old.link().clusterId(), fresh.link().clusterId());
        assertNotEquals(old.link().authority(), fresh.link().authority());
        try (StoppedNode node = open()) {
            assertEquals(List.of(SELF), conf(node).members());
            assertEquals(5, conf(node).configVersion());
            SnapshotMetadata mark = MarkFile.open(new DataDirectory(dir).mark()).mark();
            assertEquals(new SnapshotMetadata(node.lastIndex(), 0, List.of(SELF)), mark);
        }
        assertEquals(1, countOf("cluster."));
    }

    @Test
    void shouldRecoverWithItsListenAddressAndTheDateOfItsTree() throws Exception {
        // given a member that was stopped with entries that it could not commit
        create("home");
        DataDirectory data = new DataDirectory(dir);
        Instant time = Instant.parse("2026-11-22T15:04:05Z");
        Recovery.Opened storage = Recovery.withDefaults(data, line -> {}).open(Optional.empty());
        Closeable afterwards = storage.afterwards();
        try (afterwards;
                storage) {
            ChronicleJournal journal = storage.journal();
            long next = journal.lastIndex() + 1;
            Mutation change = new Mutation.MakeDirectory(Location.of("late"));
            journal.append(new Entry(next, 1, 1, 1, time.toEpochMilli(), change));
            journal.append(new Entry(next + 1, 2, 1, 0, 0, new Mutation.TermOpened()));
        }

        // when
        CommandRun run = cluster("recover", "--force-new-cluster", "--yes");

        // then
        assertEquals(0, run.status(), run.err());
        assertEquals("", run.err());
        assertTrue(run.out().contains(" (" + Facts.time(time) + ").\n"), run.out());
        assertEquals(Optional.of("10.0.0.1"), ClusterFiles.in(data).listenAddress());
    }

    @Test
    void shouldRecoverOnlyAMemberThatHasTheTree() throws Exception {
        // when / then
        assertRefused(
                dir + ": this node is not a member of a Raft cluster",
                cluster("recover", "--force-new-cluster", "--yes"));
        create("home");
        MarkFile.join(new DataDirectory(dir).mark());
        assertRefused(
                "this node has not received the tree of the cluster yet",
                cluster("recover", "--force-new-cluster", "--yes"));
        assertTrue(NodeState.isMember(new DataDirectory(dir)));
        assertEquals(0, cluster("leave", "--to-local", "--yes").status());
    }

    @Test
    void shouldNameTheWayOutOfAnInterruptedRecovery() throws Exception {
        // given a recovery that was killed after its first step
        create("home");
        write("nodes/node1/config", "own");
        Files.move(dir.resolve("cluster"), dir.resolve("cluster.2026-01-01T000000Z"));

        // when / then
        assertRefused(
                "after an interrupted recovery, see docs/emergency.md#quorum-is-lost-permanently",
                cluster("recover", "--force-new-cluster", "--yes"));
        assertEquals(0, cluster("leave", "--to-local", "--yes", "--node=node1").status());
        assertEquals(0, create("home").status());
        try (StoppedNode node = open()) {
            assertEquals("own", read(node, "nodes/node1/config"));
        }
    }

    @Test
    void shouldStayAMemberIfItsTreeCannotBeOpened() throws Exception {
        // given
        create("home");
        DataDirectory data = new DataDirectory(dir);
        Files.writeString(data.database(), "damaged");
        Files.delete(data.base());
        Files.delete(data.journal().resolve(".began-empty"));

        // when
        CommandRun run = cluster("leave", "--to-local", "--yes");

        // then
        assertRefused("config.db is damaged, and cannot be rebuilt from the journal", run);
        assertTrue(NodeState.isMember(data));
    }

    @Test
    void shouldRefuseToJoinWithOneLine() throws Exception {
        // given
        String token = token("node2", FreePort.next());

        // when / then
        assertRefused("the token is incomplete", cluster("join", "abc", "--node=node2"));
        assertRefused(
                "the token is for node node2, but this node is named node3; run the command on the invited machine, or give"
                        + " --node=node2",
                cluster("join", token, "--node=node3"));
        CommandRun unreachable = cluster("join", token, "--node=node2");
        assertRefused("127.0.0.1", unreachable);
        assertFalse(NodeState.isMember(new DataDirectory(dir)));
    }

    @Test
    void shouldNotRenameANodeWithATreeByAToken() throws Exception {
        write("storage.cfg", "dir: local");

        CommandRun run = cluster("join", token("invited", FreePort.next()), "--yes");

        assertRefused("the token is for node invited, but this node is named ", run);
    }

    @Test
    void shouldNotTakeThePlaceOfATreeUnasked() throws Exception {
        // given
        write("storage.cfg", "dir: local");

        // when / then
        assertRefused(
                "if you are sure, give --yes", cluster("join", token("node1", 1), "--node=node1"));
        create("home");
        assertRefused(
                "this node is in cluster home already",
                cluster("join", token("node1", 1), "--node=node1"));
    }

    @Test
    void shouldInviteOnlyThroughAMount() {
        String missing = dir + ": jpmxcfs is not mounted here";
        assertRefused(missing, CommandRun.of("cluster", "invite", "node2", dir + ""));
        assertRefused(missing, CommandRun.of("cluster", "remove", "--yes", "node2", dir + ""));
        assertRefused(missing, CommandRun.of("node", "remove", "node2", dir + ""));
        assertRefused(
                "give a time from 1s to 30d, such as 30m, 1h or 7d, not '1y'",
                CommandRun.of("cluster", "invite", "node2", "--valid=1y", dir + ""));
    }

    private static String token(String node, int port) {
        return new Token(node, "127.0.0.1", port, new byte[32], new byte[24], null, null).toText();
    }

    private CommandRun create(String name) {
        return cluster("create", name, "--node=node1", "--address=10.0.0.1");
    }

    private CommandRun cluster(String... words) {
        return CommandRun.of(
                Stream.of(Stream.of("cluster"), Stream.of(words), Stream.of("--data-dir", dir + ""))
                        .flatMap(part -> part)
                        .toArray(String[]::new));
    }

    private StoppedNode open() throws Exception {
        return StoppedNode.open(new DataDirectory(dir), System.err::println);
    }

    private void write(String path, String content) throws Exception {
        try (StoppedNode node = open()) {
            node.files().makeDirectoriesAbove(path);
            node.files().replace(path, content.getBytes());
        }
    }

    private static String read(StoppedNode node, String path) throws Exception {
        return new String(node.files().read(path).orElseThrow());
    }

    private static CorosyncConf conf(StoppedNode node) throws Exception {
        return CorosyncConf.parse(node.files().read("corosync.conf").orElseThrow());
    }

    private long countOf(String prefix) throws Exception {
        try (Stream<Path> files = Files.list(dir)) {
            return files.filter(f -> f.getFileName().toString().startsWith(prefix)).count();
        }
    }
}
