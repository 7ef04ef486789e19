package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Set;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirLockTest {
    @TempDir Path dir;

    @Test
    void shouldBeRefusedWhereAnotherProgramHoldsTheLockOfPmxcfs() throws Exception {
        // given
        Path file = Files.createFile(dir.resolve(".pmxcfs.lockfile"));
        Process other =
                new ProcessBuilder(
                                "flock",
                                "--no-fork",
                                file.toString(),
                                "sh",
                                "-c",
                                "echo held; exec sleep 600")
                        .start();
        assertEquals("held", other.inputReader().readLine());
        try {
            // when
            assertTrue(DataDirLock.isTaken(new DataDirectory(dir)));
            UserException refusal = assertThrows(UserException.class, this::take);

            // then
            String text = refusal.getMessage();
            assertTrue(text.contains("a running pmxcfs (process " + other.pid() + ")"), text);
        } finally {
            other.destroyForcibly().waitFor();
        }
        assertFalse(DataDirLock.isTaken(new DataDirectory(dir)));
        take().close();
    }

    /** The kernel forgets a process's fcntl(2) lock when any descriptor of the file is closed. */
    @Test
    void shouldKeepOtherProgramsOutAfterASecondAttemptHere() throws Exception {
        // given
        DataDirLock held = take();

        // when
        assertThrows(UserException.class, this::take);

        // then
        assertEquals(1, flock());
        held.close();
    }

    /** Administrators delete lock files that seem stale. */
    @Test
    void shouldKeepAnotherDaemonOutAfterItsFilesWereDeleted() throws Exception {
        // given
        DataDirLock held = take();
        Files.delete(dir.resolve(".pmxcfs.lockfile"));
        Files.delete(dir.resolve(".lockfile"));

        // when, then
        assertThrows(UserException.class, this::take);
        assertTrue(DataDirLock.isTaken(new DataDirectory(dir)));
        held.takeAgain();
        assertEquals(1, flock());
        held.close();
        take().close();
    }

    @Test
    void shouldKeepOtherProgramsOutUntilItIsClosed() throws Exception {
        // given
        DataDirLock held = take();

        // when, then
        assertEquals(1, flock());
        held.close();
        assertEquals(0, flock());
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(dir.resolve(".pmxcfs.lockfile"))));
    }

    /** Otherwise another daemon could write as well. */
    @Test
    void shouldStayLockedWhenItIsTakenAgainInTheSameProcess() throws Exception {
        DataDirLock held = take();

        assertThrows(UserException.class, this::take);

        assertTrue(isLocked());
        held.close();
        assertFalse(isLocked());
    }

    /** Any user can lock the directory. */
    @Test
    void shouldIgnoreALockOnTheDirectory() throws Exception {
        // given
        DataDirectory data = new DataDirectory(dir);
        Flock other = Flock.tryTake(dir).orElseThrow();
        assertFalse(DataDirLock.isTaken(data));

        // when
        try (DataDirLock held = take()) {
            // then
            assertTrue(held.isInPlace());
            Files.delete(data.holder());
            assertFalse(DataDirLock.isTakenByPmxcfs(data));
            Files.delete(data.lockFile());
            assertThrows(UserException.class, this::take);
        }
        Flock pmxcfs = Flock.tryTakePrivate(data.lockFile()).orElseThrow();
        assertTrue(DataDirLock.isTakenByPmxcfs(data));
        pmxcfs.close();
        other.close();
    }

    @Test
    void shouldBeTakenAlsoForAUserWhoCannotOpenTheLockOfPmxcfs() throws Exception {
        DataDirectory data = new DataDirectory(dir);
        Flock pmxcfs = Flock.tryTakePrivate(data.lockFile()).orElseThrow();

        Files.setPosixFilePermissions(data.lockFile(), Set.of());
        boolean isTaken = DataDirLock.isTaken(data);
        pmxcfs.close();

        assertTrue(isTaken);
    }

    @Test
    void shouldKeepAnotherDaemonOutAfterAllFilesWereDeleted(@TempDir Path bin) throws Exception {
        // given a process that looks like a daemon
        Path java = bin.resolve("java");
        assertEquals(0, new ProcessBuilder("cp", "/bin/sh", java.toString()).start().waitFor());
        String script = "exec 3<. 4>.pmxcfs.lockfile; flock 3; rm .pmxcfs.lockfile; echo; read _";
        Process other =
                new ProcessBuilder(java.toString(), "-c", script).directory(dir.toFile()).start();
        try {
            assertEquals("", other.inputReader().readLine());

            // when, then
            assertThrows(DataDirLock.InUseException.class, this::take);
        } finally {
            other.destroyForcibly().waitFor();
        }
        take().close();
    }

    @Test
    void shouldNotBlameADaemonThatHasEnded() throws Exception {
        // given
        DataDirectory data = new DataDirectory(dir);
        Files.writeString(data.holder(), "999999999\n/etc/pve\n");
        Flock other = Flock.tryTakePrivate(data.ownLockFile()).orElseThrow();

        // when
        String text = assertThrows(UserException.class, this::take).getMessage();
        other.close();

        // then
        assertTrue(text.contains("which has locked " + data.ownLockFile()), text);
    }

    /** A start repairs the journal before it opens it. */
    @Test
    void shouldBeRefusedWhileAProgramWritesTheJournal() throws Exception {
        // given
        take().close();
        JournalConfig config = JournalConfig.of(new DataDirectory(dir).journal(), "boot");

        // when
        ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system());

        // then
        try (journal) {
            assertThrows(DataDirLock.InUseException.class, this::take);
            assertEquals(1, flock());
        }
        take().close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/journal", "data/new/deeper", "link/new"})
    void shouldRefuseANewDirectoryInsideThatOfAnotherNode(String place) throws Exception {
        // given
        DataDirectory outer = nodeIn(dir.resolve("data"));
        Files.createSymbolicLink(dir.resolve("link"), outer.journal());
        DataDirectory inner = new DataDirectory(dir.resolve(place));

        // when
        String text = assertThrows(UserException.class, () -> DataDirLock.take(inner)).getMessage();

        // then
        assertTrue(text.contains("is inside the data directory " + outer), text);
        assertTrue(FileTree.isEmpty(inner.path()));
    }

    @Test
    void shouldAcceptATreeThatIsAlreadyInsideAnotherNode() throws Exception {
        DataDirectory kept = new DataDirectory(nodeIn(dir).path().resolve("before-join"));
        Files.createDirectory(kept.path());
        Files.createFile(kept.database());

        assertDoesNotThrow(() -> DataDirLock.take(kept).close());
    }

    @Test
    void shouldAcceptANewDirectoryBesideACopyOfADatabase() throws Exception {
        Files.createFile(dir.resolve("config.db"));

        assertDoesNotThrow(() -> nodeIn(dir.resolve("new")));
    }

    @Test
    void shouldAcceptANewDirectoryWhereAnyUserCanImitateANode() throws Exception {
        nodeIn(dir);
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertDoesNotThrow(() -> nodeIn(dir.resolve("new")));
    }

    private static DataDirectory nodeIn(Path place) throws IOException {
        DataDirectory data = new DataDirectory(place);
        DataDirLock.take(data).close();
        Files.createDirectory(data.journal());
        return data;
    }

    private boolean isLocked() throws IOException {
        Object inode = Files.getAttribute(new DataDirectory(dir).lockFile(), "unix:ino");
        return Files.readString(Path.of("/proc/locks")).contains(":" + inode + " ");
    }

    private DataDirLock take() throws UserException {
        return DataDirLock.take(new DataDirectory(dir));
    }

    private int flock() throws IOException, InterruptedException {
        return new ProcessBuilder("flock", "-n", dir.resolve(".pmxcfs.lockfile").toString(), "true")
                .start()
                .waitFor();
    }
}
