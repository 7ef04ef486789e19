package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New addresses while the daemon is still one that can only dial them. */
class OlderAddressChangeTest {
    private static final String CONF =
            """
            totem {
              cluster_name: home
              config_version: 1
            }
            nodelist {
              node {
                name: a
                nodeid: 1
                ring0_addr: 10.0.0.1
              }
            }
            """;

    private final List<Map<String, String>> dialled = new ArrayList<>();

    @TempDir Path dataDir;
    private StoredNode node;
    private boolean isQuorate = true;

    private final class OlderMember implements AddressChange.Daemon {
        @Override
        public OrderStatus status() {
            RaftStatus cluster =
                    new RaftStatus(
                            "home",
                            1,
                            isQuorate,
                            isQuorate ? "node1" : "",
                            "",
                            1,
                            "",
                            0,
                            "",
                            "",
                            null,
                            null);
            return new OrderStatus(OrderStatus.Mode.RAFT, cluster, List.of());
        }

        @Override
        public boolean isOlder() {
            return true;
        }

        @Override
        public void propose(Map<String, String> addresses) {
            dialled.add(addresses);
            isQuorate = true;
        }

        @Override
        public List<String> obstacles(Map<String, String> addresses) {
            throw new AssertionError("it does not know this request");
        }
    }

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(dataDir);
        node.write("corosync.conf", CONF);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldOnlyWriteThemWhileThereIsQuorum() throws IOException {
        change("10.1.0.1");

        assertTrue(conf().contains("ring0_addr: 10.1.0.1"), conf());
        assertEquals(List.of(), dialled);
    }

    @Test
    void shouldDialThemFirstWithoutQuorum() throws IOException {
        isQuorate = false;

        change("10.1.0.1");

        assertTrue(conf().contains("ring0_addr: 10.1.0.1"), conf());
        assertEquals(List.of(Map.of("a", "10.1.0.1")), dialled);
    }

    @Test
    void shouldRefuseASecondLink() throws IOException {
        String reason = assertThrows(UserException.class, () -> change(",10.2.0.1")).getMessage();

        assertTrue(reason.contains("supports only link 0"), reason);
        assertEquals(CONF, conf());
    }

    private void change(String addresses) throws IOException {
        new AddressChange(new OlderMember(), Optional.of(node.files()), Duration.ZERO, line -> {})
                .carryOut(new NewAddresses(Map.of("a", addresses)), false);
    }

    private String conf() throws IOException {
        return new String(node.files().read("corosync.conf").orElseThrow(), StandardCharsets.UTF_8);
    }
}
