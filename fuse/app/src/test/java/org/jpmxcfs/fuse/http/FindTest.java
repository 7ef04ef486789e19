package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The route {@code find}, and the forms of a path that all routes accept. */
class FindTest {
    private static final String OWN = "nodes/node1/qemu-server/";
    private static final String OTHER = "nodes/node2/qemu-server/";

    private static ServedNode node;
    private static ServedNode.Client client;
    private static ServedNode.Client reader;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        node = new ServedNode(dir);
        for (String path : List.of("priv", "nodes", "nodes/node1", "nodes/node1/priv")) {
            node.files().makeDirectory(path);
        }
        for (String path :
                List.of("nodes/node2", "nodes/node1/qemu-server", "nodes/node2/qemu-server")) {
            node.files().makeDirectory(path);
        }
        write(OWN + "1010.conf", "name: app-web-10\n");
        write(OWN + "10100.conf", "name: app-web-9\n");
        write(OWN + "1011.conf", "name: webmail\n");
        write(OWN + "2101.conf", "cores: 1\n");
        write(OTHER + "101.conf", "name: Web\n");
        write("nodes/node1/web", "");
        write("nodes/node1/user.cfg", "");
        write("nodes/node1/priv/user.key", "secret");
        write("user.cfg", "");
        client = node.login();
        reader = node.token("reader", true);
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @Test
    void shouldListTheExactGuestThenLastNamesThenPrefixesThenParts() throws Exception {
        assertEquals(
                List.of(
                        OTHER + "101.conf",
                        "nodes/node1/web",
                        OWN + "1011.conf",
                        OWN + "10100.conf",
                        OWN + "1010.conf"),
                paths(find(client, "web", 10)));
    }

    @Test
    void shouldListAnExactIdFirstAndCountTheFurtherHits() throws Exception {
        JsonNode answer = find(client, " 101 ", 3);

        assertEquals(
                List.of(OTHER + "101.conf", OWN + "1010.conf", OWN + "1011.conf"), paths(answer));
        assertEquals("Web", answer.at("/entries/0/guestName").asString());
        assertEquals("file", answer.at("/entries/0/kind").asString());
        assertEquals(2, answer.get("more").asInt());
    }

    @Test
    void shouldNotFindFilesByTheNameOfTheirDirectory() throws Exception {
        assertEquals(
                List.of("nodes/node1/qemu-server", "nodes/node2/qemu-server"),
                paths(find(client, "server", 10)));
        assertEquals(List.of(), paths(find(client, "", 10)));
    }

    @ParameterizedTest
    @CsvSource({
        "user.cfg, user.cfg",
        "/etc/pve/user.cfg, user.cfg",
        "/mnt/user.cfg, user.cfg",
        "/user.cfg, user.cfg",
        "local/user.cfg, nodes/node1/user.cfg",
        "local, nodes/node1",
        "nodes//node2/, nodes/node2",
        "/etc/pve/qemu-server/1010.conf, nodes/node1/qemu-server/1010.conf",
        "/etc/pve/local/qemu-server/, nodes/node1/qemu-server"
    })
    void shouldAcceptAPathAsTheCommandsDo(String typed, String path) throws Exception {
        JsonNode tree = client.json("/tree?path=" + ServedNode.encoded(typed));

        assertEquals(path, tree.at("/node/path").asString());
        assertEquals(path, paths(find(client, typed, 10)).getFirst());
    }

    @Test
    void shouldFindAPartOfAPathOnAllNodes() throws Exception {
        assertEquals(List.of(OTHER + "101.conf"), paths(find(client, "qemu-server/101.conf", 10)));
        assertEquals("user.cfg", paths(find(client, "/etc/pve/use", 10)).getFirst());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local/priv/user.key",
                "/etc/pve/local/priv",
                "/mnt//priv/",
                "/nodes/node1/priv/"
            })
    void shouldKeepSecretPathsFromAReadOnlyTokenInEveryForm(String typed) throws Exception {
        JsonNode found = find(reader, typed, 1);

        assertEquals(
                403, reader.get("/api/v1/tree?path=" + ServedNode.encoded(typed)).statusCode());
        assertEquals(List.of(), paths(found));
        assertEquals(0, found.get("more").asInt());
        assertEquals(1, paths(find(client, typed, 1)).size());
    }

    private static JsonNode find(ServedNode.Client asker, String text, int limit) throws Exception {
        return asker.json("/find?limit=" + limit + "&text=" + ServedNode.encoded(text));
    }

    private static List<String> paths(JsonNode answer) {
        return answer.get("entries").valueStream().map(it -> it.get("path").asString()).toList();
    }

    private static void write(String path, String content) throws IOException {
        node.files().replace(path, content.getBytes(StandardCharsets.UTF_8));
    }
}
