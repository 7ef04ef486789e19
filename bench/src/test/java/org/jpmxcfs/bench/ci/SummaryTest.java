package org.jpmxcfs.bench.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.bench.jmh.Cost;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdict and the table of {@code bench/run ci}, from results in JMH's format. */
class SummaryTest {
    @TempDir Path temp;

    /** The time and the syncs of one append. */
    private record Round(double micros, double syncs) {}

    @Test
    void shouldPassIfOneRoundKeepsItsBudgetHoweverSlowItIs() throws IOException {
        // given
        Measurements measured = appends(new Round(900, 0.3), new Round(700, 0.01));

        // when
        String text = summary(measured, "append.syncs = 0.05");

        // then
        assertTrue(text.contains("| append | 800.00 |  |  | 0.01 (0.05) |  |  |"), text);
        assertTrue(text.endsWith("All costs are within their budgets.\n"), text);
    }

    @Test
    void shouldNameACostAboveItsBudget() throws IOException {
        // when
        String text = summary(appends(new Round(1, 1)), "append.syncs = 0.05");

        // then
        assertTrue(text.contains("| **1 (0.05)** |"), text);
        assertTrue(text.contains("**FAILED:** append.syncs is 1 for each operation"), text);
    }

    @Test
    void shouldFailForACostWithoutABudgetAndForABudgetWithoutACost() throws IOException {
        // when
        List<String> violations = budgets("flush.rows = 2").violations(appends(new Round(1, 0.01)));

        // then
        assertEquals(2, violations.size(), violations::toString);
        assertTrue(violations.get(0).contains("above the budget of 0;"), violations::toString);
        assertTrue(violations.get(1).contains("flush.rows was not counted"), violations::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"apend.syncs = 1", "append.syncs = 1,000", "append.syncs = NaN"})
    void shouldRefuseALineThatIsNoBudget(String line) {
        UserException refusal = assertThrows(UserException.class, () -> budgets(line));

        assertTrue(refusal.getMessage().contains("is no budget"), refusal::getMessage);
    }

    @Test
    void shouldCompareTheTimesOfEachRound() throws IOException {
        // given a machine that slows down from round to round
        Measurements own = appends(new Round(2, 0), new Round(4, 0), new Round(6, 0));
        Measurements other = appends(new Round(1, 0), new Round(2, 0), new Round(3, 0));

        // when
        String text =
                new Summary(
                                own,
                                budgets(""),
                                Optional.of(new Summary.Baseline("main", other, List.of())))
                        .markdown();

        // then
        assertTrue(text.contains("| stage | µs | µs of main | ratio of times |"), text);
        assertTrue(text.contains("| append | 4.00 ± 4.97 | 2.00 ± 2.48 | **2.00 ± 0.00** |"), text);
        assertTrue(text.contains("Calls on a follower were not measured"), text);
    }

    @Test
    void shouldMarkOnlyARatioWhoseWholeIntervalIsAboveTheLimit() throws IOException {
        // given
        Measurements same = appends(new Round(1, 0), new Round(1, 0), new Round(1, 0));
        List<Double> before = List.of(100.0, 100.0, 100.0);
        List<PairedTimes> calls =
                List.of(
                        new PairedTimes("loss", List.of(119.0, 120.0, 121.0), before),
                        new PairedTimes("noise", List.of(105.0, 120.0, 135.0), before),
                        new PairedTimes("small", List.of(104.0, 104.0, 104.0), before));

        // when
        String text =
                new Summary(
                                same,
                                budgets(""),
                                Optional.of(new Summary.Baseline("main", same, calls)))
                        .markdown();

        // then
        assertTrue(
                text.contains("| loss | 120.00 ± 2.48 | 100.00 ± 0.00 | **1.20 ± 0.02** |"), text);
        assertEquals(
                List.of("- **SLOWER:** loss takes more than 1.05 times as long as in main."),
                text.lines().filter(line -> line.contains("SLOWER")).toList());
    }

    @Test
    void shouldHaveABudgetOfAllocationForEachStage() throws IOException {
        // given
        Budgets checkedIn = new Budgets(Path.of("budgets.properties"));

        // when, then
        for (Stage stage : Stage.values()) {
            assertTrue(checkedIn.of(stage, Cost.ALLOCATED_BYTES) > 0, stage::key);
        }
    }

    private String summary(Measurements measured, String budget) throws IOException {
        return new Summary(measured, budgets(budget), Optional.empty()).markdown();
    }

    private Budgets budgets(String text) throws IOException {
        return new Budgets(Files.writeString(temp.resolve("budgets.properties"), text));
    }

    private Measurements appends(Round... rounds) throws IOException {
        Measurements measured = new Measurements();
        for (Round round : rounds) {
            String json =
                    """
                    [{"benchmark": "%s", "primaryMetric": {"score": %s},
                      "secondaryMetrics": {"syncs": {"score": %s}}}]
                    """
                            .formatted(
                                    Stage.APPEND.benchmark(),
                                    round.micros() * Stage.APPEND.iterationSize(),
                                    round.syncs());
            measured.read(Files.writeString(temp.resolve("round.json"), json));
        }
        return measured;
    }
}
