package org.jpmxcfs.fuse.cluster.membership;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * How many members a Raft cluster may have, including witness and standbys.
 *
 * <p>Older versions refuse a {@code corosync.conf} with more than {@value #OLDER_VOTERS_MAX}
 * voters. As leader, such a member would follow the last file that it accepted, and remove the
 * newer members. So all members must be known to be new before the cluster passes that number, and
 * no older node may join afterwards.
 */
public final class MemberLimit {
    private static final int OLDER_VOTERS_MAX = 32;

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

    /**
     * Refuses a further member if the cluster is full.
     *
     * @param kind null for a node with a mount
     * @param olderMembers the names of the members that are not known to support a large cluster
     */
    static void requireRoom(CorosyncConf conf, Kind kind, Supplier<Optional<String>> olderMembers)
            throws UserException {
        if (conf.members().size() >= CorosyncConf.NODES_MAX) {
            throw new UserException(
                    "the cluster has %d members, which is the maximum of Raft; remove a member first, or use Corosync as the engine"
                            .formatted(conf.members().size()));
        }
        boolean passesOlderLimit = kind != Kind.STANDBY && voterCount(conf) == OLDER_VOTERS_MAX;
        Optional<String> older = passesOlderLimit ? olderMembers.get() : Optional.empty();
        if (older.isPresent()) {
            throw new UserException(upgradeAdvice(older.get()));
        }
    }

    /**
     * The members in effect. They decide whether a file that was edited by hand may add members.
     *
     * @param supportsMore whether the member with an id has reported support for a large cluster
     */
    public record PresentMembers(List<Member> members, IntPredicate supportsMore) {
        /** Why the new members of a file have to wait, with the remedy. */
        public Optional<String> objectionTo(CorosyncConf conf) {
            long count = members.stream().filter(member -> member.kind() != Kind.STANDBY).count();
            if (voterCount(conf) <= OLDER_VOTERS_MAX || count > OLDER_VOTERS_MAX) {
                return Optional.empty();
            }
            // A node that is only listed never reports, and never gets its vote.
            return members.stream()
                    .filter(member -> member.voter() || member.kind() == Kind.STANDBY)
                    .filter(member -> !supportsMore.test(member.id()))
                    .map(Member::name)
                    .reduce((one, next) -> one + ", " + next)
                    .map(older ->
                            "the new members of corosync.conf are not added: "
                                    + upgradeAdvice(older));
        }

        /** The members of a file, without those that have to wait. */
        public List<Member> admitted(CorosyncConf conf) {
            return objectionTo(conf).isEmpty()
                    ? conf.members()
                    : conf.members().stream().filter(this::contains).toList();
        }

        private boolean contains(Member listed) {
            return members.stream().anyMatch(member -> member.id() == listed.id());
        }
    }

    private static String upgradeAdvice(String olderMembers) {
        return "%s may run a jpmxcfs version that supports only %d voting members; upgrade and start jpmxcfs there first"
                .formatted(olderMembers, OLDER_VOTERS_MAX);
    }

    /** Refuses a node that has an older version if it could not read the file with itself in it. */
    static void requireReadableByOlder(CorosyncConf conf, String node) throws UserException {
        if (voterCount(conf) > OLDER_VOTERS_MAX) {
            throw new UserException(
                    "the jpmxcfs version on %s supports only %d voting members; upgrade jpmxcfs there first"
                            .formatted(node, OLDER_VOTERS_MAX));
        }
    }

    private static long voterCount(CorosyncConf conf) {
        return conf.members().stream().filter(Member::voter).count();
    }
}
