package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Notices to a device that takes all of them. */
class NotifierTest {
    private static final Name NAME = new Name(1, "name");

    @AutoClose private final FuseDevice device = FuseDevice.open("/dev/null");

    @AutoClose("stop")
    private final Notifier notifier;

    NotifierTest() throws IOException {
        notifier = new Notifier(device);
    }

    @Test
    void shouldDetectThatAnotherNodeChangedTheNameFirst() {
        // given
        notifier.ownChangeBegins(NAME);

        // when
        notifier.noteLoss(NAME); // of another node
        notifier.noteLoss(NAME); // by the change

        // then
        assertTrue(notifier.ownChangeEnds(NAME));
        notifier.ownChangeBegins(NAME);
        assertFalse(notifier.ownChangeEnds(NAME));
    }

    @Test
    void shouldIgnoreTheLossThatItsOwnChangeCauses() {
        // given
        notifier.ownChangeBegins(NAME);

        // when
        boolean isOwn = notifier.noteLoss(NAME);

        // then
        assertTrue(isOwn);
        assertFalse(notifier.ownChangeEnds(NAME));
        assertFalse(notifier.noteLoss(NAME));
    }

    /** Otherwise the answer to a change that is under way would wait for the next process. */
    @Test
    void shouldHoldBackNoAnswerAfterAStopWithNothingToSend() {
        // given
        notifier.answerAfterNodes(new byte[16]);
        Until.holds("it is sent", notifier::areNodesUpToDate);

        // when
        assertTrue(notifier.stop());

        // then
        assertTrue(notifier.areNodesUpToDate());
        assertEquals(List.of(), notifier.waitingAnswers());
    }
}
