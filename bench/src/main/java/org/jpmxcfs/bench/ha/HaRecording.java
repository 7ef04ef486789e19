package org.jpmxcfs.bench.ha;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jpmxcfs.bench.ha.RecordedCall.Caller;
import org.jpmxcfs.bench.ha.RecordedCall.MakeDirectory;

/**
 * The calls of pve-ha-manager 5.2.0 on three nodes of pmxcfs with 30 guests. The manager is on node
 * 1. A replay takes a function from the number of a node to its mount, which may be the same for
 * all.
 */
public enum HaRecording {
    /** Three rounds in which nothing happens; they can be repeated. */
    REST,
    /** Twenty guests migrate to node 3. */
    MIGRATION,
    /** Node 3 is lost, and its lock has expired. Its 30 guests are moved and started. */
    RECOVERY;

    /** The manager and the agents begin a round this often. */
    public static final Duration ROUND = Duration.ofSeconds(10);

    /** The calls of the daemons and tools, in their order. */
    public List<RecordedCall> calls() {
        return read().filter(call -> call.caller() != Caller.SETUP).toList();
    }

    /** The time that the recording covers, in whole rounds. */
    public Duration length() {
        long lastMillis = read().mapToLong(RecordedCall::millis).max().orElseThrow();
        return ROUND.multipliedBy(lastMillis / ROUND.toMillis() + 1);
    }

    /** The first round of a daemon of node 1, up to the save of its status, as if on this node. */
    public List<RecordedCall> firstRound(Caller daemon, int node) {
        List<RecordedCall> round = new ArrayList<>();
        for (String line : lines().toList()) {
            RecordedCall recorded = RecordedCall.parse(line);
            if (recorded.node() == 1 && recorded.caller() == daemon) {
                round.add(RecordedCall.parse(line.replace("node1", "node" + node)));
                if (recorded.action().path().endsWith("_status")) {
                    break;
                }
            }
        }
        return round;
    }

    /** Creates the tree with which the recording begins; other guests and locks are deleted. */
    public void setUp(IntFunction<Path> mounts) throws IOException {
        for (RecordedCall call : read().filter(one -> one.caller() == Caller.SETUP).toList()) {
            Path mount = mounts.apply(call.node());
            if (call.action() instanceof MakeDirectory made) {
                Path directory = Files.createDirectories(mount.resolve(made.path()));
                if (directory.endsWith("qemu-server") || directory.endsWith("lock")) {
                    deleteEntriesOf(directory);
                }
            } else {
                call.replay(mount);
            }
        }
    }

    /**
     * Makes the calls at their times, and begins again at the end.
     *
     * @param time longer than {@link #length} only for {@link #REST}
     * @return the number of calls that changed the tree
     */
    public int replay(IntFunction<Path> mounts, Duration time)
            throws IOException, InterruptedException {
        List<RecordedCall> calls = calls();
        long lengthMillis = length().toMillis();
        long startNanos = System.nanoTime();
        int changes = 0;
        for (long passMillis = 0; passMillis < time.toMillis(); passMillis += lengthMillis) {
            for (RecordedCall call : calls) {
                if (passMillis + call.millis() < time.toMillis()) {
                    sleepUntil(startNanos, passMillis + call.millis());
                    call.replay(mounts.apply(call.node()));
                    changes += call.isChange() ? 1 : 0;
                }
            }
        }
        sleepUntil(startNanos, time.toMillis());
        return changes;
    }

    private Stream<RecordedCall> read() {
        return lines().map(RecordedCall::parse);
    }

    private Stream<String> lines() {
        String name = name().toLowerCase(Locale.ROOT) + ".txt";
        try (InputStream file = HaRecording.class.getResourceAsStream(name)) {
            return new String(file.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.startsWith("#"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void deleteEntriesOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static void sleepUntil(long startNanos, long millis) throws InterruptedException {
        long dueNanos = startNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
    }
}
