package org.jpmxcfs.bench.ci;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.jpmxcfs.bench.jmh.Cost;

/** The results as tables in Markdown, with the verdict below them. */
record Summary(Measurements measured, Budgets budgets, Optional<Baseline> baseline) {
    /**
     * The results of the revision that the times are compared with.
     *
     * @param followerCalls paced calls on real daemons; empty if this machine cannot mount
     */
    record Baseline(String revision, Measurements measured, List<PairedTimes> followerCalls) {}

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
        baseline.ifPresent(other -> lines.addAll(followerTable(other)));
        lines.add(
                "All figures are for one operation, with budgets in brackets. Errors are 95 %"
                        + " confidence intervals. Times fail nothing.");
        lines.add("");
        baseline.ifPresent(other -> lines.addAll(losses(other)));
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

    private static List<String> followerTable(Baseline other) {
        if (other.followerCalls().isEmpty()) {
            return List.of(
                    "Calls on a follower were not measured: that needs root and /dev/fuse.", "");
        }
        List<String> lines = new ArrayList<>();
        lines.add(row(List.of("paced call", "µs", "µs of " + other.revision(), "ratio of times")));
        lines.add(row(Collections.nCopies(4, "---")));
        for (PairedTimes call : other.followerCalls()) {
            lines.add(row(Stream.concat(Stream.of(call.name()), call.cells().stream()).toList()));
        }
        lines.add("");
        return List.copyOf(lines);
    }

    private List<String> losses(Baseline other) {
        return Stream.concat(
                        Stream.of(Stage.values()).map(stage -> times(stage, other)),
                        other.followerCalls().stream())
                .filter(PairedTimes::isSlower)
                .map(times ->
                        "- **SLOWER:** %s takes more than %s times as long as in %s.\n"
                                .formatted(times.name(), PairedTimes.LOSS_MIN, other.revision()))
                .toList();
    }

    private PairedTimes times(Stage stage, Baseline other) {
        return new PairedTimes(stage.key(), measured.micros(stage), other.measured().micros(stage));
    }

    private List<String> cells(Stage stage) {
        List<String> cells = new ArrayList<>(List.of(stage.key()));
        if (baseline.isPresent()) {
            cells.addAll(times(stage, baseline.get()).cells());
        } else {
            cells.add(PairedTimes.meanAndError(measured.micros(stage)));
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
}
