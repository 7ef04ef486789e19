package org.jpmxcfs.fuse.cluster.rename;

import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.separation.Obstacle;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.proxmox.StoppedMachine;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped single node gets another name. */
@Tag("slow")
class NodeRenameTest {
    private static final Map<String, String> TREE =
            Map.of(
                    "nodes/b/qemu-server/200.conf",
                    "memory: 2\n",
                    "nodes/b/lxc/201.conf",
                    "cores: 1\n",
                    "nodes/b/pve-ssl.pem",
                    "for b",
                    "nodes/b/pve-ssl.key",
                    "key",
                    "storage.cfg",
                    "dir: local\n\tnodes b\n",
                    "jobs.cfg",
                    "vzdump: daily\n\tnode b\n");

    private static final Map<String, String> RENAMED =
            Map.of(
                    "nodes/new/qemu-server/200.conf",
                    "memory: 2\n",
                    "nodes/new/lxc/201.conf",
                    "cores: 1\n",
                    "nodes/new/pve-ssl.key",
                    "key",
                    "storage.cfg",
                    "dir: local\n\tnodes new\n",
                    "jobs.cfg",
                    "vzdump: daily\n\tnode new\n");

    /** Files of the machine, each with its next content. */
    private static final Map<String, String[]> MACHINE =
            Map.of(
                    "etc/hostname",
                    new String[] {"b\n", "new\n"},
                    "etc/hosts",
                    new String[] {
                        "127.0.0.1 localhost\n10.0.0.2 b.home b # b\n10.0.0.3 b-2 a.b\n",
                        "127.0.0.1 localhost\n10.0.0.2 new.home new # b\n10.0.0.3 b-2 a.b\n"
                    },
                    "etc/default/jpmxcfs",
                    new String[] {
                        "JPMXCFS_OPTIONS=\"--web --node=b\"\n",
                        "JPMXCFS_OPTIONS=\"--web --node=new\"\n"
                    });

    @TempDir Path dir;
    private Path machine;

    @BeforeEach
    void prepare() throws IOException {
        machine = dir.resolve("machine");
        StoppedMachine.write(machine, TREE);
        putMachineFiles(machine);
    }

    @Test
    void shouldFinishWhereverItWasKilled() throws IOException {
        // given
        long first = StoppedMachine.lastIndex(machine);
        CommandRun planned = rename(machine, "--dry-run");
        Map<String, String> unchanged = StoppedMachine.files(machine);

        // when
        CommandRun done = rename(machine, "--yes");
        CommandRun unstarted = rename(machine, "--yes");
        CommandRun unknown = CommandRun.of(command(machine, "c", "d"));

        // then
        assertEquals(0, unstarted.status(), unstarted::toString);
        assertTrue(
                unstarted.out().contains("b becomes new:\n  the service: starts as new\n"),
                unstarted::toString);
        assertRefused("nothing has the name c", unknown);
        assertTrue(
                planned.out().contains("nodes/b: becomes nodes/new, with the guests 200, 201"),
                planned::toString);
        assertEquals(TREE, unchanged);
        assertEquals(0, done.status(), done::toString);
        assertRenamed(machine);
        long last = StoppedMachine.lastIndex(machine);
        assertTrue(last > first + 10, first + " to " + last);

        for (long index = first + 1; index <= last; index++) {
            // when
            Path killed = dir.resolve("killed-" + index);
            putMachineFiles(killed);
            StoppedMachine.copyAfter(machine, index, killed);
            CommandRun again = rename(killed, "--yes");

            // then
            assertEquals(0, again.status(), again::toString);
            assertRenamed(killed);
            FileTree.delete(killed);
        }
    }

    @Test
    void shouldFinishWhatWasBegunByHand() throws IOException {
        // given what Proxmox makes at the first start under the new name
        Map<String, String> made =
                Map.of("nodes/new/pve-ssl.key", "of new", "nodes/new/pve-ssl.pem", "for new");
        StoppedMachine.write(machine, made);

        // when
        CommandRun done = rename(machine, "--yes");

        // then
        Map<String, String> expected = new TreeMap<>(RENAMED);
        expected.putAll(made);
        assertEquals(0, done.status(), done::toString);
        assertEquals(expected, StoppedMachine.files(machine));
    }

    @Test
    void shouldRenameAMemberInItsCluster() throws Exception {
        // given
        CorosyncConf conf =
                CorosyncConf.fresh("home", new Member(1, "a", "10.0.0.1", 5410, true))
                        .withNode(new Member(2, "b", "10.0.0.2", 5410, true));
        StoppedMachine.write(machine, Map.of("corosync.conf", new String(conf.toBytes())));
        NodeRename taken = rename("a");
        NodeRename free = rename("new");

        // when
        assertThrows(
                UserException.class,
                () -> StoppedMachine.change(machine, taken::changeSharedTree),
                "the cluster has a node a already");
        CommandRun stopped = rename(machine, "--yes");
        StoppedMachine.change(machine, free::changeSharedTree);
        Optional<String> warning = NodeRename.warning(StoppedMachine.data(machine));
        CommandRun interrupted = rename(machine, "--yes");

        // then
        Map<String, String> expected = new TreeMap<>(RENAMED);
        expected.put("corosync.conf", new String(conf.withName("b", "new").toBytes()));
        assertRefused("b is in a cluster, whose tree is changed while this node runs", stopped);
        assertEquals(0, interrupted.status(), interrupted::toString);
        assertTrue(warning.orElseThrow().contains("run 'jpmxcfs node rename b new' again"));
        assertEquals(Optional.empty(), NodeRename.warning(StoppedMachine.data(machine)));
        assertRenamed(expected, machine);
    }

    @Test
    void shouldRefuseAHostNameAsAddressButNotInAComment() throws Exception {
        // given
        Member member = new Member(2, "b", "10.0.0.2", 5410, true);
        String conf = new String(CorosyncConf.fresh("home", member).toBytes());
        NodeRename rename = rename("new");

        // when
        StoppedMachine.write(machine, Map.of("corosync.conf", conf.replace("10.0.0.2", "b")));
        UserException refused =
                assertThrows(
                        UserException.class,
                        () -> StoppedMachine.change(machine, rename::changeSharedTree));
        StoppedMachine.write(machine, Map.of("corosync.conf", "# ring0_addr: b\n" + conf));
        StoppedMachine.change(machine, rename::changeSharedTree);

        // then
        assertTrue(refused.getMessage().contains("(ring0_addr: b)"), refused.getMessage());
    }

    @Test
    void shouldRefuseANameThatAnotherMemberStillHas() throws Exception {
        // given
        List<OrderStatus.Member> members =
                StatusJson.read(
                                """
                                {"members": [{"name": "b", "self": true, "runsAs": "b"},
                                  {"name": "away"}, {"name": "new", "runsAs": "new"}]}
                                """
                                        .getBytes(),
                                OrderStatus.class)
                        .members();
        List<String> refusals = new ArrayList<>();

        // when
        StoppedMachine.change(
                machine,
                tree ->
                        rename("new").plan(tree, members).obstacles().stream()
                                .map(Obstacle::text)
                                .forEach(refusals::add));

        // then
        assertEquals(1, refusals.size(), refusals::toString);
        assertTrue(refusals.get(0).startsWith("a node still runs as new: "));
    }

    @Test
    void shouldRefuseWhileGuestsAreStillToCome() throws Exception {
        DataDirectory data = StoppedMachine.data(machine);
        NodeRecord.Adoption guests = new NodeRecord.Adoption("before", true, Map.of(), Set.of());
        Files.createFile(Files.createDirectory(data.path().resolve("before")).resolve("config.db"));
        StoppedMachine.change(
                machine,
                tree -> {
                    // given
                    NodeRecord.change(data, now -> now.withAdoption(guests));

                    // when
                    UserException refused =
                            assertThrows(
                                    UserException.class, () -> rename("new").plan(tree, List.of()));

                    // then
                    assertTrue(
                            refused.getMessage().contains("'jpmxcfs node adopt'"),
                            refused::toString);
                    NodeRecord.change(data, now -> now.withAdoption(null));
                    assertEquals(List.of(), rename("new").plan(tree, List.of()).obstacles());
                });
    }

    private NodeRename rename(String to) {
        return new NodeRename("b", to, machine, StoppedMachine.data(machine), line -> {});
    }

    @Test
    void shouldRefuseWhatWouldBeLost() throws IOException {
        // given
        Path process = machine.resolve("run/qemu-server/200.pid");
        Files.createDirectories(process.getParent());
        Files.writeString(process, ProcessHandle.current().pid() + "\n");

        // when
        CommandRun running = rename(machine, "--yes");
        Files.delete(process);
        StoppedMachine.write(machine, Map.of("ha/resources.cfg", "vm: 200\n"));
        CommandRun managed = rename(machine, "--yes");
        StoppedMachine.write(
                machine, Map.of("nodes/b/host.fw", "of b", "nodes/new/host.fw", "of new"));
        CommandRun twice = rename(machine, "--yes");

        // then
        assertRefused("guests are running", running);
        assertRefused("run 'ha-manager set ID --state ignored'", managed);
        assertTrue(managed.err().strip().endsWith("for each of them"), managed::toString);
        assertRefused("nodes/b/host.fw and nodes/new/host.fw are both there", twice);
        assertEquals("b\n", Files.readString(machine.resolve("etc/hostname")));
    }

    @Test
    void shouldSayWhatCephNeeds() throws IOException {
        Files.createDirectories(machine.resolve("var/lib/ceph/osd/ceph-0"));

        CommandRun planned = rename(machine, "--dry-run");

        assertTrue(
                planned.out().contains("run 'ceph osd crush rename-bucket b new'"),
                planned::toString);
    }

    private static void assertRenamed(Path machine) throws IOException {
        assertRenamed(RENAMED, machine);
    }

    private static void assertRenamed(Map<String, String> tree, Path machine) throws IOException {
        assertEquals(new TreeMap<>(tree), StoppedMachine.files(machine));
        for (Map.Entry<String, String[]> file : MACHINE.entrySet()) {
            assertEquals(file.getValue()[1], Files.readString(machine.resolve(file.getKey())));
        }
        Path graphs = machine.resolve("var/lib/rrdcached/db");
        assertEquals("x", Files.readString(graphs.resolve("pve-node-9.0/new")));
        assertEquals("y", Files.readString(graphs.resolve("pve2-storage/new/local")));
    }

    private static void putMachineFiles(Path machine) throws IOException {
        Path graphs = machine.resolve("var/lib/rrdcached/db");
        Files.createDirectories(graphs.resolve("pve-node-9.0"));
        Files.createDirectories(graphs.resolve("pve2-storage/b"));
        Files.writeString(graphs.resolve("pve-node-9.0/b"), "x");
        Files.writeString(graphs.resolve("pve2-storage/b/local"), "y");
        for (Map.Entry<String, String[]> file : MACHINE.entrySet()) {
            Path path = machine.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue()[0]);
        }
    }

    private static CommandRun rename(Path machine, String... options) {
        return CommandRun.of(command(machine, "b", "new", options));
    }

    private static String[] command(Path machine, String from, String to, String... options) {
        return Stream.concat(
                        Stream.of(
                                "node",
                                "rename",
                                from,
                                to,
                                "--root=" + machine,
                                "--data-dir=" + StoppedMachine.data(machine)),
                        Stream.of(options))
                .toArray(String[]::new);
    }
}
