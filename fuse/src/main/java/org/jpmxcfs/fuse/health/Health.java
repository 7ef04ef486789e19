package org.jpmxcfs.fuse.health;

import java.util.List;

/**
 * The verdict on a node.
 *
 * @param level that of the worst reason
 * @param reasons the worst first; those of level OK are remarks
 */
public record Health(HealthReport.Level level, List<HealthReport.Finding> reasons) {}
