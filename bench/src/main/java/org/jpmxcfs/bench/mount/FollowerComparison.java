package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.mount.PacedCalls.Call;

/**
 * Compares paced calls on a Raft follower of several builds. Their clusters run at the same time,
 * and take turns call by call. Two daemons of one build differ by some percent, so each round has
 * new daemons.
 */
public final class FollowerComparison {
    private static final int CALLS = 500;

    /** For Java's compilers, and for the first run of the history process. */
    private static final Duration REST = Duration.ofSeconds(25);

    private FollowerComparison() {}

    /**
     * Measures one round.
     *
     * @param apps directories of built programs, each with its launcher in {@code bin}
     * @return for each program, the median of each call in microseconds
     */
    public static List<Map<Call, Double>> round(List<Path> apps)
            throws IOException, InterruptedException {
        List<LoopbackCluster> clusters =
                apps.stream().map(app -> new LoopbackCluster(BuiltProgram.in(app))).toList();
        List<Integer> order = new ArrayList<>(IntStream.range(0, apps.size()).boxed().toList());
        Collections.shuffle(order);
        try (Scratch scratch = Scratch.make("followers")) {
            try {
                for (int index : order) {
                    clusters.get(index).start(scratch.directory().resolve("build" + index));
                }
                PacedCalls.warmUp(followers(clusters));
                TimeUnit.MILLISECONDS.sleep(REST.toMillis());
                return PacedCalls.medians(followers(clusters), CALLS);
            } finally {
                for (LoopbackCluster cluster : clusters) {
                    cluster.close();
                }
            }
        }
    }

    private static List<Path> followers(List<LoopbackCluster> clusters) throws IOException {
        List<Path> mounts = new ArrayList<>();
        for (LoopbackCluster cluster : clusters) {
            mounts.add(cluster.follower().mountPoint());
        }
        return mounts;
    }
}
