package org.jpmxcfs.fuse.it.corosync;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.file.Files;
import org.jpmxcfs.fuse.it.LargeSaves;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** A member of a Corosync cluster whose history does not fit on its disk. */
@LongTest(Subject.COROSYNC)
class CorosyncSmallDiskIT {
    private static final long DISK_BYTES = 64 << 20;

    @Test
    void shouldRefuseNothingWhileAMemberHasHistoryToGiveUp() throws Exception {
        try (CorosyncCluster cluster = CorosyncCluster.of(CorosyncSmallDiskIT.class, 2)) {
            CorosyncNode small = cluster.node(2);
            small.stop();
            try (LoopDisk disk = LoopDisk.replacing(small.daemon().data(), DISK_BYTES)) {
                small.start();
                cluster.awaitWhole();

                LargeSaves.replace(LargeSaves.to(small.path("large")), 2 * DISK_BYTES);
                byte[] last =
                        LargeSaves.replaceOnFilledDisk(LargeSaves.to(small.path("large")), disk);

                cluster.awaitEqual();
                assertArrayEquals(last, Files.readAllBytes(cluster.node(1).path("large")));
            }
        }
    }
}
