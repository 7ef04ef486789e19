package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import org.jpmxcfs.fuse.it.LargeSaves;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** A Raft cluster of two, in which each change needs the member with the small disk. */
@LongTest(Subject.RAFT)
class SmallDiskIT {
    private static final long DISK_BYTES = 96 << 20;

    /** Only the second compiler uses the processor's instructions for TLS, which carries 230 MB. */
    private static final String JAVA_OPTIONS = Cluster.SMALL + " -XX:TieredStopAtLevel=4";

    @Test
    void shouldRefuseNothingWhileAMemberHasHistoryToGiveUp() throws Exception {
        try (Cluster cluster = Cluster.of(SmallDiskIT.class, 2, JAVA_OPTIONS)) {
            Member small = cluster.member(2);
            small.stop();
            try (LoopDisk disk = LoopDisk.replacing(small.daemon().data(), DISK_BYTES)) {
                small.start();
                cluster.awaitQuorate();

                LargeSaves.replace(savingOn(small), 2 * DISK_BYTES);
                byte[] last = LargeSaves.replaceOnFilledDisk(savingWithoutReserveOn(small), disk);

                Files.delete(small.daemon().data("ballast"));
                small.stop();
                small.start();
                cluster.awaitEqual();
                for (Member member : cluster.members()) {
                    assertArrayEquals(last, Files.readAllBytes(member.path("large")));
                }
            }
        }
    }

    /**
     * Repeats a save that times out, as it may when a busy machine costs the cluster its quorum. A
     * journal without space causes the same error, so the member's log must not report that.
     */
    private static LargeSaves.Saver savingOn(Member member) {
        return content -> Cluster.patiently(() -> saveOnce(member, content));
    }

    private static void saveOnce(Member member, byte[] content) throws IOException {
        try {
            LargeSaves.to(member.path("large")).save(content);
        } finally {
            String log = member.daemon().foregroundErr();
            assertFalse(log.contains("read-only until it can be stored again"), log);
        }
    }

    /**
     * The program that fills a disk also takes the reserve, if the journal releases it meanwhile.
     */
    private static LargeSaves.Saver savingWithoutReserveOn(Member member) {
        return content -> {
            savingOn(member).save(content);
            Files.deleteIfExists(member.daemon().data("journal", ".queue", "reserve"));
        };
    }
}
