package org.jpmxcfs.fuse.proxmox.author;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.materializer.history.LateAuthor;

/** Reads the new lines of pveproxy's access log, also across its rotation. One thread at a time. */
final class AccessLog implements AutoCloseable {
    /** Some seconds of a busy node. What came before is too old for any change that waits. */
    private static final int READ_BYTES_MAX = 64 << 10;

    private static final Pattern LINE =
            Pattern.compile(
                    "\\S+ - (\\S+) \\[([^]]+)] \"(POST|PUT|DELETE) /+api2/+([a-z]+)(/[^ ?]*)\\S*"
                            + " HTTP/[0-9.]+\" ([0-9]{3}) (\\S+)");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss Z");

    /** Refusals that come before any work. A request that fails later may have changed files. */
    private static final Set<String> REFUSED = Set.of("401", "403", "501");

    /** The size of {@code {"success":1,"data":null}}. */
    private static final String EMPTY_SUCCESS_BYTES = "25";

    /** From here on, a status says that pveproxy has got no answer from a worker. */
    private static final int NO_ANSWER_STATUS_MIN = 595;

    private final Path file;
    private Tail current; // null while there is no file
    private Tail rotated; // workers write to it until they are replaced; null for none

    /** How a request has ended, as far as pveproxy knows. */
    enum Ending {
        DONE,
        /** It was refused, or failed at a point that the log does not show. */
        FAILED,
        /** The client has hung up, or pveproxy has stopped waiting. The worker goes on. */
        ABANDONED
    }

    /**
     * A request that may have changed something.
     *
     * @param client its address; empty if the line has none
     * @param user user or token; empty for a login
     * @param path of the API, without parameters, which may be secret
     * @param seconds when it was logged, since 1970
     */
    record Request(
            String client, String user, String method, String path, long seconds, Ending ending) {
        static Optional<Request> of(String line) {
            Matcher parts = LINE.matcher(line);
            if (!parts.matches() || REFUSED.contains(parts.group(6))) {
                return Optional.empty();
            }
            try {
                String path =
                        URLDecoder.decode(
                                        parts.group(5).replace("+", "%2B"),
                                        StandardCharsets.ISO_8859_1)
                                .replaceAll("/+", "/")
                                .replaceAll("[^!-~]", "?");
                return Optional.of(
                        new Request(
                                clientOf(line),
                                parts.group(1).equals("-") ? "" : parts.group(1),
                                parts.group(3),
                                path,
                                OffsetDateTime.parse(parts.group(2), TIME).toEpochSecond(),
                                endingOf(parts, path)));
            } catch (IllegalArgumentException | DateTimeParseException malformed) {
                return Optional.empty();
            }
        }

        private static String clientOf(String line) {
            String client =
                    line.substring(0, line.indexOf(' ')).replaceFirst("^::ffff:(?=.*\\.)", "");
            return LateAuthor.isAddress(client) ? client : "";
        }

        private static Ending endingOf(Matcher parts, String path) {
            int status = Integer.parseInt(parts.group(6));
            String size = parts.group(7);
            if (status >= NO_ANSWER_STATUS_MIN || (status == 500 && size.equals("-"))) {
                return Ending.ABANDONED;
            }
            // The format of Proxmox's web interface logs a failure as 200, with a longer answer.
            boolean hasErrorText =
                    parts.group(4).equals("extjs")
                            && !size.equals(EMPTY_SUCCESS_BYTES)
                            && ApiPaths.returnsNothing(parts.group(3), path);
            return status >= 400 || hasErrorText ? Ending.FAILED : Ending.DONE;
        }

        String text() {
            return method + ' ' + path;
        }
    }

    private static final class Tail {
        private final FileIdentity identity;
        private final FileChannel channel;
        private long position; // behind the last whole line that was read

        Tail(Path file) throws IOException {
            channel = FileChannel.open(file);
            identity = FileIdentity.of(file);
        }

        void read(List<Request> requests) throws IOException {
            long size = channel.size();
            long next = size < position ? 0 : position; // it was emptied
            long from = Math.max(next, size - READ_BYTES_MAX);
            ByteBuffer bytes = ByteBuffer.allocate((int) (size - from));
            channel.read(bytes, from);
            String text =
                    new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
            int end = text.lastIndexOf('\n') + 1;
            int start = from == next ? 0 : text.indexOf('\n') + 1;
            position = from + end;
            text.substring(start, end)
                    .lines()
                    .map(Request::of)
                    .flatMap(Optional::stream)
                    .forEach(requests::add);
        }
    }

    AccessLog(Path file) {
        this.file = file;
    }

    /** The requests since the last call; at first, and after {@link #close}, the newest ones. */
    List<Request> next() throws IOException {
        if (current == null || !current.identity.isInPlace()) {
            open();
        }
        List<Request> requests = new ArrayList<>();
        if (rotated != null) {
            rotated.read(requests);
        }
        if (current != null) {
            current.read(requests);
        }
        return requests;
    }

    private void open() throws IOException {
        try {
            Tail next = new Tail(file);
            close(rotated);
            rotated = current;
            current = next;
        } catch (NoSuchFileException none) {
            // This machine has no pveproxy, or the log is being rotated.
        }
    }

    @Override
    public void close() throws IOException {
        close(rotated);
        close(current);
        rotated = null;
        current = null;
    }

    private static void close(Tail tail) throws IOException {
        if (tail != null) {
            tail.channel.close();
        }
    }
}
