package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.testing.CommandRun;

/** Restores earlier contents by {@code jpmxcfs restore}. */
final class RestoringEditor extends MountEditor {
    private final Daemon daemon;
    private final LongAdder restores;
    private final Map<String, Moments> moments = new HashMap<>();

    /** Entries as of which a file had its last two versions. */
    private record Moments(long before, long last) {}

    /**
     * Works beside a daemon.
     *
     * @param restores counts them
     */
    RestoringEditor(Daemon daemon, LongAdder restores) {
        super(daemon.mount());
        this.daemon = daemon;
        this.restores = restores;
    }

    @Override
    public void replace(String path, byte[] text) throws IOException {
        super.replace(path, text);
        long now = daemon.status().tree().appliedIndex();
        moments.merge(path, new Moments(now, now), (old, fresh) -> new Moments(old.last, now));
    }

    @Override
    public void restore(String path, byte[] text) throws IOException {
        String at = "--at=" + moments.get(path).before;
        CommandRun run = InProcess.run("restore", "--yes", daemon.mount(path).toString(), at);
        if (run.status() != 0) {
            throw new InterruptedIOException(run.toString());
        }
        restores.increment();
    }
}
