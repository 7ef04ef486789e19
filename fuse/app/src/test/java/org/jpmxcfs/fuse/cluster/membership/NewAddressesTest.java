package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members get other addresses. Each was made with one address, and listens only there. */
@Tag("slow")
class NewAddressesTest {
    private static final String FIRST = "127.0.0.1";
    private static final String SECOND = "127.0.0.2";
    private static final Duration PATIENT = Duration.ofMinutes(2);

    @TempDir private Path dir;
    private TestMembers members;
    private final List<Running> nodes = new ArrayList<>();

    @BeforeEach
    void found() throws Exception {
        members = new TestMembers(dir);
        nodes.add(members.found());
        grow();
    }

    private void grow() throws Exception {
        nodes.add(members.join("node" + (nodes.size() + 1), nodes.get(0)));
        Until.holds(
                "all vote",
                () ->
                        nodes.get(0).member.status().members().stream()
                                        .filter(OrderStatus.Member::voter)
                                        .count()
                                == nodes.size());
    }

    @AfterEach
    void close() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldMoveARunningCluster() throws Exception {
        // when
        change(all(SECOND), PATIENT);

        // then they need no detour, which a restart ends
        assertEquals(List.of(SECOND, SECOND), addressesOf(nodes.get(0)));
        nodes.get(0).files.replace("after", new byte[] {7});
        restart(0);
        Until.holds("they find each other", () -> nodes.stream().allMatch(Running::isQuorate));
    }

    @Test
    void shouldChangeNothingIfAMemberIsNotReachedAtItsNewAddress() throws Exception {
        int port = nodes.get(1).stored.identity().port();
        try (ServerSocket other = new ServerSocket(port, 0, InetAddress.getByName(SECOND))) {
            String taken = other.getInetAddress().getHostAddress();

            String message =
                    assertThrows(
                                    UserException.class,
                                    () -> change(Map.of("node2", taken), Duration.ofSeconds(2)))
                            .getMessage();

            assertTrue(message.contains("node1 cannot reach node2 at " + taken), message);
        }
        assertEquals(List.of(FIRST, FIRST), addressesOf(nodes.get(0)));
        nodes.get(0).files.replace("after", new byte[] {7});
    }

    @Test
    void shouldRestoreTheQuorumFromTheNodeWithTheShortestJournal() throws Exception {
        // given four nodes that look for each other where none is, the first with a short journal
        grow();
        grow();
        List<ServerSocket> deadEnds = new ArrayList<>();
        try {
            for (Running node : nodes) {
                int port = node.stored.identity().port();
                deadEnds.add(new ServerSocket(port, 0, InetAddress.getByName(SECOND)));
            }
            moveToDeadEnds();
            assertFalse(nodes.get(0).isQuorate());

            // when
            change(all(FIRST), PATIENT);
        } finally {
            for (ServerSocket deadEnd : deadEnds) {
                deadEnd.close();
            }
        }

        // then
        assertArrayEquals(new byte[] {7}, nodes.get(0).files.read("last").orElseThrow());
        Until.holds("all take changes", () -> nodes.stream().allMatch(Running::isQuorate));
    }

    @Test
    void shouldRefuseAnUnknownNodeOrAddress() {
        assertRefused("node9", Map.of("node9", SECOND));
        assertRefused("neither an IP address", Map.of("node2", "127.0.0.2/24"));
        assertRefused("node2 has no address", Map.of("node2", ","));
    }

    private void assertRefused(String named, Map<String, String> addresses) {
        String message =
                assertThrows(UserException.class, () -> change(addresses, PATIENT)).getMessage();
        assertTrue(message.contains(named), message);
    }

    /** A proposal keeps the nodes connected until they stop, the first one before a last change. */
    private void moveToDeadEnds() throws Exception {
        Running second = nodes.get(1);
        second.member.connectAt(all(FIRST));
        Until.holds("all use it", () -> second.member.obstaclesAt(all(FIRST)).isEmpty());
        new MembershipFile(second.files).change(new NewAddresses(all(SECOND))::applyTo);
        for (Running node : nodes) {
            Until.holds("it has the file", () -> addressesOf(node).contains(SECOND));
        }
        members.stop(nodes.get(0));
        Until.holds("quorum", second::isQuorate);
        second.files.replace("last", new byte[] {7});
        for (Running node : nodes.subList(1, nodes.size())) {
            members.stop(node);
        }
        for (int i = 0; i < nodes.size(); i++) {
            nodes.set(i, members.start(nodes.get(i).machine, nodes.get(i).name));
        }
    }

    private void restart(int index) throws Exception {
        Running node = nodes.get(index);
        members.stop(node);
        nodes.set(index, members.start(node.machine, node.name));
    }

    private Map<String, String> all(String address) {
        Map<String, String> addresses = new HashMap<>();
        nodes.forEach(node -> addresses.put(node.name, address));
        return addresses;
    }

    private void change(Map<String, String> addresses, Duration within) throws IOException {
        Running first = nodes.get(0);
        AddressChange.Daemon daemon =
                new AddressChange.Daemon() {

                    @Override
                    public OrderStatus status() {
                        return first.member.status();
                    }

                    @Override
                    public void propose(Map<String, String> wanted) throws IOException {
                        first.member.connectAt(wanted);
                    }

                    @Override
                    public List<String> obstacles(Map<String, String> wanted) throws IOException {
                        return first.member.obstaclesAt(wanted);
                    }
                };
        Until.holds(
                "it has its configuration", () -> daemon.status().cluster().configVersion() > 0);
        new AddressChange(daemon, Optional.of(first.files), within, line -> {})
                .carryOut(new NewAddresses(addresses), false);
    }

    private static List<String> addressesOf(Running member) throws IOException {
        return new MembershipFile(member.files)
                .read().members().stream().map(Member::address).toList();
    }
}
