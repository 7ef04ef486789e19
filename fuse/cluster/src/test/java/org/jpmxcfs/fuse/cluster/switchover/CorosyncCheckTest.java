package org.jpmxcfs.fuse.cluster.switchover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.jpmxcfs.log.model.Member;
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
}
