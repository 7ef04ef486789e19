package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

class SnapshotSenderTest {
    private static final int PEER = 2;
    private static final int TOTAL_BYTES = 1000;

    private final RaftSettings settings = RaftSettings.defaults();
    private final ReplicaRecovery recovery =
            new ReplicaRecovery(
                    Ballot.NONE, new SnapshotMetadata(10, 1, List.of()), 10, 10, Doubt.NONE);
    private final Source source =
            new Source() {
                @Override
                public List<Entry> entries(long fromIndex, int bytesMax, int countMax) {
                    throw new AssertionError("no entries here");
                }

                @Override
                public byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count) {
                    return new byte[count];
                }
            };
    private final Log log = new Log(recovery, source, settings);
    private final SnapshotSender sender =
            new SnapshotSender(
                    new TermState(
                            1,
                            new RecoveryDoubt(1, Doubt.NONE, 0),
                            new SplittableRandom(1),
                            log,
                            new Timeouts(),
                            Ballot.NONE,
                            0),
                    log,
                    settings,
                    source);

    @Test
    void shouldAskAgainWhenAnswerAboutInstallationIsLost() {
        // given a peer that has the whole snapshot
        sendWhole();
        sender.replied(PEER, new Message.SnapshotReply(0, 10, TOTAL_BYTES, false, 1), 1);
        assertEquals(0, chunksAt(2));

        // when nothing is heard of how the installation went
        int chunks = chunksAt(2 + RaftSettings.RETRY_NANOS);

        // then the peer is asked
        assertEquals(1, chunks);
    }

    @Test
    void shouldSendTheLastPartAgainWhenItIsLost() {
        // given a snapshot of two parts and a half, of which the peer has two
        int part = settings.chunkBytesMax();
        begin(part * 5 / 2);
        assertEquals(List.of(0, part, 2 * part), offsetsAt(0));
        answer(part, 1);
        answer(2 * part, 2);

        // when the peer says so again, being asked
        assertEquals(List.of(part * 5 / 2), offsetsAt(2 + RaftSettings.RETRY_NANOS));
        answer(2 * part, 3 + RaftSettings.RETRY_NANOS);

        // then it gets the rest
        assertEquals(List.of(2 * part), offsetsAt(4 + RaftSettings.RETRY_NANOS));
    }

    @Test
    void shouldGoOnWhereAPeerIsThatHasStartedOver() {
        // given a peer that had all, but an answer from before its new start came late
        int part = settings.chunkBytesMax();
        begin(3 * part);
        assertEquals(3, chunksAt(0));
        answer(3 * part, 1);

        // when it says, being asked, that it has one part
        assertEquals(List.of(3 * part), offsetsAt(1 + RaftSettings.RETRY_NANOS));
        answer(part, 2 + RaftSettings.RETRY_NANOS);

        // then it gets the others
        assertEquals(List.of(part, 2 * part), offsetsAt(3 + RaftSettings.RETRY_NANOS));
    }

    @Test
    void shouldSendNothingTwiceOverASlowLine() {
        // given four parts on their way
        int part = settings.chunkBytesMax();
        begin(8 * part);
        assertEquals(List.of(0, part, 2 * part, 3 * part), offsetsAt(0));

        // when the peer is asked, and the answers to all come afterwards
        assertEquals(List.of(4 * part), offsetsAt(RaftSettings.RETRY_NANOS));
        for (int received = 1; received <= 4; received++) {
            answer(received * part, RaftSettings.RETRY_NANOS + received);
        }
        answer(4 * part, RaftSettings.RETRY_NANOS + 5);

        // then the next parts follow
        assertEquals(
                List.of(4 * part, 5 * part, 6 * part, 7 * part),
                offsetsAt(RaftSettings.RETRY_NANOS + 6));
    }

    @Test
    void shouldBeginAnewWhenPeerHasNothing() {
        sendWhole();

        sender.replied(PEER, new Message.SnapshotReply(0, 10, 0, false, 1), 1);

        assertEquals(1, chunksAt(2));
    }

    @Test
    void shouldKeepJournalFromSnapshotOnUntilItIsInstalled() {
        sendWhole();
        assertEquals(10, sender.neededAfter());

        assertTrue(sender.replied(PEER, new Message.SnapshotReply(0, 10, 0, true, 1), 1));

        assertEquals(Long.MAX_VALUE, sender.neededAfter());
    }

    @Test
    void shouldRequestAnotherSnapshotIfThePresentOneIsTooOldForAPeer() {
        sendWhole();
        Step step = new Step(1);

        sender.send(PEER + 1, 11, step);

        assertTrue(step.takesSnapshot);
        assertEquals(List.of(), step.send);
    }

    private void sendWhole() {
        begin(TOTAL_BYTES);
        assertEquals(1, chunksAt(0));
    }

    private void begin(int totalBytes) {
        Step asks = new Step(0);
        sender.send(PEER, 0, asks);
        assertTrue(asks.takesSnapshot);
        sender.taken(new Input.SnapshotTaken(10, totalBytes, new byte[32]));
    }

    private void answer(int receivedBytes, long nowNanos) {
        sender.replied(PEER, new Message.SnapshotReply(0, 10, receivedBytes, false, 1), nowNanos);
    }

    private int chunksAt(long nowNanos) {
        return offsetsAt(nowNanos).size();
    }

    private List<Integer> offsetsAt(long nowNanos) {
        Step step = new Step(nowNanos);
        sender.send(PEER, 0, step);
        return step.send.stream()
                .map(sent -> (int) ((Message.SnapshotChunk) sent.message()).offset())
                .toList();
    }
}
