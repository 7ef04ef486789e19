package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;

/** A log server of a test, in a process of its own because the JDK has no datagram sockets. */
public final class LogServer implements AutoCloseable {
    private static final String PROGRAM =
            """
            import os, socket, sys
            if os.path.exists(sys.argv[1]): os.remove(sys.argv[1])
            server = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            server.bind(sys.argv[1])
            print('bound', flush=True)
            while True: print(server.recv(65536).decode(), flush=True)
            """;

    private final Path out;
    private final Process process;

    private LogServer(Path out, Process process) {
        this.out = out;
        this.process = process;
    }

    /** Serves a socket in a directory that is there. */
    public static LogServer at(Path socket) throws IOException {
        Prerequisites.requireProgram("python3", "python3");
        Path out = Files.createTempFile(socket.getParent(), "received", null);
        Process process =
                new ProcessBuilder("python3", "-c", PROGRAM, socket.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(out.toFile())
                        .start();
        LogServer server = new LogServer(out, process);
        Until.holds(
                () -> "listening: " + server.lines(),
                () -> !server.lines().isEmpty() || !process.isAlive());
        return server;
    }

    /** The messages so far. */
    public List<String> messages() {
        List<String> lines = lines();
        return lines.subList(1, lines.size());
    }

    private List<String> lines() {
        try {
            String text = Files.readString(out);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
    }
}
