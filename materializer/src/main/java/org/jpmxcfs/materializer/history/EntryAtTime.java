package org.jpmxcfs.materializer.history;

/**
 * The last entry at a time.
 *
 * @param isUncertain whether a clock was set back around that time, or the clocks of the nodes
 *     disagreed by minutes
 */
public record EntryAtTime(long index, boolean isUncertain) {}
