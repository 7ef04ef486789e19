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
import org.jpmxcfs.log.util.DaemonThreads;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher's script beside a daemon whose history process never finishes its start. */
class AskScriptTest {
    @TempDir private Path directory;
    private final AtomicInteger requestCount = new AtomicInteger();

    @ParameterizedTest
    @ValueSource(strings = {"log", "health"})
    void aCommandThatNeedsNoViewSoonRunsByItself(String command) throws Exception {
        String text = Files.readString(Path.of("../bin/jpmxcfs-ask.pl"));
        assertTrue(text.contains("'/run/jpmxcfs'"));
        Path script = directory.resolve("ask.pl");
        Files.writeString(script, text.replace("/run/jpmxcfs", directory.toString()));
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
}
