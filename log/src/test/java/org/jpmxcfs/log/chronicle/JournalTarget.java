package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.RandomEntries;
import org.jpmxcfs.log.util.FileTree;

/**
 * The records of a journal. An input is its segments, each up to its closing mark. They are checked
 * as by a start, repaired if they are damaged, and read.
 */
public final class JournalTarget implements FuzzTarget {
    private static final int SEGMENTS_MAX = 4;
    private static final int ENTRIES = 2; // in a segment of a seed
    private static final int SEEDS = 20;

    private final JournalConfig config;
    private final RecordCodec codec = new RecordCodec();
    private final ByteBuffer frame = littleEndian(new byte[RecordCodec.RECORD_BYTES_MAX]);

    public JournalTarget(Path scratch) {
        config = JournalConfig.of(scratch.resolve("journal"), "boot");
    }

    /** Journals of two segments, with records of each kind. */
    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomEntries entries = new RandomEntries(new SplittableRandom(seed));
            byte[] bytes = new byte[16 << 10];
            ByteBuffer journal = littleEndian(bytes);
            putSegment(1, entries, journal);
            putSegment(2, entries, journal);
            seeds.add(Arrays.copyOf(bytes, journal.position()));
        }
        return seeds;
    }

    private void putSegment(long number, RandomEntries entries, ByteBuffer journal) {
        long last = number * ENTRIES;
        long first = last - ENTRIES + 1;
        SegmentStart.Boot boot = new SegmentStart.Boot("boot", Doubt.NONE);
        SegmentStart start =
                new SegmentStart(new UUID(1, 2), number, first, false, 0, 0, Ballot.NONE, 0, boot);
        put(to -> codec.encodeStart(start, to), journal);
        for (long index = first; index <= last; index++) {
            Entry entry = entries.entry(index);
            put(to -> codec.encodeEntry(entry, to), journal);
        }
        put(to -> codec.encodeBallot(new Ballot(number, 1), last, to), journal);
        put(to -> codec.encodeCommitted(last, last, to), journal);
        put(to -> codec.encodeStopped(last, to), journal);
        journal.putInt(SegmentScan.CLOSE);
    }

    private void put(ToIntFunction<ByteBuffer> record, ByteBuffer journal) {
        int length = record.applyAsInt(frame);
        journal.putInt(length).put(frame).position((journal.position() + 3) & ~3);
    }

    @Override
    public boolean accepts(byte[] input) throws IOException, MalformedException {
        write(input);
        JournalSummary found;
        try {
            found = ChronicleJournal.summarize(config);
        } catch (JournalException refused) {
            assertEquals(JournalException.Reason.FOREIGN, refused.reason());
            return false;
        }
        if (found.damage().isEmpty()) {
            return readAll(found);
        }
        assertFalse(found.damage().get().sentence().isEmpty());
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(config.directory());
                JournalReader reader = journal.snapshot().reader(journal.firstIndex())) {
            Samples.readAll(reader);
        } catch (JournalException refused) {
            // Readers go as far as they can.
        }
        FirstGap.cut(config, InstantSource.system());
        JournalSummary repaired = ChronicleJournal.summarize(config);
        assertEquals(Optional.empty(), repaired.damage());
        readAll(repaired);
        return false;
    }

    /** A journal without damage gives each entry. Returns whether there is a journal. */
    private boolean readAll(JournalSummary found) throws JournalException, MalformedException {
        if (found.journal().isEmpty()) {
            return false;
        }
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(config.directory());
                JournalReader reader = journal.snapshot().reader(found.firstIndex())) {
            assertEquals(found.lastIndex(), journal.lastIndex());
            long index = found.firstIndex() - 1;
            for (Entry entry : Samples.readAll(reader)) {
                assertEquals(++index, entry.index());
                codec.encodeEntry(entry, frame);
                assertEquals(entry, RecordCodec.decodeEntry(frame));
            }
            assertEquals(found.lastIndex(), index);
        }
        return true;
    }

    private void write(byte[] input) throws IOException {
        FileTree.delete(config.directory());
        Files.createDirectory(config.directory());
        int from = 0;
        for (int cycle = 1; cycle <= SEGMENTS_MAX && from < input.length; cycle++) {
            int end = sealSegment(littleEndian(input), from);
            Path file = JournalDirectory.fileOf(config.directory(), cycle);
            Files.write(file, Arrays.copyOfRange(input, from, end));
            from = end;
        }
    }

    /** Corrects the length and the checksum in each record. Returns where the segment ends. */
    private static int sealSegment(ByteBuffer input, int from) {
        for (int at = from; at + Integer.BYTES <= input.limit(); ) {
            int word = input.getInt(at);
            int length = SegmentScan.lengthOf(word);
            at += Integer.BYTES;
            if (word == SegmentScan.CLOSE) {
                return at;
            }
            if (length >= RecordCodec.HEADER_BYTES && length <= input.limit() - at) {
                CRC32C crc = new CRC32C();
                input.putInt(at + RecordCodec.LENGTH_AT, length);
                crc.update(input.slice(at + RecordCodec.LENGTH_AT, length - RecordCodec.LENGTH_AT));
                input.putInt(at + RecordCodec.CRC_AT, (int) crc.getValue());
            }
            at += (length + 3) & ~3;
        }
        return input.limit();
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
