package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.mail.SentMail;
import org.jpmxcfs.fuse.history.syslog.LogServer;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.it.RandomGuests.Row;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.tab.TabBlame;
import org.jpmxcfs.fuse.tab.TabChanges;
import org.jpmxcfs.fuse.tab.TabQuery;
import org.jpmxcfs.fuse.tab.TabRequests;
import org.jpmxcfs.fuse.tab.TabUser;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Every interface shows the same changes, authors and guests of a random history. */
class OneHistoryIT {
    private static final int ACTIONS = 40;
    private static final String SECRET = "made-up-4711";
    private static final ObjectMapper JSON = JsonDefaults.builder().build();

    /** A line of {@code history}, {@code watch} and the mail. */
    private static final Pattern LINE =
            Pattern.compile(
                    " *(\\d+)  [a-z]{8}  \\S+ \\S+  (\\S+(?: \\(\\w+\\))?) +(vm \\d+ \\w+).*");

    private static final Pattern MESSAGE =
            Pattern.compile(".*? index=\"(\\d+)\".*] (vm \\d+ \\w+): .* by (.*)");

    private final HttpClient http = HttpClient.newHttpClient();
    private int port;
    private Daemon daemon;
    private DataDirectory data;
    private String token;
    private List<Row> expected;

    @Test
    void shouldShowTheSameEverywhereAlsoAfterARedaction() throws Exception {
        try (Daemon node = Daemon.of(OneHistoryIT.class);
                LogServer server = LogServer.at(node.beside("log"))) {
            // given
            daemon = node;
            port = FreePort.next();
            data = new DataDirectory(Files.createDirectories(node.data()));
            Row withSecret = writeHistory();
            startReportingAll();
            token =
                    node.run(
                                    "web",
                                    "token",
                                    "add",
                                    "reader",
                                    "--read-only",
                                    "--mount=" + node.mount())
                            .requireSuccess()
                            .out()
                            .strip();
            assertSameEverywhere(server, 0);
            String path = ClusterStory.vm("node1", 103);
            List<String> routes =
                    List.of(
                            "file?path=%s&at=%d".formatted(path, withSecret.number()),
                            "compare?path=nodes&from=0&to=" + withSecret.number(),
                            "changes?guest=103");
            for (String route : routes) {
                assertTrue(get(route).contains(SECRET), route);
            }

            // when
            node.run(
                            "history",
                            "redact",
                            "--yes",
                            node.mount(path).toString(),
                            "--at=" + withSecret.number())
                    .requireSuccess();
            Until.holds(
                    "it is removed",
                    () -> node.runOnData("history").out().contains("(content removed by "));

            // then
            for (String route : routes) {
                assertFalse(get(route).contains(SECRET), route);
            }
            node.umount();
            int sentCount = server.messages().size();
            assertEquals(expected, ofLines(node.runOnData("history").out().lines()), "stopped");
            startReportingAll();
            assertSameEverywhere(server, sentCount);
        }
    }

    private Row writeHistory() throws IOException {
        try (ClusterStory story = new ClusterStory(data.path())) {
            story.makeBase();
            story.at(Instant.now().minus(Duration.ofHours(5)));
            RandomGuests guests = new RandomGuests(story, TestSeed.random());
            for (int i = 0; i < ACTIONS; i++) {
                guests.act();
            }
            Row withSecret = guests.saveOnce(SECRET);
            expected = guests.rows();
            return withSecret;
        }
    }

    private void startReportingAll() throws IOException {
        // The position in another journal: all of this one is reported.
        Files.writeString(data.syslogPosition(), UUID.randomUUID() + " 0\n");
        daemon.start("--web=127.0.0.1:" + port, "--audit=syslog:" + daemon.beside("log"));
    }

    private void assertSameEverywhere(LogServer server, int sentCount) throws Exception {
        assertEquals(
                expected,
                ofLines(daemon.runOnData("history").requireSuccess().out().lines()),
                "history");
        assertEquals(expected, ofJsonCommand(), "history --json --objects");
        assertEquals(expected, ofWatch(), "watch");
        assertEquals(expected, ofWebUi(), "web UI");
        assertEquals(expected, ofTab(), "tab");
        SentMail mail = new SentMail(NodeHistory.of(data), daemon.beside(""));
        assertEquals(expected, ofLines(mail.daily(List.of()).lines()), "mail");
        assertEquals(
                expected,
                awaitAll(() -> ofMessages(server.messages().stream().skip(sentCount))),
                "syslog");
        assertGuestsOfReleasedRoute();
    }

    private static List<Row> ofLines(Stream<String> lines) {
        return lines.map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new Row(Long.parseLong(line.group(1)), line.group(2), line.group(3)))
                .toList();
    }

    private static List<Row> ofMessages(Stream<String> messages) {
        return messages.map(MESSAGE::matcher)
                .filter(Matcher::matches)
                .map(message ->
                        new Row(
                                Long.parseLong(message.group(1)),
                                message.group(3),
                                message.group(2)))
                .toList();
    }

    private List<Row> ofJsonCommand() throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String line :
                daemon.runOnData("history", "--json", "--objects").out().lines().toList()) {
            JsonNode change = JSON.readTree(line);
            String user = change.at("/by/user").asString();
            String program =
                    change.at("/by/apiUser").isMissingNode()
                            ? " (%s)".formatted(change.at("/by/program").asString())
                            : "";
            addGuests(change, user + program, rows);
        }
        return rows;
    }

    private List<Row> ofWebUi() throws Exception {
        List<Row> rows = new ArrayList<>();
        for (JsonNode change : JSON.readTree(get("changes?limit=500")).get("changes")) {
            addGuests(change, change.get("author").asString(), rows);
        }
        Collections.reverse(rows);
        return rows;
    }

    private static void addGuests(JsonNode change, String author, List<Row> rows) {
        for (JsonNode line : change.get("summary")) {
            if (line.get("object").asString().startsWith("vm ")) {
                rows.add(
                        new Row(
                                change.get("index").asLong(),
                                author,
                                line.get("object").asString()));
            }
        }
    }

    private List<Row> ofTab() {
        Set<String> privileges = Set.of("VM.Audit", "Sys.Audit", "Sys.Syslog");
        TabUser root =
                new TabUser(
                        "root@pam",
                        Map.of("/", privileges, "/vms/0", privileges, "/vms/103", privileges),
                        Set.of());
        TabChanges page =
                daemon.askAsTab(
                        new TabRequests.ListChanges(
                                root,
                                new TabQuery(
                                        0, "", "", "", 0, 0, 0, false, 200, "", List.of(), false),
                                List.of()));
        TabBlame blame = daemon.askAsTab(new TabRequests.ListBlame(root, 103));
        // What came with a redacted version has no known change; the guest's node always has one.
        String placedBy =
                blame.settings().stream()
                        .filter(line -> line.name().equals("node"))
                        .findFirst()
                        .orElseThrow()
                        .changeName();
        assertTrue(
                page.changes().stream().anyMatch(row -> row.changeName().equals(placedBy)),
                blame::toString);
        return page.changes().stream()
                .filter(row -> row.object().startsWith("vm "))
                .map(row -> new Row(row.number(), row.user(), row.object()))
                .sorted(Comparator.comparingLong(Row::number))
                .toList();
    }

    private List<Row> ofWatch() throws Exception {
        Path out = daemon.beside("watch.out");
        Process watch = daemon.startOnData(out, "watch", "--from=1");
        try {
            return awaitAll(() -> ofLines(readLines(out).stream()));
        } finally {
            watch.destroyForcibly().waitFor();
        }
    }

    private static List<String> readLines(Path file) {
        try {
            String text = Files.readString(file);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The rows once the last change is among them. */
    private List<Row> awaitAll(Supplier<List<Row>> rows) {
        long last = expected.get(expected.size() - 1).number();
        Until.holds(
                () -> "change " + last + " in " + rows.get(),
                () -> rows.get().stream().anyMatch(row -> row.number() == last));
        return rows.get();
    }

    /** The last step of each change has the name of its own guest, not of a later one. */
    private void assertGuestsOfReleasedRoute() throws Exception {
        Map<Long, String> names = new HashMap<>();
        for (JsonNode step : JSON.readTree(get("history?limit=500")).get("changes")) {
            names.put(step.get("index").asLong(), step.path("guestName").asString());
        }
        for (Row row : expected) {
            assertTrue(
                    row.guest().endsWith(" " + names.get(row.number())), () -> row + " " + names);
        }
    }

    private String get(String route) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:%d/api/v1/%s".formatted(port, route)))
                        .header("authorization", "Bearer " + token)
                        .build();
        HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer::body);
        return answer.body();
    }
}
