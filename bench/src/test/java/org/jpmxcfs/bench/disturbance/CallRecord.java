package org.jpmxcfs.bench.disturbance;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** What the clients of one node have seen since a load began. */
final class CallRecord {
    private final Map<String, Long> longestMillis = new HashMap<>();
    private final Map<String, Integer> refusals = new TreeMap<>();
    private boolean isQuorate = true;
    private long lastLookNanos;
    private long nanosWithoutQuorum;

    synchronized void noteCall(String activity, long millis) {
        longestMillis.merge(activity, millis, Math::max);
    }

    synchronized void noteRefusal(String activity, String reason) {
        refusals.merge(activity + ": " + reason, 1, Integer::sum);
    }

    /** A lack of quorum counts until the next look. */
    synchronized void noteQuorum(boolean isQuorateNow) {
        long nowNanos = System.nanoTime();
        nanosWithoutQuorum += isQuorate ? 0 : nowNanos - lastLookNanos;
        isQuorate = isQuorateNow;
        lastLookNanos = nowNanos;
    }

    /** The duration of the longest call of any activity. */
    synchronized long longestMillis() {
        return longestMillis.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /** Fails if no such call has ended, since 0 would pass for a good result. */
    synchronized long longestMillis(String activity) {
        Long millis = longestMillis.get(activity);
        if (millis == null) {
            throw new IllegalStateException("no call of the activity '" + activity + "' has ended");
        }
        return millis;
    }

    /** The number of calls that returned an error, by activity and error. */
    synchronized Map<String, Integer> refusals() {
        return new TreeMap<>(refusals);
    }

    synchronized long millisWithoutQuorum() {
        return TimeUnit.NANOSECONDS.toMillis(nanosWithoutQuorum);
    }
}
