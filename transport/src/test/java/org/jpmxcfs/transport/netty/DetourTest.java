package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.junit.jupiter.api.Test;

/** Nodes whose cluster has agreed on addresses where nobody listens. */
class DetourTest {
    private static final int NOBODY = ClosedPort.NUMBER;

    private final TestCluster cluster = new TestCluster();

    @Test
    void shouldReachAMemberAtAnotherAddressUntilTheDetourEnds() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            // given
            one.connect(wrong(two));
            two.connect(wrong(one));

            // when
            detour(two, one.member());

            // then also where a new leader names the members again
            one.awaitUp(2);
            two.awaitUp(1);
            one.connect(wrong(two));
            two.connect(wrong(one));
            assertTrue(one.isUp(2));

            // when / then
            two.links.setAddresses(Map.of(), Map.of());
            one.awaitDown(2);
            two.awaitDown(1);
        }
    }

    @Test
    void shouldCountADetourOnlyIfThisNodeHasDialledIt() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.connect(wrong(two));
            two.connect(wrong(one));

            detour(one, wrong(two));
            detour(two, one.member());

            one.awaitUp(2);
            Await.until("the right one is up", () -> detourOf(two, 1).isUp());
            Await.until("the wrong one fails", () -> !detourOf(one, 2).fault().isEmpty());
            assertFalse(detourOf(one, 2).isUp());
        }
    }

    private static void detour(TestNode node, Member to) {
        node.links.setAddresses(Map.of(), Map.of(to.id(), List.of(LinkAddress.of(to))));
        node.onLoop(() -> {});
    }

    private static LinkStatus.Path detourOf(TestNode node, int member) {
        return node.links.status().get(member).detours().get(0);
    }

    private static Member wrong(TestNode node) {
        Member right = node.member();
        return new Member(right.id(), right.name(), right.address(), NOBODY, true);
    }
}
