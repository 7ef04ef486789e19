package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.Until;

/** Applies one sequence to one cluster while its clients work, and checks the trees afterwards. */
final class DisturbedRun {
    /** Longer than HA's watchdog waits. */
    private static final long RECOVERY_NANOS_MAX = TimeUnit.SECONDS.toNanos(75);

    private static final long POLL_MILLIS = 100;

    /** What happens to the cluster while its clients work. */
    private interface Course {
        /** False if the cluster is left broken. */
        boolean run(Observations seen) throws InterruptedException, ExecutionException;
    }

    /** Disturbs the cluster, and may add clients that record in {@code seen}. */
    interface Task {
        void run(Observations seen) throws Exception;
    }

    private final DisturbedCluster cluster;
    private final ExecutorService threads;
    private final int slowdown;

    DisturbedRun(DisturbedCluster cluster, ExecutorService threads) {
        this(cluster, threads, 1);
    }

    /** The clients write {@code slowdown} times less often; HA's rounds keep their pace. */
    DisturbedRun(DisturbedCluster cluster, ExecutorService threads, int slowdown) {
        this.slowdown = slowdown;
        this.cluster = cluster;
        this.threads = threads;
    }

    /** A cluster that has not recovered may have blocked clients, and must be closed. */
    ClientReport apply(DisturbanceSequence sequence)
            throws IOException, InterruptedException, ExecutionException {
        return run(
                _ -> {
                    await(submit(sequence.tasksFor(cluster)));
                    return true;
                },
                sequence.healthyMajority());
    }

    /** The same for a task that disturbs the cluster in its own way. */
    ClientReport during(Task task) throws IOException, InterruptedException, ExecutionException {
        return run(
                seen -> {
                    Callable<Void> call =
                            () -> {
                                task.run(seen);
                                return null;
                            };
                    await(submit(List.of(call)));
                    return true;
                },
                Set.of());
    }

    /** The same for an operator. No watchdog may expire, since a node counts from its boot. */
    ClientReport operate(List<OperatorStep> steps)
            throws IOException, InterruptedException, ExecutionException {
        return run(
                seen -> steps.stream().allMatch(step -> carryOut(step, seen)),
                cluster.nodes().stream().map(DisturbedNode::number).collect(Collectors.toSet()));
    }

    private boolean carryOut(OperatorStep step, Observations seen) {
        try {
            new ClusterOperator(cluster, seen, threads, step).run();
            return true;
        } catch (Exception | AssertionError stuck) {
            Throwable reason = stuck instanceof ExecutionException ? stuck.getCause() : stuck;
            seen.broke(
                    "step "
                            + step.index()
                            + ": "
                            + (reason instanceof AssertionError ? reason.getMessage() : reason));
            return false;
        }
    }

    private ClientReport run(Course course, Set<Integer> healthyNodes)
            throws IOException, InterruptedException, ExecutionException {
        prepareTree();
        Observations seen =
                new Observations(
                        cluster.nodes(), new GuestMoves(holdersSeenBy(cluster.nodes().getFirst())));
        Attempts attempts = new Attempts(seen);
        List<Callable<Void>> clients =
                new ArrayList<>(new ProxmoxClients(cluster, seen, attempts, slowdown).tasks());
        clients.addAll(new HaServices(cluster, seen, attempts, slowdown).tasks());
        List<Future<Void>> running = submit(clients);
        boolean hasRecovered;
        try {
            hasRecovered = course.run(seen) && awaitRecovery(seen);
        } finally {
            attempts.stop();
        }
        seen.stopClocks();
        if (!hasRecovered) {
            return seen.report(0, healthyNodes, false);
        }
        await(running);
        return seen.report(countLost(seen), healthyNodes, true);
    }

    private void prepareTree() throws IOException {
        synchronizeNodes();
        DisturbedNode first = cluster.nodes().getFirst();
        for (DisturbedNode node : cluster.nodes()) {
            makeEmpty(first.path(ProxmoxClients.savesOf(node)));
            makeEmpty(first.path(ProxmoxClients.guestsOf(node)));
        }
        for (DisturbedNode node : cluster.nodes()) {
            write(
                    first.path(ProxmoxClients.guestsOf(node) + "/" + ProxmoxClients.guestOf(node)),
                    "cores: 1\n");
        }
        makeEmpty(first.path(ProxmoxClients.COUNTER_LOCK).getParent());
        write(first.path(ProxmoxClients.COUNTER), "0");
        write(first.path(ProxmoxClients.CONSTANT), ProxmoxClients.CONTENT);
        synchronizeNodes();
        HaServices.setUp(cluster);
        synchronizeNodes();
    }

    /** A node whose own change is acknowledged has applied all changes before it. */
    private void synchronizeNodes() {
        for (DisturbedNode node : cluster.nodes()) {
            Until.holds(
                    "node" + node.number() + " takes a change",
                    () -> takesChange(node.path("barrier")));
        }
    }

    static boolean takesChange(Path file) {
        try {
            Files.writeString(file, "x");
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static boolean awaitRecovery(Observations seen) throws InterruptedException {
        long repairedNanos = System.nanoTime();
        while (!seen.allWorkSince(repairedNanos)) {
            if (System.nanoTime() - repairedNanos > RECOVERY_NANOS_MAX) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }

    /** The losses on the node that has most. */
    private int countLost(Observations seen) throws IOException {
        synchronizeNodes();
        List<Integer> values = List.copyOf(seen.counterValues);
        int repeatedValues = values.size() - (int) values.stream().distinct().count();
        int most = 0;
        for (DisturbedNode node : cluster.nodes()) {
            String text = Files.readString(node.path(ProxmoxClients.COUNTER));
            int counter = text.isEmpty() ? 0 : Integer.parseInt(text);
            int lost = (int) values.stream().filter(value -> value > counter).count();
            for (Map.Entry<String, String> saved : seen.savedFiles.entrySet()) {
                lost += holds(node.path(saved.getKey()), saved.getValue()) ? 0 : 1;
            }
            lost += seen.moves.countMisplaced(holdersSeenBy(node));
            most = Math.max(most, lost);
        }
        return repeatedValues + seen.moves.countReverted() + most;
    }

    private Map<String, List<Integer>> holdersSeenBy(DisturbedNode reader) throws IOException {
        Map<String, List<Integer>> holders = new HashMap<>();
        for (DisturbedNode holder : cluster.nodes()) {
            for (String guest : ProxmoxClients.listGuests(reader, holder)) {
                holders.computeIfAbsent(guest, _ -> new ArrayList<>()).add(holder.number());
            }
        }
        return holders;
    }

    private static boolean holds(Path file, String content) throws IOException {
        try {
            return Files.readString(file).equals(content);
        } catch (NoSuchFileException lost) {
            return false;
        }
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private static void makeEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(Files.createDirectories(directory))) {
            for (Path entry : entries.toList()) {
                Files.delete(entry);
            }
        }
    }

    private List<Future<Void>> submit(List<Callable<Void>> tasks) {
        return tasks.stream().map(threads::submit).toList();
    }

    private static void await(List<Future<Void>> tasks)
            throws InterruptedException, ExecutionException {
        for (Future<Void> task : tasks) {
            task.get();
        }
    }
}
