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
 * A Netty event loop whose <em>primary</em> thread does blocking work itself. If that work stalls,
 * a second thread, the <em>stand-in</em>, takes over the loop. An append usually takes
 * microseconds, so handing each one to another thread and back would cost more than the append.
 *
 * <p>The primary thread gives up its ownership before the work. If the {@link StallWatch} reports
 * the work as stalled, the stand-in becomes the owner, and serves sockets and tasks until the work
 * has ended. The primary thread then waits until the stand-in has handed the loop back.
 *
 * <p>At most one of the two threads owns the loop at a time, and ownership changes only between two
 * tasks, or at the blocking call that ends a task. Channels and tasks therefore never run
 * concurrently, as Netty requires. Wherever other classes speak of the <em>loop thread</em>, they
 * mean the current owner.
 */
final class StandInLoop extends SingleThreadIoEventLoop implements BlockingLoop {
    /** Tasks run for at most this time before the sockets are served again. */
    private static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final StallWatch<Runnable> watch;

    /** Released by the stand-in when it has stopped running the loop. */
    private final Semaphore handedBack = new Semaphore(0);

    /**
     * The thread that may run the loop. It is null before the start, during blocking work until the
     * stand-in takes over, and while the loop is handed back.
     */
    private volatile Thread owner;

    /** Whether the stand-in is running the loop. Only the owner uses this field. */
    private boolean hasStandIn;

    /** Tells the stand-in that the stalled work has ended. Only the owner uses this field. */
    private boolean isWorkDone;

    StandInLoop(IoEventLoopGroup group, Executor threads, IoHandlerFactory handler, String name) {
        super(group, threads, handler);
        watch = new StallWatch<>(name + "-relief", _ -> standIn());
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
        if (hasStandIn) { // there is no third thread, so a stall here blocks the loop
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
