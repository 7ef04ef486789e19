package org.jpmxcfs.fuse.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DaemonWaitTest {
    private static final Duration USUAL = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String LISTEN =
            "use IO::Socket::UNIX; $| = 1; $s = IO::Socket::UNIX->new(Local => shift, Listen => 5); print 'l';";

    @TempDir Path directory;
    private Process daemon;

    private Path start(String work) throws IOException {
        Path socket = directory.resolve("socket");
        daemon = new ProcessBuilder("perl", "-e", LISTEN + work, socket.toString()).start();
        assertEquals('l', nextOutput());
        return socket;
    }

    private char nextOutput() throws IOException {
        return (char) daemon.getInputStream().read();
    }

    @AfterEach
    void stop() {
        daemon.destroyForcibly();
    }

    @Test
    void shouldGetTheLateAnswerOfABusyDaemon() throws IOException {
        Path socket = start("1 while time < $^T + 3; print 'a'; <STDIN>");

        assertEquals('a', DaemonWait.call(socket, USUAL, LONG, this::nextOutput));
    }

    @Test
    void shouldCallABusyDaemonSlow() throws IOException {
        Path socket = start("1 while 1");

        IOException late =
                assertThrowsExactly(
                        DaemonWait.SlowException.class,
                        () -> DaemonWait.call(socket, USUAL, Duration.ZERO, this::nextOutput));

        assertTrue(late.getMessage().contains("process " + daemon.pid()), late::getMessage);
    }

    @Test
    void shouldNotWaitForADaemonThatDoesNothing() throws IOException {
        Path socket = start("<STDIN>");

        assertThrowsExactly(
                DaemonWait.HungException.class,
                () -> DaemonWait.call(socket, USUAL, LONG, this::nextOutput));
    }

    @Test
    void shouldNotJudgeADaemonThatItCannotFind() throws IOException {
        Path elsewhere = start("<STDIN>").resolveSibling("other");

        assertThrowsExactly(
                SocketTimeoutException.class,
                () -> DaemonWait.call(elsewhere, USUAL, LONG, this::nextOutput));
    }
}
