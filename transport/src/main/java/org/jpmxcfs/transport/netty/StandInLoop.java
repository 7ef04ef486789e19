package org.jpmxcfs.transport.netty;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.util.StallWatch;
import org.jpmxcfs.transport.raft.node.BlockingLoop;

/**
 * An event loop whose thread does blocking work itself, while a stand-in runs the loop if that work
 * stalls. An append usually takes microseconds, so passing each to another thread and back would
 * cost more than the append.
 *
 * <p>At most one of the two threads owns the loop at a time, and it changes hands only between two
 * tasks. So channels and tasks see one thread, as Netty requires.
 */
final class StandInLoop extends SingleThreadIoEventLoop implements BlockingLoop {
    /** Tasks run for at most this time before the sockets are served again. */
    private static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final StallWatch<Runnable> watch;
    private final Semaphore handedBack = new Semaphore(0);
    private volatile Thread owner; // null before the start, and at the beginning of a stall
    private boolean hasStandIn; // for the owner
    private boolean isWorkDone; // likewise

    StandInLoop(IoEventLoopGroup group, Executor threads, IoHandlerFactory handler, String name) {
        super(group, threads, handler);
        watch = new StallWatch<>(name + "-relief", work -> standIn());
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread.equals(owner);
    }

    @Override
    protected void run() {
        owner = Thread.currentThread();
        try (watch) {
            super.run();
        }
    }

    @Override
    public void runBlocking(Runnable work, Runnable done) {
        if (hasStandIn) { // both threads may wait then
            work.run();
        } else {
            runWatched(work);
        }
        done.run();
    }

    private void runWatched(Runnable work) {
        owner = null;
        watch.begin(work);
        try {
            work.run();
        } finally {
            if (!watch.end(work)) {
                execute(() -> isWorkDone = true);
                handedBack.acquireUninterruptibly();
            }
            owner = Thread.currentThread();
        }
    }

    private void standIn() {
        owner = Thread.currentThread();
        hasStandIn = true;
        try {
            while (!isWorkDone) {
                runIo();
                runAllTasks(TASKS_NANOS);
            }
        } finally {
            isWorkDone = false;
            hasStandIn = false;
            owner = null;
            handedBack.release();
        }
    }
}
