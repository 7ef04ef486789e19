package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When Proxmox is told that another member is offline. */
class PresenceTest {
    private long seconds;
    private final Presence presence = new Presence(() -> TimeUnit.SECONDS.toNanos(seconds));

    @BeforeEach
    void meet() {
        presence.linkChanged(2, true);
        presence.announced(2, true);
        seconds += 100;
    }

    @Test
    void shouldPresumeASilentMemberOnlineForEightSecondsAfterItsLinkHasEnded() {
        presence.linkChanged(2, false);

        seconds += 7;
        assertFalse(presence.isOnline(2));
        assertTrue(presence.isPresumedOnline(2));
        seconds++;
        assertFalse(presence.isPresumedOnline(2));
    }

    @Test
    void shouldBelieveAMemberAtOnceThatSaysItHasNoQuorum() {
        presence.announced(2, false);

        assertFalse(presence.isPresumedOnline(2));
    }

    @Test
    void shouldPresumeAMemberOnlineThatReportsOverAFlappingLink() {
        presence.linkChanged(2, false);
        seconds += 7;

        presence.announced(2, true);

        seconds += 7;
        assertTrue(presence.isPresumedOnline(2));
    }
}
