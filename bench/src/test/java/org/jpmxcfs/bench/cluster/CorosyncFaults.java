package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.corosync.GroupNode;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;
import org.jpmxcfs.fuse.it.corosync.RandomChanges;
import org.jpmxcfs.fuse.testing.CommandRun;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Does to the nodes of a Corosync cluster what can happen to them, while programs change the tree
 * on all, and compares the trees after each; {@code bench/run corosync-faults} starts it.
 */
@Command(
        name = "corosync-faults",
        description = {
            "Kill, stop and cut off nodes of a Corosync cluster under load, and compare their trees.",
            "With JPMXCFS_PEER, the program of pmxcfs, the last nodes may be of that."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run corosync-faults --rounds=20 --seed=7"})
public final class CorosyncFaults implements Callable<Integer> {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    // As in corosync.conf(5): the token of the test's network, more from the third node on, and 1.2
    // times as long until all that are left agree.
    private static final long TOKEN_MILLIS = 1_500;
    private static final long TOKEN_MILLIS_PER_NODE = 650;
    private static final double TOKENS_UNTIL_AGREED = 2.2;

    @Option(names = "--seed", description = "What happens, and what programs do.")
    private long seed = System.nanoTime();

    @Option(
            names = "--rounds",
            defaultValue = "10",
            description = "How many faults (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--nodes",
            defaultValue = "4",
            description = "Nodes in all (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--peers",
            defaultValue = "0",
            description = "How many of them run pmxcfs (default: ${DEFAULT-VALUE}).")
    private int peerCount;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            description = {
                "What happens in each round instead of anything at random:",
                "${COMPLETION-CANDIDATES}"
            })
    private Fault only;

    private MixedCluster cluster;
    private Random random;

    /** What is done to a node, and how it is undone. */
    private enum Fault {
        NOTHING,
        KILL_DAEMON,
        KILL_COROSYNC,
        STOP_DAEMON,
        STOP_COROSYNC,
        CUT_OFF,
        CUT_IN_HALVES,
        LOSE_PACKETS
    }

    /** Runs it as its own program; the exit status is 1 when the trees differ. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new CorosyncFaults()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        System.out.println("corosync-faults: seed " + seed);
        random = new Random(seed);
        try (MixedCluster made = MixedCluster.of(CorosyncFaults.class, count, count - peerCount)) {
            cluster = made;
            for (int round = 1; round <= rounds; round++) {
                Fault any = Fault.values()[random.nextInt(Fault.values().length)];
                run(round, only == null ? any : only);
            }
            return 0;
        } catch (AssertionError difference) {
            difference.printStackTrace(System.out);
            return 1;
        }
    }

    private void run(int round, Fault fault) throws Exception {
        List<RandomChanges> changes = new ArrayList<>();
        for (GroupNode node : cluster.nodes()) {
            changes.add(new RandomChanges(node, new Random(random.nextLong()), Integer.MAX_VALUE));
        }
        changes.forEach(RandomChanges::start);
        linger();
        changes.forEach(RandomChanges::takeLongest);
        int id = 1 + random.nextInt(count);
        begin(fault, id);
        linger();
        linger();
        end(fault, id);
        linger();
        changes.forEach(RandomChanges::stop);
        for (RandomChanges program : changes) {
            program.join();
        }
        cluster.awaitEqual("seed " + seed + " round " + round);
        cluster.requireVerified();
        report(round, fault, id, changes);
    }

    private void report(int round, Fault fault, int id, List<RandomChanges> changes) {
        long longest = 0;
        int waitedOn = 0;
        for (int i = 0; i < count; i++) {
            // Who asks a program that stands still waits for it.
            boolean isStopped = fault == Fault.STOP_DAEMON && i == id - 1;
            long call = isStopped ? 0 : changes.get(i).takeLongest();
            if (call > longest) {
                longest = call;
                waitedOn = i + 1;
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%4d  %-14s node %d  longest call %5.1f s on node %d%s  trees equal%n",
                round,
                fault,
                id,
                longest / 1e9,
                waitedOn,
                longest > detectionNanos() + LIMIT_NANOS ? " (above the limit)" : "");
    }

    private void begin(Fault fault, int id) throws IOException {
        GroupNode node = cluster.nodes().get(id - 1);
        switch (fault) {
            case NOTHING -> {}
            case KILL_DAEMON -> node.kill();
            case KILL_COROSYNC -> node.corosync().kill();
            case STOP_DAEMON -> signal(node.process(), "STOP");
            case STOP_COROSYNC -> node.corosync().signal("STOP");
            case CUT_OFF -> host(id).unplug();
            case CUT_IN_HALVES -> {
                for (int i = 1; i <= count / 2; i++) {
                    host(i).moveToIsland();
                }
            }
            case LOSE_PACKETS -> loseEverywhere(5);
        }
    }

    private void end(Fault fault, int id) throws IOException {
        GroupNode node = cluster.nodes().get(id - 1);
        switch (fault) {
            case NOTHING -> {}
            case KILL_DAEMON -> node.start();
            case KILL_COROSYNC -> node.corosync().start();
            case STOP_DAEMON -> signal(node.process(), "CONT");
            case STOP_COROSYNC -> node.corosync().signal("CONT");
            case CUT_OFF -> host(id).plugIn();
            case CUT_IN_HALVES -> {
                for (int i = 1; i <= count / 2; i++) {
                    host(i).plugIn();
                }
            }
            case LOSE_PACKETS -> loseEverywhere(0);
        }
    }

    /** How long it takes Corosync to find that members have changed. */
    private long detectionNanos() {
        long token = TOKEN_MILLIS + Math.max(0, count - 2) * TOKEN_MILLIS_PER_NODE;
        return (long) (TimeUnit.MILLISECONDS.toNanos(token) * TOKENS_UNTIL_AGREED);
    }

    private Lan.Host host(int id) {
        return cluster.lan().host(id);
    }

    private void loseEverywhere(int percent) {
        for (int id = 1; id <= count; id++) {
            host(id).lose(percent);
        }
    }

    private static void signal(ProcessHandle process, String signal) {
        CommandRun.of("kill", "-" + signal, "" + process.pid()).requireSuccess();
    }

    private static void linger() {
        LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
    }
}
