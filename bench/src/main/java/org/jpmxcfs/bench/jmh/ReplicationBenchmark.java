package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.cluster.BenchCluster;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.transport.Sequencer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * A write on a follower of three Raft members, which share one process and use TLS. The costs are
 * those of all members together.
 *
 * <p>The members' clock slows down once there is a leader. Otherwise a busy machine would add
 * heartbeats, retries, elections and flushes to each write.
 */
public class ReplicationBenchmark extends WritePath {
    private static final int MEMBER_COUNT = 3;
    private static final int CLOCK_SLOWDOWN = 50;

    private Mutation.Write[] writes;
    private Scratch scratch;
    private BenchCluster cluster;
    private Sequencer follower;
    private long writeCount;
    private volatile long slowSinceNanos = Long.MAX_VALUE;

    @Setup
    public void setUp() throws IOException {
        writes = Workload.overwrites(payloadBytes);
        scratch = Scratch.make("replication");
        cluster = new BenchCluster(scratch.directory(), MEMBER_COUNT, this::memberNanos);
        cluster.awaitLinks();
        cluster.awaitLeader();
        slowSinceNanos = System.nanoTime();
        follower = cluster.follower();
        Workload.setUp().forEach(this::submit);
    }

    private long memberNanos() {
        long nowNanos = System.nanoTime();
        long sinceNanos = Math.min(nowNanos, slowSinceNanos);
        return sinceNanos + (nowNanos - sinceNanos) / CLOCK_SLOWDOWN;
    }

    @TearDown
    public void tearDown() throws IOException {
        cluster.close();
        scratch.close();
    }

    @Benchmark
    public Outcome replicate() {
        return submit(writes[(int) (writeCount++ % writes.length)]);
    }

    /** A refusal is cheap, and would pass for a gain. */
    private Outcome submit(Mutation mutation) {
        Outcome outcome = follower.submit(mutation);
        if (!outcome.isDone()) {
            throw new IllegalStateException("a write was refused: " + outcome.refusal());
        }
        return outcome;
    }

    @Override
    Counts counts() throws IOException {
        Counts counts = new Counts(writeCount).add(Cost.MESSAGES, cluster.sentMessageCount());
        for (ChronicleJournal journal : cluster.journals()) {
            counts.add(journal);
        }
        for (SqliteStore store : cluster.stores()) {
            counts.add(store);
        }
        return counts;
    }
}
