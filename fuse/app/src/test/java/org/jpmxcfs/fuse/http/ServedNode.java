package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.health.HealthCheck;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.http.access.Secret;
import org.jpmxcfs.fuse.http.api.ApiContext;
import org.jpmxcfs.fuse.http.page.WebServer;
import org.jpmxcfs.fuse.proxmox.check.TreeCheck;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.FreePort;
import tools.jackson.databind.JsonNode;

/** The page of a node that is not mounted, and a client of it. */
final class ServedNode implements AutoCloseable {
    /** The user anna, who has become root. */
    private static final Author ASKER = new Author(0, 4_711, 1, "jpmxcfs");

    private final StoppedNode node;
    private final OpenSecrets<Author> codes = OpenSecrets.ofCodes();
    private final HistoryService.Resident history;
    private final WebServer server;
    private final HttpClient http;
    private final SequencedFiles files;
    private volatile long delayNanos;
    private volatile String interruption = "";
    private volatile NodeStatus.Trial trial; // null unless a test sets it
    final int port;
    final List<String> logged = new CopyOnWriteArrayList<>();
    final AtomicInteger lookCount = new AtomicInteger();

    /** Whether the daemon's next answer is that only locks and the status of HA have changed. */
    final AtomicBoolean deniesLastingChange = new AtomicBoolean();

    ServedNode(Path directory) throws IOException {
        DataDirectory data = new DataDirectory(directory);
        node = StoppedNode.open(data, System.err::println);
        files = node.files();
        port = FreePort.next();
        Handlers handlers = new Handlers();
        handlers.answer(Request.Status.class, request -> status());
        handlers.answer(
                Request.CheckHealth.class,
                request -> HealthCheck.of(status(), false, files, 0, Optional.empty()));
        handlers.carryOut(Request.AddLogLine.class, request -> logged.add(request.text()));
        history =
                HistoryService.resident(
                        data,
                        () -> servedTree().appliedIndex(),
                        index -> false,
                        () -> Optional.of(status()));
        history.start();
        ApiContext served =
                new ApiContext(
                        "node1",
                        data,
                        this::servedTree,
                        (index, limit) -> servedTree().appliedIndex(),
                        index -> !deniesLastingChange.getAndSet(false),
                        new SequencedFiles(this::countedTree, node.sequencer()),
                        count -> servedTree().clusterLog().newest(count),
                        handlers,
                        new TreeCheck(node::tree, "node1")::json,
                        () -> ChangeTimes.NONE,
                        history,
                        Optional::empty);
        server = WebServer.start(new InetSocketAddress("127.0.0.1", port), null, served, codes);
        http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(10)).build();
    }

    /** Lets the server wait this long before each look at the tree, as on a busy machine. */
    void delayBy(Duration delay) {
        delayNanos = delay.toNanos();
    }

    /** From now on, the status is that of an observer that does not record. */
    void stopRecording(String reason) {
        interruption = reason;
    }

    /** From now on, the status has this trial. */
    void show(NodeStatus.Trial pending) {
        trial = pending;
    }

    /** In the history process, each look at the tree's files is a round trip to the daemon. */
    private Tree countedTree() {
        lookCount.incrementAndGet();
        return node.tree();
    }

    private Tree servedTree() {
        LockSupport.parkNanos(delayNanos);
        return node.tree();
    }

    private NodeStatus status() {
        return new NodeStatus(
                new NodeStatus.Daemon("node1", "1", "/mnt", "/data", 1, 1L, "batch", true),
                null,
                true,
                interruption,
                new NodeStatus.Tree(1, 1, 1, 0, 0, "0", ""),
                new NodeStatus.Journal(
                        1, 1, 1, 0, 0, 0, 0, 4_096L, 0L, 0L, 0L, null, 0, null, "", "", "", "", "",
                        ""),
                new NodeStatus.Database(1, 0, 0, true, 0, 0, 0, null, "", "", ""),
                NodeStatus.Ipc.NONE,
                trial,
                null,
                null,
                new NodeStatus.Server("http://127.0.0.1:" + port, ""),
                null,
                null,
                null,
                null,
                null,
                OrderStatus.alone(
                        interruption.isEmpty()
                                ? OrderStatus.Mode.LOCAL
                                : OrderStatus.Mode.OBSERVER));
    }

    SharedFiles filesBy(Author by) {
        return files.by(by);
    }

    SharedFiles files() {
        return files;
    }

    /** Gives a file another path. */
    void move(String from, String to) {
        submit(new Mutation.Rename(Location.of(from), Location.of(to)));
    }

    void submit(Mutation mutation) {
        assertTrue(node.sequencer().submit(mutation).isDone());
    }

    /** A client that has logged in by a link. */
    Client login() throws Exception {
        String code = code();
        HttpResponse<String> answer = loginWith(code);
        assertEquals(200, answer.statusCode(), answer::body);
        String cookie = answer.headers().firstValue("set-cookie").orElseThrow();
        String csrf = StatusJson.parse(answer.body()).get("csrfToken").asString();
        return new Client("cookie", cookie.substring(0, cookie.indexOf(';')), csrf);
    }

    /** A code as 'jpmxcfs web' makes them. */
    String code() {
        String code = Secret.next(new SecureRandom());
        codes.add(Secret.hash(code), ASKER);
        return code;
    }

    HttpResponse<String> loginWith(String code) throws Exception {
        return http.send(
                request("/api/v1/session")
                        .POST(BodyPublishers.ofString("{\"code\":\"" + code + "\"}"))
                        .build(),
                BodyHandlers.ofString());
    }

    /** A program with a new token. */
    Client token(String name, boolean isReadOnly) throws IOException {
        String token =
                new AccessTokens(files, InstantSource.system())
                        .add(name, isReadOnly, Optional.empty(), new SecureRandom());
        return new Client("authorization", "Bearer " + token, "");
    }

    /**
     * Sends a request without a body.
     *
     * @param headers names and values in turn
     */
    HttpResponse<String> ask(String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = request(path).method(method, BodyPublishers.noBody());
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                BodyHandlers.ofString());
    }

    /** A client without credentials. */
    Client stranger() {
        return new Client("accept", "*/*", "");
    }

    /** Sends these bytes, and returns all that comes until the server closes the connection. */
    String raw(String text) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            try {
                socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            } catch (IOException closedMeanwhile) {
                // The error answer may have arrived nevertheless.
            }
            return read(socket.getInputStream());
        }
    }

    private static String read(InputStream in) {
        StringBuilder text = new StringBuilder();
        try {
            int next = in.read();
            while (next >= 0) {
                text.append((char) next);
                next = in.read();
            }
        } catch (IOException reset) {
            // A server that closes while more comes resets the connection.
        }
        return text.toString();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(10));
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** A client of the web interface. */
    final class Client {
        final String header;
        final String value;
        private final String csrf;

        private Client(String header, String value, String csrf) {
            this.header = header;
            this.value = value;
            this.csrf = csrf;
        }

        HttpResponse<String> get(String path) throws Exception {
            return http.send(request(path).header(header, value).build(), BodyHandlers.ofString());
        }

        /** The lines of an answer without an end, as they come. */
        Stream<String> lines(String path) throws Exception {
            return http.send(request(path).header(header, value).build(), BodyHandlers.ofLines())
                    .body();
        }

        /** Asks, and returns when the first bytes of an answer that is not read have come. */
        Socket open(String path) throws IOException {
            Socket socket = new Socket("127.0.0.1", port);
            String text = "GET %s HTTP/1.1\r\nHost: x\r\n%s: %s\r\n\r\n";
            byte[] request =
                    text.formatted(path, header, value).getBytes(StandardCharsets.US_ASCII);
            socket.getOutputStream().write(request);
            BufferedReader lines =
                    new BufferedReader(
                            new InputStreamReader(
                                    socket.getInputStream(), StandardCharsets.US_ASCII));
            String line = lines.readLine();
            while (!line.equals(":")) { // the first event, which says nothing
                line = lines.readLine();
            }
            return socket;
        }

        /** The answer as JSON; there must be one. */
        JsonNode json(String path) throws Exception {
            HttpResponse<String> answer = get("/api/v1" + path);
            assertEquals(200, answer.statusCode(), answer::body);
            return StatusJson.parse(answer.body());
        }

        HttpResponse<String> send(String method, String path, String body) throws Exception {
            return http.send(
                    request(path)
                            .header(header, value)
                            .header("x-csrf-token", csrf)
                            .method(method, BodyPublishers.ofString(body))
                            .build(),
                    BodyHandlers.ofString());
        }

        /** The same as a page of another host would have it sent. */
        Client fromElsewhere() {
            return new Client(header, value, "");
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        history.close();
        node.close();
    }
}
