package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;

class TailTest {
    private static final int ALL = Integer.MAX_VALUE;

    private final Tail tail = new Tail();

    @Test
    void shouldHoldTheSameAsAListWhileItWrapsAndGrows() {
        SplittableRandom random = new SplittableRandom(1);
        List<Entry> expected = new ArrayList<>();
        long next = 1_000;
        for (int turn = 0; turn < 2_000; turn++) {
            int choice = expected.isEmpty() ? 0 : random.nextInt(20);
            if (choice < 13) {
                expected.add(entry(next++, random.nextInt(100)));
                tail.add(expected.getLast());
            } else if (choice < 19) {
                expected.removeFirst();
                tail.removeOldest();
            } else {
                long from = next - 1 - random.nextInt(3);
                expected.removeIf(entry -> entry.index() >= from);
                tail.removeFrom(from);
                next = from;
            }

            long first = next - expected.size();
            assertEquals(expected, tail.from(first, ALL, ALL));
            assertEquals(expected.stream().mapToLong(Weight::of).sum(), tail.bytes());
            assertFalse(tail.contains(first - 1) || tail.contains(next));
        }
    }

    @Test
    void shouldLimitABatchButNeverToNothing() {
        List<Entry> entries = List.of(entry(1, 10), entry(2, 10), entry(3, 10));
        entries.forEach(tail::add);

        assertEquals(entries.subList(0, 2), tail.from(1, ALL, 2));
        assertEquals(entries.subList(0, 2), tail.from(1, 2 * Weight.of(entries.getFirst()), ALL));
        assertEquals(entries.subList(1, 2), tail.from(2, 1, ALL));
    }

    private static Entry entry(long index, int bytes) {
        Mutation write = new Mutation.Write(Location.of("file"), 0, new byte[bytes]);
        return new Entry(index, 1, 1, 0, 0, Author.UNKNOWN, write);
    }
}
