package org.jpmxcfs.bench.disturbance;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.bench.ha.HaRecording;

/**
 * What the clients of one cluster saw during a sequence of disturbances.
 *
 * @param lost acknowledged changes that a node lacks in the end, or that a later one ignored
 * @param failures the number of failed calls, by node, activity and error; see {@link Attempts}
 * @param waits the number of calls that succeeded after a long wait within their limit
 * @param secondsOfLongestWait the longest of those waits
 * @param staleReads how often the target of a move claimed quorum and lacked the guest
 * @param secondsWithoutSave the longest time in which no node saved
 * @param secondsUnableToSave the sum over all nodes of the times in which one could not save
 * @param secondsWithoutRenewal the longest time in which an HA service did not update its watchdog
 * @param expiredWatchdogs the number of nodes that would have been reset
 * @param resetHealthyNodes those of them that belong to a majority which nothing disturbed
 * @param brokenRules what the {@link ClusterOperator} found
 * @param hasRecovered whether all nodes saved again after the last disturbance
 */
record ClientReport(
        int acknowledged,
        int lost,
        Map<String, Integer> failures,
        int waits,
        double secondsOfLongestWait,
        int staleReads,
        int quorumLosses,
        double secondsWithoutSave,
        double secondsUnableToSave,
        double secondsWithoutRenewal,
        int expiredWatchdogs,
        int resetHealthyNodes,
        List<String> brokenRules,
        boolean hasRecovered) {
    static final String HEADING =
            "acknowledged | lost | failed calls | waits | stale reads | quorum losses |"
                    + " without a save | unable to save | without a renewal | watchdogs expired";

    static final ClientReport NONE =
            new ClientReport(0, 0, Map.of(), 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of(), true);

    /**
     * A save counts as late after a second, and that can differ on each node and in each outage.
     */
    private static final double SAVE_TOLERANCE_SECONDS = 5;

    /** Renewals are a round apart, so equal outages can differ by that. */
    private static final double RENEWAL_TOLERANCE_SECONDS = HaRecording.ROUND.toSeconds();

    int failedCalls() {
        return failures.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Sums the counts and the time unable to save, and takes the longer of the other times. */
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
                waits + other.waits,
                Math.max(secondsOfLongestWait, other.secondsOfLongestWait),
                staleReads + other.staleReads,
                quorumLosses + other.quorumLosses,
                Math.max(secondsWithoutSave, other.secondsWithoutSave),
                secondsUnableToSave + other.secondsUnableToSave,
                Math.max(secondsWithoutRenewal, other.secondsWithoutRenewal),
                expiredWatchdogs + other.expiredWatchdogs,
                resetHealthyNodes + other.resetHealthyNodes,
                Stream.concat(brokenRules.stream(), other.brokenRules.stream()).toList(),
                hasRecovered && other.hasRecovered);
    }

    /** The guarantees that were broken, whatever pmxcfs does. */
    List<String> violations() {
        List<String> found = violationsOfAnyEngine();
        if (staleReads > 0) {
            found.add("the target of a move lacked its guest");
        }
        return found;
    }

    /** The same without stale reads: only with Raft does a move wait for its target. */
    List<String> violationsOfAnyEngine() {
        List<String> found = new ArrayList<>(brokenRules);
        if (lost > 0) {
            found.add("acknowledged changes were lost");
        }
        if (resetHealthyNodes > 0) {
            found.add("the watchdog of a healthy node expired");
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
        if (secondsWithoutRenewal > peer.secondsWithoutRenewal + RENEWAL_TOLERANCE_SECONDS) {
            found.add("a watchdog went longer without an update");
        }
        if (secondsUnableToSave > peer.secondsUnableToSave + SAVE_TOLERANCE_SECONDS) {
            found.add("nodes could not save for longer");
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
                "%d | %d | %d | %d, up to %.1f s | %d | %d | %.1f s | %.1f s | %.1f s | %d%s",
                acknowledged,
                lost,
                failedCalls(),
                waits,
                secondsOfLongestWait,
                staleReads,
                quorumLosses,
                secondsWithoutSave,
                secondsUnableToSave,
                secondsWithoutRenewal,
                expiredWatchdogs,
                hasRecovered ? "" : "; no recovery");
    }
}
