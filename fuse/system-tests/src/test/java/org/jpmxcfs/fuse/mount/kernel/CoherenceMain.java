package org.jpmxcfs.fuse.mount.kernel;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jpmxcfs.fuse.mount.ChangeScope;

/**
 * {@code bench/run coherence [SECONDS]}: clients read mounts in all ways while files are changed
 * through the mount, by others and by restorations, in bursts and after pauses. Counts stale, torn
 * and lost content, which must all be 0.
 */
public final class CoherenceMain {
    private final int seconds;
    private final long seed;
    private boolean isClean = true;

    private CoherenceMain(int seconds, long seed) {
        this.seconds = seconds;
        this.seed = seed;
    }

    /** A run of the stress in an empty directory. */
    private interface Run {
        Map<String, Long> run(Path place, int time, long seed) throws Exception;
    }

    /**
     * Runs for {@code args[0]} seconds, 60 without it: half of them on one mount, as a node alone
     * has it and as a member of a cluster has it, and half on two nodes of a cluster. Ends with 1
     * when anything was seen.
     */
    public static void main(String[] args) throws Exception {
        int seconds = args.length > 0 ? Integer.parseInt(args[0]) : 60;
        long seed = args.length > 1 ? Long.parseLong(args[1]) : System.nanoTime();
        CoherenceMain main = new CoherenceMain(seconds, seed);
        main.run(
                "one mount of a node alone",
                4,
                (p, t, s) -> MountCoherence.run(p, t, s, ChangeScope.OWN, KernelVersion.RUNNING));
        main.run(
                "one mount of a member",
                4,
                (p, t, s) ->
                        MountCoherence.run(p, t, s, ChangeScope.SHARED, KernelVersion.RUNNING));
        main.run("two members of a cluster", 2, ClusterCoherence::run);
        System.exit(main.isClean ? 0 : 1);
    }

    private void run(String what, int part, Run run) throws Exception {
        int time = seconds / part;
        Path place = Files.createTempDirectory("jpmxcfs-coherence");
        Map<String, Long> counts = run.run(place, time, seed);
        System.out.println(what + ", " + time + " s, seed " + seed);
        counts.forEach((name, count) -> System.out.printf("  %-22s %,15d%n", name, count));
        isClean &= CoherenceCounts.isClean(counts);
    }
}
