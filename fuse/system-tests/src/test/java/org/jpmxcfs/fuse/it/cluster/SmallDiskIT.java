package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.file.Files;
import org.jpmxcfs.fuse.it.LargeSaves;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.junit.jupiter.api.Test;

/** A Raft cluster of two, in which each change needs the member with the small disk. */
class SmallDiskIT {
    private static final long DISK_BYTES = 96 << 20;

    @Test
    void shouldRefuseNothingWhileAMemberHasHistoryToGiveUp() throws Exception {
        try (Cluster cluster = Cluster.of(SmallDiskIT.class, 2)) {
            Member small = cluster.member(2);
            small.stop();
            try (LoopDisk disk = LoopDisk.replacing(small.daemon().data(), DISK_BYTES)) {
                small.start();
                cluster.awaitQuorate();

                LargeSaves.replace(small.path("large"), 2 * DISK_BYTES);
                byte[] last = LargeSaves.replaceOnFilledDisk(small.path("large"), disk);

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
}
