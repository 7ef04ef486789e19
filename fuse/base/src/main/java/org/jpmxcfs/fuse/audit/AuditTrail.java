package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.audit.KnownHashes.Known;
import org.jpmxcfs.fuse.audit.KnownHashes.News;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.audit.ChainHead;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.broadcast.StatusRefusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Continues the chain of hashes every ten minutes, in the background, and exchanges the newest
 * hashes with the other nodes each minute. Once an hour it stores their hashes, and logs its own
 * for a log server. It also carries out the {@link Redactions} of the tree.
 */
public final class AuditTrail implements TreeListener, BackgroundSync, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);
    private static final String SERVICE_KEY = StatusEntries.OWN_PREFIX + "audit";

    /** Older versions take a node that sets {@link #SERVICE_KEY} for one that jpmxcfs serves. */
    public static final String OBSERVER_KEY = StatusEntries.OWN_PREFIX + "observer-audit";

    private static final List<String> KEYS = List.of(OBSERVER_KEY, SERVICE_KEY);
    private static final long FIRST_RUN_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long SECOND_RUN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Each time costs about 20 KB on the disk, as much as half a minute of an idle HA cluster. */
    private static final long ADVANCE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Most nodes whose hashes this node keeps recording. Each costs up to 1 MB of memory. */
    private static final int FOLLOWED_MAX = 31;

    /** Each takes up to 355 bytes of a status value. A followed node needs two. */
    private static final int PUBLISHED_MAX = 90;

    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final DataDirectory data;
    private final Path replaced;
    private final String nodeName;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Archive archive;
    private final ToIntFunction<String> harmlessLength;
    private final OwnRedactions own;
    private final BackgroundTask task =
            new BackgroundTask(
                    "audit",
                    PERIOD_NANOS,
                    this::advanceAll,
                    (reason, failure) -> {
                        LOG.warn("the audit trail has failed, trying again: {}", reason);
                        LOG.debug("the audit trail has failed", failure);
                    });

    // Used only by the thread, except for volatile fields.
    private AuditChain chain; // null before the first run
    private volatile KnownHashes known; // likewise
    private Long advancedNanos; // when the chain was continued; null before the first time
    private Long savedNanos; // when the known hashes were stored; null before the first time
    private Long loggedNanos; // when the newest hash was logged; null before the first time
    private final Set<String> awaited = new HashSet<>(); // redactions that await a segment's end
    private boolean isEarly = true; // nodes that started together publish their first hashes
    private Redactions redactions; // null before the start
    private volatile TextRemoval removedTexts = new TextRemoval(List.of()); // never added to
    private volatile Node node; // null before the start
    private volatile long requestedIndex; // see requestHashes
    private volatile long servedIndex; // the last request that was carried out

    /**
     * Prepares the trail of a node.
     *
     * @param replaced where commands keep files that they replace, with the time appended
     * @param harmlessLength how many characters of a request come before its first free text
     */
    public AuditTrail(
            DataDirectory data,
            Path replaced,
            String nodeName,
            ChronicleJournal journal,
            Materializer materializer,
            Archive archive,
            ToIntFunction<String> harmlessLength,
            OwnRedactions.Search search) {
        this.own = new OwnRedactions(data, search);
        this.archive = archive;
        this.harmlessLength = harmlessLength;
        this.data = data;
        this.replaced = replaced;
        this.nodeName = nodeName;
        this.journal = journal;
        this.materializer = materializer;
    }

    public interface Node {
        StatusEntries entries();

        SharedFiles files();

        void log(String line);

        /** Empty unless this is an observer, whose entries reach no other node by themselves. */
        default Optional<Relay> relay() {
            return Optional.empty();
        }
    }

    /** Copies status entries between an observer and pmxcfs. A failed copy is left out. */
    public interface Relay {
        /** Copies the other nodes' entries with these keys from pmxcfs. */
        void fetch(List<String> keys);

        /** Copies this node's entry to pmxcfs. */
        void send(String key);
    }

    public AuditTrail start(Node served) {
        use(served);
        try {
            removedTexts = RedactedEntries.of(data).texts();
        } catch (IOException e) {
            LOG.debug("the redactions are read again at the first run", e);
        }
        task.startAfter(FIRST_RUN_NANOS);
        return this;
    }

    void use(Node served) {
        redactions = new Redactions(served.files());
        node = served;
    }

    public String trouble() {
        return task.trouble();
    }

    /** Does what is due, and notes the {@link #trouble} if it fails. */
    void run() {
        task.attempt();
    }

    private long advanceAll() throws IOException {
        try {
            long requested = requestedIndex;
            boolean isRequested = requested != servedIndex;
            if (chain == null
                    || isRequested
                    || isOver(advancedNanos, ADVANCE_NANOS, System.nanoTime())) {
                advance();
            }
            boolean isCovered = isRequested && chain.head().index() >= requested;
            if (isCovered) {
                loggedNanos = null;
            }
            // First, because a removal may fail for a long time.
            exchange(node.entries(), System.nanoTime());
            if (isCovered) {
                servedIndex = requested;
            }
            if (!redact()) {
                return RETRY_NANOS; // the present segment has to end first
            }
            long rest = isEarly ? SECOND_RUN_NANOS : PERIOD_NANOS;
            isEarly = false;
            return rest;
        } catch (IOException | RuntimeException e) {
            chain = null; // its files may have been deleted
            throw e;
        }
    }

    // --- redactions -----------------------------------------------------------------------------

    /** Redacts a line of the log that a Corosync cluster shares, which no node can rewrite. */
    public LogLine redacted(LogLine line) {
        return removedTexts.from(line);
    }

    /** Carries out what is due; false if the present segment has to end first. */
    boolean redact() throws IOException {
        RedactedEntries done = RedactedEntries.of(data);
        removedTexts = done.texts();
        List<Redaction> due = new ArrayList<>();
        for (Redaction redaction : redactions.all()) {
            if (!done.has(redaction) || archive.editing().lacksRedaction(redaction.id())) {
                due.add(redaction);
            }
        }
        if (due.isEmpty()) {
            return true;
        }
        for (Redaction redaction : due) {
            if (awaited.add(redaction.id())) {
                journal.endSegment();
                // Any entry begins the next segment.
                node.log(
                        "%s removes contents of %s from its history, as %s has requested"
                                .formatted(nodeName, redaction.path(), redaction.user()));
            }
        }
        if (journal.isSegmentEnding()) {
            return false;
        }
        advance();
        for (Redaction request : due) {
            boolean isSearched =
                    !done.has(request) && request.node().equals(Names.toText(nodeName));
            Redaction redaction;
            try {
                redaction = isSearched ? request : own.of(request, pace());
            } catch (StoppedException stopped) {
                return true;
            }
            RedactionRun run = new RedactionRun(redaction, harmlessLength, done.has(redaction));
            RedactionRun.Result result = carryOut(redaction, run);
            if (result == RedactionRun.Result.TOO_EARLY) {
                awaited.remove(redaction.id());
                return false;
            }
            if (result == RedactionRun.Result.INTERRUPTED) {
                if (task.isStopped()) {
                    return true;
                }
                throw new IOException(
                        "contents of %s stay in the history until the disk has space to write a segment of the journal again; free some"
                                .formatted(redaction.path()));
            }
            materializer.flush();
            materializer.store().eraseRemnants();
            deleteKept(redaction);
            forgetMailedFindings();
            Files.deleteIfExists(data.findingOrigins()); // its hashes could confirm a guess
            DerivedDatabase.delete(data.view()); // it is built again from what is left
            if (run.hasLaterText(journal)) {
                awaited.remove(redaction.id());
                return false;
            }
            done.add(redaction, run.indexes(), run.texts());
            if (run.archiveFailure().isEmpty()) {
                own.finish(request);
                archive.editing().noteRedacted(redaction.id());
            }
            removedTexts = done.texts();
            LOG.info(
                    "contents of {} were removed from the history: {}",
                    redaction.path(),
                    Plural.of(run.indexes().size(), "entry"));
        }
        return true;
    }

    private static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Rests after each few milliseconds of a replay, and ends it when this node stops. */
    private ProgressListener pace() {
        AtomicLong startNanos = new AtomicLong(System.nanoTime());
        return (done, all) -> {
            long workedNanos = System.nanoTime() - startNanos.get();
            if (workedNanos >= WORK_NANOS) {
                if (!restAsLong(workedNanos)) {
                    throw new StoppedException();
                }
                startNanos.set(System.nanoTime());
            }
        };
    }

    private RedactionRun.Result carryOut(Redaction redaction, RedactionRun run) throws IOException {
        try {
            return run.run(data, journal, materializer, chain, archive, this::restAsLong);
        } catch (IOException e) {
            throw new IOException(
                    "the redaction of %s is waiting%s: %s"
                            .formatted(
                                    redaction.path(),
                                    run.archiveFailure().isPresent() ? " for the archive" : "",
                                    FailureText.of(e)),
                    e);
        }
    }

    /** Deletes what commands have kept of the files while they had the contents. */
    private void deleteKept(Redaction redaction) throws IOException {
        Instant from = Instant.ofEpochMilli(redaction.fromMillis());
        Instant to = Instant.ofEpochMilli(redaction.toMillis());
        for (String path : redaction.paths()) {
            DatedCopy.delete(replaced, DatedCopy.TREE.resolve(path), from, to);
        }
    }

    /** They quote malformed lines. The next daily mail repeats those that still exist. */
    private void forgetMailedFindings() throws IOException {
        JsonNode mailed;
        try {
            mailed = StatusJson.parse(Files.readAllBytes(data.dailyMail()));
        } catch (IOException missingOrDamaged) {
            Files.deleteIfExists(data.dailyMail());
            return;
        }
        if (mailed instanceof ObjectNode fields && fields.remove("findings") != null) {
            DurableFiles.replace(data.dailyMail(), StatusJson.bytes(fields));
        }
    }

    @Override
    public void named(Attributes file) {
        if (Redactions.isRecord(file.name()) && node != null) {
            task.wake();
        }
    }

    // --- chain ----------------------------------------------------------------------------------

    /**
     * Asks for the chain to cover the entries up to an index, and for the hashes of journal and
     * archive to be published and logged. Returns at once, whether that is done or the trail is
     * failing. Any thread.
     */
    public boolean requestHashes(long index) {
        if (requestedIndex != index) {
            requestedIndex = index;
            task.wake();
        }
        return servedIndex == index || !trouble().isEmpty();
    }

    /** Adds the entries that are final and on stable storage to the chain. */
    void advance() throws IOException {
        if (chain == null) {
            known = KnownHashes.of(data);
            if (known.damagedFile().isPresent()) {
                LossNote.report(
                        data,
                        known.damagedFile().get()
                                + " was damaged, so the hashes that it held are forgotten",
                        Instant.now());
                known.save();
            }
            AuditChain.setAsideIfUnreadable(data.journal(), Instant.now())
                    .ifPresent(file ->
                            LossNote.report(
                                    data,
                                    file + " was damaged, so a new hash chain begins",
                                    Instant.now()));
            chain = AuditChain.open(data.journal(), journal);
        }
        long last = Math.min(materializer.tree().appliedIndex(), journal.syncedIndex());
        chain.advance(journal, last, this::restAsLong);
        chain.dropBefore(journal.firstIndex());
        advancedNanos = System.nanoTime();
    }

    /** Leaves at least half of a processor to others; false if this node is stopping. */
    private boolean restAsLong(long workedNanos) {
        if (task.isStopped()) {
            return false;
        }
        task.rest(workedNanos);
        return true;
    }

    void exchange(StatusEntries entries, long nowNanos) throws IOException {
        long now = System.currentTimeMillis();
        Optional<Relay> relay = node.relay();
        relay.ifPresent(pmxcfs -> pmxcfs.fetch(KEYS));
        int count = 0;
        for (String other : othersInRingOrder(entries)) {
            boolean hasSent = false;
            for (String key : KEYS) {
                Optional<News> news =
                        entries.get(other, key)
                                .flatMap(value -> StatusJson.find(value, News.class));
                if (news.isPresent()) {
                    receive(other, key.equals(OBSERVER_KEY), news.get(), now, count < FOLLOWED_MAX);
                    hasSent = true;
                }
            }
            count += hasSent ? 1 : 0;
        }
        publish(entries, relay.isPresent() ? OBSERVER_KEY : SERVICE_KEY);
        relay.ifPresent(pmxcfs -> pmxcfs.send(OBSERVER_KEY));
        if (isOver(savedNanos, HOUR_NANOS, nowNanos) || known.hasNewNode()) {
            known.save();
            savedNanos = nowNanos;
        }
        if (isOver(loggedNanos, HOUR_NANOS, nowNanos)) {
            loggedNanos = nowNanos;
            LOG.info(
                    "audit: the hash of entry {} is {}, journal {}",
                    chain.head().index(),
                    chain.head().hash(),
                    chain.head().journal());
            archiveHead()
                    .ifPresent(head ->
                            LOG.info(
                                    "audit: the hash of the archive is {}{}:{}",
                                    KnownHashes.ARCHIVE_PREFIX,
                                    head.index(),
                                    head.hash()));
        }
    }

    /** By name, beginning after this node, so that each node has equally many that follow it. */
    private List<String> othersInRingOrder(StatusEntries entries) {
        NavigableSet<String> names = new TreeSet<>(entries.nodes());
        List<String> others = new ArrayList<>(names.tailSet(nodeName, false));
        others.addAll(names.headSet(nodeName, false));
        return others;
    }

    private Optional<ChainHead> archiveHead() {
        return archive.state().flatMap(Archive.State::head);
    }

    /** Publishes the newest hash, and those of as many journals as a status value takes. */
    private void publish(StatusEntries entries, String key) throws IOException {
        List<Known> newest = known.newestBy(nodeName).stream().limit(PUBLISHED_MAX).toList();
        Optional<StatusRefusal> refusal =
                entries.set(
                        key,
                        StatusJson.bytes(
                                new News(chain.head(), archiveHead().orElse(null), newest)));
        if (refusal.isPresent()) {
            throw new IOException(
                    "the newest hash cannot be sent to the other nodes: " + refusal.get());
        }
    }

    private static boolean isOver(Long sinceNanos, long nanos, long nowNanos) {
        return sinceNanos == null || nowNanos - sinceNanos > nanos;
    }

    /** Of a node that is not followed, one hash is kept for {@link KnownHashes#missing}. */
    private void receive(
            String node, boolean isObserver, News news, long nowMillis, boolean isFollowed) {
        if (isObserver && news.head() != null && journal.id().equals(news.head().journal())) {
            return; // a cloned host, whose hashes would make this journal look rewritten
        }
        Stream.of(
                        new Known(nodeName, node, nowMillis, news.head(), isObserver),
                        new Known(
                                nodeName,
                                KnownHashes.archiveOf(node),
                                nowMillis,
                                news.archiveHead(),
                                isObserver))
                .filter(Known::isWhole)
                .filter(hash -> isFollowed || !known.hasSeriesOf(hash))
                .forEach(known::add);
        news.known().stream()
                .filter(reported -> reported.by().equals(node) && isOfThisNode(reported))
                .forEach(known::add);
    }

    /** The journal identifies a renamed node, but not an observer, which may have been cloned. */
    private boolean isOfThisNode(Known hash) {
        return hash.of().equals(nodeName)
                || hash.of().equals(KnownHashes.archiveOf(nodeName))
                || (!hash.ofObserver() && hash.head().journal().equals(journal.id()));
    }

    /** The next daemon continues the chain, and gets the newest hashes of other nodes. */
    @Override
    public void stopSyncing() {
        task.stopWithoutLimit();
        KnownHashes present = known;
        try {
            if (present != null && !present.all().isEmpty()) {
                present.pass();
            }
        } catch (IOException e) {
            LOG.warn("the newest hashes of other nodes are forgotten: {}", FailureText.of(e));
        }
    }

    @Override
    public void close() {
        try {
            if (task.stop() && chain != null) {
                journal.sync(journal.lastIndex());
                advance();
                known.save();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("the hash chain lacks the last entries: {}", FailureText.of(e));
        }
    }
}
