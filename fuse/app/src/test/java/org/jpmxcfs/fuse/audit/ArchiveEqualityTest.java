package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.git.ExportScope;
import org.jpmxcfs.fuse.history.git.FastExport;
import org.jpmxcfs.fuse.history.git.GitStream;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.retention.JournalPeers;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.RottenDisk;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.SmallIndexer;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two nodes get the same random history. One keeps its whole journal. The other archives it, is
 * killed while it does, and deletes the journal's old part. Their answers must be equal.
 */
@Tag("slow")
class ArchiveEqualityTest {
    private static final int STEPS = 160;
    private static final int SAMPLES = 25;
    private static final int DAMAGES_A_HISTORY = 25;

    private static final Pattern EPHEMERAL_STEP =
            Pattern.compile("^\\{\"index.*\"path\":\"(priv/lock/|[^\"]*(lrm|manager)_status)");

    @TempDir private Path directory;
    private final List<String> redacted = new ArrayList<>();
    private Random random;

    static LongStream seeds() {
        return TestSeed.random().longs(Integer.getInteger("archive.histories", 2));
    }

    /** With the first seed, the row of a guest takes the place of the password. */
    static LongStream overlaps() {
        return LongStream.concat(
                LongStream.of(-4_722_652_817_683_412_901L),
                TestSeed.random().longs(Integer.getInteger("archive.damages", 3)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldAnswerAsWithTheWholeJournal(long seed) throws IOException {
        random = new Random(seed);
        Instant start = BusyCluster.start();
        try (BusyCluster whole = new BusyCluster(directory.resolve("whole"), seed, start);
                BusyCluster archived =
                        new BusyCluster(directory.resolve("archived"), seed, start)) {
            for (int i = 0; i < STEPS; i++) {
                whole.step();
                archived.step();
                disturb(whole, archived);
            }
            archived.node().archiveAll();
            dropSome(archived, archived.node().lastIndex() * 3 / 4);
            assertEquals(whole.node().lastIndex(), archived.node().lastIndex());
            assertTrue(archived.node().journal.firstIndex() > 1);

            assertEqualAnswers(whole.data(), archived.data());
            DerivedDatabase.delete(archived.data().view());
            FileTree.delete(archived.data().changeBounds().getParent());
            assertEqualAnswers(whole.data(), archived.data());
            assertNoPasswordIn(archived.data());
            archived.trail().advance();
            CommandRun verified = CommandRun.on(archived.data(), "audit", "verify");
            assertTrue(verified.out().contains("The archive is intact"), verified::toString);
        }
    }

    @Test
    void shouldLoseOnlyWhatWrongBytesHaveHit() throws IOException {
        checkDamage(directory, Optional.empty());
    }

    @Test
    @NeedsRoot
    @LongTest(Subject.STORAGE)
    void shouldLoseOnlyWhatABadBlockHasHit() throws IOException {
        try (RottenDisk disk = RottenDisk.in(directory)) {
            checkDamage(disk.path(), Optional.of(disk));
        }
    }

    @ParameterizedTest
    @MethodSource("overlaps")
    void shouldRedactOnlyThePasswordDuringARepair(long seed) throws IOException {
        random = new Random(seed);
        try (BusyCluster node = new BusyCluster(directory, seed, BusyCluster.start())) {
            // given a request for a password in the second segment, among edits of guests
            node.node().journal.endSegment();
            node.editGuest();
            node.editGuest();
            String password = node.usePassword();
            node.editGuest();
            IntStream.range(0, 5).forEach(_ -> node.runHa());
            Redaction request = node.search(password, random.nextBoolean() ? "n1" : "n2");
            node.node().journal.endSegment();
            node.request(request);
            if (random.nextBoolean()) {
                node.node().archiveAll();
            }

            // when
            if (random.nextBoolean()) {
                redactWithinRepair(node, password);
            } else {
                repairWithinRedaction(node, password, request);
            }
            node.carryOutRedactions();

            // then
            assertEquals(List.of(), DamagedHistory.holdersOf(password, node.data()));
            assertEquals(0, CommandRun.on(node.data(), "journal", "verify").status());
            try (OpenPast past = OpenPast.of(node.data());
                    PastState replayed = past.at(node.node().lastIndex(), ProgressListener.NONE)) {
                assertEquals(
                        node.servedAt(replayed.index()), BusyCluster.guestsOf(replayed.tree()));
            }
        }
    }

    /** A repair asks its peers between its plan and its first change. */
    private void redactWithinRepair(BusyCluster node, String password) throws IOException {
        damageAndRepair(
                node,
                password,
                new JournalPeers(
                        index -> index,
                        _ -> {
                            assertThrows(IOException.class, node::carryOutRedactions, "it waits");
                            return true;
                        }));
    }

    /** A redaction first rests when it has read all entries, and passed the first segment. */
    private void repairWithinRedaction(BusyCluster node, String password, Redaction request)
            throws IOException {
        StoredNode stored = node.node();
        stored.journal.sync(stored.lastIndex());
        node.trail().advance();
        AuditChain chain = AuditChain.open(node.data().journal(), stored.journal);
        AtomicBoolean isRepaired = new AtomicBoolean();
        LongPredicate pace =
                _ -> {
                    if (!isRepaired.getAndSet(true)) {
                        assertDoesNotThrow(
                                () -> damageAndRepair(node, password, JournalPeers.NONE));
                    }
                    return true;
                };
        new RedactionRun(request, Disclosure.HARMLESS::shownLength, /* isJournalDone= */ false)
                .run(node.data(), stored.journal, stored.materializer, chain, stored.archive, pace);
        assertTrue(isRepaired.get());
    }

    /** Damages the edits and the password, whose entry may thus become a row of a guest. */
    private void damageAndRepair(BusyCluster node, String password, JournalPeers peers)
            throws IOException {
        Path segment = node.node().journal.stat().segments().get(1).file();
        byte[] bytes = Files.readAllBytes(segment);
        String text = text(bytes);
        int end = text.lastIndexOf(password) + random.nextInt(-300, 600);
        Arrays.fill(bytes, text.indexOf(".tmp."), end, (byte) '!');
        Files.write(segment, bytes);
        node.data().markDamage();
        try (Retention retention = node.node().retention(peers)) {
            retention.repairJournal();
            assertEquals("", retention.loss());
        }
    }

    /** A history serves several seeds, of which {@code -Darchive.damages=N} sets the number. */
    private static void checkDamage(Path place, Optional<RottenDisk> disk) throws IOException {
        Random seeds = TestSeed.random();
        int count = Integer.getInteger("archive.damages", 6);
        List<Executable> checks = new ArrayList<>();
        for (int i = 0; i < count; i += DAMAGES_A_HISTORY) {
            DamagedHistory history =
                    new DamagedHistory(place.resolve("history" + i), seeds.nextLong(), disk);
            seeds.longs(Math.min(DAMAGES_A_HISTORY, count - i))
                    .forEach(seed -> checks.add(() -> history.check(seed)));
        }
        assertAll(checks);
    }

    private void disturb(BusyCluster whole, BusyCluster archived) throws IOException {
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> {
                archived.node().archiveAll();
                archived.node().archive.protection().storeTrees(() -> false);
            }
            case 3 -> killWhileArchiving(archived);
            case 4 -> dropSome(archived, 0);
            case 5 -> {
                redacted.add(whole.redactPassword());
                archived.redactPassword();
            }
            case 6 -> assertEqualOutput(whole.data(), archived.data(), "history");
            case 7, 8 -> index(archived);
            default -> {}
        }
    }

    /** Leaves any number of the last run's records, and none of its hashes. */
    private void killWhileArchiving(BusyCluster archived) throws IOException {
        Path archive = archived.data().archive().records();
        if (Files.notExists(archive)) {
            return;
        }
        Path chain = AuditChain.directoryIn(archive).resolve("chain");
        byte[] chainBefore = Files.readAllBytes(chain);
        long recordBefore = archived.node().archive.state().orElseThrow().records().lastIndex();
        archived.node().archiveAll();
        archived.restart(() -> {
            try (ChronicleJournal records =
                    ChronicleJournal.open(
                            JournalConfig.of(archive, "boot-1"), InstantSource.system())) {
                records.truncateFrom(random.nextLong(recordBefore + 1, records.lastIndex() + 2));
                Files.write(chain, chainBefore);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        archived.node().archive.load();
        assertEquals("", archived.node().archive.trouble());
    }

    private void dropSome(BusyCluster archived, long indexMin) throws IOException {
        long first = Math.max(indexMin, DatabasePosition.indexOf(archived.data().base()));
        long last = archived.node().archive.lastIndex();
        if (first < last) {
            archived.node().dropJournalUpTo(random.nextLong(first, last + 1));
        }
    }

    /** Makes small parts, so that the seam between the two indexes lies anywhere. */
    static void index(BusyCluster archived) throws IOException {
        DataDirectory data = archived.data();
        ChronicleJournal journal = archived.node().journal;
        HistoryIndexer ofJournal = SmallIndexer.of(data.journal(), data.base());
        while (ofJournal.advance(journal.snapshot(journal.lastIndex()), journal.id())) {
            // Each call adds a part.
        }
        if (data.archive().exists()) {
            HistoryIndexer ofArchive =
                    SmallIndexer.of(data.archive().records(), data.archive().base());
            try (OpenArchive open = OpenArchive.of(data.archive(), journal.id())) {
                while (ofArchive.advance(open.entries(), journal.id())) {
                    // Each call adds a part.
                }
            }
        }
    }

    // --- answers --------------------------------------------------------------------------------

    private void assertEqualAnswers(DataDirectory whole, DataDirectory archived)
            throws IOException {
        List<String> commands =
                new ArrayList<>(
                        List.of(
                                "history -n 9999",
                                "history -n 9999 --json",
                                "history -n 9999 -p --with-private",
                                "history -n 9999 --objects --json",
                                "history --superseded --json",
                                "blame user.cfg",
                                "blame storage.cfg"));
        for (int i = 0; i < BusyCluster.GUEST_COUNT; i++) {
            commands.add("history --json " + (BusyCluster.FIRST_GUEST + i));
            commands.add("blame --json " + (BusyCluster.FIRST_GUEST + i));
        }
        assertTrue(CommandRun.on(whole, "history", "-n", "9999").out().lines().count() > STEPS / 4);
        for (String command : commands) {
            assertEqualOutput(whole, archived, command.split(" ", -1));
        }
        String changes = "SELECT * FROM changes";
        assertEquals(0, CommandRun.on(whole, "query", changes).status());
        assertEqualOutput(whole, archived, "query", changes);
        try (OpenPast expected = OpenPast.of(whole);
                OpenPast actual = OpenPast.of(archived)) {
            assertEquals(0, actual.timeline().baseIndex());
            assertIterableEquals(lastingSteps(expected), lastingSteps(actual));
            assertIterableEquals(
                    export(expected, OptionalLong.empty()), export(actual, OptionalLong.empty()));
            for (int i = 0; i < SAMPLES; i++) {
                assertEqualState(
                        expected, actual, 1 + random.nextLong(expected.timeline().lastIndex()));
            }
        }
    }

    private static void assertEqualOutput(
            DataDirectory whole, DataDirectory archived, String... words) {
        CommandRun expected = CommandRun.on(whole, words);
        CommandRun actual = CommandRun.on(archived, words);
        String command = String.join(" ", words);
        assertEquals(expected.status(), actual.status(), actual::err);
        assertFalse(expected.err().contains("--help"), expected::err);
        assertIterableEquals(lastingLines(expected), lastingLines(actual), command);
    }

    /** The JSON of steps also lists locks and HA's status, as long as the journal has them. */
    private static List<String> lastingLines(CommandRun run) {
        return (run.out() + run.err())
                .lines()
                .filter(EPHEMERAL_STEP.asPredicate().negate())
                .toList();
    }

    private void assertEqualState(OpenPast expected, OpenPast actual, long index)
            throws IOException {
        Map<String, String> files = lastingFiles(expected, index);
        assertEquals(files, lastingFiles(actual, index), "entry " + index);
        for (String path : files.keySet()) {
            assertEquals(
                    content(expected, path, index),
                    content(actual, path, index),
                    path + " at " + index);
        }
        Entry entry = expected.journal().entry(index, null);
        assertEquals(
                files,
                lastingFiles(actual, actual.timeline().entryAt(entry.timeMillis()).index()),
                "time of " + index);
        if (index % 5 == 0) {
            assertIterableEquals(
                    export(expected, OptionalLong.of(index)),
                    export(actual, OptionalLong.of(index)));
        }
        try (PastState original = expected.at(index, ProgressListener.NONE);
                PastState then = actual.at(index, ProgressListener.NONE)) {
            for (String status : List.of("ha/manager_status", "nodes/n2/lrm_status")) {
                if (then.content(status).isPresent() || !actual.timeline().isArchived(index)) {
                    assertEquals(
                            original.content(status).map(ArchiveEqualityTest::text),
                            then.content(status).map(ArchiveEqualityTest::text),
                            status + " at " + index);
                }
            }
        }
    }

    private static List<PathChange> lastingSteps(OpenPast past) throws IOException {
        return past.changesOf("").stream()
                .filter(step ->
                        !BackgroundPaths.isEphemeral(step.path())
                                || !BackgroundPaths.isEphemeral(step.place()))
                .toList();
    }

    static Map<String, String> lastingFiles(OpenPast past, long index) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (PastState then = past.at(index, ProgressListener.NONE)) {
            assertEquals(index, then.index());
            Tree tree = then.tree();
            for (Attributes node : tree.entries()) {
                String path = tree.pathOf(node.inode());
                if (!BackgroundPaths.isEphemeral(path)) {
                    files.put(
                            path,
                            node + then.content(path).map(ArchiveEqualityTest::text).orElse(""));
                }
            }
        }
        return files;
    }

    private static String content(OpenPast past, String path, long index) throws IOException {
        return new PastFiles(past.timeline(), ProgressListener.NONE)
                .at(path, index)
                .flatMap(PathVersion::content)
                .map(ArchiveEqualityTest::text)
                .orElse("none");
    }

    private static List<String> export(OpenPast past, OptionalLong since) throws IOException {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        new FastExport(
                        past.timeline(),
                        new ExportScope(BackgroundPaths::isAny, true, List.of()),
                        new GitStream(stream))
                .write(since, System.currentTimeMillis(), ProgressListener.NONE);
        // A continued export deletes the status files, which the repository does not have.
        return text(stream.toByteArray())
                .lines()
                .filter(line -> !line.matches("D .*_status.*"))
                .toList();
    }

    private void assertNoPasswordIn(DataDirectory data) throws IOException {
        redacted.removeIf(String::isEmpty);
        String stored = StoredTexts.in(data.journal());
        assertTrue(stored.contains("starting task"));
        redacted.forEach(password -> assertFalse(stored.contains(password), password));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
