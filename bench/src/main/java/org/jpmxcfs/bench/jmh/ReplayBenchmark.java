package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Going back in a journal, each time in a process that has done nothing before, as a command does:
 * the time for all entries. A third of them each make a file, write 512 bytes and rename it over a
 * guest's configuration.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
@Fork(5)
public class ReplayBenchmark extends CountedBenchmark {
    /** How many entries the journal holds. */
    @Param({"100000", "1000000"})
    private int entries;

    private Scratch scratch;
    private long readCount;

    @Setup
    public void setUp() throws IOException {
        scratch = Scratch.make("replay");
        try (ChronicleJournal journal = Workload.journal(scratch)) {
            for (Mutation mutation : Workload.setUp()) {
                append(journal, mutation);
            }
            byte[] content = Workload.overwrites(512)[0].data();
            for (int i = 0; journal.lastIndex() < entries; i++) {
                Location at = Workload.guest(i % Workload.FILES);
                Location unfinished = Location.of(at.path() + ".tmp.77");
                append(journal, new Mutation.Create(unfinished));
                append(journal, new Mutation.Write(unfinished, 0, content));
                append(journal, new Mutation.Rename(unfinished, at));
            }
        }
    }

    private static void append(ChronicleJournal journal, Mutation mutation) throws IOException {
        journal.append(Workload.entry(journal.lastIndex() + 1, mutation));
    }

    @TearDown
    public void tearDown() throws IOException {
        scratch.close();
    }

    /** The newest state, in memory. */
    @Benchmark
    public long replay() throws IOException {
        try (ReadOnlyJournal journal = open();
                Timeline past = past(journal);
                Replayer walk = past.at(past.lastIndex(), ProgressListener.NONE)) {
            return walk.tree().checksum();
        }
    }

    /** All that happened to one file. */
    @Benchmark
    public List<PathChange> history() throws IOException {
        try (ReadOnlyJournal journal = open();
                Timeline past = past(journal);
                LiveHistory history =
                        LiveHistory.open(past, past.lastIndex(), ProgressListener.NONE)) {
            return history.changesOf(Workload.guest(0).path(), Long.MAX_VALUE, Integer.MAX_VALUE);
        }
    }

    private ReadOnlyJournal open() throws IOException {
        readCount += entries;
        return ReadOnlyJournal.open(scratch.directory().resolve("journal"));
    }

    private Timeline past(ReadOnlyJournal journal) throws IOException {
        return Timeline.open(
                journal.snapshot(), journal.id(), scratch.directory().resolve("base.db"), null);
    }

    @Override
    Counts counts() {
        return new Counts(readCount);
    }
}
