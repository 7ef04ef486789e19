package org.jpmxcfs.fuse.history.syslog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.EditQueue;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeWords;
import org.jpmxcfs.fuse.history.view.RecentSaves;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a message to a log server for each change that no other node reports. A thread of its own
 * reads them from the journal, so no client waits, and nothing is lost while the server is away or
 * this process is not running.
 */
public final class ChangeReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeReporter.class);
    private static final Path SOCKET_OF_JOURNAL = Path.of("/run/systemd/journal/dev-log");
    private static final String FAILING = "changes cannot be reported, which is tried again: ";
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int BUSY_TRIES = 100;
    private static final int REACH_ENTRIES = 1_000;

    /**
     * Messages a second while it catches up. Of more than 10,000 in 30 s from one service,
     * systemd's journal drops the rest.
     */
    private static final int RATE_MAX = 250;

    private final String nodeName;
    private final boolean isForAllNodes;
    private final String socket;
    private final DataDirectory data;
    private final Supplier<Tree> tree;
    private final SentPosition position;
    private final BackgroundTask task =
            new BackgroundTask(
                    "syslog",
                    FAILURE_NANOS,
                    this::deliver,
                    (reason, cause) -> LOG.warn(FAILING + reason, cause));
    private ChangeMessage format;
    private String unsent; // the message that the server has not taken; null if there is none
    private long unsentIndex;
    private long beginIndex; // changes up to this entry were sent before the present run
    private volatile String refusal = ""; // why the server takes no messages

    /**
     * Continues after the last change that was sent, or with new ones if none ever was. To be
     * created before clients can change anything.
     *
     * @param isForAllNodes whether the other nodes report nothing themselves
     * @param tree the present tree; its entries are final
     */
    public ChangeReporter(
            String nodeName,
            boolean isForAllNodes,
            Path socket,
            DataDirectory data,
            ChronicleJournal journal,
            Supplier<Tree> tree)
            throws IOException {
        this.nodeName = nodeName;
        this.isForAllNodes = isForAllNodes;
        this.socket = socket.toString();
        this.data = data;
        this.tree = tree;
        this.position =
                new SentPosition(
                        data.syslogPosition(),
                        journal.id(),
                        journal.firstIndex(),
                        tree.get().appliedIndex());
    }

    public NodeStatus.Audit status() {
        String failure = task.trouble();
        String trouble = failure.isEmpty() ? refusal : FAILING + failure;
        return new NodeStatus.Audit(socket, position.index, trouble);
    }

    public void start() {
        task.start();
    }

    private long deliver() throws IOException {
        if (deliverUnsent()) { // first, so that no state is loaded while the server is away
            follow();
        }
        return 0;
    }

    /** Waits until the server takes the last message. Returns false if this is closed before. */
    private boolean deliverUnsent() throws IOException {
        if (unsent == null) {
            return true;
        }
        refusal = socket + " takes no messages; changes are reported once it does";
        LOG.warn(refusal);
        while (!Libc.sendDatagram(socket, unsent)) {
            if (task.isStopped()) {
                return false;
            }
            task.rest(LOOK_NANOS);
        }
        LOG.info("{} takes messages again", socket);
        unsent = null;
        position.advance(unsentIndex);
        return true;
    }

    /** Reports changes until this is closed, or the server takes no more. */
    private void follow() throws IOException {
        format = new ChangeMessage(nodeName, ProcessHandle.current().pid(), isOfJournal());
        try (OpenPast past = OpenPast.following(data);
                Replayer replayer = begin(past.timeline())) {
            if (replayer == null) {
                return;
            }
            Predicate<String> files = ChangeFilter.configurationIn("");
            EditQueue queue = new EditQueue(new Selection(by -> true, files)::includes, false);
            RecentSaves saves = new RecentSaves(replayer);
            boolean isLast = false;
            while (!isLast) {
                isLast = task.isStopped(); // what came before the stop is still reported
                long last = tree.get().appliedIndex();
                while (replayer.tree().appliedIndex() < last && !queue.isFull()) {
                    Entry entry = replayer.next();
                    if (entry == null) { // a snapshot is taking the place of the journal
                        task.rest(LOOK_NANOS);
                        return;
                    }
                    LateAuthor.of(entry).ifPresent(queue::name);
                    PathChange change = saves.apply(entry);
                    if (change != null) {
                        queue.add(change);
                    }
                }
                List<PathChange> changes = isLast ? queue.takeAll() : queue.take();
                if (!sendAll(changes, saves, replayer.tree())) {
                    return;
                }
                if (queue.isEmpty()) {
                    position.advance(replayer.tree().appliedIndex());
                }
                refusal = "";
                task.recovered();
                if (!isLast) {
                    task.rest(Math.max(LOOK_NANOS, LOOK_NANOS * changes.size() / RATE_MAX));
                }
            }
        }
    }

    /** The state after the last change that was sent; null if the server takes no messages. */
    private Replayer begin(Timeline timeline) throws IOException {
        long base = timeline.baseIndex();
        if (position.index < base && !send(format.gap(position.index + 1, base), base)) {
            return null;
        }
        // An older state may have been put back.
        beginIndex = Math.min(position.index, timeline.lastIndex());
        // The first steps of the next change may come before the last one.
        long from = Math.max(base, beginIndex - REACH_ENTRIES);
        return timeline.at(from, ProgressListener.NONE);
    }

    private boolean sendAll(List<PathChange> changes, RecentSaves saves, Tree now)
            throws IOException {
        NodeNames nodes = changes.isEmpty() ? null : NodeNames.of(now);
        for (PathChange change : changes) {
            boolean isDue = change.index() > beginIndex && isOwn(change, nodes);
            Change told = saves.take(change, nodes);
            if (isDue && !send(format.of(change, told, nodes), change.index())) {
                return false;
            }
        }
        return true;
    }

    /** Whether no other node reports it. A transfer changes only the tree of this node. */
    private boolean isOwn(PathChange change, NodeNames nodes) {
        String origin = nodes.of(change.origin());
        return isForAllNodes
                || change.origin() == 0
                || change.takeover() != null
                || origin.equals(nodeName)
                || origin.equals(Integer.toUnsignedString(change.origin())); // its name is unknown
    }

    /** Sends a message. A busy server gets a second; then the message is kept as unsent. */
    private boolean send(String message, long index) throws IOException {
        for (int tries = 0; tries < BUSY_TRIES; tries++) {
            if (Libc.sendDatagram(socket, message)) {
                position.advance(index);
                return true;
            }
            if (task.isStopped()) {
                return false;
            }
            task.rest(BUSY_NANOS);
        }
        unsent = message;
        unsentIndex = index;
        return false;
    }

    /** Whether systemd's journal reads the socket, also while it is away. */
    private boolean isOfJournal() throws IOException {
        Path path = Path.of(socket);
        return Files.isSymbolicLink(path)
                && path.resolveSibling(Files.readSymbolicLink(path)).equals(SOCKET_OF_JOURNAL);
    }

    @Override
    public void close() {
        task.close();
    }

    /**
     * The last entry whose change was sent, in a file. It is written in place without a sync: that
     * is exact after the death of the process, and up to half a minute old after a power failure.
     */
    private static final class SentPosition {
        private static final Pattern FORM = Pattern.compile("([0-9a-f-]{36}) +(\\d{1,19})\n");

        private final Path file;
        private final UUID journal;
        private volatile long index; // any thread may read it

        /** Begins with new changes if nothing was sent yet, and with all of another journal. */
        SentPosition(Path file, UUID journal, long firstIndex, long lastIndex) throws IOException {
            this.file = file;
            this.journal = journal;
            this.index = lastIndex;
            if (Files.exists(file)) {
                Matcher form = FORM.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
                if (!form.matches()) {
                    LOG.warn(
                            "{} is damaged: changes up to entry {} may be missing",
                            file,
                            lastIndex);
                } else if (form.group(1).equals(journal.toString())) {
                    index = Long.parseLong(form.group(2));
                } else {
                    index = firstIndex - 1;
                }
            }
            DurableFiles.replace(file, line(index));
        }

        void advance(long newIndex) throws IOException {
            if (newIndex != index) {
                // In place, as all lines have one length.
                Files.write(
                        file, line(newIndex), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                index = newIndex;
            }
        }

        private byte[] line(long newIndex) {
            return "%s %19d\n".formatted(journal, newIndex).getBytes(StandardCharsets.US_ASCII);
        }
    }

    /**
     * Formats changes as messages of RFC 5424. Their structured data has the fields of {@code watch
     * --json}: the author, the change and sizes. Their text has the words of the history, with
     * secrets masked. Digests are left out, because a short password could be guessed from one.
     *
     * @param pid process id of the daemon
     * @param isForJournal whether systemd's journal reads the messages. It does not know the header
     *     of RFC 5424, so it gets that of syslog(3) before the structured data.
     */
    record ChangeMessage(String nodeName, long pid, boolean isForJournal) {
        private static final int FACILITY_AUTHPRIV = 10 << 3;
        private static final int SEVERITY_WARNING = 4;
        private static final int SEVERITY_NOTICE = 5;
        private static final String PROGRAM = "jpmxcfs";

        /** The enterprise number for examples, see RFC 5612; this project has none. */
        private static final String ENTERPRISE = "@32473";

        /**
         * The most of a value. A datagram has a limit, while directories may be nested without end.
         */
        private static final int VALUE_LENGTH_MAX = 5_000;

        private static final AuthorText AUTHORS = new AuthorText();

        String of(PathChange change, Change told, NodeNames nodes) {
            String by = change.by().isKnown() ? " by " + AUTHORS.forPeople(change.by()) : "";
            String text = shortened(ChangeWords.inOneLine(told)) + by;
            ObjectNode fields = PathChangeJson.of(change, nodes);
            return message(SEVERITY_NOTICE, change.timeMillis(), "change", fields, text);
        }

        /** The message about entries that the journal lost before their changes were sent. */
        String gap(long firstIndex, long lastIndex) {
            ObjectNode fields =
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("firstIndex", firstIndex)
                            .put("lastIndex", lastIndex);
            String text =
                    "changes of entries %d to %d were not reported: the journal no longer has them"
                            .formatted(firstIndex, lastIndex);
            return message(SEVERITY_WARNING, System.currentTimeMillis(), "gap", fields, text);
        }

        private String message(
                int severity, long timeMillis, String kind, ObjectNode fields, String text) {
            StringBuilder message = new StringBuilder();
            message.append('<').append(FACILITY_AUTHPRIV | severity).append('>');
            if (isForJournal) {
                message.append("%s[%d]: ".formatted(PROGRAM, pid));
            } else {
                Instant time = Instant.ofEpochMilli(timeMillis);
                message.append("1 %s %s %s %d %s ".formatted(time, nodeName, PROGRAM, pid, kind));
            }
            message.append('[').append(kind).append(ENTERPRISE);
            putAll(fields, message);
            return message.append("] ").append(text).toString();
        }

        /** Adds the fields of an object, and those of its objects like its own. */
        private static void putAll(ObjectNode fields, StringBuilder message) {
            for (Map.Entry<String, JsonNode> field : fields.properties()) {
                if (field.getValue() instanceof ObjectNode inner) {
                    putAll(inner, message);
                } else if (!field.getValue().isNull()) {
                    message.append(' ').append(field.getKey()).append("=\"");
                    String value = Printable.line(shortened(field.getValue().asText()));
                    message.append(value.replaceAll("[\"\\\\\\]]", "\\\\$0")).append('"');
                }
            }
        }

        private static String shortened(String value) {
            return value.length() <= VALUE_LENGTH_MAX
                    ? value
                    : value.substring(0, VALUE_LENGTH_MAX) + "...";
        }
    }
}
