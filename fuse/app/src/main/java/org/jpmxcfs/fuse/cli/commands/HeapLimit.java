package org.jpmxcfs.fuse.cli.commands;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Keeps the heap of a daemon close to the size of its live objects. The serial collector collects
 * the whole heap only when it has reached {@code -Xmx}, and no option changes that, so a daemon
 * would keep hundreds of MiB of garbage.
 */
public final class HeapLimit {
    /** Size of the young generation, as the launcher sets it. */
    private static final long NEW_BYTES = 16 << 20;

    private static final int STACK_BYTES = 1 << 18;

    private final LongSupplier usedBytes;
    private final Runnable collection;
    private long usedBytesMax = 2 * NEW_BYTES; // not while it starts

    /** A limit for a heap with this used size, garbage included, and what collects all of it. */
    HeapLimit(LongSupplier usedBytes, Runnable collection) {
        this.usedBytes = usedBytes;
        this.collection = collection;
    }

    /** Starts the monitor; its thread sleeps between collections. */
    public static void begin() {
        Runtime java = Runtime.getRuntime();
        HeapLimit limit = new HeapLimit(() -> java.totalMemory() - java.freeMemory(), System::gc);
        DaemonThreads.create("heap", STACK_BYTES, limit::run).start();
    }

    /** Called after a young collection: collects the whole heap if it has grown by a quarter. */
    void collected() {
        if (usedBytes.getAsLong() > usedBytesMax) {
            collection.run();
            usedBytesMax = usedBytes.getAsLong() / 4 * 5 + NEW_BYTES;
        }
    }

    private void run() {
        ReferenceQueue<Object> gone = new ReferenceQueue<>();
        try {
            while (true) {
                // Nothing refers to this object, so the next collection enqueues its reference.
                Reference<Object> sign = new WeakReference<>(new Object(), gone);
                gone.remove();
                Reference.reachabilityFence(sign);
                collected();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
