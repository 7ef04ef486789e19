package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.junit.jupiter.api.Test;

class ChangeMutationsTest {
    private static final byte[] NOTHING = {};

    @Test
    void shouldTakePathsAsPmxcfsReadsThem() {
        assertEquals(new Mutation.Create(Location.of("d/f")), of(FileChange.create("/d//f/")));
        assertEquals(new Mutation.Delete(Location.of("")), of(FileChange.delete("//")));
    }

    @Test
    void shouldTakeACutWithoutBytesAsANewSize() {
        assertEquals(
                new Mutation.Truncate(Location.of("f"), 7),
                of(FileChange.write("f", 7, NOTHING, true)));
        assertEquals(
                new Mutation.Write(Location.of("f"), 7, NOTHING),
                of(FileChange.write("f", 7, NOTHING, false)));
    }

    @Test
    void shouldMakeNothingOfAPathThatNoTreeHas() {
        String path = "p".repeat(Limits.PATH_BYTES_MAX + 1);
        assertEquals(Optional.empty(), ChangeMutations.of(FileChange.rename("a", path)));
    }

    private static Mutation of(FileChange change) {
        return ChangeMutations.of(change).orElseThrow();
    }
}
