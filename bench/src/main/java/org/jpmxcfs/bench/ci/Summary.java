package org.jpmxcfs.bench.ci;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.bench.jmh.Cost;
import org.openjdk.jmh.util.ListStatistics;

/** The results as one table in Markdown, with the verdict below it. */
record Summary(Measurements measured, Budgets budgets, Optional<Baseline> baseline) {
    private static final double CONFIDENCE = 0.95;

    /** The results of the revision that the times are compared with. */
    record Baseline(String revision, Measurements measured) {}

    String markdown() {
        List<String> titles = new ArrayList<>(List.of("stage", "µs"));
        baseline.ifPresent(
                other -> titles.addAll(List.of("µs of " + other.revision(), "ratio of times")));
        Stream.of(Cost.values()).map(Cost::title).forEach(titles::add);

        List<String> lines = new ArrayList<>();
        lines.add("## The write path on Java " + System.getProperty("java.version"));
        lines.add("");
        lines.add(row(titles));
        lines.add(row(Collections.nCopies(titles.size(), "---")));
        Stream.of(Stage.values()).map(stage -> row(cells(stage))).forEach(lines::add);
        lines.add("");
        lines.add(
                "All figures are for one operation, with budgets in brackets. Errors are 95 %"
                        + " confidence intervals. Times fail nothing.");
        lines.add("");
        List<String> violations = budgets.violations(measured);
        if (violations.isEmpty()) {
            lines.add("All costs are within their budgets.");
        }
        violations.forEach(violation -> lines.add("- **FAILED:** " + violation));
        return String.join("\n", lines) + "\n";
    }

    private static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |";
    }

    private List<String> cells(Stage stage) {
        List<Double> micros = measured.micros(stage);
        List<String> cells = new ArrayList<>(List.of(stage.key(), meanAndError(micros)));
        if (baseline.isPresent()) {
            List<Double> before = baseline.get().measured().micros(stage);
            cells.add(meanAndError(before));
            // The two runs of a round are adjacent, so a drift of the machine cancels out.
            cells.add(
                    meanAndError(
                            IntStream.range(0, before.size())
                                    .mapToObj(round -> micros.get(round) / before.get(round))
                                    .toList()));
        }
        Stream.of(Cost.values()).map(cost -> costCell(stage, cost)).forEach(cells::add);
        return cells;
    }

    private String costCell(Stage stage, Cost cost) {
        OptionalDouble counted = measured.cost(stage, cost);
        if (counted.isEmpty()) {
            return "";
        }
        double budget = budgets.of(stage, cost);
        String cell = Budgets.text(counted.getAsDouble()) + " (" + Budgets.text(budget) + ")";
        return counted.getAsDouble() > budget ? "**" + cell + "**" : cell;
    }

    private static String meanAndError(List<Double> rounds) {
        if (rounds.isEmpty()) {
            return "not measured";
        }
        ListStatistics statistics = new ListStatistics();
        rounds.forEach(statistics::addValue);
        double error = statistics.getMeanErrorAt(CONFIDENCE); // needs three rounds
        String mean = String.format(Locale.ROOT, "%.2f", statistics.getMean());
        return Double.isNaN(error) ? mean : String.format(Locale.ROOT, "%s ± %.2f", mean, error);
    }
}
