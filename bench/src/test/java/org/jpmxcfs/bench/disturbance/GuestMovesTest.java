package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a move counts as lost. */
class GuestMovesTest {
    private static final String GUEST = "101.conf";

    private final GuestMoves moves = new GuestMoves(on(1));

    @Test
    void shouldCountAGuestThatIsNotOnItsTargetAloneInTheEnd() {
        moves.acknowledged(GUEST, 1, 2);

        assertEquals(0, moves.countMisplaced(on(2)));
        assertEquals(1, moves.countMisplaced(on(1)));
        assertEquals(1, moves.countMisplaced(on(1, 2)));
        assertEquals(1, moves.countMisplaced(Map.of()));
    }

    @Test
    void shouldCountALostMoveThatALaterOneRepeats() {
        moves.acknowledged(GUEST, 1, 2);
        moves.acknowledged(GUEST, 1, 2);

        assertEquals(1, moves.countReverted());
        assertEquals(0, moves.countMisplaced(on(2)));
    }

    @Test
    void shouldAcceptBothOutcomesOfAMoveThatFailed() {
        moves.failed(GUEST, 1, 2);

        assertEquals(0, moves.countMisplaced(on(1)));
        assertEquals(0, moves.countMisplaced(on(2)));
        moves.acknowledged(GUEST, 2, 3);
        assertEquals(0, moves.countReverted());
    }

    @Test
    void shouldNotExcuseALossByAFailedMoveFromANodeThatTheGuestHadLeft() {
        moves.acknowledged(GUEST, 1, 2);
        moves.failed(GUEST, 1, 3);

        assertEquals(1, moves.countMisplaced(on(3)));
    }

    @Test
    void shouldExcuseAMissingGuestOnlyIfItsNodeWasEmptied() {
        moves.acknowledged(GUEST, 1, 2);

        moves.emptied(1);
        assertEquals(1, moves.countMisplaced(Map.of()));
        moves.emptied(2);
        assertEquals(0, moves.countMisplaced(Map.of()));
    }

    private static Map<String, List<Integer>> on(Integer... nodes) {
        return Map.of(GUEST, List.of(nodes));
    }
}
