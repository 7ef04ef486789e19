package org.jpmxcfs.fuse.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jpmxcfs.fuse.machine.PmxcfsCalls.NoAnswerException;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PmxcfsCallsTest {
    private static final Duration SHORT = Duration.ofMillis(50);

    @TempDir private Path mount;
    private final CompletableFuture<AutoCloseable> answer = new CompletableFuture<>();
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    @BeforeEach
    void linkOwnNode() throws IOException {
        Files.createSymbolicLink(mount.resolve("local"), Path.of("nodes/node1"));
    }

    @AfterEach
    void releaseCalls() {
        answer.complete(() -> {});
    }

    private AutoCloseable awaitAnswer() {
        hasBegun.set(true);
        return answer.join();
    }

    @Test
    void shouldTellTheStateByTheLinkToTheOwnNode() throws IOException {
        PmxcfsCalls pmxcfs = new PmxcfsCalls(mount);
        assertEquals(PmxcfsState.WRITABLE, pmxcfs.readState());

        Files.delete(mount.resolve("local"));
        assertEquals(PmxcfsState.NOT_RUNNING, pmxcfs.readState());

        Files.setPosixFilePermissions(
                Files.createFile(mount.resolve("local")),
                PosixFilePermissions.fromString("r-xr-xr-x"));
        assertEquals(PmxcfsState.NO_QUORUM, pmxcfs.readState());
    }

    @Test
    void shouldPassOnTheFailureOfACall() {
        PmxcfsCalls pmxcfs = new PmxcfsCalls(mount);

        assertThrows(
                NoSuchFileException.class,
                () -> pmxcfs.brief(() -> Files.readString(mount.resolve(".version"))));
    }

    @Test
    void shouldBeginNoCallWhileOneIsOverdueAndCloseItsLateResult() {
        // given
        PmxcfsCalls pmxcfs = new PmxcfsCalls(mount, SHORT);
        Path file = mount.resolve("file");

        // when
        assertThrows(NoAnswerException.class, () -> pmxcfs.brief(this::awaitAnswer));
        Until.holds("begun", hasBegun::get);

        // then
        assertEquals(PmxcfsState.HUNG, pmxcfs.state());
        assertThrows(NoAnswerException.class, () -> pmxcfs.lengthy(() -> Files.createFile(file)));

        // when
        AtomicBoolean isClosed = new AtomicBoolean();
        answer.complete(() -> isClosed.set(true));

        // then
        Until.holds("closed", isClosed::get);
        Until.holds("recovered", () -> pmxcfs.state() == PmxcfsState.WRITABLE);
        assertFalse(Files.exists(file));
    }

    @Test
    void shouldReportNoTroubleWhileACallIsOnlySlow() throws Exception {
        // given
        PmxcfsCalls pmxcfs = new PmxcfsCalls(mount, Duration.ofHours(1));
        FutureTask<AutoCloseable> slow = begin(() -> pmxcfs.brief(this::awaitAnswer));

        // then
        assertEquals(PmxcfsState.WRITABLE, pmxcfs.state());

        // when
        answer.complete(() -> {});

        // then
        assertEquals(answer.get(), slow.get());
    }

    @Test
    @Tag("slow")
    void shouldGiveUpALengthyCallOnlyAtTheStop() {
        // given
        PmxcfsCalls pmxcfs = new PmxcfsCalls(mount, Duration.ofSeconds(1));
        FutureTask<AutoCloseable> write = begin(() -> pmxcfs.lengthy(this::awaitAnswer));
        assertThrows(TimeoutException.class, () -> write.get(1_300, TimeUnit.MILLISECONDS));

        // when
        pmxcfs.prepareStop();

        // then
        assertInstanceOf(
                NoAnswerException.class,
                assertThrows(ExecutionException.class, write::get).getCause());
    }

    private FutureTask<AutoCloseable> begin(DaemonWait.Call<AutoCloseable> call) {
        FutureTask<AutoCloseable> task = new FutureTask<>(call::run);
        new Thread(task).start();
        Until.holds("begun", hasBegun::get);
        return task;
    }
}
