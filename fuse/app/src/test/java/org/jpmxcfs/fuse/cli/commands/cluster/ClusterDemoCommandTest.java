package org.jpmxcfs.fuse.cli.commands.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterDemoCommandTest {
    @ParameterizedTest
    @CsvSource({
        "node2, true, node2, node1",
        "node3, true, node1, node2",
        "node3, false, node3, node1"
    })
    void shouldSuggestKillingTheLeaderUnlessItServesTheWebUi(
            String leader, boolean hasWeb, String first, String second) {
        DemoDirectory demo = new DemoDirectory(Path.of("/demo"));

        String text = ClusterDemoCommand.suggestions(demo, leader, hasWeb, "jpmxcfs");

        assertTrue(text.contains(leader + " is the leader"), text);
        assertEquals(first.equals(leader), text.contains("Kill the leader"), text);
        assertTrue(text.contains("demo /demo" + (hasWeb ? " --web\n" : "\n")), text);
        assertEquals(
                List.of(killOf(first), killOf(second)),
                text.lines().filter(line -> line.contains("kill -9")).toList());
    }

    @Test
    void shouldKeepThePortOfTheWebUiWhileItIsFree(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("port");
        int first = LoopbackPort.keptIn(file, List.of());

        assertEquals(first, LoopbackPort.keptIn(file, List.of()));
        try (ServerSocket taken = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
            assertNotEquals(taken.getLocalPort(), LoopbackPort.keptIn(file, List.of()));
        }
    }

    private static String killOf(String node) {
        return "  kill -9 $(cat /demo/" + node + ".pid)";
    }
}
