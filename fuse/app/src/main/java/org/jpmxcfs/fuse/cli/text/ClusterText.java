package org.jpmxcfs.fuse.cli.text;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jpmxcfs.fuse.status.CorosyncStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import tools.jackson.databind.node.ObjectNode;

/** The state of a cluster for people: the counters of its engine become sentences. */
public final class ClusterText {
    private static final List<String> REWORDED =
            List.of(
                    "verifiedIndex",
                    "verificationEqual",
                    "verificationTime",
                    "synchronisedMembers",
                    "synchronisedTo",
                    "rowsPut",
                    "rowsRemoved",
                    "synchronisationTime",
                    "ring",
                    "nodeLossMillis");

    private static final String NOT_COMPARED =
            "not since the start; 'jpmxcfs cluster status --verify' does it";

    private ClusterText() {}

    /** The facts of a node's cluster, for {@link Facts#print}. */
    public static ObjectNode of(OrderStatus status) {
        ObjectNode facts = StatusJson.treeOf(status.cluster()).remove(REWORDED);
        facts.put("quorate", status.cluster().quorate() && !status.isCutOff());
        if (status.cluster() instanceof CorosyncStatus corosync) {
            addCorosync(facts, corosync, status.members());
        } else {
            long index = status.cluster().verifiedIndex();
            facts.put("treesCompared", index == 0 ? NOT_COMPARED : "at applied index " + index);
        }
        return facts;
    }

    private static void addCorosync(
            ObjectNode facts, CorosyncStatus cluster, List<OrderStatus.Member> members) {
        facts.put("treesCompared", comparison(cluster.verification()));
        if (cluster.synchronisation().synchronisationTime() != null) {
            facts.put("treesSynchronised", synchronisation(cluster.synchronisation(), members));
        }
        if (cluster.ring() > 0) {
            facts.put(
                    "membership",
                    "number %d; Corosync raises it when a node comes or goes"
                            .formatted(cluster.ring()));
        }
        if (cluster.nodeLossMillis() != null) {
            double seconds = cluster.nodeLossMillis() / 1e3;
            facts.put(
                    "ifNodeFails", String.format(Locale.ROOT, "writes pause for %.1f s", seconds));
        }
    }

    private static String comparison(CorosyncStatus.Verification last) {
        if (last.verificationTime() == null) {
            return NOT_COMPARED;
        }
        boolean areEqual = Boolean.TRUE.equals(last.verificationEqual());
        return time(last.verificationTime()) + (areEqual ? ": equal" : ": not known to be equal");
    }

    private static String synchronisation(
            CorosyncStatus.Synchronisation last, List<OrderStatus.Member> members) {
        String source =
                members.stream()
                        .filter(member -> Long.valueOf(member.id()).equals(last.synchronisedTo()))
                        .map(OrderStatus.Member::name)
                        .findFirst()
                        .orElse("node " + last.synchronisedTo());
        return "%s, from %s; files received here: %d, removed: %d"
                .formatted(
                        time(last.synchronisationTime()),
                        source,
                        last.rowsPut(),
                        last.rowsRemoved());
    }

    private static String time(long seconds) {
        return Facts.time(Instant.ofEpochSecond(seconds));
    }
}
