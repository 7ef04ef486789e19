package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.audit.AuditTrail;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.cluster.membership.MemberCopy;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DataDirectoryWatch;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.MovedHistory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StartDecision.Mode;
import org.jpmxcfs.fuse.data.StartFacts;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.fuse.past.ChangeBounds;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch;
import org.jpmxcfs.fuse.retention.HistoryReach;
import org.jpmxcfs.fuse.retention.JournalPeers;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.SyncStatus;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.FlushStatus;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.sqlite.SkippedFile;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Sequencer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Journal, tree and database of a node, and what keeps their files whole and within limits. */
final class NodeStorage extends NodePart {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);
    private static final int FOREIGN_NAMES_MAX = 10;

    /** A backup on the same disk holds an append up for less. */
    private static final long APPEND_SECONDS_MAX = 8;

    private final NodeConfig config;
    private final DataDirLock lock;
    private final Consumer<String> notices;
    private Optional<StoredMember> member = Optional.empty();
    private ChronicleJournal journal;
    private Materializer materializer;
    private Mode mode;
    private Archive archive;
    private AuditTrail audit;
    private DataDirectoryWatch watch;
    private Retention retention;
    private LossNote loss;
    private volatile SqliteStore withoutHiddenFiles; // null unless the last look has found none
    private Optional<String> openGap = Optional.empty();
    private Optional<String> lostMembership = Optional.empty();

    /**
     * Storage that is not open yet.
     *
     * @param lock of the data directory
     * @param notices receives what an administrator should know, a paragraph each
     */
    NodeStorage(NodeConfig config, DataDirLock lock, Consumer<String> notices) {
        this.config = config;
        this.lock = lock;
        this.notices = notices;
    }

    ChronicleJournal journal() {
        return journal;
    }

    Materializer materializer() {
        return materializer;
    }

    Tree tree() {
        return materializer.tree();
    }

    /** The files of the tree; they can only be read if there is no sequencer. */
    SequencedFiles files(Sequencer sequencer) {
        return new SequencedFiles(materializer::tree, sequencer);
    }

    /** What orders the changes, as the start has decided. */
    Mode mode() {
        return mode;
    }

    /** The membership in a cluster of its own engine with which the node starts. */
    Optional<StoredMember> member() {
        return member;
    }

    // --- the start ------------------------------------------------------------------------------

    /** Opens journal and tree, as {@link StartDecision} says. */
    void open(ProgressListener progress) throws IOException {
        ChronicleJournal.releaseReserve(config.data().journal()); // a full disk has no other
        DiskLimits.setObserver(config.data(), config.observed().isPresent());
        if (config.observed().isPresent()) {
            beginAsPmxcfs(config.observed().get());
        } else {
            MovedHistory.ofObserver(config.data());
        }
        if (config.engine() == Engine.LOCAL) {
            NodeRecord node = NodeRecord.of(config.data());
            if (!servingAlone(node).equals(node)) { // only that needs a writable disk
                node = NodeRecord.change(config.data(), NodeStorage::servingAlone);
            }
            if (node.state() instanceof NodeState.Member) {
                notices.accept(
                        "%s belongs to a Raft member, which after --local no longer starts in its cluster, even if nothing is written: unless the directory is a copy, the member must leave and join again; see docs/nodes.md#let-a-member-join-again"
                                .formatted(config.data()));
            }
            StoppedNode.continueJournal(config.data());
        } else {
            member = StoredMember.of(config.data(), config.nodeName());
            // A local user can take the port, which must not keep a service from starting.
            boolean isService = config.machine().access().isOwn() || ServiceNotice.isAwaited();
            if (member.isPresent() && !isService) {
                MemberCopy.refuse(member.get(), config.data(), DataDirectory.OF_SYSTEM);
            }
        }
        warnOfForeignFiles();
        // An observer that begins has the database of pmxcfs, and no journal yet.
        boolean isExpected =
                config.observed().isPresent() && Files.notExists(config.data().journal());
        Recovery recovery =
                new Recovery(
                        config.data(),
                        config.storage(),
                        BootId.read(config.machine().bootIdFile()),
                        Clock.systemUTC(),
                        isExpected ? LOG::debug : notices::accept,
                        progress);
        StartFacts found =
                recovery.examination()
                        .find(
                                config.nodeName(),
                                engineOption(),
                                config.engine() == Engine.LOCAL
                                        ? Conf.NONE
                                        : config.machine()
                                                .access()
                                                .corosyncConf()
                                                .map(Conf::ofHost)
                                                .orElse(Conf.WITHHELD),
                                member.map(known -> known.identity().clusterName()));
        Recovery.Opened stored =
                recovery.open(
                        StartDecision.of(found),
                        found.host().content(),
                        member.map(StoredMember::marks));
        started(stored.afterwards());
        journal = started(stored.journal());
        journal.adaptToSlowDisk();
        materializer = started(stored.materializer());
        loss = LossNote.in(config.data());
        openGap = recovery.examination().report().warning();
        ChangeBounds.begin(config.data(), journal.lastIndex());
        StartDecision decision = StartDecision.of(found.withTree(tree()));
        if (decision.mode() == Mode.REFUSED) {
            throw new UserException(decision.summary());
        }
        if (config.observed().isEmpty()) {
            LOG.info("this start {}", decision.summary());
        }
        decision.warnings().forEach(notices);
        mode = decision.mode();
        hiddenFiles().ifPresent(notices);
        if (member.isEmpty() && hasNoTree(decision)) {
            lostMembership =
                    MembershipNote.of(config)
                            .flatMap(note ->
                                    note.advice(config.nodeName(), found.host().clusterName()));
        }
        if (mode == Mode.SINGLE) { // in a cluster it is the reason why the node is read-only
            lostMembership.ifPresent(notices);
        }
        archive =
                started(
                        new Archive(
                                        config.data().base(),
                                        journal,
                                        materializer,
                                        NodeStorage::isLogin,
                                        () -> RedactedEntries.of(config.data()).ids())
                                .reportingTo(text ->
                                        LossNote.report(config.data(), text, Instant.now())));
        materializer.beforeInstall(archive.filling()::catchUp);
        audit =
                started(
                        new AuditTrail(
                                config.data(),
                                config.machine().stateDir().resolve("replaced"),
                                Names.ofText(config.nodeName()),
                                journal,
                                materializer,
                                archive,
                                Disclosure.HARMLESS::shownLength,
                                RedactionSearch::complete));
    }

    private void warnOfForeignFiles() {
        try {
            List<Path> foreign = config.data().foreignFiles();
            if (!foreign.isEmpty()) {
                LOG.warn(
                        "ignoring {} that the history does not use: {}{}",
                        Plural.of(foreign.size(), "file"),
                        foreign.stream()
                                .limit(FOREIGN_NAMES_MAX)
                                .map(file -> Printable.name(DiskNames.ofPath(file)))
                                .collect(Collectors.joining(", ")),
                        foreign.size() > FOREIGN_NAMES_MAX ? ", ..." : "");
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("cannot list the journal", e); // opening it reports that
        }
    }

    private boolean hasNoTree(StartDecision decision) throws IOException {
        return decision.tree() == StartDecision.Tree.EMPTY
                || NodeState.of(config.data()) instanceof NodeState.Joining
                || decision.tree() == StartDecision.Tree.OF_CLUSTER;
    }

    /** The advice for a Raft member that has started with an emptied data directory. */
    Optional<String> lostMembership() {
        return lostMembership;
    }

    private static boolean isLogin(Mutation.LogMessage line) {
        return LoggedAction.parse(line.user(), line.text()).orElse(null)
                instanceof LoggedAction.Login;
    }

    /** The tree of a member is changed without the others from here on. */
    private static NodeRecord servingAlone(NodeRecord node) {
        return node.state() instanceof NodeState.Member
                ? node.with(new NodeState.Member(true))
                : node;
    }

    /** An observer begins with the tree of pmxcfs, and with the history that is beside it. */
    private void beginAsPmxcfs(Path database) throws IOException {
        if (MountPoints.isMounted(config.place())) {
            MovedHistory.beside(new DataDirectory(database.getParent()), config.data());
        }
        if (Files.notExists(config.data().database())) {
            LiveDatabase.copyTree(database, config.data().database());
        }
    }

    /** The engine that the options ask for, unless the cluster has changed its engine since. */
    private Engine engineOption() throws IOException {
        Engine asked = config.engine();
        Engine outdated = member.isPresent() ? Engine.COROSYNC : Engine.NETTY;
        boolean isOutdated = asked == outdated && NodeRecord.of(config.data()).hasChangedEngine();
        if (isOutdated) {
            notices.accept(
                    "--engine=%s has no effect, because the cluster has been switched to another engine: remove the option"
                            .formatted(asked.word()));
        }
        return isOutdated ? Engine.AUTO : asked;
    }

    // --- work in the background -----------------------------------------------------------------

    /**
     * Prepares the work that needs the engine and ends before it.
     *
     * @param evicted runs when another process has taken the data directory
     */
    void prepareUpkeep(NodeEngine engine, Runnable evicted) throws IOException {
        DataDirectoryWatch.Owner owner =
                new DataDirectoryWatch.Owner() {
                    @Override
                    public void restoreMembership() throws IOException {
                        engine.restoreMembership();
                    }

                    @Override
                    public void restored() {
                        engine.ordering().stateRestored();
                    }

                    @Override
                    public void evicted() {
                        evicted.run();
                    }
                };
        watch =
                new DataDirectoryWatch(
                        config.data(), lock, journal, materializer, Clock.systemUTC(), owner);
        JournalPeers peers =
                new JournalPeers(
                        index -> engine.ordering().keptFrom(index),
                        index -> engine.ordering().withholdUpTo(index),
                        () -> engine.ordering().sharedIndex());
        retention =
                new Retention(
                                config.storage().history().on(config.data()),
                                journal,
                                materializer,
                                archive,
                                config.data(),
                                Clock.systemUTC(),
                                System::nanoTime,
                                peers)
                        .announce(notices)
                        .awaiting(audit::requestHashes);
    }

    /** Writes files again that are deleted while the node runs. */
    DataDirectoryWatch watch() {
        return watch;
    }

    AuditTrail audit() {
        return audit;
    }

    /** Deletes what is older than the history. */
    Retention retention() {
        return retention;
    }

    /** Continues the chain of hashes from now on. */
    void beginAudit(AuditTrail.Node node) {
        tree().listeners().add(audit.start(node));
    }

    /** Whether a change or a sync of the journal is waiting for the disk. */
    boolean isWaitingForDisk() {
        return journal.runningSyncMillis() > 0 || journal.runningAppendMillis() > 0;
    }

    /**
     * Prepares the end of the process without {@link #close}; the next daemon resumes. The journal
     * begins no further sync.
     */
    void handOver() {
        try {
            journal.handOver();
        } catch (JournalException e) {
            LOG.warn("while stopping: {}", e.getMessage());
        }
    }

    // --- status ---------------------------------------------------------------------------------

    NodeStatus.Tree treeStatus() {
        Tree tree = tree();
        return new NodeStatus.Tree(
                tree.version(),
                tree.appliedIndex(),
                tree.nodeCount(),
                tree.totalBytes(),
                tree.guests().list().size(),
                String.format("%016x", tree.checksum()),
                tree.listeners().firstFailure().orElse(""));
    }

    private Optional<String> hangingAppend() {
        long seconds = journal.runningAppendMillis() / 1000;
        return seconds < APPEND_SECONDS_MAX
                ? Optional.empty()
                : Optional.of(
                        "a change has waited %d s for the disk of the data directory; see 'dmesg'"
                                .formatted(seconds));
    }

    NodeStatus.Journal journalStatus(long runMillis, String viewTrouble) {
        SyncStatus sync = journal.syncStatus();
        JournalStat stat = journal.stat();
        boolean isEmpty = stat.firstIndex() > stat.lastIndex();
        long ageMillis = System.currentTimeMillis() - stat.segments().get(0).startedMillis();
        HistoryReach reach = retention.reach();
        return new NodeStatus.Journal(
                journal.firstIndex(),
                journal.lastIndex(),
                sync.syncedIndex(),
                sync.oldestUnsyncedMillis(),
                sync.longestWaitMillis(),
                journal.runningSyncMillis(),
                sync.syncCount(),
                stat.diskBytes(),
                isEmpty ? 0L : Math.max(0, ageMillis) / 1000,
                archive.diskBytes(),
                reach.present().toSeconds(),
                reach.expected().map(Duration::toSeconds).orElse(null),
                sync.writtenBytes(),
                NodeStatus.aDay(sync.writtenBytes(), runMillis),
                sync.failure().or(this::hangingAppend).orElse(""),
                audit.trouble(),
                retention.trouble(),
                Stream.of(
                                loss.warning().orElse(""),
                                openGap.orElse(""),
                                retention.loss(),
                                reach.warning())
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; ")),
                archive.trouble(),
                viewTrouble);
    }

    NodeStatus.Database databaseStatus(long runMillis) {
        FlushStatus flush = materializer.status();
        return new NodeStatus.Database(
                flush.flushedIndex(),
                flush.lagMillis(),
                flush.pendingBytes(),
                flush.isWhole(),
                flush.flushCount(),
                flush.failureCount(),
                flush.writtenBytes(),
                NodeStatus.aDay(flush.writtenBytes(), runMillis),
                flush.lastError().orElse(""),
                watch.restored().isEmpty()
                        ? materializer.repair().last().orElse("")
                        : watch.restored(),
                hiddenFiles().orElse(""));
    }

    /** A witness or standby cannot write files; the nodes that gave it its tree report them. */
    private Optional<String> hiddenFiles() {
        List<SkippedFile> inDatabase = materializer.hiddenFiles();
        if (config.observed().isPresent()) {
            Path observed = config.observed().get();
            DataDirectory ofPmxcfs = new DataDirectory(observed.getParent());
            return HiddenFiles.describe(
                    observed, inDatabase, "with pmxcfs stopped, " + HiddenFiles.repairOf(ofPmxcfs));
        }
        // Listing the data directory may wait for a busy disk, and only a load adds a copy.
        SqliteStore store = materializer.store();
        if (config.mount().isEmpty() || store == withoutHiddenFiles) {
            return Optional.empty();
        }
        Optional<String> warning =
                HiddenFiles.warning(
                        config.data(),
                        inDatabase,
                        mode == Mode.MEMBER || mode == Mode.COROSYNC
                                ? HiddenFiles.repairOf(config.data())
                                : HiddenFiles.stoppedRepair(config.data()));
        withoutHiddenFiles = warning.isEmpty() ? store : null;
        return warning;
    }
}
