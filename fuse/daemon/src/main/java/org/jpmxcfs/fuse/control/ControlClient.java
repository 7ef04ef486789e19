package org.jpmxcfs.fuse.control;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.DaemonWait;
import org.jpmxcfs.fuse.machine.LocalConnection;
import org.jpmxcfs.log.util.UserException;

/** Sends requests to a daemon. */
public final class ControlClient {
    private static final int REPLY_BYTES_MAX = 64 << 20;

    private ControlClient() {}

    /**
     * Asks the daemon whose own mount point this is.
     *
     * @throws org.jpmxcfs.log.util.RefusedException if the daemon refuses
     * @throws java.nio.file.NoSuchFileException if nothing listens at its socket
     * @throws AccessDeniedException if this user may not ask it
     * @throws SocketTimeoutException if it does not answer in time; see {@link DaemonWait}
     */
    public static <R extends Record> R ask(Path mountPoint, Request<R> request) throws IOException {
        return ask(mountPoint, DaemonSockets.of(mountPoint), request);
    }

    /** As {@link #ask(Path, Request)}, for a daemon whose socket is known. */
    public static <R extends Record> R ask(Path mountPoint, Path socket, Request<R> request)
            throws IOException {
        byte[] line = WireFormat.encode(request); // slow at first: the daemon must not wait for it
        LocalConnection connection;
        try {
            connection = LocalConnection.to(socket, Request.ANSWER_WITHIN);
        } catch (SocketException unreachable) {
            throw DaemonSockets.absenceAt(socket);
        }
        try (connection) {
            // Only a backstop: DaemonWait ends the wait first.
            Duration limit = request.answerWithin().plus(DaemonWait.EXTENSION.multipliedBy(2));
            DaemonWait.Call<byte[]> exchange =
                    () -> {
                        connection.send(line, limit);
                        return connection.receiveLine(REPLY_BYTES_MAX, limit);
                    };
            return WireFormat.decodeReply(
                    DaemonWait.call(socket, request.answerWithin(), exchange), request);
        } catch (EOFException | SocketException closed) {
            throw new UserException(
                    "%s: its daemon has closed the connection without an answer; check it with 'jpmxcfs status', and try again"
                            .formatted(mountPoint),
                    closed);
        }
    }
}
