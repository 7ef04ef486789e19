package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class BoundedCacheTest {
    private final BoundedCache<Integer, String> cache = new BoundedCache<>(2500);

    @Test
    void shouldEvictTheLeastRecentlyUsedValue() {
        cache.put(1, "a", 1000);
        cache.put(2, "b", 1000);
        cache.get(1);

        assertEquals(List.of("b"), cache.put(3, "c", 1000));
    }

    @Test
    void shouldCountNeitherReplacedNorRemovedValues() {
        cache.put(1, "a", 1000);
        cache.put(2, "b", 1000);

        assertEquals(List.of(), cache.put(2, "c", 1000));
        cache.remove(2);
        assertEquals(List.of(), cache.put(3, "d", 1000));
    }

    @Test
    void shouldKeepANewValueThatExceedsTheLimit() {
        cache.put(1, "a", 0);

        assertEquals(List.of("a"), cache.put(2, "b", 5000));
        assertEquals("b", cache.get(2));
    }
}
