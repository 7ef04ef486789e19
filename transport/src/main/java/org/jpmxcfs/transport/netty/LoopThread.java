package org.jpmxcfs.transport.netty;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The thread that owns a node's links and its replica, so that no message passes between threads.
 * While it waits for the disk, a {@linkplain StandInLoop stand-in} takes its place.
 */
public final class LoopThread implements AutoCloseable {
    private static final long STOP_MILLIS_MAX = 2_000;

    private final EventLoopGroup group;
    private final EventLoop loop;

    public LoopThread(String name) {
        ThreadFactory threads =
                task -> {
                    Thread thread = new FastThreadLocalThread(task, name);
                    thread.setDaemon(true);
                    return thread;
                };
        group =
                new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory()) {
                    @Override
                    protected IoEventLoop newChild(
                            Executor executor, IoHandlerFactory handler, Object... arguments) {
                        return new StandInLoop(this, executor, handler, name);
                    }
                };
        loop = group.next();
        // Without any task to come, Netty's loops wake once a second.
        loop.scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.DAYS);
    }

    /** Runs tasks on the thread, one after the other, in the order in which they come due. */
    public ScheduledExecutorService executor() {
        return loop;
    }

    /** Ends the thread; returns within two seconds. Later tasks are refused. */
    @Override
    public void close() {
        group.shutdownGracefully(0, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
        if (!loop.inEventLoop()) {
            group.terminationFuture().awaitUninterruptibly(STOP_MILLIS_MAX);
        }
    }

    EventLoop eventLoop() {
        return loop;
    }
}
