package org.jpmxcfs.fuse.cluster.separation;

import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.proxmox.StoppedMachine;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped node of a Corosync cluster, with files of all nodes, leaves it. */
@Tag("slow")
class NodeSeparationTest {
    private static final String CONF =
            """
            totem {
              cluster_name: home
              config_version: 4
            }
            nodelist {
              node {
                name: a
                nodeid: 1
                quorum_votes: 1
                ring0_addr: 10.0.0.1
              }
              node {
                name: b
                nodeid: 2
                quorum_votes: 1
                ring0_addr: 10.0.0.2
              }
            }
            quorum {
              provider: corosync_votequorum
            }
            """;

    private static final Map<String, String> OF_NODE =
            Map.of(
                    "nodes/b/qemu-server/200.conf",
                    "memory: 2\n",
                    "nodes/b/host.fw",
                    "[OPTIONS]\n",
                    "firewall/200.fw",
                    "[RULES]\n",
                    "storage.cfg",
                    "dir: local\n\tpath /var/lib/vz\n");

    private static final Map<String, String> OF_OTHERS =
            Map.of(
                    "corosync.conf",
                    CONF,
                    "cluster-id",
                    "abcdefghijklmnopqrst\n",
                    "nodes/a/qemu-server/100.conf",
                    "memory: 1\n",
                    "nodes/a/lxc/101.conf",
                    "cores: 1\n",
                    "firewall/100.fw",
                    "[RULES]\n",
                    "ha/manager_status",
                    "{}",
                    "ha/resources.cfg",
                    "vm: 100\n\tstate started\n",
                    "replication.cfg",
                    "local: 200-0\n\ttarget a\n");

    @TempDir Path dir;
    private Path machine;

    @BeforeEach
    void prepare() throws IOException {
        machine = dir.resolve("machine");
        StoppedMachine.write(machine, OF_NODE);
        StoppedMachine.write(machine, OF_OTHERS);
        putMachineFiles(machine);
    }

    @Test
    void shouldKeepItsGuestsAndNothingOfOthers() throws IOException {
        // when
        CommandRun planned = separate(machine, "--dry-run", "--json");
        Map<String, String> unchanged = StoppedMachine.files(machine);
        CommandRun done = separate(machine, "--yes");
        CommandRun again = separate(machine, "--yes", "--json");

        // then
        assertTrue(planned.out().contains("\"guests\" : [ \"200\" ]"), planned::toString);
        assertEquals(OF_NODE.size() + OF_OTHERS.size(), unchanged.size());
        assertEquals(0, done.status(), done::toString);
        assertSeparated(machine);
        assertTrue(again.err().contains("b is in no cluster: nothing to do"), again::toString);
        assertTrue(again.out().contains("\"changes\" : [ ]"), again::toString);

        // then the copies have all of it
        Path replaced;
        try (Stream<Path> found = Files.list(machine.resolve("var/lib/jpmxcfs"))) {
            replaced = found.findFirst().orElseThrow();
        }
        for (Map.Entry<String, String> file : OF_OTHERS.entrySet()) {
            assertEquals(
                    file.getValue(),
                    Files.readString(replaced.resolve("etc/pve").resolve(file.getKey())));
        }
        assertEquals("key", Files.readString(replaced.resolve("etc/corosync/authkey")));
    }

    /** The journal has each step, so that a new machine can be as the kill has left the old one. */
    @Test
    void shouldFinishWhereverItWasKilled() throws IOException {
        // given
        long first = StoppedMachine.lastIndex(machine) + 1;
        separate(machine, "--yes");
        long last = StoppedMachine.lastIndex(machine);
        assertTrue(last > first + 10, first + " to " + last);

        // The cluster never sees a step: the first one leaves it.
        StoppedMachine.copyAfter(machine, first, dir.resolve("left"));
        assertFalse(StoppedMachine.files(dir.resolve("left")).containsKey("corosync.conf"));

        for (long index = first; index < last; index++) {
            // when
            Path killed = dir.resolve("killed-" + index);
            putMachineFiles(killed);
            StoppedMachine.copyAfter(machine, index, killed);
            CommandRun again = separate(killed, "--yes");

            // then
            assertEquals(0, again.status(), again::toString);
            assertSeparated(killed);
            FileTree.delete(killed);
        }
    }

    @Test
    void shouldKeepItsGuestsInTheMiddleOfARenaming() throws IOException {
        // given a renaming that was killed after it had moved the guest
        StoppedMachine.change(
                machine,
                tree -> {
                    tree.makeDirectory("nodes/berlin");
                    tree.makeDirectory("nodes/berlin/qemu-server");
                    tree.move("nodes/b/qemu-server/200.conf", "nodes/berlin/qemu-server/200.conf");
                });
        NodeRecord.change(StoppedMachine.data(machine), now -> now.withRenaming("b berlin"));

        // when
        CommandRun done = separate(machine, "--yes");

        // then
        assertEquals(0, done.status(), done::toString);
        assertTrue(done.out().contains("with its guests 200"), done::toString);
        Map<String, String> files = StoppedMachine.files(machine);
        assertEquals("memory: 2\n", files.get("nodes/berlin/qemu-server/200.conf"));
        assertFalse(files.containsKey("nodes/a/qemu-server/100.conf"));
    }

    /** As after the first steps by hand. */
    @Test
    void shouldRemoveWhatIsLeftOfOthersWithoutAConfigurationInTheTree() throws IOException {
        // given
        StoppedMachine.change(machine, tree -> tree.delete("corosync.conf"));

        // when
        CommandRun done = separate(machine, "--yes");

        // then
        assertEquals(0, done.status(), done::toString);
        assertSeparated(machine);
    }

    @Test
    void shouldNotEndAChangeOfTheEngineByADryRun() throws IOException {
        // given
        StoppedMachine.write(machine, Map.of(Tree.SEAL, "{}"));
        long last = StoppedMachine.lastIndex(machine);

        // when
        CommandRun planned = separate(machine, "--dry-run");

        // then
        assertEquals(0, planned.status(), planned::toString);
        assertEquals(last, StoppedMachine.lastIndex(machine));
        assertTrue(StoppedMachine.files(machine).containsKey(Tree.SEAL));

        // and when it is separated
        CommandRun done = separate(machine, "--yes");

        // then
        assertEquals(0, done.status(), done::toString);
        assertSeparated(machine);
    }

    @Test
    void shouldRefuseWhatWouldHarmGuests() throws IOException {
        // given
        StoppedMachine.write(
                machine,
                Map.of(
                        "ha/resources.cfg",
                        "vm: 200\n",
                        "storage.cfg",
                        "nfs: nas\n\tserver x\nnfs: of-a\n\tnodes a\n\nlvm: san\n\tshared 1\n",
                        "corosync.conf",
                        CONF.replace("quorum {", "quorum {\n  device {\n    model: net\n  }")));

        // when
        CommandRun managed = separate(machine, "--yes");
        CommandRun shared = separate(machine, "--yes", "--accept=ha-guests");
        CommandRun device = separate(machine, "--yes", "--accept=ha-guests,shared-storage");
        Map<String, String> unchanged = StoppedMachine.files(machine);
        StoppedMachine.write(
                machine, Map.of("nodes/b/qemu-server/200.conf", "lock: migrate\n[old]\n"));
        CommandRun locked = separate(machine, "--yes", "--accept=ha-guests,shared-storage,qdevice");
        StoppedMachine.write(machine, Map.of("nodes/b/qemu-server/200.conf", "memory: 2\n"));
        new ServiceUnit(machine, ServiceUnit.NAME).setOptions("--web --engine=corosync");
        CommandRun engine = separate(machine, "--yes", "--accept=ha-guests,shared-storage,qdevice");

        // then
        assertRefused("run 'ha-manager set ID --state ignored'", managed);
        assertRefused("b uses nas, san:", shared);
        assertRefused("run 'pvecm qdevice remove'", device);
        assertRefused("guest 200 is locked (migrate)", locked);
        assertRefused("etc/default/jpmxcfs says --engine=corosync: remove that option", engine);
        assertEquals(OF_NODE.size() + OF_OTHERS.size(), unchanged.size());
    }

    @Test
    void shouldLeaveHaDisarmed() throws IOException {
        // given
        String disarm = "\"disarm\":{\"mode\":\"ignore\",\"state\":\"disarmed\"}";
        StoppedMachine.write(
                machine,
                Map.of(
                        "ha/manager_status",
                        "{\"node_status\":{\"a\":\"online\"}," + disarm + "}",
                        "ha/resources.cfg",
                        "vm: 200\n"));

        // when
        CommandRun done = separate(machine, "--yes");

        // then
        assertEquals(0, done.status(), done::toString);
        assertEquals("{" + disarm + "}", StoppedMachine.files(machine).get("ha/manager_status"));
    }

    private static void assertSeparated(Path machine) throws IOException {
        Map<String, String> expected = new TreeMap<>(OF_NODE);
        expected.put("ha/resources.cfg", "");
        expected.put("replication.cfg", "");
        assertEquals(expected, StoppedMachine.files(machine));
        for (String directory : List.of("etc/corosync", "var/lib/corosync")) {
            try (Stream<Path> left = Files.list(machine.resolve(directory))) {
                assertEquals(List.of(), left.toList());
            }
        }
    }

    private static CommandRun separate(Path machine, String... options) {
        return CommandRun.of(
                Stream.concat(
                                Stream.of(
                                        "node",
                                        "separate",
                                        "--node=b",
                                        "--root=" + machine,
                                        "--data-dir=" + StoppedMachine.data(machine)),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void putMachineFiles(Path machine) throws IOException {
        Files.createDirectories(machine.resolve("etc/corosync"));
        Files.createDirectories(machine.resolve("var/lib/corosync"));
        Files.writeString(machine.resolve("etc/corosync/corosync.conf"), CONF);
        Files.writeString(machine.resolve("etc/corosync/authkey"), "key");
        Files.writeString(machine.resolve("var/lib/corosync/ringid_2"), "ring");
    }
}
