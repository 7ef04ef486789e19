package org.jpmxcfs.bench.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.FirstGap;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RandomEntries;

/**
 * Uses a journal at random until the power fails, and compares what is left with what was promised.
 * Meanwhile the disk may get busy, and the writer may be restarted or killed. A third of the runs
 * write as on ZFS.
 */
final class PowerCutRun {
    private static final int STEPS_MAX = 30;
    private static final int SYNCS_MAX = 40;
    private static final int LARGE_BYTES = 50 << 10;

    /** Ends the writer just before one of its syncs. */
    private static final class Kill extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final SplittableRandom random;
    private final boolean isPlain;
    private int syncsUntilKill = -1; // negative unless the present step is to be killed
    private boolean isBusy;
    private long clockMillis = 1_800_000_000_000L;
    private ChronicleJournal journal;
    private Path left; // what the power cut leaves; exists from then on
    private int syncsLeft; // until the power fails
    private boolean mayAppend; // beside the sync that runs
    private boolean isSegmentDue;

    // What the journal holds, and what it has promised.
    private final List<Entry> entries = new ArrayList<>();
    private long syncedIndex;
    private Ballot ballot = Ballot.NONE;
    private Ballot nextBallot = Ballot.NONE;

    // The same when the power failed.
    private List<Entry> entriesThen;
    private long syncedIndexThen;
    private List<Ballot> ballotsThen;

    PowerCutRun(long seed) {
        random = new SplittableRandom(seed);
        isPlain = seed % 3 == 0;
    }

    private Instant now() {
        return Instant.ofEpochMilli(clockMillis);
    }

    void run(Path directory) throws IOException {
        left = directory.resolve("left");
        syncsLeft = random.nextInt(SYNCS_MAX);
        Path work = Files.createDirectory(directory.resolve("journal"));
        LossyDisk.begin(work, directory.resolve("links"), this::beforeSync, this::duringSync);
        JournalConfig config =
                JournalConfig.of(work, "boot-1")
                        .withBatchMillis(60_000)
                        .withWriteMethod(isPlain ? WriteMethod.PLAIN : WriteMethod.MAPPED);
        open(config);
        try {
            for (int steps = random.nextInt(STEPS_MAX); steps > 0 && !isCut(); steps--) {
                stepOrKill();
            }
            if (!isCut()) {
                cut();
            }
        } finally {
            syncsLeft = Integer.MAX_VALUE;
            journal.close();
        }
        compare();
    }

    private boolean isCut() {
        return entriesThen != null;
    }

    private void open(JournalConfig config) throws IOException {
        try {
            journal = ChronicleJournal.resume(config, this::now);
            Method avoidStores =
                    ChronicleJournal.class.getDeclaredMethod(
                            "avoidStores", Duration.class, BooleanSupplier.class);
            avoidStores.setAccessible(true);
            avoidStores.invoke(journal, Duration.ofHours(1), (BooleanSupplier) () -> isBusy);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void stepOrKill() throws IOException {
        syncsUntilKill = random.nextInt(4) == 0 ? random.nextInt(3) : -1;
        try {
            step();
        } catch (Kill killed) {
            restart();
        }
        syncsUntilKill = -1;
        syncedIndex = Math.max(syncedIndex, journal.syncedIndex());
    }

    /** The next writer may promise all that it finds: a vote at once, and entries after a sync. */
    private void restart() throws IOException {
        syncsUntilKill = -1;
        mayAppend = false;
        LossyDisk.kill(journal);
        open(journal.config());
        require(journal.lastIndex() >= syncedIndex, "after a kill, " + journal.lastIndex());
        entries.subList((int) journal.lastIndex(), entries.size()).clear();
        ballot = journal.ballot();
        nextBallot = ballot;
    }

    private void step() throws IOException {
        switch (random.nextInt(14)) {
            case 10 -> isBusy = !isBusy;
            case 11 -> {
                appendBatch();
                isSegmentDue = false;
            }
            case 12 -> restart();
            case 13 -> {
                journal.handOver();
                restart();
            }
            case 0, 9 -> {
                byte[] data = new byte[random.nextInt(LARGE_BYTES)];
                random.nextBytes(data);
                append(new Mutation.Write(Location.of("file"), 0, data));
                isSegmentDue = false;
            }
            case 1 -> {
                nextBallot = new Ballot(ballot.term() + 1, random.nextInt(3));
                journal.saveBallot(nextBallot);
                ballot = nextBallot;
                isSegmentDue = false;
            }
            case 2 -> {
                clockMillis += 3_600_000;
                isSegmentDue = true;
            }
            case 3 -> truncate();
            case 4 -> journal.compressNext(nanos -> true);
            case 5, 6, 7 -> {
                mayAppend = !isSegmentDue;
                journal.sync(journal.lastIndex());
                mayAppend = false;
            }
            default -> {
                append(new RandomEntries(random).mutation());
                isSegmentDue = false;
            }
        }
    }

    private void appendBatch() throws IOException {
        List<Entry> batch = new ArrayList<>();
        for (int i = 1, count = 2 + random.nextInt(20); i <= count; i++) {
            Mutation write = new Mutation.Write(Location.of("file"), i, new byte[600]);
            batch.add(new Entry(journal.lastIndex() + i, 1, 1, 0, clockMillis, write));
        }
        entries.addAll(batch.subList(0, journal.appendBatch(batch, 0)));
    }

    private void append(Mutation mutation) throws IOException {
        Entry entry = new Entry(journal.lastIndex() + 1, 1, 1, 0, clockMillis, mutation);
        journal.append(entry);
        entries.add(entry);
    }

    private void truncate() throws IOException {
        long index = journal.lastIndex() + 1 - random.nextInt(3);
        if (index >= journal.firstIndex()) {
            syncedIndex = Math.min(syncedIndex, index - 1);
            journal.truncateFrom(index);
            entries.subList((int) index - 1, entries.size()).clear();
        }
    }

    private void beforeSync() {
        if (syncsLeft-- == 0) {
            cut();
        }
        if (syncsUntilKill-- == 0) {
            throw new Kill();
        }
    }

    /** Another thread may append at any time. */
    private void duringSync() {
        if (mayAppend) {
            mayAppend = false;
            try {
                append(new RandomEntries(random).mutation());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void cut() {
        if (isCut()) {
            return;
        }
        entriesThen = List.copyOf(entries);
        syncedIndexThen = syncedIndex;
        ballotsThen = List.of(ballot, nextBallot);
        try {
            LossyDisk.cutPower(left, random);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compare() throws IOException {
        // Nothing that happens from here on is lost.
        LossyDisk.begin(left, left.resolveSibling("links-after"), () -> {}, () -> {});
        JournalConfig config = JournalConfig.of(left, "boot-2");
        Optional<Damage> damage = ChronicleJournal.summarize(config).damage();
        if (damage.isPresent()) {
            require(
                    damage.get().afterPowerCut() && damage.get().lastGoodIndex() >= syncedIndexThen,
                    damage.get().sentence());
            FirstGap.cut(config, this::now);
        }
        try (ChronicleJournal found = ChronicleJournal.open(config, this::now);
                JournalReader reader = found.reader(1)) {
            require(found.lastIndex() >= syncedIndexThen, "last entry " + found.lastIndex());
            require(ballotsThen.contains(found.ballot()), found.ballot() + " of " + ballotsThen);
            // What was not synced may be missing, but not different.
            for (int i = 0; i < found.lastIndex(); i++) {
                Entry written = i < entriesThen.size() ? entriesThen.get(i) : null;
                require(reader.next().equals(written), "entry " + (i + 1) + " is another one");
            }
        }
    }

    private void require(boolean holds, String found) {
        if (!holds) {
            throw new AssertionError(found + "; synced up to entry " + syncedIndexThen);
        }
    }
}
