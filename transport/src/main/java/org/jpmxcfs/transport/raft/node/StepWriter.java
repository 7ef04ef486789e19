package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jpmxcfs.transport.raft.core.Step;

/**
 * Carries out the writes of one replica while its loop continues to run.
 *
 * <p>Steps are written in the order in which they were added, and at most one batch is being
 * written at a time. Steps that arrive during a write form the next batch. A step is reported as
 * written only after its whole batch has been stored without any exception. After a failure, the
 * waiting steps are not written, and the owner must add no more.
 *
 * <p>Only the loop thread calls this class, and the callbacks run on it. The write itself runs
 * through {@link BlockingLoop}, possibly at the same time as other tasks of the loop, so it touches
 * only its own {@link Batch} and the storage.
 */
final class StepWriter {
    private final ReplicaStorage storage;
    private final Executor loop;
    private final Consumer<List<Step>> written;
    private final Consumer<Throwable> failed;
    private final Runnable writeWaiting = this::writeWaiting;

    /** Completes when {@link #end} has been called and no write is scheduled or running. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The steps for the next batch. */
    private List<Step> waiting = new ArrayList<>();

    /** The committed index to save after the waiting steps; 0 for none. */
    private long committedIndex;

    private boolean isBusy; // a write is scheduled or running
    private boolean isEnding;

    /**
     * A writer without work.
     *
     * @param failed receives the exception of a write that has failed
     */
    StepWriter(
            ReplicaStorage storage,
            Executor loop,
            Consumer<List<Step>> written,
            Consumer<Throwable> failed) {
        this.storage = storage;
        this.loop = loop;
        this.written = written;
        this.failed = failed;
    }

    void add(Step step) {
        waiting.add(step);
        schedule();
    }

    /** Saves the committed index after the entries of all steps so far. */
    void saveCommitted(long index) {
        committedIndex = index;
        schedule();
    }

    /**
     * Drops the steps that have not begun, since nothing was promised for them. The result
     * completes when the write that is under way has ended.
     */
    CompletableFuture<Void> end() {
        isEnding = true;
        if (!waiting.isEmpty()) {
            waiting.clear();
            committedIndex = 0; // it may cover their entries, or entries that they would replace
        }
        if (!isBusy) {
            ended.complete(null);
        }
        return ended;
    }

    private void schedule() {
        if (!isBusy) {
            isBusy = true;
            loop.execute(writeWaiting);
        }
    }

    private void writeWaiting() {
        Batch batch = new Batch(waiting, committedIndex);
        waiting = new ArrayList<>();
        committedIndex = 0;
        storage.runBlocking(batch::write, batch::finish);
    }

    private final class Batch {
        private final List<Step> steps;
        private final long savedIndex;
        private Throwable failure; // null if there is none

        Batch(List<Step> steps, long savedIndex) {
            this.steps = steps;
            this.savedIndex = savedIndex;
        }

        void write() {
            try {
                for (Step step : steps) {
                    step.write(storage);
                }
                storage.flush(savedIndex);
            } catch (IOException | RuntimeException | Error e) {
                storage.discardUnwritten();
                failure = e;
            }
        }

        void finish() {
            isBusy = false;
            if (failure != null) {
                failed.accept(failure);
            } else {
                if (!waiting.isEmpty() || committedIndex != 0) {
                    schedule();
                }
                if (!steps.isEmpty()) {
                    written.accept(steps);
                }
            }
            if (isEnding && !isBusy) {
                ended.complete(null);
            }
        }
    }
}
