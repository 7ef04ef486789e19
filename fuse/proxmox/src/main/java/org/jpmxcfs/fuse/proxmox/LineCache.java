package org.jpmxcfs.fuse.proxmox;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches a pure function of a line. The next version of a large file has nearly the same lines, so
 * only those of the edit are parsed. Thread-safe, if the results are immutable.
 */
public final class LineCache<V> {
    /** About the lines of a file of 1 MiB. A full cache is cleared. */
    private static final int LINES_MAX = 32 << 10;

    /** Longer lines are rare, and their results may be large. */
    private static final int CHARS_MAX = 128;

    private final Map<String, V> results = new ConcurrentHashMap<>();
    private final Function<String, V> function;

    public LineCache(Function<String, V> function) {
        this.function = function;
    }

    public V get(String line) {
        V result = results.get(line);
        if (result == null) {
            result = function.apply(line);
            if (results.size() >= LINES_MAX) {
                results.clear();
            }
            if (line.length() <= CHARS_MAX) {
                results.put(line, result);
            }
        }
        return result;
    }
}
