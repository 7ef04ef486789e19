package org.jpmxcfs.fuse.machine;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A connection over a Unix socket, for one message in each direction. Each step has a time limit,
 * after which the connection is closed and the step fails with a {@link SocketTimeoutException}.
 */
public final class LocalConnection implements AutoCloseable {
    // The JDK copies through a native buffer of the same size, which each thread keeps.
    private static final int PIECE_BYTES = 16 << 10;

    private final SocketChannel channel;

    @FunctionalInterface
    private interface Step<T> {
        T run() throws IOException;
    }

    public LocalConnection(SocketChannel channel) {
        this.channel = channel;
    }

    /** Connects; that waits only if the server has not accepted many earlier clients. */
    public static LocalConnection to(Path socket, Duration limit) throws IOException {
        LocalConnection connection =
                new LocalConnection(SocketChannel.open(StandardProtocolFamily.UNIX));
        // A channel that fails to connect closes itself.
        connection.within(
                limit, () -> connection.channel.connect(UnixDomainSocketAddress.of(socket)));
        return connection;
    }

    /** Sends all that this side has to say. */
    public void send(byte[] message, Duration limit) throws IOException {
        within(
                limit,
                () -> {
                    int sent = 0;
                    while (sent < message.length) {
                        int size = Math.min(PIECE_BYTES, message.length - sent);
                        sent += channel.write(ByteBuffer.wrap(message, sent, size));
                    }
                    return channel.shutdownOutput();
                });
    }

    /**
     * Receives one line, without its end.
     *
     * @throws EOFException if the other side has closed the connection before the line's end
     */
    public byte[] receiveLine(int bytesMax, Duration limit) throws IOException {
        return within(limit, () -> readLine(bytesMax));
    }

    private byte[] readLine(int bytesMax) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        while (channel.read(piece.clear()) >= 0) {
            int end = 0;
            while (end < piece.position() && piece.get(end) != '\n') {
                end++;
            }
            line.write(piece.array(), 0, end);
            if (line.size() > bytesMax) {
                throw new IOException("the message has more than %d bytes".formatted(bytesMax));
            }
            if (end < piece.position()) {
                return line.toByteArray();
            }
        }
        throw new EOFException("the connection was closed before the end of the message");
    }

    private <T> T within(Duration limit, Step<T> step) throws IOException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Void> watch =
                end.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> {
                            close();
                            return null;
                        });
        try {
            return step.run();
        } catch (ClosedChannelException closed) {
            throw end.isCompletedExceptionally()
                    ? new SocketTimeoutException("no answer within " + limit.toSeconds() + " s")
                    : closed;
        } finally {
            end.complete(null);
            watch.join();
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // The descriptor is released all the same.
        }
    }
}
