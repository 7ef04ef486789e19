package org.jpmxcfs.materializer.sqlite;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;
import org.jpmxcfs.materializer.tree.ContentSource;

/**
 * Reads contents for any thread, on a connection of its own, so that no read waits for a flush. The
 * connection is opened when it is first used, and again after it failed. If the disk does not
 * answer a read, the reads that wait for it end with an error.
 */
final class ContentReader implements ContentSource, AutoCloseable {
    static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private final Path file;
    private final Duration waitMax;
    final ReentrantLock lock = new ReentrantLock(); // held during a read
    private DatabaseReader open; // guarded by lock; null if there is no connection
    private volatile boolean isClosed;

    ContentReader(Path file, Duration waitMax) {
        this.file = file;
        this.waitMax = waitMax;
    }

    @Override
    public byte[] read(long inode) {
        if (!isLocked()) {
            throw failure(
                    ": reading this database timed out after %d s; check the disk"
                            .formatted(waitMax.toSeconds()));
        }
        try {
            if (isClosed) {
                throw failure(
                        " cannot be read, because the daemon has closed this database; mount again");
            }
            if (open == null) {
                open = connect();
            }
            return open.read(inode);
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        } catch (UncheckedIOException e) {
            discard();
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /**
     * A full disk has no space for a log. Without one there is no writer, and the store closes this
     * reader before it opens the next.
     */
    private DatabaseReader connect() throws StoreException {
        try {
            return DatabaseReader.open(file);
        } catch (StoreException e) {
            if (e.reason() != Reason.FULL
                    || DatabaseFiles.beside(file, "-wal").toFile().length() > 0) {
                throw e;
            }
            return DatabaseReader.openFrozen(file);
        }
    }

    /** Closes the connection after a read that is under way; later ones are refused. */
    @Override
    public void close() {
        isClosed = true;
        if (isLocked()) {
            discard();
            lock.unlock();
        }
    }

    private boolean isLocked() {
        try {
            return lock.tryLock(waitMax.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private UncheckedIOException failure(String text) {
        return new UncheckedIOException(new StoreException(Reason.FAILED, file + text));
    }

    private void discard() {
        try {
            if (open != null) {
                open.close();
            }
        } catch (StoreException ignored) {
            // It has failed before, or is not needed any more.
        }
        open = null;
    }
}
