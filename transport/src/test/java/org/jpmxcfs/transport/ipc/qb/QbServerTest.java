package org.jpmxcfs.transport.ipc.qb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import jnr.ffi.LibraryLoader;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.Logged;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.ChunkedAnswers;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.LogOutbox;
import org.jpmxcfs.transport.ipc.MapView;
import org.jpmxcfs.transport.ipc.Messages;
import org.jpmxcfs.transport.ipc.Outboxes;
import org.jpmxcfs.transport.ipc.RecordingSequencer;
import org.jpmxcfs.transport.libc.LibC;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@NeedsRoot
@Tag("slow")
class QbServerTest {
    private static final int LARGEST_DATA = QbClient.BUFFER_BYTES - 24;
    private static final int CHUNKED = 1 << 30;
    private static final int NEXT = 65536;
    private static final int READERS = 33;
    private static final int CLONE_NEWNS = 0x20000;
    private static final long MS_REC_PRIVATE = 0x44000;

    private final String name = "jpmxcfs-test-" + ProcessHandle.current().pid();
    private final RecordingSequencer sequencer = new RecordingSequencer();
    private final LogOutbox outbox = Outboxes.withoutGaps(sequencer);
    private final MapView view = new MapView();
    private final StatusEntries status = new StatusEntries("n1", () -> 1000);
    private final IpcService service = new IpcService("n1", view, status, outbox, Authors.NONE);
    private QbServer server;

    @BeforeAll
    static void requireLibqb() {
        Prerequisites.requireLibrary(LibQb.SONAME, "libqb100");
    }

    @BeforeEach
    void start() throws IOException {
        server = QbServer.start(config(100), service).orElseThrow();
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        outbox.close();
        assertEquals(List.of(), rings());
    }

    @Test
    void shouldAnswerEveryRequest() throws IOException {
        // given
        view.with("f", "content").with("empty", "").withGuest(100, "name: x\n");
        view.with("priv/token.cfg", "t 1\n");
        try (QbClient client = QbClient.connect(name)) {
            // then
            assertData("version", 1, client.ask(1));
            assertData("members", 2, client.ask(2));
            assertData("guests", 3, client.ask(3));
            assertData("", 4, client.ask(Messages.setStatus("k", new byte[] {'v'})));
            assertData("v", 5, client.ask(Messages.getStatus("", "k")));
            assertData("content", 6, client.ask(Messages.readConfig("f")));
            assertData("", 6, client.ask(Messages.readConfig("empty")));
            assertData("", 7, client.ask(Messages.log(6, "root@pam", "tag", "text")));
            assertData("50 of ", 8, client.ask(Messages.readLog(0, "")));
            assertData("\0", 10, client.ask(10));
            assertData(
                    "{\"100\":{\"name\":\"x\"}}\n", 11, client.ask(Messages.property(0, "name")));
            assertData("", 12, client.ask(Messages.verifyToken("t 1")));
            assertData(
                    "{\"100\":{\"name\":\"x\"}}\n",
                    13,
                    client.ask(Messages.properties(100, "lock", "name")));
        }
        outbox.close();
        assertTrue(
                sequencer.submitted().get(0).toString().contains("pid=" + pid()),
                sequencer.submitted()::toString);
    }

    @Test
    void shouldAnswerEveryErrno() throws IOException {
        // given
        view.withGuest(101, "");
        try (QbClient client = QbClient.connect(name)) {
            // then
            assertError(2, client.ask(Messages.readConfig("nothing")));
            assertError(5, client.ask(Messages.property(101, "name")));
            assertError(22, client.ask(Messages.message(1, new byte[8])));
            assertError(27, client.ask(Messages.setStatus("k", new byte[32769])));
            assertError(44, client.ask(9));
            sequencer.setQuorate(false);
            QbClient.Reply full = client.ask(Messages.log(6, "u", "t", "m"));
            for (int i = 0; i < 100_000 && full.error() == 0; i++) {
                full = client.ask(Messages.log(6, "u", "t", "m"));
            }
            assertError(11, full);
            sequencer.setQuorate(true);
        }
    }

    @Test
    void shouldAnswerWhenServiceThrows() throws IOException {
        // given
        status.publishTo((key, value) -> {
            throw new IllegalStateException("made to fail");
        });
        try (QbClient client = QbClient.connect(name)) {
            // when
            QbClient.Reply reply = client.ask(Messages.setStatus("k", new byte[1]));
            // then
            assertError(5, reply);
            assertData("version", 1, client.ask(1));
        }
    }

    @Test
    void shouldAnswerMebibyteWhenClientHasRoomForIt() throws IOException {
        // given
        byte[] large = new byte[LARGEST_DATA];
        new Random(7).nextBytes(large);
        view.with("large", large).with("too large", new byte[LARGEST_DATA + 1]);
        try (QbClient client = QbClient.connect(name)) {
            for (int i = 0; i < 20; i++) {
                // when
                QbClient.Reply reply = client.ask(Messages.readConfig("large"));
                // then
                assertArrayEquals(large, reply.data());
            }
        }
    }

    @Test
    void shouldRefuseAnAnswerThatIsTooLargeAtOnceAndGoOn() throws IOException {
        // given
        view.with("too large", new byte[LARGEST_DATA + 1]);
        try (QbClient client = QbClient.connect(name)) {
            for (int i = 0; i < 20; i++) {
                // when, then: EMSGSIZE, and the connection lives
                assertError(90, client.ask(Messages.readConfig("too large")));
                assertData("version", 1, client.ask(1));
            }
        }
    }

    @Test
    void shouldSendALargeAnswerInChunksToAClientThatAcceptsThem() throws IOException {
        // given
        byte[] large = new byte[3 * QbClient.BUFFER_BYTES];
        new Random(TestSeed.get()).nextBytes(large);
        view.with("large", large);
        ByteBuffer received = ByteBuffer.allocate(large.length);

        try (QbClient client = QbClient.connect(name)) {
            // when
            received.put(chunk(client.ask(CHUNKED + 6, Messages.string("large")), 6, 2, 0));
            for (int index = 1; index <= 3; index++) {
                QbClient.Reply reply = client.ask(CHUNKED + NEXT, Messages.u32(index));
                received.put(chunk(reply, NEXT, index < 3 ? 2 : 4, index));
            }

            // then
            assertArrayEquals(large, received.array());
            assertChunkError(22, NEXT, client.ask(CHUNKED + NEXT, Messages.u32(4)));
        }
    }

    @Test
    void shouldChooseTheHeaderForEachRequestAndLeakNoEarlierAnswer() throws IOException {
        view.with("f", "x".repeat(100)).with("huge", new byte[ChunkedAnswers.ANSWER_BYTES_MAX + 1]);

        try (QbClient client = QbClient.connect(name)) {
            assertData("x".repeat(100), 6, client.ask(Messages.readConfig("f")));
            assertEquals("version", Names.ofBytes(chunk(client.ask(CHUNKED + 1), 1, 4, 0)));
            assertChunkError(44, 9, client.ask(CHUNKED + 9));
            assertChunkError(90, 6, client.ask(CHUNKED + 6, Messages.string("huge")));
            assertError(44, client.ask(NEXT, Messages.u32(1)));
            assertData("version", 1, client.ask(1));
        }
    }

    @Test
    void shouldAnswerFiftyClientsAtOnce() throws Exception {
        // given
        view.with("f", "content");
        ExecutorService threads = Executors.newFixedThreadPool(50);
        Callable<Integer> askMany =
                () -> {
                    try (QbClient client = QbClient.connect(name)) {
                        int right = 0;
                        for (int i = 0; i < 200; i++) {
                            byte[] data = client.ask(Messages.readConfig("f")).data();
                            right += Names.ofBytes(data).equals("content") ? 1 : 0;
                        }
                        return right;
                    }
                };
        // when
        List<Future<Integer>> results = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            results.add(threads.submit(askMany));
        }
        // then
        for (Future<Integer> result : results) {
            assertEquals(200, result.get());
        }
        threads.shutdown();
    }

    @Test
    void shouldAnswerOthersWhileOneReadsNoAnswers() throws IOException {
        // given
        view.with("large", new byte[LARGEST_DATA]);
        try (QbClient stopped = QbClient.connect(name);
                QbClient other = QbClient.connect(name)) {
            Polling.Look<Boolean, IOException> isDisconnected =
                    () -> {
                        // when
                        long sent = stopped.sendOnly(Messages.readConfig("large"));
                        // then
                        assertData("version", 1, other.ask(1));
                        return sent == -107;
                    };
            assertTrue(
                    Polling.await(Duration.ofMinutes(1), isDisconnected),
                    "it is disconnected when there is no room for an answer");
        }
    }

    @Test
    void shouldGoOnWhenClientsSendManyRequestsAndLeaveWithoutTheAnswers() throws IOException {
        // given
        view.with("large", new byte[LARGEST_DATA]);
        try (Logged logged = Logged.by(QbConnections.class);
                QbClient other = QbClient.connect(name)) {
            for (int requests = 1; requests <= 30; requests++) {
                // when
                try (QbClient leaving = QbClient.connect(name)) {
                    for (int i = 0; i < requests; i++) {
                        leaving.sendOnly(Messages.readConfig("large"));
                    }
                }
                // then
                assertData("version", 1, other.ask(1));
            }
            List<String> warnings = logged.warnings();
            assertEquals(warnings.stream().distinct().toList(), warnings, "none is repeated");
        }
    }

    @Test
    @LongTest(Subject.MOUNT)
    void shouldGoOnWhenSixtyClientsAreKilled() throws Exception {
        // given
        view.with("small", "x").with("large", new byte[LARGEST_DATA]);
        List<Process> processes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            processes.add(startImpatientClients(15));
        }
        for (Process process : processes) {
            BufferedReader output = process.inputReader();
            assertEquals("ready", output.readLine());
        }
        assertEquals(60, rings().size());
        // when
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        // then
        assertTrue(Polling.await(Duration.ofMinutes(10), () -> rings().isEmpty()));
        try (QbClient client = QbClient.connect(name)) {
            assertData("version", 1, client.ask(1));
        }
    }

    @Test
    void shouldRefuseOneClientMoreThanTheLimit() throws IOException {
        // given
        server.close();
        server = QbServer.start(config(2), service).orElseThrow();
        QbClient first = QbClient.connect(name);
        try (QbClient second = QbClient.connect(name)) {
            // when
            assertThrows(IOException.class, () -> QbClient.connect(name));
            // then
            assertData("version", 1, second.ask(1));
            first.close();
            assertData("version", 1, connectWhenThereIsRoom());
        }
    }

    @Test
    void shouldWarnOnceOfEachReasonToRefuseClients() throws Exception {
        // given
        server.close();
        server = QbServer.start(config(0), service).orElseThrow();
        try (Logged logged = Logged.by(QbConnections.class)) {
            // when
            for (int i = 0; i < 3; i++) {
                assertThrows(IOException.class, () -> QbClient.connect(name));
                AsUser.run(
                        1, 2, () -> assertThrows(IOException.class, () -> QbClient.connect(name)));
            }
            // then
            assertEquals(
                    List.of(
                            "IPC: client refused, 0 are connected",
                            "IPC: uid 1 gid 2 may not connect"),
                    logged.warnings());
            assertEquals(Optional.of("IPC: client refused, 0 are connected"), server.trouble());
        }
    }

    /** The calls that give one thread, and those that it starts, a /dev/shm of their own. */
    public interface Mounts {
        int unshare(int flags);

        int mount(String source, String target, String type, long flags, String options);
    }

    @Test
    void shouldReportAFullSharedMemoryUntilAClientConnectsAgain() throws Exception {
        server.close();
        FutureTask<Void> isolated = new FutureTask<>(this::connectBesideFullSharedMemory);
        new Thread(isolated).start();
        try {
            isolated.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException skipped ? skipped : failed;
        }
    }

    private Void connectBesideFullSharedMemory() throws IOException {
        // given
        Mounts libc = LibraryLoader.create(Mounts.class).load(LibC.SONAME);
        if (libc.unshare(CLONE_NEWNS) != 0) {
            Prerequisites.endForLackOf("a mount namespace");
        }
        assertEquals(0, libc.mount("none", "/", null, MS_REC_PRIVATE, null));
        assertEquals(0, libc.mount("none", "/dev/shm", "tmpfs", 0, "size=8m"));
        Path filler = Files.write(Path.of("/dev/shm/filler"), new byte[7 << 20]);
        try (Logged logged = Logged.by(QbConnections.class);
                QbServer full = QbServer.start(config(100), service).orElseThrow()) {
            // when
            assertThrows(IOException.class, () -> QbClient.connect(name));

            // then
            assertTrue(Polling.await(Duration.ofMinutes(1), () -> !logged.warnings().isEmpty()));
            assertEquals(logged.warnings(), full.trouble().stream().toList());
            assertTrue(full.trouble().orElseThrow().contains("/dev/shm"));

            // when there is room, then a client that leaves is no fault
            Files.delete(filler);
            try (QbClient staying = QbClient.connect(name)) {
                QbClient.connect(name).close();
                assertData("version", 1, staying.ask(1));
                assertEquals(Optional.empty(), full.trouble());
            }
        }
        return null;
    }

    @Test
    void shouldNotBlameSharedMemoryForAClientThatEndsWhileItConnects() throws Exception {
        // given a server that is busy until such a client has come and gone
        FutureTask<Process> ending = new FutureTask<>(this::startClientThatEnds);
        view.with("f", "content").catchesUpBy(ending);
        try (Logged logged = Logged.by(QbConnections.class);
                QbClient first = QbClient.connect(name)) {
            // when
            assertData("content", 6, first.ask(Messages.readConfig("f")));
            QbClient.connect(name).close();

            // then
            assertEquals(List.of(), logged.warnings());
        } finally {
            ending.get(0, TimeUnit.SECONDS).destroy();
        }
    }

    /** A child asks to connect, and ends. Its parent holds the socket, so libqb sees no hang-up. */
    private Process startClientThatEnds() throws IOException {
        String script =
                """
                use Socket;
                socket(my $server, AF_UNIX, SOCK_STREAM, 0) or die $!;
                setsockopt($server, SOL_SOCKET, Socket::SO_PASSCRED, 1) or die $!;
                connect($server, pack('S x a107', AF_UNIX, shift)) or die $!;
                shutdown($server, SHUT_RD);
                fork or exit !syswrite($server, pack('q3', -1, 24, 1 << 20));
                wait;
                syswrite(STDOUT, "$?\\n");
                <STDIN>;
                """;
        Process client = new ProcessBuilder("perl", "-e", script, name).start();
        assertEquals("0", client.inputReader(StandardCharsets.UTF_8).readLine());
        return client;
    }

    @Test
    void shouldRefuseMessageWhenItsSizeIsALie() throws IOException {
        for (int size :
                new int[] {0, 8, 15, 17, 4096, 1 << 21, 0x7ffffff0, -1, Integer.MIN_VALUE}) {
            byte[] message = Messages.message(1);
            ByteBuffer.wrap(message).order(ByteOrder.nativeOrder()).putInt(8, size);
            try (QbClient client = QbClient.connect(name)) {
                // when
                QbClient.Reply reply = client.ask(message);
                // then
                assertTrue(reply.error() == -22 || reply.result() < 0, () -> size + ": " + reply);
            }
            try (QbClient client = QbClient.connect(name)) {
                assertData("version", 1, client.ask(1));
            }
        }
    }

    @Test
    void shouldAnswerWhenMessagesAreRandom() throws IOException {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            byte[] body = new byte[random.nextInt(700)];
            random.nextBytes(body);
            byte[] message = Messages.message(random.nextInt(16), body);
            if (i % 3 == 0) {
                int size = random.nextInt() >>> random.nextInt(32);
                ByteBuffer.wrap(message).order(ByteOrder.nativeOrder()).putInt(8, size);
            }
            // when
            try (QbClient client = QbClient.connect(name)) {
                QbClient.Reply reply = client.ask(message);
                // then
                assertTrue(reply.result() != -110, () -> "no answer in time, seed " + seed);
            }
        }
        try (QbClient client = QbClient.connect(name)) {
            assertData("version", 1, client.ask(1));
        }
    }

    @Test
    void shouldEndWaitingClientsWhenServerRestarts() throws Exception {
        // given
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<Integer>> clients = new ArrayList<>();
        CountDownLatch connected = new CountDownLatch(4);
        for (int i = 0; i < 4; i++) {
            clients.add(threads.submit(() -> askUntilRestarted(connected)));
        }
        connected.await();
        // when
        assertTrue(Polling.await(Duration.ofMinutes(10), () -> service.answeredCount() >= 1000));
        server.close();
        server = QbServer.start(config(100), service).orElseThrow();
        // then
        for (Future<Integer> client : clients) {
            assertEquals(-107, client.get(10, TimeUnit.MINUTES));
        }
        threads.shutdown();
    }

    @Test
    void shouldSayWhoIsInTheWayWhenNameIsTaken() {
        IOException taken =
                assertThrows(IOException.class, () -> QbServer.start(config(100), service));
        assertTrue(taken.getMessage().contains("another daemon"), taken::getMessage);
    }

    /** libqb closes its socket twice then: by the second time it may be somebody else's file. */
    @Test
    void shouldCloseNoFileOfOthersWhenNameIsTaken() throws Exception {
        // given
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Integer> others =
                new FutureTask<>(() -> {
                    int count = 0;
                    for (; !isOver.get(); count++) {
                        try (FileInputStream file = new FileInputStream("/dev/zero")) {
                            assertEquals(0, file.read());
                            Thread.onSpinWait();
                            assertEquals(0, file.read());
                        }
                    }
                    return count;
                });
        new Thread(others).start();

        // when
        for (int i = 0; i < 300; i++) {
            assertThrows(IOException.class, () -> QbServer.start(config(100), service));
        }

        // then
        isOver.set(true);
        assertTrue(others.get() > 0);
    }

    @Test
    void shouldKeepServingWhenGarbageIsCollected() throws IOException {
        try (QbClient client = QbClient.connect(name)) {
            for (int i = 0; i < 5; i++) {
                System.gc();
                assertData("version", 1, client.ask(1));
                QbClient.connect(name).close();
            }
        }
    }

    @Test
    void shouldLetReadersReadOnlyAndRefuseOthers() throws Exception {
        // given
        view.with("f", "content").with("priv/f", "secret");
        // then
        for (int user : new int[] {0, READERS}) {
            AsUser.run(
                    user,
                    READERS,
                    () -> {
                        try (QbClient client = QbClient.connect(name)) {
                            assertData("content", 6, client.ask(Messages.readConfig("f")));
                            assertError(1, client.ask(Messages.readConfig("priv/f")));
                            assertError(1, client.ask(Messages.setStatus("k", new byte[1])));
                            assertError(1, client.ask(Messages.log(6, "u", "t", "m")));
                            assertChunkError(1, 4, client.ask(CHUNKED + 4, new byte[257]));
                        }
                    });
        }
        for (int[] stranger : new int[][] {{65534, 65534}, {1, 0}, {0, 1}}) {
            AsUser.run(
                    stranger[0],
                    stranger[1],
                    () -> assertThrows(IOException.class, () -> QbClient.connect(name)));
        }
    }

    private int askUntilRestarted(CountDownLatch connected) throws IOException {
        try (QbClient client = QbClient.connect(name)) {
            connected.countDown();
            while (true) {
                long result = client.ask(1).result();
                if (result < 0) {
                    return (int) result;
                }
            }
        }
    }

    private QbClient.Reply connectWhenThereIsRoom() {
        return Polling.until(Duration.ofMinutes(10), this::askUnlessFull, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<QbClient.Reply> askUnlessFull() {
        try (QbClient client = QbClient.connect(name)) {
            return Optional.of(client.ask(1));
        } catch (IOException stillFull) {
            return Optional.empty();
        }
    }

    private Process startImpatientClients(int count) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ImpatientClients.class.getName(),
                        name,
                        Integer.toString(count))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private QbConfig config(int connectionsMax) {
        return new QbConfig(name, READERS, connectionsMax);
    }

    private static List<Path> rings() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/dev/shm"))) {
            return files.filter(f -> f.getFileName().toString().startsWith("qb-" + pid() + "-"))
                    .toList();
        }
    }

    private static long pid() {
        return ProcessHandle.current().pid();
    }

    private static void assertData(String expected, int number, QbClient.Reply reply) {
        assertEquals(0, reply.error(), reply::toString);
        assertEquals(number, reply.number());
        assertEquals(expected, Names.ofBytes(reply.data()));
    }

    /** The data of a chunk, after a check of the 16 further bytes of its header. */
    private static byte[] chunk(QbClient.Reply reply, int number, int flags, int index) {
        byte[] header = new byte[16];
        ByteBuffer.wrap(header).order(ByteOrder.nativeOrder()).putInt(0, flags).putInt(8, index);
        assertEquals(number, reply.number());
        assertArrayEquals(header, Arrays.copyOf(reply.data(), header.length));
        return Arrays.copyOfRange(reply.data(), header.length, reply.data().length);
    }

    private static void assertChunkError(int errno, int number, QbClient.Reply reply) {
        assertEquals(-errno, reply.error());
        assertEquals(0, chunk(reply, number, 4, 0).length);
    }

    private static void assertError(int errno, QbClient.Reply reply) {
        assertEquals(24, reply.result());
        assertEquals(-errno, reply.error());
    }
}
