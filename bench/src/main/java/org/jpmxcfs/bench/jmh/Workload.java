package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;

/** What the benchmarks write: configurations of guests. */
final class Workload {
    static final int FILES = 1_000;

    /**
     * Old segments are dropped this often. Without that a journal would grow by a gigabyte a
     * second.
     */
    static final int ENTRIES_BETWEEN_DROPS = 1 << 16;

    private static final long TIME_MILLIS = 1_700_000_000_000L;
    private static final long SEED = 20_251_122;

    private Workload() {}

    static ChronicleJournal journal(Scratch scratch) throws IOException {
        return ChronicleJournal.open(
                JournalConfig.of(scratch.directory().resolve("journal"), "bench"),
                Clock.systemUTC());
    }

    /** Drops old segments, and returns their size. */
    static long dropBefore(ChronicleJournal journal, long index) throws IOException {
        long bytesBefore = journal.stat().diskBytes();
        journal.dropBefore(index);
        return bytesBefore - journal.stat().diskBytes();
    }

    static Entry entry(long index, Mutation mutation) {
        return new Entry(index, 0, 0, 0, TIME_MILLIS, mutation);
    }

    static Location guest(int number) {
        return Location.of("nodes/bench/qemu-server/" + (100 + number) + ".conf");
    }

    /** Makes the files of all guests. */
    static List<Mutation> setUp() {
        List<Mutation> mutations = new ArrayList<>();
        for (String directory : List.of("nodes", "nodes/bench", "nodes/bench/qemu-server")) {
            mutations.add(new Mutation.MakeDirectory(Location.of(directory)));
        }
        for (int i = 0; i < FILES; i++) {
            mutations.add(new Mutation.Create(guest(i)));
        }
        return mutations;
    }

    /** A write to each of them. */
    static Mutation.Write[] overwrites(int payloadBytes) {
        byte[] content = new byte[payloadBytes];
        new Random(SEED).nextBytes(content);
        return IntStream.range(0, FILES)
                .mapToObj(i -> new Mutation.Write(guest(i), 0, content))
                .toArray(Mutation.Write[]::new);
    }
}
