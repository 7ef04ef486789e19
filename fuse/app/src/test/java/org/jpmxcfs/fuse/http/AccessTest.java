package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.FailedAttempts;
import org.jpmxcfs.fuse.http.api.Authenticator;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authentication, and what each user may see. */
@Tag("slow")
class AccessTest {
    private static final byte[] SECRET = "secret\n".getBytes(StandardCharsets.UTF_8);

    /** Proxmox keeps it outside of {@code priv/}. */
    private static final String KEY = "nodes/node1/pve-ssl.key";

    @TempDir Path dir;
    private ServedNode node;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
        node.files().makeDirectory("priv");
        node.files().replace("priv/key", SECRET);
        node.files().makeDirectory("nodes");
        node.files().makeDirectory("nodes/node1");
        node.files().replace(KEY, SECRET);
        node.files().replace("storage.cfg", "a\n".getBytes(StandardCharsets.UTF_8));
    }

    @AfterEach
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
        assertEquals("root", node.login().json("/session").get("user").asText());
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
        // given
        ServedNode.Client reader = node.token("reader", true);
        ServedNode.Client writer = node.token("writer", false);

        // then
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
        ServedNode.Client reader = node.token("reader", true);
        ServedNode.Client writer = node.token("writer", false);

        // then
        String compare = "/api/v1/compare?from=" + first;
        for (String asked : List.of("/api/v1/file?", "/api/v1/file?at=" + first, compare)) {
            assertTrue(writer.get(asked + "&path=guest.conf").body().contains("made-up"), asked);
            String answer = reader.get(asked + "&path=guest.conf").body();
            assertTrue(answer.contains("cipassword: **********"), answer);
            assertFalse(answer.contains("made-up"), answer);
        }
        String difference = reader.get(compare).body();
        assertTrue(difference.contains("+cipassword: ********** (changed)"), difference);
    }

    /** A client watches all changes, and then it is no longer allowed to. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendNoEventsAfterTheEndOfATokenOrSession(boolean isToken) throws Exception {
        // given
        ServedNode.Client client = isToken ? node.token("watcher", true) : node.login();
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Stream<String> lines = client.lines("/api/v1/watch");
        Thread reader =
                new Thread(
                        () -> {
                            lines.forEach(events::add);
                            events.add("end");
                        });
        reader.setDaemon(true);
        reader.start();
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

    @Test
    void shouldNotLetInvalidLoginsFloodTheLog() throws Exception {
        // given
        try (Logged logged = Logged.by(Authenticator.class)) {
            // when
            for (int i = 0; i < 3 * FailedAttempts.FAILURES_MAX; i++) {
                node.loginWith("old link");
            }
            // then
            assertEquals(FailedAttempts.FAILURES_MAX, logged.messages().size());
        }
    }

    /**
     * All clients of a proxy have its address, and here also its connection. One of them still uses
     * a revoked token, or an old link.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDelayOnlyClientsWithInvalidCredentials(boolean isToken) throws Exception {
        // given
        String path = "/api/v1/status";
        ServedNode.Client program = node.token("program", true);
        ServedNode.Client browser = node.login();
        String[] revoked = {"authorization", "Bearer old.token", "x-forwarded-for", "192.0.2.1"};

        // when
        for (int i = 0; i < FailedAttempts.FAILURES_MAX; i++) {
            HttpResponse<String> failed =
                    isToken ? node.ask("GET", path, revoked) : node.loginWith("old link");
            assertEquals(401, failed.statusCode());
        }

        // then
        HttpResponse<String> delayed = node.ask("GET", path, revoked);
        assertEquals(429, delayed.statusCode());
        assertEquals("60", delayed.headers().firstValue("retry-after").orElseThrow());
        assertEquals(429, node.loginWith("old link").statusCode());
        assertEquals(200, program.get(path).statusCode());
        assertEquals(200, browser.get(path).statusCode());
        assertEquals(200, node.loginWith(node.code()).statusCode());
        assertEquals(401, node.stranger().get(path).statusCode(), "a browser gets the login page");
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
    @ValueSource(strings = {"../../etc/passwd", "priv/../priv/key", "/etc/passwd", "nodes//x", "."})
    void shouldRejectInvalidPaths(String path) throws Exception {
        ServedNode.Client client = node.login();

        assertEquals(400, client.get("/api/v1/file?path=" + ServedNode.encoded(path)).statusCode());
        assertEquals(404, client.get("/" + ServedNode.encoded(path)).statusCode());
    }
}
