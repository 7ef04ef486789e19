package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.ThreadLocalRandom;
import org.jpmxcfs.log.util.UserException;

/** Finds a port for one of several nodes on the same machine. */
public final class LoopbackPort {
    // Below Linux's ephemeral ports, so that no outgoing connection takes it while the node is
    // down.
    private static final int FIRST = 20_000;
    private static final int END = 32_000;
    private static final int ATTEMPTS = 100;

    private LoopbackPort() {}

    /** A port that is free now, and is not among those of nodes that may be down. */
    public static int free(Collection<Integer> reserved) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            if (!reserved.contains(port) && isFree(port)) {
                return port;
            }
        }
        throw new UserException(
                "no TCP port from %d to %d can be opened on loopback; check the interface with 'ip address show lo'"
                        .formatted(FIRST, END));
    }

    /**
     * The port that a file names, if it is still free; otherwise a new one, which the file gets.
     */
    static int keptIn(Path file, Collection<Integer> reserved) throws IOException {
        String kept = Files.exists(file) ? Files.readString(file).strip() : "";
        int port = kept.matches("\\d{5}") ? Integer.parseInt(kept) : END;
        if (port < END && !reserved.contains(port) && isFree(port)) {
            return port;
        }
        port = free(reserved);
        Files.writeString(file, port + "\n");
        return port;
    }

    private static boolean isFree(int port) throws IOException {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}
