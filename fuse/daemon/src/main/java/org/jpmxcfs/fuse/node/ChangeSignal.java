package org.jpmxcfs.fuse.node;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.TreeListener;

/** Lets threads wait for the next change of the tree. The writer never blocks on it. */
final class ChangeSignal implements TreeListener {
    /** Listeners learn of a change just before its entry counts as applied. */
    private static final Duration APPLIED_WITHIN = Duration.ofSeconds(1);

    private final LongSupplier appliedIndex;
    private final AtomicReference<CompletableFuture<Boolean>> next = new AtomicReference<>();

    ChangeSignal(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    /** Waits until a change after an entry is applied, or time is up; returns the applied index. */
    long awaitAfter(long index, Duration limit) {
        if (limit.isZero()) {
            return appliedIndex.getAsLong();
        }
        CompletableFuture<Boolean> changed =
                next.updateAndGet(shared -> shared == null ? new CompletableFuture<>() : shared);
        try {
            if (appliedIndex.getAsLong() <= index) {
                changed.get(limit.toNanos(), TimeUnit.NANOSECONDS);
                Polling.await(APPLIED_WITHIN, () -> appliedIndex.getAsLong() > index);
            }
        } catch (TimeoutException | ExecutionException unchanged) {
            // The caller sees that from the index.
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        return appliedIndex.getAsLong();
    }

    @Override
    public void changed(Attributes node) {
        replaced();
    }

    @Override
    public void named(Attributes node) {
        replaced();
    }

    @Override
    public void unnamed(Attributes node) {
        replaced();
    }

    @Override
    public void replaced() {
        CompletableFuture<Boolean> waiting = next.get() == null ? null : next.getAndSet(null);
        if (waiting != null) {
            waiting.complete(true);
        }
    }
}
