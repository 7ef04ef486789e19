package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.corosync.ProxmoxCluster.guest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.corosync.ProxmoxHost.Program;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands that change the members of a cluster, on a node of this program beside nodes of
 * pmxcfs. They need a program of pmxcfs.
 */
class MixedProceduresIT {
    /** The units of this program's host, for its commands. */
    private static final String SYSTEMCTL =
            """
            #!/bin/sh
            verb=$1
            shift
            for unit; do
                case "$verb $unit" in
                "stop jpmxcfs.service") pid=$(cat /run/pve-cluster.pid) ;;
                "stop corosync.service") pid=$(cat /run/corosync.pid) ;;
                "start jpmxcfs.service")
                    setsid LAUNCHER mount /etc/pve --foreground >>/run/restarted.log 2>&1 &
                    until grep -q ' /etc/pve fuse' /proc/mounts; do sleep 0.1; done
                    ;;
                "is-enabled "*) exit 1 ;;
                esac
                test -z "$pid" || kill $pid
                while [ -n "$pid" ] && [ -d /proc/$pid ]; do sleep 0.1; done
                pid=
            done
            """;

    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    @AutoClose private ProxmoxCluster cluster;
    private List<ProxmoxHost> peers;
    private ProxmoxHost own;

    @BeforeEach
    void requirePeer() {
        PeerDaemon.require();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldSeparateANodeFromPeers(int peerCount) throws Exception {
        // given
        form(peerCount);

        // when
        run("node", "separate", "--yes").requireSuccess();

        // then
        own.awaitWritable();
        Files.writeString(own.pve("of-its-own"), "x");
        assertEquals(List.of(own.name()), namesIn(own, "nodes"));
        assertTrue(Files.exists(own.pve(guest(peerCount + 1))));

        // when
        if (peerCount == 1) {
            Until.holds("quorum is lost", () -> !peers.get(0).isWritable());
            new Pvecm(peers.get(0)).expect(1);
            peers.get(0).awaitWritable();
        }
        new Pvecm(peers.get(0)).deleteNode(own.name());

        // then the others have lost nothing
        cluster.requireSound(peers);
        assertTrue(Files.notExists(peers.get(0).pve("of-its-own")));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRenameANodeWhilePeersAcceptChanges(int peerCount) throws Exception {
        // given
        form(peerCount);
        ProxmoxHost peer = peers.get(0);
        AtomicBoolean isOver = new AtomicBoolean();
        var errors = CompletableFuture.supplyAsync(() -> write(peer, isOver));

        // when
        CommandRun renamed = run("node", "rename", own.name(), "berlin", "--yes");
        isOver.set(true);

        // then
        renamed.requireSuccess();
        assertEquals(List.of(), errors.get());
        String guest = guest(peerCount + 1);
        cluster.forget(guest);
        cluster.expect(guest.replace(own.name(), "berlin"), "memory: " + (peerCount + 1) + "\n");
        List<ProxmoxHost> all = cluster.hosts();
        cluster.requireSound(all);
        for (ProxmoxHost host : all) {
            assertTrue(namesIn(host, "nodes").contains("berlin"));
            assertFalse(namesIn(host, "nodes").contains(own.name()));
            assertTrue(Files.readString(host.pve(".vmlist")).contains("\"node\": \"berlin\""));
            Until.holds(
                    () -> host.name() + " sees berlin: " + host.log(),
                    () ->
                            Files.readString(host.pve(".members"))
                                    .contains(
                                            "\"berlin\": { \"id\": %d, \"online\": 1, \"ip\""
                                                    .formatted(peerCount + 1)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRemoveAPeerThatHasLeft(int peerCount) throws Exception {
        // given
        form(peerCount);
        ProxmoxHost leaving = peers.get(0);
        CommandRun refused = run("node", "remove", leaving.name(), "--yes");
        assertTrue(refused.err().contains("node1 is online"), refused::toString);

        // when
        new Pvecm(leaving).leave();
        if (peerCount == 1) {
            Until.holds("quorum is lost", () -> !own.isWritable());
            new Pvecm(own).expect(1);
            own.awaitWritable();
        }
        Until.holds(
                "the peer is seen to be gone",
                () -> !Files.readString(own.pve(".members")).contains("\"id\": 1, \"online\": 1"));
        run("node", "remove", leaving.name(), "--yes").requireSuccess();

        // then
        leaving.awaitWritable();
        cluster.requireFiles(leaving);
        cluster.forget(guest(1));
        List<ProxmoxHost> staying = cluster.hosts().subList(1, peerCount + 1);
        cluster.requireSound(staying);
        for (ProxmoxHost host : staying) {
            assertFalse(namesIn(host, "nodes").contains(leaving.name()));
            Until.holds(
                    "Corosync has told " + host.name(),
                    () -> !Files.readString(host.pve(".members")).contains(leaving.name()));
        }
    }

    @Test
    void shouldSeparateAPeerThatIsStopped() throws Exception {
        // given
        form(2);
        ProxmoxHost leaving = peers.get(0);
        leaving.stop(ProxmoxHost.PVE_CLUSTER, ProxmoxHost.COROSYNC);

        // when
        String program = Daemon.installLauncher().toString();
        leaving.run(program, "node", "separate", "--yes").requireSuccess();
        leaving.start(ProxmoxHost.PVE_CLUSTER);

        // then pmxcfs serves the tree that this program has changed
        leaving.awaitWritable();
        assertEquals(List.of(leaving.name()), namesIn(leaving, "nodes"));
        assertEquals("memory: 1\n", Files.readString(leaving.pve(guest(1))));
        cluster.requireSound(cluster.hosts().subList(1, 3));
    }

    @Test
    void shouldRefuseWhatNeedsNodesOfThisProgram() throws Exception {
        // given
        form(2);

        // when
        CommandRun switched = run("cluster", "switch-engine", "--yes", "netty");
        CommandRun invited = run("cluster", "invite", "node4");

        // then
        assertEquals(1, switched.status(), switched::toString);
        for (ProxmoxHost peer : peers) {
            assertTrue(
                    switched.out()
                            .lines()
                            .anyMatch(line ->
                                    line.startsWith(peer.name() + " ")
                                            && line.contains(" no answer")),
                    switched::toString);
        }
        assertEquals(1, invited.status(), invited::toString);
        assertTrue(invited.err().contains("pvecm add node3"), invited::toString);
        assertEquals(List.of(), namesIn(peers.get(0), "priv/jpmxcfs"));
        cluster.requireSound(cluster.hosts());
    }

    /** A cluster whose last node runs this program, as a service of its host. */
    private void form(int peerCount) throws IOException {
        List<Program> programs = new ArrayList<>(Collections.nCopies(peerCount, Program.PMXCFS));
        programs.add(Program.JPMXCFS);
        cluster = ProxmoxCluster.form(MixedProceduresIT.class, programs);
        peers = cluster.hosts().subList(0, peerCount);
        own = cluster.hosts().get(peerCount);
        Path systemctl = own.file(Path.of("/run/bin/systemctl"));
        Files.createDirectories(systemctl.getParent());
        Files.writeString(systemctl, SYSTEMCTL.replace("LAUNCHER", "" + Daemon.installLauncher()));
        own.run("chmod", "+x", "/run/bin/systemctl").requireSuccess();
        Files.createDirectories(own.file(Path.of("/run/systemd/system")));
        Files.writeString(own.file(Path.of("/etc/systemd/system/jpmxcfs.service")), "[Service]\n");
    }

    /** Runs a command of this program on its node. */
    private CommandRun run(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("env", "PATH=/run/bin:" + System.getenv("PATH")));
        command.add("" + Daemon.installLauncher());
        command.addAll(List.of(arguments));
        return own.run(command.toArray(String[]::new));
    }

    /** Changes a file repeatedly until the test ends this, and returns the errors. */
    private static List<IOException> write(ProxmoxHost host, AtomicBoolean isOver) {
        List<IOException> errors = new ArrayList<>();
        while (!isOver.get()) {
            try {
                Files.writeString(host.pve("written-meanwhile"), "" + System.nanoTime());
            } catch (IOException e) {
                errors.add(e);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return errors;
    }

    private static List<String> namesIn(ProxmoxHost host, String directory) throws IOException {
        try (Stream<Path> files = Files.list(host.pve(directory))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
