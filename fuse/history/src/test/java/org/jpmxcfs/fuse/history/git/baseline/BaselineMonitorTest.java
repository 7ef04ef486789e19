package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BaselineMonitorTest {
    @TempDir Path root;

    @Test
    void shouldNameTheFilesThatDifferOnceTheyAreCompared() throws Exception {
        // given
        Path directory = Files.createDirectory(root.resolve("intended"));
        Files.writeString(directory.resolve("storage.cfg"), "intended");
        try (StoredNode node = StoredNode.open(root.resolve("data"));
                BaselineMonitor monitor =
                        new BaselineMonitor(directory, node::files, Clone.statesOf(node))) {
            node.write("storage.cfg", "other");

            // when / then
            Until.holds("it is compared", () -> monitor.status().differing() != null);
            assertEquals(List.of("storage.cfg"), monitor.status().differing());
        }
    }

    @Test
    void shouldNotCompareASubdirectoryOfACheckoutWithTheWholeTree() throws Exception {
        Path part = root.resolve("pve/firewall");
        try (StoredNode node = StoredNode.open(root.resolve("data"));
                BaselineMonitor monitor =
                        new BaselineMonitor(part, node::files, Clone.statesOf(node))) {
            Clone.save(node, "firewall/cluster.fw", "[RULES]\n");
            new Clone(part.getParent(), node).pull();

            Until.holds("it has tried", () -> !monitor.status().trouble().isEmpty());
            String trouble = monitor.status().trouble();
            assertTrue(trouble.contains("is a subdirectory of a checkout"), trouble);
        }
    }

    @Test
    void shouldSayWhyTheDirectoryCannotBeRead() throws Exception {
        try (StoredNode node = StoredNode.open(root.resolve("data"));
                BaselineMonitor monitor =
                        new BaselineMonitor(
                                root.resolve("missing"), node::files, Clone.statesOf(node))) {
            Until.holds("it has tried", () -> !monitor.status().trouble().isEmpty());
            String trouble = monitor.status().trouble();
            assertTrue(trouble.contains("missing: no directory there"), trouble);
        }
    }
}
