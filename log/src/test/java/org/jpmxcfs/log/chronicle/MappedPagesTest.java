package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.MappedBytes;
import net.openhft.chronicle.core.OS;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.DiskSpace;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedPagesTest {
    private static final int PAGE_BYTES = OS.pageSize();
    private static final int PAGES = 16;
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int RELEASED_BYTES = 16 << 20;
    private static final int RECORD_BYTES = 16 << 10; // a larger one is written by a system call

    @TempDir Path directory;

    private final MappedPages pages = new MappedPages();
    private Path file;
    private MappedByteBuffer memory;

    @BeforeEach
    void mapPagesThatAreSynced() throws IOException {
        file = directory.resolve("segment");
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            for (int page = 0; page < PAGES; page++) {
                // Of all at once the kernel may make one large page.
                channel.write(ByteBuffer.allocate(PAGE_BYTES));
            }
            channel.force(true);
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, PAGES * PAGE_BYTES);
        }
    }

    @Test
    void shouldLeaveTheTimeOfTheFileWhenAPageIsFilledThatIsReady() throws IOException {
        Assumptions.assumeTrue(isNewTime(15), "this file system or kernel keeps no such times");

        // given a window that filled two pages and a bit, and the first record of the next
        pages.synced(100, 2 * PAGE_BYTES + 100);
        long address = Bytes.wrapForRead(memory).addressForRead(0);
        pages.prepare(200, address + 200, PAGES * PAGE_BYTES);

        // then
        assertFalse(isNewTime(0));
        assertFalse(isNewTime(1));
        assertFalse(isNewTime(3));
        assertTrue(isNewTime(4), "more than was needed is ready");

        // and when a record ends behind them
        pages.prepare(5 * PAGE_BYTES, address + 5 * PAGE_BYTES, 7 * PAGE_BYTES);
        assertFalse(isNewTime(6));
        assertTrue(isNewTime(7), "what may not be touched is ready");
    }

    /** Whether a store into a page gives the file a new time, once the clock has moved on. */
    private boolean isNewTime(int page) throws IOException {
        FileTime before = Files.getLastModifiedTime(file);
        Path other = directory.resolve("clock");
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        do {
            Files.write(other, new byte[1]);
        } while (Files.getLastModifiedTime(other).compareTo(before) <= 0
                && System.nanoTime() < deadline);
        memory.put(page * PAGE_BYTES, (byte) 1);
        return !Files.getLastModifiedTime(file).equals(before);
    }

    @Test
    void shouldKeepNoPagesInMemoryThatAreFilled() throws IOException {
        // given
        File file = directory.resolve("released").toFile();
        try (MappedBytes mapped = MappedBytes.mappedBytes(file, CHUNK_BYTES)) {
            // when
            for (long position = 0; position < RELEASED_BYTES; position += Long.BYTES) {
                mapped.writeLong(position);
                pages.releaseFilled(mapped, mapped.writePosition());
            }
            // then: of each chunk at most what the next step would have released
            long kept = residentBytes(file.toPath());
            assertTrue(kept <= RELEASED_BYTES / 4 + (1 << 20), kept + " bytes are in memory");
            for (long position = 0; position < RELEASED_BYTES; position += Long.BYTES) {
                assertEquals(position, mapped.readLong(position));
            }
        }
    }

    @Test
    @Tag("mapped")
    void shouldReleaseTheFirstChunkOfASegmentThatStaysMapped() throws IOException {
        Assumptions.assumeFalse(
                DiskSpace.isCopyOnWrite(directory), "segments are not mapped on this file system");
        Path segments = directory.resolve("journal");
        Mutation write = new Mutation.Write(Location.of("a"), 0, new byte[RECORD_BYTES]);
        try (ChronicleJournal journal =
                ChronicleJournal.open(TestConfig.of(segments, "boot"), new ManualClock())) {
            // when
            for (int index = 1; index <= RELEASED_BYTES / RECORD_BYTES; index++) {
                journal.append(new Entry(index, 0, 0, 0, 0, write));
            }

            // then
            Path name = JournalDirectory.list(segments).get(0).getFileName();
            long kept = residentBytes(segments.resolve(JournalDirectory.QUEUE).resolve(name));
            assertTrue(kept > 0 && kept < 6 << 20, kept + " bytes are in memory");
        }
    }

    @Test
    @Tag("mapped")
    void shouldDisableReadaheadForEachChunkOfEachSegment() throws IOException {
        Assumptions.assumeFalse(
                DiskSpace.isCopyOnWrite(directory), "segments are not mapped on this file system");
        Path segments = directory.resolve("journal");
        JournalConfig config = TestConfig.of(segments, "boot");
        ManualClock clock = new ManualClock();
        Mutation mebibyte = new Mutation.Write(Location.of("a"), 0, new byte[1 << 20]);
        try (ChronicleJournal journal = ChronicleJournal.open(config, clock)) {
            // when a segment with one chunk is followed by one with two
            journal.append(new Entry(1, 0, 0, 0, 0, mebibyte));
            clock.advance(config.segmentMillis());
            for (int index = 2; index <= 12; index++) {
                journal.append(new Entry(index, 0, 0, 0, 0, mebibyte));
            }

            // then each writable mapping has the flag for random reads
            Path name = JournalDirectory.list(segments).get(1).getFileName();
            Path mapped = segments.resolve(JournalDirectory.QUEUE).resolve(name);
            List<String> writable =
                    fieldOfMappings(mapped, "VmFlags:").stream()
                            .filter(flags -> flags.contains(" wr "))
                            .toList();
            assertTrue(writable.size() >= 2, writable::toString);
            writable.forEach(flags -> assertTrue(flags.contains(" rr "), flags));
        }
    }

    /** What the kernel counts as memory of this process, of all mappings of a file. */
    private static long residentBytes(Path file) throws IOException {
        return fieldOfMappings(file, "Rss:").stream()
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
                .sum();
    }

    /** The line of a field in smaps, for each mapping of a file. */
    private static List<String> fieldOfMappings(Path file, String field) throws IOException {
        List<String> found = new ArrayList<>();
        boolean isFile = false;
        for (String line : Files.readAllLines(Path.of("/proc/self/smaps"))) {
            if (line.matches("[0-9a-f]+-[0-9a-f]+ .*")) {
                isFile = line.contains(file.toString());
            } else if (isFile && line.startsWith(field)) {
                found.add(line);
            }
        }
        return found;
    }
}
