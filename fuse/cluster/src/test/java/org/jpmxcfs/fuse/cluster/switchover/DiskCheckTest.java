package org.jpmxcfs.fuse.cluster.switchover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.DiskProbe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class DiskCheckTest {
    @ParameterizedTest
    @CsvSource({
        // the lock, its age in minutes, whether the disk stalls, whether that is refused
        "ha_agent_node2_lock,  0, true,  true",
        "ha_manager_lock,      9, true,  true",
        "ha_agent_node2_lock,  0, false, false",
        "ha_agent_node2_lock, 60, true,  false",
        "file-storage_cfg,     0, true,  false",
    })
    void shouldRefuseOnlyASlowDiskBesideAWatchdog(
            String lock, int ageMinutes, boolean stalls, boolean isRefused, @TempDir Path directory)
            throws IOException {
        CompletableFuture<Void> stall = new CompletableFuture<>();
        try (StoredNode node = StoredNode.open(directory.resolve("data"))) {
            // given
            node.makeDirectory(TreePaths.PRIVATE);
            node.makeDirectory(TreePaths.LOCKS);
            node.makeDirectory(TreePaths.LOCKS + "/" + lock);
            long lockSeconds = node.materializer.tree().find(TreePaths.LOCKS + "/" + lock).mtime();
            Instant now = Instant.ofEpochSecond(lockSeconds).plus(Duration.ofMinutes(ageMinutes));
            DiskProbe probe =
                    stalls
                            ? new DiskProbe(stall::join, Duration.ZERO, Duration.ZERO)
                            : new DiskProbe(() -> {}, Duration.ofMinutes(1), Duration.ZERO);

            // when
            String trouble =
                    new DiskCheck(probe, Duration.ZERO).trouble(node.materializer.tree(), now);

            // then
            assertEquals(isRefused, !trouble.isEmpty(), trouble);
        } finally {
            stall.complete(null);
        }
    }
}
