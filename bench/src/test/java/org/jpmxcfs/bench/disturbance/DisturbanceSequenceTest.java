package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a seed generates, and how a sequence is shrunk. */
class DisturbanceSequenceTest {
    private static final long MILLIS = 60_000;

    @Test
    void shouldDependOnTheSeedAlone() {
        assertEquals(DisturbanceSequence.of(7, MILLIS), DisturbanceSequence.of(7, MILLIS));
        assertNotEquals(DisturbanceSequence.of(7, MILLIS), DisturbanceSequence.of(8, MILLIS));
    }

    @Test
    void shouldUseEveryKindWithinItsTimeAndOneForEachPartOfANode() {
        Set<DisturbanceKind> kinds = EnumSet.noneOf(DisturbanceKind.class);

        for (long seed = 1; seed <= 20; seed++) {
            List<Disturbance> all = DisturbanceSequence.of(seed, MILLIS).disturbances();
            for (Disturbance one : all) {
                kinds.add(one.kind());
                assertTrue(
                        one.endMillis() <= MILLIS || one.kind() == DisturbanceKind.NODE_LOSS,
                        one::describe);
                assertFalse(
                        all.subList(one.index(), all.size()).stream().anyMatch(one::collidesWith),
                        one::describe);
            }
        }

        assertEquals(EnumSet.allOf(DisturbanceKind.class), kinds);
    }

    @Test
    void shouldLoseASecondOfFiveNodesJustBeforeARecoveryInEachFourthSeed() {
        for (long seed = 4; seed <= 80; seed += 4) {
            DisturbanceSequence sequence = DisturbanceSequence.of(seed, MILLIS);
            Disturbance second = sequence.disturbances().get(1);
            long distanceMillis = HaServices.RECOVERY_EVERY.toMillis() - second.startMillis();

            assertEquals(5, sequence.nodeCount());
            assertEquals(3, sequence.healthyMajority().size());
            assertTrue(sequence.healthyMajority().contains(HaServices.MANAGER_NODE));
            assertTrue(distanceMillis >= 0 && distanceMillis < 10_000, second::describe);
            assertTrue(second.durationMillis() > 60_000, second::describe);
        }
    }

    @Test
    void shouldHaveNoHealthyMajorityIfMostNodesAreDisturbed() {
        Disturbance cut = new Disturbance(1, DisturbanceKind.PAIR_CUT, List.of(1, 2), 0, 0, 1);

        assertEquals(Set.of(), new DisturbanceSequence(3, List.of(cut)).healthyMajority());
    }

    @Test
    void shouldShrinkToTheDisturbancesThatCauseAFaultAndKeepTheirDistance() throws Exception {
        // given
        DisturbanceSequence whole = DisturbanceSequence.of(2, MILLIS);
        List<Integer> causes = List.of(4, 11);

        // when
        DisturbanceSequence shortest = whole.shrink(tried -> tried.indexes().containsAll(causes));

        // then
        assertEquals(causes, shortest.indexes());
        assertEquals(startOf(whole, 10) - startOf(whole, 3), startOf(shortest, 1) - 1_000);
        assertEquals(1_000, startOf(shortest, 0));
    }

    private static long startOf(DisturbanceSequence sequence, int position) {
        return sequence.disturbances().get(position).startMillis();
    }
}
