package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.RaftSettings.RETRY_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final int WINDOW_BYTES = 100;

    private final Progress progress = new Progress(258, 0);

    @Test
    void shouldAwaitTheAnswerToItsProbeWhenLessIsKnownToAgree() {
        // given a probe at 258
        progress.sent(257, 0, 0);

        // when another answer says that the journals agree up to 151
        progress.accepted(151, 1);

        // then the probe goes on, and a refusal leads back to what agrees
        assertEquals(Progress.Mode.PROBE, progress.mode);
        assertFalse(progress.isReady(WINDOW_BYTES));
        progress.refused(257, 100);
        assertEquals(152, progress.nextIndex);
    }

    @Test
    void shouldNotSendAgainWhatIsOnItsWayWhenProbeSucceeds() {
        // given a probe with three entries
        progress.sent(260, 30, 0);

        // when a heartbeat's answer says that the journals agree before them
        progress.accepted(257, 1);

        // then what follows comes after them
        assertEquals(Progress.Mode.PIPELINE, progress.mode);
        assertEquals(261, progress.nextIndex);
    }

    @Test
    void shouldEndItsProbeBeforeThePeerHasSynced() {
        progress.sent(260, 30, 0);

        progress.received(260, 1);

        assertTrue(progress.isReady(30));
        assertEquals(261, progress.nextIndex);
        assertEquals(0, progress.matchIndex);
    }

    @Test
    void shouldSendUntilWindowIsFullAndAgainWhenAnswered() {
        progress.sent(257, 0, 0);
        progress.accepted(257, 1);

        progress.sent(258, 60, 2);
        assertTrue(progress.isReady(WINDOW_BYTES));
        progress.sent(259, 60, 2);
        assertFalse(progress.isReady(WINDOW_BYTES));
        progress.accepted(258, 3);

        assertTrue(progress.isReady(WINDOW_BYTES));
        assertEquals(260, progress.nextIndex);
    }

    @Test
    void shouldIgnoreRefusalOfWhatIsKnownToAgree() {
        progress.sent(257, 0, 0);
        progress.accepted(257, 1);
        progress.sent(260, 10, 2);

        progress.refused(100, 90);

        assertEquals(Progress.Mode.PIPELINE, progress.mode);
        assertEquals(261, progress.nextIndex);
    }

    @Test
    void shouldStartOverWhenPeerHasRestarted() {
        progress.heard(1, false, 300, 0);
        progress.sent(257, 0, 0);
        progress.accepted(257, 1);

        boolean restarted = progress.heard(2, true, 300, 2);

        assertTrue(restarted && progress.doubtful);
        assertEquals(0, progress.matchIndex);
        assertEquals(301, progress.nextIndex);
        assertEquals(Progress.Mode.PROBE, progress.mode);
    }

    @Test
    void shouldAskAfterSilence() {
        progress.sent(257, 0, 0);
        progress.accepted(257, 1);
        progress.sent(260, 10, 5);

        assertFalse(progress.isStalled(100, 104));
        assertTrue(progress.isStalled(100, 105));
        progress.asked(105);
        assertFalse(progress.isStalled(100, 204));
    }

    @Test
    void shouldGoBackWhenAMessageInTheMiddleOfItsWindowWasLost() {
        // given three messages in flight
        progress.accepted(257, 0);
        List.of(260, 270, 280).forEach(lastIndex -> progress.sent(lastIndex, 10, 0));

        // when the peer refuses the third, because it lacks the second
        progress.refused(270, 260);

        // then
        assertEquals(261, progress.nextIndex);
    }

    @Test
    void shouldAskAPeerThatOnlyRepeatsItsPosition() {
        progress.accepted(257, 0);
        progress.sent(260, 10, 0);

        progress.accepted(257, RETRY_NANOS);

        assertTrue(progress.isStalled(RETRY_NANOS, 3 * RETRY_NANOS / 2));
    }
}
