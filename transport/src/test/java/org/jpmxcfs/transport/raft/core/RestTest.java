package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** How long a replica may sleep when nothing happens. */
class RestTest {
    private final RaftSettings settings = RaftSettings.defaults();
    private long now;

    @Test
    void shouldSleepForGoodWhenItLeadsNobody() {
        // given a member that is alone, driven by nothing but what comes due
        Replica replica = replica(1);
        for (int turns = 0; replica.termState().role() != Role.LEADER; turns++) {
            assertTrue(turns < 1_000, "it does not lead");
            sleep(replica);
        }

        // when what it has begun is stored
        replica.step(new Input.Persisted(1), now);

        // then nothing comes due any more
        assertEquals(1, replica.log().deliveredIndex());
        assertEquals(Long.MAX_VALUE, replica.restNanos(now));
    }

    @Test
    void shouldLeadAtOnceWhenItIsTheOnlyVoter() {
        Replica replica = replica(1);
        replica.step(new Input.Tick(), now);
        assertEquals(Role.LEADER, replica.termState().role());
    }

    @Test
    void shouldWaitForOthersWhenItMayHaveForgottenThem() {
        SnapshotMetadata mark = new SnapshotMetadata(0, 0, CommitNoticeTest.members(1));
        Replica replica =
                CommitNoticeTest.replica(
                        settings, new ReplicaRecovery(Ballot.NONE, mark, 0, 0, Doubt.ANYTHING));

        replica.step(new Input.Tick(), now);
        assertEquals(Role.FOLLOWER, replica.termState().role());

        now += RaftSettings.ELECTION_NANOS_MIN;
        replica.step(new Input.Received(2, new Message.Heartbeat(5, 0, 1, 0)), now);
        assertEquals(2, replica.termState().leader());
    }

    /** Its journal is a copy from when it was alone; the others would never keep a leader. */
    @Test
    void shouldFollowALeaderThatItDoesNotKnowAsMember() {
        // given the only voter that it knows
        Replica replica = replica(1);
        replica.step(new Input.Tick(), now);

        // when the leader of a later term is there
        replica.step(new Input.Received(2, new Message.Heartbeat(5, 0, 1, 0)), now);

        // then it leaves that one time to send what is missing
        assertEquals(2, replica.termState().leader());
        assertEquals(5, replica.termState().term());
        assertTrue(replica.restNanos(now) > RaftSettings.HEARTBEAT_NANOS);
    }

    @Test
    void shouldWakeForTheNextHeartbeat() {
        // given a leader that owes nobody anything
        Replica replica = replica(1, 2, 3);
        now = RaftSettings.ELECTION_NANOS_MAX;
        replica.step(new Input.Tick(), now);
        replica.step(new Input.Received(3, new Message.VoteReply(1, true, true, false)), now);
        replica.step(new Input.Received(3, new Message.VoteReply(1, false, true, false)), now);
        assertEquals(Role.LEADER, replica.termState().role());
        long begin = now;
        now += RaftSettings.NOTICE_NANOS;
        replica.step(new Input.Tick(), now);

        // when it sleeps until something is due
        sleep(replica);

        // then a heartbeat has passed since the first
        assertEquals(begin + RaftSettings.HEARTBEAT_NANOS, now);
    }

    @Test
    void shouldAskForVotesWithinATimeoutWithoutALeader() {
        // given a follower that was told of a leader once
        Replica replica = replica(1, 2, 3);
        replica.step(new Input.Received(2, new Message.Heartbeat(1, 0, 1, 0)), now);

        // when it sleeps as long as it may, and nothing happens
        int turns = 0;
        while (replica.termState().role() == Role.FOLLOWER && turns < 1_000) {
            sleep(replica);
            turns++;
        }

        // then it does not take its own sleep for an absence
        assertTrue(
                now >= RaftSettings.ELECTION_NANOS_MIN && now <= RaftSettings.ELECTION_NANOS_MAX);
        assertTrue(turns <= 5, turns + " turns");
    }

    @Test
    void shouldLeaveOutEverySecondAnswerThatSaysNothingNew() {
        Replica follower = replica(1, 2, 3);
        int answers = 0;
        for (int i = 0; i < 6; i++) {
            now += RaftSettings.HEARTBEAT_NANOS;
            Input heartbeat = new Input.Received(2, new Message.Heartbeat(1, 0, 1, 0));
            answers += follower.step(heartbeat, now).send.size();
        }
        assertEquals(3, answers);

        // an older leader learns of the new term each time
        Input older = new Input.Received(3, new Message.Heartbeat(0, 0, 0, 0));
        assertEquals(1, follower.step(older, now).send.size());
        assertEquals(1, follower.step(older, now).send.size());
    }

    @Test
    void shouldAskForVotesLessOftenAmongManyVoters() {
        // Their timeouts are 0.3 to 0.6 s, and 0.3 to 1.5 s.
        assertEquals(200, preVotesIn90Seconds(16), 10);
        assertEquals(100, preVotesIn90Seconds(64), 10);
    }

    private int preVotesIn90Seconds(int voterCount) {
        Replica replica = CommitNoticeTest.replica(settings, CommitNoticeTest.members(voterCount));
        int requestCount = 0;
        for (long time = 0; time < TimeUnit.SECONDS.toNanos(90); time += replica.restNanos(time)) {
            requestCount += replica.step(new Input.Tick(), time).send.size();
        }
        return requestCount / (voterCount - 1);
    }

    private void sleep(Replica replica) {
        now += Math.max(0, replica.restNanos(now));
        replica.step(new Input.Tick(), now);
    }

    private Replica replica(Integer... ids) {
        List<Member> members = List.of(ids).stream().map(CommitNoticeTest::member).toList();
        return CommitNoticeTest.replica(settings, members);
    }
}
