package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jpmxcfs.bench.disturbance.OperatorStep.Kind;
import org.jpmxcfs.bench.disturbance.OperatorStep.Manner;
import org.jpmxcfs.bench.disturbance.OperatorStep.Role;
import org.junit.jupiter.api.Test;

/** What a seed lets the operator do. */
class OperatorStepTest {
    private static final List<OperatorStep> STEPS =
            LongStream.rangeClosed(1, 20)
                    .boxed()
                    .flatMap(seed -> OperatorStep.of(seed).stream())
                    .toList();

    @Test
    void shouldDependOnTheSeedAlone() {
        assertEquals(OperatorStep.of(7), OperatorStep.of(7));
        assertNotEquals(OperatorStep.of(7), OperatorStep.of(9));
    }

    @Test
    void shouldUseEveryKindMannerAndSizeInTwentySeeds() {
        assertEquals(
                EnumSet.allOf(Kind.class),
                STEPS.stream().map(OperatorStep::kind).collect(Collectors.toSet()));
        assertEquals(
                EnumSet.allOf(Manner.class),
                STEPS.stream().map(OperatorStep::manner).collect(Collectors.toSet()));
        assertEquals(
                Set.of(3, 4),
                STEPS.stream().map(step -> step.ranks().size()).collect(Collectors.toSet()));
    }

    @Test
    void shouldRemoveTheLeaderAndAFollowerWhileAnotherOfThreeIsDown() {
        Set<Boolean> isLeader =
                STEPS.stream()
                        .filter(step -> step.kind() == Kind.REMOVE || step.kind() == Kind.DELNODE)
                        .filter(step -> step.isAnotherDown() && step.ranks().size() == 3)
                        .map(step -> step.rankOf(Role.TARGET) == 0)
                        .collect(Collectors.toSet());

        assertEquals(Set.of(true, false), isLeader);
    }

    @Test
    void shouldLetAMemberTakeItselfOutWhileAnotherOfThreeIsDown() {
        Set<Kind> kinds =
                STEPS.stream()
                        .filter(step -> step.isAnotherDown() && step.ranks().size() == 3)
                        .map(OperatorStep::kind)
                        .collect(Collectors.toSet());

        assertTrue(kinds.containsAll(Set.of(Kind.SEPARATE, Kind.LEAVE)), kinds::toString);
    }

    @Test
    void shouldLeaveTheConsoleAndAMajorityRunning() {
        assertFalse(STEPS.isEmpty());
        for (OperatorStep step : STEPS) {
            assertFalse(step.kind().destroys() && step.isAnotherDown(), step::describe);
            assertTrue(step.kind().removes() || step.manner() == Manner.PLAIN, step::describe);
            for (Role other : EnumSet.complementOf(EnumSet.of(Role.CONSOLE))) {
                assertNotEquals(step.rankOf(Role.CONSOLE), step.rankOf(other), step::describe);
            }
        }
    }
}
