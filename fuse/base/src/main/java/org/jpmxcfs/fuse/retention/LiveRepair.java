package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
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
import org.jpmxcfs.materializer.history.BridgePlanner;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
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
    private final HistoryIndexer indexing;
    private final JournalPeers peers;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private long nextAttemptNanos;
    private String warned = "";

    LiveRepair(
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            HistoryIndexer indexing,
            JournalPeers peers,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.data = data;
        this.journal = journal;
        this.materializer = materializer;
        this.indexing = indexing;
        this.peers = peers;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.nextAttemptNanos = nanoTime.getAsLong();
    }

    /** Whether a reader has met damage. Any thread. */
    boolean isRequested() {
        return Files.exists(data.damageMark());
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
            repair(
                    (done, all) -> {
                        if (shouldStop.getAsBoolean()) {
                            throw new StoppedException();
                        }
                    });
            Files.deleteIfExists(data.damageMark());
            warned = "";
        } catch (StoppedException stopped) {
            LOG.debug("the repair of the journal gives way to other work");
        } catch (IOException | RuntimeException e) {
            long now = nanoTime.getAsLong();
            nextAttemptNanos = now + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (now - startNanos));
            String reason = FailureText.of(e);
            if (!reason.equals(warned)) {
                warned = reason;
                LOG.warn("the journal is damaged, and cannot be repaired yet: {}", reason);
            }
        }
    }

    private static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private void repair(ProgressListener progress) throws IOException {
        long firstIndex = journal.firstIndex();
        JournalFiles files = JournalFiles.in(data.journal(), List.of(journal.id()));
        JournalInventory found =
                files.check(
                        journal.config().withCoveredIndex(-1),
                        firstIndex - 1,
                        index -> progress.advance(index, journal.lastIndex()));
        List<Gap> gaps = found.gaps();
        if (gaps.isEmpty() && found.unusable().isEmpty()) {
            return;
        }
        if (!found.unusable().isEmpty()
                || gaps.stream().anyMatch(gap -> gap.kind() == Damage.Kind.MISSING)) {
            throw new IOException("a whole segment is unusable; restart the daemon");
        }
        requireEnded(files, gaps, List.of());
        List<Bridge> bridges = plan(gaps, progress);
        List<EntryRange> replaced = bridges.stream().map(Bridge::entries).toList();
        requireEnded(files, gaps, replaced);
        if (!replaced.isEmpty()) {
            withholdUpTo(replaced.get(replaced.size() - 1).last());
        }
        materializer.baseLock().lock();
        try {
            journal.repairEnded(
                    () -> {
                        if (journal.firstIndex() != firstIndex) {
                            throw new IOException("old entries were deleted meanwhile");
                        }
                        indexing.dropAfter(files.firstIndexMovedBy(gaps.get(0)) - 1);
                        files.fill(gaps, replaced, Bridge.substitutes(bridges), clock.instant());
                    });
        } finally {
            materializer.baseLock().unlock();
        }
        if (!bridges.isEmpty()) {
            DerivedDatabase.discard(data.view()); // it may have changes that a bridge has replaced
        }
        LossNote.report(data, describe(gaps, bridges), clock.instant());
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
                    .orElseThrow(
                            () ->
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

    private static String describe(List<Gap> gaps, List<Bridge> bridges) {
        String lost =
                bridges.stream()
                        .filter(Bridge::isLoss)
                        .map(bridge -> bridge.entries().text())
                        .collect(Collectors.joining(" and "));
        String files =
                gaps.stream()
                        .map(gap -> gap.file().toString())
                        .distinct()
                        .collect(Collectors.joining(", "));
        return "there was damage in %s, which has been repaired; %s, and the former files are kept as *.damaged-DATE"
                .formatted(
                        files,
                        lost.isEmpty() ? "no change is lost" : "the history has a gap at " + lost);
    }
}
