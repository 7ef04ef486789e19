package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.sqlite.ExternalWriteDetector.Touch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a failed or changed database from the base snapshot and the journal. Used by one store
 * at a time, under its monitor.
 */
public final class DatabaseRepair {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseRepair.class);
    static final String REWRITTEN = ".healed";

    // A rebuild writes much to a disk that may be failing, so the pause after it doubles each time.
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final Duration PAUSE_RESET = Duration.ofMinutes(10);

    private final Source source;
    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private volatile Runnable failureListener = () -> {};
    private volatile Owner owner = () -> {};
    private long attemptedNanos; // when the last attempt ended
    private volatile Duration pause = Duration.ZERO;
    private StoreException refusal; // of the last attempt; null if it has succeeded
    private volatile String last;

    @FunctionalInterface
    public interface Source {
        /** Writes the state as of entry {@code index} to a database. */
        void write(Path target, long index) throws IOException;
    }

    /** The owner of the data directory's lock. */
    @FunctionalInterface
    public interface Owner {
        /** Throws if another process owns the directory, so that nothing may be written there. */
        void require() throws IOException;
    }

    @FunctionalInterface
    interface Copy {
        void to(Path target) throws StoreException;
    }

    @FunctionalInterface
    interface Exchange {
        Optional<Path> run() throws StoreException;
    }

    /**
     * Creates a repair that takes the state from a source.
     *
     * @param clock dates the files that are kept
     * @param nanoClock measures the pauses, which setting the time must not change
     */
    public DatabaseRepair(Source source, InstantSource clock, LongSupplier nanoClock) {
        this.source = source;
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /**
     * Calls {@code listener}, which must not block, when a part of the state can be read neither
     * from the database nor from the source.
     */
    public void onFailure(Runnable listener) {
        failureListener = listener;
    }

    public void setOwner(Owner newOwner) {
        owner = newOwner;
    }

    void requireOwner() throws StoreException {
        try {
            owner.require();
        } catch (IOException e) {
            throw new StoreException(StoreException.Reason.FAILED, e.getMessage(), e);
        }
    }

    /** The last repair, in one line; empty if there was none. Any thread. */
    public Optional<String> last() {
        return Optional.ofNullable(last);
    }

    /**
     * Writes the stored state of a database to a new file. If the journal cannot give that state, a
     * copy of the database will do.
     *
     * @param deleted copies the database if its name no longer leads to it
     */
    void rewrite(Path database, DatabasePosition state, Path target, Optional<Copy> deleted)
            throws StoreException {
        long neededBytes = 2 * database.toFile().length();
        if (!WalSpaceCheck.hasSpace(database, neededBytes)) {
            throw new StoreException(
                    StoreException.Reason.FULL,
                    "the disk lacks the %d KiB that a rebuild needs; free some space there"
                            .formatted(neededBytes >> 10));
        }
        try {
            source.write(target, state.appliedIndex());
            requireState(state, DatabasePosition.of(target).orElse(DatabasePosition.NONE));
        } catch (IOException lost) {
            if (deleted.isPresent()) { // it ends with this process, so any copy is better than none
                LOG.debug("{}: copying the deleted file, which is still open", database, lost);
                deleted.get().to(target);
            } else if (StoreException.mayPass(lost)) {
                throw StoreException.of(database, lost);
            } else {
                copyIntact(database, state, target, lost);
            }
        }
    }

    private static void copyIntact(
            Path database, DatabasePosition state, Path target, IOException lost)
            throws StoreException {
        try {
            Backups.copyWhole(database, target);
            requireState(state, DatabaseOrigin.requireIntact(target).position());
        } catch (StoreException e) {
            throw StoreException.mayPass(e)
                    ? e
                    : new StoreException(StoreException.Reason.DAMAGED, lost.getMessage(), lost);
        }
    }

    private static void requireState(DatabasePosition state, DatabasePosition found)
            throws StoreException {
        if (found.appliedIndex() != state.appliedIndex()
                || found.treeVersion() != state.treeVersion()) {
            throw new StoreException(
                    StoreException.Reason.MISMATCH,
                    "the replay ends at entry %d with version %d, not at entry %d with version %d"
                            .formatted(
                                    found.appliedIndex(),
                                    found.treeVersion(),
                                    state.appliedIndex(),
                                    state.treeVersion()));
        }
    }

    /** Reports that another program had changed the file, and that it was repaired. */
    void reportTouch(Touch touch, Optional<Path> kept) {
        String what =
                switch (touch) {
                    case REMOVED -> "was removed";
                    case REPLACED -> "was replaced or overwritten";
                    default -> "was changed by another program";
                };
        report(
                "the database %s while this node was running; it was rewritten with the tree that this node serves%s"
                        .formatted(
                                what,
                                kept.map(file ->
                                                ". The modified file is backed up as %s; to import it on a standalone node, stop the daemon and run 'jpmxcfs db import --accept-edits %s'"
                                                        .formatted(file, ShellWord.of(file)))
                                        .orElse("")));
    }

    Instant now() {
        return clock.instant();
    }

    /** Lets the next rebuild begin at once. Any thread. */
    public void endPause() {
        pause = Duration.ZERO;
    }

    /** Replaces a database that has failed. Throws why not, also during the pause. */
    void attempt(StoreException fault, Exchange exchange) throws StoreException {
        Duration rest = Duration.ofNanos(nanoClock.getAsLong() - attemptedNanos);
        if (!pause.isZero() && rest.compareTo(pause) < 0) {
            throw refusal != null ? refusal : failedAgain(fault);
        }
        try {
            Optional<Path> kept = exchange.run();
            refusal = null;
            report(
                    "the database was rebuilt from the journal, since it %s: %s%s"
                            .formatted(
                                    fault.reason() == StoreException.Reason.DAMAGED
                                            ? "was corrupt"
                                            : "had failed",
                                    fault.symptom(),
                                    kept.map(file -> ". The old file is backed up as " + file)
                                            .orElse("")));
        } catch (StoreException e) {
            refuse(fault, e);
            throw refusal;
        } finally {
            attemptedNanos = nanoClock.getAsLong();
            Duration doubled = pause.multipliedBy(2);
            if (pause.isZero() || rest.compareTo(PAUSE_RESET) > 0) {
                pause = PAUSE_MIN;
            } else {
                pause = doubled.compareTo(PAUSE_MAX) < 0 ? doubled : PAUSE_MAX;
            }
        }
    }

    private void refuse(StoreException fault, StoreException cause) {
        boolean mayPass = StoreException.mayPass(cause);
        boolean isFirst = refusal == null;
        refusal =
                new StoreException(
                        cause.reason(),
                        "%s, and it cannot be rebuilt from the journal: %s"
                                .formatted(
                                        fault.symptom(),
                                        mayPass
                                                ? cause.getMessage()
                                                : cause.symptom()
                                                        + "; back up the files in the mount, and run 'jpmxcfs journal verify'"),
                        cause);
        if (isFirst) {
            LOG.error(refusal.getMessage());
        }
        if (!mayPass || fault.reason() == StoreException.Reason.DAMAGED) {
            failureListener.run();
        }
    }

    /** The failure of a database that has just been rebuilt. */
    static StoreException failedAgain(StoreException fault) {
        return new StoreException(
                StoreException.Reason.FAILED,
                fault.symptom()
                        + ", although the file was just rebuilt; check the disk with 'dmesg', and if it works, report this as a defect of jpmxcfs",
                fault);
    }

    private void report(String line) {
        last = line;
        LOG.warn(line);
    }
}
