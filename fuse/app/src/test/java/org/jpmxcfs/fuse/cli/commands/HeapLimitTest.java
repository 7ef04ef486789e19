package org.jpmxcfs.fuse.cli.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapLimitTest {
    private static final long MIB = 1 << 20;

    private long liveMebibytes = 10;
    private long usedMebibytes = 10;
    private int collections;
    private final HeapLimit limit = new HeapLimit(() -> usedMebibytes * MIB, this::collectAll);

    private void collectAll() {
        usedMebibytes = liveMebibytes;
        collections++;
    }

    private void use(long mebibytes) {
        usedMebibytes = mebibytes;
        limit.collected();
    }

    @Test
    void shouldKeepTheHeapNearToWhatIsInUse() {
        // given
        liveMebibytes = 40;

        // when
        long most = 0;
        for (int i = 0; i < 1000; i++) {
            use(usedMebibytes + 1);
            most = Math.max(most, usedMebibytes);
        }

        // then
        assertEquals(40 * 5 / 4 + 16, most);
        assertTrue(collections < 1000 / 20, collections + " collections");
    }

    @Test
    void shouldNotCollectAgainAndAgainWhatIsInUse() {
        // given
        liveMebibytes = 300;
        use(300);

        // when
        for (int i = 0; i < 1000; i++) {
            use(310);
        }

        // then
        assertEquals(1, collections);
    }

    @Test
    void shouldLeaveASmallHeapAlone() {
        // when
        use(31);

        // then
        assertEquals(0, collections);
    }
}
