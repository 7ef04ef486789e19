package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of {@code query}. Each runs in a process of its own, which a limit may end. */
@LongTest(Subject.HISTORY)
class QueryLimitsIT {
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) ";
    private static final String TOO_LONG =
            "jpmxcfs: the query takes more than 1 s; narrow it, or raise --timeout\n";
    private static final String TOO_MUCH =
            "jpmxcfs: the query needs more than 256 MiB of memory; narrow it\n";

    @TempDir static Path dir;

    @BeforeAll
    static void writeJournal() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.save("storage.cfg", "dir: local\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ENDLESS + "SELECT count(*) FROM n",
                ENDLESS + "SELECT i FROM n",
                "SELECT instr(hex(zeroblob(1000000)), hex(zeroblob(500000)) || 'x')"
            })
    void shouldEndAQueryThatTakesTooLong(String sql) {
        assertEnded(TOO_LONG, sql, "1s");
    }

    @Test
    void shouldEndAQueryWhoseRowsTakeTooMuchMemory() {
        assertEnded(
                TOO_MUCH,
                ENDLESS
                        + "SELECT hex(zeroblob(500000)) || i FROM (SELECT i FROM n LIMIT 600) ORDER BY 1",
                "5m");
    }

    @Test
    void shouldEndAQueryThatTakesTooMuchMemoryInOneRow() {
        String columns =
                IntStream.range(1_000_000, 1_000_400)
                        .mapToObj("hex(zeroblob(%d))"::formatted)
                        .collect(Collectors.joining(","));

        assertEnded(TOO_MUCH, "SELECT " + columns, "5m");
    }

    private static void assertEnded(String message, String sql, String timeout) {
        CommandRun run =
                CommandRun.of(
                        "sh",
                        "-c",
                        "exec \"$0\" \"$@\" >/dev/null",
                        Daemon.launcher().toString(),
                        "query",
                        sql,
                        "--timeout=" + timeout,
                        "--data-dir=" + dir);

        assertEquals(message, run.err());
        assertEquals(1, run.status());
    }
}
