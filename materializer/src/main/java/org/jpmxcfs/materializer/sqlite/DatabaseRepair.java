package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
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
    private volatile Runnable failureListener = () -> {};
    private volatile Owner owner = () -> {};
    private Instant attempted = Instant.EPOCH; // when the last attempt ended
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
    interface Exchange {
        Optional<Path> run() throws StoreException;
    }

    /** Creates a repair that takes the state from a source. */
    public DatabaseRepair(Source source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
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

    /** Writes the state as of an entry to a file beside a database. */
    Path rewrite(Path database, long index) throws IOException {
        Path target = DatabaseFiles.beside(database, REWRITTEN);
        source.write(target, index);
        return target;
    }

    /** Copies the present database file to a dated name. */
    Path keep(Path database, boolean isWhole) throws StoreException {
        return Backups.keepCopy(database, isWhole, clock.instant());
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
        Duration rest = Duration.between(attempted, now()).abs(); // the clock may be set back
        if (rest.compareTo(pause) < 0) {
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
            attempted = now();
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
