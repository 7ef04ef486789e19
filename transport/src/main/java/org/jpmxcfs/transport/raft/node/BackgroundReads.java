package org.jpmxcfs.transport.raft.node;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs disk reads on another thread for the replica, which polls for their results and must never
 * block.
 *
 * <p>The first poll of a key starts the read, and at most one read runs for each key. When the read
 * has finished, the replica takes a step, in which it can poll the result. The result is discarded
 * after that step, so that none stays in memory for a peer that no longer needs it.
 *
 * <p>Only the loop thread uses this class. The reads themselves run on the {@code reader} executor.
 *
 * @param <K> what identifies a read
 * @param <V> its result
 */
public final class BackgroundReads<K, V> {
    private final Executor reader;
    private final Executor loop;
    private final Runnable step;

    /** The reads that are running, or whose step has not been taken yet. */
    private final Map<K, CompletableFuture<V>> reads = new HashMap<>();

    /** Takes {@code step}, which lets the replica poll again. */
    public BackgroundReads(Executor reader, Executor loop, Runnable step) {
        this.reader = reader;
        this.loop = loop;
        this.step = step;
    }

    /**
     * Returns the result if the read has finished. Otherwise it starts the read if necessary, and
     * returns empty. A failure of the read is thrown as the cause of a {@code CompletionException}.
     */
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
        var _ =
                result.whenCompleteAsync(
                        (_, _) -> {
                            step.run();
                            reads.remove(key);
                        },
                        loop);
    }
}
