package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.transport.FreePort;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Metrics and health of a mounted node, as a monitoring system sees them. */
class MetricsIT {
    private static final int CONNECTIONS_MAX = 32;

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(60)).build();
    private int port;
    @AutoClose private Daemon node;

    private void start() throws IOException {
        node = Daemon.of(MetricsIT.class);
        port = FreePort.next();
        node.start("--no-ipc", "--flush-delay=200ms", "--metrics", String.valueOf(port));
    }

    /** One node, since each start takes a second. */
    @Test
    void shouldShowItsMetricsAndItsHealthAndShareNoPort() throws Exception {
        start();
        countWhatHappensOnTheMount();
        speakOpenMetricsWhereThatIsAskedFor();
        haveTheMetricsThatAnExampleNames("alerts.yml");
        haveTheMetricsThatAnExampleNames("dashboard.json");
        tellItsHealth();
        surviveWhatIsNoRequest();
        leaveItsPortToANodeThatServesTheMountMeanwhile();
    }

    private void countWhatHappensOnTheMount() throws Exception {
        // when
        Files.createDirectory(node.mount("d"));
        for (int i = 0; i < 5; i++) {
            Files.write(node.mount("d", "f"), new byte[10]);
        }
        assertThrows(
                FileSystemException.class, () -> Files.createDirectory(node.mount("d", "f", "x")));
        Until.holds("flushed", () -> value("jpmxcfs_flush_seconds_count") >= 1);

        // then
        assertEquals(1, value("jpmxcfs_mutations_total{kind=\"create\",outcome=\"done\"}"));
        assertEquals(5, value("jpmxcfs_mutations_total{kind=\"write\",outcome=\"done\"}"));
        assertEquals(1, value("jpmxcfs_mutations_total{kind=\"make_directory\",outcome=\"done\"}"));
        assertTrue(value("jpmxcfs_submit_seconds_count") >= 7);
        assertEquals(10 + Files.size(node.mount("cluster-id")), value("jpmxcfs_tree_bytes"));
        assertTrue(value("jpmxcfs_journal_bytes") > 0);
        assertTrue(value("jpmxcfs_journal_written_bytes_total") > 0);
        assertTrue(value("jpmxcfs_database_written_bytes_total") > 0);
        double ageSeconds = value("jpmxcfs_journal_age_seconds");
        assertTrue(ageSeconds >= 0 && ageSeconds < 600, "age " + ageSeconds);
        assertEquals(1, value("jpmxcfs_quorate"));
        assertEquals(1, value("jpmxcfs_members"));
        assertEquals(0, value("jpmxcfs_ipc_requests_total{outcome=\"answered\"}"));
    }

    private void speakOpenMetricsWhereThatIsAskedFor() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(uri("/metrics"))
                        .header("Accept", "application/openmetrics-text;version=1.0.0,*/*;q=0.1")
                        .build();

        HttpResponse<String> page = http.send(request, HttpResponse.BodyHandlers.ofString());

        String type = page.headers().firstValue("content-type").orElse("");
        assertTrue(type.startsWith("application/openmetrics-text"), type);
        assertTrue(page.body().endsWith("# EOF\n"), page::body);
    }

    private void haveTheMetricsThatAnExampleNames(String example) throws Exception {
        // given
        String text = Files.readString(Path.of("../../docs", example));
        Set<String> named = new TreeSet<>();
        Matcher name = Pattern.compile("\\bjpmxcfs_[a-z_]+").matcher(text);
        while (name.find()) {
            named.add(name.group());
        }

        // when
        Set<String> present = new TreeSet<>();
        get("/metrics").body().lines().forEach(line -> present.add(line.split("[{ ]", 2)[0]));

        // then
        assertTrue(named.size() >= 5, named::toString);
        assertTrue(present.containsAll(named), () -> named + " are not all in " + present);
    }

    private void tellItsHealth() throws Exception {
        HttpResponse<String> health = get("/health");

        assertEquals(200, health.statusCode());
        assertEquals("{\"status\":\"ok\",\"reasons\":[]}\n", health.body());
        assertEquals(404, get("/").statusCode());
        assertEquals(200, send("HEAD", "/health").statusCode());
        assertEquals(405, send("POST", "/metrics").statusCode());
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(uri(path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private void surviveWhatIsNoRequest() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * CONNECTIONS_MAX; i++) {
                Socket socket = new Socket("127.0.0.1", port);
                socket.setSoTimeout(60_000);
                sockets.add(socket);
            }
            Socket refused = sockets.get(sockets.size() - 1);
            assertEquals(-1, refused.getInputStream().read(), "one more than can be served");
            Socket served = sockets.get(0);
            served.getOutputStream()
                    .write("\u0001\u0002 \r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String answer =
                    new String(served.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(answer.startsWith("HTTP/1.1 400"), answer);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        Until.holds("served again", () -> get("/health").statusCode() == 200);
    }

    private void leaveItsPortToANodeThatServesTheMountMeanwhile() throws Exception {
        try (Daemon second = Daemon.of(SecondNode.class)) {
            // given: the first node serves its metrics there
            String page = "127.0.0.1:" + FreePort.next();
            String metrics = "127.0.0.1:" + port;

            // when
            startWhileTaken(second, metrics, page);
            node.umount();

            // then
            Until.holds("both serve", () -> second.status().notes().isEmpty());
            assertEquals("{\"status\":\"ok\",\"reasons\":[]}\n", get("/health").body());
            String link = second.run("web", second.mount() + "").requireSuccess().out();
            assertTrue(link.startsWith("http://" + page + "/login#"), link);
        }
    }

    private static void startWhileTaken(Daemon daemon, String metrics, String page)
            throws IOException {
        String point = daemon.mount().toString();
        URI address = URI.create("http://" + page);
        try (ServerSocket other = new ServerSocket()) {
            other.bind(new InetSocketAddress(address.getHost(), address.getPort()));

            CommandRun run = daemon.tryStart("--no-ipc", "--metrics=" + metrics, "--web=" + page);

            run.requireSuccess();
            Files.writeString(daemon.mount("f"), "x");
            assertEquals("x", Files.readString(daemon.mount("f")));
            CommandRun health = daemon.run("health", point);
            assertEquals(1, health.status(), health::toString);
            CommandRun link = daemon.run("web", point);
            assertEquals(1, link.status(), link::toString);
            assertEquals("", link.out());
            String pageTrouble = "--web: " + page + ": Address already in use; ";
            assertTrue(link.err().contains(pageTrouble), link::toString);
            String status = daemon.run("status", point).out();
            for (String text : List.of(run.err(), health.out(), status)) {
                assertTrue(text.contains(pageTrouble), text);
                assertTrue(text.contains("--metrics: " + metrics + ": Address already in"), text);
            }
        }
    }

    @Test
    @LongTest(Subject.WEB)
    void shouldServeThePageToOtherMachinesOnceItHasACertificate() throws Exception {
        // given
        int pagePort = FreePort.next();
        try (Daemon second = Daemon.of(SecondNode.class)) {
            second.start("--no-ipc", "--web=0.0.0.0:" + pagePort);
            String trouble = second.status().web().trouble();
            assertTrue(trouble.contains("needs a certificate"), trouble);
            assertThrows(ConnectException.class, () -> new Socket("127.0.0.1", pagePort).close());

            // when
            SecureRandom random = new SecureRandom();
            InstantSource clock = InstantSource.system();
            KeyPair keys = Keys.generate(random);
            Path directory = Files.createDirectories(second.mount("nodes", "node1"));
            Files.writeString(directory.resolve("pve-ssl.key"), Pem.of(keys.getPrivate()));
            Files.writeString(
                    directory.resolve("pve-ssl.pem"),
                    Pem.of(
                            Authority.create("home", random, clock)
                                    .issue("node1", keys.getPublic(), 10, clock)));

            // then
            Until.holds("served", () -> second.status().web().trouble().isEmpty());
            String link = second.run("web", second.mount() + "").requireSuccess().out();
            assertTrue(link.startsWith("https://0.0.0.0:" + pagePort + "/login#"), link);
        }
    }

    /** Names the workplace of another node. */
    private static final class SecondNode {}

    private double value(String metric) throws Exception {
        HttpResponse<String> page = get("/metrics");
        assertEquals(200, page.statusCode());
        for (String line : page.body().lines().toList()) {
            if (line.startsWith(metric + " ")) {
                return Double.parseDouble(line.substring(metric.length() + 1));
            }
        }
        throw new AssertionError(metric + " is not in\n" + page.body());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(uri(path)).timeout(Duration.ofMinutes(10)).build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }
}
