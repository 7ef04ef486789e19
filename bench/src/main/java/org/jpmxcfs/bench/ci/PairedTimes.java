package org.jpmxcfs.bench.ci;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.openjdk.jmh.util.ListStatistics;

/**
 * The times of one operation in two builds, in microseconds for each round. The two times of a
 * round were measured together, so a drift of the machine cancels out in their ratio.
 *
 * @param other empty if that build was not measured
 */
record PairedTimes(String name, List<Double> own, List<Double> other) {
    /** A ratio counts as a loss if its whole confidence interval is above this. */
    static final double LOSS_MIN = 1.05;

    private static final double CONFIDENCE = 0.95;

    boolean isSlower() {
        ListStatistics ratios = statistics(ratios());
        return ratios.getMean() - ratios.getMeanErrorAt(CONFIDENCE) > LOSS_MIN;
    }

    /** The cells of a table: both times, and their ratio. */
    List<String> cells() {
        String ratio = meanAndError(ratios());
        return List.of(
                meanAndError(own), meanAndError(other), isSlower() ? "**" + ratio + "**" : ratio);
    }

    private List<Double> ratios() {
        return IntStream.range(0, other.size())
                .mapToObj(round -> own.get(round) / other.get(round))
                .toList();
    }

    static String meanAndError(List<Double> rounds) {
        if (rounds.isEmpty()) {
            return "not measured";
        }
        ListStatistics statistics = statistics(rounds);
        double error = statistics.getMeanErrorAt(CONFIDENCE); // needs three rounds
        String mean = String.format(Locale.ROOT, "%.2f", statistics.getMean());
        return Double.isNaN(error) ? mean : String.format(Locale.ROOT, "%s ± %.2f", mean, error);
    }

    private static ListStatistics statistics(List<Double> values) {
        ListStatistics statistics = new ListStatistics();
        values.forEach(statistics::addValue);
        return statistics;
    }
}
