package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.FileTree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What users see of a history whose old part only the archive has. */
@Tag("slow")
class ArchivedHistoryTest {
    @TempDir private Path directory;
    private BusyCluster cluster;
    private String password;
    private long passwordIndex; // an entry after it was replaced

    @BeforeEach
    void writeHistory() throws IOException {
        cluster = new BusyCluster(directory.resolve("data"), 1, BusyCluster.start());
        cluster.runHa();
        password = cluster.usePassword();
        cluster.runHa();
        passwordIndex = cluster.node().lastIndex();
        work();
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    /** Edits guests in a segment of its own. */
    private void work() {
        cluster.node().journal.endSegment();
        for (int i = 0; i < 3; i++) {
            cluster.runHa();
            cluster.editGuest();
        }
    }

    private void archiveAndDropJournal() throws IOException {
        cluster.node().archiveAll();
        long last = cluster.node().lastIndex();
        work();
        cluster.node().dropJournalUpTo(last);
    }

    @Test
    void shouldSayThatStatusFilesWereNotKept() throws IOException {
        String at = "--at=" + passwordIndex;
        assertEquals(0, run("show", "ha/manager_status", at).status());

        archiveAndDropJournal();

        CommandRun.assertRefused(
                "ha/manager_status was not kept", run("show", "ha/manager_status", at));
        CommandRun listed = run("show", "ha", at);
        assertEquals("", listed.out());
        assertTrue(listed.err().contains("HA's status files were not kept"), listed::toString);
        for (String target : List.of("copy", "copy.db")) {
            CommandRun copied =
                    run("replay", "--to=" + passwordIndex, "--into=" + directory.resolve(target));
            assertEquals(0, copied.status(), copied::toString);
            assertTrue(copied.err().contains("HA's status files were not kept"), copied::toString);
        }
        assertTrue(Files.readString(directory.resolve("copy/storage.cfg")).contains("/var/lib/vz"));
        assertFalse(Files.exists(directory.resolve("copy/ha/manager_status")));
    }

    @Test
    void shouldCallDeletedHistoryDeleted() throws IOException {
        long last = cluster.node().lastIndex();
        work();
        cluster.node().dropJournalUpTo(last);
        assertTrue(history().contains("deleted up to"), history());

        archiveAndDropJournal();

        assertTrue(history().contains("deleted up to"), history());
        assertFalse(history().contains("not recorded"), history());
    }

    @Test
    void shouldDeleteItsOldestSegments() throws IOException {
        archiveAndDropJournal();
        cluster.restart(() -> {});
        archiveAndDropJournal();
        Archive archive = cluster.node().archive;
        assertTrue(history().contains("storage"), history());
        List<JournalStat.SegmentStat> segments = archive.state().orElseThrow().records().segments();

        assertTrue(archive.dropBefore(segments.get(segments.size() - 1).firstIndex(), () -> false));

        assertFalse(history().contains("storage"), history());
        assertTrue(history().contains("deleted up to"), history());
        assertTrue(history().contains("memory"), history());
        cluster.trail().advance();
        assertEquals(0, run("audit", "verify").status());
        assertEquals(0, run("journal", "verify").status());
    }

    @Test
    void shouldKeepOlderHistoryAcrossEntriesThatWereNeverArchived() throws IOException {
        cluster.node().archiveAll();
        cluster.node().write("lost.txt", "first");
        cluster.node().write("lost.txt", "second");
        assertTrue(history().contains("lost.txt"), history()); // the view has its steps now
        long last = cluster.node().lastIndex();
        work();
        cluster.node().dropJournalUpTo(last);
        assertTrue(cluster.node().archive.isUrgent());

        cluster.node().archiveAll();

        assertTrue(history().contains("ann@pve"), history());
        assertTrue(history().contains("not recorded from"), history());
        assertTrue(history().contains("the journal no longer had these changes"), history());
        assertEquals("second", run("show", "lost.txt", "--at=" + last).out());
        assertNotEquals(0, run("show", "lost.txt", "--at=" + (last - 2)).status());
        archiveAndDropJournal();
        assertEquals("second", run("show", "lost.txt", "--at=" + (last + 1)).out());
    }

    @Test
    void shouldDiscardWhatTheJournalHasReplaced() throws IOException {
        archiveAndDropJournal();
        cluster.restart(() -> copy(cluster.data().path(), directory.resolve("earlier")));
        cluster.node().write("replaced.txt", "text");
        cluster.node().archiveAll();
        Path archive = OpenArchive.directoryIn(cluster.data().journal());
        cluster.restart(
                () -> {
                    Path earlier = directory.resolve("earlier");
                    copy(archive, earlier.resolve(cluster.data().path().relativize(archive)));
                    copy(earlier, cluster.data().path());
                });
        work();
        cluster.node().archive.load();
        assertTrue(cluster.node().archive.isUrgent());

        archiveAndDropJournal();

        assertFalse(history().contains("replaced.txt"), history());
        assertTrue(history().contains("ann@pve"), history());
    }

    private static void copy(Path from, Path to) {
        try {
            FileTree.delete(to);
            FileTree.copy(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldRedactWithoutSplittingTheProof() throws IOException {
        archiveAndDropJournal();
        cluster.trail().advance();
        String known = knownOption();

        assertEquals(password, cluster.redactPassword());

        assertFalse(StoredTexts.in(cluster.data().journal()).contains(password));
        CommandRun verified = run("audit", "verify", known);
        assertEquals(0, verified.status(), verified::toString);
        String count = known.split(":", -1)[1];
        assertTrue(
                verified.out().contains(count + " confirmed by a hash kept elsewhere"),
                verified::toString);
    }

    @Test
    void shouldCarryOutARedactionThatAnEarlierReleaseMadeOnlyInTheJournal() throws IOException {
        cluster.node().archiveAll();
        Path archive = OpenArchive.directoryIn(cluster.data().journal());
        cluster.restart(() -> move(archive, directory.resolve("unknown")));
        cluster.redactPassword();
        cluster.restart(() -> move(directory.resolve("unknown"), archive));
        assertTrue(StoredTexts.in(cluster.data().journal()).contains(password));

        cluster.carryOutRedactions();

        assertFalse(StoredTexts.in(cluster.data().journal()).contains(password));
    }

    private static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldNoticeAnAlteredLogLineAndAMissingArchive() throws IOException {
        archiveAndDropJournal();
        cluster.trail().advance();
        String known = knownOption();

        cluster.node()
                .archive
                .edit((records, chain) -> records.rewrite(0, this::withOtherText, nanos -> true));

        CommandRun altered = run("audit", "verify");
        assertEquals(1, altered.status());
        assertTrue(
                altered.err().matches("(?s).*in the archive.*were altered.*"), altered::toString);
        cluster.node().archive.discard();
        CommandRun.assertRefused("has no archive", run("audit", "verify", known));
    }

    private Entry withOtherText(Entry record) {
        return record.mutation() instanceof Mutation.LogMessage line
                        && line.text().contains(password)
                ? new Entry(
                        record.index(),
                        record.term(),
                        record.origin(),
                        record.requestId(),
                        record.timeMillis(),
                        record.by(),
                        new Mutation.LogMessage(
                                line.priority(),
                                line.pid(),
                                line.node(),
                                line.user(),
                                line.tag(),
                                line.text().replace("100", "101")))
                : record;
    }

    private String knownOption() {
        String out = run("audit", "verify").out();
        return out.substring(out.indexOf("--known=archive:")).strip();
    }

    @Test
    void shouldReportDamageAndRepairItWithAGap() throws IOException {
        archiveAndDropJournal();
        cluster.restart(() -> {});
        archiveAndDropJournal();
        cluster.restart(() -> {});
        archiveAndDropJournal();
        Path damaged =
                cluster.node().archive.state().orElseThrow().records().segments().get(1).file();
        List<CommandRun> runs = new ArrayList<>();

        cluster.restart(
                () -> {
                    overwriteEnd(damaged);
                    runs.add(run("journal", "verify"));
                    runs.add(run("journal", "repair", "--yes"));
                    runs.add(run("journal", "verify"));
                });
        cluster.node().archiveAll();

        assertTrue(
                runs.get(0)
                        .err()
                        .matches("(?s).*archive of the history is damaged.*journal repair.*"),
                runs::toString);
        assertEquals(
                List.of(1, 0, 0), runs.stream().map(CommandRun::status).toList(), runs::toString);
        assertTrue(history().contains("ann@pve"), history());
        assertTrue(history().contains("not recorded from"), history());
    }

    private static void overwriteEnd(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            byte[] damage = "damage".repeat(5).getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(damage, 0, bytes, bytes.length - 100, damage.length);
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldServeTheRecentHistoryWhileTheArchiveIsUnreadable() throws IOException {
        archiveAndDropJournal();

        Files.writeString(OpenArchive.baseIn(cluster.data().journal()), "no database");

        assertFalse(cluster.node().archive.advance(() -> false));
        assertTrue(
                cluster.node().archive.trouble().contains("base.db"),
                cluster.node().archive::trouble);
        assertTrue(history().contains("memory"), history());
    }

    private String history() {
        CommandRun listed = run("history", "-n", "999");
        assertEquals(0, listed.status(), listed::toString);
        return listed.out() + listed.err();
    }

    private CommandRun run(String... words) {
        return CommandRun.on(cluster.data(), words);
    }
}
