package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.LargeSaves;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A Raft cluster of three, in which the real disk of one member hangs or is full. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest(Subject.RAFT)
class MemberDiskIT {
    private static final long DISK_BYTES = 96 << 20;
    private static final int CRITICAL = 2;

    private Cluster cluster;
    private Member healthy;
    private Member affected;
    private LoopDisk disk;

    @BeforeAll
    void prepare() throws Exception {
        cluster = Cluster.of(MemberDiskIT.class, 3);
        healthy = cluster.member(1);
        affected = cluster.member(3);
        affected.stop();
        disk = LoopDisk.replacing(affected.daemon().data(), DISK_BYTES);
        affected.start();
    }

    @AfterAll
    void close() throws IOException {
        if (disk != null) {
            disk.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void awaitWhole() {
        cluster.awaitQuorate();
        Until.holds("all are online", () -> !isOneOffline());
    }

    @Test
    void shouldGoOnWithoutAMemberWhoseDiskHangsAndSayWhyThere() throws Exception {
        // given
        Path from = healthy.path("nodes/node1/qemu-server");
        Path to = healthy.path("nodes/node3/qemu-server");
        patiently(() -> Files.createDirectories(from));
        patiently(() -> Files.createDirectories(to));
        patiently(() -> Files.writeString(from.resolve("100.conf"), "cores: 1\n"));

        // when
        disk.freeze();
        try {
            patiently(() -> Files.move(from.resolve("100.conf"), to.resolve("100.conf")));
            Until.holds("it is offline", this::isOneOffline);
            CommandRun health = healthOf(affected);

            // then
            assertEquals(CRITICAL, health.status(), health::toString);
            assertTrue(health.out().contains("the disk of the data directory"), health::out);
            assertFalse(health.out().contains("does not answer within"), health::out);
        } finally {
            disk.thaw();
        }
        cluster.awaitQuorate();
        cluster.awaitEqual();
        assertTrue(Files.exists(affected.path("nodes/node3/qemu-server/100.conf")));
    }

    @Test
    void shouldShowAMemberWithAFullDiskAsOfflineWhileItServesItsOldTree() throws Exception {
        // given
        patiently(() -> Files.writeString(healthy.path("file"), "old"));
        cluster.awaitEqual();

        // when
        try {
            Until.holds(
                    "it is offline",
                    () -> {
                        disk.fill("ballast" + System.nanoTime());
                        patiently(() ->
                                LargeSaves.replace(LargeSaves.to(healthy.path("large")), 2 << 20));
                        return isOneOffline();
                    });

            // then
            Until.holds(
                    "health names it", () -> healthOf(healthy).out().contains("node3 is offline"));
            assertEquals("old", Files.readString(affected.path("file")));
            affected.stop();
            affected.start();
            assertEquals("old", Files.readString(affected.path("file")));
        } finally {
            affected.daemon().deleteData("ballast*");
        }
        cluster.awaitQuorate();
        cluster.awaitEqual();
    }

    private boolean isOneOffline() throws IOException {
        return Files.readString(healthy.path(".members")).contains("\"online\": 0");
    }

    private static CommandRun healthOf(Member member) {
        return member.daemon().run("health", member.path("").toString());
    }
}
