package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;

class RedactionTest {
    private static final long NOW = TimeUnit.DAYS.toMillis(20_000);
    private static final long YEAR = TimeUnit.DAYS.toMillis(365);

    @Test
    void shouldFindAPasswordThatWasReplacedWithAClockInThePast() {
        // given
        Entry write = write(NOW - 5_000);
        Redaction redaction = redaction(write, NOW - 2 * YEAR);

        // when, then
        assertTrue(redaction.isIn(write));
        assertFalse(redaction.isIn(write(NOW - 4_000)));
        assertEquals(0, redaction.sinceMillis());
    }

    @Test
    void shouldSearchNoJournalFromBeforeThePassword() {
        // given
        Redaction redaction = redaction(write(NOW - YEAR), NOW - 1_000);

        // when, then
        assertEquals(NOW - YEAR - TimeUnit.DAYS.toMillis(1), redaction.sinceMillis());
    }

    @Test
    void shouldFindAWriteThatAnotherObserverHasSeenInTheSameSecond() {
        // given
        Redaction ofObserver = redaction(observed(NOW + 120), NOW + 5_000);
        Redaction ofRaft = redaction(write(NOW + 120), NOW + 5_000);

        // when, then
        assertTrue(ofObserver.isIn(observed(NOW + 135)));
        assertTrue(ofObserver.isIn(observed(NOW)));
        assertFalse(ofObserver.isIn(observed(NOW + 1_120)));
        assertFalse(ofRaft.isIn(write(NOW + 135)));
    }

    private static Entry observed(long timeMillis) {
        return new Entry(9, 0, 1, 0, timeMillis, write(timeMillis).mutation());
    }

    private static Entry write(long timeMillis) {
        Mutation write = new Mutation.Write(Location.of("storage.cfg"), 0, new byte[] {1});
        return new Entry(7, 1, 1, 3, timeMillis, write);
    }

    private static Redaction redaction(Entry entry, long replacedMillis) {
        Redaction.Write write = Redaction.Write.of(entry, (Mutation.Write) entry.mutation());
        return new Redaction(
                1,
                "id",
                "storage.cfg",
                "anna",
                "a",
                NOW,
                entry.timeMillis(),
                replacedMillis,
                3,
                4,
                List.of(write),
                List.of(),
                List.of(),
                List.of());
    }
}
