package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.fuse.cluster.ordering.ReplaceableSequencer;
import org.jpmxcfs.fuse.http.metrics.NodeMetrics;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.local.LocalSequencer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * The whole path of a write below the mount: encode, append, apply, with the write-behind at work.
 */
public class SubmitBenchmark extends WritePath {
    @Param({"off", "on"})
    public String metrics;

    private Mutation.Write[] writes;
    private Scratch scratch;
    private ChronicleJournal journal;
    private Materializer materializer;
    private Sequencer sequencer;
    private int next;
    private long droppedBytes;

    @Setup
    public void setUp() throws IOException {
        writes = Workload.overwrites(payloadBytes);
        scratch = Scratch.make("submit");
        SqliteStore store = SqliteStore.open(scratch.directory().resolve("config.db"));
        journal = Workload.journal(scratch);
        materializer =
                Materializer.open(
                        store,
                        journal,
                        journal.id(),
                        journal.lastIndex(),
                        MaterializerConfig.DEFAULT,
                        System::nanoTime);
        sequencer =
                new LocalSequencer(
                        journal, materializer::apply, Durability.BATCH, request -> request);
        if (metrics.equals("on")) {
            ReplaceableSequencer counted = new ReplaceableSequencer(sequencer);
            counted.onSubmit(new NodeMetrics("bench", "", materializer)::count);
            sequencer = counted;
        }
        for (Mutation mutation : Workload.setUp()) {
            sequencer.submit(mutation);
        }
    }

    @TearDown
    public void tearDown() throws IOException {
        sequencer.close();
        materializer.close();
        journal.close();
        scratch.close();
    }

    @Benchmark
    public Outcome submit() throws IOException {
        next++;
        if (next % Workload.ENTRIES_BETWEEN_DROPS == 0) {
            droppedBytes += Workload.dropBefore(journal, materializer.flushedIndex());
        }
        return sequencer.submit(writes[next % writes.length]);
    }

    @Override
    Counts counts() throws IOException {
        return new Counts(next)
                .add(journal)
                .add(Cost.JOURNAL_BYTES, droppedBytes)
                .add(materializer.store());
    }
}
