package org.jpmxcfs.fuse.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DamagedFiles;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.data.SmallDisk;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RetentionTest {
    private static final Path NO_FILE = Path.of("none");
    private static final long ALL = Long.MAX_VALUE;

    @TempDir Path dataDir;

    private final AtomicLong wallMillis = new AtomicLong(System.currentTimeMillis());
    private final AtomicLong nanoTime = new AtomicLong();

    @Test
    void shouldKeepBaseAndJournalCompleteWhenEntriesAreDropped() throws Exception {
        String digest;
        long first;
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            // when
            assertTrue(retention(node).drop());
            // then
            first = node.journal.firstIndex();
            assertTrue(first > 1);
            assertEquals(first - 1, base().appliedIndex());
            // The newest segment has a MiB in advance.
            assertTrue(node.journal.stat().diskBytes() <= (2 << 20) + (64 << 10));
            digest = node.digest();
        }
        Files.delete(dataDir.resolve("config.db"));
        try (StoredNode rebuilt = StoredNode.open(dataDir)) {
            assertEquals(digest, rebuilt.digest());
            assertEquals(first, rebuilt.journal.firstIndex());
            assertEquals(1, rebuilt.repairs.size());
        }
    }

    @Test
    void shouldAnnounceWhatALowerLimitDeletesAndWait() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            List<String> notices = new ArrayList<>();
            assertFalse(
                    retention(node, new History(Duration.ofDays(900), 8L << 30))
                            .announce(notices::add)
                            .drop());
            assertEquals(List.of(), notices);
            History lower = new History(Duration.ofDays(900), 1 << 20);

            // when it starts twice
            assertFalse(retention(node, lower).announce(notices::add).drop());
            Retention retention = retention(node, lower).announce(notices::add);

            // then
            assertFalse(retention.drop());
            assertEquals(List.of(retention.loss(), retention.loss()), notices);
            assertTrue(
                    retention.loss().matches(".*lowered to 900d,1MiB.* --history=900d,8GiB .*"),
                    retention::loss);

            // when an hour has passed
            wallMillis.addAndGet(Duration.ofHours(1).toMillis());
            nanoTime.addAndGet(Duration.ofHours(1).toNanos());

            // then they are in force, also at the next start
            assertTrue(retention.drop());
            assertEquals("", retention.loss());
            node.write("b", 900);
            node.materializer.flush();
            assertTrue(retention(node, lower).announce(notices::add).drop());
            assertEquals(2, notices.size());
        }
    }

    @Test
    void shouldStoreARaisedLimitAtOnceWhileALoweredOneWaits() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            node.write("a", 900);
            History limits = new History(Duration.ofDays(900), 1 << 20);

            retention(node, limits).announce(notice -> {}).drop();

            assertEquals("900d,4GiB", History.DEFAULT.on(node.data()).text());
        }
    }

    @Test
    void shouldNotReplaceTheBaseWhileAnotherThreadDoes() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            ReentrantLock lock = node.materializer.baseLock();
            CompletableFuture<Boolean> drop;
            lock.lock();
            try {
                // when
                drop = CompletableFuture.supplyAsync(() -> dropUnchecked(retention(node)));
                Until.holds(
                        "it waits for the lock", () -> lock.hasQueuedThreads() || drop.isDone());
                assertFalse(drop.isDone());
                // then
                assertEquals(0, base().appliedIndex());
            } finally {
                lock.unlock();
            }
            assertTrue(drop.get(10, TimeUnit.MINUTES));
            assertEquals(node.journal.firstIndex() - 1, base().appliedIndex());
        }
    }

    private static boolean dropUnchecked(Retention retention) {
        try {
            return retention.drop();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In a cluster another node may need them still; until it does not, there is no more to do. */
    @Test
    void shouldNotTryAgainAtOnceWhereEntriesAreStillNeeded() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("file", 1000);
            node.materializer.flush();
            List<Long> asked = new ArrayList<>();
            Retention retention =
                    retention(
                            node,
                            StoredNode.SETTINGS.history(),
                            index -> {
                                asked.add(index);
                                return 1;
                            });

            // when
            boolean isMore = retention.drop();

            // then
            assertFalse(isMore);
            assertEquals(1, asked.size());
            assertEquals(1, node.journal.firstIndex());
        }
    }

    /** Once another program has filled the disk, the database may have no room to catch up. */
    @Test
    void shouldWriteTheDatabaseWhenASegmentEnds() throws Exception {
        try (StoredNode node = StoredNode.withoutTimedFlush(dataDir);
                Retention retention = retention(node)) {
            retention.start();
            node.write("a", 1);
            long ended = node.lastIndex();

            node.journal.endSegment();

            Until.holds(
                    "it is written although changes go on",
                    () -> {
                        node.write("b", "again");
                        return node.materializer.flushedIndex() >= ended;
                    });
        }
    }

    @Test
    void shouldDropNothingThatTheDatabaseDoesNotHold() throws Exception {
        try (StoredNode node = StoredNode.withoutTimedFlush(dataDir)) {
            // given
            node.write("a", 900);
            // when
            retention(node).drop();
            // then
            assertTrue(node.journal.firstIndex() <= node.materializer.flushedIndex() + 1);
        }
    }

    @Test
    void shouldDropNothingThatTheBaseLacksWhenTheNodeStops() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            Retention retention = retentionWithExpiredSegment(node);

            retention.close();
            retention.drop();

            assertEquals(0, base().appliedIndex());
            assertEquals(1, node.journal.firstIndex());
        }
    }

    @Test
    void shouldNotRelyOnTheBaseOfAnotherJournal(@TempDir Path otherDir) throws Exception {
        String digest;
        try (StoredNode node = StoredNode.open(dataDir);
                StoredNode other = StoredNode.open(otherDir)) {
            // given
            Retention retention = retentionWithExpiredSegment(node);
            other.write("foreign", 20);
            other.materializer.copyTo(node.data().base());
            // when
            assertTrue(retention.drop());
            digest = node.digest();
        }
        // then
        Files.delete(dataDir.resolve("config.db"));
        try (StoredNode rebuilt = StoredNode.open(dataDir)) {
            assertEquals(digest, rebuilt.digest());
        }
    }

    private Retention retentionWithExpiredSegment(StoredNode node) throws IOException {
        node.write("old", 10);
        node.journal.endSegment();
        node.create("new");
        node.materializer.flush();
        Retention retention = retention(node);
        pass(Duration.ofDays(2));
        return retention;
    }

    @Test
    void shouldWaitForAReaderInAnotherProcess() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            try (ReadOnlyJournal outside = ReadOnlyJournal.open(dataDir.resolve("journal"));
                    JournalReader reader = outside.reader(1)) {
                // when
                boolean dropped = retention(node).drop();
                // then
                assertFalse(dropped);
                assertEquals(1, reader.next().index());
                assertEquals(0, base().appliedIndex());
            }
            assertTrue(retention(node).drop());
        }
    }

    @Test
    void shouldWarnOnceOfAReaderOnlyWhileItKeepsWhatIsDue() throws Exception {
        Process reader = null;
        StoredNode.open(dataDir).close(); // leaves a segment without entries
        try (Logged logged = Logged.by(Retention.class);
                StoredNode node = StoredNode.open(dataDir)) {
            reader = ReaderProcess.start(dataDir.resolve("journal"));
            Retention retention = retention(node);
            node.write("a", 10);
            node.materializer.flush();
            // when nothing is due, and then too much is there
            retention.drop();
            assertEquals(List.of(), logged.messages());
            assertEquals("", retention.trouble());
            node.write("b", 900);
            node.materializer.flush();
            retention.drop();
            retention.drop();
            // then
            assertEquals(1, logged.messages().size(), logged.messages()::toString);
            String warning = logged.messages().get(0);
            assertTrue(
                    warning.contains(
                            "process "
                                    + reader.pid()
                                    + " is still reading the old journal entries"),
                    warning);
            assertTrue(warning.endsWith(retention.trouble()), warning);
            assertFalse(retention.trouble().isEmpty());
            try (ReadOnlyJournal own = ReadOnlyJournal.open(dataDir.resolve("journal"))) {
                assertEquals(1, own.firstIndex());
                String trouble = retention.trouble();
                assertTrue(
                        trouble.contains(
                                "process "
                                        + reader.pid()
                                        + " is still reading the old journal entries"),
                        trouble);
            }
            assertEquals(1, node.journal.firstIndex());
            reader.destroyForcibly().waitFor();
            assertEquals("", retention.trouble());
        } finally {
            if (reader != null) {
                reader.destroyForcibly().waitFor();
            }
        }
    }

    /** Another process that reads a journal until its input ends. */
    static final class ReaderProcess {
        static Process start(Path journal) throws IOException {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
            command.addAll(List.of("-cp", System.getProperty("java.class.path")));
            command.addAll(List.of(ReaderProcess.class.getName(), journal.toString()));
            Process process =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            int first = process.getInputStream().read();
            assertEquals('r', first, "the reader has not opened the journal");
            return process;
        }

        public static void main(String[] arguments) throws IOException {
            try (ReadOnlyJournal journal = ReadOnlyJournal.open(Path.of(arguments[0]))) {
                System.out.println("reads " + journal.id());
                System.in.read();
            }
        }
    }

    @Test
    void shouldTakeNothingAwayFromWhoReadsThePastInTheSameProcess() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            try (OpenPast past = OpenPast.of(node.data());
                    PastState early = past.at(Moment.after(2), ProgressListener.NONE)) {
                // when
                boolean dropped = retention(node).drop();
                // then
                assertFalse(dropped);
                assertEquals(600, early.content("a-0").orElseThrow().length);
                try (PastState later = past.at(Moment.after(1700), ProgressListener.NONE)) {
                    assertEquals(850, later.list("").size());
                }
            }
            assertTrue(retention(node).drop());
        }
    }

    @Test
    void shouldTellThePastAndMoveTheBaseOverCompressedSegments() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            long bytes = node.journal.stat().diskBytes();
            // when
            while (retention(node).compress()) {
                assertFalse(Thread.interrupted());
            }
            // then
            assertTrue(node.journal.stat().diskBytes() < bytes);
            try (OpenPast past = OpenPast.of(node.data());
                    PastState early = past.at(Moment.after(2), ProgressListener.NONE)) {
                assertEquals(600, early.content("a-0").orElseThrow().length);
            }
            node.write("b", 1200);
            node.materializer.flush();
            assertTrue(retention(node).drop());
            assertTrue(node.journal.firstIndex() > 1);
            assertEquals(node.journal.firstIndex() - 1, base().appliedIndex());
        }
    }

    @Test
    void shouldLeaveTheOldBaseToWhoHasOpenedItWhenItBringsItForward() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 10);
            try (OpenPast past = OpenPast.of(node.data())) {
                // when another state takes the place of what the journal begins with
                node.materializer.copyTo(node.data().base());
                // then
                Path elsewhere = Files.createDirectory(dataDir.resolve("elsewhere"));
                Path database = elsewhere.resolve("config.db");
                assertEquals(4, past.writeTo(database, Moment.after(4), ProgressListener.NONE));
                try (StoredNode other = StoredNode.open(elsewhere)) {
                    assertEquals(2, other.materializer.tree().list(0).size());
                }
                try (PastState then = past.at(Moment.after(4), ProgressListener.NONE)) {
                    assertEquals(2, then.list("").size());
                }
            }
        }
    }

    @Test
    void shouldBeginTheHistoryAnewWhenTheOldOneIsDamaged() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            Path old = DamagedFiles.segments(dataDir).get(0);
            DamagedFiles.flip(old, DamagedFiles.entries(old).get(5).at() + 40);
            // when
            assertTrue(retention(node).drop());
            // then
            assertEquals(node.materializer.flushedIndex(), base().appliedIndex());
        }
    }

    @Test
    void shouldNotReportDamageOfABaseThatWasGivenUp() throws Exception {
        try (Logged logged = Logged.by(Retention.class);
                StoredNode node = StoredNode.open(dataDir)) {
            node.write("a", 900);
            node.materializer.flush();
            Files.delete(node.data().base());

            assertTrue(retention(node).drop());

            assertEquals(List.of(), logged.warnings());
            assertEquals(node.lastIndex(), base().appliedIndex());
        }
    }

    @Test
    void shouldAgeTheHistoryOnlyWhileItRuns() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("a", 300);
            node.materializer.flush();
            Retention retention = retention(node, new History(Duration.ofDays(30), 1 << 30));
            pass(Duration.ofDays(1));
            // when
            wallMillis.addAndGet(Duration.ofDays(365).toMillis());
            boolean isDroppedAtOnce = retention.drop();
            pass(Duration.ofDays(1));
            boolean isDroppedSoon = retention.drop();
            pass(Duration.ofDays(32));
            // then
            assertFalse(isDroppedAtOnce);
            assertFalse(isDroppedSoon);
            assertTrue(retention.drop());
        }
    }

    private void pass(Duration time) {
        nanoTime.addAndGet(time.toNanos());
        wallMillis.addAndGet(time.toMillis());
    }

    @Test
    void shouldDropByAgeOnceEnoughHasComeTogether() {
        // given
        History day = new History(Duration.ofHours(32), 1 << 30);
        JournalStat journal = hourly(48);
        // when
        long keepNothingOld = day.firstIndexToKeep(journal, runOf(32), ALL);
        long keepWithinSlack = day.firstIndexToKeep(journal, runOf(33), ALL);
        long drop = day.firstIndexToKeep(journal, runOf(40), ALL);
        // then
        assertEquals(0, keepNothingOld);
        assertEquals(0, keepWithinSlack);
        assertEquals(800, drop);
    }

    @Test
    void shouldDropBySizeWithSomeRoomForMore() {
        // given
        JournalStat journal = hourly(48);
        History small = new History(Duration.ofDays(30), 32 << 20);
        History large = new History(Duration.ofDays(30), 52 << 20);
        // when
        long kept = small.firstIndexToKeep(journal, runOf(48), ALL);
        // then
        assertEquals(2200, kept);
        assertEquals(0, large.firstIndexToKeep(journal, runOf(48), ALL));
    }

    @Test
    void shouldDropBeforeTheLimitIsReached() {
        // given
        History full = new History(Duration.ofDays(30), 48 << 20);
        // then
        assertEquals(900, full.firstIndexToKeep(hourly(48), runOf(48), ALL));
    }

    @Test
    @NeedsRoot
    void shouldKeepTheViewWhileRootHasRoomInTheBlocksReservedForIt() throws Exception {
        Path disk = Files.createDirectory(dataDir.resolve("disk"));
        String mount =
                "truncate -s 128M $0.image && mkfs.ext4 -q -m 40 $0.image && mount -o loop $0.image $0";
        Prerequisites.require(
                run("sh", "-c", mount, disk.toString()), "mkfs.ext4 and loop devices");
        try (StoredNode node = StoredNode.open(disk)) {
            // given
            node.write("a", 900);
            node.materializer.flush();
            History large = new History(Duration.ofDays(30), 1 << 30);
            Retention retention = retention(node, large, disk, index -> index);
            Path view = node.data().view();
            Files.createDirectories(view.getParent());
            Files.write(view, new byte[1]);
            // when
            long shown = Files.getFileStore(disk).getUsableSpace();
            assertTrue(run("fallocate", "-l", shown + "", disk + "/backup"));
            // then
            assertEquals(0, Files.getFileStore(disk).getUsableSpace());
            retention.drop();
            assertTrue(Files.exists(view));
            // and when root has no room either
            long left = DiskSpace.freeBytes(disk) - (6 << 20);
            assertTrue(run("fallocate", "-l", left + "", disk + "/more"));
            assertFalse(retention.drop());
            assertFalse(Files.exists(view));
        } finally {
            run("umount", "-l", disk.toString());
        }
    }

    @Test
    @NeedsRoot
    void shouldFreeAFullDiskWithoutTheHelpOfThoseWhoHaveTheHistoryOpen() throws Exception {
        try (SmallDisk small = SmallDisk.tmpfs(dataDir, 48);
                StoredNode node = StoredNode.open(small.path())) {
            Path disk = small.path();
            // given
            for (int i = 0; i < 20; i++) {
                node.write("large", Integer.toString(i % 10).repeat(500_000));
            }
            node.materializer.flush();
            Path view = node.data().view();
            Files.createDirectories(view.getParent());
            Files.write(view, new byte[12 << 20]);
            Retention retention =
                    retention(node, new History(Duration.ofDays(1), 1 << 30), disk, index -> index);
            List<FileChannel> open = new ArrayList<>(List.of(FileChannel.open(view)));
            for (Path segment : DamagedFiles.segments(disk)) {
                open.add(FileChannel.open(segment));
            }
            try (ReadOnlyJournal reader = ReadOnlyJournal.open(node.data().journal());
                    JournalReader ofDaemon = node.journal.reader(1)) {
                // when
                fill(disk.resolve("others"));
                retention.drop();
                // then the view is enough
                assertEquals(0, open.getFirst().size());
                assertEquals(1, reader.firstIndex());
                // and when nothing is free, not even for the database or a new base
                node.write("small", "the base lacks this");
                Files.delete(node.data().journal().resolve(".queue/reserve"));
                fill(disk.resolve("more"));
                node.journal.setSpaceCheck(() -> dropUnchecked(retention));
                node.write("large", "n".repeat(500_000));
                // then
                assertTrue(node.journal.firstIndex() > 1);
                assertEquals(node.journal.firstIndex() - 1, base(disk).appliedIndex());
                assertThrows(JournalException.class, ofDaemon::next);
            } finally {
                for (FileChannel file : open) {
                    file.close();
                }
            }
        }
    }

    private static void fill(Path file) throws IOException {
        Files.write(file, new byte[(int) DiskSpace.freeBytes(file.getParent())]);
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    @Test
    void shouldBeginTheHistoryAnewWhenTheJournalGrowsFasterThanItCanBeMovedOn() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given: a journal that was below its limit, and is far above it now
            Retention retention = retention(node);
            retention.drop();
            node.write("a", 3_000);
            node.materializer.flush();
            long flushed = node.materializer.flushedIndex();
            // when
            assertTrue(retention.drop());
            // then
            assertEquals(flushed, base().appliedIndex());
            assertTrue(node.journal.firstIndex() > 1);
            assertTrue(node.journal.firstIndex() <= flushed + 1);
        }
    }

    @Test
    void shouldHoldTheLimitByItselfWhileMuchIsWritten() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir);
                Retention retention = retention(node)) {
            // given
            retention.start();
            // when
            for (int i = 0; i < 12; i++) {
                node.write("a" + i, 400);
                node.materializer.flush();
                // then: each segment that is begun has it look again, with no time between
                awaitBelowLimit();
            }
        }
    }

    @Test
    void shouldKeepUpAnIndexOfTheHistory() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir);
                Retention retention = retention(node, new History(Duration.ofDays(1), 1 << 30))) {
            // given
            node.write("a", 8_200);
            // when
            retention.start();
            // then
            Path index = HistoryIndex.in(dataDir.resolve("journal"));
            long deadline = System.nanoTime() + Duration.ofMinutes(10).toNanos();
            while (indexedTo(index) == 0) {
                assertTrue(System.nanoTime() < deadline, "there is no index");
                Thread.onSpinWait();
            }
            long last = indexedTo(index);
            assertTrue(last >= 16 << 10, () -> "up to entry " + last);
        }
    }

    /** The last entry in the index, which the names of its files tell; 0 if there is none. */
    private static long indexedTo(Path index) throws IOException {
        if (!Files.isDirectory(index)) {
            return 0;
        }
        try (Stream<Path> files = Files.list(index)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".steps"))
                    .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('.'))))
                    .max()
                    .orElse(0);
        }
    }

    // By the number of files, as a reader of the journal would keep its segment from being dropped.
    private void awaitBelowLimit() throws Exception {
        History history = StoredNode.SETTINGS.history();
        long closedMax = history.bytes() / history.segmentBytes() + 2;
        long deadline = System.nanoTime() + Duration.ofMinutes(10).toNanos();
        while (DamagedFiles.segments(dataDir).size() - 1 > closedMax) {
            assertTrue(System.nanoTime() < deadline, "the journal stays above its limit");
            Thread.onSpinWait();
        }
    }

    @Test
    void shouldRefuseAHistoryThatIsTooSmall() {
        assertThrows(
                IllegalArgumentException.class, () -> new History(Duration.ofSeconds(59), 1 << 20));
        assertThrows(
                IllegalArgumentException.class, () -> new History(Duration.ofDays(1), 1 << 19));
    }

    /** Segments of 100 entries and 1 MiB, begun at each full hour since 1970. */
    private static JournalStat hourly(int count) {
        List<SegmentStat> segments =
                java.util.stream.IntStream.range(0, count)
                        .mapToObj(i -> new SegmentStat(NO_FILE, 100L * i, hours(i), 1 << 20))
                        .toList();
        return new JournalStat(NO_FILE, segments, 0, 100L * count - 1);
    }

    /** A node that has run since 1970. */
    private static History.Run runOf(int hours) {
        return new History.Run(0, hours(hours));
    }

    private static long hours(int count) {
        return Duration.ofHours(count).toMillis();
    }

    private DatabasePosition base() throws IOException {
        return base(dataDir);
    }

    private static DatabasePosition base(Path directory) throws IOException {
        return DatabasePosition.of(directory.resolve("base.db")).orElseThrow();
    }

    private Retention retention(StoredNode node) {
        return retention(node, StoredNode.SETTINGS.history());
    }

    private Retention retention(StoredNode node, History history) {
        return retention(node, history, index -> index);
    }

    private Retention retention(StoredNode node, History history, LongUnaryOperator neededFrom) {
        return retention(node, history, dataDir, neededFrom);
    }

    private Retention retention(
            StoredNode node, History history, Path directory, LongUnaryOperator neededFrom) {
        return new Retention(
                history,
                node.journal,
                node.materializer,
                node.archive,
                new DataDirectory(directory),
                () -> Instant.ofEpochMilli(wallMillis.get()),
                nanoTime::get,
                new JournalPeers(neededFrom, index -> true));
    }
}
