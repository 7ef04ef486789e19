package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.FailedAttempts;
import org.jpmxcfs.fuse.http.api.Api;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Authentication, and what each user may see. The tests share a node, and use their own files. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class AccessTest {
    private static final byte[] SECRET = "secret\n".getBytes(StandardCharsets.UTF_8);

    /** Proxmox keeps it outside of {@code priv/}. */
    private static final String KEY = "nodes/node1/pve-ssl.key";

    private static final String SECRET_REQUEST = "update VM 100: -args -object secret,data=made-up";

    private ServedNode node;
    private ServedNode.Client reader;
    private ServedNode.Client writer;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        node = new ServedNode(dir);
        node.files().makeDirectory("priv");
        node.files().replace("priv/key", SECRET);
        node.files().makeDirectory("nodes");
        node.files().makeDirectory("nodes/node1");
        node.files().replace(KEY, SECRET);
        node.files().replace("storage.cfg", "a\n".getBytes(StandardCharsets.UTF_8));
        reader = node.token("reader", true);
        writer = node.token("writer", false);
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/main.js",
                "/api/v1/session",
                "/api/v1/openapi.json",
                "/api/v1/status",
                "/api/v1/members",
                "/api/v1/tree",
                "/api/v1/file?path=storage.cfg",
                "/api/v1/history",
                "/api/v1/log",
                "/api/v1/guests",
                "/api/v1/nothing"
            })
    void shouldShowNothingWithoutAuthentication(String path) throws Exception {
        assertEquals(401, node.stranger().get(path).statusCode());
        assertEquals(401, node.stranger().send("POST", "/api/v1/status", "{}").statusCode());
    }

    @Test
    void shouldAcceptALoginLinkOnce() throws Exception {
        // given
        String code = node.code();

        // when
        HttpResponse<String> first = node.loginWith(code);
        HttpResponse<String> second = node.loginWith(code);

        // then
        assertEquals(200, first.statusCode(), first::body);
        String cookie = first.headers().firstValue("set-cookie").orElseThrow();
        assertTrue(cookie.contains("HttpOnly") && cookie.contains("SameSite=Strict"), cookie);
        assertEquals(401, second.statusCode());
        assertEquals("root", node.login().json("/session").get("user").asString());
    }

    @Test
    void shouldCloseASessionOnlyWithItsCsrfToken() throws Exception {
        // given
        ServedNode.Client client = node.login();

        // when
        int fromElsewhere =
                client.fromElsewhere().send("DELETE", "/api/v1/session", "").statusCode();
        int before = client.get("/api/v1/session").statusCode();
        int own = client.send("DELETE", "/api/v1/session", "").statusCode();

        // then
        assertEquals(403, fromElsewhere);
        assertEquals(200, before);
        assertEquals(204, own);
        assertEquals(401, client.get("/api/v1/session").statusCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"priv/key", KEY})
    void shouldHideSecretsFromReadOnlyTokens(String path) throws Exception {
        assertEquals("secret\n", writer.get("/api/v1/file?path=" + path).body());
        for (String question : List.of("file", "tree", "history", "compare", "watch")) {
            String asked = "/api/v1/" + question + "?path=" + path;
            assertEquals(403, reader.get(asked).statusCode(), question);
        }
        for (String question : List.of("/tree?search=key", "/history", "/compare?from=1")) {
            assertTrue(writer.json(question).toString().contains(path), question);
            assertFalse(reader.json(question).toString().contains(path), question);
        }
        assertEquals("a\n", reader.get("/api/v1/file?path=storage.cfg").body());
    }

    @Test
    void shouldHideSecretSettingsFromReadOnlyTokens() throws Exception {
        // given
        node.files().replace("guest.conf", Names.toBytes("cipassword: made-up-1\ncores: 2\n"));
        long first = node.login().json("/tree").get("index").asLong();
        node.files().replace("guest.conf", Names.toBytes("cipassword: made-up-2\ncores: 2\n"));

        // then
        String compare = "/api/v1/compare?from=" + first;
        for (String asked : List.of("/api/v1/file?", "/api/v1/file?at=" + first, compare)) {
            String withSecrets = asked + "&path=guest.conf&withPrivate=true";
            assertTrue(writer.get(withSecrets).body().contains("made-up"), asked);
            assertEquals(403, reader.get(withSecrets).statusCode(), asked);
            String answer = reader.get(asked + "&path=guest.conf").body();
            assertTrue(answer.contains("cipassword: **********"), answer);
            assertFalse(answer.contains("made-up"), answer);
        }
        String difference = writer.get(compare).body();
        assertTrue(difference.contains("+cipassword: ********** (changed)"), difference);
    }

    /** A client watches all changes, and then it is no longer allowed to. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendNoEventsAfterTheEndOfATokenOrSession(boolean isToken) throws Exception {
        // given
        ServedNode.Client client = isToken ? node.token("watcher", true) : node.login();
        BlockingQueue<String> events = watch(client, "");
        node.files().replace("before", SECRET);
        awaitLine(events, "before");

        // when
        if (isToken) {
            new AccessTokens(node.files(), InstantSource.system()).remove("watcher");
        } else {
            client.send("DELETE", "/api/v1/session", "");
        }
        node.files().replace("after", SECRET);

        // then
        List<String> rest = awaitLine(events, "end");
        assertTrue(rest.stream().noneMatch(line -> line.contains("after")), rest.toString());
    }

    /** The lines of an event stream as they come, and then the word "end". */
    private static BlockingQueue<String> watch(ServedNode.Client client, String query)
            throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Stream<String> lines = client.lines("/api/v1/watch" + query);
        DaemonThreads.create(
                        "watch",
                        () -> {
                            lines.forEach(events::add);
                            events.add("end");
                        })
                .start();
        return events;
    }

    /** Revokes the token of a stream, which would otherwise outlast its test. */
    private void revoke(String name, BlockingQueue<String> events) throws Exception {
        assertTrue(new AccessTokens(node.files(), InstantSource.system()).remove(name));
        awaitLine(events, "end");
    }

    /** The lines up to the first one with this text. */
    private static List<String> awaitLine(BlockingQueue<String> lines, String text)
            throws InterruptedException {
        List<String> read = new ArrayList<>();
        do {
            String line = lines.poll(10, TimeUnit.MINUTES);
            assertNotNull(line, () -> text + " did not come after " + read);
            read.add(line);
        } while (!read.get(read.size() - 1).contains(text));
        return read;
    }

    /**
     * All clients of a proxy have its address, and here also its connection. One of them still uses
     * a revoked token, or an old link.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDelayOnlyClientsWithInvalidCredentials(boolean isToken, @TempDir Path dir)
            throws Exception {
        try (ServedNode fresh = new ServedNode(dir)) {
            // given
            String path = "/api/v1/status";
            ServedNode.Client program = fresh.token("program", true);
            ServedNode.Client browser = fresh.login();
            String[] revoked = {
                "authorization", "Bearer old.token", "x-forwarded-for", "192.0.2.1"
            };

            // when
            for (int i = 0; i < FailedAttempts.FAILURES_MAX; i++) {
                HttpResponse<String> failed =
                        isToken ? fresh.ask("GET", path, revoked) : fresh.loginWith("old link");
                assertEquals(401, failed.statusCode());
            }

            // then
            HttpResponse<String> delayed = fresh.ask("GET", path, revoked);
            assertEquals(429, delayed.statusCode());
            assertEquals("60", delayed.headers().firstValue("retry-after").orElseThrow());
            assertEquals(429, fresh.loginWith("old link").statusCode());
            assertEquals(200, program.get(path).statusCode());
            assertEquals(200, browser.get(path).statusCode());
            assertEquals(200, fresh.loginWith(fresh.code()).statusCode());
            assertEquals(
                    401, fresh.stranger().get(path).statusCode(), "a browser gets the login page");
        }
    }

    /** A proxy may authenticate its users itself, and passes on what it has asked them for. */
    @ParameterizedTest
    @ValueSource(strings = {"Bearer of-the-proxy", "Basic cm9vdDpyb290"})
    void shouldAcceptASessionBesideCredentialsForAProxy(String authorization) throws Exception {
        ServedNode.Client browser = node.login();

        HttpResponse<String> answer =
                node.ask(
                        "GET",
                        "/api/v1/status",
                        "authorization",
                        authorization,
                        browser.header,
                        browser.value);

        assertEquals(200, answer.statusCode(), answer::body);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../../etc/passwd",
                "priv/../priv/key",
                "/etc/pve/../passwd",
                "local/..",
                "."
            })
    void shouldRejectInvalidPaths(String path) throws Exception {
        ServedNode.Client client = node.login();

        assertEquals(400, client.get("/api/v1/file?path=" + ServedNode.encoded(path)).statusCode());
        assertEquals(404, client.get("/" + ServedNode.encoded(path)).statusCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "[]", "{\"path\":[],\"at\":{},\"change\":[],\"action\":{}}"})
    void shouldRefuseABodyOfAnotherForm(String body) throws Exception {
        for (String route : List.of("/api/v1/restore", "/api/v1/undo", "/api/v1/trial")) {
            assertEquals(400, writer.send("POST", route, body).statusCode(), route);
        }
    }

    @Test
    void shouldChangeNothingForAReadOnlyTokenOrByGet() throws Exception {
        for (String route : List.of("/api/v1/restore", "/api/v1/undo", "/api/v1/trial")) {
            assertEquals(403, reader.send("POST", route, "{}").statusCode(), route);
            assertEquals(405, writer.get(route).statusCode(), route);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/api/v1/file?path=priv/key"})
    void shouldTellBrowsersToIsolateAndNotToKeepAnAnswer(String path) throws Exception {
        HttpHeaders headers = (path.equals("/") ? node.stranger() : writer).get(path).headers();

        String policy = headers.firstValue("content-security-policy").orElseThrow();
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
        assertTrue(policy.endsWith("frame-ancestors 'none'"), policy);
        Map.of(
                        "cache-control", "no-store",
                        "x-content-type-options", "nosniff",
                        "referrer-policy", "no-referrer",
                        "cross-origin-resource-policy", "same-origin",
                        "cross-origin-opener-policy", "same-origin")
                .forEach((name, value) ->
                        assertEquals(List.of(value), headers.allValues(name), name));
    }

    @Test
    void shouldShowAKeyOnlyToWhoAsksForSecretsOrNamesItsFile() throws Exception {
        long before = write("site.pem", "certificate\n");
        write("site.pem", "-----BEGIN PRIVATE KEY-----\nmade-up\n-----END PRIVATE KEY-----\n");
        String file = "/api/v1/file?path=site.pem";
        String compare = "/compare?path=site.pem&from=" + before;
        String restore = "{\"path\":\"site.pem\",\"at\":\"%d\",\"dryRun\":true,\"withPrivate\":%b}";

        for (HttpResponse<String> masked :
                List.of(reader.get(file), writer.get(file + "&withPrivate=false"))) {
            assertEquals("**********\n", masked.body());
            assertEquals(List.of("true"), masked.headers().allValues("jpmxcfs-masked"));
        }
        assertTrue(writer.get(file).body().contains("made-up"));
        assertTrue(reader.json(compare).at("/files/0/hidden").asBoolean());
        assertTrue(writer.json(compare).at("/files/0/masked").asBoolean());
        assertTrue(writer.json(compare + "&withPrivate=true").toString().contains("made-up"));
        for (boolean isAsked : List.of(true, false)) {
            String plan =
                    writer.send("POST", "/api/v1/restore", restore.formatted(before, isAsked))
                            .body();
            assertEquals(isAsked, plan.contains("made-up"), plan);
        }
    }

    @Test
    void shouldMarkSecretPaths() throws Exception {
        assertTrue(writer.json("/tree?path=" + KEY).at("/node/private").asBoolean());
        assertTrue(writer.json("/history?path=" + KEY).get("private").asBoolean());
        assertFalse(writer.json("/tree?path=storage.cfg").get("node").has("private"));
    }

    @Test
    void shouldKeepAFileSecretThatHasOneSecretName() throws Exception {
        // given
        long start = write("priv/hidden-first", "made-up-1\n");
        node.move("priv/hidden-first", "public-later");
        write("public-later", "harmless\n");
        long between = write("public-first", "harmless\n");
        node.move("public-first", "priv/hidden-later");
        long end = write("priv/hidden-later", "made-up-2\n");
        List<String> comparisons =
                List.of(
                        "/compare?path=public-later&from=" + start,
                        "/compare?path=public-first&from=" + between);

        // then
        assertEquals(403, reader.get("/api/v1/file?path=public-later&at=" + start).statusCode());
        assertEquals(403, reader.get("/api/v1/file?path=public-first&at=" + end).statusCode());
        String then = "/api/v1/file?path=public-later&withPrivate=false&at=" + start;
        assertEquals("**********\n", writer.get(then).body());
        String restore = "{\"path\":\"public-later\",\"at\":\"" + start + "\"}";
        String refusal = writer.send("POST", "/api/v1/restore", restore).body();
        assertTrue(refusal.contains("was the secret priv/hidden-first"), refusal);
        for (String question : comparisons) {
            JsonNode files = writer.json(question).get("files");
            assertEquals(List.of("true"), files.findValuesAsString("hidden"), question);
            assertFalse(files.toString().contains("made-up"), question);
            assertTrue(reader.json(question).get("files").isEmpty(), question);
        }
        for (String question : List.of("/history", "/history?edits=true", "/changes")) {
            assertFalse(reader.json(question).toString().contains("priv/"), question);
        }
        BlockingQueue<String> events = watch(node.token("mover", true), "?since=" + (start - 1));
        write("last-of-moves", "");
        String streamed = awaitLine(events, "last-of-moves").toString();
        assertTrue(streamed.contains("public-first") && !streamed.contains("priv/"), streamed);
        revoke("mover", events);
    }

    /**
     * Each question names a file or directory by the name that it has got since. Only an empty
     * directory can be renamed.
     */
    @ParameterizedTest
    @CsvSource({
        "priv/lone, lone, priv/lone, lone",
        "priv/box/a, box/a, priv/box/a, box/a",
        "priv/box/a, box/a, priv/box, box",
        "nodes/left/priv/a, left/priv/a, nodes/left, left",
        "copy.key, copy, copy.key, copy"
    })
    void shouldShowNoOldSecretOfAMovedFile(
            String secret, String plain, String from, String to, @TempDir Path dir)
            throws Exception {
        try (ServedNode own = new ServedNode(dir)) {
            // given
            ServedNode.Client full = own.login();
            for (int end = secret.indexOf('/'); end > 0; end = secret.indexOf('/', end + 1)) {
                own.files().makeDirectory(secret.substring(0, end));
            }
            own.filesBy(new Author(0, 0, 11, "vi"))
                    .replace(secret, "made-up\n".getBytes(StandardCharsets.UTF_8));
            long then = full.json("/session").get("lastIndex").asLong();
            own.filesBy(new Author(0, 0, 12, "vi"))
                    .replace(secret, "harmless\n".getBytes(StandardCharsets.UTF_8));
            long edit = full.json("/session").get("lastIndex").asLong();
            for (String inner = secret;
                    !inner.equals(from);
                    inner = inner.substring(0, inner.lastIndexOf('/'))) {
                own.submit(new Mutation.Delete(Location.of(inner)));
            }
            own.files().makeDirectory("box");
            own.move(from, to);
            own.files().makeDirectory("priv");
            ServedNode.Client limited = own.token("reader", true);
            List<String> answers = new ArrayList<>();

            // when
            for (String path : List.of(plain, to, secret, from, "box", "")) {
                for (String route :
                        List.of(
                                "compare?from=",
                                "tree?at=",
                                "version?at=",
                                "versions?at=",
                                "blame?at=",
                                "file?withPrivate=false&at=",
                                "changes?until=")) {
                    String question = "/api/v1/" + route + then + "&path=" + path;
                    answers.add(question + full.get(question).body());
                    answers.add(question + limited.get(question).body());
                }
                String restore =
                        "{\"path\":\"%s\",\"at\":\"%d\",\"dryRun\":true}".formatted(path, then);
                answers.add(restore + full.send("POST", "/api/v1/restore", restore).body());
                assertEquals(403, limited.send("POST", "/api/v1/restore", restore).statusCode());
            }
            String undo = "{\"change\":%d,\"dryRun\":true}".formatted(edit);
            answers.add(undo + full.send("POST", "/api/v1/undo", undo).body());

            // then
            assertEquals(List.of(), answers.stream().filter(it -> it.contains("made-up")).toList());
            assertEquals(
                    "made-up\n",
                    full.get("/api/v1/file?path=%s&at=%d".formatted(secret, then)).body());
        }
    }

    /** An empty page would tell that a secret has changed, and when. */
    @Test
    void shouldFillAPageOfChangesWithVisibleOnes() throws Exception {
        node.filesBy(new Author(0, 0, 11, "vi")).replace("visible", SECRET);
        node.filesBy(new Author(0, 0, 12, "vi")).replace("priv/newest", SECRET);

        assertTrue(reader.json("/changes?limit=1").toString().contains("visible"));
    }

    /** The files beyond 32 MiB are only counted. */
    @Test
    void shouldNotCountSecretsAmongTheFilesThatAreLeftOut(@TempDir Path dir) throws Exception {
        try (ServedNode large = new ServedNode(dir)) {
            large.files().makeDirectory("priv");
            ServedNode.Client limited = large.token("reader", true);
            ServedNode.Client full = large.login();
            String compare = "/compare?from=" + full.json("/session").get("lastIndex");
            for (int i = 0; i < 34; i++) {
                large.files().replace("priv/" + i, new byte[1 << 20]);
            }

            assertTrue(full.json(compare).get("more").asInt() > 0);
            assertEquals(0, limited.json(compare).get("more").asInt());
        }
    }

    @Test
    void shouldLogWhoReadsASecret() throws Exception {
        // given
        long first = write("priv/read", "1\n");
        write("priv/read", "2\n");
        String preview =
                "{\"path\":\"priv/read\",\"at\":\"%d\",\"dryRun\":true,\"withPrivate\":true}"
                        .formatted(first);

        try (Logged logged = loggedBy("ApiRequest")) {
            // when
            writer.get("/api/v1/file?path=storage.cfg");
            writer.get("/api/v1/file?path=priv/read");
            writer.get("/api/v1/file?path=priv/read&at=" + first);
            writer.get("/api/v1/file?path=priv/read&withPrivate=false");
            writer.json("/compare?path=priv/read&from=" + first);
            writer.json("/compare?path=priv/read&withPrivate=true&from=" + first);
            writer.send("POST", "/api/v1/restore", preview);

            // then
            assertEquals(
                    Collections.nCopies(4, "token:writer reads priv/read in the web UI"),
                    logged.messages());
        }
    }

    @Test
    void shouldLogASecretThatIsReadByAFormerName() throws Exception {
        write("draft", "1\n");
        node.move("draft", "priv/final");
        long secret = write("priv/final", "2\n");

        try (Logged logged = loggedBy("ApiRequest")) {
            assertEquals("2\n", writer.get("/api/v1/file?path=draft&at=" + secret).body());
            assertEquals(List.of("token:writer reads priv/final in the web UI"), logged.messages());
        }
    }

    @Test
    void shouldLogWhoRestores() throws Exception {
        long first = write("restored", "1\n");
        write("restored", "2\n");

        try (Logged logged = loggedBy("ChangeEndpoints")) {
            writer.send(
                    "POST",
                    "/api/v1/restore",
                    "{\"path\":\"restored\",\"at\":\"%d\"}".formatted(first));

            assertEquals(
                    List.of("token:writer restores restored as of entry " + first),
                    logged.messages());
        }
    }

    @Test
    void shouldMaskSecretsInTheClusterLog() throws Exception {
        log(SECRET_REQUEST);

        assertEquals(
                "update VM 100: -args -object secret,data=**********",
                reader.json("/log").at("/lines/0/msg").asString());
    }

    /** The stream looks at the log once a second. */
    @Test
    void shouldMaskSecretsInTheStreamOfTheClusterLog() throws Exception {
        BlockingQueue<String> events = watch(node.token("follower", true), "");

        log(SECRET_REQUEST + " -cores 7");

        String streamed = awaitLine(events, "-cores 7").toString();
        assertFalse(streamed.contains("made-up"), streamed);
        revoke("follower", events);
    }

    private void log(String text) {
        node.submit(new Mutation.LogMessage(6, 1, "node1", "root@pam", "pvedaemon", text));
    }

    /** Returns the number of the last entry. */
    private long write(String path, String text) throws Exception {
        node.files().replace(path, Names.toBytes(text));
        return writer.json("/session").get("lastIndex").asLong();
    }

    private static Logged loggedBy(String classOfApi) throws ClassNotFoundException {
        return Logged.withInfoBy(Class.forName(Api.class.getPackageName() + "." + classOfApi));
    }
}
