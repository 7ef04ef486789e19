package org.jpmxcfs.fuse.status;

import java.util.ArrayList;
import java.util.List;

/**
 * Durations of the changes that were requested on this node, in classes of about double the time
 * each.
 *
 * @param bounds upper bound of each class, in seconds; the last is infinite
 * @param counts number of changes in each class
 */
public record ChangeTimes(List<Double> bounds, List<Long> counts) {
    private static final double MICROS_PER_SECOND = 1e6;

    public static final ChangeTimes NONE = new ChangeTimes(List.of(), List.of());

    public ChangeTimes since(ChangeTimes before) {
        if (before.counts.size() != counts.size()) {
            return this;
        }
        List<Long> later = new ArrayList<>();
        for (int i = 0; i < counts.size(); i++) {
            later.add(counts.get(i) - before.counts.get(i));
        }
        return new ChangeTimes(bounds, later);
    }

    public long count() {
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    /** A quantile of the durations in microseconds, interpolated; null if there are no changes. */
    public Double micros(double share) {
        double wanted = share * count();
        double seen = 0;
        for (int i = 0; i < counts.size(); i++) {
            if (counts.get(i) > 0 && seen + counts.get(i) >= wanted) {
                double low = i == 0 ? 0 : bounds.get(i - 1);
                double high = Double.isInfinite(bounds.get(i)) ? low : bounds.get(i);
                return MICROS_PER_SECOND * (low + (high - low) * (wanted - seen) / counts.get(i));
            }
            seen += counts.get(i);
        }
        return null;
    }
}
