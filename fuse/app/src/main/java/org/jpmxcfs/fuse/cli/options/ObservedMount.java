package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.util.UserException;

/**
 * The files of a mount that pmxcfs serves, with a time limit for reads. While a write waits for
 * Corosync, the kernel holds up each reader of its directory, and the observer does not notice
 * that. After the first write there is no limit, because a command must not stop halfway. One
 * thread.
 */
final class ObservedMount implements SharedFiles {
    /** Longer than Corosync usually takes to form a new membership. */
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(15);

    private static final ExecutorService READERS =
            Executors.newCachedThreadPool(work -> {
                Thread thread = new Thread(work, "read of pmxcfs");
                thread.setDaemon(true);
                return thread;
            });

    private final MountedFiles files;
    private final Duration answerWithin;
    private boolean hasWritten;

    @FunctionalInterface
    private interface Read<T> {
        T make() throws IOException;
    }

    ObservedMount(Path point) {
        this(point, ANSWER_WITHIN);
    }

    ObservedMount(Path point, Duration answerWithin) {
        this.files = new MountedFiles(point);
        this.answerWithin = answerWithin;
    }

    private <T> T inTime(String path, Read<T> read) throws IOException {
        if (hasWritten) {
            return read.make();
        }
        try {
            return READERS.submit(read::make).get(answerWithin.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException silent) {
            throw new UserException(
                    "%s/%s: pmxcfs has not answered for %d s, probably because a write waits for Corosync; see 'pvecm status', and try again"
                            .formatted(
                                    files.mountPoint(),
                                    Printable.name(path),
                                    answerWithin.toSeconds()));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "the read of " + Printable.path(path) + " was interrupted");
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            } else if (failed.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(failed);
        }
    }

    private SharedFiles writing() {
        hasWritten = true;
        return files;
    }

    @Override
    public Kind kind(String path) throws IOException {
        return inTime(path, () -> files.kind(path));
    }

    @Override
    public long inode(String path) throws IOException {
        return inTime(path, () -> files.inode(path));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return inTime(directory, () -> files.list(directory));
    }

    @Override
    public Optional<byte[]> read(String path) throws IOException {
        return inTime(path, () -> files.read(path));
    }

    @Override
    public void replace(String path, byte[] content) throws IOException {
        writing().replace(path, content);
    }

    @Override
    public boolean makeDirectory(String path) throws IOException {
        return writing().makeDirectory(path);
    }

    @Override
    public boolean delete(String path) throws IOException {
        return writing().delete(path);
    }

    @Override
    public boolean move(String from, String to) throws IOException {
        return writing().move(from, to);
    }

    @Override
    public void setLockTime(String path, long seconds) throws IOException {
        writing().setLockTime(path, seconds);
    }
}
