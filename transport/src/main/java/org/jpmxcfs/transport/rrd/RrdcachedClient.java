package org.jpmxcfs.transport.rrd;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A connection to rrdcached, see "PROTOCOL" in rrdcached(1). The client in librrd would wait
 * without a limit, and librrd loads all that it needs to draw graphs. Used by one thread.
 */
final class RrdcachedClient {
    private static final int TIMEOUT_SECONDS = 2;
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Path socket;
    private SocketChannel channel; // null without a connection
    private BufferedReader answers; // of the connection
    private long connectAtNanos = System.nanoTime();

    RrdcachedClient(Path socket) {
        this.socket = socket;
    }

    /**
     * Sends a command whose answer is one line, which starts with a minus if it is a refusal.
     *
     * @return empty if rrdcached does not answer within 2 s; then it is not asked for 10 s
     */
    Optional<String> ask(String command) {
        while (System.nanoTime() - connectAtNanos >= 0) {
            boolean isNew = channel == null; // an older one may be to an rrdcached that has ended
            try {
                return Optional.of(exchange(command));
            } catch (IOException broken) {
                close(); // a late answer must not be taken for the next one
                connectAtNanos = System.nanoTime() + (isNew ? REST_NANOS : 0);
            }
        }
        return Optional.empty();
    }

    private String exchange(String command) throws IOException {
        if (channel == null) {
            channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            answers = new BufferedReader(Channels.newReader(channel, StandardCharsets.ISO_8859_1));
        }
        SocketChannel used = channel;
        CompletableFuture<Void> timer = new CompletableFuture<>();
        timer.completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS).thenRun(() -> close(used));
        try {
            if (!used.isConnected()) {
                used.connect(UnixDomainSocketAddress.of(socket));
            }
            used.write(StandardCharsets.UTF_8.encode(command + "\n")); // blocks until all is sent
            String answer = answers.readLine();
            if (answer == null) {
                throw new IOException("rrdcached closed the connection");
            }
            return answer;
        } finally {
            timer.cancel(false);
        }
    }

    void close() {
        if (channel != null) {
            close(channel);
            channel = null;
        }
    }

    /** Ends any wait for the connection. */
    private static void close(SocketChannel connection) {
        try {
            connection.close();
        } catch (IOException alreadyBroken) {
            // It is given up in any case.
        }
    }
}
