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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.past.EntryCursor;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.tree.Tree;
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
    void shouldKeepRequestsToHaWithoutItsStatus() throws IOException {
        cluster.requestOfHa("enable-node-maintenance n2");
        cluster.runHa();
        cluster.requestOfHa("arm-ha");
        cluster.runHa();
        List<String> before = history().lines().filter(it -> it.contains("HA request")).toList();

        archiveAndDropJournal();
        DerivedDatabase.delete(cluster.data().view());

        assertEquals(2, before.size());
        assertEquals(before, history().lines().filter(it -> it.contains("HA request")).toList());
        assertFalse(StoredTexts.in(cluster.data().archive().records()).contains("manager_status"));
        assertTrue(StoredTexts.in(cluster.data().archive().records()).contains("arm-ha"));
        assertTrue(run("history", "n2", "-p").out().contains("enable maintenance"));
        cluster.trail().advance();
        assertEquals(0, run("audit", "verify").status());
        assertEquals(0, run("journal", "verify").status());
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

        assertTrue(archive.trimming().dropBefore(segments.getLast().firstIndex(), () -> false));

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
        assertTrue(cluster.node().archive.filling().isUrgent());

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
        Path archive = cluster.data().archive().directory();
        cluster.restart(() -> {
            Path earlier = directory.resolve("earlier");
            copy(archive, earlier.resolve(cluster.data().path().relativize(archive)));
            copy(earlier, cluster.data().path());
        });
        work();
        cluster.node().archive.load();
        assertTrue(cluster.node().archive.filling().isUrgent());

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
        Path archive = cluster.data().archive().directory();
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
                .editing()
                .edit((records, _) -> records.rewrite(0, this::withOtherText, _ -> true));

        CommandRun altered = run("audit", "verify");
        assertEquals(1, altered.status());
        assertTrue(
                altered.err().matches("(?s).*in the archive.*were altered.*"), altered::toString);
        FileTree.delete(cluster.data().archive().directory());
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

        cluster.restart(() -> {
            overwriteEnd(damaged);
            runs.add(run("journal", "verify"));
            runs.add(run("journal", "repair", "--yes"));
            runs.add(run("journal", "verify"));
        });
        cluster.node().archiveAll();

        assertTrue(
                runs.getFirst()
                        .err()
                        .matches("(?s).*archive of the history is damaged.*journal repair.*"),
                runs::toString);
        assertEquals(
                List.of(1, 0, 0), runs.stream().map(CommandRun::status).toList(), runs::toString);
        assertTrue(history().contains("ann@pve"), history());
        assertTrue(history().contains("lost from"), history());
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
    void shouldServeTheRecentHistoryWhileAnArchiveWithoutTreesLacksItsBase() throws IOException {
        archiveAndDropJournal();

        Files.writeString(cluster.data().archive().base(), "no database");

        assertTrue(history().contains("memory"), history());
        cluster.node().archive.protection().check(Instant.now(), () -> false);
        assertTrue(
                cluster.node().archive.trouble().contains("base.db"),
                cluster.node().archive::trouble);
    }

    @Test
    void shouldShowAllAgainWhenADamagedFileIsPutBack() throws IOException {
        archiveAndDropJournal();
        cluster.restart(() -> {});
        archiveAndDropJournal();
        String whole = history();
        Archive archive = cluster.node().archive;
        Path file = archive.state().orElseThrow().records().segments().getFirst().file();
        byte[] backup = Files.readAllBytes(file);
        overwriteEnd(file);
        archive.protection().check(Instant.now().plus(Duration.ofDays(6)), () -> false);
        assertEquals("", archive.trouble());

        archive.protection().check(Instant.now().plus(Duration.ofDays(7)), () -> false);

        assertTrue(archive.trouble().contains(file.toString()), archive::trouble);
        assertTrue(history().contains("damage in the archive"), history());
        Files.write(file, backup);
        archive.protection().check(Instant.now().plus(Duration.ofDays(7)), () -> false);
        assertEquals("", archive.trouble());
        assertEquals(whole, history());
    }

    @Test
    void shouldRedactAFileAgainThatComesBackFromABackup() throws IOException {
        archiveAndDropJournal();
        cluster.restart(() -> {});
        archiveAndDropJournal();
        Archive archive = cluster.node().archive;
        Path file = archive.state().orElseThrow().records().segments().getFirst().file();
        byte[] backup = Files.readAllBytes(file);
        cluster.redactPassword();
        overwriteEnd(file);
        Instant later = Instant.now().plus(Duration.ofDays(7));
        archive.protection().check(later, () -> false);
        cluster.carryOutRedactions();

        Files.write(file, backup);
        archive.protection().check(later, () -> false);
        cluster.carryOutRedactions();

        assertFalse(StoredTexts.in(cluster.data().journal()).contains(password));
    }

    @Test
    void shouldRedactWholeTreesThatAnEarlierReleaseHasSkipped() throws IOException {
        cluster.node().write("token.txt", "first " + password);
        cluster.restart(() -> {});
        cluster.node().archiveAll();
        cluster.restart(() -> {});
        cluster.pause(Duration.ofMinutes(1));
        work();
        cluster.node().archiveAll();
        Path trees = cluster.data().archive().trees();
        FileTree.delete(trees);
        storeTreeAtNewestSegment();
        assertTrue(treesHold(password));
        cluster.node().write("token.txt", "second");
        Path earlier = directory.resolve("earlier");
        copy(trees, earlier);
        cluster.redactPassword();
        assertFalse(treesHold(password));
        copy(earlier, trees);
        Files.writeString(trees.resolveSibling("redacted-trees"), "");

        cluster.carryOutRedactions();

        assertFalse(treesHold(password));
    }

    private void storeTreeAtNewestSegment() throws IOException {
        Path trees = Files.createDirectory(cluster.data().archive().trees());
        try (OpenPast past = OpenPast.of(cluster.data())) {
            OpenArchive archive = past.stored().archive().orElseThrow();
            List<JournalStat.SegmentStat> segments = archive.records().stat().segments();
            long first = segments.getLast().firstIndex();
            WholeTree place = archive.entries().placeOfTree(trees, first).orElseThrow();
            try (PastState then = past.at(place.index(), ProgressListener.NONE)) {
                place.write(then.tree(), then.tree().entries());
            }
        }
    }

    private boolean treesHold(String text) throws IOException {
        List<WholeTree> trees = WholeTree.listIn(cluster.data().archive().trees());
        assertEquals(1, trees.size());
        Tree tree = trees.getFirst().load();
        byte[] content = tree.content(Location.of("token.txt")).toBytes();
        return new String(content, StandardCharsets.US_ASCII).contains(text);
    }

    @Test
    void shouldRedactTheJournalWhileTheArchiveCannotBeOpened() throws IOException {
        archiveAndDropJournal();
        String recent = cluster.usePassword();
        cluster.requestRedaction(recent);
        Path unreadable = cluster.data().archive().records().resolve("20000101-0000.cq4");
        Files.createDirectory(unreadable);

        cluster.carryOutRedactions();

        Files.delete(unreadable);
        assertFalse(StoredTexts.in(cluster.data().journal()).contains(recent));
        assertTrue(cluster.node().archive.editing().lacksRedaction("r1"));
    }

    @Test
    void shouldShowTheArchiveBeforeARenewedBase() throws IOException {
        archiveAndDropJournal();

        cluster.restart(() -> assertTrue(cluster.data().base().toFile().delete()));

        assertTrue(history().contains("ann@pve"), history());
        assertTrue(history().contains("not recorded from"), history());
        cluster.node().archive.load();
        assertTrue(cluster.node().archive.filling().isUrgent());
    }

    @Test
    void shouldKeepTheArchiveWhileASnapshotReplacesTheJournal() throws IOException {
        Archive archive = cluster.node().archive;
        cluster.node().archiveAll();
        long last = archive.lastIndex();
        cluster.node().materializer.flush();

        cluster.node().journal.restartAt(1);
        archive.filling().catchUp();
        archive.load();
        archive.advance(() -> false);

        assertEquals(last, archive.lastIndex());
        assertEquals(List.of(), cluster.data().keptCopies());
    }

    @Test
    void shouldNameEachRangeThatTheStoredHistoryLacks() throws IOException {
        long deleted = cluster.node().lastIndex();
        work();
        cluster.node().dropJournalUpTo(deleted);
        archiveAndDropJournal();
        long archived = cluster.node().archive.lastIndex();
        long unarchived = cluster.node().lastIndex();
        work();
        cluster.node().dropJournalUpTo(unarchived);
        List<EntryCursor.Missing> missing = new ArrayList<>();
        long lastKept = 0;

        try (StoredHistory stored = StoredHistory.open(cluster.data());
                EntryCursor cursor = stored.entriesAfter(0, Long.MAX_VALUE, null)) {
            for (var item = cursor.next(); item.isPresent(); item = cursor.next()) {
                if (item.get() instanceof EntryCursor.Missing range) {
                    missing.add(range);
                } else {
                    lastKept = item.get().lastIndex();
                }
            }
        }

        assertEquals(
                List.of(
                        new EntryCursor.Missing(
                                new EntryRange(1, deleted), EntryCursor.Cause.DELETED),
                        new EntryCursor.Missing(
                                new EntryRange(archived + 1, unarchived),
                                EntryCursor.Cause.NOT_RECORDED)),
                missing);
        assertEquals(cluster.node().lastIndex(), lastKept);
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
