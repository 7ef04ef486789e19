package org.jpmxcfs.fuse.it;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.control.ControlClient;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/**
 * Finds leaks: one daemon serves equal rounds of work, each of which leaves the tree as it was.
 *
 * <p>What the daemon holds after the first round is the baseline. Later it must return to that,
 * within a fixed allowance for caches and background work. The rounds are counted, not timed, so a
 * busy machine only makes the soak slower. A longer soak finds smaller leaks.
 */
final class Soak {
    private static final int ROUNDS_MIN = 5;
    private static final int ROUNDS_A_CHECK = 25;
    private static final int REQUESTS_A_ROUND = 20;
    private static final int HISTORY_MIB = 8;
    private static final Path CLIENTS =
            Checkout.FUSE.resolve("system-tests/src/test/resources/soak-clients.pl");
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final Pattern HEAP_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");

    // The cache of HotFiles is full only after some twenty rounds, so it does not count.
    private static final Pattern RECENT_PATHS =
            Pattern.compile("(?m)^ *\\d+: +(\\d+) .*\\.HotFiles\\$Activity$");
    private static final int RECENT_PATHS_MAX = 16_384;
    private static final int RECENT_PATH_BYTES = 144;

    /** What must not grow. The allowances include a history process, which comes and goes. */
    private enum Resource {
        HEAP("KiB of live heap", 1024),
        DESCRIPTORS("descriptors", 12),
        // The daemon keeps a file of each of its last 256 clients open, and then closes them all.
        CLIENT_DESCRIPTORS("descriptors for clients", 256 + 12),
        THREADS("threads", 16),
        MAPPINGS("mappings of its files", 8),
        FILES("numbered files other than segments", 12),
        DISK("MiB of files", 4 * HISTORY_MIB),
        NOTES("notes of unanswered changes", 0);

        private final String label;
        private final long allowance;

        Resource(String label, long allowance) {
            this.label = label;
            this.allowance = allowance;
        }

        /** Segments that the history process reads are deleted by a retry, once a minute. */
        Duration returnTimeMax() {
            return this == DISK ? Duration.ofMinutes(3) : Duration.ofSeconds(30);
        }
    }

    private final Daemon daemon;
    private final Map<Resource, Long> baseline = new EnumMap<>(Resource.class);
    private final Map<Resource, Long> latest = new EnumMap<>(Resource.class);
    private int roundCount;

    /** Works on a daemon that is stopped. */
    Soak(Daemon daemon) {
        this.daemon = daemon;
    }

    /** Starts the daemon, and returns after some rounds and at least this time. It still runs. */
    void run(Duration time) throws IOException {
        long startNanos = System.nanoTime();
        // Otherwise a full collection leaves some dead objects in place, which count as live.
        String javaOptions = System.getenv().getOrDefault("JPMXCFS_JAVA_OPTS", "");
        daemon.setEnvironment("JPMXCFS_JAVA_OPTS", javaOptions + " -XX:MarkSweepDeadRatio=0");
        // A short history, so that segments are also compressed and deleted.
        daemon.startInForeground("--no-ipc", "--history=" + HISTORY_MIB + "MiB");
        Files.createDirectories(daemon.mount("priv", "lock"));
        runRound();
        for (Resource resource : Resource.values()) {
            baseline.put(resource, resource == Resource.NOTES ? 0 : measure(resource));
        }
        while (roundCount < ROUNDS_MIN || System.nanoTime() - startNanos < time.toNanos()) {
            awaitReturn(Resource.NOTES); // before they run out, and clients hang
            runRound();
            if (roundCount % ROUNDS_A_CHECK == 0) {
                check();
                System.out.println("torture: so far " + tally());
            }
        }
        check();
    }

    /** The baseline and the latest value of each resource. */
    String tally() {
        StringJoiner text = new StringJoiner(", ", roundCount + " rounds of soak: ", "");
        latest.keySet().forEach(resource -> text.add(describe(resource)));
        return text.toString();
    }

    private String describe(Resource resource) {
        return "%d to %d %s"
                .formatted(baseline.get(resource), latest.get(resource), resource.label);
    }

    private void runRound() throws IOException {
        roundCount++;
        CommandRun.of("perl", CLIENTS.toString(), daemon.mount().toString(), "" + roundCount)
                .requireSuccess();
        for (int i = 0; i < REQUESTS_A_ROUND; i++) {
            ControlClient.ask(daemon.mount(), new Request.Status());
        }
    }

    private void check() {
        for (Resource resource : Resource.values()) {
            awaitReturn(resource);
        }
    }

    private void awaitReturn(Resource resource) {
        Until.holdsWithin(
                resource.returnTimeMax(),
                () ->
                        "a leak: %s in %d rounds, and %d more are allowed"
                                .formatted(describe(resource), roundCount, resource.allowance),
                () -> {
                    latest.put(resource, measure(resource));
                    return latest.get(resource) <= baseline.get(resource) + resource.allowance;
                });
    }

    private long measure(Resource resource) throws IOException {
        Path process = Path.of("/proc", "" + daemon.process().pid());
        return switch (resource) {
            case HEAP -> liveHeapBytes() >> 10;
            case DESCRIPTORS -> descriptorCount(process, false);
            case CLIENT_DESCRIPTORS -> descriptorCount(process, true);
            case THREADS -> entries(process.resolve("task")).size();
            case MAPPINGS ->
                    Files.readAllLines(process.resolve("maps")).stream()
                            .filter(line -> line.contains(daemon.beside("") + "/"))
                            .count();
            case FILES -> files().stream().filter(Soak::mayBeLeaked).count();
            case DISK -> files().stream().mapToLong(file -> file.toFile().length()).sum() >> 20;
            case NOTES -> noteCount();
        };
    }

    /** Without the cache of recent paths. The histogram triggers a full collection. */
    private long liveHeapBytes() throws IOException {
        String histogram =
                CommandRun.of(
                                JCMD.toString(),
                                "-J-XX:TieredStopAtLevel=1",
                                "" + daemon.process().pid(),
                                "GC.class_histogram")
                        .requireSuccess()
                        .out();
        Files.writeString(
                daemon.beside(baseline.isEmpty() ? "heap-first" : "heap-last"), histogram);
        long paths = Math.min(number(RECENT_PATHS, histogram), RECENT_PATHS_MAX);
        return number(HEAP_TOTAL, histogram) - paths * RECENT_PATH_BYTES;
    }

    private static long number(Pattern pattern, String histogram) {
        Matcher line = pattern.matcher(histogram);
        if (!line.find()) {
            throw new AssertionError("the histogram of the heap has no line " + pattern);
        }
        return Long.parseLong(line.group(1));
    }

    private static long descriptorCount(Path process, boolean ofClients) throws IOException {
        long count = 0;
        for (Path descriptor : entries(process.resolve("fd"))) {
            try {
                count += Files.readSymbolicLink(descriptor).endsWith("comm") == ofClients ? 1 : 0;
            } catch (NoSuchFileException closed) {
                // A closed descriptor is not counted.
            }
        }
        return count;
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /**
     * Files with fixed names cannot pile up, and those of the archive and the view appear only
     * after the baseline. The number of segments and their whole trees depends on how well they
     * compress; {@link Resource#DISK} has their size.
     */
    private static boolean mayBeLeaked(Path file) {
        String name = file.getFileName().toString();
        return name.matches(".*\\d.*") && !name.matches(".*\\.(cq4|cq4\\.gz|tree\\.gz)");
    }

    private List<Path> files() {
        List<Path> files = new ArrayList<>();
        addFiles(daemon.data().toFile(), files);
        addFiles(daemon.beside("run").toFile(), files);
        return files;
    }

    /** Unlike {@link Files#walk}, this skips files that the daemon deletes meanwhile. */
    private static void addFiles(File file, List<Path> files) {
        files.add(file.toPath());
        File[] children = file.listFiles();
        if (children != null) {
            Stream.of(children).forEach(child -> addFiles(child, files));
        }
    }

    /** Each slot has a request and a mark, which is 0 in a free slot. */
    private long noteCount() throws IOException {
        if (Files.notExists(daemon.notes())) {
            return 0;
        }
        LongBuffer slots = ByteBuffer.wrap(Files.readAllBytes(daemon.notes())).asLongBuffer();
        long count = 0;
        for (int mark = 1; mark < slots.limit(); mark += 2) {
            count += slots.get(mark) == 0 ? 0 : 1;
        }
        return count;
    }
}
