package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** Changes on trial in clusters of Corosync, also beside nodes of pmxcfs. */
@LongTest(Subject.COROSYNC)
class CorosyncTrialIT {
    private static final int COUNT = 3;

    @Test
    void shouldComeBackFromACorosyncConfThatCutsTheCluster() throws Exception {
        try (CorosyncCluster cluster = CorosyncCluster.of(CorosyncTrialIT.class, COUNT)) {
            // given
            String old = cluster.lan().config(2);
            Path file = cluster.node(1).path("corosync.conf");
            patiently(() -> Files.writeString(file, old));
            cluster.awaitEqual();
            begin(cluster.node(1), "--for=30s");

            // when it names so many more nodes that no quorum is left
            String wrong = withAbsentNodes(cluster.lan().config(3));
            patiently(() -> Files.writeString(file, wrong));
            Until.holds(
                    "the cluster is cut",
                    () -> cluster.nodes().stream().noneMatch(node -> node.status().quorate()));

            // then all have time to copy the previous file before any Corosync reads its copy
            Until.holds("it has quorum", () -> cluster.node(1).status().quorate());
            Instant copiedBy = Instant.now().minusSeconds(2);
            String back = cluster.lan().config(4);
            assertTrue(cluster.nodes().stream().anyMatch(node -> hasCopied(node, back, copiedBy)));
            for (CorosyncNode node : cluster.nodes()) {
                awaitText(back, node.corosync().config());
            }
            cluster.awaitWhole();
            for (CorosyncNode node : cluster.nodes()) {
                awaitText(back, node.path("corosync.conf"));
            }
            patiently(() -> Files.writeString(cluster.node(3).path("again"), "written"));
            cluster.awaitEqual();
        }
    }

    @Test
    void shouldUndoChangesBesideNodesOfPmxcfs() throws Exception {
        PeerDaemon.require();
        try (MixedCluster cluster = MixedCluster.of(CorosyncTrialIT.class, COUNT, 2)) {
            // given
            GroupNode peer = cluster.nodes().get(2);
            patiently(() -> Files.createDirectories(peer.path("firewall")));
            patiently(() -> Files.writeString(peer.path("storage.cfg"), "old"));
            patiently(() -> Files.writeString(peer.path("firewall/cluster.fw"), "old"));
            cluster.awaitEqual("before the trial");
            begin((CorosyncNode) cluster.nodes().get(0), "--for=30s");
            patiently(() -> Files.writeString(peer.path("storage.cfg"), "new"));
            patiently(() ->
                    Files.writeString(cluster.nodes().get(1).path("firewall/cluster.fw"), "new"));

            // when
            cluster.nodes().get(0).kill();

            // then
            for (GroupNode node : cluster.nodes().subList(1, COUNT)) {
                awaitText("old", node.path("storage.cfg"));
                awaitText("old", node.path("firewall/cluster.fw"));
            }
            cluster.nodes().get(0).start();
            cluster.awaitEqual("after the trial");
            cluster.requireVerified();
        }
    }

    private static boolean hasCopied(CorosyncNode node, String text, Instant by) {
        Path copy = node.corosync().config();
        try {
            return Files.readString(copy).equals(text)
                    && Files.getLastModifiedTime(copy).toInstant().isBefore(by);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String withAbsentNodes(String conf) {
        StringBuilder nodes = new StringBuilder("nodelist {\n");
        for (int id = COUNT + 1; id <= 2 * COUNT + 1; id++) {
            nodes.append(
                    "  node {\n    name: node%1$d\n    nodeid: %1$d\n    quorum_votes: 1\n    ring0_addr: 10.77.0.20%1$d\n  }\n"
                            .formatted(id));
        }
        return conf.replace("nodelist {\n", nodes);
    }

    private static void begin(CorosyncNode node, String... arguments) {
        List<String> command = new ArrayList<>(List.of("try", "--mount=" + node.path("")));
        command.addAll(List.of(arguments));
        String out = InProcess.run(command.toArray(String[]::new)).requireSuccess().out();
        assertTrue(out.contains("jpmxcfs confirm"), out);
    }

    private static void awaitText(String text, Path file) {
        Until.holds(() -> file + " is back", () -> Files.readString(file).equals(text));
    }
}
