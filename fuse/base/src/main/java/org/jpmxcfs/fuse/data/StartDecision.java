package org.jpmxcfs.fuse.data;

import java.util.List;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StartFacts.Journal;

/**
 * What a start does with what it finds: the table of {@code docs/internals/start-up.md} as a pure
 * function.
 *
 * @param summary what happens; for {@link Mode#REFUSED} the reason and the remedy
 * @param warnings what an administrator should know or do, a sentence each
 */
public record StartDecision(Tree tree, Mode mode, String summary, List<String> warnings) {

    public enum Tree {
        /** That of {@code config.db}, with the entries of the journal that it lacks. */
        DATABASE,
        /** That of {@code config.db} as it is; what it lacks of the journal is superseded. */
        CHANGED_DATABASE,
        /** The last tree of the journal, at its own version. */
        JOURNAL,
        /** None; in cluster mode the machine's {@code corosync.conf} is the only file. */
        EMPTY,
        /** The same, read-only until the node has the cluster's tree, or quorum alone. */
        OF_CLUSTER
    }

    public enum Mode {
        /** Alone, writable. */
        SINGLE,
        /** In the cluster that Corosync carries. */
        COROSYNC,
        /** Read-only, without a connection to Corosync, which serves another cluster or daemon. */
        DETACHED,
        /** In a cluster of this program's own. */
        MEMBER,
        /** Not at all. */
        REFUSED
    }

    public static StartDecision of(StartFacts found) {
        boolean isMember = found.ownCluster().isPresent();
        return switch (found.engine()) {
            case LOCAL -> serve(stored(found), Mode.SINGLE, found, "", "");
            case NETTY ->
                    isMember
                            ? ofMember(found, found.ownCluster().get())
                            : refused(
                                    "--engine=raft: this node is not in a Raft cluster; create one with 'jpmxcfs cluster create', or join one with 'jpmxcfs cluster join'");
            case COROSYNC ->
                    isMember
                            ? refused(
                                    "--engine=corosync: this node is a member of a Raft cluster; leave it first with 'jpmxcfs cluster leave --to-local'")
                            : ofFiles(found);
            case AUTO -> isMember ? ofMember(found, found.ownCluster().get()) : ofFiles(found);
        };
    }

    private static StartDecision ofFiles(StartFacts found) {
        return found.stored().database() == DatabaseVerdict.MISSING
                        && !found.host().equals(Conf.WITHHELD)
                ? ofMissing(found)
                : ofTree(found, stored(found));
    }

    // --- config.db is missing -------------------------------------------------------------------

    /** Also {@code pvecm add} deletes it. Where others may have the tree, ours is not offered. */
    private static StartDecision ofMissing(StartFacts found) {
        Conf host = found.host();
        Journal journal = found.stored().journal();
        if (host.namesOthers(found.nodeName())) {
            String warning =
                    host.fault().isEmpty()
                            ? ""
                            : "corosync.conf of this machine cannot be read (%s), so this node may belong to a cluster and is read-only; correct the file, or run the node standalone with --local"
                                    .formatted(host.fault());
            return serve(Tree.OF_CLUSTER, Mode.COROSYNC, found, host.clusterName(), warning);
        }
        if (journal == Journal.DAMAGED) {
            return refused(found.stored().refusal());
        }
        if (journal == Journal.WHOLE && !found.tree().namesOthers(found.nodeName())) {
            return ofTree(found, Tree.JOURNAL);
        }
        Mode mode = host.text().isPresent() ? Mode.COROSYNC : Mode.SINGLE;
        return serve(Tree.EMPTY, mode, found, host.clusterName(), "");
    }

    // --- a tree is there ------------------------------------------------------------------------

    private static StartDecision ofTree(StartFacts found, Tree tree) {
        Conf own = found.tree();
        Conf host = found.host();
        if (!own.text().isPresent()) {
            return ofTreeWithoutCluster(found, tree);
        }
        if (host.equals(Conf.WITHHELD)) {
            return serve(tree, Mode.DETACHED, found, own.clusterName(), "");
        }
        if (!host.isOfClusterOf(own, found.nodeName())) {
            return serve(
                    tree,
                    Mode.DETACHED,
                    found,
                    own.clusterName(),
                    "the tree belongs to cluster %s, but corosync.conf of this machine to cluster %s: read-only; stop the daemon, then delete config.db to join %2$s, or delete that corosync.conf to stay in %1$s, and start it again"
                            .formatted(own.clusterName(), host.clusterName()));
        }
        String warning =
                host.isNewerThan(own)
                        ? "corosync.conf of this machine is newer than the one in the tree, and was not overwritten: to use the newer file in the cluster, copy it into the mount"
                        : "";
        return serve(tree, Mode.COROSYNC, found, own.clusterName(), warning);
    }

    private static StartDecision ofTreeWithoutCluster(StartFacts found, Tree tree) {
        if (found.engine() == Engine.COROSYNC && tree != null) {
            return refused(
                    "--engine=corosync: the tree in config.db has no corosync.conf, so joining with it could overwrite the cluster's files; to join a cluster, delete config.db and start again");
        }
        String warning =
                found.host().namesOthers(found.nodeName())
                        ? "corosync.conf of this machine names a cluster, but the tree has no corosync.conf: this node runs standalone; to join a Raft cluster, see 'jpmxcfs cluster join --help'; to join a Corosync cluster, stop the daemon, delete config.db and start it again"
                        : "";
        return serve(tree, Mode.SINGLE, found, "", warning);
    }

    // --- a member of a cluster of this program's own --------------------------------------------

    private static StartDecision ofMember(StartFacts found, String cluster) {
        Conf host = found.host();
        DatabaseVerdict database = found.stored().database();
        boolean isOfOtherCluster =
                host.parsed().isPresent()
                        && !host.clusterName().equals(cluster)
                        && !host.isOfClusterOf(found.tree(), found.nodeName());
        if (isOfOtherCluster && database == DatabaseVerdict.MISSING) {
            return refused(
                    "config.db is missing and corosync.conf of this machine names cluster %s, but this node is a member of cluster %s: leave that cluster with 'jpmxcfs cluster leave --to-local', or restore config.db"
                            .formatted(host.clusterName(), cluster));
        }
        Tree tree = stored(found);
        if (tree == Tree.CHANGED_DATABASE || tree == Tree.JOURNAL) {
            tree = found.stored().journal() == Journal.WHOLE ? Tree.JOURNAL : Tree.OF_CLUSTER;
        }
        String warning =
                isOfOtherCluster
                        ? "corosync.conf of this machine belongs to cluster %s: it is replaced by the corosync.conf of cluster %s, and backed up in the same directory"
                                .formatted(host.clusterName(), cluster)
                        : "";
        return serve(tree, Mode.MEMBER, found, cluster, warning);
    }

    // --- in common ------------------------------------------------------------------------------

    /** Which tree there is; null if it cannot be served. */
    private static Tree stored(StartFacts found) {
        if (!found.stored().refusal().isEmpty()) {
            return null;
        }
        return switch (found.stored().database()) {
            case USABLE -> Tree.DATABASE;
            case CHANGED -> Tree.CHANGED_DATABASE;
            case MISSING -> found.stored().journal() == Journal.MISSING ? Tree.EMPTY : Tree.JOURNAL;
            case DAMAGED -> Tree.JOURNAL;
        };
    }

    /** Serves a tree, unless there is none. The warning may be empty. */
    private static StartDecision serve(
            Tree tree, Mode mode, StartFacts found, String cluster, String warning) {
        if (tree == null) {
            return refused(found.stored().refusal());
        }
        String begins =
                switch (tree) {
                    case DATABASE ->
                            "takes the tree of config.db, and newer changes from the journal";
                    case CHANGED_DATABASE ->
                            "takes the tree of config.db without replaying the journal, since config.db was changed by another program or is an older copy";
                    case JOURNAL -> "rebuilds config.db from the journal";
                    case EMPTY, OF_CLUSTER -> "begins with an empty tree";
                };
        String serves =
                switch (mode) {
                    case COROSYNC ->
                            tree == Tree.OF_CLUSTER
                                    ? "is read-only until it has the tree of cluster " + cluster
                                    : "serves the tree in cluster " + cluster;
                    case DETACHED -> "is read-only and joins no cluster";
                    case MEMBER ->
                            (tree == Tree.OF_CLUSTER
                                            ? "copies the tree of another"
                                            : "serves the tree as a")
                                    + " member of cluster "
                                    + cluster;
                    default -> "serves the tree as a standalone node";
                };
        return new StartDecision(
                tree,
                mode,
                begins + "; " + serves,
                warning.isEmpty() ? List.of() : List.of(warning));
    }

    public static StartDecision refused(String reason) {
        return new StartDecision(Tree.DATABASE, Mode.REFUSED, reason, List.of());
    }
}
