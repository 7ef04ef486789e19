package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.raft.node.BlockingLoop;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StandInLoopTest {
    private final LoopThread thread = new LoopThread("loop");
    private final EventLoop loop = thread.eventLoop();

    @AfterEach
    void stop() {
        thread.close();
    }

    @Test
    void shouldServeSocketsAndTimersWhileWorkStalls() throws Exception {
        // given
        Channel server =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(new Echo())
                        .bind(InetAddress.getLoopbackAddress(), 0)
                        .sync()
                        .channel();
        int port = ((InetSocketAddress) server.localAddress()).getPort();
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            for (int stall = 0; stall < 3; stall++) {
                // when
                CompletableFuture<Void> disk = new CompletableFuture<>();
                CompletableFuture<Boolean> done = block(disk);

                // then
                client.getOutputStream().write(stall);
                assertEquals(stall, client.getInputStream().read());
                assertTrue(loop.schedule(() -> loop.inEventLoop(), 1, TimeUnit.MILLISECONDS).get());
                assertFalse(done.isDone());
                disk.complete(null);
                assertTrue(done.get(), "the work's end is a task of the loop");
            }
        }
    }

    @Test
    void shouldDoTheWorkOnItsOwnThreadWhichIsNotTheLoopMeanwhile() throws Exception {
        Thread own = loop.submit(Thread::currentThread).get();
        CompletableFuture<Thread> worker = new CompletableFuture<>();
        CompletableFuture<Boolean> isLoop = new CompletableFuture<>();

        Runnable work =
                () -> {
                    worker.complete(Thread.currentThread());
                    isLoop.complete(loop.inEventLoop());
                };
        loop.execute(() -> ((BlockingLoop) loop).runBlocking(work, () -> {}));

        assertEquals(own, worker.get());
        assertFalse(isLoop.get());
    }

    @Test
    void shouldTakeTheLoopBackOnlyAfterTheTaskOfTheStandIn() throws Exception {
        // given a task that the stand-in runs
        Thread own = loop.submit(Thread::currentThread).get();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CompletableFuture<Boolean> done = block(disk);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Future<Boolean> task =
                loop.submit(() -> {
                    begun.complete(null);
                    released.join();
                    return loop.inEventLoop();
                });
        begun.join();

        // when the work ends during that task
        disk.complete(null);
        Polling.await(Duration.ofMinutes(1), () -> done.isDone() || waitsForTheLoop(own));
        boolean wasDoneBesideTheTask = done.isDone();
        released.complete(null);

        // then
        assertFalse(wasDoneBesideTheTask, "two threads were in the loop");
        assertTrue(task.get(), "the stand-in has lost the loop during its task");
        assertTrue(done.get());
    }

    private static boolean waitsForTheLoop(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Semaphore.class.getName()));
    }

    /** Returns once the work waits. The result says whether its end ran in the loop. */
    private CompletableFuture<Boolean> block(CompletableFuture<Void> disk) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Runnable work =
                () -> {
                    begun.complete(null);
                    disk.join();
                };
        loop.execute(() ->
                ((BlockingLoop) loop).runBlocking(work, () -> done.complete(loop.inEventLoop())));
        begun.join();
        return done;
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            var _ = context.writeAndFlush(bytes);
        }
    }
}
