package org.jpmxcfs.fuse.it.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.Main;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.mail.SentMail;
import org.jpmxcfs.fuse.history.syslog.LogServer;
import org.jpmxcfs.fuse.http.api.Api;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.tab.TabQuery;
import org.jpmxcfs.fuse.tab.TabRequests;
import org.jpmxcfs.fuse.tab.TabUser;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/**
 * A secret is shown only to somebody who has asked for secrets, or who names its file to {@code
 * show}. The node has the secrets of {@link PlantedSecrets}.
 *
 * <p>A row of a table is a request and its <i>control</i>: a pattern that the answer must contain,
 * which proves that the request has reached the content. If the control is a secret, the request
 * asks for secrets. No other answer may contain one. A command or route without a row fails.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlantedSecretsIT {
    /** Each also runs with --json, unless it asks for another form. */
    private static final String COMMANDS =
            """
            history                                                 => plainGuest2
            history --all --objects --json                          => plainGuest2
            history --steps                                         => priv/token.cfg
            history -p                                              => plainServer2
            history -p --all                                        => plainServer2
            history -p priv/token.cfg                               => priv/token.cfg
            history -p moved.txt                                    => priv/moved.txt
            history -p cleaned.pem                                  => cleaned.pem
            history -p 101                                          => plainNotes2
            history -p --with-private                               => hushPemAlone1
            history redact storage.cfg --text-file=ROOT/old --dry-run => storage.cfg
            history redact domains.cfg --at=REALM_ADDED --dry-run => domains.cfg
            diff --from=PLANTED                                     => plainCert2
            diff --from=1 --all                                     => plainServer2
            diff --from=PLANTED --stat                              => priv/token.cfg
            diff --from=PLANTED priv/token.cfg                      => priv/token.cfg
            diff --from=PLANTED moved.txt                           => moved.txt
            diff --from=PLANTED cleaned.pem                         => cleaned.pem
            diff --from=PLANTED --with-private                      => hushToken1
            show priv/token.cfg --at=PLANTED                        => hushToken1
            show priv --at=PLANTED                                  => token.cfg
            blame 100                                               => plainGuest2
            blame 100 --json --removed                              => plainGuest2
            blame 101 --all                                         => plainNotes2
            blame 102 --all                                         => plainMistyped2
            blame 103 --all                                         => plainContainer2
            blame storage.cfg                                       => plainServer2
            blame status.cfg --all                                  => plainIndented2
            blame datacenter.cfg --at=PLANTED                       => plainProxy1
            blame priv/token.cfg                                    => or file with settings
            query 'SELECT * FROM settings'                          => plainServer2
            query 'SELECT * FROM settings' --csv --at=PLANTED       => plainServer1
            query 'SELECT * FROM changes'                           => plainServer1
            watch --from=1                                          => plainGuest2
            watch --from=1 --steps --all                            => priv/token.cfg
            log                                                     => plainInLog
            log --with-private                                      => hushInLog1
            log 100                                                 => plainGuest2
            journal tail -n 1000                                    => plainGuest2
            check                                                   => 999
            check --fix                                             => 999
            drift ROOT/wanted                                       => storage.cfg
            apply ROOT/wanted --dry-run --force                     => plainServer3
            apply ROOT/wanted --dry-run --force --prune             => plainServer3
            pull ROOT/checkout                                      => (?i)commit|up to date
            undo GUEST_EDIT --dry-run                               => plainGuest1
            undo REALM_EDIT --dry-run                               => plainClient1
            undo --by=ops@pve --since=PLANTED --dry-run             => plainMistyped1
            restore / --at=PLANTED --dry-run                        => priv/token.cfg
            restore storage.cfg --at=PLANTED --dry-run              => storage.cfg
            restore moved.txt --at=PLANTED --dry-run                => was the secret
            node remove gone --dry-run --root=ROOT                  => gone
            node rename node1 node9 --dry-run --root=ROOT           => node9
            db check                                                => intact
            status                                                  => node1
            health                                                  => findings
            try                                                     => storage.cfg
            restore storage.cfg --at=PLANTED --yes                  => storage.cfg
            try --status                                            => storage.cfg
            try --cancel                                            => storage.cfg
            """;

    /** They print names, numbers and states, but no lines of files and no requests. */
    private static final String COMMANDS_WITHOUT_CONTENT =
            """
            mount, umount, observe, replay, confirm, audit verify, package, test
            web, web token add, web token list, web token remove
            service install, service status, service uninstall
            cluster create, cluster demo, cluster invite, cluster join, cluster leave
            cluster move-leader, cluster recover, cluster remove, cluster set-addresses
            cluster status, cluster switch-engine
            node adopt, node backup, node restore, node separate, node show
            db backup, db edit, db export, db import, db repair
            journal repair, journal stat, journal verify
            stray drop, stray list, stray take
            """;

    /** With a read-only token. */
    private static final String ROUTES =
            """
            GET openapi.json                                        => openapi
            GET session                                             => reader
            GET status                                              => node1
            GET health                                              => findings
            GET members                                             => node1
            GET samples                                             => samples
            GET check                                               => 999
            GET log                                                 => plainGuest2
            GET guests                                              => plainGuest2
            GET guests/moves                                        => 104
            GET tree?path=nodes/node1                               => qemu-server
            GET tree?path=&search=pem&at=PLANTED                    => pve-root-ca.pem
            GET find?text=e&limit=1000                              => pve-root-ca.pem
            GET file?path=pve-root-ca.pem                           => plainCert2
            GET file?path=priv/token.cfg                            => read-only token
            GET file?path=moved.txt                                 => plainAfterMove
            GET history?limit=1000                                  => storage.cfg
            GET history?edits=true&limit=1000                       => plainGuest2
            GET changes?limit=1000                                  => plainIndented2
            GET changes?about=100                                   => plainGuest2
            GET moment?at=PLANTED                                   => following
            GET versions?limit=1000                                 => plainIndented2
            GET version?path=storage.cfg                            => plainServer2
            GET blame?guest=100                                     => plainGuest2
            GET blame?guest=101                                     => plainNotes2
            GET blame?guest=102                                     => plainMistyped2
            GET blame?path=storage.cfg                              => plainServer2
            GET blame?path=status.cfg                               => plainIndented2
            GET compare?path=&from=PLANTED                          => plainServer2
            GET watch?since=1                                       => storage.cfg
            GET watch?since=1&edits=true                            => plainGuest2
            POST restore {"path": "", "at": "PLANTED", "dryRun": true} => read-only token
            POST undo {"change": GUEST_EDIT, "dryRun": true}        => read-only token
            POST trial {"action": "confirm"}                        => read-only token
            GET compare?path=&from=PLANTED&withPrivate=true         => read-only token
            """;

    /** With a token that has the rights of root, as the web UI has after a login. */
    private static final String ROUTES_OF_ROOT =
            """
            GET file?path=priv/token.cfg                            => hushToken2
            GET changes?limit=1000                                  => plainIndented2
            GET history?edits=true&limit=1000                       => plainGuest2
            GET compare?path=&from=PLANTED                          => plainServer2
            GET file?path=moved.txt&at=PLANTED&withPrivate=false    => jpmxcfs-masked
            GET compare?path=moved.txt&from=PLANTED                 => moved.txt
            GET compare?path=&from=PLANTED&withPrivate=true         => hushToken1
            POST restore {"path": "", "at": "PLANTED", "dryRun": true} => storage.cfg
            POST restore {"path": "moved.txt", "at": "PLANTED", "dryRun": true} => moved.txt
            POST undo {"change": GUEST_EDIT, "dryRun": true}        => plainGuest1
            """;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final Map<String, String> PLACEHOLDERS = new HashMap<>();
    private static Map<String, Long> indexes;
    private static Daemon node;
    private static LogServer syslog;
    private static URI api;
    private static URI metrics;

    private final List<String> failures = new ArrayList<>();

    private record Row(String request, String control) {}

    @BeforeAll
    static void startNode() throws IOException {
        node = Daemon.of(PlantedSecretsIT.class);
        indexes = PlantedSecrets.writeHistory(node.data());
        indexes.forEach((name, index) -> PLACEHOLDERS.put(name, index.toString()));
        Path root = Files.createDirectory(node.beside("root"));
        PLACEHOLDERS.put("ROOT", root.toString());
        PlantedSecrets.writeWanted(root.resolve("wanted"));
        Files.writeString(root.resolve("old"), "hushSetting1\n");
        syslog = LogServer.at(node.beside("syslog"));
        api = URI.create("http://127.0.0.1:" + FreePort.next() + "/api/v1/");
        metrics = URI.create("http://127.0.0.1:" + FreePort.next());
        // After a position in another journal, all of this journal is reported.
        Files.writeString(
                new DataDirectory(node.data()).syslogPosition(), UUID.randomUUID() + " 0\n");
        node.startInForeground(
                "--no-ipc",
                "--web=" + api.getAuthority(),
                "--metrics=" + metrics.getAuthority(),
                "--baseline=" + root.resolve("wanted"),
                "--audit=syslog,tasks,logins:" + node.beside("syslog"));
        node.historyProcess();
    }

    @AfterAll
    static void stopNode() throws IOException {
        node.close();
        syslog.close();
    }

    @AfterEach
    void requireNoFailure() {
        assertEquals("", String.join("\n", failures));
    }

    @Test
    void shouldHaveARowForEachCommand() {
        Set<String> listed = new TreeSet<>(List.of(COMMANDS_WITHOUT_CONTENT.split(", |\n", 0)));
        CommandLine program = wholeProgram();
        rows(COMMANDS).forEach(row -> listed.add(nameOf(commandOf(program, row.request()))));

        assertEquals(
                commandsBelow(program)
                        .map(PlantedSecretsIT::nameOf)
                        .collect(Collectors.toCollection(TreeSet::new)),
                listed);
    }

    /** The last rows change the tree and take that back, so the other tests run first. */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @EnumSource(CommandBatch.Output.class)
    void shouldPrintNoSecretUnasked(CommandBatch.Output output) throws Exception {
        List<Row> runs = new ArrayList<>(rows(COMMANDS));
        rows(COMMANDS).stream()
                .filter(row -> !row.request().matches(".* (--csv|--json|-p)\\b.*"))
                .forEach(row -> runs.add(new Row(row.request() + " --json", row.control())));

        List<String> printed =
                CommandBatch.run(
                        runs.stream()
                                .map(row -> row.request() + " '--mount=" + node.mount() + "'")
                                .toList(),
                        output,
                        node.beside("batch"));

        for (int i = 0; i < runs.size(); i++) {
            check(runs.get(i), printed.get(i));
        }
        check(new Row("the daemon's log", "node1"), node.foregroundErr());
    }

    /** A query can also read the tables behind those that the help names. */
    @Test
    void shouldHaveNoSecretInAnyTableOfAQuery() {
        String tables =
                csvOf("SELECT name FROM sqlite_schema WHERE type = 'table'")
                        .lines()
                        .skip(1)
                        .map(table -> csvOf("SELECT * FROM " + table))
                        .collect(Collectors.joining());

        check(new Row("the tables", "plainServer2"), tables);
    }

    @Test
    void shouldGiveNoSecretToAReadOnlyToken() throws Exception {
        String token = addToken("reader", "--read-only");

        for (Row row : rows(ROUTES)) {
            check(row, answer(api, token, row.request()));
        }
        for (String path : presentAndFormerPaths()) {
            for (String route :
                    List.of(
                            "GET file?path=%s",
                            "GET file?at=PLANTED&path=%s", "GET compare?from=PLANTED&path=%s")) {
                String request = resolved(route).replace("%s", path);
                check(new Row(request, "(?m)^status (200|403|404)$"), answer(api, token, request));
            }
        }

        assertEquals(
                Api.paths(),
                rows(ROUTES).stream()
                        .map(row -> "/" + row.request().split("[ ?]", -1)[1])
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void shouldGiveASecretToRootOnlyOnRequest() throws Exception {
        String token = addToken("admin");

        for (Row row : rows(ROUTES_OF_ROOT)) {
            check(row, answer(api, token, row.request()));
        }
    }

    @Test
    void shouldHaveNoSecretInMetrics() throws Exception {
        check(new Row("/metrics", "jpmxcfs_"), answer(metrics, "", "GET /metrics"));
        check(new Row("/health", "status 200"), answer(metrics, "", "GET /health"));
    }

    @Test
    void shouldHaveNoSecretInTheHistoryTab() throws IOException {
        Set<String> privileges =
                Set.of("VM.Audit", "Sys.Audit", "Sys.Syslog", "Datastore.Audit", "SDN.Audit");
        Set<String> all = new TreeSet<>(privileges);
        all.addAll(List.of("Pool.Audit", "Mapping.Audit", "Realm.Allocate"));
        Map<String, Set<String>> paths = new HashMap<>(Map.of("/", all, "/*", all));
        Stream.of("/vms/0", "/vms/100", "/vms/101", "/vms/102", "/vms/103", "/nodes/node1")
                .forEach(path -> paths.put(path, all));
        TabUser root = new TabUser("root@pam", paths, Set.of());
        TabQuery everything =
                new TabQuery(0, "", "", "", 0, 0, 0, false, 200, "", List.of(), false);
        Map<Request<?>, String> controls =
                Map.of(
                        new TabRequests.ListChanges(root, everything, List.of()), "plainServer2",
                        new TabRequests.ListBlame(root, 100), "plainGuest2",
                        new TabRequests.ListBlame(root, 101), "plainNotes2",
                        new TabRequests.ListBlame(root, 102), "plainMistyped2",
                        new TabRequests.PlanUndo(
                                        root, 100, indexes.get("GUEST_EDIT"), List.of(), false),
                                "plainGuest1",
                        new TabRequests.PlanWholeUndo(root, 0, indexes.get("REALM_EDIT"), false),
                                "client-key",
                        new TabRequests.ListFindings(root), "999",
                        new TabRequests.EndUndo("root@pam"), "Done");

        for (Map.Entry<Request<?>, String> asked : controls.entrySet()) {
            check(
                    new Row(asked.getKey().getClass().getSimpleName(), asked.getValue()),
                    node.askAsTab(asked.getKey()).toString());
        }

        assertEquals(
                Set.of(TabRequests.class.getDeclaredClasses()),
                controls.keySet().stream().map(Object::getClass).collect(Collectors.toSet()));
    }

    @Test
    void shouldHaveNoSecretInAnyObjectOfGit() {
        String checkout = node.beside("repository").toString();

        node.runOnData("pull", checkout).requireSuccess();

        String objects =
                CommandRun.of("git", "-C", checkout, "cat-file", "--batch-all-objects", "--batch")
                        .out();
        check(new Row("git's objects", "plainCert1"), objects);
        checkReport(
                new Row("git's log", "plainGuest2"),
                CommandRun.of("git", "-C", checkout, "log").out());
        check(
                new Row("git's work tree", "plainServer2"),
                CommandRun.of("grep", "-r", "--exclude-dir=.git", "", checkout).out());
    }

    /** The command closes its standard output, so it needs a process of its own. */
    @Test
    void shouldHaveNoSecretInTheStreamForGit() {
        CommandRun export =
                CommandRun.of(
                        Daemon.launcher().toString(),
                        "history",
                        "--fast-export",
                        "--mount=" + node.mount());

        check(new Row("history --fast-export", "plainServer1"), export.out() + export.err());
    }

    @Test
    void shouldHaveNoSecretInSyslog() {
        Until.holds(
                "the last change is reported",
                () -> syslog.messages().toString().contains(PlantedSecrets.LAST_FILE));

        checkReport(new Row("syslog", "plainGuest2"), String.join("\n", syslog.messages()));
    }

    @Test
    void shouldHaveNoSecretInMails() throws IOException {
        SentMail mail =
                new SentMail(NodeHistory.of(new DataDirectory(node.data())), node.beside(""));
        SortedMap<String, byte[]> files = ConfigCheck.read(LiveMount.at(node.mount()).files());

        checkReport(new Row("the alert", "plainGuest2"), mail.alert(indexes.get("CHANGED")));
        checkReport(
                new Row("the daily mail", "(?s)999.*plainGuest2"),
                mail.daily(ConfigCheck.of(files, "node1")));
    }

    private void check(Row row, String answer) {
        if (!Pattern.compile(row.control()).matcher(PlantedSecrets.withDecoded(answer)).find()) {
            failures.add(
                    "%s lacks %s: %.300s"
                            .formatted(row.request(), row.control(), Printable.line(answer)));
        }
        Set<String> secrets = PlantedSecrets.foundIn(answer);
        if (!secrets.isEmpty() && PlantedSecrets.foundIn(row.control()).isEmpty()) {
            failures.add(row.request() + " shows " + secrets);
        }
    }

    /** The same for a text that other programs show, and that must not reverse their lines. */
    private void checkReport(Row row, String report) {
        check(row, report);
        if (report.contains(PlantedSecrets.REVERSING) || !report.contains("eve\\u202e@pve")) {
            failures.add(row.request() + " does not escape U+202E");
        }
    }

    private static List<Row> rows(String table) {
        return resolved(table)
                .lines()
                .map(line -> line.split(" +=> ", 2))
                .map(cells -> new Row(cells[0], cells[1]))
                .toList();
    }

    private static String resolved(String text) {
        return Pattern.compile(String.join("|", PLACEHOLDERS.keySet()))
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(PLACEHOLDERS.get(found.group())));
    }

    private static List<String> presentAndFormerPaths() throws IOException {
        try (Stream<Path> present = Files.walk(node.mount())) {
            return Stream.concat(
                            present.filter(Files::isRegularFile)
                                    .map(file -> node.mount().relativize(file).toString()),
                            Stream.of("priv/moved.txt", "priv/deleted.txt", "deleted.pem"))
                    .toList();
        }
    }

    private static CommandLine wholeProgram() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return new Main().commandLineFor(nowhere, nowhere);
    }

    /** All but the headings, such as {@code db}, which have no options of their own. */
    private static Stream<CommandLine> commandsBelow(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), commandsBelow(command)))
                .filter(command ->
                        command.getSubcommands().isEmpty()
                                || command.getCommandSpec().findOption("--json") != null);
    }

    private static CommandLine commandOf(CommandLine program, String line) {
        CommandLine command = program;
        for (String word : CommandBatch.words(line)) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        return command;
    }

    private static String nameOf(CommandLine command) {
        return command.getCommandSpec().qualifiedName().substring("jpmxcfs ".length());
    }

    private static String csvOf(String sql) {
        return node.runOnData("query", "--csv", sql).requireSuccess().out();
    }

    private static String addToken(String... words) {
        List<String> command = new ArrayList<>(List.of("web", "token", "add"));
        command.addAll(List.of(words));
        command.add("--mount=" + node.mount());
        return node.run(command.toArray(String[]::new)).requireSuccess().out().strip();
    }

    /** The status, the headers and the body. A stream of events is read up to the last change. */
    private static String answer(URI server, String token, String route) throws Exception {
        String[] words = route.split(" ", 3);
        HttpRequest request =
                HttpRequest.newBuilder(server.resolve(words[1]))
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .method(words[0], BodyPublishers.ofString(words.length > 2 ? words[2] : ""))
                        .build();
        HttpResponse<Stream<String>> response = HTTP.send(request, BodyHandlers.ofLines());
        boolean isEndless = words[1].startsWith("watch");
        try (Stream<String> lines = response.body()) {
            return "status %d\n%s\n%s"
                    .formatted(
                            response.statusCode(),
                            lines.takeWhile(line ->
                                            !isEndless || !line.contains(PlantedSecrets.LAST_FILE))
                                    .collect(Collectors.joining("\n")),
                            response.headers().map());
        }
    }
}
