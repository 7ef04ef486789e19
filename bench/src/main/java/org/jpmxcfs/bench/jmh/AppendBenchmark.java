package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Mutation;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Appending a write to the journal, which the background sync follows at its own pace. */
public class AppendBenchmark extends WritePath {
    private Scratch scratch;
    private ChronicleJournal journal;
    private Mutation.Write write;
    private long droppedBytes;

    @Setup
    public void setUp() throws IOException {
        scratch = Scratch.make("append");
        journal = Workload.journal(scratch);
        write = Workload.overwrites(payloadBytes)[0];
    }

    @TearDown
    public void tearDown() throws IOException {
        journal.close();
        scratch.close();
    }

    @Benchmark
    public void append() throws IOException {
        long index = journal.lastIndex() + 1;
        journal.append(Workload.entry(index, write));
        if (index % Workload.ENTRIES_BETWEEN_DROPS == 0) {
            droppedBytes += Workload.dropBefore(journal, index);
        }
    }

    @Override
    Counts counts() throws IOException {
        return new Counts(journal.lastIndex()).add(journal).add(Cost.JOURNAL_BYTES, droppedBytes);
    }
}
