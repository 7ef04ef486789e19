package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.bench.ha.HaRounds;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.broadcast.StatusEntries;

/**
 * What HA and {@code pvestatd} do on each member of a cluster at rest, until this is closed. The
 * members take turns, and each spreads its entries over the round, so few entries share a message.
 */
final class ProxmoxLoad {
    static final Duration ROUND = Duration.ofSeconds(10);

    /** Of the node itself, and of its storages. */
    private static final int OTHER_SAMPLES = 6;

    private static final long SAMPLE_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final byte[] SAMPLE =
            ("1234567:".repeat(17) + "0\0").getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TASK_LIST = new byte[4 << 10];

    private record Call(Mutation mutation, Author by) {}

    private final List<AccountedMember> members;
    private final int guestsOfEach;
    private final List<List<Call>> roundOfEach = new ArrayList<>();
    private final List<Future<Void>> clients = new ArrayList<>();
    private final LongAdder entryCount = new LongAdder();
    private volatile boolean isStopped;

    /** Starts the load; all guests are managed by HA. */
    ProxmoxLoad(List<AccountedMember> members, int guestsOfEach) throws IOException {
        this.members = List.copyOf(members);
        this.guestsOfEach = guestsOfEach;
        int size = members.size();
        members.forEach(_ -> roundOfEach.add(new ArrayList<>()));
        new HaRounds(size, 0, false, (node, by, mutation) -> submit(node - 1, mutation, by))
                .begin();
        HaRounds.Appender recorder =
                (node, by, mutation) -> roundOfEach.get(node - 1).add(new Call(mutation, by));
        new HaRounds(size, size * guestsOfEach, false, recorder)
                .next(Instant.now().getEpochSecond());
        for (int index = 0; index < size; index++) {
            int own = index;
            clients.add(members.get(own).run(() -> repeatRounds(own)));
        }
    }

    long entryCount() {
        return entryCount.sum();
    }

    private Void repeatRounds(int index) throws InterruptedException {
        List<Call> round = roundOfEach.get(index);
        long dueNanos = System.nanoTime() + ROUND.toNanos() * index / members.size();
        for (int next = 0; !isStopped; next = (next + 1) % round.size()) {
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            // As with the real daemons, a late entry delays the following ones.
            dueNanos = Math.max(dueNanos + ROUND.toNanos() / round.size(), System.nanoTime());
            if (next == 0) {
                publishStatus(members.get(index).running().entries, index);
            }
            submit(index, round.get(next).mutation(), round.get(next).by());
        }
        return null;
    }

    /** Most of HA's entries are requests for a lock, which are refused. */
    private void submit(int index, Mutation mutation, Author by) {
        members.get(index).sequencer().submit(mutation, by);
        entryCount.increment();
    }

    private void publishStatus(StatusEntries entries, int index) {
        entries.set("tasklist", TASK_LIST);
        for (int sample = 0; sample < guestsOfEach + OTHER_SAMPLES; sample++) {
            LockSupport.parkNanos(SAMPLE_PAUSE_NANOS);
            entries.set("rrd/pve-vm-9.0/%d%04d".formatted(index + 1, sample), SAMPLE);
        }
    }

    void stop() throws InterruptedException, ExecutionException {
        isStopped = true;
        AccountedMember.awaitAll(clients);
    }
}
