package org.jpmxcfs.fuse.control;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.StringJoiner;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.LocalConnection;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.RefusedException;

/**
 * Asks a daemon from before the socket, which still runs between an upgrade and its restart. It
 * takes lines of text in hidden files, and gives no reason for a refusal. Without a mount it serves
 * these files by a socket of another kind.
 */
final class OlderDaemon {
    private static final String WEB_FILE = ".jpmxcfs-web";
    private static final String RESTART = "restart it with the installed version";

    private final Path mountPoint;

    OlderDaemon(Path mountPoint) {
        this.mountPoint = mountPoint;
    }

    /** As {@link ControlClient#ask}. */
    <R extends Record> R ask(Request<R> request) throws IOException {
        return WireFormat.resultType(request).cast(answer(request));
    }

    private Record answer(Request<?> request) throws IOException {
        Duration limit = request.answerWithin();
        if (request instanceof Request.Status) {
            return StatusJson.read(read(MountPoints.STATUS_FILE, limit), NodeStatus.class);
        }
        requireOlder();
        if (request instanceof Request.AllowLogin login) {
            String url = new String(read(WEB_FILE, limit), StandardCharsets.US_ASCII).strip();
            write(WEB_FILE, login.codeHash(), limit);
            return new Request.WebAddress(url);
        }
        write(MountPoints.STATUS_FILE, line(request), limit);
        return new Request.Done();
    }

    /** A daemon that should have a socket names it in its status. */
    private void requireOlder() throws IOException {
        Path status = mountPoint.resolve(MountPoints.STATUS_FILE);
        if (Files.exists(status)
                && StatusJson.find(Files.readAllBytes(status), NodeStatus.class)
                        .map(NodeStatus::socket)
                        .isPresent()) {
            throw new RefusedException(
                    "nothing listens at %s, the socket of the daemon"
                            .formatted(DaemonSockets.of(mountPoint)),
                    "the daemon opens it again within 20 s, and 'jpmxcfs health' says if it cannot");
        }
    }

    private static String line(Request<?> request) throws RefusedException {
        String name = WireFormat.nameOf(request.getClass());
        if (request instanceof Request.Flush
                || request instanceof Request.Verify
                || request instanceof Request.MoveLeader) {
            return name;
        }
        if (request instanceof Request.MountReadOnly mount) {
            return String.join(" ", name, mount.group(), mount.mountPoint());
        }
        if (request instanceof Request.Connect connect) {
            StringJoiner line = new StringJoiner(" ").add(name);
            connect.addresses().forEach((node, address) -> line.add(node + "=" + address));
            return line.toString();
        }
        throw new RefusedException(
                "the running daemon is older, and does not know the request '%s'".formatted(name),
                RESTART);
    }

    private byte[] read(String name, Duration limit) throws IOException {
        Path file = mountPoint.resolve(name);
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException notMounted) {
            return exchange(name, false, new byte[0], limit).orElseThrow(() -> notMounted);
        }
    }

    private void write(String name, String line, Duration limit) throws IOException {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        Path file = mountPoint.resolve(name);
        if (!Files.exists(file)) {
            if (exchange(name, true, bytes, limit).isEmpty()) {
                throw refusal();
            }
            return;
        }
        try {
            Files.write(file, bytes, StandardOpenOption.WRITE);
        } catch (AccessDeniedException denied) {
            throw denied;
        } catch (IOException refused) {
            throw refusal();
        }
    }

    private static RefusedException refusal() {
        return new RefusedException(
                "the running daemon has refused, and is too old to give the reason", RESTART);
    }

    /** Reads or writes a file of a daemon without a mount; empty if it refuses. */
    private Optional<byte[]> exchange(String name, boolean isWrite, byte[] written, Duration limit)
            throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(message);
        out.writeUTF(name);
        out.writeInt((int) ProcessHandle.current().pid());
        out.writeBoolean(isWrite);
        out.write(written);
        Path socket = DaemonSockets.ofOlderDaemon(mountPoint);
        try (LocalConnection daemon = LocalConnection.to(socket, Request.ANSWER_WITHIN)) {
            daemon.send(message.toByteArray(), Request.ANSWER_WITHIN);
            byte[] reply = daemon.receiveAll(limit); // a boolean, then the content
            return reply.length > 0 && reply[0] != 0
                    ? Optional.of(Arrays.copyOfRange(reply, 1, reply.length))
                    : Optional.empty();
        } catch (SocketException unreachable) {
            throw DaemonSockets.absenceAt(socket);
        }
    }
}
