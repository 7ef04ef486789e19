package org.jpmxcfs.bench.disturbance;

import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The verdicts on what the {@link ClusterOperator} sees. Each names the broken rule, or is empty.
 */
final class QuorumRule {
    private QuorumRule() {}

    static boolean hasMajority(Set<String> voters, Set<String> running) {
        return 2 * voters.stream().filter(running::contains).count() > voters.size();
    }

    /**
     * Judges a command that was to remove a member, by the state after its end.
     *
     * @param isListed whether {@code corosync.conf} still has the member
     */
    static Optional<String> ofRemoval(
            String target,
            int exitStatus,
            boolean isListed,
            Set<String> voters,
            Set<String> running) {
        if (exitStatus != 0) {
            return isListed
                    ? Optional.empty()
                    : Optional.of("a removal failed after it had changed corosync.conf");
        }
        if (isListed || voters.contains(target)) {
            return Optional.of("a removal reported success, but the node is still a member");
        }
        return hasMajority(voters, running)
                ? Optional.empty()
                : Optional.of("a removal left no majority that runs");
    }

    /** A write must fail before and after the question, since the node may recover between. */
    static Optional<String> ofHealth(BooleanSupplier acceptsWrite, BooleanSupplier isHealthOk) {
        return !acceptsWrite.getAsBoolean()
                        && isHealthOk.getAsBoolean()
                        && !acceptsWrite.getAsBoolean()
                ? Optional.of("health is OK on a node whose writes fail")
                : Optional.empty();
    }
}
