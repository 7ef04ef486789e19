package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.NeedsRoot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlAccessTest {
    private static final String CLIENT =
            """
            my ($socket, $user) = @ARGV;
            $SIG{PIPE} = 'IGNORE';
            $> = $user;
            socket(my $daemon, 1, 1, 0) or die $!;
            connect($daemon, pack('S Z*', 1, $socket)) or die $!;
            syswrite($daemon, qq({"request":"flush"}\\n));
            print scalar <$daemon> // 'closed';
            """;

    /** A socket has its mode only some time after it was bound. */
    @Test
    @NeedsRoot
    void shouldServeNoOtherUserWhoHasConnected(@TempDir Path directory) throws IOException {
        // given
        AtomicInteger servedCount = new AtomicInteger();
        Handlers handlers = new Handlers();
        handlers.carryOut(Request.Flush.class, _ -> servedCount.incrementAndGet());
        Path socket = directory.resolve("node.socket");
        try (ControlServer server = new ControlServer(socket, handlers)) {
            server.start(false);
            Files.setAttribute(directory, "unix:mode", 0755);
            Files.setAttribute(socket, "unix:mode", 0666);

            // then
            assertEquals("closed", ask(socket, "65534"));
            assertEquals(0, servedCount.get());
            assertEquals("{\"result\":{}}\n", ask(socket, "0"));
        }
    }

    private static String ask(Path socket, String uid) {
        return CommandRun.of("perl", "-e", CLIENT, socket.toString(), uid).requireSuccess().out();
    }
}
