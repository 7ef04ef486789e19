package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes of a cluster of the own engine are restored: one of them, and one after all were lost. */
class ClusterRestoreIT extends RestoredCluster {
    @Test
    void shouldBringAMemberOfAnOwnClusterBackAndThenTheWholeCluster() throws Exception {
        // given
        List<BootedSystem> nodes = machines.bootCluster(NODES, START);
        putGuests(nodes);
        String first = machines.backUp(nodes.get(0), 1, "--unencrypted");
        String last = machines.backUp(nodes.get(2), 3, "--unencrypted");

        // when one is destroyed, and the others go on
        BootedSystem fresh = replaceThirdNode(nodes, last);

        // then
        requireMember(fresh, nodes.subList(0, 2));
        requireSeparation(fresh, nodes.subList(0, 2));

        // when all are lost, and the others do not answer
        fresh.close();
        nodes.get(0).close();
        nodes.get(1).close();
        BootedSystem alone = machines.boot(1, "new");
        CommandRun waiting = alone.restore(first);

        // then their silence changes nothing, until the administrator says so
        assertTrue(waiting.out().contains("node1 waits for the other nodes"), waiting::toString);
        assertTrue(alone.run("touch", "/etc/pve/changed").status() != 0);
        CommandRun anew = alone.restore(first, "--new-cluster=again");
        assertTrue(anew.out().contains("node1 serves /etc/pve again"), anew::toString);
        for (int i = 1; i <= NODES; i++) {
            assertEquals("memory: " + i + "\n", alone.sh("cat " + guest(i)));
        }
        alone.sh("touch /etc/pve/changed; jpmxcfs cluster invite node2");
    }
}
