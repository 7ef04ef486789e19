package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReversingEditsTest {
    private static final String GUEST = "nodes/a/qemu-server/103.conf";

    @Test
    void shouldPairEachEditWithTheLastStandingChangeThatItReversesAsAWhole(@TempDir Path directory)
            throws IOException {
        try (UndoBench bench = new UndoBench(directory)) {
            bench.save(GUEST, "cores: 1\nmemory: 1\n");
            long first = bench.save(GUEST, "cores: 1\nmemory: 2\n");
            long second = bench.save(GUEST, "cores: 1\nmemory: 3\n");
            long undoOfSecond = bench.save("ben@pve", GUEST, "cores: 1\nmemory: 2\n");
            long undoOfFirst = bench.save("ben@pve", GUEST, "cores: 1\nmemory: 1\n");
            bench.save(GUEST, "cores: 2\nmemory: 2\n");
            bench.save(GUEST, "cores: 2\nmemory: 1\n");

            Map<Long, Long> pairs = new HashMap<>();
            ReversingEdits.in(bench.changes())
                    .forEach((edit, head) -> pairs.put(edit, head.number()));

            assertEquals(Map.of(undoOfSecond, second, undoOfFirst, first), pairs);
        }
    }
}
