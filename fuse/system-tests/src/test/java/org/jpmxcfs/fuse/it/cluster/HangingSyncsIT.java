package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** Between two daemons of one boot, no call waits for a sync. Here such a sync would never end. */
class HangingSyncsIT {
    private static final long DISK_BYTES = 320L << 20;
    private static final FileTime NEVER = FileTime.fromMillis(0);

    @Test
    void shouldServeAloneAfterARestartAndAKillAndKeepWhatWasSyncedAtAPowerCut() throws Exception {
        try (Daemon daemon = Daemon.of(HangingSyncsIT.class);
                LoopDisk disk =
                        LoopDisk.make(
                                LoopDisk.Kind.XFS,
                                DISK_BYTES,
                                daemon.beside("disk.img"),
                                daemon.data())) {
            // given
            Path bootId = Files.writeString(daemon.beside("boot-id"), UUID.randomUUID().toString());
            prepare(daemon.with("--boot-id-file=" + bootId));
            daemon.startInForeground();
            assertWritesPlainFiles(daemon);
            Files.writeString(
                    daemon.mount("synced"),
                    "kept",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.SYNC);
            Path small = Files.writeString(daemon.data("small"), "only a restart reads it");
            Files.setAttribute(small, "lastAccessTime", NEVER);

            // when
            restartAndKill(daemon, daemon::startInForeground);
            assertNotEquals(NEVER, Files.getAttribute(small, "lastAccessTime"));
            disk.losePower();
            daemon.kill();
            disk.regainPower();
            Files.delete(hanging(daemon));
            Files.writeString(bootId, UUID.randomUUID().toString());
            daemon.startInForeground();

            // then
            assertEquals("kept", Files.readString(daemon.mount("synced")));
            assertFalse(daemon.foregroundErr().contains("WARN"), daemon::foregroundErr);
            Files.delete(restartJob(daemon));
            assertEquals(0, daemon.terminate());
            daemon.requireIntact();
        }
    }

    @Test
    @LongTest(Subject.RAFT)
    void shouldServeAsAFollowerAfterARestartAndAKill() throws Exception {
        try (Cluster cluster = Cluster.of(HangingSyncsIT.class, 3)) {
            // given
            Member follower = cluster.others(cluster.awaitLeader()).get(0);
            follower.stop();
            prepare(follower.daemon());
            follower.start();
            cluster.awaitQuorate();

            // when
            restartAndKill(follower.daemon(), follower::start);

            // then
            cluster.awaitEqual();
            String log = follower.daemon().foregroundErr();
            assertFalse(log.contains("older copy"), log);
        }
    }

    @FunctionalInterface
    private interface Start {
        void run() throws IOException;
    }

    private static void restartAndKill(Daemon daemon, Start start) throws Exception {
        Files.writeString(daemon.mount("first"), "before the restart");
        Files.createFile(restartJob(daemon));
        assertEquals(0, daemon.terminate());

        HangingSyncs.whileExists(Files.createFile(hanging(daemon)), daemon);
        start.run();
        Files.writeString(daemon.mount("second"), "before the kill");
        daemon.kill();
        start.run();

        assertEquals("before the restart", Files.readString(daemon.mount("first")));
        assertEquals("before the kill", Files.readString(daemon.mount("second")));
        Files.writeString(daemon.mount("third"), "afterwards");
    }

    private static void prepare(Daemon daemon) {
        HangingSyncs.prepare(daemon);
        daemon.asService();
        // The first daemon may sync until it has written this file, at the handover.
        HangingSyncs.whileExists(daemon.beside("run/jpmxcfs/mount"), daemon);
        daemon.setEnvironment("RESTART_JOB_FILE", restartJob(daemon).toString());
        daemon.setEnvironment("JPMXCFS_JAVA_OPTS", Cluster.SMALL);
    }

    /** Otherwise no sync would hang. Only a plain segment has no space allocated in advance. */
    private static void assertWritesPlainFiles(Daemon daemon) throws IOException {
        try (Stream<Path> files = Files.list(daemon.data("journal"))) {
            Path segment =
                    files.filter(file -> file.toString().endsWith(".cq4"))
                            .findFirst()
                            .orElseThrow();
            assertTrue(Files.size(segment) < 64 << 10, segment + " is allocated in advance");
        }
    }

    private static Path hanging(Daemon daemon) {
        return daemon.beside("hanging");
    }

    private static Path restartJob(Daemon daemon) {
        return daemon.beside("restart-job");
    }
}
