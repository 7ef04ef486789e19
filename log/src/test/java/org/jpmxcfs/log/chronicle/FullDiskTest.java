package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsRoot
@Tag("slow")
class FullDiskTest {
    @TempDir Path temp;

    private final ManualClock clock = new ManualClock();
    private Path disk;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectory(temp.resolve("disk"));
        boolean mounted = run("mount", "-t", "tmpfs", "-o", "size=12m", "tmpfs", disk.toString());
        Prerequisites.require(mounted, "the right to mount");
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "-l", disk.toString());
    }

    @Test
    void shouldRefuseWhatDoesNotFitAndGoOnWhenThereIsSpace() throws Exception {
        Path ballast = disk.resolve("ballast");
        List<Entry> entries = new ArrayList<>();
        try (ChronicleJournal journal = open()) {
            for (int round = 0; round < 3; round++) {
                // given
                fill(ballast);
                // when
                appendUntilFull(journal, entries);
                appendUntilFull(journal, entries);
                // then
                assertEquals(entries.size(), journal.lastIndex());
                assertEquals(entries, Samples.readAll(journal.reader(1)));
                Files.delete(ballast);
                entries.addAll(Samples.append(journal, 100));
            }
        }
        try (ChronicleJournal journal = open()) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldServeReadsUntilThereIsSpaceToCopyTheSegmentOfAFailedWriter() throws Exception {
        // given
        List<Entry> entries = new ArrayList<>();
        Path directory;
        try (ChronicleJournal journal = open()) {
            directory = journal.config().directory();
            for (int i = 0; i < 30; i++) {
                entries.addAll(Samples.appendFile(journal, 100_000));
            }
        }
        JournalDirectory.markFailed(directory);
        FileIdentity failed = FileIdentity.of(JournalDirectory.list(directory).get(0));
        fill(disk.resolve("ballast"));

        // when
        try (ChronicleJournal journal = open()) {
            // then
            assertEquals(entries, Samples.readAll(journal.reader(1)));
            assertFull(() -> Samples.append(journal, 1));
            assertTrue(failed.isInPlace());
            Files.delete(disk.resolve("ballast"));
            entries.addAll(Samples.append(journal, 3));
            assertFalse(failed.isInPlace());
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldNameTheSpaceForACopyAndWriteNoneOfItUntilItFits() throws Exception {
        // given
        Path directory;
        try (ChronicleJournal journal = open()) {
            directory = journal.config().directory();
            Samples.appendWholeFiles(journal, 7);
        }
        JournalDirectory.markFailed(directory);
        Path queue = directory.resolve(JournalDirectory.QUEUE);
        Files.setLastModifiedTime(queue, FileTime.fromMillis(0));
        long segmentBytes = Files.size(JournalDirectory.list(directory).get(0));
        List<Long> needs = new ArrayList<>();

        try (ChronicleJournal journal = open()) {
            journal.setSpaceCheck(() -> needs.add(journal.refusedBytes()));

            // when
            assertFull(() -> Samples.append(journal, 1));
            assertFull(() -> journal.truncateFrom(7));

            // then
            String reason = journal.syncStatus().failure().orElseThrow();
            assertTrue(reason.contains("needs 9 MiB of free space to copy"), reason);
            assertEquals(4, needs.stream().filter(bytes -> bytes > segmentBytes).count());
            assertEquals(0, Files.getLastModifiedTime(queue).toMillis(), "no copy was begun");
        }
    }

    @Test
    void shouldOpenOnAReadOnlyDiskAndAppendOnceItIsWritable() throws Exception {
        // given
        List<Entry> entries;
        try (ChronicleJournal journal = open()) {
            entries = Samples.append(journal, 10);
        }
        assertTrue(run("mount", "-o", "remount,ro", disk.toString()));

        // when
        try (ChronicleJournal journal = open()) {
            // then
            assertEquals(entries, Samples.readAll(journal.reader(1)));
            JournalException refusal =
                    assertThrows(JournalException.class, () -> Samples.append(journal, 1));
            assertEquals(JournalException.Reason.UNAVAILABLE, refusal.reason());
            assertTrue(run("mount", "-o", "remount,rw", disk.toString()));
            clock.advance(1_000);
            entries.addAll(Samples.append(journal, 3));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldTakeWhatFitsOfABatchAndLeaveNothingOfTheRest() throws Exception {
        // given
        Mutation write = new Mutation.Write(Location.of("file"), 0, new byte[10_000]);
        List<Entry> batch =
                LongStream.rangeClosed(1, 1_000)
                        .mapToObj(index -> new Entry(index, 0, 0, 0, 0, write))
                        .toList();
        Path room = Files.write(disk.resolve("room"), new byte[100_000]);
        try (ChronicleJournal journal = open()) {
            fill(disk.resolve("ballast"));
            Files.delete(room);

            // when
            assertFull(() -> {
                while (true) {
                    journal.appendBatch(batch.subList((int) journal.lastIndex(), 1_000), 0);
                }
            });

            // then
            int count = (int) journal.lastIndex();
            assertTrue(count >= 9, count + " entries");
            assertEquals(count, ChronicleJournal.summarize(journal.config()).lastIndex());
            Files.delete(disk.resolve("ballast"));
            List<Entry> entries = new ArrayList<>(batch.subList(0, count));
            entries.addAll(Samples.append(journal, 3));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldGoOnForSomeThousandSmallEntriesOnAFullDisk() throws Exception {
        // given
        assertTrue(run("mount", "-o", "remount,size=24m", disk.toString()));
        try (ChronicleJournal journal = open()) {
            List<Entry> entries = Samples.append(journal, 10);
            fill(disk.resolve("ballast"));
            // when
            entries.addAll(Samples.append(journal, 3_000));
            // then
            appendUntilFull(journal, entries);
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    @Tag("mapped")
    void shouldStayInItsSegmentWhenThereIsNoSpaceForANewOne() throws Exception {
        List<Entry> entries = new ArrayList<>();
        try (ChronicleJournal journal = open()) {
            // given
            entries.addAll(Samples.append(journal, 10));
            fill(disk.resolve("ballast"));
            // when
            clock.advance(7_200_000);
            entries.addAll(Samples.append(journal, 10));
            // then
            assertEquals(1, journal.stat().segments().size());
            Files.delete(disk.resolve("ballast"));
            entries.addAll(Samples.append(journal, 10));
            assertEquals(2, journal.stat().segments().size());
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldOpenOnAFullDiskAndAppendOnceThereIsSpace() throws Exception {
        List<Entry> entries;
        try (ChronicleJournal journal = open()) {
            entries = Samples.append(journal, 10);
        }
        // given: nothing is set aside
        ChronicleJournal.releaseReserve(disk.resolve("journal"));
        fill(disk.resolve("ballast"));
        // when
        try (ChronicleJournal journal = open()) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
            appendUntilFull(journal, entries);
            assertFull(() -> journal.saveBallot(new Ballot(1, 1)));
            Files.delete(disk.resolve("ballast"));
            // then
            entries.addAll(Samples.append(journal, 10));
            journal.saveBallot(new Ballot(1, 1));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldKeepSpaceForItsNextStartOnAFullDisk() throws Exception {
        // given
        assertTrue(run("mount", "-o", "remount,size=24m", disk.toString()));
        open().close();
        fill(disk.resolve("ballast"));
        open().close();
        fill(disk.resolve("more-ballast"));
        // when
        ChronicleJournal.releaseReserve(disk.resolve("journal"));
        // then
        Files.write(disk.resolve("written-by-a-start"), new byte[400_000]);
    }

    @Test
    void shouldTakeWholeFilesUntilTheDiskIsFull() throws Exception {
        try (ChronicleJournal journal = open()) {
            // given
            List<Entry> entries = new ArrayList<>();
            // when
            assertFull(() -> {
                while (true) {
                    entries.addAll(Samples.appendWholeFiles(journal, 1));
                }
            });
            // then
            assertTrue(entries.size() >= 8, entries.size() + " fitted");
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldGoOnAfterThereWasNoSpaceForTheNameOfASegment() throws Exception {
        assertTrue(run("mount", "-o", "remount,nr_inodes=20", disk.toString()));
        List<Entry> entries;
        try (ChronicleJournal journal = open()) {
            // given: tmpfs counts each name, and has one left for the file but none for its link
            entries = Samples.append(journal, 10);
            assertThrows(
                    IOException.class,
                    () -> {
                        for (int i = 0; i < 20; i++) {
                            Files.createFile(disk.resolve("name" + i));
                        }
                    });
            Files.delete(disk.resolve("name0"));
            // when
            journal.endSegment();
            assertFull(() -> Samples.append(journal, 1));
            freeName("name1");
            // then
            entries.addAll(Samples.append(journal, 10));
        }
        freeName("name2");
        try (ChronicleJournal journal = open()) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldLeaveNoPartOfARecordInAPlainFile() throws Exception {
        Path file = disk.resolve("plain");
        ByteBuffer content = ByteBuffer.allocate(100_000);
        try (PlainAppender plain = new PlainAppender(file, JournalDirectory.ROLL_CYCLE)) {
            // given
            long start = plain.position();
            fill(disk.resolve("ballast"));
            // when
            assertThrows(IOException.class, () -> plain.append(content, content.capacity()));
            // then
            assertTrue(Files.size(file) > start, "a part was written");
            assertEquals(SegmentScan.End.TORN, SegmentScan.first(file).found().end());
            plain.appendEnd();
            assertEquals(JournalDirectory.closedBytes(start), Files.size(file));
            assertTrue(SegmentScan.looksClosed(file));
        }
    }

    @Test
    @Tag("mapped")
    void shouldReportTheErrorOfANativeCall() throws Exception {
        // given: a channel that cannot write, so that only fallocate(2) finds the disk full
        Path file = Files.createFile(disk.resolve("file"));
        try (FileChannel channel = FileChannel.open(file)) {
            // when
            IOException full =
                    assertThrows(
                            IOException.class,
                            () -> SegmentFile.allocate(file, channel, 0, 0, 1 << 30));
            // then
            assertTrue(SystemError.isDiskFull(full), full::toString);
        }
    }

    private static void appendUntilFull(ChronicleJournal journal, List<Entry> entries) {
        assertFull(() -> {
            while (true) {
                entries.addAll(Samples.append(journal, 1));
            }
        });
    }

    /** Something that a journal may refuse. */
    private interface Work {
        void run() throws JournalException;
    }

    private static void assertFull(Work work) {
        try {
            work.run();
        } catch (JournalException e) {
            assertEquals(JournalException.Reason.FULL, e.reason());
            return;
        }
        throw new AssertionError("was not refused");
    }

    private static void fill(Path ballast) throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        ballast, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocate(4096);
            while (true) {
                channel.write(block.clear());
            }
        } catch (IOException full) {
            assertTrue(SystemError.isDiskFull(full), full.toString());
        }
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    /** A deleted file also counts while it is mapped, and Chronicle unmaps in the background. */
    private void freeName(String name) throws IOException {
        BackgroundResourceReleaser.releasePendingResources();
        Files.delete(disk.resolve(name));
    }

    private ChronicleJournal open() throws JournalException {
        return ChronicleJournal.open(TestConfig.of(disk.resolve("journal"), "boot-1"), clock);
    }
}
