package org.jpmxcfs.transport.corosync.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.corosync.wire.DcdbMessage;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.Epoch;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.MessageType;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.junit.jupiter.api.Test;

/** A group, input by input. */
class FileGroupTest {
    private static final long SECONDS = 1_000_000_000L;
    private static final GroupMember SELF = new GroupMember(2, 20);
    private static final GroupMember LOW = new GroupMember(1, 10);
    private static final GroupMember HIGH = new GroupMember(3, 30);
    private static final Epoch EPOCH = new Epoch(7, 100, 1, 10);
    private static final FileChange CHANGE = FileChange.create("f");

    private record Leave(boolean rejoins, long pauseNanos) {}

    private final MemoryTree tree = new MemoryTree(1, 0, 0);
    private final MemoryTree newer = new MemoryTree(1, 0, 0);
    private final FileGroup group = new FileGroup(FileGroup.IN_FLIGHT_MAX);
    private StepTime now = new StepTime(0, 1000);

    FileGroupTest() {
        newer.apply(1, 500, FileChange.create("g"));
    }

    @Test
    void shouldSendAChangeOnlyOnceItIsSynced() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));

        List<Call> submitted = step(g -> g.submit(1, CHANGE));
        List<Call> synced = synchronise(tree, tree);

        assertEquals(List.of(), submitted);
        assertEquals(1, changes(synced).size());
    }

    @Test
    void shouldRefuseAChangeThatWaitsTooLong() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.submit(1, CHANGE));

        now = new StepTime(10 * SECONDS, 1010);
        List<Call> effects = step(g -> g.tick());

        assertEquals(List.of(Call.of("denied", 1L, Refusal.BUSY)), effects);
    }

    @Test
    void shouldRefuseAtOnceWithoutQuorum() {
        step(g -> g.join(SELF));

        List<Call> effects = step(g -> g.submit(1, CHANGE));

        assertEquals(List.of(Call.of("denied", 1L, Refusal.NO_QUORUM)), effects);
    }

    @Test
    void shouldRefuseAtOnceInAGroupThatIsTooSmall() {
        alone();
        group.setMembersMin(2);

        List<Call> effects = step(g -> g.submit(1, CHANGE));

        assertEquals(List.of(Call.of("denied", 1L, Refusal.NO_QUORUM)), effects);
        assertFalse(group.isReady());
    }

    @Test
    void shouldRefuseAtOnceInAnErrorMode() {
        alone();
        step(g -> g.fail(Mode.ERROR, "damaged"));

        List<Call> effects = step(g -> g.submit(1, CHANGE));

        assertEquals(List.of(Call.of("denied", 1L, Refusal.BUSY)), effects);
    }

    @Test
    void shouldRefuseWhatTheProtocolCannotSay() {
        alone();

        List<Call> effects = step(g -> g.submit(1, FileChange.create("a\0b")));

        assertEquals(List.of(Call.of("denied", 1L, Refusal.INVALID)), effects);
    }

    @Test
    void shouldAnswerTheCallerWhenItsChangeComesBack() {
        alone();
        byte[] sent = changes(step(g -> g.submit(5, CHANGE))).get(0);

        List<Call> effects = step(g -> g.receive(SELF, sent));

        assertEquals(List.of(Call.of("apply", SELF, 1000, CHANGE, 5L)), effects);
    }

    @Test
    void shouldLeaveOverAChangeWithoutQuorumAndTellItsCaller() {
        alone();
        byte[] sent = changes(step(g -> g.submit(5, CHANGE))).get(0);
        step(g -> g.setQuorate(false));

        List<Call> effects = step(g -> g.receive(SELF, sent));

        assertTrue(effects.contains(Call.of("denied", 5L, Refusal.NO_QUORUM)));
        assertEquals(Mode.LEAVE, group.mode());
    }

    @Test
    void shouldNotKnowWhatBecameOfAChangeThatAnOlderHandleSent() {
        alone();
        step(g -> g.submit(5, CHANGE));

        List<Call> effects = step(g -> g.join(SELF));

        assertTrue(effects.contains(Call.of("denied", 5L, Refusal.TIMED_OUT)));
    }

    @Test
    void shouldRejoinASecondAfterTheLastRequest() {
        pair();
        step(g -> g.rejoinSoon("first"));
        now = new StepTime(SECONDS - 1, 1000);
        step(g -> g.rejoinSoon("second"));

        now = new StepTime(SECONDS, 1001);
        List<Call> early = step(g -> g.tick());
        now = new StepTime(2 * SECONDS, 1002);
        List<Call> due = step(g -> g.tick());

        assertEquals(List.of(), early);
        assertTrue(due.contains(Call.of("leave", "second", true, 0L)), due::toString);
    }

    @Test
    void shouldFailNoCallerForAPlannedRejoin() {
        pair();
        step(g -> g.rejoinSoon("planned"));
        byte[] inFlight = changes(step(g -> g.submit(5, CHANGE))).get(0);
        now = new StepTime(SECONDS, 1001);

        List<Call> held = step(g -> g.submit(6, CHANGE));
        List<Call> left = step(g -> g.receive(SELF, inFlight));
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));
        List<Call> back = synchronise(tree, tree);

        assertEquals(List.of(), held);
        assertEquals(Call.of("apply", SELF, 1000, CHANGE, 5L), left.get(0));
        assertEquals(new Leave(true, 0), leave(left));
        assertEquals(1, changes(back).size());
        assertEquals(Mode.SYNCED, group.mode());
    }

    @Test
    void shouldHoldChangesBackWhileALeaderMayLeaveInsteadOfSendingRows() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));
        step(g -> g.submit(5, CHANGE));

        List<Call> led = synchronise(newer, tree);
        List<Call> next = deliver(SELF, complete());

        assertEquals(List.of(), changes(led));
        assertEquals(1, changes(next).size());
    }

    @Test
    void shouldLetOnlySoManyChangesBeUnderWay() {
        alone();
        int limit = FileGroup.IN_FLIGHT_MAX;
        List<byte[]> sent = new ArrayList<>();
        for (int token = 1; token <= limit + 1; token++) {
            long next = token;
            sent.addAll(changes(step(g -> g.submit(next, CHANGE))));
        }

        List<Call> effects = step(g -> g.receive(SELF, sent.get(0)));

        assertEquals(limit, sent.size());
        assertEquals(1, changes(effects).size());
    }

    @Test
    void shouldBeSyncedOnceATransferIsDone() {
        follow();
        List<Call> completed = step(g -> g.receive(LOW, complete().encode()));
        byte[] change = new DcdbMessage.Change(1, 1, CHANGE).encode();

        step(g -> g.transferDone(true));
        List<Call> effects = step(g -> g.receive(LOW, change));

        assertTrue(completed.get(completed.size() - 1).is("commitTransfer"));
        assertTrue(effects.contains(Call.of("apply", LOW, 1, CHANGE, 0L)));
        assertEquals(Mode.SYNCED, group.mode());
    }

    @Test
    void shouldLeaveWhenATransferComesToNothing() {
        follow();
        step(g -> g.receive(LOW, complete().encode()));

        List<Call> effects = step(g -> g.transferDone(false));

        Leave leave = leave(effects);
        assertTrue(leave.rejoins());
        assertEquals(0, leave.pauseNanos());
    }

    @Test
    void shouldNotCommitWhatTheLeaderLeftOut() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));
        synchronise(tree, newer);

        List<Call> effects = step(g -> g.receive(LOW, complete().encode()));

        assertFalse(effects.stream().anyMatch(e -> e.is("commitTransfer")));
        leave(effects);
    }

    @Test
    void shouldNotCommitARowThatIsNotInTheLeadersState() {
        follow();
        MemoryTree other = new MemoryTree(1, 0, 0);
        other.apply(1, 500, FileChange.create("h"));
        other.rows().forEach(row -> deliver(LOW, new DcdbMessage.Update(1, EPOCH, row)));

        List<Call> effects = deliver(LOW, complete());

        assertFalse(effects.stream().anyMatch(e -> e.is("commitTransfer")));
        leave(effects);
    }

    @Test
    void shouldStayAwayLongerWhenLeavingHasBecomeAHabit() {
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            alone();
            pauses.add(leave(step(g -> g.receive(SELF, new byte[3]))).pauseNanos());
        }

        assertEquals(0, pauses.get(0));
        assertTrue(pauses.get(1) > 0);
        assertEquals(ReplicatedGroup.PAUSE_NANOS_MAX, pauses.get(6));
    }

    @Test
    void shouldStayAwayFromANewerProtocol() {
        alone();
        byte[] newer = Envelope.sync(2, MessageType.SYNC_START, 0, EPOCH, new byte[0]).encode();

        Leave leave = leave(step(g -> g.receive(LOW, newer)));
        step(g -> g.join(SELF));

        assertFalse(leave.rejoins());
        assertEquals(Mode.VERSION_ERROR, group.mode());
    }

    @Test
    void shouldIgnoreAnOlderProtocol() {
        alone();
        byte[] older = Envelope.sync(0, MessageType.SYNC_START, 0, EPOCH, new byte[0]).encode();

        List<Call> effects = step(g -> g.receive(SELF, older));

        assertEquals(List.of(), effects);
        assertEquals(Mode.SYNCED, group.mode());
    }

    @Test
    void shouldSayThatTreesAreTheSameOnlyWhereAStateHasShownIt() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(LOW)));

        List<Call> leading = synchronise(newer, tree);
        List<Call> completed = step(g -> g.receive(SELF, complete().encode()));

        // The other one may be cut off before it has taken over the rows.
        assertTrue(leading.contains(Call.of("sameTree", List.of(SELF))));
        assertFalse(completed.stream().anyMatch(e -> e.is("sameTree")));
    }

    @Test
    void shouldAskForAnUnlockOnlyAtTheLowestNode() {
        byte[] request =
                new DcdbMessage.Change(1, 1, FileChange.requestUnlock("priv/lock/l", new byte[32]))
                        .encode();
        pair();
        List<Call> higher = step(g -> g.receive(LOW, request));
        alone();
        List<Call> lowest = step(g -> g.receive(HIGH, request));

        assertFalse(higher.stream().anyMatch(e -> e.is("askLock")));
        assertTrue(lowest.stream().anyMatch(e -> e.is("askLock")));
    }

    @Test
    void shouldVerifyEveryHourAtTheLowestNode() {
        alone();
        step(g -> g.tick());
        now = new StepTime(3600 * SECONDS, 4600);

        List<Call> asked = step(g -> g.tick());

        assertEquals(1, asked.size());
        List<Call> taken = step(g -> g.receive(SELF, message(asked.get(0))));
        assertEquals(List.of(Call.of("takeChecksum", 1L)), taken);
    }

    @Test
    void shouldCompareAChecksumThatIsTakenAfterTheAskersHasCome() {
        pair();
        byte[] sum = new byte[32];
        byte[] other = new byte[32];
        other[0] = 1;
        deliver(LOW, new DcdbMessage.VerifyRequest(1, EPOCH, 9));
        deliver(LOW, new DcdbMessage.Verify(1, EPOCH, 9, sum));

        List<Call> equal = step(g -> g.checksumTaken(1, sum));
        deliver(LOW, new DcdbMessage.VerifyRequest(1, EPOCH, 10));
        deliver(LOW, new DcdbMessage.Verify(1, EPOCH, 10, sum));
        List<Call> unequal = step(g -> g.checksumTaken(2, other));

        assertEquals(List.of(Call.of("verified", LOW, true, List.of())), equal);
        assertTrue(unequal.contains(Call.of("verified", LOW, false, List.of())));
        leave(unequal);
    }

    @Test
    void shouldNotCompareAChecksumOfAnotherPlace() {
        pair();
        deliver(LOW, new DcdbMessage.VerifyRequest(1, EPOCH, 9));
        step(g -> g.checksumTaken(1, new byte[32]));
        deliver(HIGH, new DcdbMessage.VerifyRequest(1, EPOCH, 10));
        step(g -> g.checksumTaken(2, new byte[32]));

        byte[] sum = new byte[32];
        sum[0] = 1;
        List<Call> late = deliver(LOW, new DcdbMessage.Verify(1, EPOCH, 9, sum));

        assertEquals(List.of(), late);
    }

    @Test
    void shouldReportEqualTreesOnceNoMemberHasLeft() {
        pair();
        byte[] sum = new byte[32];
        check(sum);

        List<Call> early = step(g -> g.tick());
        now = new StepTime(Verification.LEAVING_NANOS, 1002);
        List<Call> late = step(g -> g.tick());

        assertEquals(List.of(), early);
        assertEquals(List.of(Call.of("verified", SELF, true, List.of())), late);
    }

    @Test
    void shouldNameAMemberThatLeavesDuringItsVerification() {
        pair();
        check(new byte[32]);
        step(g -> g.changeMembers(List.of(SELF), List.of()));
        step(g -> g.tick());

        now = new StepTime(Verification.LEAVING_NANOS, 1002);
        List<Call> effects = step(g -> g.tick());

        assertEquals(List.of(Call.of("verified", SELF, false, List.of(LOW))), effects);
        assertEquals(Mode.SYNCED, group.mode());
    }

    @Test
    void shouldBeginASynchronisationAtTheLowestIdWithoutASign() {
        GroupMember high = new GroupMember(Integer.MIN_VALUE + 5, 50);

        quorate();
        step(g -> g.join(SELF));
        List<Call> low = step(g -> g.changeMembers(List.of(high, SELF), List.of(SELF)));
        step(g -> g.join(high));
        List<Call> other = step(g -> g.changeMembers(List.of(high, SELF), List.of(high)));

        assertEquals(1, low.stream().filter(e -> e.is("multicast")).count());
        assertEquals(List.of(), other);
    }

    @Test
    void shouldJoinAnewWhenNobodyTakesPartInASynchronisation() {
        quorate();
        step(g -> g.tick());
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, HIGH), List.of(HIGH)));

        now = new StepTime(StallDetector.STALL_NANOS - 1, 1009);
        List<Call> early = step(g -> g.tick());
        now = new StepTime(StallDetector.STALL_NANOS, 1010);
        Leave leave = leave(step(g -> g.tick()));

        assertEquals(List.of(), early);
        assertTrue(leave.rejoins());
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, HIGH), List.of(SELF)));
        now = new StepTime(3 * StallDetector.STALL_NANOS - 1, 1029);
        assertEquals(List.of(), step(g -> g.tick()), "it has twice the time");
    }

    @Test
    void shouldJoinAnewWhenARingWasFormedThatItWasNotToldOf() {
        pair();
        step(g -> g.formRing(8, true));

        List<Call> next = step(g -> g.formRing(12, false));
        List<Call> changed = step(g -> g.formRing(20, true));
        Leave leave = leave(step(g -> g.formRing(28, false)));

        assertEquals(List.of(), next);
        assertEquals(List.of(), changed);
        assertTrue(leave.rejoins());
    }

    @Test
    void shouldSendAfterAnewJoinWhatItHadNotSent() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, HIGH), List.of(HIGH)));
        step(g -> g.formRing(8, true));
        step(g -> g.formRing(16, true));
        step(g -> g.submit(1, CHANGE));

        now = new StepTime(StallDetector.STALL_NANOS / 4, 1003);
        leave(step(g -> g.tick()));
        List<Call> joining = step(g -> g.join(SELF));
        List<Call> alone = step(g -> g.changeMembers(List.of(SELF), List.of(SELF)));

        assertEquals(List.of(), joining);
        assertEquals(1, changes(alone).size());
    }

    @Test
    void shouldSayUpToWhereTheTreesOfMembersWereOne() {
        pair();
        List<Call> cut = step(g -> g.changeMembers(List.of(SELF), List.of()));
        pair();
        List<Call> broken = step(g -> g.receive(SELF, new byte[3]));

        assertEquals(List.of(Call.of("separated", List.of(LOW))), cut);
        assertTrue(broken.contains(Call.of("separated", List.of(LOW))));
    }

    @Test
    void shouldLeaveOverAChangeOfANonMemberDuringASynchronisation() {
        alone();
        byte[] change = changes(step(g -> g.submit(5, CHANGE))).get(0);
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(LOW)));

        step(g -> g.receive(HIGH, change));

        assertEquals(Mode.LEAVE, group.mode());
    }

    @Test
    void shouldLeaveOverTheStateOfANonMember() {
        beginSynchronisation();

        deliver(HIGH, state(newer.index()));

        assertEquals(Mode.LEAVE, group.mode());
    }

    @Test
    void shouldLeaveOverASecondStateOfAMember() {
        beginSynchronisation();
        deliver(LOW, state(tree.index()));

        deliver(LOW, state(newer.index()));

        assertEquals(Mode.LEAVE, group.mode());
    }

    @Test
    void shouldIgnoreAStateOfAnotherSynchronisation() {
        beginSynchronisation();
        deliver(SELF, state(tree.index()));

        deliver(LOW, new DcdbMessage.State(1000, new Epoch(6, 100, 1, 10), newer.index()));

        assertEquals(Mode.START_SYNC, group.mode());
    }

    private void beginSynchronisation() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));
        deliver(LOW, new DcdbMessage.SyncStart(1000, EPOCH));
    }

    /** This node's verification, up to where all members have its checksum. */
    private void check(byte[] sum) {
        deliverSent(step(g -> g.verify()));
        deliverSent(step(g -> g.checksumTaken(1, sum)));
    }

    private void deliverSent(List<Call> effects) {
        step(g -> g.receive(SELF, message(effects.get(0))));
    }

    private void quorate() {
        step(g -> g.setQuorate(true));
    }

    private void alone() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF), List.of(SELF)));
    }

    /** Synced with a lower node. */
    private void pair() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));
        synchronise(tree, tree);
    }

    /** Has all rows of a leader. */
    private void follow() {
        quorate();
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, LOW), List.of(SELF)));
        synchronise(tree, newer);
        newer.rows().forEach(row -> deliver(LOW, new DcdbMessage.Update(1, EPOCH, row)));
    }

    private List<Call> synchronise(MemoryTree own, MemoryTree others) {
        List<Call> effects = new ArrayList<>(deliver(LOW, new DcdbMessage.SyncStart(1000, EPOCH)));
        effects.addAll(deliver(SELF, state(own.index())));
        effects.addAll(deliver(LOW, state(others.index())));
        return effects;
    }

    private static DcdbMessage state(TreeIndex index) {
        return new DcdbMessage.State(1000, EPOCH, index);
    }

    private static DcdbMessage complete() {
        return new DcdbMessage.UpdateComplete(1000, EPOCH);
    }

    private List<Call> deliver(GroupMember from, DcdbMessage message) {
        return step(g -> g.receive(from, message.encode()));
    }

    private List<Call> step(Consumer<? super FileGroup> input) {
        return Call.allOf(FileEffects.class, group.step(input, now));
    }

    private static Leave leave(List<Call> effects) {
        Call leave = effects.stream().filter(e -> e.is("leave")).findFirst().orElseThrow();
        return new Leave((boolean) leave.arguments().get(1), (long) leave.arguments().get(2));
    }

    private static List<byte[]> changes(List<Call> effects) {
        return effects.stream()
                .filter(effect -> effect.is("multicast"))
                .map(FileGroupTest::message)
                .filter(FileGroupTest::isChange)
                .toList();
    }

    private static byte[] message(Call multicast) {
        return (byte[]) multicast.arguments().get(0);
    }

    private static boolean isChange(byte[] message) {
        try {
            return Envelope.decode(message).type() == MessageType.NORMAL;
        } catch (MalformedException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
