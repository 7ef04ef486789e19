package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.WakeUps;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What members cost while nobody uses them; {@code bench/run idle} starts it. */
@Command(
        name = "idle",
        description = {
            "Measure processor time and wake-ups of three daemons without clients, with their history processes.",
            "Beside them three of pmxcfs, whose program JPMXCFS_PEER names."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run idle 60"})
public final class IdleBenchmark implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int THREADS_SHOWN = 4;

    /** What a thread has used up to a moment. */
    private record Use(long wakeUps, long nanos) {}

    @Parameters(
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to measure (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--settle",
            defaultValue = "60",
            description = "Seconds after the start that do not count (default: ${DEFAULT-VALUE}).")
    private int settleSeconds;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new IdleBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try (Cluster cluster = Cluster.of(IdleBenchmark.class, NODES, "");
                MixedCluster peers = MixedCluster.ofPeers(NODES)) {
            Member leader = cluster.awaitLeader();
            Map<String, List<ProcessHandle>> nodes = new LinkedHashMap<>();
            for (Member member : cluster.members()) {
                String role = member == leader ? " (leader)" : "";
                nodes.put(member.name() + role, List.of(member.daemon().process()));
            }
            for (int id = 1; peers != null && id <= NODES; id++) {
                nodes.put("pmxcfs, Corosync " + id, peers.processes(id));
            }
            TimeUnit.SECONDS.sleep(settleSeconds);
            Map<String, Map<String, Use>> before = uses(nodes);
            TimeUnit.SECONDS.sleep(seconds);
            Map<String, Map<String, Use>> after = uses(nodes);
            System.out.printf("%-24s %10s %12s%n", "a second", "ms", "wake-ups");
            after.forEach((name, uses) -> print(name, before.get(name), uses));
        }
        return 0;
    }

    private static Map<String, Map<String, Use>> uses(Map<String, List<ProcessHandle>> nodes)
            throws IOException {
        Map<String, Map<String, Use>> uses = new LinkedHashMap<>();
        for (Map.Entry<String, List<ProcessHandle>> node : nodes.entrySet()) {
            Map<String, Use> ofNode = new HashMap<>();
            for (ProcessHandle process : node.getValue()) {
                ofNode.putAll(uses(process));
                for (ProcessHandle child : process.children().toList()) { // the history process
                    ofNode.putAll(uses(child));
                }
            }
            uses.put(node.getKey(), ofNode);
        }
        return uses;
    }

    /** By name and number of the thread. */
    private static Map<String, Use> uses(ProcessHandle process) throws IOException {
        Map<String, Use> uses = new HashMap<>();
        for (Map.Entry<String, Long> thread : WakeUps.counts(process).entrySet()) {
            String number = thread.getKey().substring(thread.getKey().lastIndexOf(' ') + 1);
            Path times = Path.of("/proc", "" + process.pid(), "task", number, "schedstat");
            long nanos = Long.parseLong(Files.readString(times).split(" ")[0]);
            uses.put(thread.getKey(), new Use(thread.getValue(), nanos));
        }
        return uses;
    }

    private void print(String name, Map<String, Use> before, Map<String, Use> after) {
        before.forEach((thread, use) ->
                after.computeIfPresent(
                        thread,
                        (same, now) -> new Use(now.wakeUps - use.wakeUps, now.nanos - use.nanos)));
        System.out.println(line(name, after.values().stream().toList()));
        after.entrySet().stream()
                .sorted(Comparator.comparingLong(thread -> -thread.getValue().nanos))
                .limit(THREADS_SHOWN)
                .forEach(e -> System.out.println(line("  " + e.getKey(), List.of(e.getValue()))));
    }

    private String line(String name, List<Use> uses) {
        double millis = uses.stream().mapToLong(Use::nanos).sum() / 1e6;
        double wakeUps = uses.stream().mapToLong(Use::wakeUps).sum();
        return String.format(
                Locale.ROOT, "%-24s %10.2f %12.1f", name, millis / seconds, wakeUps / seconds);
    }
}
