package org.jpmxcfs.fuse.health;

import java.util.List;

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
}
