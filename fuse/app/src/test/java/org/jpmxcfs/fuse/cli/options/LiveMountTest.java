package org.jpmxcfs.fuse.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class LiveMountTest {
    private final LiveMount.All mounts = new LiveMount.All();

    @Test
    void shouldMeanNothingWhereNothingIsMounted() throws Exception {
        assertEquals(Optional.empty(), LiveMount.only(mounts));
    }

    @Test
    void shouldMeanTheOnlyDaemonAlsoBesideItsOwnPast() throws Exception {
        // given
        mount("/mnt/then", "/srv/a", null);
        mount("/mnt/pve", "/srv/a", false);

        // when, then
        assertEquals(
                Optional.of(Path.of("/mnt/pve")), LiveMount.only(mounts).map(LiveMount::point));
    }

    @Test
    void shouldAskWhichOfSeveralIsMeant() {
        // given
        mount("/mnt/a", "/srv/a", true);
        mount("/mnt/b", "/srv/b", true);

        // when
        UserException asked = assertThrows(UserException.class, () -> LiveMount.only(mounts));

        // then
        assertTrue(asked.getMessage().contains("/mnt/a, /mnt/b; choose one, as with --mount="));
    }

    /** It may be the one that is meant. */
    @Test
    void shouldNotTakeTheOnlyDaemonThatAnswersForTheOnlyOne() {
        // given
        mount("/mnt/a", "/srv/a", true);
        mounts.silent().add(Path.of("/mnt/b"));

        // when
        UserException asked = assertThrows(UserException.class, () -> LiveMount.only(mounts));

        // then
        assertTrue(asked.getMessage().startsWith("/mnt/b: its daemon does not answer"));
    }

    @Test
    void shouldHaveTheMountOfTheSystemAsTheMainOneOtherwiseTheOnly() {
        assertEquals(Optional.empty(), mounts.main());

        mount("/mnt/then", "/srv/a", null);
        mount("/mnt/a", "/srv/a", true);
        assertEquals(Optional.of(Path.of("/mnt/a")), mounts.main().map(LiveMount::point));

        mount("/mnt/b", "/srv/b", true);
        assertEquals(Optional.empty(), mounts.main());

        mount("/etc/pve", "/srv/c", true);
        assertEquals(Optional.of(Path.of("/etc/pve")), mounts.main().map(LiveMount::point));
    }

    @Test
    void shouldNotAdviseMountingOverPmxcfs(@TempDir Path point) throws Exception {
        // given
        Files.writeString(point.resolve(".version"), "{}");

        // when
        String advice = assertThrows(UserException.class, () -> LiveMount.at(point)).getMessage();

        // then
        assertTrue(advice.startsWith(point + ": the observer is not running; start it"), advice);
    }

    @Test
    void shouldTellADaemonThatHasLostItsSocketFromOneThatHasEnded(@TempDir Path point)
            throws Exception {
        // given
        String status = "{\"mountPoint\":\"%s\",\"quorate\":true,\"socket\":{}}".formatted(point);
        Path file = Files.writeString(point.resolve(MountPoints.STATUS_FILE), status);
        LiveMount mount = LiveMount.at(point);
        Executable request = () -> mount.ask(new Request.Flush());

        // when
        String whileRunning = assertThrows(UserException.class, request).getMessage();
        Files.delete(file);
        String afterEnd = assertThrows(UserException.class, request).getMessage();

        // then
        assertTrue(whileRunning.startsWith("nothing listens at "), whileRunning);
        assertTrue(afterEnd.startsWith(point + ": jpmxcfs is not mounted here"), afterEnd);
    }

    private void mount(String point, String dataDir, Boolean isQuorate) {
        NodeStatus.Daemon daemon =
                new NodeStatus.Daemon("n", null, point, dataDir, 1, null, null, true);
        mounts.live()
                .add(
                        new LiveMount(
                                Path.of(point),
                                new NodeStatus(
                                        daemon, null, isQuorate, null, null, null, null, null, null,
                                        null, null, null, null, null, null, null, null, null)));
    }
}
