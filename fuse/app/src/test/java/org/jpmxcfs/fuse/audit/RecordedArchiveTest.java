package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.view.ReleasedData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A data directory of b708057f, the last release without an archive, with four changes between
 * rounds of HA and one redaction. The sample {@code archive-1} is the same directory after it was
 * archived in the first format, and its journal was deleted.
 */
class RecordedArchiveTest {
    /** The numbers and IDs that b708057f printed. */
    private static final List<String> CHANGES =
            List.of("38  wtljlxhh", "66  hlxhqrwv", "93  lqqkdvbt", "120  kvgzjhjg");

    private static final String JOURNAL_HASH =
            "151:29c57fcd70b84e9845e82fd512f51afe050d04ab8cac021b28ef277d5c052820";
    private static final String ARCHIVE_HASH =
            "archive:34:3c375f8dc2584634e0bee0d61fdfcc681e6eb02c1cd550f14ccdd842362fbab7";

    @TempDir private Path directory;

    @Test
    void shouldArchiveTheJournalOfTheLastRelease() throws IOException {
        DataDirectory data = ReleasedData.unpack("b708057f", directory);
        assertHistory();

        try (StoredNode node = StoredNode.open(data.path())) {
            long last = node.lastIndex();
            node.archiveAll();
            assertVerified(JOURNAL_HASH, "entries 1 to 151");
            node.makeDirectory("priv/lock/later");
            node.dropJournalUpTo(last);
            assertEquals(last + 1, node.journal.firstIndex());
        }

        assertHistory();
    }

    @Test
    void shouldReadTheFirstFormat() throws IOException {
        ReleasedData.unpack("archive-1", directory);

        assertHistory();
        assertVerified(ARCHIVE_HASH, "34 confirmed");
    }

    private void assertHistory() {
        String listed = run("history", "-n", "99");
        assertEquals(
                CHANGES,
                Pattern.compile("\\d+  [a-z]{8}")
                        .matcher(listed)
                        .results()
                        .map(MatchResult::group)
                        .toList(),
                listed);
        assertTrue(listed.contains("content removed by root on node1"), listed);
        assertEquals("name: db\nmemory: 4096\n", run("show", "103", "--at=hlxhqrwv"));
    }

    private void assertVerified(String hash, String expected) {
        String verified = run("audit", "verify", "--known=" + hash);
        assertTrue(verified.contains(expected), verified);
    }

    private String run(String... words) {
        CommandRun run = CommandRun.on(new DataDirectory(directory), words);
        assertEquals(0, run.status(), run::toString);
        return run.out();
    }
}
