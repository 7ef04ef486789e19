package org.jpmxcfs.transport.raft.node;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Reads from the disk on another thread, for a caller that polls. A result is offered for one step
 * of the replica, so none stays in memory for a peer that no longer needs it. For the loop thread.
 *
 * @param <K> what identifies a read
 * @param <V> its result
 */
public final class BackgroundReads<K, V> {
    private final Executor reader;
    private final Executor loop;
    private final Runnable step;
    private final Map<K, CompletableFuture<V>> reads = new HashMap<>();

    /** Takes {@code step}, which lets the replica poll again. */
    public BackgroundReads(Executor reader, Executor loop, Runnable step) {
        this.reader = reader;
        this.loop = loop;
        this.step = step;
    }

    /** The result if it is there; otherwise the read has begun. Throws what the read has thrown. */
    public Optional<V> poll(K key, Supplier<V> read) {
        CompletableFuture<V> result = reads.get(key);
        if (result == null) {
            begin(key, read);
            return Optional.empty();
        }
        return Optional.ofNullable(result.getNow(null));
    }

    private void begin(K key, Supplier<V> read) {
        CompletableFuture<V> result = CompletableFuture.supplyAsync(read, reader);
        reads.put(key, result);
        var unused =
                result.whenCompleteAsync(
                        (value, failure) -> {
                            step.run();
                            reads.remove(key);
                        },
                        loop);
    }
}
