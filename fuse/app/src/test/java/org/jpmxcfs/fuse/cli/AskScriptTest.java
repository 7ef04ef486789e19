package org.jpmxcfs.fuse.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.util.DaemonThreads;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher's script beside stand-ins for a daemon. */
class AskScriptTest {
    @TempDir private Path directory;
    private final AtomicInteger requestCount = new AtomicInteger();

    /** The history process never finishes its start. */
    @ParameterizedTest
    @ValueSource(strings = {"log", "health"})
    void aCommandThatNeedsNoViewSoonRunsByItself(String command) throws Exception {
        Path script = script();
        try (ServerSocketChannel daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            daemon.bind(UnixDomainSocketAddress.of(directory.resolve("mnt.socket")));
            DaemonThreads.create("daemon", () -> refuseAll(daemon)).start();

            Process process =
                    new ProcessBuilder("perl", script.toString(), "echo", "build", command).start();

            assertEquals(
                    command + "\n", new String(process.getInputStream().readAllBytes(), UTF_8));
            assertTrue(requestCount.get() <= 2, requestCount + " requests");
        }
    }

    private void refuseAll(ServerSocketChannel daemon) {
        while (daemon.isOpen()) {
            try (SocketChannel client = daemon.accept()) {
                if (new BufferedReader(Channels.newReader(client, UTF_8)).readLine() != null) {
                    requestCount.incrementAndGet();
                    client.write(UTF_8.encode("{\"refusal\":{\"retry\":true}}\n"));
                }
            } catch (IOException closed) {
                // The script has given up, or the test has ended.
            }
        }
    }

    /** Whoever owns the directory above a demo can exchange it after the script has looked. */
    @ParameterizedTest
    @CsvSource({"0, 0, answered", "0, 65534, status", "65534, 0, status"})
    @NeedsRoot
    void shouldBelieveOnlyADaemonOfRootInADemoOfRoot(int owner, int daemonUser, String printed)
            throws Exception {
        // given: a daemon whose answer names a program for the output
        Path run = Files.createDirectory(directory.resolve(".jpmxcfs-demo"));
        Files.setAttribute(run, "unix:uid", owner);
        String daemon =
                """
                my ($socket, $user, @ask) = @ARGV;
                socket(my $server, 1, 1, 0) or die $!;
                bind($server, pack('S Z*', 1, $socket)) or die $!;
                { local $> = $user; listen($server, 1) or die $! }
                my $child = fork // die $!;
                if (!$child) {
                    accept(my $client, $server) or die $!;
                    <$client> and print {$client} qq({"result":{"exitStatus":0,"pager":"echo answered"}}\\n);
                    exit;
                }
                system @ask;
                kill 'KILL', $child;
                waitpid $child, 0;
                """;

        // when
        String node = directory.resolve("node1").toString();
        CommandRun asked =
                CommandRun.of(
                        "perl",
                        "-e",
                        daemon,
                        run + "/node1.socket",
                        Integer.toString(daemonUser),
                        "perl",
                        script().toString(),
                        "echo",
                        "build",
                        "status",
                        node);

        // then
        assertEquals(printed, asked.requireSuccess().out().replace(node, "").strip());
    }

    /** A copy of the script that looks for sockets in the test's directory. */
    private Path script() throws IOException {
        String text = Files.readString(Path.of("../bin/jpmxcfs-ask.pl"));
        assertTrue(text.contains("'/run/jpmxcfs'"));
        return Files.writeString(
                directory.resolve("ask.pl"), text.replace("/run/jpmxcfs", directory.toString()));
    }
}
