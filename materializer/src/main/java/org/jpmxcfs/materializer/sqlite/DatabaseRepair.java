package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jpmxcfs.materializer.sqlite.ExternalWriteDetector.Touch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a corrupt or changed database from the base snapshot and the journal. Used by one store
 * at a time, under its monitor.
 */
public final class DatabaseRepair {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseRepair.class);
    static final String REWRITTEN = ".healed";

    private final Source source;
    private final InstantSource clock;
    private volatile Runnable failureListener = () -> {};
    private volatile Owner owner = () -> {};
    private long failedIndex = -1; // stored index at the last attempt that failed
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
                                kept.map(
                                                file ->
                                                        ". The modified file is backed up as %s; to import it on a standalone node, stop the daemon and run 'jpmxcfs db import --accept-edits %s'"
                                                                .formatted(file, file))
                                        .orElse("")));
    }

    /** Tries to repair damage; after a failure, not again before another entry is stored. */
    boolean attempt(String damage, long index, Exchange exchange) {
        if (failedIndex == index) {
            return false;
        }
        try {
            Optional<Path> kept = exchange.run();
            report(
                    "the database was rebuilt from the journal, since it was corrupt: %s%s"
                            .formatted(
                                    damage.split("; ")[0], // without the remedy for the whole
                                    kept.map(file -> ". The corrupt file is backed up as " + file)
                                            .orElse("")));
            return true;
        } catch (StoreException e) {
            failedIndex = index;
            LOG.error(
                    "the database is corrupt ({}) and cannot be rebuilt from the journal: {}",
                    damage,
                    e.getMessage());
            failureListener.run();
            return false;
        }
    }

    private void report(String line) {
        last = line;
        LOG.warn(line);
    }
}
