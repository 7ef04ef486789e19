package org.jpmxcfs.log.util;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A map with a limit in bytes, which evicts the least recently used values. The caller states the
 * size of each value. The total stays within the limit, unless a single value exceeds the limit;
 * that value is then the only one in the cache.
 *
 * <p>Any thread may call it; all methods are synchronized.
 */
public final class BoundedCache<K, V> {
    /** Added to the size of each value, so that the number of empty values is limited too. */
    private static final int OVERHEAD_BYTES = 128;

    private record Sized<V>(V value, long bytes) {}

    private final long bytesMax;
    private final Map<K, Sized<V>> values = new LinkedHashMap<>(16, 0.75f, true);

    /** The sum of the sizes of all values, including their overhead. */
    private long bytes;

    public BoundedCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The value of a key; null if there is none. */
    public synchronized V get(K key) {
        Sized<V> found = values.get(key);
        return found == null ? null : found.value;
    }

    /**
     * Adds or replaces a value, and returns the evicted ones. The new value is never among them.
     */
    public synchronized List<V> put(K key, V value, long size) {
        remove(key);
        bytes += size + OVERHEAD_BYTES;
        List<V> evicted = new ArrayList<>();
        Iterator<Sized<V>> oldestFirst = values.values().iterator();
        while (bytes > bytesMax && oldestFirst.hasNext()) {
            Sized<V> oldest = oldestFirst.next();
            oldestFirst.remove();
            bytes -= oldest.bytes;
            evicted.add(oldest.value);
        }
        values.put(key, new Sized<>(value, size + OVERHEAD_BYTES));
        return evicted;
    }

    public synchronized void remove(K key) {
        Sized<V> removed = values.remove(key);
        bytes -= removed == null ? 0 : removed.bytes;
    }
}
