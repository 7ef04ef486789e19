package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.Epoch;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.MessageType;

/**
 * A group whose members reach the same state after each change of the membership. All members see
 * the same changes and messages in the same order, and these rules alone decide which message
 * follows. A subclass defines the state.
 *
 * @param <E> what its decisions have the node do
 */
public abstract sealed class ReplicatedGroup<E extends GroupEffects>
        permits FileGroup, StatusGroup {
    static final byte[] NOTHING = {};
    private static final long FIRST_PAUSE_NANOS = 250_000_000L;
    static final long PAUSE_NANOS_MAX = 5_000_000_000L;

    /** After two leaves within this time the node pauses. */
    private static final long LEAVE_NANOS = 10_000_000_000L;

    /** Of the present step. They run after it, so they hold values, and ask the group nothing. */
    final List<Consumer<? super E>> effects = new ArrayList<>();

    private record Received(GroupMember from, Envelope message) {}

    private final int version;
    private final StallDetector stalls = new StallDetector();

    // NORMAL messages that arrived before the group was ready for them. Those of senders with the
    // leader's tree wait for the end of an update; all others are ordered by their count.
    private final List<Received> earlyByCount = new ArrayList<>();
    private final ArrayDeque<Received> afterUpdate = new ArrayDeque<>();

    private StepTime now = new StepTime(0, 0);
    private GroupMember self = new GroupMember(0, 0);
    private Mode mode = Mode.START;
    private GroupMembers members = new GroupMembers(List.of());
    private Epoch epoch = Epoch.NONE;
    private int epochCounter;

    private String leaveReason = "";
    private Mode announcedMode = Mode.START; // the error mode that was followed by a leave
    private boolean hasLeft;
    private long leftAtNanos;
    private long pauseNanos;

    ReplicatedGroup(int version) {
        this.version = version;
    }

    /** Sends a message to all members, this one included. */
    void multicast(Envelope message) {
        multicast(message.encode(), 0);
    }

    final void multicast(byte[] message, long token) {
        effects.add(node -> node.multicast(message, token));
    }

    final void warn(String warning) {
        effects.add(node -> node.warned(warning));
    }

    abstract void sendState();

    /** All states are in. Marks the members that are synced. */
    abstract void statesReceived(GroupMembers members) throws MalformedException;

    /**
     * Processes a NORMAL message.
     *
     * @throws MalformedException if the group must be left because of it
     */
    abstract void deliver(GroupMember from, Envelope message) throws MalformedException;

    void updateReceived(Envelope message) throws MalformedException {
        throw unexpected(message);
    }

    /**
     * All rows have arrived. Installs them, now or later, and then calls {@link #updateInstalled}.
     */
    void updateComplete() throws MalformedException {}

    void abandonUpdate() {}

    void verificationReceived(GroupMember from, Envelope message) throws MalformedException {}

    void membersChanged(List<GroupMember> gone) {}

    /** Members may have been separated without a change that this node has seen. */
    void ringMissed() {}

    /** All members have the same state from here on. */
    void allSynced() {}

    abstract void modeChanged();

    public final Mode mode() {
        return mode;
    }

    public final List<GroupMember> members() {
        return members.peers();
    }

    final StepTime now() {
        return now;
    }

    final GroupMember self() {
        return self;
    }

    final boolean isLowest() {
        return members.isLowest(self.nodeId());
    }

    final void beginStep(StepTime moment) {
        now = moment;
        effects.clear();
    }

    /**
     * Leaves a group whose members do not reach an agreement, or that is in an error mode. Returns
     * all effects of the step.
     */
    final List<Consumer<? super E>> endStep() {
        if (isSynchronising() && now.nanos() - stalls.endNanos() >= 0) {
            stalls.stalled();
            leave("the synchronisation timed out waiting for the other members");
        }
        if (mode.isError() && mode != announcedMode) {
            announcedMode = mode;
            boolean isRepeated = hasLeft && now.nanos() - leftAtNanos < LEAVE_NANOS;
            long longer = Math.max(FIRST_PAUSE_NANOS, 2 * pauseNanos);
            pauseNanos = isRepeated ? Math.min(PAUSE_NANOS_MAX, longer) : 0;
            hasLeft = true;
            leftAtNanos = now.nanos();
            String reason = leaveReason;
            boolean rejoins = mode.canRejoin();
            long pause = pauseNanos;
            effects.add(node -> node.leave(reason, rejoins, pause));
        }
        return List.copyOf(effects);
    }

    private boolean isSynchronising() {
        return mode == Mode.START_SYNC || mode == Mode.UPDATE;
    }

    /**
     * Starts again with a handle that is about to join: at the start, and after every order to
     * leave or loss of Corosync. Unsent messages of an older handle are dropped.
     *
     * @param newSelf this node and process
     */
    public void join(GroupMember newSelf) {
        announcedMode = Mode.START;
        if (!mode.canRejoin()) {
            return;
        }
        self = newSelf;
        stalls.joining();
        earlyByCount.clear();
        afterUpdate.clear();
        abandonUpdate();
        members = new GroupMembers(List.of());
        setMode(Mode.START);
    }

    /** The members of the group have changed. */
    public final void changeMembers(List<GroupMember> present, List<GroupMember> joined) {
        epochCounter++;
        epoch = new Epoch(epochCounter, now.wireSeconds(), self.nodeId(), self.pid());
        afterUpdate.clear();
        stalls.progress(now.nanos());
        if (mode.isError()) {
            return;
        }
        abandonUpdate();
        List<GroupMember> before = members();
        members = new GroupMembers(present);
        if (members.find(self) == null) {
            if (mode != Mode.START) {
                leave("this node is no longer a member");
            }
            return;
        }
        membersChanged(before.stream().filter(member -> members.find(member) == null).toList());
        if (members.all().size() > 1) {
            synchronise(!joined.isEmpty());
        } else {
            members.setAllSynced();
            setMode(Mode.SYNCED);
            allSynced();
            deliverEarly();
        }
    }

    private void synchronise(boolean hasNewMembers) {
        if (hasNewMembers && !earlyByCount.isEmpty()) {
            // New members do not have them: all members drop their queues, and each sends its own
            // messages again.
            for (Received early : List.copyOf(earlyByCount)) {
                if (early.from.equals(self)) {
                    multicast(early.message);
                }
            }
            earlyByCount.clear();
            afterUpdate.clear();
        }
        setMode(Mode.START_SYNC);
        if (isLowest()) {
            sendSync(MessageType.SYNC_START, NOTHING);
        }
    }

    /**
     * Corosync has announced a ring of nodes, after the changes of the members that came with it.
     *
     * @param number rises by 4 with each ring, also with those that were never announced
     * @param isChange whether Corosync reported nodes that joined or left with it
     */
    public final void formRing(long number, boolean isChange) {
        if (stalls.ringFormed(number)) {
            ringMissed();
            if (!isChange && members.all().size() > 1) {
                leave(
                        "this node may have missed a membership change that Corosync reported to other nodes");
            }
        }
    }

    public final void receive(GroupMember from, byte[] bytes) {
        if (mode.isError()) {
            return;
        }
        try {
            Envelope message = Envelope.decode(bytes);
            if (message.version() != version) {
                receiveOtherVersion(from, message);
            } else if (message.type() == MessageType.NORMAL) {
                receiveNormal(from, message);
            } else if (message.type() == MessageType.SYNC_START || message.epoch().equals(epoch)) {
                receiveSync(from, message);
            }
        } catch (MalformedException e) {
            leave("invalid message from " + from + ": " + e.getMessage());
        }
    }

    private void receiveOtherVersion(GroupMember from, Envelope message) {
        if (Integer.compareUnsigned(message.version(), version) > 0) {
            leaveReason =
                    "node %s uses protocol version %s, but this node uses version %s"
                            .formatted(from.nodeText(), message.version(), version);
            setMode(Mode.VERSION_ERROR);
        }
    }

    private void receiveNormal(GroupMember from, Envelope message) throws MalformedException {
        if (mode == Mode.SYNCED) {
            deliver(from, message);
            return;
        }
        GroupMembers.Member sender = members.find(from);
        if (sender == null) {
            throw new MalformedException(
                    "the sender is not a member of the Corosync process group");
        }
        if (mode == Mode.UPDATE && sender.isSynced) {
            afterUpdate.add(new Received(from, message));
        } else {
            int at = earlyByCount.size();
            while (at > 0 && earlyByCount.get(at - 1).message.count() > message.count()) {
                at--;
            }
            earlyByCount.add(at, new Received(from, message));
        }
    }

    private void receiveSync(GroupMember from, Envelope message) throws MalformedException {
        stalls.progress(now.nanos());
        switch (mode) {
            case START_SYNC -> receiveAnnouncement(from, message);
            case SYNCED -> receiveSynced(from, message);
            case UPDATE -> receiveUpdate(message);
            default -> throw unexpected(message);
        }
    }

    private void receiveAnnouncement(GroupMember from, Envelope message) throws MalformedException {
        if (message.type() == MessageType.SYNC_START) {
            epoch = message.epoch();
            members.dropStates();
            sendState();
        } else if (message.type() == MessageType.STATE) {
            receiveState(from, message);
        } else {
            throw unexpected(message);
        }
    }

    private void receiveState(GroupMember from, Envelope message) throws MalformedException {
        GroupMembers.Member member = members.find(from);
        if (member == null || member.state != null) {
            throw new MalformedException(
                    member == null
                            ? "received synchronisation data from a node that is not a member"
                            : "received synchronisation data twice from the same member");
        }
        member.state = message.payload();
        if (!members.hasAllStates()) {
            return;
        }
        statesReceived(members);
        if (mode.isError()) {
            return;
        }
        boolean isSynced = members.find(self).isSynced;
        setMode(isSynced ? Mode.SYNCED : Mode.UPDATE);
        if (isSynced) {
            members.dropStates();
        }
        if (isSynced && members.isAllSynced()) {
            allSynced();
        }
        deliverEarly();
    }

    private void receiveSynced(GroupMember from, Envelope message) throws MalformedException {
        if (message.type() == MessageType.UPDATE_COMPLETE) {
            boolean wasMixed = !members.isAllSynced();
            members.setAllSynced();
            if (wasMixed) {
                allSynced();
            }
            deliverEarly();
        } else if (message.type() == MessageType.VERIFY_REQUEST
                || message.type() == MessageType.VERIFY) {
            verificationReceived(from, message);
        }
    }

    private void receiveUpdate(Envelope message) throws MalformedException {
        if (message.type() == MessageType.UPDATE) {
            updateReceived(message);
        } else if (message.type() == MessageType.UPDATE_COMPLETE) {
            updateComplete();
        } else {
            throw unexpected(message);
        }
    }

    /** The leader's rows are installed: delivers the messages that waited for them. */
    final void updateInstalled() {
        members.setAllSynced();
        setMode(Mode.SYNCED);
        allSynced();
        while (mode == Mode.SYNCED && !afterUpdate.isEmpty()) {
            deliverOrLeave(afterUpdate.remove());
        }
        if (mode == Mode.SYNCED) {
            deliverEarly();
            members.dropStates();
        }
    }

    /** Delivers the early messages of synced senders, and drops those of former members. */
    private void deliverEarly() {
        earlyByCount.removeIf(early -> {
            GroupMembers.Member sender = members.find(early.from);
            if (sender == null) {
                return true;
            }
            if (mode.isError() || !sender.isSynced) {
                return false;
            }
            if (mode == Mode.UPDATE) {
                afterUpdate.add(early);
            } else {
                deliverOrLeave(early);
            }
            return true;
        });
    }

    private void deliverOrLeave(Received received) {
        try {
            deliver(received.from, received.message);
        } catch (MalformedException e) {
            leave("invalid message from " + received.from + ": " + e.getMessage());
        }
    }

    /** A message could not be sent; the token is that of a caller's change, or 0. */
    public void sendFailed(long token) {
        leave("cannot send a message to the other nodes through Corosync");
    }

    public void tick() {}

    final void sendSync(MessageType type, byte[] payload) {
        multicast(sync(type).with(payload));
    }

    final Envelope sync(MessageType type) {
        return Envelope.sync(version, type, now.wireSeconds(), epoch, NOTHING);
    }

    final void leave(String reason) {
        fail(Mode.LEAVE, reason);
    }

    /** Leaves the group; an error mode is only ever followed by a worse one. */
    public final void fail(Mode error, String reason) {
        if (error.compareTo(mode) > 0) {
            leaveReason = reason;
            setMode(error);
        }
    }

    private void setMode(Mode next) {
        if (next == mode) {
            return;
        }
        mode = next;
        if (mode == Mode.SYNCED) {
            stalls.synced();
        }
        if (mode.isError()) {
            afterUpdate.clear();
            abandonUpdate();
            members.dropStates();
        }
        modeChanged();
    }

    private static MalformedException unexpected(Envelope message) {
        return new MalformedException("unexpected " + message.type());
    }
}
