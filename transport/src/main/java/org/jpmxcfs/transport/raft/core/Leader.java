package org.jpmxcfs.transport.raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * What a leader does: appends entries, replicates and commits them, notices when it has lost its
 * majority, and transfers leadership.
 *
 * <p>A commit needs only a majority. So new entries go at once to as many peers as that takes, and
 * a little later to the others, in one message that also says what is committed. This halves the
 * messages for each change. A peer that falls behind delays a change only by this short time,
 * because another one takes its place.
 */
final class Leader {
    /** The journal is kept for a peer that lives but lags, up to this many entries. */
    private static final long LAG_COUNT_MAX = 100_000;

    /** Entries in flight to all peers together, in bytes; each may have one message more. */
    private static final int FLIGHT_BYTES_MAX = 32 << 20;

    /** The delay of messages to the other peers grows by one unit for this many peers. */
    private static final int PEERS_PER_NOTICE = 8;

    /** Election timeouts between two attempts of a witness to hand leadership over. */
    private static final int HAND_OVER_TIMEOUTS = 10;

    private static final long NO_INDEX = -1;

    private record Uncommitted(long index, int origin, int bytes) {}

    private final TermState termState;
    private final Log log;
    private final RaftSettings settings;
    private final Timeouts timeouts;
    private final Arbiter arbiter;
    private final SnapshotSender snapshotSender;

    private final Map<Integer, Progress> peers = new TreeMap<>(); // by node id, without this one
    private final Map<Integer, Message.Stopped> stops = new HashMap<>(); // the newest, by node id
    private long peersAsOf; // index of the committed members that they are; else NO_INDEX
    private boolean active;
    private long openedAt; // index of the entry that opened this leader's term
    private long createdTerm = Log.UNKNOWN; // of the newest entry that this replica has created
    private long createdIndex;
    private long heartbeatAtNanos;
    private long committedAtHeartbeat; // index

    // As of the last heartbeat.
    private long majorityHeardNanos;
    private int unheardHeartbeats; // since that time has changed
    private boolean isMuted;

    private final Deque<Uncommitted> backlog = new ArrayDeque<>();
    private long backlogBytes;

    private final Set<Integer> fastPeers = new HashSet<>(); // get new entries at once
    private long fastPeersFor; // newest entry when they were chosen
    private boolean isNoticePending; // a peer lacks an entry, or the index that is committed
    private long noticeAtNanos;

    private int successor; // 0 when no transfer of leadership is under way
    private boolean successorCampaigns;
    private long transferEndNanos;
    private OptionalLong handOverNanos = OptionalLong.empty(); // the last attempt of a witness

    Leader(
            TermState termState,
            Log log,
            RaftSettings settings,
            Timeouts timeouts,
            Arbiter arbiter,
            SnapshotSender snapshotSender) {
        this.termState = termState;
        this.log = log;
        this.settings = settings;
        this.timeouts = timeouts;
        this.arbiter = arbiter;
        this.snapshotSender = snapshotSender;
    }

    boolean isActive() {
        return active;
    }

    /** Whether an entry of the own term is committed and delivered, as membership changes need. */
    boolean isEstablished() {
        return active && log.deliveredIndex() >= openedAt;
    }

    /** Whether an entry of the own term is committed, so that the committed index is current. */
    boolean hasCommitted() {
        return active && log.committedIndex() >= openedAt;
    }

    /** Takes over: the new term is opened with an entry of its own (3.6.2, 6.4). */
    void begin(Step step) {
        termState.lead(step.nowNanos);
        active = true;
        isMuted = false;
        backlog.clear();
        backlogBytes = 0;
        isNoticePending = false;
        heartbeatAtNanos = step.nowNanos;
        handOverNanos = OptionalLong.empty();
        openedAt = log.lastIndex() + 1;
        peersAsOf = NO_INDEX;
        addPeers(step.nowNanos);
        append(new Mutation.TermOpened(), step);
    }

    void end() {
        active = false;
        successor = 0;
        peers.clear();
        snapshotSender.end();
    }

    /** Time until the next message to a peer without a further input; unlimited without peers. */
    long restNanos(long nowNanos) {
        if (peers.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long heartbeat = heartbeatAtNanos - nowNanos;
        return isNoticePending && !isMuted
                ? Math.min(heartbeat, noticeAtNanos - nowNanos)
                : heartbeat;
    }

    // --- append and commit ----------------------------------------------------------------------

    boolean hasRoom() {
        return backlogBytes < settings.backlogBytesMax() && log.hasRoom();
    }

    /**
     * Whether a peer's request is behind its {@linkplain Submissions#WINDOW window}. Earlier terms
     * do not matter: a request of this term was sent after all of theirs, and within the window.
     */
    boolean isLate(int origin, ClientRequest request) {
        Progress peer = peers.get(origin);
        return peer != null && request.id() <= peer.newestRequestId - Submissions.WINDOW;
    }

    void order(int origin, ClientRequest request, Step step) {
        append(origin, request, arbiter.decide(request.mutation()), step);
    }

    void append(Mutation mutation, Step step) {
        append(termState.self(), new ClientRequest(0, 0, Author.UNKNOWN, mutation), mutation, step);
    }

    private void append(int origin, ClientRequest request, Mutation decided, Step step) {
        Entry entry =
                new Entry(
                        log.lastIndex() + 1,
                        termState.term(),
                        origin,
                        request.id(),
                        request.timeMillis(),
                        request.by(),
                        decided);
        log.append(entry, step);
        createdTerm = entry.term();
        createdIndex = entry.index();
        int bytes = Weight.of(entry);
        backlog.addLast(new Uncommitted(entry.index(), origin, bytes));
        backlogBytes += bytes;
        scheduleNotice(step.nowNanos);
        Progress peer = peers.get(origin);
        if (peer != null) {
            peer.awaitedIndex = entry.index();
            peer.newestRequestId = Math.max(peer.newestRequestId, request.id());
        }
    }

    /** Commits what a majority has, if an entry of the own term is among it (3.6.2). */
    void commit(Step step) {
        if (log.committedIndex() == log.lastIndex()) {
            return;
        }
        long index = log.membership().reachedByMajority(this::countedIndex);
        if (index <= log.committedIndex() || log.termAt(index) != termState.term()) {
            return;
        }
        log.commit(index);
        while (!backlog.isEmpty() && backlog.peekFirst().index() <= index) {
            Uncommitted entry = backlog.removeFirst();
            backlogBytes -= entry.bytes();
            Progress peer = peers.get(entry.origin());
            if (peer != null && peer.sentCommitted < index) {
                peer.isAwaitingCommit = true;
            }
        }
        scheduleNotice(step.nowNanos);
    }

    /** Up to where a node's journal counts for a commit. */
    private long countedIndex(int id) {
        Progress peer = peers.get(id);
        return peer != null && peer.doubtful ? 0 : storedIndex(id);
    }

    long storedIndex(int id) {
        if (id == termState.self()) {
            return log.durableIndex();
        }
        Progress peer = peers.get(id);
        return peer == null ? 0 : peer.matchIndex;
    }

    /**
     * The index up to which all peers have the entries; the last one if this node does not lead.
     */
    long replicatedIndex() {
        long index = log.lastIndex();
        for (Progress peer : peers.values()) {
            index = Math.min(index, peer.matchIndex);
        }
        return index;
    }

    private void scheduleNotice(long nowNanos) {
        if (!isNoticePending) {
            isNoticePending = true;
            noticeAtNanos =
                    nowNanos + RaftSettings.NOTICE_NANOS * (1 + peers.size() / PEERS_PER_NOTICE);
        }
    }

    // --- replicate ------------------------------------------------------------------------------

    /**
     * Sends what is due to every peer. Steps down when no majority was heard for a whole election
     * timeout (6.2), or when its disk hangs.
     */
    void replicate(Step step) {
        long now = step.nowNanos;
        boolean haveMembersChanged = peersAsOf != log.membership().changedAt();
        if (haveMembersChanged) {
            addPeers(now);
        }
        if (now - heartbeatAtNanos >= 0) {
            heartbeatAtNanos = now + RaftSettings.HEARTBEAT_NANOS;
            committedAtHeartbeat = log.committedIndex();
            long silentNanos = -log.membership().reachedByMajority(id -> -silentNanos(id, now));
            if (silentNanos >= timeoutNanos()) {
                timeouts.steppedDown();
                stepDown(now);
                return;
            }
            if (isLeftBehind(now)) {
                stepDown(now);
                return;
            }
            timeouts.observe(silentNanos, RaftSettings.ELECTION_NANOS_MAX, now);
            muteIfUnheard(silentNanos, now);
            if (!isMuted) {
                peers.forEach((id, peer) -> sendHeartbeat(id, peer, step));
                handOverAsWitness(now);
            }
        }
        if (isMuted) {
            return;
        }
        boolean isNoticeDue = !isNoticePending || now - noticeAtNanos >= 0;
        if (isNoticeDue) {
            isNoticePending = false;
        } else {
            chooseFastPeers();
        }
        peers.forEach((id, peer) -> replicateTo(id, peer, isNoticeDue, step));
        if (haveMembersChanged && log.membership().changedAt() <= log.committedIndex()) {
            peers.keySet().removeIf(id -> log.membership().find(id) == null);
            peersAsOf = log.membership().changedAt();
        }
        if (isTransferring()) {
            continueTransfer(step);
        }
    }

    private void stepDown(long nowNanos) {
        termState.loseLeader(Role.FOLLOWER, nowNanos);
        end();
    }

    /**
     * Whether the disk has hung for a lease, while a majority of the others has stored entries.
     * Without such a majority, an election would only add syncs to disks that are slow already.
     */
    private boolean isLeftBehind(long nowNanos) {
        return log.committedIndex() > log.storedIndex()
                && log.writes().waitedNanos(nowNanos) >= RaftSettings.LEASE_NANOS;
    }

    /**
     * Each message renews the lease of its receiver, which may be in a minority. So a leader whose
     * timeout has grown is muted for the additional time. Late answers of a majority allow two more
     * heartbeats, of which a follower answers at least one.
     */
    private void muteIfUnheard(long silentNanos, long nowNanos) {
        if (nowNanos - silentNanos != majorityHeardNanos) {
            majorityHeardNanos = nowNanos - silentNanos;
            unheardHeartbeats = 0;
        }
        unheardHeartbeats++;
        isMuted = silentNanos >= RaftSettings.ELECTION_NANOS_MAX && unheardHeartbeats > 2;
    }

    private void replicateTo(int id, Progress peer, boolean isNoticeDue, Step step) {
        boolean isUrgent = peer.isAwaitingEntry() || fastPeers.contains(id);
        while (peer.isReady(windowBytesMax())) {
            // If this node has stored an entry first, the peer can tell the commit by itself.
            boolean isDue =
                    isNoticeDue
                            || (isUrgent && peer.nextIndex <= log.storedIndex())
                            || !log.isInMemory(peer.nextIndex);
            boolean hasEntries = peer.nextIndex <= log.lastIndex();
            if (peer.mode != Progress.Mode.PROBE && !(hasEntries && isDue)) {
                break;
            }
            if (log.termAt(peer.nextIndex - 1) == Log.UNKNOWN) {
                awaitSnapshot(peer);
                break;
            }
            if (!sendEntries(id, peer, step)) {
                break;
            }
        }
        if (peer.mode == Progress.Mode.SNAPSHOT) {
            sendSnapshot(id, peer, step);
        }
        // Most peers learn it with the next entries; not those that wait for it, or get no more.
        if (peer.sentCommitted < log.committedIndex()
                && (isNoticeDue || peer.isAwaitingCommit || log.membership().find(id) == null)) {
            peer.setSentCommitted(log.committedIndex());
            step.send(id, new Message.Committed(termState.term(), log.committedIndex()));
        }
    }

    /**
     * The peer gets the present state. From an older snapshot it would apply old entries again,
     * among them any at which its tree has diverged.
     */
    private void awaitSnapshot(Progress peer) {
        peer.awaitSnapshot(log.deliveredIndex());
    }

    /** A transfer to a peer that is away would pin the journal, and be outdated at its return. */
    private void sendSnapshot(int id, Progress peer, Step step) {
        if (hears(id, step.nowNanos)) {
            snapshotSender.send(id, peer.snapshotIndexMin, step);
        } else if (silentNanos(id, step.nowNanos) >= RaftSettings.LEASE_NANOS) {
            snapshotSender.forget(id);
        }
    }

    /** How much may be in flight to a peer, which is its share of what may be to all. */
    private int windowBytesMax() {
        return Math.min(settings.windowBytesMax(), FLIGHT_BYTES_MAX / peers.size());
    }

    /** Returns false if the entries cannot be read, or are still being read. */
    private boolean sendEntries(int id, Progress peer, Step step) {
        List<Entry> entries = List.of();
        if (peer.nextIndex <= log.lastIndex()) {
            Optional<List<Entry>> read =
                    log.pollEntries(
                            peer.nextIndex, settings.batchBytesMax(), settings.batchCountMax());
            if (read.isEmpty()) {
                return false;
            }
            entries = read.get();
            if (entries.isEmpty()) { // damaged
                peer.awaitSnapshot(peer.nextIndex);
                return false;
            }
        }
        int bytes = 0;
        for (Entry entry : entries) {
            bytes += Weight.of(entry);
        }
        long prev = peer.nextIndex - 1;
        peer.sent(prev + entries.size(), bytes, step.nowNanos);
        sendAppend(id, peer, prev, entries, step);
        return true;
    }

    /**
     * Asks a silent peer whether it has what was sent, without sending that again: over a slow line
     * it is still on its way, and arrives before the question. Otherwise the peer says what is
     * missing.
     */
    private void ask(int id, Progress peer, Step step) {
        long prev = peer.nextIndex - 1;
        if (log.termAt(prev) == Log.UNKNOWN) {
            awaitSnapshot(peer);
        } else {
            peer.asked(step.nowNanos);
            sendAppend(id, peer, prev, List.of(), step);
        }
    }

    private void sendAppend(int id, Progress peer, long prev, List<Entry> entries, Step step) {
        peer.setSentCommitted(log.committedIndex());
        step.send(
                id,
                new Message.Append(
                        termState.term(),
                        prev,
                        log.termAt(prev),
                        log.committedIndex(),
                        log.lastIndex(),
                        vouchedIncarnation(id, peer),
                        log.durableIndex(),
                        entries));
    }

    private void sendHeartbeat(int id, Progress peer, Step step) {
        if (peer.isStalled(RaftSettings.RETRY_NANOS, step.nowNanos)) {
            ask(id, peer, step);
        }
        peer.setSentCommitted(log.committedIndex());
        step.send(
                id,
                new Message.Heartbeat(
                        termState.term(),
                        log.committedIndex(),
                        log.lastIndex(),
                        vouchedIncarnation(id, peer)));
    }

    /**
     * Chooses a majority, once for each newest entry: this node, those with waiting callers, and
     * then those with the most complete journals.
     */
    private void chooseFastPeers() {
        if (log.lastIndex() == fastPeersFor) {
            return;
        }
        fastPeersFor = log.lastIndex();
        fastPeers.clear();
        List<Integer> others = new ArrayList<>();
        int voters = 0;
        int chosen = 0;
        for (Member member : log.membership().members()) {
            if (!member.voter()) {
                continue;
            }
            voters++;
            Progress peer = peers.get(member.id());
            if (member.id() == termState.self() || (peer != null && peer.isAwaitingEntry())) {
                chosen++;
            } else if (peer != null && peer.isReliable()) {
                others.add(member.id());
            }
        }
        others.sort((a, b) -> Long.compare(peers.get(b).matchIndex, peers.get(a).matchIndex));
        for (int i = 0; i < others.size() && chosen <= voters / 2; i++) {
            fastPeers.add(others.get(i));
            chosen++;
        }
    }

    /** A removed peer stays until its removal is committed, so that it hears of that. */
    private void addPeers(long nowNanos) {
        for (Member member : log.membership().members()) {
            if (member.id() != termState.self()) {
                peers.computeIfAbsent(
                        member.id(), id -> new Progress(log.lastIndex() + 1, nowNanos));
            }
        }
    }

    // --- replies --------------------------------------------------------------------------------

    void replied(int from, Message.AppendReply reply, Step step) {
        Progress peer = heard(from, reply.incarnation(), reply.doubtful(), step);
        if (peer == null) {
            return;
        }
        peer.knowsCommitted(reply.committed());
        if (reply.accepted()) {
            if (isPossible(reply.index())) {
                peer.reportedIndex = Math.max(peer.reportedIndex, reply.index());
                accepted(from, peer, reply.index(), step);
            }
            peer.received(reply.prevIndex(), step.nowNanos);
            reviewCatchUp(peer, step.nowNanos);
        } else {
            long hint = log.newestWithTermUpTo(reply.indexTerm(), reply.index());
            peer.refused(reply.prevIndex(), hint);
        }
    }

    /** Changes to a snapshot if the entries that a peer lacks would take too long. */
    private void reviewCatchUp(Progress peer, long nowNanos) {
        if (peer.mode != Progress.Mode.PIPELINE || peer.matchIndex >= committedAtHeartbeat) {
            peer.rate.restart(nowNanos);
        } else if (peer.rate.isMeasured(nowNanos)) {
            long missingCount = log.deliveredIndex() + 1 - peer.nextIndex;
            if (peer.rate.favoursSnapshot(missingCount, snapshotSender.costBytes())) {
                awaitSnapshot(peer);
            }
            peer.rate.restart(nowNanos);
        }
    }

    void replied(int from, Message.HeartbeatReply reply, Step step) {
        Progress peer = heard(from, reply.incarnation(), reply.doubtful(), step);
        if (peer == null) {
            return;
        }
        if (reply.index() < peer.matchIndex) {
            // Only the peer can tell whether the reply was overtaken, or it has forgotten entries.
            step.send(
                    from,
                    new Message.Reminder(termState.term(), peer.incarnation, peer.matchIndex));
        } else if (reply.index() > peer.matchIndex && isPossible(reply.index())) {
            accepted(from, peer, reply.index(), step);
        }
    }

    /**
     * Whether a peer's journal can equal this one up to {@code index}. A peer that says so of later
     * entries than there are has committed others, and finds that out by itself: see {@link
     * ContradictionException}.
     */
    private boolean isPossible(long index) {
        return index <= log.lastIndex();
    }

    void replied(int from, Message.SnapshotReply reply, Step step) {
        Progress peer = peers.get(from);
        // The reply does not say it: of another start than the last one, the worst is assumed.
        boolean isDoubtful =
                peer != null && (peer.doubtful || peer.incarnation != reply.incarnation());
        heard(from, reply.incarnation(), isDoubtful, step);
        if (peer != null
                && peer.mode == Progress.Mode.SNAPSHOT
                && snapshotSender.replied(from, reply, step.nowNanos)) {
            accepted(from, peer, reply.markIndex(), step);
        }
    }

    /**
     * Records that a peer has replied in this term, and returns its progress; null if it is no
     * member. For a doubtful peer that has restarted, appends the entry that {@link
     * #vouchedIncarnation} needs.
     */
    private Progress heard(int from, long incarnation, boolean doubtful, Step step) {
        Progress peer = peers.get(from);
        if (peer != null) {
            boolean isNew = peer.incarnation != incarnation;
            if (peer.heard(incarnation, doubtful, log.lastIndex(), step.nowNanos)) {
                snapshotSender.forget(from);
            }
            if (isNew && doubtful) {
                peer.vouchAfter = log.lastIndex() + 1;
                append(new Mutation.TermOpened(), step);
            }
        }
        return peer;
    }

    private void accepted(int id, Progress peer, long index, Step step) {
        peer.accepted(index, step.nowNanos);
        if (peer.mode == Progress.Mode.SNAPSHOT
                && peer.matchIndex >= Math.max(log.mark().index(), peer.snapshotIndexMin)) {
            snapshotSender.forget(id);
            peer.probe(peer.matchIndex + 1);
        }
    }

    /**
     * The start of a peer that this leader vouches for; 0 for none. A doubtful peer may have
     * forgotten that it elected a later leader. There is none, and there will be none without this
     * leader's entries, once an entry that was appended after the peer was heard is committed, to
     * which the peer does not count, or is in the journals of all other voters.
     */
    private long vouchedIncarnation(int id, Progress peer) {
        boolean isVouched =
                !peer.doubtful
                        || peer.vouchAfter <= log.committedIndex()
                        || log.membership().members().stream()
                                .filter(member -> member.voter() && member.id() != id)
                                .allMatch(member -> storedIndex(member.id()) >= peer.vouchAfter);
        return isVouched ? peer.incarnation : 0;
    }

    private boolean hears(int id, long nowNanos) {
        return silentNanos(id, nowNanos) < timeoutNanos();
    }

    private long silentNanos(int id, long nowNanos) {
        if (id == termState.self()) {
            return 0;
        }
        Progress peer = peers.get(id);
        return peer == null ? Long.MAX_VALUE : nowNanos - peer.heardNanos;
    }

    private long timeoutNanos() {
        return timeouts.silenceFactor() * RaftSettings.ELECTION_NANOS_MAX;
    }

    /** Whether a peer has all that was committed a heartbeat ago, and can be relied on (4.2.1). */
    boolean hasCaughtUp(int id, long nowNanos) {
        Progress peer = peers.get(id);
        return peer != null
                && hears(id, nowNanos)
                && !peer.doubtful
                && peer.incarnation != 0
                && peer.matchIndex >= committedAtHeartbeat;
    }

    /** Drops entries that a durable state covers, except those that a live peer still needs. */
    void dropUpTo(long index, Step step) {
        long keepAfter = Math.min(index, snapshotSender.neededAfter());
        for (Map.Entry<Integer, Progress> peer : peers.entrySet()) {
            long match = peer.getValue().matchIndex;
            boolean isNeeded =
                    match >= log.mark().index() && log.lastIndex() - match < LAG_COUNT_MAX;
            if (isNeeded && hears(peer.getKey(), step.nowNanos)) {
                keepAfter = Math.min(keepAfter, match);
            }
        }
        if (keepAfter > log.mark().index()) {
            log.dropUpTo(keepAfter, step);
        }
    }

    // --- rollback of this replica ---------------------------------------------------------------

    /** Whether only this replica can have created such an entry, and it does not know of that. */
    boolean hasForgotten(long term, long index) {
        return term == createdTerm && index > createdIndex;
    }

    /** Whether this start of a peer has the entry that opened the term, and so no other history. */
    boolean isFollowedBy(int id, long incarnation) {
        Progress peer = peers.get(id);
        return peer != null && peer.incarnation == incarnation && peer.reportedIndex >= openedAt;
    }

    /** The rollback is known, so the forgotten entries may come back. */
    void rolledBack() {
        createdTerm = Log.UNKNOWN;
    }

    // --- peers without quorum -------------------------------------------------------------------

    /** A new connection can renew the lease of a peer before that is heard. */
    void connected(int id, long nowNanos) {
        Progress peer = peers.get(id);
        if (peer != null) {
            peer.connectedNanos = nowNanos;
        }
    }

    /** Also while not active: a leader that hands over can stop before its successor leads. */
    void stopped(int id, Message.Stopped stop) {
        stops.put(id, stop);
    }

    /**
     * Whether a peer has no quorum, and gets none without all that is committed now. Its lease has
     * run out, or it has stopped in this term: its next start needs this leader to have heard it.
     */
    boolean hasLost(int id, long nowNanos) {
        Progress peer = peers.get(id);
        if (peer == null) {
            return false;
        }
        Message.Stopped stop = stops.get(id);
        boolean hasStopped =
                stop != null
                        && stop.term() == termState.term()
                        && (peer.incarnation == 0 || peer.incarnation == stop.incarnation());
        long silentNanos = Math.min(nowNanos - peer.heardNanos, nowNanos - peer.connectedNanos);
        return hasStopped || silentNanos >= RaftSettings.LOST_NANOS;
    }

    // --- leadership transfer (3.10) -------------------------------------------------------------

    /** Whether leadership is being transferred; no requests are ordered meanwhile. */
    boolean isTransferring() {
        return successor != 0;
    }

    /**
     * A witness leads only while no node can. Changes wait during a transfer, so that one that has
     * failed is not tried again at once.
     */
    private void handOverAsWitness(long nowNanos) {
        boolean isDue =
                handOverNanos.isEmpty()
                        || nowNanos - handOverNanos.getAsLong()
                                >= HAND_OVER_TIMEOUTS * timeoutNanos();
        if (log.membership().isWitness(termState.self()) && isEstablished() && isDue) {
            beginTransfer(nowNanos);
            if (isTransferring()) {
                handOverNanos = OptionalLong.of(nowNanos);
            }
        }
    }

    /**
     * Begins a transfer to the voter with the most complete journal, if one could take over; to a
     * witness only if no other can. Among equals it takes the next id after its own, so that
     * repeated transfers reach every voter.
     */
    void beginTransfer(long nowNanos) {
        if (!active || isTransferring()) {
            return;
        }
        long furthest = -1;
        for (Map.Entry<Integer, Progress> peer : peers.entrySet()) {
            int id = peer.getKey();
            boolean isAble = log.membership().isVoter(id) && hasCaughtUp(id, nowNanos);
            long match = log.membership().isWitness(id) ? 0 : peer.getValue().matchIndex;
            boolean isNextInTurn = successor < termState.self() && termState.self() < id;
            if (isAble && (match > furthest || (match == furthest && isNextInTurn))) {
                furthest = match;
                successor = id;
            }
        }
        successorCampaigns = false;
        transferEndNanos = nowNanos + timeoutNanos();
    }

    /** The successor starts an election once it has all entries. Gives up after a timeout. */
    private void continueTransfer(Step step) {
        Progress peer = peers.get(successor);
        if (peer == null || step.nowNanos - transferEndNanos >= 0) {
            successor = 0;
        } else if (!successorCampaigns && peer.matchIndex == log.lastIndex()) {
            successorCampaigns = true;
            step.send(successor, new Message.CampaignNow(termState.term()));
        }
    }
}
