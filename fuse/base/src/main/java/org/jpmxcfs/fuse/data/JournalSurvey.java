package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataFacts.RaftMember;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.repair.BridgePlanner;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out what the journal of a data directory can give. It writes only a scratch database. */
final class JournalSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(JournalSurvey.class);

    /** As if a database held all entries, so that only the newest segment is read. */
    static final long NEWEST_ONLY = Long.MAX_VALUE - 1;

    private final DataDirectory data;
    private final JournalConfig config;
    private final ProgressListener progress;
    private final JournalFiles files;
    private final Optional<JournalBase> base;
    private final long baseIndex;
    private JournalInventory inventory = JournalInventory.NONE;
    private long checkedAfter = Long.MAX_VALUE;
    private String fault = "";

    /** The journal that continues the database counts, else that of the base, else the newest. */
    JournalSurvey(
            DataDirectory data,
            JournalConfig config,
            DatabasePosition database,
            Optional<RaftMember> member,
            ProgressListener progress)
            throws IOException {
        this.data = data;
        this.config = config;
        this.progress = progress;
        DatabasePosition stored = JournalBase.positionOf(data.base());
        List<UUID> preferred =
                Stream.of(database, stored)
                        .flatMap(position -> position.journalId().stream())
                        .toList();
        files = JournalFiles.in(data.journal(), preferred).findingTearsBy(Bridge::isTornBefore);
        base =
                files.journal()
                        .flatMap(id -> JournalBase.of(data, stored, id, files.hasFirstEntry()));
        long databaseIndex =
                files.journal().filter(database::follows).isPresent()
                        ? database.appliedIndex()
                        : NEWEST_ONLY;
        baseIndex =
                Math.min(
                        base.map(JournalBase::index).orElse(databaseIndex),
                        member.filter(raft -> !raft.isReplacing())
                                .map(RaftMember::outlinedIndex)
                                .orElse(NEWEST_ONLY));
    }

    JournalFiles files() {
        return files;
    }

    /** What the checks so far have found. */
    JournalInventory inventory() {
        return inventory;
    }

    /** Reads the entries after this one, unless that was done. */
    JournalInventory checkAfter(long index) throws IOException {
        if (index < checkedAfter) {
            long first = Math.max(index, inventory.firstIndex());
            long count = files.newestFirstIndex() - first;
            inventory =
                    files.check(
                            config.withCoveredIndex(index),
                            baseIndex,
                            read -> {
                                if (read >= first && read - first < count) {
                                    progress.advance(read - first, count);
                                }
                            });
            checkedAfter = Math.min(index, files.newestFirstIndex() - 1);
        }
        return inventory;
    }

    Optional<Instant> timeOf(long index) {
        if (index < inventory.firstIndex() || index > inventory.lastIndex()) {
            return Optional.empty();
        }
        try {
            return entries().timeUpTo(index);
        } catch (JournalException damaged) {
            return Optional.empty();
        }
    }

    /** Whether the leader of a Raft cluster has ordered the last entry. */
    boolean endsInRaft() {
        try {
            return entries().entry(inventory.lastIndex(), null).term() > 0;
        } catch (JournalException damaged) {
            return false;
        }
    }

    @FunctionalInterface
    interface Reading<T> {
        T from(Replayer replayer) throws IOException;
    }

    /** Reads the tree as of an entry, which is replayed from a database, and the later ones. */
    <T> T readTree(Path start, long index, Reading<T> read) throws IOException {
        try (Timeline past =
                        Timeline.open(
                                entries(),
                                id(),
                                start,
                                start.equals(data.base()) ? index() : null);
                Replayer then = past.at(index, progress)) {
            return read.from(then);
        }
    }

    private EntrySource entries() {
        return files.entries(inventory.lastIndex());
    }

    private UUID id() {
        return files.journal().orElseThrow();
    }

    /** The directory of the history's index; null if it may describe other entries. */
    private Path index() {
        return files.isForked() ? null : HistoryIndex.in(data.journal());
    }

    // --- rebuilding -----------------------------------------------------------------------------

    /**
     * Writes the newest tree that can be rebuilt, up to an entry, to {@link DataDirectory#rebuilt},
     * and returns its entry. The replay verifies what it reads, so the journal is searched for gaps
     * only after a failure.
     */
    OptionalLong rebuild(long finalIndex) throws IOException {
        if (files.journal().isEmpty()) {
            fault = data.journal() + " holds no journal";
            return OptionalLong.empty();
        }
        // A member's base may be newer than its last commit mark.
        long index =
                Math.min(
                        inventory.lastIndex(),
                        Math.max(finalIndex, base.map(JournalBase::index).orElse(0L)));
        while (!tryRebuild(index)) {
            OptionalLong earlier = lastEntryBeforeGap(index);
            if (earlier.isEmpty() && base.isPresent()) {
                checkAfter(baseIndex);
                earlier = lastEntryBeforeGap(index);
            }
            if (earlier.isEmpty()) {
                return earlier;
            }
            index = earlier.getAsLong();
        }
        fault = "";
        return OptionalLong.of(index);
    }

    /**
     * Whether a gap prevents a replay from this entry, but a later checkpoint gives the last tree.
     */
    boolean rebuildsPastGapAfter(long index) throws IOException {
        boolean isCutOff =
                checkAfter(index).gaps().stream()
                        .anyMatch(gap ->
                                gap.hasEntries() && gap.last() > index && !gap.isOpenEnded());
        return isCutOff && failureOf(() -> replayFromCheckpoint(inventory.lastIndex())).isEmpty();
    }

    /** Why {@link #rebuild} has found no tree. */
    String fault() {
        return fault;
    }

    private OptionalLong lastEntryBeforeGap(long index) {
        return inventory.gaps().stream()
                .filter(gap ->
                        gap.hasEntries()
                                && gap.first() <= index
                                && gap.first() > inventory.firstIndex())
                .mapToLong(gap -> gap.first() - 1)
                .max();
    }

    private boolean tryRebuild(long index) throws IOException {
        DatabasePosition earlier = JournalBase.positionOf(data.rebuilt()); // from before a repair
        if (earlier.follows(id()) && earlier.appliedIndex() == index) {
            return true;
        }
        Optional<String> failure = failureOf(() -> replayFromCheckpoint(index));
        failure.ifPresent(reason -> fault = reason);
        // An older copy of the database can take the place of a lost base.
        return failure.isEmpty()
                || failureOf(() -> advanceDatabase(data.rebuilt(), index)).isEmpty();
    }

    private void replayFromCheckpoint(long index) throws IOException {
        Path file = base.orElseThrow(() -> new UserException(JournalBase.absence(data))).file();
        try (Timeline past = Timeline.open(entries(), id(), file, index())) {
            long start = past.checkpointUpTo(index);
            for (Gap gap : inventory.gaps()) {
                if (gap.hasEntries() && gap.last() > start && gap.first() <= index) {
                    throw new UserException(gap.sentence());
                }
            }
            // After a switch, the observer's database has most contents at hand.
            List<Path> databases =
                    data.equals(DataDirectory.OF_SYSTEM)
                            ? List.of(DataDirectory.OBSERVED.database(), data.database())
                            : List.of(data.database());
            past.rebuild(data.rebuilt(), index, databases, progress);
        }
    }

    /** Writes the tree of {@code config.db}, with the entries that follow it up to this one. */
    void advanceDatabase(Path target, long index) throws IOException {
        DatabaseRebuild.run(data.database(), target, entries(), id(), index, progress);
    }

    @FunctionalInterface
    private interface Replay {
        void run() throws IOException;
    }

    /** Returns why the files do not allow a replay. A failure of the disk is thrown instead. */
    private static Optional<String> failureOf(Replay replay) throws IOException {
        try {
            replay.run();
            return Optional.empty();
        } catch (JournalException | UserException | StoreException e) {
            if (StoreException.mayPass(e)) {
                throw e;
            }
            return Optional.of(e instanceof StoreException store ? store.fault() : e.getMessage());
        }
    }

    // --- bridging -------------------------------------------------------------------------------

    /**
     * Substitutes for the entries of covered gaps, which lead to the tree in {@link
     * DataDirectory#rebuilt}; empty if there are none.
     *
     * @param advancedTo if present, that tree is first made of {@code config.db} and the entries up
     *     to this one
     */
    Optional<List<Bridge>> bridge(List<Gap> gaps, OptionalLong advancedTo) {
        List<EntryRange> unreadable =
                gaps.stream().filter(Gap::hasEntries).map(Gap::entries).toList();
        if (unreadable.isEmpty()) {
            return Optional.of(List.of());
        }
        if (base.isEmpty()) {
            return Optional.empty();
        }
        Path database = data.rebuilt();
        try {
            if (advancedTo.isPresent()) {
                advanceDatabase(database, advancedTo.getAsLong());
            }
            long reached = DatabaseOrigin.requireIntact(database).position().appliedIndex();
            // A database ends before a transfer that is not committed.
            return unreadable.getLast().last() > reached || reached > inventory.lastIndex()
                    ? Optional.empty()
                    : BridgePlanner.plan(
                            entries(),
                            id(),
                            base.get().file(),
                            index(),
                            database,
                            unreadable,
                            progress);
        } catch (IOException e) {
            LOG.debug("cannot reconstruct the history across the gaps in the journal", e);
            return Optional.empty();
        }
    }
}
