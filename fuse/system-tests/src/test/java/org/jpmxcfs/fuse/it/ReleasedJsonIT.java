package org.jpmxcfs.fuse.it;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;

/**
 * The JSON of commands and routes keeps the fields of the released version, each with its type.
 * Programs read them. The metrics keep their names and labels.
 */
class ReleasedJsonIT {
    private static final Path RELEASED = Path.of("src/test/resources/released/json.txt");
    private static final String MEMBER = "member$ ";
    private static final ObjectMapper JSON = JsonDefaults.builder().build();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\"");

    /** Labels whose values are not promised. */
    private static final Set<String> VARYING = Set.of("version", "java", "le");

    /** The launcher of a released version, whose fields replace the recording; or null. */
    private static final String RECORDED = System.getProperty("released.record");

    /** Runs shell code in a directory, in a process with the title of a task of Proxmox. */
    private static final String TASK =
            """
            my ($directory, $id, $code) = @ARGV;
            open(my $stat, "<", "/proc/self/stat") or die;
            my $start = (split / /, <$stat>)[21];
            $0 = sprintf('task UPID:node1:%08X:%08X:%08X:qmconfig:%d:ops@pve:',
                $$, $start, time, $id);
            chdir($directory) or die;
            exit(system("sh", "-c", $code) ? 1 : 0);
            """;

    /** A command or a route, with a line "FIELD TYPE" for each of its fields. */
    private record Source(String request, List<String> fields) {}

    @Test
    void shouldKeepTheFieldsOfANode() throws Exception {
        int port = FreePort.next();
        int metricsPort = FreePort.next();
        try (Daemon node = Daemon.of(ReleasedJsonIT.class)) {
            useRecorded(node);
            Path wanted = Files.createDirectory(node.beside("wanted"));
            Files.writeString(wanted.resolve("datacenter.cfg"), "keyboard: it\n");
            node.start(
                    "--no-ipc",
                    "--web=127.0.0.1:" + port,
                    "--metrics=127.0.0.1:" + metricsPort,
                    "--baseline=" + wanted);
            String change = change(node);
            String token = tokenOf(node);
            Until.holds(
                    "first sample",
                    () -> answer(port, token, "GET samples").contains("changeMicros"));
            Until.holds(
                    "comparison with the baseline",
                    () -> answer(port, token, "GET status").contains("datacenter.cfg"));

            List<Source> present = new ArrayList<>();
            for (Source source : released(false)) {
                String request = source.request().replace("CHANGE", change);
                List<String> fields;
                if (request.startsWith("$ ")) {
                    fields = fieldsIn(printed(node, request.substring(2)));
                } else if (request.equals("GET /metrics")) {
                    fields = metricsIn(answer(metricsPort, token, request));
                } else {
                    int server = request.startsWith("GET /") ? metricsPort : port;
                    fields = fieldsIn(answer(server, token, request));
                }
                present.add(new Source(source.request(), fields));
            }

            requireKept(false, present);
        }
    }

    /** docs/web-ui.md says which are alike. */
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
            useRecorded(node);
            node.runOnData(
                            "cluster",
                            "create",
                            "c1",
                            "--address=127.0.0.1",
                            "--port=" + port,
                            "--node=n1")
                    .requireSuccess();
            node.start("--no-ipc", "--engine=netty");

            List<Source> present = new ArrayList<>();
            for (Source source : released(true)) {
                String printed = printed(node, source.request().substring(MEMBER.length()));
                present.add(new Source(source.request(), fieldsIn(printed)));
            }

            requireKept(true, present);
        }
    }

    private static void useRecorded(Daemon node) {
        if (RECORDED != null) {
            node.use(Path.of(RECORDED));
        }
    }

    private static void requireKept(boolean isMember, List<Source> present) throws IOException {
        if (RECORDED != null) {
            store(isMember ? released(false) : present, isMember ? present : released(true));
        }
        List<Source> released = released(isMember);
        assertFalse(released.isEmpty());
        List<String> missing = new ArrayList<>();
        for (int i = 0; i < released.size(); i++) {
            Source source = released.get(i);
            assertFalse(source.fields().isEmpty(), source.request() + " has printed nothing");
            for (String field : source.fields()) {
                if (!has(present.get(i), field)) {
                    missing.add(source.request() + ": " + field);
                }
            }
        }
        assertEquals("", String.join("\n", missing), "released programs read these fields");
    }

    private static boolean has(Source source, String field) {
        String prefix = field.substring(0, field.lastIndexOf(' ') + 1);
        return field.endsWith(" any")
                ? source.fields().stream().anyMatch(each -> each.startsWith(prefix))
                : source.fields().contains(field);
    }

    /**
     * Each kind of change that shows a field of its own.
     *
     * @return the index of a task's change that can be undone
     */
    private static String change(Daemon node) throws Exception {
        Path guest = guest(node);
        Files.createDirectories(guest.getParent());
        Files.writeString(guest, "cores: 2\n");
        Files.writeString(guest, "cores: 4\n");
        Path other = node.mount("nodes", "node2", "qemu-server", "100.conf");
        Files.createDirectories(other.getParent());
        Files.move(guest, other);
        Files.move(other, guest);
        Files.writeString(guest, "cores: 8\n"); // a comparison shows the newest change
        Files.writeString(
                node.mount("storage.cfg"),
                "dir: local\n\tpath /var/lib/vz\n\tcontent images\n\tnodes node1,gone\n");
        Files.writeString(
                node.mount("user.cfg"),
                "user:ops@pve:1:0::::::\nacl:1:/vms/101:ops@pve:PVEAdmin:\n");
        Files.writeString(node.mount("datacenter.cfg"), "keyboard: de\n");
        Files.writeString(
                guest.resolveSibling("101.conf"),
                """
                cores: 1
                memory: 512
                name: db
                net0: virtio=BC:24:11:00:01:01,bridge=vmbr0,firewall=1,tag=7
                onboot: 1
                scsi0: local:101/vm-101-disk-0.raw,size=8G
                tags: prod
                template: 0
                """);
        task(node, "101", "sed -i s/512/1024/ nodes/node1/qemu-server/101.conf");
        task(node, "102", "echo 'keyboard: fr' >datacenter.cfg");
        String index =
                JSON.readTree(printed(node, "status MOUNT")).at("/tree/appliedIndex").asString();
        Files.writeString(node.mount("notes.json"), "{\"content\": \"text\"}\n");
        task(node, "103", "echo 'bwlimit: 1' >vzdump.conf");
        Files.writeString(node.mount("vzdump.conf"), "bwlimit: 2\n"); // undo skips that task
        Files.writeString(node.mount("last.cfg"), "x\n");
        Files.delete(node.mount("last.cfg"));
        return index;
    }

    private static void task(Daemon node, String id, String code) {
        CommandRun.of("perl", "-e", TASK, node.mount().toString(), id, code).requireSuccess();
    }

    private static Path guest(Daemon node) {
        return node.mount("nodes", "node1", "qemu-server", "100.conf");
    }

    private static String tokenOf(Daemon node) {
        return node.run("web", "token", "add", "t", "--mount=" + node.mount())
                .requireSuccess()
                .out()
                .strip();
    }

    private static String printed(Daemon node, String command) throws Exception {
        List<String> words = new ArrayList<>();
        for (Matcher found = WORD.matcher(command); found.find(); ) {
            String word = found.group(found.group(1) == null ? 0 : 1);
            words.add(
                    word.replace("MOUNT", node.mount().toString())
                            .replace("GUEST", guest(node).toString())
                            .replace("BESIDE", node.beside("").toString())
                            .replace("DATA", node.data().toString()));
        }
        words.add("--json");
        if (words.get(0).equals("watch")) {
            return watched(node);
        }
        String[] arguments = words.toArray(String[]::new);
        CommandRun run = RECORDED == null ? InProcess.run(arguments) : node.run(arguments);
        System.out.print(run.err());
        return run.out();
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
        String[] words = route.split(" ", 3);
        URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/").resolve(words[1]);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token);
        if (words[0].equals("POST")) {
            request.header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofString(words[2]));
        }
        if (words[1].startsWith("watch")) {
            return events(request.build());
        }
        return HTTP.send(request.build(), BodyHandlers.ofString()).body();
    }

    /** The data of the events before the last change; the stream does not end by itself. */
    private static String events(HttpRequest request) throws Exception {
        try (Stream<String> lines = HTTP.send(request, BodyHandlers.ofLines()).body()) {
            return lines.takeWhile(line -> !line.contains("last.cfg"))
                    .filter(line -> line.startsWith("data:"))
                    .map(line -> line.substring("data:".length()))
                    .collect(joining("\n"));
        }
    }

    /** The recorded sources of the member, or of the single node, in the order of their runs. */
    private static List<Source> released(boolean isMember) throws IOException {
        List<Source> sources = new ArrayList<>();
        for (String line : Files.readAllLines(RELEASED)) {
            if (line.startsWith(".")) {
                sources.get(sources.size() - 1).fields().add(line);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                sources.add(new Source(line, new ArrayList<>()));
            }
        }
        sources.removeIf(source -> source.request().startsWith(MEMBER) != isMember);
        return sources;
    }

    private static void store(List<Source> ofNode, List<Source> ofMember) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(RELEASED));
        lines.removeIf(line -> !line.startsWith("#"));
        for (Source source : Stream.concat(ofNode.stream(), ofMember.stream()).toList()) {
            lines.add("");
            lines.add(source.request());
            lines.addAll(source.fields());
        }
        Files.write(RELEASED, lines);
    }

    private static List<String> fieldsIn(String printed) throws IOException {
        Map<String, Set<String>> present = new TreeMap<>();
        try (MappingIterator<JsonNode> values =
                JSON.readerFor(JsonNode.class).readValues(JSON.createParser(printed))) {
            while (values.hasNext()) {
                collect(values.next(), "", present);
            }
        }
        List<String> fields = new ArrayList<>();
        present.forEach((field, types) -> {
            types.remove("null");
            fields.addAll(
                    types.isEmpty()
                            ? List.of(field + " any")
                            : types.stream().map(type -> field + " " + type).toList());
        });
        return fields;
    }

    /** Each series and each of its labels as a field, with the type of the metric. */
    private static List<String> metricsIn(String exposition) {
        Set<String> fields = new TreeSet<>();
        String type = "";
        for (String line : exposition.lines().toList()) {
            if (line.startsWith("# TYPE ")) {
                type = line.substring(line.lastIndexOf(' '));
            } else if (!line.startsWith("#")) {
                String name = "." + line.split("[{ ]", 2)[0];
                fields.add(name + type);
                for (Matcher label = LABEL.matcher(line); label.find(); ) {
                    String kept = label.group(VARYING.contains(label.group(1)) ? 1 : 0);
                    fields.add(name + "{" + kept + "}" + type);
                }
            }
        }
        return List.copyOf(fields);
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
