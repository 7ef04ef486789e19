package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.util.Polling;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Names of guests in the answers of the web interface. */
class GuestNamesTest {
    private static final String VM = "nodes/node1/qemu-server/100.conf";
    private static final String CONTAINER = "nodes/node1/lxc/201.conf";

    @TempDir Path dir;
    private ServedNode node;
    private ServedNode.Client client;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
        for (String path :
                List.of("nodes", "nodes/node1", "nodes/node1/qemu-server", "nodes/node1/lxc")) {
            node.files().makeDirectory(path);
        }
        write(VM, "cores: 2\nname: Web-Server\n[before]\nname: old\n");
        write(CONTAINER, "hostname: dns\nname: no property of containers\n");
        write("nodes/node1/qemu-server/102.conf", "cores: 2\n");
        client = node.login();
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void shouldListGuestsWithTheirNames() throws Exception {
        assertEquals(List.of("Web-Server", "null", "dns"), names("/guests"));
        assertEquals(List.of("Web-Server"), names("/guests?search=web"));
        assertEquals(List.of("dns"), names("/guests?search=201"));
        assertEquals(List.of(), names("/guests?search=old"));
        assertEquals(List.of("Web-Server"), names("/guests?search=e&limit=1"));
    }

    @Test
    void shouldListAFileWhoseNameIsNotUtf8AndSayWhyItDoesNotOpen() throws Exception {
        node.files().makeDirectory("odd");
        for (String name : List.of("a\u00fc", "b", "c")) {
            write("odd/" + name, "x");
        }

        JsonNode page = client.json("/tree?path=odd&limit=1");
        String refusal = client.get("/api/v1/file?path=odd/a%EF%BF%BD").body();

        assertEquals("odd/a\uFFFD", page.at("/entries/0/path").asString());
        assertEquals("odd/b", page.get("next").asString());
        assertTrue(refusal.contains("a name that is not UTF-8"), refusal);
    }

    private List<String> names(String question) throws Exception {
        return stream(client.json(question).get("guests"))
                .map(g -> g.get("name").asString("null"))
                .toList();
    }

    @Test
    void shouldFindFilesByTheNameOfTheirGuest() throws Exception {
        JsonNode found = client.json("/tree?search=web-s").get("entries");

        assertEquals(1, found.size(), found::toString);
        assertEquals(VM, found.at("/0/path").asString());
        assertEquals("Web-Server", found.at("/0/guestName").asString());
        assertEquals(0, client.json("/tree?path=nodes/node1/lxc&search=web").get("entries").size());
        assertFalse(client.json("/tree?path=nodes/node1").toString().contains("guestName"));
    }

    @Test
    void shouldShowTheNameAfterAChangeAndTheFormerOneInThePast() throws Exception {
        // given
        long before = client.json("/tree").get("index").asLong();
        assertEquals(List.of("dns"), names("/guests?search=dns"));

        // when
        write(CONTAINER, "hostname: resolver\n");

        // then
        assertEquals(List.of("resolver"), names("/guests?search=201"));
        assertEquals(List.of(), names("/guests?search=dns"));
        assertEquals("resolver", nameAt("/tree?path=" + CONTAINER));
        assertEquals("dns", nameAt("/tree?path=" + CONTAINER + "&at=" + before));
        JsonNode then = client.json("/tree?search=dns&at=" + before).get("entries");
        assertEquals(CONTAINER, then.at("/0/path").asString());
    }

    private String nameAt(String question) throws Exception {
        return client.json(question).at("/node/guestName").asString();
    }

    @Test
    void shouldNameTheGuestOfAChangeAlsoAfterAMove() throws Exception {
        // given
        node.files().makeDirectory("nodes/node2");
        node.files().makeDirectory("nodes/node2/qemu-server");
        String moved = "nodes/node2/qemu-server/100.conf";

        // when
        node.move(VM, moved);

        // then
        assertEquals("Web-Server", awaitGuestName("/history?path=" + moved, "/changes/0"));
        assertEquals("Web-Server", awaitGuestName("/guests/moves", "/moves/0/change"));
    }

    /** Steps are listed without the names of guests if the view answers late. */
    private String awaitGuestName(String question, String step) throws Exception {
        return Polling.until(
                        CommandRun.LIMIT,
                        () -> client.json(question).at(step + "/guestName"),
                        JsonNode::isString)
                .asString();
    }

    @Test
    void shouldListMovesPageByPage() throws Exception {
        // given
        node.files().makeDirectory("nodes/node2");
        node.files().makeDirectory("nodes/node2/qemu-server");
        String moved = "nodes/node2/qemu-server/100.conf";
        node.move(VM, moved);
        node.move(moved, VM);
        node.move(VM, "nodes/node1/qemu-server/103.conf"); // on the same node

        // when
        JsonNode newest = client.json("/guests/moves?limit=1");
        JsonNode older = client.json("/guests/moves?limit=1&before=" + newest.get("next").asLong());

        // then
        assertEquals("node1", newest.at("/moves/0/to").asString());
        assertEquals("node2", older.at("/moves/0/to").asString());
        assertTrue(older.get("next").isNull(), older::toString);
    }

    private void write(String path, String content) throws Exception {
        node.files().replace(path, content.getBytes(StandardCharsets.UTF_8));
    }

    private static Stream<JsonNode> stream(JsonNode array) {
        return Stream.iterate(0, i -> i < array.size(), i -> i + 1).map(array::get);
    }
}
