package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.machine.DaemonWait;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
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

    private final PmxcfsCalls pmxcfs;
    private final MountedFiles files;
    private final Duration answerWithin;
    private boolean hasWritten;

    ObservedMount(Path point) {
        this(point, ANSWER_WITHIN);
    }

    ObservedMount(Path point, Duration answerWithin) {
        this.pmxcfs = new PmxcfsCalls(point, answerWithin);
        this.files = new MountedFiles(point);
        this.answerWithin = answerWithin;
    }

    private <T> T inTime(String path, DaemonWait.Call<T> read) throws IOException {
        try {
            return hasWritten ? read.run() : pmxcfs.brief(read);
        } catch (PmxcfsCalls.NoAnswerException silent) {
            throw new UserException(
                    "%s/%s: pmxcfs has not answered for %d s, probably because a write waits for Corosync; see 'pvecm status', and try again"
                            .formatted(
                                    files.mountPoint(),
                                    Printable.name(path),
                                    answerWithin.toSeconds()));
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
