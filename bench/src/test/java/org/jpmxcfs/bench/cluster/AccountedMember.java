package org.jpmxcfs.bench.cluster;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;

/**
 * One of several members in a process. All its threads belong to one group, which gives the
 * processor time of the member.
 */
final class AccountedMember {
    private static final int THREADS_MAX = 256;

    private final ThreadGroup threads;
    private volatile TestMembers.Running running;

    AccountedMember(String name) {
        threads = new ThreadGroup(name);
    }

    /** Starts the member, or starts it again. */
    Future<Void> start(Callable<TestMembers.Running> start) {
        return run(() -> {
            running = start.call();
            return null;
        });
    }

    /** Runs a task on a new thread of this member. */
    Future<Void> run(Callable<Void> task) {
        FutureTask<Void> future = new FutureTask<>(task);
        Thread thread = new Thread(threads, future, "client");
        thread.setDaemon(true);
        thread.start();
        return future;
    }

    static void awaitAll(Iterable<Future<Void>> tasks)
            throws InterruptedException, ExecutionException {
        for (Future<Void> task : tasks) {
            task.get();
        }
    }

    TestMembers.Running running() {
        return running;
    }

    ClusterSequencer sequencer() {
        return (ClusterSequencer) running.member.sequencer();
    }

    boolean leads() {
        return sequencer().status().role() == Role.LEADER;
    }

    /** The processor time of its living threads. */
    long cpuNanos() {
        Thread[] living = new Thread[THREADS_MAX];
        return Arrays.stream(living, 0, threads.enumerate(living))
                .mapToLong(Thread::threadId)
                .map(ManagementFactory.getThreadMXBean()::getThreadCpuTime)
                .filter(nanos -> nanos > 0)
                .sum();
    }
}
