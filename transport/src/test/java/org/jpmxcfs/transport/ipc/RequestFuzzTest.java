package org.jpmxcfs.transport.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.Client.Access;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed is taken from the property {@code seed}, so that a failure can be run again. */
class RequestFuzzTest {
    private static final int ROUNDS = 200_000;
    private static final Client ROOT = new Client(0, 1, Access.READ_WRITE);

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);

    private final LogOutbox outbox = Outboxes.withoutGaps(new RecordingSequencer());
    private final IpcService service =
            new IpcService(
                    "n1",
                    new MapView().withGuest(100, "name: x\n").with("priv/token.cfg", "t\n"),
                    new StatusEntries("n1", () -> 0),
                    outbox,
                    Authors.NONE);

    @AfterEach
    void stop() {
        outbox.close();
    }

    @Test
    @Tag("slow")
    void shouldAnswerWhenBytesAreRandom() {
        Client[] clients = {ROOT, new Client(0, 2, Access.READ_ONLY)};
        for (int i = 0; i < ROUNDS; i++) {
            IpcResponse answer = service.answer(clients[i % 2], messageWithoutLog());
            assertNotNull(answer.data(), () -> "seed " + seed);
        }
    }

    @Test
    @Tag("slow")
    void shouldGiveAnswerOrErrnoWhenGoodMessagesAreBent() {
        List<byte[]> good =
                List.of(
                        Messages.message(1),
                        Messages.setStatus("key", new byte[] {1, 2, 3}),
                        Messages.getStatus("n1", "key"),
                        Messages.readConfig("priv/x"),
                        Messages.log(6, "root@pam", "tag", "text"),
                        Messages.readLog(5, "root@pam"),
                        Messages.property(100, "name"),
                        Messages.verifyToken("a b"),
                        Messages.properties(100, "name", "lock"));
        int requests = 0;
        for (int i = 0; i < ROUNDS; i++) {
            IpcResponse answer = service.answer(ROOT, bent(good.get(i % good.size())));
            assertNotNull(answer.data(), () -> "seed " + seed);
            requests += answer.errno() == IpcErrno.EINVAL ? 0 : 1;
        }
        int decoded = requests;
        assertTrue(decoded > ROUNDS / 100, () -> decoded + " were requests, seed " + seed);
    }

    @Test
    void shouldRefuseWhenHeaderLiesAboutSize() {
        for (int size : new int[] {0, 15, 17, -1, Integer.MIN_VALUE, 0x7ffffff0}) {
            byte[] message = Messages.message(1);
            ByteBuffer.wrap(message).order(ByteOrder.nativeOrder()).putInt(8, size);
            assertEquals(IpcErrno.EINVAL, service.answer(ROOT, message).errno());
        }
        assertEquals(IpcErrno.EINVAL, service.answer(ROOT, new byte[15]).errno());
    }

    private byte[] messageWithoutLog() {
        byte[] body = new byte[random.nextInt(600)];
        random.nextBytes(body);
        int number = random.nextInt(16);
        return Messages.message(number == 7 ? 4 : number, body);
    }

    private byte[] bent(byte[] good) {
        byte[] message = good.clone();
        for (int flips = random.nextInt(4); flips > 0; flips--) {
            message[random.nextInt(message.length)] = (byte) random.nextInt(256);
        }
        if (random.nextInt(4) == 0) {
            message = Arrays.copyOf(message, random.nextInt(message.length + 20));
            if (message.length >= 16 && random.nextBoolean()) {
                ByteBuffer.wrap(message).order(ByteOrder.nativeOrder()).putInt(8, message.length);
            }
        }
        return message;
    }
}
