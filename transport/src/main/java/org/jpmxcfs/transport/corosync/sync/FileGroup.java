package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.MessageType;
import org.jpmxcfs.transport.corosync.wire.TreeChecksum;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/**
 * Keeps this node's tree equal to those of all nodes of a Corosync cluster, daemons of pmxcfs
 * included. Pure: events are calls within a {@link #step}, decisions go out as calls of {@link
 * FileEffects}. Owned by one thread.
 */
public final class FileGroup extends ReplicatedGroup<FileEffects> {
    /** Its name; the final NUL counts on the wire. */
    public static final String NAME = "pve_dcdb_v1";

    /** The usual limit for changes of this node that are sent and not back yet. */
    public static final int IN_FLIGHT_MAX = 256;

    static final int VERSION = 1;

    /** Time between two verifications, asked for by the lowest node. */
    private static final long VERIFY_NANOS = 3_600_000_000_000L;

    private static final long REJOIN_DELAY_NANOS = 1_000_000_000L;

    private record Rejoin(String reason, long atNanos) {}

    private final GroupSubmissions submissions;
    private final Verification verification;
    private final Set<GroupMember> lastSyncedMembers = new TreeSet<>(); // had the same tree
    private Transfer transfer; // null unless rows of a leader are due
    private Rejoin rejoin; // null unless one is planned
    private List<OrderedChange> delivered; // in this step; null before the first
    private boolean isSendingRows; // in this step; changes wait, as the node may leave instead
    private boolean isQuorate;
    private int membersMin;
    private long verifyAtNanos;

    public FileGroup(int inFlightMax) {
        super(VERSION);
        this.submissions = new GroupSubmissions(inFlightMax, effects);
        this.verification = new Verification(this);
    }

    /**
     * Processes one input. The effects must be carried out in order before the next one.
     * Consecutive {@linkplain Envelope#isNormal changes} may be received as one input.
     */
    public List<Consumer<? super FileEffects>> step(
            Consumer<? super FileGroup> input, StepTime now) {
        beginStep(now);
        delivered = null;
        isSendingRows = false;
        input.accept(this);
        sendSubmissions();
        verification.expire(now.nanos());
        return endStep();
    }

    public boolean isReady() {
        return isQuorate && isLargeEnough() && mode() == Mode.SYNCED;
    }

    public boolean isLargeEnough() {
        return members().size() >= membersMin;
    }

    public void setMembersMin(int count) {
        membersMin = count;
    }

    @Override
    public void join(GroupMember newSelf) {
        submissions.answerInFlight();
        verifyAtNanos = now().nanos() + VERIFY_NANOS;
        super.join(newSelf);
    }

    /** Whether the cluster has a majority here; not before the first call. */
    public void setQuorate(boolean quorate) {
        isQuorate = quorate;
    }

    /**
     * A caller on this node requests a change. Answered by exactly one {@link FileEffects#apply} or
     * {@link FileEffects#denied} with its token.
     *
     * @param token identifies the caller, not 0
     */
    public void submit(long token, FileChange change) {
        if (isEncodable(change)) {
            submissions.add(token, change, now());
        } else {
            effects.add(node -> node.denied(token, Refusal.INVALID));
        }
    }

    @Override
    public void sendFailed(long token) {
        if (token == 0) {
            super.sendFailed(token);
        } else {
            submissions.sendFailed(token);
        }
    }

    /** Frees a lock that has been in this state for longer than it holds. */
    public void unlock(String path, byte[] digest) {
        if (isReady()) {
            submissions.sendUnanswered(FileChange.unlock(path, digest), now());
        }
    }

    /**
     * Plans to leave and join again, so that the members synchronise their trees. That happens a
     * second after the last call, when a series of related changes is over, and once this node has
     * no change in flight. Any other change of the members replaces it.
     */
    public void rejoinSoon(String reason) {
        rejoin = new Rejoin(reason, now().nanos() + REJOIN_DELAY_NANOS);
    }

    private void sendSubmissions() {
        if (mode().isError()) {
            submissions.answerInFlight();
        }
        if (!isQuorate || !isLargeEnough()) {
            submissions.refuse(Refusal.NO_QUORUM);
        } else if (mode().isError() && !mode().canRejoin()) {
            submissions.refuse(Refusal.BUSY);
        } else if (mode() == Mode.SYNCED && !isSendingRows) {
            // Never in another mode: synced members would apply it before this node does.
            if (rejoin == null || now().nanos() - rejoin.atNanos < 0) {
                submissions.send(now());
            } else if (!submissions.hasInFlight()) {
                leave(rejoin.reason);
            }
        }
        submissions.expire(now());
    }

    @Override
    void multicast(Envelope message) {
        multicast(message.encode(), submissions.tokenOf(message.count()));
    }

    @Override
    void sendState() {
        Envelope state = sync(MessageType.STATE);
        effects.add(node -> node.sendState(state));
    }

    @Override
    void statesReceived(GroupMembers members) throws MalformedException {
        Map<GroupMember, TreeIndex> states = new LinkedHashMap<>();
        for (GroupMembers.Member member : members.all()) {
            states.put(member.peer, TreeIndex.decode(member.state));
        }
        GroupMember leader = leader(states);
        TreeIndex target = states.get(leader);
        TreeIndex own = states.get(self());
        for (GroupMembers.Member member : members.all()) {
            if (states.get(member.peer).equals(target)) {
                member.isSynced = true;
            }
        }
        warnOfDrift(states, own);
        List<GroupMember> synced = members.synced();
        List<GroupMember> all = members.peers();
        List<GroupMember> equal = havingTree(own, states);
        effects.add(node -> node.leaderFound(leader, synced, all));
        effects.add(node -> node.sameTree(equal));
        if (own.equals(target) && !members.isAllSynced()) {
            Map<GroupMember, TreeIndex> followers = new LinkedHashMap<>(states);
            followers.keySet().removeAll(synced);
            effects.add(node -> node.followed(followers));
        }
        if (leader.equals(self())) {
            lead(target, List.copyOf(states.values()));
        } else if (!own.equals(target)) {
            transfer = new Transfer(leader, own, target, synced, new LinkedHashMap<>());
        }
    }

    private static List<GroupMember> havingTree(
            TreeIndex tree, Map<GroupMember, TreeIndex> states) {
        return states.entrySet().stream()
                .filter(state -> state.getValue().equals(tree))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static GroupMember leader(Map<GroupMember, TreeIndex> states) {
        return states.keySet().stream()
                .reduce((leader, next) -> isFollowedBefore(next, leader, states) ? next : leader)
                .orElseThrow();
    }

    private static boolean isFollowedBefore(
            GroupMember member, GroupMember other, Map<GroupMember, TreeIndex> states) {
        TreeIndex tree = states.get(member);
        TreeIndex otherTree = states.get(other);
        return tree.isAheadOf(otherTree)
                || (!otherTree.isAheadOf(tree) && member.isFollowedBefore(other));
    }

    private void lead(TreeIndex own, List<TreeIndex> all) {
        List<Long> lacked = own.lackedByAny(all);
        if (!lacked.isEmpty()) {
            Envelope update = sync(MessageType.UPDATE);
            effects.add(node -> node.sendRows(update, lacked));
            isSendingRows = true;
        }
        // Sent even without any row, because the other members wait for it.
        sendSync(MessageType.UPDATE_COMPLETE, NOTHING);
    }

    // Members that have applied the same messages must have the same tree. If not, a rule of the
    // tree was followed differently, and the node whose version has run ahead leads the others.
    private void warnOfDrift(Map<GroupMember, TreeIndex> states, TreeIndex own) {
        for (GroupMember member : lastSyncedMembers) {
            if (!own.equals(states.get(member))) {
                warn(
                        "the tree of node %s has drifted from this node's tree, although the membership has not changed: %s there, %s here"
                                .formatted(member.nodeText(), states.get(member), own));
            }
        }
        lastSyncedMembers.clear();
    }

    @Override
    void deliver(GroupMember from, Envelope message) throws MalformedException {
        long token = from.equals(self()) ? submissions.takeToken(message.count()) : 0;
        if (!isQuorate) {
            if (token != 0) {
                effects.add(node -> node.denied(token, Refusal.NO_QUORUM));
            }
            throw new MalformedException("received a change while this node has no quorum");
        }
        FileChange change = FileChange.decode(message.subtype(), message.payload());
        if (delivered == null) {
            List<OrderedChange> all = new ArrayList<>();
            effects.add(node -> node.applyAll(all));
            delivered = all;
        }
        delivered.add(new OrderedChange(from, message.seconds(), change, token));
        if (change.kind() == FileChange.Kind.REQUEST_UNLOCK && isLowest()) {
            effects.add(node -> node.askLock(change.path(), change.data()));
        }
    }

    @Override
    void updateReceived(Envelope message) throws MalformedException {
        WireRow row = WireRow.decode(message.payload());
        transfer.rows.put(row.inode(), row);
    }

    @Override
    void updateComplete() throws MalformedException {
        effects.add(transfer.complete());
    }

    /**
     * The answer to {@link FileEffects#commitTransfer}, and the next input after it.
     *
     * @param isDone whether the tree now is the leader's, byte for byte
     */
    public void transferDone(boolean isDone) {
        if (transfer == null) {
            return; // the node has failed
        }
        List<GroupMember> synced = transfer.synced;
        transfer = null;
        if (isDone) {
            effects.add(node -> node.sameTree(synced));
            updateInstalled();
        } else {
            leave(
                    "the tree of this node still differs from the leader's after the synchronisation");
        }
    }

    @Override
    void abandonUpdate() {
        transfer = null;
    }

    @Override
    void membersChanged(List<GroupMember> gone) {
        rejoin = null;
        verification.membersChanged(gone, now().nanos());
        reportSeparated(gone);
    }

    @Override
    void ringMissed() {
        lastSyncedMembers.clear();
    }

    @Override
    void allSynced() {
        lastSyncedMembers.clear();
        lastSyncedMembers.addAll(members());
    }

    @Override
    void modeChanged() {
        if (mode() == Mode.START || mode().isError()) {
            reportSeparated(List.copyOf(lastSyncedMembers));
            lastSyncedMembers.clear();
            verification.forget();
        }
    }

    private void reportSeparated(List<GroupMember> gone) {
        List<GroupMember> separated =
                gone.stream()
                        .filter(member -> !member.equals(self()))
                        .filter(lastSyncedMembers::contains)
                        .toList();
        if (!separated.isEmpty()) {
            effects.add(node -> node.separated(separated));
            lastSyncedMembers.removeAll(separated);
        }
    }

    @Override
    void verificationReceived(GroupMember from, Envelope message) throws MalformedException {
        TreeChecksum received = TreeChecksum.of(message);
        if (message.type() == MessageType.VERIFY_REQUEST) {
            verification.requested(from, received.id(), message.epoch(), now().nanos());
        } else {
            verification.checksumReceived(received, message.epoch(), now().nanos());
        }
    }

    @Override
    public void tick() {
        long now = now().nanos();
        if (now - verifyAtNanos >= 0) {
            verifyAtNanos = now + VERIFY_NANOS;
            if (isLowest() && !verification.isUnderWay()) {
                verify();
            }
        }
    }

    public void verify() {
        if (mode() == Mode.SYNCED) {
            TreeChecksum request = new TreeChecksum(verification.beginRequest(), NOTHING);
            sendSync(MessageType.VERIFY_REQUEST, request.encode());
        }
    }

    void takeChecksum(long ticket) {
        effects.add(node -> node.takeChecksum(ticket));
    }

    /** The answer to {@link FileEffects#takeChecksum}: 32 bytes, never changed. */
    public void checksumTaken(long ticket, byte[] checksum) {
        if (!mode().isError()) {
            verification.checksumTaken(ticket, checksum, now().nanos());
        }
    }

    void sendChecksum(long id, byte[] checksum) {
        sendSync(MessageType.VERIFY, new TreeChecksum(id, checksum).encode());
    }

    /** A verification has ended. */
    void verified(GroupMember asker, boolean isSame, List<GroupMember> left) {
        effects.add(node -> node.verified(asker, isSame, left));
        if (!isSame && !asker.equals(self())) {
            lastSyncedMembers.clear();
            leave("the tree of this node differs from the tree of node " + asker.nodeText());
        }
    }

    /** Whether a change can be sent. A message that cannot be decoded makes every member leave. */
    private static boolean isEncodable(FileChange change) {
        try {
            return FileChange.decode(change.subtype(), change.encode()).equals(change);
        } catch (MalformedException e) {
            return false;
        }
    }

    /**
     * The rows of a leader, collected until they replace this node's tree.
     *
     * @param synced members with the leader's tree
     */
    private record Transfer(
            GroupMember leader,
            TreeIndex own,
            TreeIndex target,
            List<GroupMember> synced,
            Map<Long, WireRow> rows) {

        Consumer<FileEffects> complete() throws MalformedException {
            for (int i = 0; i < target.count(); i++) {
                WireRow row = rows.get(target.inode(i));
                if (row != null && !Arrays.equals(row.digest(), target.digest(i))) {
                    throw new MalformedException(
                            "the leader sent a file that does not match the checksum that it had announced");
                }
            }
            for (long inode : target.lackedByAny(List.of(own))) {
                if (!rows.containsKey(inode)) {
                    throw new MalformedException(
                            "the leader did not send inode "
                                    + inode
                                    + " during the synchronisation");
                }
            }
            List<Long> dropped = own.unusedIn(target);
            return node -> node.commitTransfer(leader, synced, rows.values(), dropped, target);
        }
    }
}
