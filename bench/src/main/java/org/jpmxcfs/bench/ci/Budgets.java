package org.jpmxcfs.bench.ci;

import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Properties;
import java.util.Set;
import org.jpmxcfs.bench.jmh.Cost;
import org.jpmxcfs.log.util.UserException;

/** The most that one operation may cost, from lines such as {@code append.syncs = 0.05}. */
final class Budgets {
    private static final MathContext FOUR_DIGITS = new MathContext(4);

    private final Path file;
    private final Properties limits = new Properties();

    Budgets(Path file) throws IOException {
        this.file = file;
        try (Reader reader = Files.newBufferedReader(file)) {
            limits.load(reader);
        }
        Set<String> keys = new HashSet<>();
        for (Stage stage : Stage.values()) {
            for (Cost cost : Cost.values()) {
                keys.add(key(stage, cost));
            }
        }
        for (String key : limits.stringPropertyNames()) {
            if (!keys.contains(key) || !limits.getProperty(key).matches("\\d+(\\.\\d+)?")) {
                throw new UserException(
                        "%s: the line of '%s' is no budget; write STAGE.COST = NUMBER"
                                .formatted(file, key));
            }
        }
    }

    private static String key(Stage stage, Cost cost) {
        return stage.key() + "." + cost.key();
    }

    /** Zero without a line, so that a new kind of cost is noticed. */
    double of(Stage stage, Cost cost) {
        return Double.parseDouble(limits.getProperty(key(stage, cost), "0"));
    }

    /** A line for each cost that exceeds its budget, or that has a budget and was not counted. */
    List<String> violations(Measurements measured) {
        List<String> lines = new ArrayList<>();
        for (Stage stage : Stage.values()) {
            for (Cost cost : Cost.values()) {
                OptionalDouble counted = measured.cost(stage, cost);
                String key = key(stage, cost);
                if (counted.isEmpty() && limits.containsKey(key)) {
                    lines.add(
                            "%s was not counted; repair the benchmark, or remove the budget from %s"
                                    .formatted(key, file));
                } else if (counted.orElse(0) > of(stage, cost)) {
                    lines.add(
                            "%s is %s for each operation, above the budget of %s; remove the added work, or raise the budget in %s"
                                    .formatted(
                                            key,
                                            text(counted.orElseThrow()),
                                            text(of(stage, cost)),
                                            file));
                }
            }
        }
        return lines;
    }

    /** A cost or a budget with four significant digits, and at most four decimals. */
    static String text(double amount) {
        return BigDecimal.valueOf(Math.round(amount * 10_000), 4)
                .round(FOUR_DIGITS)
                .stripTrailingZeros()
                .toPlainString();
    }
}
