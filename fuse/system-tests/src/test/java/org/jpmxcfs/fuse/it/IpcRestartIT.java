package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.transport.ipc.Messages;
import org.jpmxcfs.transport.ipc.qb.QbClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What local clients find after their node was stopped or killed. */
class IpcRestartIT {
    private static final int WAITING_CLIENTS = 4;
    private static final long ENOTCONN = -107;

    /** Has an abstract name of the length that libqb gives its own. */
    private static final String HOLD =
            "import signal, socket, sys\n"
                    + "s = socket.socket(socket.AF_UNIX)\n"
                    + "s.bind(b'\\0' + sys.argv[1].encode().ljust(107, b'\\0'))\n"
                    + "print('bound', flush=True)\n"
                    + "signal.pause()\n";

    @AutoClose private ServingNode serving;
    private Daemon node;

    @BeforeEach
    void start() throws IOException {
        serving = ServingNode.of(IpcRestartIT.class);
        node = serving.daemon();
    }

    @Test
    void shouldKeepTheClusterLogAndLeaveNoClientOrSharedMemoryAfterAStopAndAKill()
            throws Exception {
        log("first");
        ExecutorService waiting = Executors.newFixedThreadPool(WAITING_CLIENTS);
        List<Future<Long>> ends = new ArrayList<>();
        for (int i = 0; i < WAITING_CLIENTS; i++) {
            QbClient client = ServingNode.connect();
            ends.add(waiting.submit(() -> askUntilItEnds(client)));
        }
        node.umount();
        for (Future<Long> end : ends) {
            assertEquals(ENOTCONN, end.get(180, TimeUnit.SECONDS));
        }
        waiting.shutdown();
        serving.start();
        log("second \u00e4"); // a byte that is not UTF-8 by itself
        long pid = node.process().pid();
        ServingNode.connect(); // and never closed
        node.kill();
        CommandRun.of("umount", "--lazy", node.mount().toString()).requireSuccess();
        serving.start();
        try (QbClient client = ServingNode.connect()) {
            JsonNode lines =
                    IpcIT.json(IpcIT.done(client.ask(Messages.readLog(10, "root@pam"))))
                            .get("data");
            assertEquals(2, lines.size(), lines::toString);
            assertEquals("second ?", lines.get(0).get("msg").asString());
            assertEquals("first", lines.get(1).get("msg").asString());
            assertEquals(ProcessHandle.current().pid(), lines.get(1).get("pid").asLong());
            JsonNode all = IpcIT.json(Files.readAllBytes(node.mount(".clusterlog"))).get("data");
            assertEquals(2 + 3, all.size(), all::toString); // three starts
        }
        try (var rings = Files.newDirectoryStream(Path.of("/dev/shm"), "qb-" + pid + "-*")) {
            assertFalse(rings.iterator().hasNext());
        }
    }

    @Test
    void shouldServeClientsBeforeTheMountAppears() throws Exception {
        // given: the name of the service cannot be taken yet
        node.umount();
        Process gate =
                new ProcessBuilder("python3", "-c", HOLD, ServingNode.SERVICE + ".starting")
                        .start();
        try {
            gate.inputReader().readLine();
            node.launchInForeground("--ipc-service", ServingNode.SERVICE);
            String thread = "grep -q ^ipc- /proc/" + node.process().pid() + "/task/*/comm";
            Until.holds("it tries to", () -> CommandRun.of("sh", "-c", thread).status() == 0);

            // when
            long enough = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            Until.holds("time to mount", () -> node.isMounted() || System.nanoTime() > enough);

            // then
            assertFalse(node.isMounted());
        } finally {
            gate.destroyForcibly().waitFor();
        }
        Until.holds("mounted", node::isMounted);
        ServingNode.connect().close();
    }

    /** What the library says of a request that gets no answer any more. */
    private static long askUntilItEnds(QbClient client) {
        try (client) {
            QbClient.Reply reply = client.ask(1);
            long deadline = System.nanoTime() + CommandRun.LIMIT.toNanos();
            while (reply.error() == 0 && reply.result() > 0) {
                assertTrue(System.nanoTime() - deadline < 0, "requests are still answered");
                reply = client.ask(1);
            }
            return reply.result();
        }
    }

    private static void log(String text) throws IOException {
        try (QbClient client = ServingNode.connect()) {
            IpcIT.done(client.ask(Messages.log(6, "root@pam", "test", text)));
        }
    }
}
