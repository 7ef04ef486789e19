package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunFilesTest {
    @TempDir private Path runDir;
    private int gid;

    @BeforeEach
    void findGroup() throws IOException {
        gid = (int) Files.getAttribute(runDir, "unix:gid");
    }

    /** Earlier versions made the directory at a stop, open to all. */
    @Test
    void shouldCorrectTheModeOfADirectoryThatIsThere() throws IOException {
        Path directory = Files.createDirectory(runDir.resolve("pve-cluster"));

        started(true);

        assertEquals(
                PosixFilePermissions.fromString("rwxr-x---"),
                Files.getPosixFilePermissions(directory));
    }

    @Test
    void shouldMakeClientsWaitOnlyWhileTheDaemonRestarts() throws IOException {
        // given
        Path pidFile = runDir.resolve("pve-cluster.pid");
        Path flag = runDir.resolve("pve-cluster/cfs-restart-flag");
        RunFiles files = started(true);

        // when, then
        files.ready();
        assertEquals(ProcessHandle.current().pid() + "\n", Files.readString(pidFile));
        assertFalse(Files.exists(flag));

        files.stopping();
        assertTrue(Files.exists(flag));
        assertTrue(Files.exists(pidFile), "the process still runs");

        files.stopped();
        assertTrue(Files.exists(flag));
        assertFalse(Files.exists(pidFile));

        files.ready();
        assertFalse(Files.exists(flag));
    }

    /** {@code killall pmxcfs} does not wait, and the next start comes at once. */
    @Test
    void shouldCreateAMissingDirectory() throws IOException {
        Files.delete(runDir);

        started(true).ready();

        assertTrue(Files.exists(runDir.resolve("pve-cluster.pid")));
    }

    /** As where {@code /run} is full: the mount is there all the same. */
    @Test
    void shouldGoOnIfNothingCanBeWritten() throws IOException {
        Files.delete(runDir);
        Files.createFile(runDir);
        RunFiles files = started(true);

        files.ready();
        files.stopping();
        files.stopped();

        assertEquals(0, Files.size(runDir));
    }

    @Test
    void shouldWaitForADaemonThatStops() {
        // given
        RunFiles files = started(true);
        Iterator<Boolean> isAtWork = List.of(true, true, false).iterator();

        // when, then
        files.awaitPredecessor(() -> fail("there is none that stops"));
        files.stopping();
        files.awaitPredecessor(isAtWork::next);
        assertFalse(isAtWork.hasNext());
    }

    @Test
    void shouldNotFlagARestartWhenAStartFails() {
        RunFiles files = started(true);

        files.stopped();

        assertFalse(Files.exists(runDir.resolve("pve-cluster/cfs-restart-flag")));
    }

    @Test
    void shouldLeaveTheFilesOfTheSystemToItsOwnMount() throws IOException {
        RunFiles files = started(false);

        files.ready();
        files.stopping();
        files.stopped();

        assertEquals(List.of(), found());
    }

    private RunFiles started(boolean isOwn) {
        RunFiles files = new RunFiles(isOwn, runDir, gid);
        files.starting();
        return files;
    }

    private List<Path> found() {
        try (Stream<Path> files = Files.list(runDir)) {
            return files.toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
