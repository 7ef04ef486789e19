package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Notices to a device that takes all of them. */
class NotifierTest {
    private static final Name NAME = new Name(1, "name");

    @AutoClose private final FuseDevice device = FuseDevice.open("/dev/null");

    @AutoClose("stop")
    private final Notifier notifier;

    NotifierTest() throws IOException {
        notifier = new Notifier(device, true, false);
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

    /** Inside the kernel, the notice waits until the client has this answer. */
    @Test
    void shouldAnswerAClientThatTakesALockBeforeANoticeAboutAnotherLock() {
        // given
        notifier.ownChangeBegins(NAME);
        notifier.invalidateLock(new Name(1, "other"));

        // when
        notifier.answerAfterAll(new byte[1]);

        // then
        while (!notifier.isIdle()) {
            LockSupport.parkNanos(1000);
        }
        assertEquals(0, device.noticeCount());
        notifier.ownChangeEnds(NAME);
        while (device.noticeCount() == 0) {
            LockSupport.parkNanos(1000);
        }
    }

    @Test
    void shouldNotNotifyOfANameWhileAClientChangesItsDirectory() {
        // given
        notifier.ownChangeBegins(NAME);
        notifier.ownChangeBegins(new Name(1, "other"));

        // when
        notifier.invalidateName(NAME);
        notifier.invalidateName(new Name(2, "elsewhere"));
        notifier.ownChangeEnds(NAME);

        // then
        assertEquals(0, device.noticeCount());
        notifier.ownChangeEnds(new Name(1, "other"));
        while (!notifier.isIdle()) {
            LockSupport.parkNanos(1000);
        }
        assertEquals(2, device.noticeCount());
    }
}
