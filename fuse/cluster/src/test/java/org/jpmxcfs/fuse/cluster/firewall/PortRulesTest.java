package org.jpmxcfs.fuse.cluster.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class PortRulesTest {
    private static final LinkAddress FIRST = new LinkAddress(0, "203.0.113.1", 5410);
    private static final LinkAddress SECOND = new LinkAddress(1, "198.51.100.1", 5410);
    private static final String RULES =
            """
            IN ACCEPT -source 203.0.113.1 -p tcp -dport 5410 -log nolog
            OUT ACCEPT -dest 203.0.113.1 -p tcp -dport 5410 -log nolog
            """;

    @TempDir private Path dir;
    private StoredNode node;
    private SharedFiles tree;

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(dir);
        tree = node.files();
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private Optional<String> written() throws IOException {
        return written(List.of(FIRST));
    }

    private Optional<String> written(List<LinkAddress> own) throws IOException {
        PortRules.write(tree, own);
        return tree.read("firewall/cluster.fw").map(Names::ofBytes);
    }

    @Test
    void aNodeOfProxmoxGetsRulesOnce() throws IOException {
        tree.makeDirectory("firewall");

        assertEquals(Optional.of("[RULES]\n\n" + RULES), written());
        assertEquals(Optional.of("[RULES]\n\n" + RULES), written());
    }

    @Test
    void eachNetworkGetsRules() throws IOException {
        tree.makeDirectory("firewall");

        assertEquals(
                Optional.of("[RULES]\n\n" + RULES + RULES.replace(FIRST.host(), SECOND.host())),
                written(List.of(FIRST, SECOND)));
    }

    @Test
    void aNewLinkGetsRulesBesideThoseOfTheFirst() throws IOException {
        tree.makeDirectory("firewall");
        written();

        assertEquals(
                Optional.of(
                        "[RULES]\n\n" + RULES.replace(FIRST.host(), SECOND.host()) + "\n" + RULES),
                written(List.of(FIRST, SECOND)));
    }

    @Test
    void rulesOfTheAdministratorFollowAndStay() throws IOException {
        node.makeDirectory("firewall");
        node.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n\n[rules]\nIN DROP # all\n");

        assertEquals(
                Optional.of("[OPTIONS]\nenable: 1\n\n[rules]\n\n" + RULES + "IN DROP # all\n"),
                written());
    }

    @Test
    void aDecisionOfTheAdministratorStays() throws IOException {
        String decided = "[RULES]\n|IN ACCEPT -p tcp -dport 5410\n";
        node.makeDirectory("firewall");
        node.write("firewall/cluster.fw", decided);

        assertEquals(Optional.of(decided), written());
    }

    @Test
    void aRuleThatProxmoxIgnoresIsNoDecision() throws IOException {
        node.makeDirectory("firewall");
        node.write("firewall/cluster.fw", "[RULES]\nIN ACCEPT -dport 5410\n");

        assertEquals(Optional.of("[RULES]\n\n" + RULES + "IN ACCEPT -dport 5410\n"), written());
    }

    @Test
    void aTreeWithoutFirewallGetsNone() throws IOException {
        assertEquals(Optional.empty(), written());
    }
}
