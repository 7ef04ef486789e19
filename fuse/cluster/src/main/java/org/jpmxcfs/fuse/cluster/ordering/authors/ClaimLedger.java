package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.fuse.status.AuthorStatus.State;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * The recent steps of this node with their authors, and those of other nodes that lack one. What
 * services write is left out, except for requests to HA, so an idle cluster has no steps. Any
 * thread may use this; it does no I/O, and {@link AuthorExchange} moves its reports.
 */
public final class ClaimLedger {
    /** The user of an API request is named within this time, or never. */
    static final long CLAIM_NANOS_MAX = RequestUsers.NAMED_WITHIN.toNanos();

    /** Each report is sent whole, so one with few recent claims should be small. */
    private static final long KEPT_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /** More than fit in a report. */
    private static final int OWN_MAX = 2_048;

    private static final int UNNAMED_MAX = 4_096;

    /** The index of a step that an earlier process has reported. */
    private static final long NO_INDEX = -1;

    private final ClusterNodes nodes;
    private final Materializer materializer;
    private final LongSupplier nanoClock;
    private final Deque<Step> own = new ArrayDeque<>(); // the newest first
    private final Deque<Step> unnamed = new ArrayDeque<>(); // the oldest first
    private final Map<Integer, AuthorReport> reports = new HashMap<>();
    private long version; // of the tree at the last step or transfer
    private boolean hasNews = true; // since the last report of this node
    private volatile Runnable listener = () -> {};

    /** An entry of this node's journal; its claim has the author that is known so far. */
    private static final class Step {
        final long index;
        final int origin;
        final long nanos;
        Claim claim;

        Step(long index, int origin, long nanos, Claim claim) {
            this.index = index;
            this.origin = origin;
            this.nanos = nanos;
            this.claim = claim;
        }
    }

    public ClaimLedger(String nodeName, Materializer materializer, LongSupplier nanoClock) {
        this.nodes = new ClusterNodes(nodeName, materializer::tree);
        this.materializer = materializer;
        this.nanoClock = nanoClock;
        this.version = materializer.tree().version();
    }

    public ClusterNodes nodes() {
        return nodes;
    }

    /** Sets what runs when there is something to publish or to look for. It must not wait. */
    void onChange(Runnable action) {
        listener = action;
    }

    /** Applies an entry to the tree and notes its step. One thread at a time. */
    public Outcome apply(Entry entry) {
        Tree tree = materializer.tree();
        List<String> paths = entry.origin() == 0 ? List.of() : claimedPaths(entry, tree);
        int[] before = paths.stream().mapToInt(path -> Claim.fingerprint(tree, path)).toArray();
        long versionBefore = tree.version();
        Outcome outcome = materializer.apply(entry);
        if (entry.mutation() instanceof Transfer.Committed) {
            treeReplaced();
        } else if (tree.version() != versionBefore) {
            for (int i = 0; i < paths.size(); i++) {
                int after = Claim.fingerprint(tree, paths.get(i));
                Claim claim =
                        new Claim(
                                tree.version(),
                                entry.timeSeconds(),
                                before[i],
                                after,
                                entry.by(),
                                0);
                add(new Step(entry.index(), entry.origin(), nanoClock.getAsLong(), claim));
            }
        } else {
            LateAuthor.of(entry).filter(late -> nodes.isOwn(late.origin())).ifPresent(this::name);
        }
        return outcome;
    }

    /** The end of a temporary file needs no claim: that of the target identifies the rename. */
    private static List<String> claimedPaths(Entry entry, Tree tree) {
        List<String> paths = new ArrayList<>(Replayer.pathsOf(entry, tree));
        if (HaQueue.isFilledBy(entry.mutation(), paths, tree)) {
            return List.of(HaQueue.PATH);
        }
        if (paths.size() == 2 && AtomicWrites.isTemporary(paths.getFirst())) {
            paths.removeFirst();
        }
        paths.removeIf(BackgroundPaths::isOfServices);
        return List.copyOf(paths);
    }

    private synchronized void add(Step step) {
        version = step.claim.version();
        if (nodes.isOwn(step.origin)) {
            hasNews = true;
            if (step.claim.by().isKnown()) {
                own.addFirst(step);
                evictOwn(step.claim.seconds() - KEPT_SECONDS);
            }
        } else {
            unnamed.addLast(step);
            if (unnamed.size() > UNNAMED_MAX) {
                unnamed.removeFirst();
            }
        }
        listener.run();
    }

    private void evictOwn(long beforeSeconds) {
        while (own.size() > OWN_MAX || own.getLast().claim.seconds() < beforeSeconds) {
            own.removeLast();
        }
    }

    private synchronized void name(LateAuthor late) {
        long end = 0;
        for (Step step : own) {
            if (late.covers(step.index, step.origin, step.claim.by())) {
                end = Math.max(end, step.claim.version());
                step.claim = step.claim.madeBy(late.by(), end, late.client());
                hasNews = true;
            } else if (late.locates(step.index, step.origin, step.claim.by())) {
                step.claim = step.claim.madeBy(step.claim.by(), 0, late.client());
                hasNews = true;
            }
        }
        listener.run();
    }

    /** A transfer has replaced the tree, perhaps by one with a lower version. */
    public synchronized void treeReplaced() {
        version = materializer.tree().version();
        own.removeIf(step -> step.claim.version() > version);
        unnamed.removeIf(step -> step.claim.version() > version);
        hasNews = true;
        listener.run();
    }

    // --- the report of this node ----------------------------------------------------------------

    /** Keeps the claims that an earlier process of this node has published. */
    synchronized void resume(AuthorReport earlier) {
        long end = own.isEmpty() ? version + 1 : own.getLast().claim.version();
        earlier.claims().stream()
                .filter(claim -> claim.version() < end)
                .forEach(claim -> own.addLast(new Step(NO_INDEX, 0, 0, claim)));
    }

    synchronized boolean hasNews() {
        return hasNews;
    }

    synchronized AuthorReport takeReport(boolean isRunning) {
        hasNews = false;
        return new AuthorReport(isRunning, version, own.stream().map(step -> step.claim).toList());
    }

    // --- the reports of the others --------------------------------------------------------------

    /** Notes the present report of another node, or that it has none. */
    synchronized void receive(int node, Optional<AuthorReport> report) {
        reports.compute(node, (_, _) -> report.orElse(null));
    }

    synchronized Map<Integer, AuthorReport> reports() {
        return Map.copyOf(reports);
    }

    /**
     * The authors that the reports add to the journal; each is returned once. A user from
     * pveproxy's log is named as on the origin: first the worker, then its whole request at once.
     */
    synchronized List<LateAuthor> takeAuthors() {
        List<LateAuthor> found = new ArrayList<>();
        Map<Long, LateAuthor> requests = new LinkedHashMap<>(); // by their ends
        Map<Step, Claim> claimed = claimedSteps();
        claimed.forEach((step, claim) -> {
            boolean isLogged = claim.requestEnd() != 0;
            Author by = isLogged ? claim.by().withoutApiUser() : claim.by();
            String client = isLogged ? "" : claim.client();
            if (!by.equals(step.claim.by()) || !client.isEmpty()) {
                step.claim = step.claim.madeBy(by, 0, client);
                append(found, step);
            }
            if (isLogged) {
                requests.merge(
                        claim.requestEnd(),
                        new LateAuthor(step.index, step.index, step.origin, claim.by())
                                .from(claim.client()),
                        LateAuthor::through);
            }
        });
        unnamed.removeIf(step -> claimed.containsKey(step) && isComplete(step, claimed.get(step)));
        found.addAll(requests.values());
        return found;
    }

    private boolean isComplete(Step step, Claim claim) {
        return !claim.by().awaitsUser() && !(claim.awaitsRequest() && isRecent(step));
    }

    /** The unnamed steps that their origins have claimed, the oldest first. */
    private Map<Step, Claim> claimedSteps() {
        Map<Step, Claim> claimed = new LinkedHashMap<>();
        Map<Integer, Map<Long, List<Claim>>> claims = new HashMap<>();
        for (Step step : unnamed) {
            claims
                    .computeIfAbsent(step.origin, this::claimsByVersion)
                    .getOrDefault(step.claim.version(), List.of())
                    .stream()
                    .filter(step.claim::isOfSameStep)
                    .filter(claim -> claim.requestEnd() <= version)
                    // An observer may have the user from the cluster log already.
                    .filter(claim -> step.claim.by().apiUser().isEmpty() || !lacksUser(claim.by()))
                    .findFirst()
                    .ifPresent(claim -> claimed.put(step, claim));
        }
        return claimed;
    }

    /** A command such as {@code qm} lacks none: the log calls each of its users root@pam. */
    private static boolean lacksUser(Author by) {
        return by.apiUser().isEmpty() && (by.isApiWorker() || by.isTask());
    }

    private Map<Long, List<Claim>> claimsByVersion(int node) {
        return reports.containsKey(node)
                ? reports.get(node).claims().stream().collect(Collectors.groupingBy(Claim::version))
                : Map.of();
    }

    /** Joins only adjacent entries, because a reported author covers all entries in its range. */
    private static void append(List<LateAuthor> found, Step step) {
        LateAuthor next =
                new LateAuthor(
                        step.index,
                        step.index,
                        step.origin,
                        step.claim.by(),
                        LateAuthor.Source.REPORT,
                        step.claim.client());
        LateAuthor last = found.isEmpty() ? null : found.getLast();
        if (last != null
                && last.lastIndex() >= step.index - 1
                && last.origin() == next.origin()
                && last.by().equals(next.by())
                && last.client().equals(next.client())) {
            found.set(found.size() - 1, last.through(next));
        } else {
            found.add(next);
        }
    }

    /** The other nodes that are about to report a step, or the request behind one. */
    synchronized List<Integer> awaitedNodes() {
        return nodesOf(Claim::awaitsRequest);
    }

    private List<Integer> nodesOf(Predicate<Claim> isIncomplete) {
        return unnamed.stream()
                .filter(step -> isRecent(step) && isRunning(step.origin))
                .filter(step ->
                        !isReported(step) || isAhead(step.origin) || isIncomplete.test(step.claim))
                .map(step -> step.origin)
                .distinct()
                .toList();
    }

    /** Whether no recent step of any node still waits for its author. */
    synchronized boolean isSettled() {
        return nodesOf(claim -> claim.by().awaitsUser()).isEmpty()
                && own.stream().noneMatch(step -> isRecent(step) && step.claim.by().awaitsUser());
    }

    synchronized State stateOf(int node) {
        if (!isRunning(node)) {
            return reports.containsKey(node) ? State.STOPPED : State.NONE;
        }
        boolean isOverdue =
                unnamed.stream()
                        .filter(step -> step.origin == node)
                        .anyMatch(step -> !isRecent(step) && !isReported(step));
        return isOverdue ? State.SILENT : State.REPORTING;
    }

    private boolean isRunning(int node) {
        return reports.containsKey(node) && reports.get(node).isRunning();
    }

    private boolean isReported(Step step) {
        return reports.get(step.origin).version() >= step.claim.version();
    }

    /** Such a report may be of a database that was replaced since, and then lacks all new steps. */
    private boolean isAhead(int node) {
        return reports.get(node).version() > materializer.tree().version();
    }

    private boolean isRecent(Step step) {
        return step.index != NO_INDEX && nanoClock.getAsLong() - step.nanos < CLAIM_NANOS_MAX;
    }
}
