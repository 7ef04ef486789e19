package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a node at one moment. Unknown values are null or empty: the status may come from a
 * daemon of another version.
 *
 * @param daemon the serving process
 * @param index entry whose state is shown; null for a live mount
 * @param quorate whether changes are accepted; null for a past state
 * @param trouble the reason if this node refuses changes because of a fault of its own; otherwise
 *     empty
 * @param trial the pending trial of changes; null if there is none
 * @param baseline the comparison with {@code --baseline}; null without that option
 * @param audit the reports of changes with {@code --audit}; null without that option
 * @param web the server of {@code --web}; null without that option
 * @param metrics the server of {@code --metrics}; null without that option
 * @param socket the socket for commands; null for a past state
 * @param mail the mail of {@code --daily-mail}; null without that option
 * @param alert the mails of {@code --alert}; null without that option
 * @param historyProcess the process beside the daemon; null for a past state
 * @param order the engine that orders changes, and its state
 */
public record NodeStatus(
        @JsonUnwrapped Daemon daemon,
        Long index,
        Boolean quorate,
        String trouble,
        Tree tree,
        Journal journal,
        Database database,
        Ipc ipc,
        Trial trial,
        Baseline baseline,
        Audit audit,
        Server web,
        Server metrics,
        Server socket,
        Mail mail,
        Alert alert,
        HistoryProcess historyProcess,
        @JsonUnwrapped OrderStatus order) {
    private static final double DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long TELLING_MILLIS = Duration.ofHours(1).toMillis();

    public NodeStatus {
        daemon = daemon == null ? new Daemon("", null, "", "", 0, null, null, false) : daemon;
        order = order == null ? new OrderStatus(null, null, null) : order;
    }

    /**
     * The process that serves a mount.
     *
     * @param node name of the node
     * @param version version of this program; null if unknown
     * @param mountPoint its mount point
     * @param dataDir its data directory
     * @param processId its process id; 0 if unknown
     * @param startTime its start, in seconds since 1970; null for a past state
     * @param durability the setting {@code --durability}; null for a past state
     * @param hasMount false for an observer, a witness and a standby
     */
    public record Daemon(
            String node,
            String version,
            String mountPoint,
            String dataDir,
            long processId,
            @Measured(Unit.EPOCH_SECONDS) Long startTime,
            String durability,
            boolean hasMount) {
        public Daemon {
            node = node == null ? "" : node;
            mountPoint = mountPoint == null ? "" : mountPoint;
            dataDir = dataDir == null ? "" : dataDir;
        }
    }

    /**
     * The tree as readers see it.
     *
     * @param appliedIndex newest entry that it has
     * @param entries files and directories, the root included
     * @param contentBytes size of all files
     * @param checksum equal on two nodes that have applied the same entries; only the digit f while
     *     it is unknown
     * @param listenerTrouble which part of the daemon has failed at a change of the tree, and is
     *     not notified any more; empty if none has
     */
    public record Tree(
            long version,
            long appliedIndex,
            long entries,
            @Measured(Unit.BYTES) long contentBytes,
            long guests,
            String checksum,
            String listenerTrouble) {
        public boolean hasUnknownChecksum() {
            return "ffffffffffffffff".equals(checksum);
        }
    }

    /**
     * The journal.
     *
     * @param firstIndex its oldest entry
     * @param lastIndex its newest entry
     * @param syncedIndex newest entry that a power failure leaves
     * @param oldestUnsyncedMillis how long the oldest entry above it has waited; 0 for none
     * @param longestUnsyncedMillis the longest that one has waited since the start
     * @param runningSyncMillis how long the present sync has taken so far; 0 if none runs
     * @param syncs since the start
     * @param diskBytes space that it takes; null while its files cannot be read
     * @param ageSeconds age of its oldest entry; null while that cannot be read
     * @param archiveBytes space that its archive takes
     * @param historySeconds how far back the history reaches, with the archive
     * @param expectedHistorySeconds how far it will at the present rate; null while unknown
     * @param writtenBytes put on the disk since the start
     * @param writtenADayBytes what that is in a day; null within an hour of the start
     * @param lastError why nothing is accepted, or that the disk hangs; empty while all is well
     * @param auditTrouble why the audit trail does not continue; empty while it does
     * @param retentionTrouble which process keeps old entries from being deleted; empty while none
     *     does
     * @param historyLoss what a recovery has lost or left damaged, and for a day what was deleted
     *     for lack of space, and whether the size limit cuts the history short; otherwise empty
     * @param archiveTrouble why the archive does not continue; empty while it does
     * @param viewTrouble why the view of objects and settings does not follow it; empty while it
     *     does
     */
    public record Journal(
            long firstIndex,
            long lastIndex,
            long syncedIndex,
            @Measured(Unit.MILLIS) long oldestUnsyncedMillis,
            @Measured(Unit.MILLIS) long longestUnsyncedMillis,
            @Measured(Unit.MILLIS) long runningSyncMillis,
            long syncs,
            @Measured(Unit.BYTES) Long diskBytes,
            @Measured(Unit.SECONDS) Long ageSeconds,
            @Measured(Unit.BYTES) Long archiveBytes,
            @Measured(Unit.SECONDS) Long historySeconds,
            @Measured(Unit.SECONDS) Long expectedHistorySeconds,
            @Measured(Unit.BYTES) long writtenBytes,
            @Measured(Unit.BYTES) Long writtenADayBytes,
            String lastError,
            String auditTrouble,
            String retentionTrouble,
            String historyLoss,
            String archiveTrouble,
            String viewTrouble) {}

    /**
     * The database.
     *
     * @param flushedIndex newest entry that it contains
     * @param lagMillis age of the oldest missing change; 0 for none
     * @param pendingBytes size of the missing changes
     * @param isWhole whether {@code config.db} alone contains everything that readers see
     * @param flushes transactions since the start
     * @param failedFlushes failed transactions; each is retried
     * @param writtenBytes bytes written since the start
     * @param writtenADayBytes those bytes extrapolated to a day; null within an hour of the start
     * @param lastError why it cannot be written; empty while it can
     * @param mended the last repair; empty if there was none
     * @param hiddenFiles the files that invalid rows keep out of the tree; empty if there are none
     */
    public record Database(
            long flushedIndex,
            @Measured(Unit.MILLIS) long lagMillis,
            @Measured(Unit.BYTES) long pendingBytes,
            boolean isWhole,
            long flushes,
            long failedFlushes,
            @Measured(Unit.BYTES) long writtenBytes,
            @Measured(Unit.BYTES) Long writtenADayBytes,
            String lastError,
            String mended,
            String hiddenFiles) {}

    /**
     * The IPC service for Proxmox's tools, and its requests since the start.
     *
     * @param trouble why clients cannot connect; normally null
     */
    public record Ipc(String service, long answered, long refused, String trouble) {
        public static final Ipc NONE = new Ipc("", 0, 0, null);
    }

    /** Changes that will be undone unless they are confirmed, begun by a user on a node. */
    public record Trial(
            String user, String node, long secondsLeft, List<String> paths, List<String> changed) {}

    /**
     * The comparison with a directory; {@code differing} is null before the first one, and if it
     * fails.
     */
    public record Baseline(String directory, List<String> differing, String trouble) {}

    /**
     * The reports to a log server, complete up to entry {@code index}, and why they do not go on.
     */
    public record Audit(String socket, long index, String trouble) {}

    /** The daily mail at a time of day, and why it cannot be sent; empty if it can. */
    public record Mail(String time, String trouble) {}

    /**
     * The alerts about marked changes.
     *
     * @param kinds the marks that cause one
     * @param pending whether changes are still to be examined or mailed
     * @param trouble why alerts cannot be sent; empty if they can
     */
    public record Alert(List<String> kinds, boolean pending, String trouble) {}

    /**
     * The process that serves the history, the web UI, the tab, syslog and mail.
     *
     * @param processId 0 while it does not run; it starts some seconds after the daemon
     * @param failures how often it has ended, or was killed, since the daemon started
     * @param trouble why it does not work; empty while it does, and before its first start
     */
    public record HistoryProcess(long processId, long failures, String trouble) {}

    /** A server of the node, and why it is not served; empty if it is. */
    public record Server(String url, String trouble) {
        public Server {
            url = url == null ? "" : url;
            trouble = trouble == null ? "" : trouble;
        }
    }

    public boolean isPast() {
        return quorate == null;
    }

    /**
     * Whether a change can succeed now; null for a past state. This is what people are told. {@link
     * #quorate} is what the mount and Proxmox see, which must outlast an election or a short stall.
     */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public Boolean hasQuorum() {
        return quorate == null ? null : (Boolean) (quorate && !order.isCutOff());
    }

    /**
     * Why the journal misses the changes that are made now; empty if it misses none. A single node
     * refuses what it cannot record, and nobody else changes its tree.
     */
    public Optional<String> whyNotRecording() {
        return order.mode() == OrderStatus.Mode.LOCAL ? Optional.empty() : fault();
    }

    /** Empty unless the node is an observer. */
    public Optional<PmxcfsState> pmxcfsState() {
        return order.pmxcfs() == null && order.mode() == OrderStatus.Mode.OBSERVER
                ? Optional.of(PmxcfsState.ofTrouble(isSaid(trouble) ? trouble : ""))
                : Optional.ofNullable(order.pmxcfs());
    }

    /**
     * Why the mount beside an observer cannot even be read; empty if it can, and on other nodes.
     */
    public Optional<String> whyPmxcfsIsUnusable() {
        return pmxcfsState().filter(state -> !state.isReadable()).flatMap(PmxcfsState::trouble);
    }

    private Optional<String> fault() {
        if (isSaid(trouble)) {
            return Optional.of(trouble);
        }
        return Boolean.FALSE.equals(hasQuorum()) ? Optional.of("no quorum") : Optional.empty();
    }

    /**
     * Why the node refuses changes, or cannot store them, one line each; empty if it is healthy.
     */
    public List<String> troubles() {
        List<String> troubles = new ArrayList<>();
        // An observer refuses nothing, and its reason says what is not recorded.
        boolean isRefusing =
                Boolean.FALSE.equals(hasQuorum()) && order.mode() != OrderStatus.Mode.OBSERVER;
        String before = isRefusing ? "changes are refused: " : "";
        fault().ifPresent(reason -> troubles.add(before + reason));
        // The reason for refused changes may quote the journal's error.
        if (journal != null
                && isSaid(journal.lastError)
                && troubles.stream().noneMatch(said -> said.contains(journal.lastError))) {
            add(troubles, "journal: ", journal.lastError);
        }
        // A flush begins with a sync of the journal, and so fails with the journal's error.
        if (database != null
                && isSaid(database.lastError)
                && troubles.stream().noneMatch(said -> said.contains(database.lastError))) {
            add(troubles, "the database cannot be written: ", database.lastError);
        }
        return troubles;
    }

    /** Faults that an administrator should correct, one line each. The node serves all the same. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        order.inCluster()
                .ifPresent(cluster -> {
                    add(notes, "cluster: ", cluster.trouble());
                    add(notes, "", cluster.fencingRisk());
                });
        add(
                notes,
                "a part of the daemon misses all changes since it failed (restart the daemon): ",
                tree == null ? null : tree.listenerTrouble);
        if (journal != null) {
            add(notes, "the audit trail has failed: ", journal.auditTrouble);
            add(notes, "old entries cannot be deleted: ", journal.retentionTrouble);
            add(notes, "", journal.historyLoss);
            add(
                    notes,
                    "the archive of the history has failed (see 'jpmxcfs journal verify'): ",
                    journal.archiveTrouble);
            add(notes, "the view of the history is not up to date: ", journal.viewTrouble);
        }
        add(notes, "", database == null ? null : database.hiddenFiles);
        add(notes, "", ipc == null ? null : ipc.trouble);
        add(notes, "", historyProcess == null ? null : historyProcess.trouble);
        add(notes, "", audit == null ? null : audit.trouble);
        add(notes, "", mail == null ? null : mail.trouble);
        add(notes, "", alert == null ? null : alert.trouble);
        add(notes, "", web == null ? null : web.trouble);
        add(notes, "", metrics == null ? null : metrics.trouble);
        add(notes, "commands cannot reach the daemon: ", socket == null ? null : socket.trouble);
        return notes.stream().distinct().toList(); // one fault may stop several services
    }

    private static void add(List<String> lines, String before, String text) {
        if (isSaid(text)) {
            lines.add(before + text);
        }
    }

    /** Extrapolates written bytes to a day; null for less than an hour, which is too short. */
    public static Long aDay(long bytes, long millis) {
        return millis < TELLING_MILLIS ? null : Math.round(bytes * (DAY_MILLIS / millis));
    }

    private static boolean isSaid(String text) {
        return text != null && !text.isEmpty();
    }
}
