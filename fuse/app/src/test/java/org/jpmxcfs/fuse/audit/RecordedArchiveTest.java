package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.view.ReleasedData;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A data directory of b708057f, the last release without an archive, with four changes between
 * rounds of HA and one redaction. The sample {@code archive-1} is the same directory after it was
 * archived in the first format, and its journal was deleted.
 */
@Tag("slow")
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

    /** The sample has three archived days of edits, and one change in its journal. */
    @Test
    void shouldProtectTheArchiveOfAReleaseWithoutWholeTrees() throws IOException {
        // given
        DataDirectory data = ReleasedData.unpack("cc407538", directory);
        List<String> changes = changesIn(run("history", "--all", "-n", "999"));
        assertEquals(102, changes.size());
        assertTrue(changes.containsAll(List.of("56  csxblvqz", "216  hvrlrwns", "830  lslffvnb")));
        assertVerified(
                "830:65d81b4cf7781e438a40cc6b56de292203d4081414f02c02eabc99133ac5a5b5",
                "confirms the entries up to 830");
        assertVerified(
                "archive:386:f625d957684d90e4f5a3370355d2ce4b7543ebf124bd785d2eca0d4fe3411298",
                "386 confirmed");

        // when the daemon has run, and a file of the second day is lost
        try (StoredNode node = StoredNode.open(data.path())) {
            node.archive.load();
            node.archive.protection().storeTrees(() -> false);
        }
        Files.delete(data.archive().records().resolve("20261229-1936.cq4.gz"));
        FileTree.delete(HistoryIndex.in(data.journal()));

        // then
        List<String> kept = changesIn(run("history", "--all", "-n", "999"));
        assertEquals(
                List.of(196, 200, 204, 208, 212, 216, 220, 224, 228, 232),
                changes.stream()
                        .filter(change -> !kept.contains(change))
                        .map(change -> Integer.valueOf(change.split(" ", 2)[0]))
                        .toList());
    }

    /**
     * The daemon of this sample has bridged the archived entries 11 to 17, in three segments. It
     * was stopped before it could carry out a redaction.
     */
    @Test
    void shouldCompleteTheRepairAndTheRedactionOfAnEarlierRelease() throws IOException {
        // given
        DataDirectory data = ReleasedData.unpack("ef56f7e1", directory);
        List<String> changes = changesIn(run("history", "-n", "99"));
        assertEquals(9, changes.size());
        assertTrue(StoredTexts.in(data.journal()).contains("hunter2secret"));
        run("journal", "verify");

        // when
        try (BusyCluster node = new BusyCluster(directory)) {
            node.open();
            try (Retention retention = node.node().retention()) {
                retention.repairJournal();
            }
            node.carryOutRedactions();
        }

        // then
        assertEquals(changes, changesIn(run("history", "-n", "99")));
        assertEquals("memory: 2048\nname: guest100\n", run("show", "100", "--at=bhpwvhkk"));
        assertEquals("keyboard: fr\n", run("show", "datacenter.cfg", "--at=qwlptfxt"));
        assertFalse(StoredTexts.in(data.journal()).contains("hunter2secret"));
        run("journal", "verify");
    }

    @Test
    void shouldTakeTheBridgeOfAnEarlierReleaseForDamagedWithoutItsEnd() throws IOException {
        DataDirectory data = ReleasedData.unpack("ef56f7e1", directory);
        Path last = data.journal().resolve("20270102-1136.cq4");
        Files.delete(Path.of(last + ".gz"));
        Files.move(Path.of(last + ".damaged-2027-01-02T113400Z"), last);

        CommandRun.assertRefused(
                "half of a repair", CommandRun.on(data, "show", "101", "--at=qwlptfxt"));
        run("journal", "repair", "--yes");

        assertEquals("memory: 3072\nname: guest101\n", run("show", "101", "--at=qwlptfxt"));
    }

    private static List<String> changesIn(String listing) {
        return Pattern.compile("\\d+  [a-z]{8}")
                .matcher(listing)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private void assertHistory() {
        String listed = run("history", "-n", "99");
        assertEquals(CHANGES, changesIn(listed), listed);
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
