package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients expect from any server (RFC 9110). */
@Tag("slow")
class HttpSemanticsTest {
    private static final String FILE = "/api/v1/file?path=storage.cfg";

    @TempDir Path dir;
    private ServedNode node;
    private ServedNode.Client program;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
        node.files().replace("storage.cfg", "a\n".getBytes(StandardCharsets.UTF_8));
        program = node.token("program", false);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bearer ", "Bearer ", "BEARER ", "bearer   "})
    void shouldAcceptTheSchemeInAnyCase(String scheme) throws Exception {
        String token = program.value.substring("Bearer ".length());

        assertEquals(200, node.ask("GET", FILE, "authorization", scheme + token).statusCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/main.js", "/some/where", FILE, "/api/v1", "/api/v1/nothing"})
    void shouldSayHowToAuthenticate(String path) throws Exception {
        HttpResponse<String> answer = node.ask("GET", path);

        assertEquals(401, answer.statusCode());
        assertEquals("Bearer realm=\"jpmxcfs\"", header(answer, "www-authenticate"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POST    | /                | GET, HEAD
                    PUT     | /login           | GET, HEAD
                    OPTIONS | /main.js         | GET, HEAD
                    POST    | /api/v1/status   | GET, HEAD
                    DELETE  | /api/v1/file     | GET, HEAD
                    PATCH   | /api/v1/tree     | GET, HEAD
                    GET     | /api/v1/restore  | POST
                    DELETE  | /api/v1/restore  | POST
                    PUT     | /api/v1/session  | GET, HEAD, POST, DELETE
                    """)
    void shouldNameTheMethodsThatAPathSupports(String method, String path, String allowed)
            throws Exception {
        HttpResponse<String> answer = program.send(method, path, "");

        assertEquals(405, answer.statusCode());
        assertEquals(allowed, header(answer, "allow"));
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /login, 200",
        "GET, /, 401",
        "GET, /api/v1/status, 401",
        "POST, /login, 405",
        "GET, /%zz, 400"
    })
    void shouldDateEveryAnswer(String method, String path, int status) throws Exception {
        String answer = node.raw(method + " " + path + " HTTP/1.0\r\n\r\n");

        assertTrue(answer.startsWith("HTTP/1.1 " + status), answer);
        requireNow(answer.replaceFirst("(?is).*\r\ndate: ([^\r]*)\r\n.*", "$1"));
    }

    @Test
    void shouldDateAnswersOfTheProtocolItself() throws Exception {
        String answer =
                node.raw(
                        "POST /api/v1/session HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                                + "Content-Length: 9999999\r\n\r\n");

        assertTrue(answer.startsWith("HTTP/1.1 413"), answer);
        requireNow(answer.replaceFirst("(?is).*\r\ndate: ([^\r]*)\r\n.*", "$1"));
    }

    private static void requireNow(String date) {
        ZonedDateTime time = ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME);
        Duration age = Duration.between(time, ZonedDateTime.now());
        assertTrue(age.abs().toMinutes() < 2, date);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/login", FILE, "/api/v1/session", "/api/v1/tree", "/nothing"})
    void shouldAnswerHeadLikeGetWithoutTheContent(String path) throws Exception {
        HttpResponse<String> get = program.get(path);
        HttpResponse<String> head = program.send("HEAD", path, "");

        assertEquals(get.statusCode(), head.statusCode());
        assertEquals("", head.body());
        for (String name : new String[] {"content-length", "content-type", "cache-control"}) {
            assertEquals(header(get, name), header(head, name));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/login", FILE})
    void shouldSendAContentOnlyOnce(String path) throws Exception {
        // given
        HttpResponse<String> first = program.get(path);
        String tag = header(first, "etag");

        // then
        for (String known : new String[] {tag, "W/" + tag, "\"other\", " + tag, "*"}) {
            HttpResponse<String> again =
                    node.ask("GET", path, program.header, program.value, "if-none-match", known);
            assertEquals(304, again.statusCode(), known);
            assertEquals(tag, header(again, "etag"));
            assertEquals(header(first, "cache-control"), header(again, "cache-control"));
        }
        HttpResponse<String> changed =
                node.ask("GET", path, program.header, program.value, "if-none-match", "\"other\"");
        assertEquals(200, changed.statusCode());
        assertEquals(first.body(), changed.body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/login/", "/api/v1/session/", "/api/v1/tree/?path=storage.cfg"})
    void shouldIgnoreASlashAtTheEnd(String path) throws Exception {
        assertEquals(200, program.get(path).statusCode());
    }

    /** As a client sends it that takes the server for a proxy. */
    @Test
    void shouldAcceptAWholeUrl() throws Exception {
        String answer = node.raw("GET http://node1:5411/login HTTP/1.0\r\n\r\n");

        assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json; charset=utf-8", "application/x-www-form-urlencoded"})
    void shouldReadAJsonBodyOfAnyDeclaredType(String type) throws Exception {
        String body = "{\"code\":\"" + node.code() + "\"}";

        String answer =
                node.raw(
                        "POST /api/v1/session HTTP/1.0\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(type, body.length(), body));

        assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
    }

    private static String header(HttpResponse<String> answer, String name) {
        return answer.headers().firstValue(name).orElse("no " + name);
    }
}
