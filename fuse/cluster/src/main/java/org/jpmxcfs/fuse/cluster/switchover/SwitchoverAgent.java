package org.jpmxcfs.fuse.cluster.switchover;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.cluster.ordering.Ordering;
import org.jpmxcfs.fuse.cluster.ordering.ReplaceableSequencer;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.jpmxcfs.transport.corosync.cpg.CpgGroup;
import org.jpmxcfs.transport.corosync.sync.FileGroup;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in a change of the cluster's engine, between Corosync and the program's own: answers
 * the request in the tree, and carries the decision out.
 *
 * <p>At most one engine accepts changes, whatever fails:
 *
 * <ul>
 *   <li>The decision is one entry in the order of the old engine. A node that applies it accepts
 *       nothing more from that engine.
 *   <li>From the request on, Corosync's group accepts changes only with a majority of the nodes, as
 *       the own engine always does. No node is in both.
 *   <li>A node that missed the decision follows the others once they use the new engine.
 *   <li>After the change, a node with files from before it sees those that use the own engine in a
 *       group of Corosync, and accepts no changes.
 *   <li>A node that has applied it returns to Corosync if a majority can: nodes that use Corosync,
 *       or have stored nothing for the new engine. No majority has stored a change then.
 * </ul>
 */
public final class SwitchoverAgent implements TreeListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SwitchoverAgent.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SHOW_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long OTHERS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long READY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** After that time, a request whose command has ended is removed. */
    private static final long REQUEST_NANOS_MAX = TimeUnit.MINUTES.toNanos(20);

    /** Elections among connected nodes take less than a second. */
    private static final long LEADER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Corosync's group of the nodes that have stored nothing for the new engine. */
    private static final String RETURNING_GROUP = "jpmxcfs_returning";

    private static final String REQUEST = nameOf(SwitchoverFiles.REQUEST);
    private static final String DECISION = nameOf(Tree.SEAL);

    private final String nodeName;
    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final ReplaceableSequencer sequencer;
    private final Host host;
    private final EngineConversion conversion;
    private final DiskCheck disk;
    private final BackgroundTask task =
            new BackgroundTask(
                    "switchover",
                    LOOK_NANOS,
                    this::look,
                    (reason, failure) ->
                            LOG.warn("the engine switch cannot proceed yet: {}", reason));
    private final Map<String, CpgGroup> groups = new HashMap<>(); // that this node is in; by thread
    private volatile Seal seal; // null while the tree has no decision
    private volatile long awaitedSinceNanos; // a majority with the engine that is decided
    private Preparation preparation; // null while there is no request; by the thread

    public interface Host {
        Engine engine();

        Ordering ordering();

        /** Whether this daemon may connect to the machine's Corosync. */
        boolean mayUseCorosync();

        /**
         * Ends the engine in use, and begins with the one that the data directory asks for then.
         *
         * @param conversion changes the data directory while no engine uses it
         * @throws IOException if that fails, or the next engine cannot begin. It can be tried again
         */
        void replaceEngine(Conversion conversion) throws IOException;
    }

    @FunctionalInterface
    public interface Conversion {
        void run() throws IOException;
    }

    /**
     * The decision in the tree.
     *
     * @param isApplied whether this node has applied its entry; otherwise it came with the tree of
     *     another node
     * @param index that of the entry; 0 if it is from before the start
     */
    private record Seal(boolean isApplied, long index) {
        private static final Seal RECEIVED = new Seal(false, 0);
    }

    public SwitchoverAgent(
            String nodeName,
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            ReplaceableSequencer sequencer,
            Host host) {
        this.nodeName = nodeName;
        this.data = data;
        this.journal = journal;
        this.materializer = materializer;
        this.sequencer = sequencer;
        this.host = host;
        this.conversion = new EngineConversion(nodeName, data, journal, materializer);
        this.disk = new DiskCheck(data);
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    public SwitchoverAgent start() {
        materializer.tree().listeners().add(this);
        if (isSealed() && seal == null) { // decided while this node started, or before
            decided(new Seal(true, 0));
        }
        task.start();
        return this;
    }

    // --- what happens in the tree ---------------------------------------------------------------

    @Override
    public void named(Attributes node) {
        if (node.name().equals(DECISION) && isSealed()) {
            decided(new Seal(true, materializer.tree().appliedIndex() + 1));
        }
        wakeFor(node);
    }

    @Override
    public void unnamed(Attributes node) {
        if (node.name().equals(DECISION) && !isSealed()) {
            decided(null);
        }
        wakeFor(node);
    }

    // The tree itself knows it only after its listeners.
    private boolean isSealed() {
        return materializer.tree().find(Tree.SEAL) != null;
    }

    /** Holds changes from the decision on, and releases them when it is carried out. */
    private void decided(Seal now) {
        awaitedSinceNanos = System.nanoTime();
        seal = now;
        if (now == null) {
            sequencer.release();
        } else {
            sequencer.hold();
        }
    }

    private void wakeFor(Attributes node) {
        if (node.name().equals(REQUEST) || node.name().equals(DECISION)) {
            task.wake();
        }
    }

    @Override
    public void replaced() {
        decided(isSealed() ? Seal.RECEIVED : null);
        task.wake();
    }

    // --- by the thread --------------------------------------------------------------------------

    private long look() throws IOException {
        boolean isUnderWay;
        try {
            isUnderWay = follow();
        } finally {
            // Nodes with files from before the change see that, and accept no changes.
            show(SwitchoverFiles.OWN_ENGINE_GROUP, hasChanged() && host.engine() == Engine.NETTY);
        }
        if (isUnderWay) {
            return LOOK_NANOS;
        }
        return hasChanged() ? SHOW_NANOS : BackgroundTask.UNTIL_WOKEN; // Corosync may start later
    }

    private boolean hasChanged() throws IOException {
        return NodeRecord.of(data).hasChangedEngine();
    }

    /**
     * Shows other nodes the state of this one, by its membership in a group of Corosync.
     *
     * @return whether this node is in the group; never without Corosync
     */
    private boolean show(String group, boolean isMember) {
        if (!host.mayUseCorosync()) {
            return false;
        }
        CpgGroup present = groups.get(group);
        if (present != null && !(isMember && present.isOpen())) {
            groups.remove(group).close();
        }
        if (isMember && !groups.containsKey(group)) {
            try {
                groups.put(group, CpgGroup.enter(group));
            } catch (CorosyncCallException notNow) {
                return false;
            }
        }
        return isMember;
    }

    /** Ids of the nodes that show themselves in a group; none without Corosync. */
    private Set<Integer> nodesIn(List<Member> nodes, String group) {
        return host.mayUseCorosync() ? CorosyncCheck.present(nodes, group) : Set.of();
    }

    private SequencedFiles files() {
        return new SequencedFiles(materializer::tree, host.ordering().sequencer());
    }

    /** Does what is due, and returns whether a change of the engine is under way. */
    private boolean follow() throws IOException {
        SwitchoverFiles files = new SwitchoverFiles(files());
        Optional<SwitchoverRequest> decision = files.decision();
        Optional<SwitchoverRequest> request = files.request();
        if (decision.isPresent()) {
            carryOut(decision.get());
        } else if (request.isEmpty()) {
            endPreparation();
            show(RETURNING_GROUP, false);
        } else if (!isPreparedFor(request.get())) {
            prepare(request.get());
        } else if (!host.ordering().sequencer().isQuorate() && preparation.haveOthersChanged()) {
            followOthers(request.get());
        } else if (!preparation.isAnswered(request.get())) {
            while (!task.isStopped() && !host.ordering().fillJournal(request.get().fillIndex())) {
                task.rest(READY_NANOS); // the cluster goes on working
            }
            answer();
        } else if (isLeftBehind()) {
            files.cancel();
        }
        return decision.isPresent() || request.isPresent();
    }

    private boolean isPreparedFor(SwitchoverRequest request) {
        return preparation != null && preparation.request.id().equals(request.id());
    }

    private void beginPreparation(SwitchoverRequest request) {
        endPreparation();
        preparation = new Preparation(request);
    }

    private void prepare(SwitchoverRequest request) throws IOException {
        beginPreparation(request);
        String trouble =
                preparation.examine(
                        files(),
                        () ->
                                !task.isStopped()
                                        && materializer.tree().find(SwitchoverFiles.REQUEST)
                                                != null);
        LOG.info(
                "a switch of the cluster's engine to {} was requested: this node is {}",
                request.engine().title(),
                trouble.isEmpty() ? "ready" : "not ready: " + trouble);
        answer();
    }

    private void answer() throws IOException {
        SwitchoverFiles files = new SwitchoverFiles(files());
        preparation.answer(files, journal.lastIndex());
        if (files.request().isEmpty() && files.decision().isEmpty()) {
            files.removeAnswer(nodeName);
        }
    }

    private void endPreparation() {
        if (preparation != null) {
            preparation.close();
        }
        preparation = null;
    }

    /** Whether the request is so old that its command must have ended, and all nodes are online. */
    private boolean isLeftBehind() {
        OrderStatus order = host.ordering().status();
        return System.nanoTime() - preparation.beganNanos > REQUEST_NANOS_MAX
                && order.onlineCount() == order.members().size();
    }

    /** Carries the decision out, and lets the cluster go on with the first change of its engine. */
    private void carryOut(SwitchoverRequest decision) throws IOException {
        Seal present = seal;
        if (host.engine() != decision.engine()) {
            // The own engine applies only what is committed. With Corosync, a decision that came
            // with the tree of another node is one that no majority has followed: it is removed.
            if (present == null) {
                return; // the tree is about to report how it came
            }
            if (present.isApplied || host.engine() == Engine.NETTY) {
                changeOrReturn(decision, present.index);
            }
        }
        while (!task.isStopped() && isSealed()) {
            if (host.ordering().sequencer().isQuorate()) {
                files().delete(Tree.SEAL);
            } else if (isLate()) {
                resolve(decision);
                return; // the next look is due in a second
            }
            task.rest(READY_NANOS);
        }
    }

    private boolean isLate() {
        return System.nanoTime() - awaitedSinceNanos > LEADER_NANOS_MAX;
    }

    /** Changes the engine. If the new one cannot begin for long, this node may return. */
    private void changeOrReturn(SwitchoverRequest decision, long index) throws IOException {
        try {
            changeEngine(decision, index);
            awaitedSinceNanos = System.nanoTime();
        } catch (IOException e) {
            if (!isLate() || !returnIfPossible(decision)) {
                throw e;
            }
        }
    }

    /** The engine in use has had no majority for long: looks for one with the other engine. */
    private void resolve(SwitchoverRequest decision) throws IOException {
        if (decision.engine() == Engine.COROSYNC) {
            return; // a majority has decided, and will be there once Corosync has quorum
        }
        if (host.engine() == Engine.NETTY) {
            returnIfPossible(decision);
            return;
        }
        if (!isPreparedFor(decision)) {
            beginPreparation(decision);
        }
        if (preparation.haveOthersChanged()) {
            followOthers(decision);
        }
    }

    private void changeEngine(SwitchoverRequest decision, long index) throws IOException {
        long startNanos = System.nanoTime();
        LinkIdentity identity = isPreparedFor(decision) ? preparation.identity : null;
        endPreparation();
        if (host.engine() == Engine.NETTY) {
            awaitOthers(index);
        }
        host.replaceEngine(() -> conversion.carryOut(decision, identity));
        LOG.info(
                "the cluster has changed its engine to {}, which took this node {} ms",
                decision.engine().title(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    /**
     * Waits until the other members have applied the decision, too: without a majority they would
     * not learn that it is committed.
     */
    private void awaitOthers(long decidedIndex) {
        long startNanos = System.nanoTime();
        while (!task.isStopped()
                && System.nanoTime() - startNanos < OTHERS_NANOS_MAX
                && !host.ordering().status().members().stream()
                        .filter(member -> member.isLinked() && !member.self())
                        .map(member -> member.report().appliedIndex())
                        .allMatch(index -> index != null && index >= decidedIndex)) {
            task.rest(READY_NANOS);
        }
    }

    /** The others have changed their engine while this node was away. */
    private void followOthers(SwitchoverRequest request) throws IOException {
        LinkIdentity identity = preparation.identity;
        endPreparation();
        show(RETURNING_GROUP, false);
        host.replaceEngine(
                request.engine() == Engine.NETTY
                        ? () -> conversion.join(identity)
                        : conversion::leave);
        LOG.warn(
                "the cluster has changed its engine while this node was offline: this node copies the tree from another node");
    }

    /**
     * Returns to Corosync if a majority can, after a decision for the own engine.
     *
     * @return whether this node uses Corosync again; otherwise the engine in use stays
     */
    private boolean returnIfPossible(SwitchoverRequest decision) throws IOException {
        if (!canReturn(decision)) {
            return false;
        }
        host.replaceEngine(() -> {
            if (canReturn(decision)) { // it has stored nothing until its end
                LOG.warn(
                        "the new engine was not started by a majority of the nodes: this node returns to Corosync, as other nodes have done");
                decided(Seal.RECEIVED); // until it is removed
                conversion.leave();
            }
        });
        return host.engine() == Engine.COROSYNC;
    }

    private boolean canReturn(SwitchoverRequest decision) throws IOException {
        Tree tree = materializer.tree();
        if (!isSealed() || journal.committedIndex() > tree.appliedIndex()) {
            return false; // the new engine has committed a change after all
        }
        boolean hasStored = journal.lastIndex() > decision.startIndex();
        if (!show(RETURNING_GROUP, !hasStored) && !hasStored) {
            return false; // without Corosync there is nothing to return to
        }
        List<Member> nodes = conversion.conf().nodes();
        Set<Integer> able = new HashSet<>(nodesIn(nodes, FileGroup.NAME));
        able.addAll(nodesIn(nodes, RETURNING_GROUP));
        return able.size() >= SwitchoverFiles.majorityOf(tree);
    }

    @Override
    public void close() {
        materializer.tree().listeners().remove(this);
        if (task.stop()) {
            endPreparation();
            groups.values().forEach(CpgGroup::close);
        }
    }

    /** What a node has done for a request to change the engine. */
    private final class Preparation {
        private final SwitchoverRequest request;
        private final long beganNanos = System.nanoTime();

        // With it, the other nodes know this one in a cluster of the own engine.
        private LinkIdentity identity; // null if the engine needs none, or there is a problem
        private LinkCheck links; // null likewise
        private String trouble = "";
        private long answeredIndex = -1; // end of the journal in the newest answer

        Preparation(SwitchoverRequest request) {
            this.request = request;
        }

        /**
         * Finds out why this node cannot change its engine, in one line; empty if it can. That
         * takes up to 41 s.
         *
         * @param isAsked whether the answer is still wanted
         */
        String examine(SequencedFiles files, BooleanSupplier isAsked) {
            try {
                List<Member> nodes = conversion.conf().nodes();
                if (request.engine() == Engine.COROSYNC) {
                    trouble =
                            host.mayUseCorosync()
                                    ? CorosyncCheck.trouble(conversion.conf())
                                    : "the daemon there does not run on the system's data directory, so it does not use Corosync: start it with --corosync-conf";
                } else {
                    connect(nodes);
                    String firewall =
                            PortRules.risk(
                                    files::read,
                                    conversion.self(),
                                    nodes,
                                    conversion.conf().links());
                    trouble = firewall.isEmpty() ? links.trouble(isAsked) : firewall;
                }
                if (trouble.isEmpty()) {
                    trouble = disk.trouble(materializer.tree(), Instant.now());
                }
            } catch (IOException e) {
                trouble = FailureText.of(e);
            }
            return trouble;
        }

        private void connect(List<Member> nodes) throws IOException {
            identity = conversion.identify(request);
            links = new LinkCheck(identity, nodes, conversion.conf().links());
        }

        /** Whether the command has an answer that says how far the journal was filled. */
        boolean isAnswered(SwitchoverRequest now) {
            return answeredIndex >= now.fillIndex();
        }

        void answer(SwitchoverFiles files, long lastIndex) throws IOException {
            files.answer(nodeName, new NodeReadiness(request.id(), trouble, lastIndex));
            answeredIndex = lastIndex;
        }

        /** Whether the other nodes use the engine of the request, without this one. */
        boolean haveOthersChanged() throws IOException {
            List<Member> nodes = conversion.conf().nodes();
            if (request.engine() == Engine.COROSYNC) {
                return !nodesIn(nodes, FileGroup.NAME).isEmpty();
            }
            if (links == null) { // this node has not seen the request
                connect(nodes);
            }
            return links.haveOthersCommitted();
        }

        /** Ends the connections: the port is free then. */
        void close() {
            if (links != null) {
                links.close();
            }
        }
    }
}
