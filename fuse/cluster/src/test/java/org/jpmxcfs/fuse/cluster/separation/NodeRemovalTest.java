package org.jpmxcfs.fuse.cluster.separation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.proxmox.StoppedMachine;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node a removes node b from the tree that both had. */
@Tag("slow")
class NodeRemovalTest {
    private static final Map<String, String> OF_NODE =
            Map.of("nodes/a/lxc/100.conf", "cores: 1\n", "storage.cfg", "dir: local\n\tnodes a\n");

    private static final Map<String, String> OF_REMOVED =
            Map.of(
                    "nodes/b/qemu-server/200.conf",
                    "memory: 2\n",
                    "firewall/200.fw",
                    "[RULES]\n",
                    "storage.cfg",
                    "dir: local\n\tnodes a,b\n");

    @TempDir Path dir;
    private Path machine;
    private CorosyncConf conf;

    @BeforeEach
    void prepare() throws Exception {
        machine = dir.resolve("machine");
        conf =
                CorosyncConf.fresh("home", new Member(1, "a", "10.0.0.1", 5410, true))
                        .withNode(new Member(2, "b", "10.0.0.2", 5410, true));
        StoppedMachine.write(machine, OF_NODE);
        StoppedMachine.write(machine, OF_REMOVED);
        StoppedMachine.write(machine, Map.of("corosync.conf", new String(conf.toBytes())));
    }

    @Test
    void shouldFinishWhereverItWasKilled() throws Exception {
        // given
        long first = StoppedMachine.lastIndex(machine) + 1;
        Map<String, String> expected = new TreeMap<>(OF_NODE);
        expected.put("corosync.conf", new String(conf.withoutNode("b").toBytes()));

        // when
        StoppedMachine.change(machine, tree -> remove(machine, tree));

        // then
        assertEquals(expected, StoppedMachine.files(machine));
        int again = 0;
        for (long index = first; index < StoppedMachine.lastIndex(machine); index++) {
            Path killed = dir.resolve("killed-" + index);
            StoppedMachine.copyAfter(machine, index, killed);
            boolean[] isLocked = new boolean[1];
            StoppedMachine.change(
                    killed,
                    tree -> {
                        isLocked[0] = !tree.list("priv/lock").isEmpty(); // for up to two minutes
                        if (!isLocked[0]) {
                            remove(killed, tree);
                        }
                    });
            if (!isLocked[0]) {
                assertEquals(expected, StoppedMachine.files(killed));
                again++;
            }
            FileTree.delete(killed);
        }
        assertTrue(again > 5, "run again " + again + " times");
    }

    @Test
    void shouldRefuseANodeThatIsAtWorkOrItself() throws IOException {
        StoppedMachine.change(
                machine,
                tree -> {
                    assertRefused("b is online", "b", tree, true);
                    assertRefused("a is this node", "a", tree, false);
                });
    }

    @Test
    void shouldNameTheCommandThatTakesAWitnessOut() throws Exception {
        Member pi = new Member(3, "pi", "10.0.0.3", 5410, true, Member.Kind.WITNESS);
        String next = new String(conf.withNode(pi).toBytes());
        StoppedMachine.write(machine, Map.of("corosync.conf", next));
        StoppedMachine.change(
                machine, tree -> assertRefused("pi has no files in this tree", "pi", tree, false));
    }

    @Test
    void shouldRefuseANodeThatRunsUnderItsEarlierName() throws IOException {
        // given a renaming that was interrupted after its changes of the tree
        OrderStatus order =
                new OrderStatus(
                        OrderStatus.Mode.RAFT,
                        null,
                        List.of(
                                OrderStatus.Member.of("a", 1, "10.0.0.1", true, true, null, null),
                                OrderStatus.Member.of(
                                        "old", 2, "10.0.0.2", false, true, null, null)));

        // when / then
        StoppedMachine.change(
                machine,
                tree -> {
                    UserException refused =
                            assertThrows(
                                    UserException.class,
                                    () -> NodeRemoval.of("b", "a", tree, order));
                    assertTrue(
                            refused.getMessage().startsWith("b is online as old"),
                            refused.getMessage());
                });
    }

    private static void assertRefused(
            String reason, String node, SharedFiles tree, boolean isOnline) {
        UserException refused =
                assertThrows(
                        UserException.class,
                        () -> NodeRemoval.of(node, "a", tree, order(isOnline)));
        assertTrue(refused.getMessage().startsWith(reason), refused.getMessage());
    }

    private static void remove(Path machine, SharedFiles tree) throws IOException {
        NodeRemoval removal = NodeRemoval.of("b", "a", tree, order(false));
        assertEquals(List.of(), removal.obstacles());
        removal.run(new KeptFiles(machine, Instant.now()));
    }

    private static OrderStatus order(boolean isOnline) {
        return new OrderStatus(
                OrderStatus.Mode.COROSYNC,
                null,
                List.of(
                        OrderStatus.Member.of("a", 1, "10.0.0.1", true, true, null, null),
                        OrderStatus.Member.of("b", 2, "10.0.0.2", false, isOnline, null, null)));
    }
}
