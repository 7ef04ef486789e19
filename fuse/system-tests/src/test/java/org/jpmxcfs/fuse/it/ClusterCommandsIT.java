package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the commands for a cluster do to one node, as they are installed. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClusterCommandsIT {
    @AutoClose private Daemon daemon;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(ClusterCommandsIT.class);
    }

    /** The whole way on one data directory, since each start takes a second. */
    @Test
    void shouldMakeAClusterInviteAndGoBackToANodeOfItsOwn() throws IOException {
        // given
        Path mount = daemon.mount();

        // when
        CommandRun created = create();
        CommandRun member = daemon.tryStart("--no-ipc");
        Until.holds("it leads itself", () -> daemon.status().quorate());
        Files.writeString(mount.resolve("storage.cfg"), "dir: local\n");
        Files.createDirectories(mount.resolve("nodes/node9/qemu-server"));
        Path token = daemon.beside("token");
        Files.createFile(token); // as mktemp does
        daemon.run("cluster", "invite", "node3", mount + "", "--out=" + token).requireSuccess();
        CommandRun moved = daemon.run("cluster", "move-leader", mount + "");
        CommandRun invited = daemon.run("cluster", "invite", "node2", mount + "");
        CommandRun invitedAgain = daemon.run("cluster", "invite", "node1", mount + "");
        CommandRun removed = daemon.run("cluster", "remove", "--yes", "node1", mount + "");
        CommandRun underDaemon = daemon.runOnData("cluster", "leave", "--to-local", "--yes");
        String conf = Files.readString(mount.resolve("corosync.conf"));
        String invitation = Files.readString(mount.resolve("priv/jpmxcfs/invitations/node2"));
        daemon.umount();
        CommandRun notMounted = daemon.run("cluster", "status", mount + "");
        CommandRun joined = join(invited.out().lines().findFirst().orElse(""));
        CommandRun left = daemon.runOnData("cluster", "leave", "--to-local", "--yes", "--purge");
        CommandRun standalone = daemon.tryStart("--no-ipc");
        CommandRun inNoCluster = daemon.run("cluster", "status", "--verify", mount + "");

        // then
        created.requireSuccess();
        member.requireSuccess();
        assertTrue(member.err().contains("must leave and join again"), member::toString);
        standalone.requireSuccess();
        assertFalse(standalone.err().contains("join again"), standalone::toString);
        assertEquals(1, Files.readAllLines(token).size());
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(token)));
        assertLine("so it has no leader", moved);
        assertLine("jpmxcfs is not mounted here", notMounted);
        assertLine("this node is not in a cluster; create a cluster with", inNoCluster);
        assertTrue(conf.contains("ring0_addr: 127.0.0.1"), conf);
        invited.requireSuccess();
        assertEquals(1, invited.out().lines().count(), invited.out());
        assertTrue(
                invited.err()
                        .matches("(?s).*run on node2: jpmxcfs cluster join --.*paste the line.*"),
                invited.err());
        assertFalse(invitation.contains(invited.out().lines().findFirst().orElseThrow()));
        assertLine("cluster home has a node node1 already", invitedAgain);
        assertLine("node1 is the only node of its cluster", removed);
        assertLine("data directory is in use by the daemon", underDaemon);
        assertLine("this node is in cluster home already", joined);
        left.requireSuccess();
        assertTrue(left.out().contains("nodes/node9: removed"), left.out());
        assertEquals("dir: local\n", Files.readString(mount.resolve("storage.cfg")));
        assertFalse(Files.exists(mount.resolve("corosync.conf")));
        assertFalse(Files.exists(mount.resolve("priv/jpmxcfs")));
        Files.writeString(mount.resolve("storage.cfg"), "dir: other\n");
        daemon.umount();
        daemon.requireIntact();
    }

    @Test
    void shouldServeAMemberAloneThatWaitsForTheTreeOfAnother() throws IOException {
        // given a member that has given up its state, and was stopped before it had another one
        create().requireSuccess();
        daemon.start("--no-ipc");
        Files.writeString(daemon.mount("storage.cfg"), "dir: local\n");
        daemon.umount();
        DataDirectory data = new DataDirectory(daemon.data());
        MarkFile.open(data.mark()).rejoin();
        JournalConfig config = JournalConfig.of(data.journal(), BootId.read());
        try (ChronicleJournal journal = ChronicleJournal.open(config, Clock.systemUTC())) {
            journal.restartAt(1);
        }

        // when
        daemon.start("--no-ipc");
        String kept = Files.readString(daemon.mount("storage.cfg"));
        Files.writeString(daemon.mount("storage.cfg"), "dir: other\n");
        daemon.umount();
        daemon.start("--no-ipc");

        // then
        assertEquals("dir: local\n", kept);
        assertEquals("dir: other\n", Files.readString(daemon.mount("storage.cfg")));
        daemon.umount();
        daemon.requireIntact();
    }

    private CommandRun create() {
        return daemon.runOnData("cluster", "create", "home", "--node=node1", "--address=127.0.0.1");
    }

    private CommandRun join(String token) {
        return daemon.runOnData("cluster", "join", token, "--node=node2");
    }

    private static void assertLine(String part, CommandRun run) {
        assertEquals(1, run.err().lines().count(), run::toString);
        assertEquals(1, run.status(), run::toString);
        assertTrue(run.err().contains(part), run::toString);
    }
}
