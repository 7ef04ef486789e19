package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Nodes of a cluster of the own engine are restored: one of them, and one after all were lost. */
@LongTest(Subject.SERVICE)
class MemberRestoreIT extends RestoredCluster {
    /** Names a second network, in which no other node of the cluster exists. */
    private interface AllLost {}

    @AutoClose private BootedNodes elsewhere;

    @Test
    void shouldBringAMemberBackAndTheWholeCluster() throws Exception {
        // given
        List<BootedSystem> nodes = machines.bootCluster(NODES, START);
        putGuests(nodes);
        String first = machines.backUp(nodes.get(0), 1, "--unencrypted");

        // when all are lost: the command waits a minute for them, in which the test goes on
        elsewhere = BootedNodes.of(AllLost.class, 1);
        Files.copy(machines.shared(first), elsewhere.shared(first));
        BootedSystem alone = elsewhere.boot(1, "new");
        FutureTask<CommandRun> restoring = new FutureTask<>(() -> alone.restore(first));
        new Thread(restoring, "restoring").start();

        restoreAndSeparateOneNode(nodes);

        // then their silence changes nothing, until the administrator says so
        CommandRun waiting = restoring.get();
        assertTrue(waiting.out().contains("node1 waits for the other nodes"), waiting::toString);
        assertTrue(alone.run("touch", "/etc/pve/changed").status() != 0);
        CommandRun restored = alone.restore(first, "--new-cluster=again");
        assertTrue(restored.out().contains("node1 serves /etc/pve again"), restored::toString);
        for (int i = 1; i <= NODES; i++) {
            assertEquals("memory: " + i + "\n", alone.sh("cat " + guest(i)));
        }
        alone.sh("touch /etc/pve/changed; jpmxcfs cluster invite node2");
    }

    private void restoreAndSeparateOneNode(List<BootedSystem> nodes) throws Exception {
        // given
        String archive = machines.backUp(nodes.get(2), 3, "--unencrypted");
        List<BootedSystem> others = nodes.subList(0, 2);

        // when
        BootedSystem fresh = replaceThirdNode(nodes, archive);

        // then
        requireMember(fresh, others);
        requireSeparation(fresh, others);
        fresh.close();
        others.forEach(BootedSystem::close);
    }
}
