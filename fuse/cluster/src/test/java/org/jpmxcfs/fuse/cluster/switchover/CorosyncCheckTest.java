package org.jpmxcfs.fuse.cluster.switchover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.junit.jupiter.api.Test;

class CorosyncCheckTest {
    @Test
    void shouldCountEachConfiguredNodeOnce() {
        List<Member> nodes =
                List.of(
                        new Member(1, "node1", "10.0.0.1", 5410, true),
                        new Member(2, "node2", "10.0.0.2", 5410, true));
        List<GroupMember> processes =
                List.of(new GroupMember(2, 100), new GroupMember(2, 101), new GroupMember(7, 100));

        assertEquals(Set.of(2), CorosyncCheck.configured(nodes, processes));
    }

    @Test
    void shouldNameTheSeparatedNodesThatCostCorosyncItsQuorum() throws IOException {
        CorosyncConf conf =
                CorosyncConf.fresh("home", node(1))
                        .withNode(node(2))
                        .withNode(node(3))
                        .withNode(node(4))
                        .withSeparated("node3")
                        .withSeparated("node4");

        String trouble = CorosyncCheck.describe(conf, false, List.of(1, 2));

        assertTrue(
                trouble.endsWith(
                        "run 'jpmxcfs node remove node3', 'jpmxcfs node remove node4', and then 'corosync-cfgtool -R'"),
                trouble);
        assertEquals("", CorosyncCheck.describe(conf, true, List.of(1, 2)));
    }

    @Test
    void shouldAdviseAReloadIfCorosyncStillCountsARemovedNode() throws IOException {
        CorosyncConf conf = CorosyncConf.fresh("home", node(1));

        String trouble = CorosyncCheck.describe(conf, false, List.of(1));

        assertTrue(trouble.contains("has no quorum: run 'corosync-cfgtool -R'"), trouble);
    }

    private static Member node(int id) {
        return new Member(id, "node" + id, "10.0.0." + id, 5410, true);
    }
}
