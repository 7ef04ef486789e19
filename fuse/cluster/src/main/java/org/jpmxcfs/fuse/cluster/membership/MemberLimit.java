package org.jpmxcfs.fuse.cluster.membership;

import java.util.Optional;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** How many members a Raft cluster may have, including witness and standbys. */
public final class MemberLimit {
    private MemberLimit() {}

    /** Why Raft cannot serve the members of a file; empty if it can. */
    public static Optional<String> excess(CorosyncConf conf) {
        int count = conf.members().size();
        return count > CorosyncConf.NODES_MAX
                ? Optional.of(
                        "it names %d members, and a Raft cluster has at most %d"
                                .formatted(count, CorosyncConf.NODES_MAX))
                : Optional.empty();
    }

    /** Refuses a further member if the cluster is full. */
    static void requireRoom(CorosyncConf conf) throws UserException {
        if (conf.members().size() >= CorosyncConf.NODES_MAX) {
            throw new UserException(
                    "the cluster has %d members, which is the maximum of Raft; remove a member first, or use Corosync as the engine"
                            .formatted(conf.members().size()));
        }
    }
}
