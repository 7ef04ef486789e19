package org.jpmxcfs.fuse.mount;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.mount.ops.WaitingWrites;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.StallWatch;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a mount, which receive requests in turns and answer them.
 *
 * <p>Few threads have a turn, and keep it between requests, which keeps their caches warm and wakes
 * no other thread. An overwrite on one CPU takes 28 µs this way, and 42 µs if all threads receive
 * requests. Before a thread waits for something slow, it returns its turn. Only if no turn is left,
 * another thread receives what comes meanwhile: a spare one, or a new one. So a request waits for
 * others only if {@link #COUNT_MAX} of them wait. A change on a single node is usually quick, so
 * its thread loses the turn only if the disk stalls it.
 *
 * <p>If every change waits, two threads have a turn, so that the changes of a single client wake no
 * other thread. If the binding itself waits, as libfuse does for a path, more threads have one, and
 * each returns it before it answers.
 */
public final class RequestThreads {
    private static final Logger LOG = LoggerFactory.getLogger(RequestThreads.class);

    /** How many requests can wait at once: all changes that are allowed to, and others. */
    private static final int COUNT_MAX =
            RaftSettings.REQUEST_COUNT_MAX + WaitingWrites.COUNT_MAX + 256;

    /** How many threads without a turn are kept; a burst of requests leaves more behind. */
    private static final int SPARE_MAX = 4;

    private static final int TURNS_OF_WAITING_BINDING = 4;

    /** How long a change in a cluster may take once the node stops. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Path mountPoint;
    private final int turnsMax;
    private final boolean isBindingWaiting;
    private final ThreadLocal<Worker> current = new ThreadLocal<>();
    private final CountDownLatch gone = new CountDownLatch(1); // the last thread has ended
    private volatile StallWatch<Worker> watch; // null unless it has started with a single turn
    private volatile boolean isEnded;
    private volatile boolean isMountGone;

    // Guarded by this.
    private int stackBytes;
    private Supplier<? extends Receiver> receivers;
    private final Set<Worker> workers = new HashSet<>(); // the threads that run
    private int startCount; // numbers the threads
    private int count; // with those that are about to run
    private int turns; // threads that have one
    private int spare; // threads that wait for one

    /** One of the threads. */
    private static final class Worker {
        final int id = Libc.threadId();
        volatile boolean isReceiving;
        final AtomicBoolean hasTurn = new AtomicBoolean(); // only the thread itself sets it
    }

    /** Receives and answers the requests of one thread, with buffers of its own. */
    public interface Receiver extends AutoCloseable {
        /**
         * Waits for a request, or until a signal arrives.
         *
         * @return its size; 0 if there is none after all; negative if the mount is gone
         */
        int receive();

        /** Answers the request that was just received. */
        void answer(int size);

        /** Frees the buffers. */
        @Override
        void close();
    }

    /**
     * Creates the threads.
     *
     * @param isWaiting whether every change waits for the disk or for other nodes
     */
    public RequestThreads(Path mountPoint, boolean isWaiting) {
        this(mountPoint, isWaiting ? 2 : 1, false);
    }

    private RequestThreads(Path mountPoint, int turnsMax, boolean isBindingWaiting) {
        this.mountPoint = mountPoint;
        this.turnsMax = turnsMax;
        this.isBindingWaiting = isBindingWaiting;
    }

    /** Creates threads for a binding that may wait without {@link #passTurn}. */
    public static RequestThreads ofWaitingBinding(Path mountPoint) {
        return new RequestThreads(mountPoint, TURNS_OF_WAITING_BINDING, true);
    }

    /**
     * Starts to receive requests.
     *
     * @param receivers creates the receiver of a thread, on that thread
     */
    public synchronized void start(int stackBytes, Supplier<? extends Receiver> receivers) {
        this.stackBytes = stackBytes;
        this.receivers = receivers;
        watch = turnsMax == 1 ? new StallWatch<>("fuse-watch", this::passTurn) : null;
        for (int i = 0; i < turnsMax; i++) {
            startThread();
        }
    }

    private synchronized void startThread() {
        Supplier<? extends Receiver> own = receivers;
        DaemonThreads.create("fuse-" + startCount, stackBytes, () -> run(own)).start();
        startCount++;
        count++;
    }

    private void run(Supplier<? extends Receiver> own) {
        Worker worker = new Worker();
        current.set(worker);
        synchronized (this) {
            workers.add(worker);
        }
        try (Receiver receiver = own.get()) {
            while (takeTurn(worker)) {
                worker.isReceiving = true;
                int size = receiver.receive();
                worker.isReceiving = false;
                if (size > 0) {
                    if (isBindingWaiting) {
                        passTurn();
                    }
                    receiver.answer(size);
                    endWatch(worker);
                } else if (size < 0) {
                    isMountGone = true;
                    end();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            passTurn();
            if (ended(worker) && watch != null) {
                watch.close();
            }
        }
    }

    /** Returns false if this thread is to end: enough others are spare, or no more is received. */
    private boolean takeTurn(Worker worker) throws InterruptedException {
        if (!worker.hasTurn.get()) {
            synchronized (this) {
                if (turns >= turnsMax && spare >= SPARE_MAX) {
                    return false;
                }
                spare++;
                try {
                    while (turns >= turnsMax && !isEnded) {
                        wait();
                    }
                } finally {
                    spare--;
                }
                turns++;
            }
            worker.hasTurn.set(true);
        }
        return !isEnded;
    }

    /** Returns the turn of this thread, which is about to wait for something slow. */
    public void passTurn() {
        Worker worker = current.get();
        if (worker != null) {
            endWatch(worker);
            passTurn(worker);
        }
    }

    /** This thread loses its turn if the rest of its present request stalls. */
    public void passTurnIfStalled() {
        Worker worker = current.get();
        if (watch != null && worker != null && worker.hasTurn.get()) {
            watch.begin(worker);
        }
    }

    private void endWatch(Worker worker) {
        if (watch != null) {
            watch.end(worker);
        }
    }

    private void passTurn(Worker worker) {
        if (!worker.hasTurn.compareAndSet(true, false)) {
            return;
        }
        synchronized (this) {
            turns--;
            if (turns > 0 || isEnded) {
                return;
            }
            if (spare > 0) {
                notify();
            } else if (count < COUNT_MAX) {
                startAnother();
            }
        }
    }

    private void startAnother() {
        try {
            startThread();
        } catch (OutOfMemoryError e) {
            // The system allows no more threads; the next one that has answered goes on.
            LOG.warn("{}: requests wait for {} others: {}", mountPoint, count, e.getMessage());
        }
    }

    /** Returns whether this was the last thread. */
    private synchronized boolean ended(Worker worker) {
        workers.remove(worker);
        count--;
        if (count == 0) {
            gone.countDown();
        }
        return count == 0;
    }

    /** Whether the kernel has said that no more requests come. */
    public boolean areWithoutMount() {
        return isMountGone;
    }

    /** Lets no thread receive another request. */
    private synchronized void end() {
        isEnded = true;
        notifyAll();
    }

    /**
     * Waits until all threads have ended, because the mount is gone or {@link #finish} was called.
     */
    public void awaitEnd() throws InterruptedException {
        gone.await();
    }

    /**
     * Ends the threads. What they have received is answered first, for 5 s at most; what comes
     * after that stays in the kernel.
     *
     * @return whether all have ended, so that no request is left without an answer
     */
    public boolean finish() throws InterruptedException {
        return finish(ANSWER_NANOS_MAX);
    }

    boolean finish(long nanosMax) throws InterruptedException {
        end();
        boolean isFinished = Libc.awaitEnd(gone, this::receiving, nanosMax);
        if (!isFinished) {
            LOG.warn("{}: giving up on requests without an answer after 5 s", mountPoint);
        }
        return isFinished;
    }

    private synchronized List<Integer> receiving() {
        return workers.stream()
                .filter(worker -> worker.isReceiving)
                .map(worker -> worker.id)
                .toList();
    }
}
