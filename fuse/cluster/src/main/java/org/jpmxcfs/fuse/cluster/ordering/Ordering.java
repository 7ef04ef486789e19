package org.jpmxcfs.fuse.cluster.ordering;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.audit.AuditTrail;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.broadcast.StatusEntries;

/**
 * Where a node's changes get their order: from itself, from the cluster that it is in, or from the
 * pmxcfs that it observes.
 */
public interface Ordering extends BackgroundSync, AutoCloseable {
    /** The order; takes changes after {@link #begin} at the earliest. */
    Sequencer sequencer();

    /**
     * Begins to take part in a cluster. Without one, changes are accepted at once.
     *
     * @param entries status entries of this node, for the others, and theirs
     * @throws IOException when that is not possible; the message is one line with a remedy
     */
    default void begin(StatusEntries entries) throws IOException {}

    /**
     * Waits up to 3 s for a majority: the node is about to be used, and an election takes less than
     * a second.
     */
    default void awaitQuorum() {}

    /** On an observer, returns when the tree has the changes that pmxcfs has made until now. */
    default void catchUp() throws IOException {}

    /** False while an observer may lack changes that Proxmox on this node already sees. */
    default boolean isUpToDate() {
        return true;
    }

    /** The status entries that reach the other nodes, for one thread. */
    default ReportStore newReportStore(StatusEntries entries) {
        return new ReportStore.OfDaemon(entries);
    }

    /**
     * What carries the hashes of the audit trail; empty if the status entries reach the other
     * nodes.
     */
    default Optional<AuditTrail.Relay> newRelay(StatusEntries entries) {
        return Optional.empty();
    }

    /** The line of the cluster log that reports a start of this node. */
    default String startLine() {
        return "starting cluster log";
    }

    /**
     * Gives a line to the program that keeps the cluster log; false if the caller must submit it.
     */
    default boolean passOn(Mutation.LogMessage line) throws IOException {
        return false;
    }

    /** The nodes, as {@code .members} shows them; always with the same version. */
    MemberList membership();

    /**
     * The lines of the cluster log, newest first, if they are not part of the tree; otherwise
     * empty.
     */
    default Optional<List<LogLine>> log() {
        return Optional.empty();
    }

    /**
     * This node no longer needs the entries before an index. Returns the first one that its journal
     * must keep, since other nodes may need older ones.
     */
    default long keptFrom(long index) {
        return index;
    }

    /** The last entry that no node will fetch from this one, not even after an absence. */
    default long sharedIndex() {
        return Long.MAX_VALUE;
    }

    /**
     * Stops sending other nodes the entries up to an index, which the stored database holds.
     * Returns whether that is in force; it may take a further call.
     */
    default boolean withholdUpTo(long index) {
        return true;
    }

    /** The random seed of a new {@code cluster-id}; empty unless this node may write one now. */
    default Optional<String> clusterIdSeed() {
        return Optional.empty();
    }

    /** Begins a comparison of the trees of all members; {@link #status} shows its result. */
    default void verify() throws RefusedException {
        throw new RefusedException(
                "this node is not in a cluster", "check its own data with 'jpmxcfs db verify'");
    }

    /** Hands the leadership to another member, and returns when this one no longer leads. */
    default void moveLeader() throws RefusedException {
        throw new RefusedException("this node is not in a cluster, so it has no leader", "");
    }

    /**
     * Lets the members try other addresses, in addition to those of corosync.conf.
     *
     * @param addresses by the name of the member; none to end the attempt
     */
    default void connectAt(Map<String, String> addresses) throws RefusedException {
        throw new RefusedException("this node is not in a Raft cluster", "");
    }

    /** Who is not reached at the addresses of {@link #connectAt} so far, one line each. */
    default List<String> obstaclesAt(Map<String, String> addresses) throws RefusedException {
        throw new RefusedException("this node is not in a Raft cluster", "");
    }

    /**
     * Makes this node use a {@code corosync.conf} in the place of the tree's, which has cut it off
     * from the others.
     *
     * @throws IOException if that failed; it can be tried again
     */
    default void useConfig(byte[] corosyncConf) throws IOException {}

    /**
     * Adds some entries without effect to a journal whose indexes have a meaning on this node only.
     *
     * @return whether it reaches this index, or has indexes that all nodes share
     */
    default boolean fillJournal(long lastIndex) {
        return true;
    }

    /** The stored state was written again after it had been deleted. */
    default void stateRestored() {}

    OrderStatus status();

    /** Passes on a role that others depend on, since an election needs syncs. */
    @Override
    default void stopSyncing() {}

    /**
     * Stops within some seconds, unless a write to the disk takes longer. It syncs nothing if the
     * journal was handed over.
     */
    @Override
    void close();
}
