package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jpmxcfs.bench.Scratch;
import picocli.CommandLine.Option;

/**
 * Measures calls as real clients make them: with a pause after each, on daemons that have started a
 * minute ago. The mounts take turns call by call, in a random order, since a call pays for the work
 * that the one before it has set off.
 */
public final class PacedCalls {
    private static final Duration PAUSE = Duration.ofMillis(3);
    private static final int LATER_CALLS = 6; // times the first; a 99th percentile needs 3,000
    private static final int CLIENT_WARM_UP = 40; // times the first calls
    private static final int DAEMON_WARM_UP_CALLS = 1_500;
    private static final byte[] CONTENT = new byte[512];

    /** What a client of Proxmox does most often. */
    public enum Call {
        SAVE,
        READ,
        LOCK;

        String label(int first, int last) {
            return "%s, calls %d to %d".formatted(name().toLowerCase(Locale.ROOT), first, last);
        }

        /** Each mount has its own name, since two may show one tree, and one of them may lag. */
        void run(Path mount, String name) throws IOException {
            Path file = mount.resolve(name);
            switch (this) {
                case SAVE -> {
                    Path temporary = mount.resolve(name + ".tmp.1");
                    Files.write(temporary, CONTENT, StandardOpenOption.CREATE_NEW);
                    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                }
                case READ -> Files.readAllBytes(file);
                case LOCK ->
                        Files.delete(Files.createDirectory(mount.resolve("priv/lock/" + name)));
            }
        }
    }

    @Option(
            names = "--paced",
            paramLabel = "COUNT",
            description =
                    "First paced calls of each kind; six times as many follow (default: ${DEFAULT-VALUE}).")
    private int count = 500;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "Rest before the paced calls (default: ${DEFAULT-VALUE}).")
    private int settleSeconds = 60;

    /**
     * Prints a row for the first calls of each kind, and one for the later ones.
     *
     * @param mounts that of this program, and maybe that of pmxcfs
     */
    public void run(List<Path> mounts) throws IOException, InterruptedException {
        if (count == 0) {
            return;
        }
        // The client's own code must be compiled before, and not on a mount.
        try (Scratch memory = Scratch.inMemory()) {
            measure(List.of(memory.directory()), CLIENT_WARM_UP * count, Duration.ZERO);
        }
        settle();
        measureBlock(mounts, 1, count);
        measureBlock(mounts, count + 1, LATER_CALLS * count);
    }

    /** Makes calls without pauses, so that Java compiles the daemons' code. */
    public static void warmUp(List<Path> mounts) throws IOException {
        measure(mounts, DAEMON_WARM_UP_CALLS, Duration.ZERO);
    }

    /** Prints one row for each kind of call, on daemons that have had their {@link #warmUp}. */
    public void runWarm(List<Path> mounts) throws IOException, InterruptedException {
        if (count > 0) {
            settle();
            measureBlock(mounts, 1, count);
        }
    }

    private void settle() throws InterruptedException {
        System.err.printf("paced calls begin in %d s%n", settleSeconds);
        TimeUnit.SECONDS.sleep(settleSeconds);
        System.out.printf("%-42s %21s %21s %15s%n", "", "jpmxcfs", "pmxcfs", "to pmxcfs");
        System.out.printf(
                "%-42s %10s %10s %10s %10s %7s %7s%n",
                "3 ms between calls, µs", "p50", "p99", "p50", "p99", "p50", "p99");
    }

    private static void measureBlock(List<Path> mounts, int first, int times) throws IOException {
        measure(mounts, times, PAUSE)
                .forEach((call, nanos) -> print(call.label(first, first + times - 1), nanos));
    }

    /** For each mount, the median of each kind of call in microseconds. */
    static List<Map<Call, Double>> medians(List<Path> mounts, int times) throws IOException {
        Map<Call, long[][]> nanos = measure(mounts, times, PAUSE);
        List<Map<Call, Double>> medians = new ArrayList<>();
        for (int mount = 0; mount < mounts.size(); mount++) {
            Map<Call, Double> ofMount = new EnumMap<>(Call.class);
            for (Call call : Call.values()) {
                long[] sorted = Arrays.stream(nanos.get(call)[mount]).sorted().toArray();
                ofMount.put(call, micros(sorted, 50));
            }
            medians.add(ofMount);
        }
        return medians;
    }

    /** The times by kind of call, mount and number. */
    private static Map<Call, long[][]> measure(List<Path> mounts, int times, Duration pause)
            throws IOException {
        for (Path mount : mounts) {
            for (Path directory : List.of(mount.resolve("priv"), mount.resolve("priv/lock"))) {
                if (Files.notExists(directory)) {
                    Files.createDirectory(directory);
                }
            }
        }
        Map<Call, long[][]> nanos = new EnumMap<>(Call.class);
        for (Call call : Call.values()) {
            nanos.put(call, new long[mounts.size()][times]);
        }
        List<Integer> order = new ArrayList<>(IntStream.range(0, mounts.size()).boxed().toList());
        for (int i = 0; i < times; i++) {
            for (Call call : Call.values()) {
                Collections.shuffle(order);
                for (int mount : order) {
                    String name = "paced" + mount;
                    long begin = System.nanoTime();
                    call.run(mounts.get(mount), name);
                    long end = System.nanoTime();
                    nanos.get(call)[mount][i] = end - begin;
                    LockSupport.parkNanos(pause.toNanos());
                }
            }
        }
        return nanos;
    }

    private static void print(String what, long[][] nanos) {
        System.out.printf("%-42s", what);
        for (long[] ofMount : nanos) {
            Arrays.sort(ofMount);
            System.out.printf(
                    Locale.ROOT, " %10.1f %10.1f", micros(ofMount, 50), micros(ofMount, 99));
        }
        if (nanos.length > 1) {
            System.out.printf(
                    Locale.ROOT,
                    " %7.2f %7.2f",
                    micros(nanos[0], 50) / micros(nanos[1], 50),
                    micros(nanos[0], 99) / micros(nanos[1], 99));
        }
        System.out.println();
    }

    private static double micros(long[] sortedNanos, int percentile) {
        return sortedNanos[sortedNanos.length * percentile / 100] / 1e3;
    }
}
