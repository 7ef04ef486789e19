package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.Test;

/**
 * The JSON of commands and routes keeps the fields of the released version, each with its type.
 * Programs read them.
 */
class ReleasedJsonIT {
    private static final Path RELEASED = Path.of("src/test/resources/released/json.txt");
    private static final String MEMBER = "member$ ";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @Test
    void shouldKeepTheFieldsOfANode() throws Exception {
        int port = FreePort.next();
        try (Daemon node = Daemon.of(ReleasedJsonIT.class)) {
            node.start("--no-ipc", "--web=127.0.0.1:" + port);
            change(node);
            String token = tokenOf(node);
            Until.holds(
                    "first sample",
                    () -> answer(port, token, "GET samples").contains("changeMicros"));

            Map<String, List<String>> missing = new TreeMap<>();
            for (Map.Entry<String, Map<String, String>> each : released().entrySet()) {
                String source = each.getKey();
                if (!source.startsWith(MEMBER)) {
                    String printed =
                            source.startsWith("$ ")
                                    ? printed(node, source.substring(2))
                                    : answer(port, token, source);
                    missing.put(source, missing(each.getValue(), printed));
                }
            }

            requireNone(missing);
        }
    }

    /** docs/guide/14-web-ui.md says which are alike. */
    @Test
    void shouldGiveTheSameFieldsByRouteAndCommand() throws Exception {
        int port = FreePort.next();
        try (Daemon node = Daemon.of(ReleasedJsonIT.class)) {
            node.start("--no-ipc", "--web=127.0.0.1:" + port);
            String token = tokenOf(node);

            JsonNode status = JSON.readTree(answer(port, token, "GET status"));
            JsonNode line = JSON.readTree(answer(port, token, "GET log?limit=1")).at("/lines/0");
            JsonNode printedStatus = JSON.readTree(printed(node, "status MOUNT"));
            JsonNode printedLine = JSON.readTree(printed(node, "log -n 1 --data-dir=DATA"));

            assertEquals(fields(printedStatus), fields(status));
            assertEquals(printedStatus.get("startTimeMillis"), status.get("startTimeMillis"));
            assertEquals(fields(printedLine), fields(line));
            assertEquals(printedLine.get("timeMillis"), line.get("timeMillis"));
        }
    }

    private static Set<String> fields(JsonNode value) {
        Map<String, Set<String>> fields = new TreeMap<>();
        collect(value, "", fields);
        return fields.keySet();
    }

    @Test
    void shouldKeepTheFieldsOfAMember() throws Exception {
        int port = FreePort.next();
        try (Daemon node = Daemon.member(Workplace.fresh(ReleasedJsonIT.class), List.of(), "n1")) {
            node.runOnData(
                            "cluster",
                            "create",
                            "c1",
                            "--address=127.0.0.1",
                            "--port=" + port,
                            "--node=n1")
                    .requireSuccess();
            node.start("--no-ipc", "--engine=netty");

            Map<String, List<String>> missing = new TreeMap<>();
            for (Map.Entry<String, Map<String, String>> each : released().entrySet()) {
                if (each.getKey().startsWith(MEMBER)) {
                    String printed = printed(node, each.getKey().substring(MEMBER.length()));
                    missing.put(each.getKey(), missing(each.getValue(), printed));
                }
            }

            requireNone(missing);
        }
    }

    private static void requireNone(Map<String, List<String>> missing) {
        assertFalse(missing.isEmpty());
        missing.values().removeIf(List::isEmpty);
        assertEquals(Map.of(), missing, "released programs read these fields");
    }

    /** Each kind of change that shows a field of its own. */
    private static void change(Daemon node) throws IOException {
        Path guest = guest(node);
        Files.createDirectories(guest.getParent());
        Files.writeString(guest, "cores: 2\n");
        Files.writeString(guest, "cores: 4\n");
        Path other = node.mount("nodes", "node2", "qemu-server", "100.conf");
        Files.createDirectories(other.getParent());
        Files.move(guest, other);
        Files.move(other, guest);
        Files.writeString(node.mount("storage.cfg"), "dir: local\n");
        Files.delete(node.mount("storage.cfg"));
    }

    private static Path guest(Daemon node) {
        return node.mount("nodes", "node1", "qemu-server", "100.conf");
    }

    private static String tokenOf(Daemon node) {
        return CommandRun.inside("web", "token", "add", "t", "--mount=" + node.mount())
                .requireSuccess()
                .out()
                .strip();
    }

    private static String printed(Daemon node, String command) throws Exception {
        List<String> words = new ArrayList<>();
        for (String word : command.split(" ")) {
            words.add(
                    word.replace("MOUNT", node.mount().toString())
                            .replace("GUEST", guest(node).toString())
                            .replace("DATA", node.data().toString()));
        }
        words.add("--json");
        if (words.get(0).equals("watch")) {
            return watched(node);
        }
        return CommandRun.inside(words.toArray(String[]::new)).out();
    }

    /** What {@code watch} prints, which does not end by itself. */
    private static String watched(Daemon node) throws Exception {
        Path out = node.beside("watch.out");
        Process watch = node.startOnData(out, "watch", "--json", "--from=1");
        try {
            Until.holds("last change", () -> Files.readString(out).contains("\"delete\""));
        } finally {
            watch.destroy();
            watch.waitFor();
        }
        return Files.readString(out);
    }

    private static String answer(int port, String token, String route) throws Exception {
        String[] words = route.split(" ");
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port + "/api/v1/" + words[1]))
                        .header("Authorization", "Bearer " + token);
        if (words[0].equals("POST")) {
            request.header("Content-Type", "application/json")
                    .POST(
                            BodyPublishers.ofString(
                                    """
                                    {"path": "nodes/node1/qemu-server/100.conf", "at": "6", "dryRun": true}
                                    """));
        }
        return HTTP.send(request.build(), BodyHandlers.ofString()).body();
    }

    /** Sources of JSON, each with its fields and their types. */
    private static Map<String, Map<String, String>> released() throws IOException {
        Map<String, Map<String, String>> sources = new LinkedHashMap<>();
        Map<String, String> fields = Map.of();
        for (String line : Files.readAllLines(RELEASED)) {
            if (line.startsWith(".")) {
                String[] words = line.split(" ");
                fields.put(words[0], words[1]);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                fields = new LinkedHashMap<>();
                sources.put(line, fields);
            }
        }
        return sources;
    }

    private static List<String> missing(Map<String, String> released, String printed)
            throws IOException {
        Map<String, Set<String>> present = new TreeMap<>();
        try (MappingIterator<JsonNode> values =
                JSON.readerFor(JsonNode.class).readValues(printed)) {
            while (values.hasNext()) {
                collect(values.next(), "", present);
            }
        }
        List<String> missing = new ArrayList<>();
        released.forEach(
                (field, type) -> {
                    Set<String> types = present.getOrDefault(field, Set.of());
                    if (types.isEmpty() || !type.equals("any") && !types.contains(type)) {
                        missing.add(field + " " + type);
                    }
                });
        return missing;
    }

    private static void collect(JsonNode value, String path, Map<String, Set<String>> into) {
        into.computeIfAbsent(path.isEmpty() ? "." : path, any -> new TreeSet<>())
                .add(value.getNodeType().name().toLowerCase(java.util.Locale.ROOT));
        if (value.isObject()) {
            value.properties()
                    .forEach(each -> collect(each.getValue(), path + '.' + each.getKey(), into));
        }
        elements(value).forEach(each -> collect(each, path + "[]", into));
    }

    private static Stream<JsonNode> elements(JsonNode value) {
        return value.isArray() ? value.valueStream() : Stream.empty();
    }
}
