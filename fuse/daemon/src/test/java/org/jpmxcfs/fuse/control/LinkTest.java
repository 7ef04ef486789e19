package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkTest {
    private final Handlers daemonHandlers = new Handlers();
    private final Handlers childHandlers = new Handlers();
    private Pipe toChild;
    private Pipe toDaemon;
    private Link daemon;
    private Link child;

    @BeforeEach
    void connect() throws IOException {
        toChild = Pipe.open();
        toDaemon = Pipe.open();
        daemon = link("the child", toDaemon, toChild, daemonHandlers);
        child = link("the daemon", toChild, toDaemon, childHandlers);
        DaemonThreads.create("daemon", daemon::receive).start();
    }

    private static Link link(String peer, Pipe in, Pipe out, Handlers handlers) {
        OutputStream sent = Channels.newOutputStream(out.sink());
        return new Link(peer, Channels.newInputStream(in.source()), sent, handlers);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Pipe pipe : List.of(toChild, toDaemon)) {
            pipe.sink().close();
            pipe.source().close();
        }
    }

    @Test
    void shouldLetAHandlerAskThePeerThatWaitsForIt() throws IOException {
        ChangeTimes times =
                new ChangeTimes(List.of(0.5, Double.POSITIVE_INFINITY), List.of(1L, 2L));
        daemonHandlers.answer(LinkRequests.ReadChangeTimes.class, _ -> times);
        childHandlers.answer(LinkRequests.ReadChangeTimes.class, child::ask);
        DaemonThreads.create("child", child::receive).start();

        assertEquals(times, daemon.ask(new LinkRequests.ReadChangeTimes()));
    }

    @Test
    void shouldRefuseAReplyThatIsTooLargeAndGoOn() throws IOException {
        childHandlers.answer(
                LinkRequests.Check.class,
                _ -> new LinkRequests.Checked(1, "x".repeat(9 << 20), 0, null));
        childHandlers.carryOut(LinkRequests.Stop.class, _ -> {});
        DaemonThreads.create("child", child::receive).start();

        CompletableFuture<LinkRequests.Checked> large = daemon.askLater(new LinkRequests.Check(0));

        Throwable refusal = assertThrows(ExecutionException.class, large::get).getCause();
        assertTrue(refusal instanceof RefusedException, refusal::toString);
        assertEquals(
                new Request.Done(),
                daemon.askLater(new LinkRequests.Stop()).orTimeout(10, TimeUnit.MINUTES).join());
    }

    @Test
    void shouldNotBlockOnAPeerThatDoesNotRead() {
        byte[] moreThanAPipeHolds = new byte[1 << 20];

        for (int i = 0; i < 40; i++) {
            assertThrows(
                    SocketTimeoutException.class,
                    () -> daemon.relay(moreThanAPipeHolds, Duration.ZERO));
        }
    }

    @Test
    void shouldAnswerARequestWithoutTimeLimitThatFoundTheQueueFull() throws Exception {
        childHandlers.carryOut(LinkRequests.Stop.class, _ -> {});
        for (int size = 1 << 20; size > 0; size /= 2) {
            byte[] filler = new byte[size];
            for (int i = 0; i < (size == 1 << 20 ? 17 : 2); i++) {
                assertThrows(
                        SocketTimeoutException.class, () -> daemon.relay(filler, Duration.ZERO));
            }
        }

        CompletableFuture<Request.Done> pending = daemon.askLater(new LinkRequests.Stop());
        DaemonThreads.create("child", child::receive).start();

        // The child may refuse it as one of too many.
        assertTrue(pending.handle((_, _) -> true).get(1, TimeUnit.MINUTES));
    }

    @Test
    void shouldFailAllRequestsOnceThePeerAnnouncesAHugeMessage() throws IOException {
        CompletableFuture<LinkRequests.Checked> pending =
                daemon.askLater(new LinkRequests.Check(0));

        toDaemon.sink().write(ByteBuffer.allocate(12).putLong(-1).putInt(1 << 30).flip());

        assertThrows(ExecutionException.class, pending::get);
        UserException later =
                assertThrows(UserException.class, () -> daemon.ask(new LinkRequests.Check(0)));
        assertEquals("the child has ended", later.getMessage());
    }
}
