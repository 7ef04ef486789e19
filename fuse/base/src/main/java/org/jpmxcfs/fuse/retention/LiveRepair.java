package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.archive.BridgedPeriod;
import org.jpmxcfs.fuse.archive.StoppedException;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.repair.BridgePlanner;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bridges damage in the ended segments of a running node, as a start does. A start reads few
 * segments, so old damage is first met by a reader, which {@linkplain DataDirectory#markDamage
 * marks} it. Without a bridge, no later tree could be replayed, and so today's history would fail.
 * One thread, the one that deletes segments.
 */
final class LiveRepair {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final Duration WITHHELD_WITHIN = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(5).toNanos();

    /** An attempt reads the whole journal, so the pause after a failed one is a multiple of it. */
    private static final int PAUSE_FACTOR = 20;

    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Archive archive;
    private final HistoryIndexer indexing;
    private final JournalPeers peers;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private long nextAttemptNanos;
    private volatile boolean mayHaveBridge; // whose changes the archive has
    private volatile String obstacle = "";
    private Rewrite rewrite; // null unless segments may have changed without a final report

    LiveRepair(
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            Archive archive,
            HistoryIndexer indexing,
            JournalPeers peers,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.data = data;
        this.journal = journal;
        this.materializer = materializer;
        this.archive = archive;
        this.indexing = indexing;
        this.peers = peers;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.nextAttemptNanos = nanoTime.getAsLong();
        this.mayHaveBridge = hasKeptSegments(data);
    }

    /** A start, an earlier release or a daemon that was killed may have left a bridge. */
    private static boolean hasKeptSegments(DataDirectory data) {
        try {
            return data.archive().exists() && !JournalFiles.keptIn(data.journal()).isEmpty();
        } catch (IOException _) {
            return true;
        }
    }

    /** Whether a reader has met damage, or the archive may have to serve a bridge. Any thread. */
    boolean isRequested() {
        return mayHaveBridge || Files.exists(data.damageMark());
    }

    /** Why damage that a reader has met is still there; otherwise empty. Any thread. */
    String trouble() {
        return Files.exists(data.damageMark()) ? obstacle : "";
    }

    /**
     * Repairs the journal if that is requested and due.
     *
     * @param shouldStop is asked after each entry, and may rest
     */
    void runIfDue(BooleanSupplier shouldStop) {
        long startNanos = nanoTime.getAsLong();
        if (startNanos - nextAttemptNanos < 0 || !isRequested()) {
            return;
        }
        try {
            if (Files.exists(data.damageMark())) {
                repair(shouldStop);
                if (rewrite != null) {
                    finish(shouldStop);
                }
                Files.deleteIfExists(data.damageMark());
            }
            if (mayHaveBridge) {
                leaveToArchive(shouldStop);
            }
            obstacle = "";
        } catch (StoppedException stopped) {
            LOG.debug("the repair of the journal gives way to other work");
        } catch (IOException | RuntimeException e) {
            long now = nanoTime.getAsLong();
            nextAttemptNanos = now + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (now - startNanos));
            String reason =
                    "the journal is damaged, and cannot be repaired yet: " + FailureText.of(e);
            if (!reason.equals(obstacle)) {
                obstacle = reason;
                LOG.warn(reason);
            }
        }
    }

    private void repair(BooleanSupplier shouldStop) throws IOException {
        ProgressListener progress = StoppedException.when(shouldStop);
        long firstIndex = journal.firstIndex();
        JournalFiles files =
                JournalFiles.in(data.journal(), List.of(journal.id()))
                        .findingTearsBy(Bridge::isTornBefore);
        JournalInventory found =
                files.check(
                        journal.config().withCoveredIndex(-1),
                        firstIndex - 1,
                        index -> progress.advance(index, journal.lastIndex()));
        List<Gap> gaps = found.gaps();
        if (gaps.isEmpty()) {
            return;
        }
        requireAllSegments(found);
        requireEnded(files, gaps, List.of());
        List<Bridge> bridges = plan(gaps, progress);
        List<EntryRange> replaced = bridges.stream().map(Bridge::entries).toList();
        requireEnded(files, gaps, replaced);
        if (!replaced.isEmpty()) {
            withholdUpTo(replaced.getLast().last());
        }

        materializer.baseLock().lock();
        try {
            journal.repairEnded(() -> {
                if (journal.firstIndex() != firstIndex) {
                    throw new StoppedException(); // old entries were deleted meanwhile
                }
                indexing.dropAfter(files.firstIndexMovedBy(gaps.getFirst()) - 1);
                if (rewrite == null) {
                    rewrite = new Rewrite();
                }
                rewrite.add(gaps, bridges);
                files.fill(gaps, replaced, Bridge.substitutes(bridges), clock.instant());
            });
        } finally {
            materializer.baseLock().unlock();
        }
    }

    /** Does what follows the rewriting of segments. After a failure, it is repeated. */
    private void finish(BooleanSupplier shouldStop) throws IOException {
        try {
            if (!rewrite.bridges.isEmpty()) {
                mayHaveBridge = true;
                DerivedDatabase.discard(data.view()); // it may have replaced changes
                // SQLite reports a single failed read as damage, so one refusal is not final.
                for (int tries = 0; tries < 2 && rewrite.archivedIndex == 0; tries++) {
                    rewrite.archivedIndex = leaveToArchive(shouldStop);
                }
            }
        } finally {
            rewrite.report(); // the daemon may be stopping
        }
        rewrite = null;
    }

    /** An unusable file without a gap has no valid entry, like those from before a snapshot. */
    private static void requireAllSegments(JournalInventory found) throws IOException {
        for (Gap gap : found.gaps()) {
            if (gap.kind() == Damage.Kind.MISSING) {
                String fault =
                        found.unusable().stream()
                                .filter(file -> file.compareTo(gap.file()) < 0)
                                .max(Comparator.naturalOrder())
                                .map(file -> file + " cannot be used")
                                .orElseGet(gap::sentence);
                throw new IOException(
                        fault + "; put the file back from a backup, or restart the daemon");
            }
        }
    }

    /** Returns the entry up to which the archive now serves the history; 0 if nothing changes. */
    private long leaveToArchive(BooleanSupplier shouldStop) throws IOException {
        long baseIndex = 0;
        materializer.baseLock().lock();
        try {
            if (data.archive().exists()) {
                // The present tree has no placeholders.
                materializer.flush();
                long last = materializer.flushedIndex();
                journal.sync(last);
                ProgressListener progress = StoppedException.when(shouldStop);
                archive.load();
                while (archive.lastIndex() < last && archive.advance(shouldStop)) {
                    progress.advance(archive.lastIndex(), last);
                }
                BridgedPeriod period =
                        new BridgedPeriod(
                                data.archive(), data.base(), data.view(), journal, journal.id());
                if (period.leaveToArchive(last, progress)) {
                    baseIndex = DatabasePosition.indexOf(data.base());
                }
            }
        } catch (IOException e) {
            if (StoreException.mayPass(e)) {
                throw e;
            }
            LOG.debug("the archive cannot serve the repaired entries", e);
        } finally {
            materializer.baseLock().unlock();
        }
        mayHaveBridge = false;
        return baseIndex;
    }

    private void requireEnded(JournalFiles files, List<Gap> gaps, List<EntryRange> replaced)
            throws IOException {
        if (files.fillsNewest(gaps, replaced)) {
            journal.endSegment();
            throw new IOException("the newest segment is affected, and ends with the next change");
        }
    }

    private List<Bridge> plan(List<Gap> gaps, ProgressListener progress) throws IOException {
        Path database = data.rebuilt();
        try {
            long lastIndex = materializer.copyTo(database);
            if (lastIndex > journal.lastIndex()) {
                throw new StoppedException(); // a snapshot is about to replace the journal
            }
            // No replay can begin inside a bridge, so the stored database must be past them all.
            materializer.store().sync();
            return BridgePlanner.plan(
                            journal.snapshot(lastIndex),
                            journal.id(),
                            data.base(),
                            HistoryIndex.in(data.journal()),
                            database,
                            gaps.stream().filter(Gap::hasEntries).map(Gap::entries).toList(),
                            progress)
                    .orElseThrow(() ->
                            new IOException(
                                    "too few entries follow the damage, or base.db is unusable"));
        } finally {
            Backups.discard(database);
        }
    }

    /** No other member may get a substitute. */
    private void withholdUpTo(long index) throws IOException {
        if (!Polling.await(WITHHELD_WITHIN, () -> peers.withholdUpTo().test(index))) {
            throw new IOException("another member is still fetching entries before " + index);
        }
    }

    /** What the attempts at one repair have replaced. A later one no longer finds that damage. */
    private final class Rewrite {
        private final List<Path> keptBefore;
        private final Set<String> damagedFiles = new TreeSet<>();
        private final List<Bridge> bridges = new ArrayList<>();
        private long archivedIndex; // up to which the archive serves the history
        private String reported = "";

        Rewrite() throws IOException {
            keptBefore = JournalFiles.keptIn(data.journal());
        }

        void add(List<Gap> gaps, List<Bridge> planned) {
            gaps.forEach(gap -> damagedFiles.add(gap.file().toString()));
            // Segments are rewritten newest first, so only later bridges can be complete.
            planned.forEach(
                    bridge -> bridges.removeIf(old -> old.lastIndex() <= bridge.lastIndex()));
            bridges.addAll(0, planned);
        }

        void report() throws IOException {
            String kept =
                    JournalFiles.keptIn(data.journal()).stream()
                            .filter(file -> !keptBefore.contains(file))
                            .map(file -> file.getFileName().toString())
                            .sorted()
                            .collect(Collectors.joining(", "));
            String lost =
                    bridges.stream()
                            .filter(bridge -> bridge.isLoss() && bridge.lastIndex() > archivedIndex)
                            .map(bridge -> bridge.entries().text())
                            .collect(Collectors.joining(" and "));
            String text =
                    "there was damage in %s, which has been repaired; %s, and the rewritten files are backed up as %s"
                            .formatted(
                                    String.join(", ", damagedFiles),
                                    lost.isEmpty()
                                            ? "no change is lost"
                                            : "the history has a gap at " + lost,
                                    kept);
            // Without a copy, the file was put back before an attempt could change it.
            if (!kept.isEmpty() && !text.equals(reported)) {
                if (!LossNote.report(data, text, clock.instant())) {
                    throw new IOException(
                            "the report cannot be saved in " + data + "; check the disk");
                }
                reported = text;
            }
            data.noteFindings(List.of());
        }
    }
}
