package org.jpmxcfs.fuse.health;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdict on a node.
 *
 * @param level that of the worst reason
 * @param reasons the worst first; those of level OK are remarks
 */
public record Health(HealthReport.Level level, List<HealthReport.Finding> reasons) {
    /** The verdict with a further reason. */
    public Health with(HealthReport.Level severity, String text) {
        HealthReport report = new HealthReport();
        reasons.forEach(reason -> report.add(reason.level(), reason.text()));
        report.add(severity, text);
        return report.verdict();
    }

    /** What a healthy daemon does, in one word. */
    public static String activity(boolean isObserver) {
        return isObserver ? "recording" : "serving";
    }

    /** What follows the level in the line that {@code health} prints. */
    public String text(String activity) {
        Stream<String> first =
                level == HealthReport.Level.OK ? Stream.of(activity) : Stream.empty();
        return Stream.concat(first, reasons.stream().map(HealthReport.Finding::text))
                .collect(Collectors.joining("; "));
    }
}
