package org.jpmxcfs.fuse.cluster.switchover;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.MemberLimit;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The command's part in a change of the cluster's engine. It changes nothing before {@link
 * #decide}; {@link #close} before that leaves the cluster as it was.
 */
public final class Switchover implements AutoCloseable {
    /** The longest wait for answers: a node waits up to 30 s for its links to all others. */
    public static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(45);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * Entries that a node may add to its journal while the decision is written: more than a second
     * can bring.
     */
    private static final long ENTRIES_MAX = 10_000;

    /**
     * Entries without effect that a journal can take for each node of the cluster. A node with HA
     * causes as many entries in a week. They take about 60 MB before they are compressed.
     */
    private static final long FILLERS_PER_NODE = 1_000_000;

    /** What a journal can take in the smallest clusters. */
    private static final long FILLERS_MIN = 5_000_000;

    /** Within that time, a journal does not grow by {@link #ENTRIES_MAX}. */
    private static final long FRESH_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final long FILL_NANOS_MAX = TimeUnit.MINUTES.toNanos(15);
    private static final String TOO_SHORT =
            "this node's journal is more than %d million entries behind another node's, too far for a switch to Raft: remove the node from the cluster, and let it join again after the engine switch";

    private final SwitchoverFiles files;
    private final ClusterAuthority authority;
    private final MembershipFile membership;
    private final ClusterLock lock; // of the members
    private final CorosyncConf conf; // when the nodes were asked
    private final LongConsumer pauseNanos;
    private SwitchoverRequest request;
    private boolean isAuthorityNew;
    private boolean isDecided;

    private Switchover(SharedFiles files, CorosyncConf conf, LongConsumer pauseNanos) {
        this.files = new SwitchoverFiles(files);
        this.authority = new ClusterAuthority(files);
        this.membership = new MembershipFile(files);
        this.lock = ClusterLock.ofFile(files, CorosyncConf.PATH, pauseNanos);
        this.conf = conf;
        this.pauseNanos = pauseNanos;
    }

    /**
     * Asks all nodes to prepare for an engine. The members can change while they do; {@link
     * #decide} notices that.
     *
     * @param pauseNanos waits for so many nanoseconds, or less
     * @throws UserException if another change is under way
     */
    public static Switchover begin(SharedFiles files, Engine engine, LongConsumer pauseNanos)
            throws IOException {
        CorosyncConf conf = new MembershipFile(files).read();
        Optional<String> excess = MemberLimit.excess(conf);
        if (engine == Engine.NETTY && excess.isPresent()) {
            throw new UserException(
                    "corosync.conf does not allow a switch to Raft: %s; keep Corosync, or remove nodes"
                            .formatted(excess.get()));
        }
        Switchover begun = new Switchover(files, conf, pauseNanos);
        return begun.lock.hold(locked -> {
            begun.ask(locked, engine);
            return begun;
        });
    }

    private void ask(SharedFiles locked, Engine engine) throws IOException {
        if (files.decision().isPresent()) {
            throw new UserException(
                    "an engine switch is already in progress: see 'jpmxcfs cluster status'");
        }
        if (engine == Engine.NETTY) {
            isAuthorityNew = new ClusterAuthority(locked).createIfMissing(conf.clusterName());
        }
        request = new SwitchoverRequest(UUID.randomUUID().toString(), engine, 0, 0);
        new SwitchoverFiles(locked).ask(request);
    }

    public CorosyncConf conf() {
        return conf;
    }

    /** Settings of corosync.conf that only Corosync knows, one line for each; normally none. */
    public List<String> withoutEffect() {
        return request.engine() == Engine.NETTY ? conf.withoutEffect() : List.of();
    }

    /**
     * The answers by the names of the nodes. Waits up to 45 s; a node that is silent has none.
     *
     * @throws IOException if the tree cannot be read
     */
    public Map<String, NodeReadiness> answers() throws IOException {
        Map<String, NodeReadiness> answers = await(ANSWER_NANOS_MAX, answer -> true);
        long last = lastIndex(answers);
        long fillersMax = Math.max(FILLERS_MIN, FILLERS_PER_NODE * conf.nodes().size());
        String tooShort = TOO_SHORT.formatted(fillersMax / 1_000_000);
        answers.replaceAll((node, answer) ->
                request.engine() == Engine.NETTY
                                && answer.isReady()
                                && last - answer.lastIndex() > fillersMax
                        ? new NodeReadiness(answer.id(), tooShort, answer.lastIndex())
                        : answer);
        return answers;
    }

    private Map<String, NodeReadiness> await(long nanosMax, Predicate<NodeReadiness> isAwaited)
            throws IOException {
        long startNanos = System.nanoTime();
        Map<String, NodeReadiness> answers = new LinkedHashMap<>();
        while (true) {
            for (Member node : conf.nodes()) {
                files.answer(request, node.name())
                        .filter(isAwaited)
                        .ifPresent(answer -> answers.put(node.name(), answer));
            }
            if (answers.size() == conf.nodes().size()
                    || System.nanoTime() - startNanos >= nanosMax) {
                return answers;
            }
            pauseNanos.accept(PAUSE_NANOS);
        }
    }

    private static long lastIndex(Map<String, NodeReadiness> answers) {
        return answers.values().stream().mapToLong(NodeReadiness::lastIndex).max().orElse(0);
    }

    /**
     * Lets the journals of all nodes become about equally long, while the cluster works. That can
     * take minutes where a node is much younger than another.
     *
     * @param answers those of all nodes, all ready
     * @return their next answers
     * @throws UserException if a node does not answer in time
     */
    public Map<String, NodeReadiness> fillJournals(Map<String, NodeReadiness> answers)
            throws IOException {
        long last = lastIndex(answers);
        boolean isFilled =
                request.engine() != Engine.NETTY
                        || answers.values().stream()
                                .allMatch(answer -> last - answer.lastIndex() < ENTRIES_MAX);
        if (isFilled) {
            return answers;
        }
        Map<String, NodeReadiness> next = answers;
        long startNanos;
        do {
            startNanos = System.nanoTime();
            next = fillJournals(lastIndex(next) + 1);
            // After a long wait the first answers are old: those journals have grown meanwhile.
        } while (System.nanoTime() - startNanos > FRESH_NANOS_MAX);
        return next;
    }

    private Map<String, NodeReadiness> fillJournals(long index) throws IOException {
        for (Member node : conf.nodes()) {
            files.removeAnswer(node.name());
        }
        request = new SwitchoverRequest(request.id(), request.engine(), index, 0);
        files.ask(request);
        Map<String, NodeReadiness> next =
                await(FILL_NANOS_MAX, answer -> answer.lastIndex() >= index);
        if (next.size() < conf.nodes().size()) {
            throw new UserException(
                    "not all nodes have prepared their journals for the engine switch in time: they continue to do so; check their logs, and try again later; nothing was changed");
        }
        return next;
    }

    /**
     * Decides: from one entry in the order of the present engine on, changes wait for the next one.
     *
     * @param answers those of all nodes, all ready
     * @param addedCount entries that this node has added to its journal since its answer
     * @throws UserException if the request was ended meanwhile; the engine stays the same
     */
    public void decide(Map<String, NodeReadiness> answers, long addedCount) throws IOException {
        isDecided = lock.hold(locked -> decide(new SwitchoverFiles(locked), answers, addedCount));
    }

    private boolean decide(
            SwitchoverFiles locked, Map<String, NodeReadiness> answers, long addedCount)
            throws IOException {
        CorosyncConf now = membership.read();
        if (!now.nodes().equals(conf.nodes()) || !now.links().equals(conf.links())) {
            throw new UserException(
                    "the cluster membership changed during the engine switch; nothing was changed: try again");
        }
        long start = lastIndex(answers) + addedCount + ENTRIES_MAX;
        boolean isAsked = isAsked();
        if (isAsked) {
            request = new SwitchoverRequest(request.id(), request.engine(), 0, start);
            locked.ask(request);
        }
        if (!isAsked || !locked.decide()) {
            throw new UserException(
                    "another program has cancelled this engine switch; nothing was changed");
        }
        return true;
    }

    /** Whether the tree still has this request, and not that of another command. */
    private boolean isAsked() throws IOException {
        return files.request().filter(now -> now.id().equals(request.id())).isPresent();
    }

    /** Removes the request, unless it was decided, and what belongs to it. */
    @Override
    public void close() throws IOException {
        if (isDecided || !isAsked()) {
            return; // the answers stay until the next request, which replaces them
        }
        files.cancel();
        for (Member node : conf.nodes()) {
            files.removeAnswer(node.name());
        }
        if (isAuthorityNew) {
            authority.remove();
        }
    }
}
