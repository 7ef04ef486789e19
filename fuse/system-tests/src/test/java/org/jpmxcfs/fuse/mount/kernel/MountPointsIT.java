package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.MountPoints.OwnMount;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;

class MountPointsIT {
    private static final int OTHER_USER = 65534;

    /** Root may not read a mount that another user has made. */
    @Test
    void shouldLeaveAMountAloneThatRefusesToBeLookedAt() throws IOException {
        // given
        Path place = Workplace.fresh(getClass());
        try (FuseDevice device = FuseDevice.open()) {
            assertNull(device.mount(place, 0, "user_id=%d,group_id=0".formatted(OTHER_USER)));

            // when
            UserException refusal =
                    assertThrows(
                            UserException.class,
                            () -> MountPoints.clear(place, DaemonCommands::stopAt));

            // then
            assertTrue(refusal.getMessage().contains("is mounted here already"));
            assertTrue(MountPoints.isMounted(place));
        } finally {
            MountPoints.detach(place);
        }
    }

    /** A mount is unmounted, and its daemon notices it only after the next mount. */
    @Test
    void shouldLeaveTheNextMountAloneThatHasTheSameId() throws IOException {
        // given
        Path place = Workplace.fresh(getClass());
        try (FuseDevice device = FuseDevice.open()) {
            assertNull(device.mount(place, 0, "user_id=%d,group_id=0".formatted(OTHER_USER)));
            OwnMount next = OwnMount.at(place);

            // when
            next.detach(true);

            // then
            assertTrue(next.isThere());
        } finally {
            MountPoints.detach(place);
        }
    }

    @Test
    void shouldDetachAMountWhoseConnectionWasAborted() throws IOException {
        // given
        Path place = Workplace.fresh(getClass());
        FuseDevice device = FuseDevice.open();
        assertNull(device.mount(place, 0, "user_id=0,group_id=0"));
        OwnMount aborted = OwnMount.at(place);
        device.close();

        // when
        aborted.detach(true);

        // then
        assertFalse(MountPoints.isMounted(place));
    }
}
