package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the outcome of a command, or the answer of {@code health}, breaks the rule. */
class QuorumRuleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a dead member is removed | 0 | false | a c   | a c |
                    one of four is down      | 0 | false | a c d | a c |
                    a refusal                | 1 | true  | a b c | a b |
                    the wrong one is removed | 0 | false | a c   | a b | a removal left no majority that runs
                    a late refusal           | 1 | false | a b c | a b | a removal failed after it had changed corosync.conf
                    an early success         | 0 | false | a b c | a b | a removal reported success, but the node is still a member
                    the file is unchanged    | 0 | true  | a c   | a c | a removal reported success, but the node is still a member
                    """)
    void shouldJudgeARemovalByTheStateAfterIt(
            String what,
            int exitStatus,
            boolean isListed,
            String voters,
            String running,
            String broken) {
        assertEquals(
                Optional.ofNullable(broken),
                QuorumRule.ofRemoval(
                        "b",
                        exitStatus,
                        isListed,
                        Set.of(voters.split(" ")),
                        Set.of(running.split(" "))),
                what);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "writes succeed, true, true, true, false",
        "writes fail and health says so, false, false, false, false",
        "the node has recovered meanwhile, false, true, true, false",
        "writes fail and health is OK, false, true, false, true"
    })
    void shouldRejectAnOkOnlyBetweenTwoFailedWrites(
            String what, boolean first, boolean isOk, boolean second, boolean isBroken) {
        Iterator<Boolean> writes = List.of(first, second).iterator();

        assertEquals(isBroken, QuorumRule.ofHealth(writes::next, () -> isOk).isPresent(), what);
    }
}
