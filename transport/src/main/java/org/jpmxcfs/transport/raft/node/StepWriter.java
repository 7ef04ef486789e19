package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jpmxcfs.transport.raft.core.Step;

/**
 * Carries out the writes of one replica in order, while its loop continues. Steps that arrive
 * during a write share the next one. For the loop thread.
 */
final class StepWriter {
    private final ReplicaStorage storage;
    private final Executor loop;
    private final Consumer<List<Step>> written;
    private final Consumer<Throwable> failed;
    private final Runnable writeWaiting = this::writeWaiting;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private List<Step> waiting = new ArrayList<>();
    private long committedIndex; // to be saved after them; 0 for none
    private boolean isBusy; // a write is scheduled or runs
    private boolean isEnding;

    /**
     * A writer without work.
     *
     * @param failed gets the first failure, after which nothing is written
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
