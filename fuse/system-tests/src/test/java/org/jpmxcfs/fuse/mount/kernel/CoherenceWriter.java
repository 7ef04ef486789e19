package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Gives one file of the coherence stress its versions, and publishes each once it is there. */
final class CoherenceWriter {
    private static final int BURST_MAX = 50;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int REST_NANOS_MAX = 300_000_000;

    private final CoherencePlan plan;
    private final int file;
    private final Editor editor;
    private final Board board;
    private final LongAdder changes;
    private long next = 1;

    /**
     * Nothing is there yet.
     *
     * @param changes counts them
     */
    CoherenceWriter(CoherencePlan plan, int file, Editor editor, Board board, LongAdder changes) {
        this.plan = plan;
        this.file = file;
        this.editor = editor;
        this.board = board;
        this.changes = changes;
    }

    /** Makes some versions at once, and then none for a while. */
    void burst(Random random) throws IOException {
        for (int i = random.nextInt(BURST_MAX); i >= 0 && !board.isEnded(); i--) {
            step();
        }
        rest(random);
    }

    /** Makes one version, if that can be done now. */
    void step() throws IOException {
        try {
            change(next);
            board.publish(plan.slot(file), next);
            changes.increment();
            next++;
        } catch (AccessDeniedException noQuorum) {
            LockSupport.parkNanos(PAUSE_NANOS);
        } catch (InterruptedIOException unknown) {
            System.err.println("not known to be done: " + unknown.getMessage());
            next = CoherencePlan.nextFirst(next);
        }
    }

    private void change(long version) throws IOException {
        String path = plan.path(file, version);
        byte[] text = plan.text(version);
        if (CoherencePlan.isFirst(version)) {
            editor.replace(path, text);
            return;
        }
        switch (plan) {
            case SAME -> editor.overwrite(path, text);
            case GROWING -> {
                if (text.length > plan.size(version - 1)) {
                    editor.overwrite(path, text);
                } else {
                    editor.replace(path, text);
                }
            }
            case REPLACED -> editor.replace(path, text);
            case RESTORED -> {
                if (plan.isRestored(version)) {
                    editor.restore(path, text);
                } else {
                    editor.replace(path, text);
                }
            }
            case NAMED -> editor.rename(plan.path(file, version - 1), path);
        }
    }

    /**
     * Pauses: often not at all, and often so long that the kernel caches the changed files again.
     */
    static void rest(Random random) {
        if (random.nextBoolean()) {
            LockSupport.parkNanos(random.nextInt(REST_NANOS_MAX));
        }
    }
}
