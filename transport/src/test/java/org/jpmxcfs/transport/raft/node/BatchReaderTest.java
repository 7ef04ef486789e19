package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BatchReaderTest {
    private static final int ENTRIES = 100;
    private static final int UNLIMITED = Integer.MAX_VALUE;

    @TempDir private Path directory;
    private ChronicleJournal journal;
    private BatchReader batches;

    @BeforeEach
    void fill() throws IOException {
        journal =
                ChronicleJournal.open(JournalConfig.of(directory, "boot"), InstantSource.system());
        for (long index = 1; index <= ENTRIES; index++) {
            journal.append(entry(index));
        }
        batches = new BatchReader(journal);
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    @Test
    void shouldContinueTwoTransfersWhicheverLimitEndsTheirBatches() {
        List<Entry> byCount = new ArrayList<>();
        List<Entry> bySize = new ArrayList<>();

        for (int round = 0; round < ENTRIES / 2; round++) {
            byCount.addAll(batches.read(byCount.size() + 1, UNLIMITED, 7));
            bySize.addAll(batches.read(bySize.size() + 1, 400, UNLIMITED));
        }

        assertEquals(entries(1, ENTRIES), byCount);
        assertEquals(entries(1, ENTRIES), bySize);
    }

    @Test
    void shouldReadUpToADamagedEntryAndThenNameItsFile() throws IOException {
        Path segment = flipBitOf(40);

        assertEquals(entries(1, 39), batches.read(1, UNLIMITED, UNLIMITED));
        assertEquals(List.of(), batches.read(40, UNLIMITED, UNLIMITED));

        String warning = batches.damage().orElseThrow();
        assertTrue(warning.contains(segment.toString()), warning);
        assertEquals(entries(41, ENTRIES), batches.read(41, UNLIMITED, UNLIMITED));
    }

    @Test
    void shouldEndTheWarningWhenTheDamagedEntryIsDeleted() throws IOException {
        flipBitOf(40);
        assertEquals(List.of(), batches.read(40, UNLIMITED, UNLIMITED));

        journal.restartAt(ENTRIES + 1);

        assertEquals(Optional.empty(), batches.damage());
    }

    @Test
    void shouldTakeAMissingSegmentForDamage() throws IOException {
        journal.restartAt(ENTRIES + 1);

        assertEquals(List.of(), batches.read(1, UNLIMITED, UNLIMITED));
    }

    private Path flipBitOf(long index) throws IOException {
        Path segment;
        try (Stream<Path> files = Files.list(directory)) {
            segment =
                    files.filter(file -> file.toString().endsWith(".cq4"))
                            .findFirst()
                            .orElseThrow();
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            byte[] start = new byte[(int) Math.min(file.length(), 1 << 20)];
            file.readFully(start);
            int offset = new String(start, StandardCharsets.ISO_8859_1).indexOf(nameOf(index));
            file.seek(offset);
            file.write(start[offset] ^ 1);
        }
        return segment;
    }

    private static List<Entry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last).mapToObj(BatchReaderTest::entry).toList();
    }

    private static Entry entry(long index) {
        return new Entry(index, 1, 1, index, 0, TestCluster.create(nameOf(index)));
    }

    private static String nameOf(long index) {
        return "file-" + index + ".cfg";
    }
}
