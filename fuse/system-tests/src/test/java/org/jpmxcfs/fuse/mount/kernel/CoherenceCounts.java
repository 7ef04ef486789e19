package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the observations of the coherence stress. */
final class CoherenceCounts {
    private final Map<String, LongAdder> counts = new ConcurrentSkipListMap<>();

    /** The count of something harmless. */
    LongAdder of(String what) {
        return counts.computeIfAbsent(what, name -> new LongAdder());
    }

    /** Counts and reports a fault. */
    void add(String fault, String details) {
        of("wrong: " + fault).increment();
        System.err.println(fault + ": " + details);
    }

    /** Writes them so that {@link #read} finds them. */
    void print() {
        counts.forEach((what, count) -> System.out.println(what + "=" + count.sum()));
    }

    /** Adds them to others. */
    void addTo(Map<String, Long> others) {
        counts.forEach((what, count) -> others.merge(what, count.sum(), Long::sum));
    }

    /** Parses the output of a process. */
    static Map<String, Long> read(Path out) throws IOException {
        Map<String, Long> read = new TreeMap<>();
        for (String line : Files.readAllLines(out)) {
            String[] pair = line.split("=");
            read.put(pair[0], Long.parseLong(pair[1]));
        }
        return read;
    }

    /** Whether nothing was seen that must not be. */
    static boolean isClean(Map<String, Long> counts) {
        return counts.keySet().stream().noneMatch(what -> what.startsWith("wrong: "));
    }
}
