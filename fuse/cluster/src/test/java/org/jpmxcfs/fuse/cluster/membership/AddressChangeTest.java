package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;

class AddressChangeTest {
    /** Each of 64 members reports 32 addresses that it does not reach. */
    private static final class BlockedMember implements AddressChange.Daemon {
        @Override
        public OrderStatus status() {
            RaftStatus cluster =
                    new RaftStatus("home", 1, true, "node1", "", 1, "", 0, "", "", null, null);
            return new OrderStatus(OrderStatus.Mode.RAFT, cluster, List.of());
        }

        @Override
        public void propose(Map<String, String> addresses) {}

        @Override
        public List<String> obstacles(Map<String, String> addresses) {
            return IntStream.rangeClosed(1, 64 * 32).mapToObj(i -> "obstacle " + i).toList();
        }
    }

    @Test
    void shouldNameTheFirstObstaclesAndCountTheRest() {
        AddressChange change =
                new AddressChange(new BlockedMember(), Optional.empty(), Duration.ZERO, _ -> {});
        NewAddresses wanted = new NewAddresses(Map.of("node1", "10.1.0.1"));

        String message =
                assertThrows(UserException.class, () -> change.carryOut(wanted, false))
                        .getMessage();

        assertTrue(
                message.contains("obstacle 20; and 2028 more; corosync.conf is unchanged"),
                message);
    }
}
