package org.jpmxcfs.bench.disturbance;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the clients of one cluster saw during a sequence of disturbances.
 *
 * @param lost acknowledged changes that a node lacks in the end, or that a later one ignored
 * @param failures the number of failed calls, by node, activity and error
 * @param staleReads how often the target of a move claimed quorum and lacked the guest
 * @param secondsWithoutSave the longest time in which no node saved
 * @param secondsWithoutRenewal the longest time in which a node did not renew its HA lock
 * @param hasRecovered whether all nodes saved again after the last disturbance
 */
record ClientReport(
        int acknowledged,
        int lost,
        Map<String, Integer> failures,
        int staleReads,
        int quorumLosses,
        double secondsWithoutSave,
        double secondsWithoutRenewal,
        int expiredWatchdogs,
        boolean hasRecovered) {
    static final String HEADING =
            "acknowledged | lost | failed calls | stale reads | quorum losses | without a save |"
                    + " without a renewal | watchdogs expired";

    static final ClientReport NONE = new ClientReport(0, 0, Map.of(), 0, 0, 0, 0, 0, true);

    int failedCalls() {
        return failures.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Sums the counts, and takes the longer times. */
    ClientReport plus(ClientReport other) {
        return new ClientReport(
                acknowledged + other.acknowledged,
                lost + other.lost,
                Stream.of(failures, other.failures)
                        .flatMap(map -> map.entrySet().stream())
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey,
                                        Map.Entry::getValue,
                                        Integer::sum,
                                        TreeMap::new)),
                staleReads + other.staleReads,
                quorumLosses + other.quorumLosses,
                Math.max(secondsWithoutSave, other.secondsWithoutSave),
                Math.max(secondsWithoutRenewal, other.secondsWithoutRenewal),
                expiredWatchdogs + other.expiredWatchdogs,
                hasRecovered && other.hasRecovered);
    }

    /** The guarantees that were broken, whatever pmxcfs does. */
    List<String> violations() {
        List<String> found = new ArrayList<>();
        if (lost > 0) {
            found.add("acknowledged changes were lost");
        }
        if (staleReads > 0) {
            found.add("the target of a move lacked its guest");
        }
        if (!hasRecovered) {
            found.add("the cluster did not recover");
        }
        return found;
    }

    /** The violations, and where the peer did better. */
    List<String> shortfallsBeside(ClientReport peer) {
        List<String> found = violations();
        if (expiredWatchdogs > peer.expiredWatchdogs) {
            found.add("more watchdogs expired");
        }
        if (failedCalls() > peer.failedCalls()) {
            found.add("more calls failed");
        }
        return found;
    }

    /** The cells below {@link #HEADING}. */
    String cells() {
        return String.format(
                Locale.ROOT,
                "%d | %d | %d | %d | %d | %.1f s | %.1f s | %d%s",
                acknowledged,
                lost,
                failedCalls(),
                staleReads,
                quorumLosses,
                secondsWithoutSave,
                secondsWithoutRenewal,
                expiredWatchdogs,
                hasRecovered ? "" : "; no recovery");
    }
}
