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
    void shouldPairEachEditWithTheLastStandingChangeThatItReverses(@TempDir Path directory)
            throws IOException {
        try (UndoBench bench = new UndoBench(directory)) {
            bench.save(GUEST, "cores: 1\nmemory: 1\n");
            long first = bench.save(GUEST, "cores: 1\nmemory: 2\n");
            long second = bench.save(GUEST, "cores: 1\nmemory: 3\n");
            long undoOfSecond = bench.save("ben@pve", GUEST, "cores: 1\nmemory: 2\n");
            long undoOfFirst = bench.save("ben@pve", GUEST, "cores: 1\nmemory: 1\n");
            long both = bench.save(GUEST, "cores: 2\nmemory: 2\n");
            long undoOfPart = bench.save(GUEST, "cores: 2\nmemory: 1\n");
            bench.save(GUEST, "cores: 1\nmemory: 4\n"); // more than an undo
            bench.save("nodes/a/qemu-server/104.conf", "cores: 1\nonboot: 1\n");
            bench.save("nodes/a/qemu-server/104.conf", "cores: 1\n"); // a creation has no parts

            Map<Long, String> pairs = new HashMap<>();
            ReversingEdits.in(bench.changes())
                    .forEach((edit, reversed) -> pairs.put(edit, reversed.label()));

            assertEquals(
                    Map.of(
                            undoOfSecond,
                            bench.label(second),
                            undoOfFirst,
                            bench.label(first),
                            undoOfPart,
                            "part of " + bench.label(both)),
                    pairs);
        }
    }
}
