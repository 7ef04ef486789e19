package org.jpmxcfs.fuse.mount;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.mount.ops.WaitingSyncs;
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
 *
 * <p>The thread that became spare last gets the next turn. So a burst reuses its threads, and those
 * that a smaller load does not need stay spare until they end.
 */
public final class RequestThreads {
    private static final Logger LOG = LoggerFactory.getLogger(RequestThreads.class);

    /**
     * How many requests can wait at once: all changes and syncs that are allowed to, and others.
     */
    private static final int COUNT_MAX =
            RaftSettings.REQUEST_COUNT_MAX + WaitingWrites.COUNT_MAX + WaitingSyncs.COUNT_MAX + 256;

    /** How many spare threads are kept for ever; a burst of requests leaves more behind. */
    private static final int SPARE_MAX = 4;

    /**
     * How long the others are kept. A cluster answers many changes at once, and their clients send
     * the next ones at once. A new thread for each would cost more than the change.
     */
    private static final long SPARE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int TURNS_OF_WAITING_BINDING = 4;

    /** How long a change in a cluster may take once the node stops. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Path mountPoint;
    private final int turnsMax;
    private final boolean isBindingWaiting;
    private final long spareNanosMax;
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
    private final Deque<Worker> spare = new ArrayDeque<>(); // they wait for one; the newest first

    /** One of the threads. */
    private static final class Worker {
        final Thread thread = Thread.currentThread();
        final int id = Libc.threadId();
        volatile boolean isReceiving;
        final AtomicBoolean hasTurn = new AtomicBoolean(); // set by others only while spare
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
        this(mountPoint, isWaiting, SPARE_NANOS_MAX);
    }

    /** The same with another time after which a surplus thread ends. */
    RequestThreads(Path mountPoint, boolean isWaiting, long spareNanosMax) {
        this(mountPoint, isWaiting ? 2 : 1, false, spareNanosMax);
    }

    private RequestThreads(
            Path mountPoint, int turnsMax, boolean isBindingWaiting, long spareNanosMax) {
        this.mountPoint = mountPoint;
        this.turnsMax = turnsMax;
        this.isBindingWaiting = isBindingWaiting;
        this.spareNanosMax = spareNanosMax;
    }

    /** Creates threads for a binding that may wait without {@link #passTurn}. */
    public static RequestThreads ofWaitingBinding(Path mountPoint) {
        return ofWaitingBinding(mountPoint, SPARE_NANOS_MAX);
    }

    static RequestThreads ofWaitingBinding(Path mountPoint, long spareNanosMax) {
        return new RequestThreads(mountPoint, TURNS_OF_WAITING_BINDING, true, spareNanosMax);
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
        try (Receiver receiver = own.get()) {
            synchronized (this) {
                workers.add(worker);
            }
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
        } finally {
            passTurn();
            if (ended(worker) && watch != null) {
                watch.close();
            }
        }
    }

    /** Returns false if this thread is to end: enough others are spare, or no more is received. */
    private boolean takeTurn(Worker worker) {
        return (worker.hasTurn.get() || takeTurnOrBeSpare(worker) || awaitTurn(worker)) && !isEnded;
    }

    /** Returns whether a turn was free. */
    private synchronized boolean takeTurnOrBeSpare(Worker worker) {
        if (turns >= turnsMax) {
            spare.addFirst(worker);
            return false;
        }
        turns++;
        worker.hasTurn.set(true);
        return true;
    }

    /** Waits as a spare thread. Returns false if this thread is to end. */
    private boolean awaitTurn(Worker worker) {
        long startNanos = System.nanoTime();
        while (!worker.hasTurn.get() && !isEnded) {
            Thread.interrupted(); // or parking would return at once; only end() ends these threads
            long restNanos = spareNanosMax - (System.nanoTime() - startNanos);
            if (restNanos > 0) {
                LockSupport.parkNanos(this, restNanos);
            } else if (removeIfSurplus(worker)) {
                return false;
            } else {
                LockSupport.park(this);
            }
        }
        return !isEnded;
    }

    /** Returns false if the thread is among those that are kept, or has just got a turn. */
    private synchronized boolean removeIfSurplus(Worker worker) {
        return spare.size() > SPARE_MAX && spare.removeLastOccurrence(worker);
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
        Worker next = worker.hasTurn.compareAndSet(true, false) ? returnTurn() : null;
        if (next != null) {
            LockSupport.unpark(next.thread); // outside the monitor, which that thread soon needs
        }
    }

    /** Returns the spare thread that has got the turn, or null. */
    private synchronized Worker returnTurn() {
        turns--;
        if (turns > 0 || isEnded) {
            return null;
        }
        Worker next = spare.pollFirst();
        if (next != null) {
            turns++;
            next.hasTurn.set(true);
        } else if (count == workers.size() && count < COUNT_MAX) {
            // Otherwise a thread is about to run, which can take long on a busy machine.
            startAnother();
        }
        return next;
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
        spare.forEach(worker -> LockSupport.unpark(worker.thread));
        spare.clear();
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
