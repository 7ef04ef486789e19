package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the routes say about the past of a node that was started from an existing database. */
@Tag("slow")
class VersionsTest {
    private static final String GUEST = "nodes/node1/qemu-server/103.conf";
    private static final List<String> SDN =
            List.of("sdn/zones.cfg", "sdn/vnets.cfg", "sdn/dns.cfg");

    @AutoClose private ServedNode node;
    private ServedNode.Client client;
    private int processId = 100;

    @BeforeEach
    void startFromADatabase(@TempDir Path earlier, @TempDir Path directory) throws Exception {
        try (ServedNode source = new ServedNode(earlier)) {
            for (String path : List.of(GUEST, "priv/shadow.cfg", SDN.getFirst())) {
                source.files().makeDirectoriesAbove(path);
            }
            source.files().replace(GUEST, bytes("name: old-dns\nmemory: 512\n"));
            source.files().replace("user.cfg", bytes("user:bob@pve:1:0::::::\n"));
            for (String path : SDN) {
                source.files().replace(path, bytes("# " + path + "\n"));
            }
        }
        Files.copy(earlier.resolve("config.db"), directory.resolve("config.db"));
        node = new ServedNode(directory);
        client = node.login();
    }

    @Test
    void shouldHaveTheOriginalOfAFileThatHasNeverChanged() throws Exception {
        write("other.cfg", "a\n");

        JsonNode versions = client.json("/versions?path=" + GUEST);
        JsonNode version = client.json("/version?path=" + GUEST);

        assertTrue(versions.get("versions").isEmpty());
        assertEquals(version.get("index"), versions.at("/original/index"));
        assertEquals("old-dns", version.at("/state/guestName").asString());
        assertTrue(version.get("newest").asBoolean());
        assertFalse(version.has("previous"));
        assertFalse(client.json("/versions?path=other.cfg").has("original"));
    }

    @Test
    void shouldHaveAVersionForEachQuickEditOnAllPages() throws Exception {
        // given
        long first = write(GUEST, "name: old-dns\nmemory: 1024\n");
        long second = write(GUEST, "name: old-dns\nmemory: 2048\n");
        node.filesBy(nextProcess()).delete(GUEST);

        // when
        JsonNode newer = client.json("/versions?limit=2&path=" + GUEST);
        JsonNode older = client.json("/versions?path=" + GUEST + "&before=" + newer.get("next"));
        JsonNode version = client.json("/version?path=" + GUEST + "&at=" + first);

        // then
        assertEquals(List.of("deleted", "changed"), newer.findValuesAsString("effect"));
        assertEquals(second, newer.at("/versions/1/after").asLong());
        assertFalse(newer.has("original"));
        assertEquals(List.of("memory 512 -> 1024"), older.findValuesAsString("what"));
        assertTrue(older.has("original"));
        assertEquals(first, version.at("/change/after").asLong());
        assertFalse(version.get("newest").asBoolean());
        assertEquals("name: old-dns\nmemory: 512\n", content(GUEST, version.get("previous")));
    }

    @Test
    void shouldFindThePresentContentAfterAChangeWithoutARow() throws Exception {
        write(GUEST, "name: old-dns\nmemory: 1024\n");
        String locked = "name: old-dns\nmemory: 1024\nlock: backup\n";
        write(GUEST, locked);

        JsonNode version = client.json("/version?path=" + GUEST);
        write("other.cfg", "a\n");

        assertEquals(1, client.json("/versions?path=" + GUEST).get("versions").size());
        assertEquals(locked, content(GUEST, version.get("index")));
        assertEquals(version, client.json("/version?path=" + GUEST));
    }

    @Test
    void shouldCompareARemovedDirectoryWithAllItsFiles() throws Exception {
        // given one file that somebody else has deleted before
        node.filesBy(new Author(0, 54_321, 7, "rm")).delete(SDN.get(0));
        Author rm = nextProcess();
        for (String path : List.of(SDN.get(1), SDN.get(2), "sdn")) {
            node.filesBy(rm).delete(path);
        }

        // when
        JsonNode version = client.json("/version?path=sdn");

        // then
        assertTrue(version.get("state").isNull());
        assertEquals("directory", client.json("/versions?path=sdn").get("kind").asString());
        assertEquals(
                List.of("sdn/dns.cfg", "sdn/vnets.cfg"),
                client.json("/compare?path=sdn&from=" + version.get("previous"))
                        .findValuesAsString("pathBefore"));
    }

    @Test
    void shouldRestoreADirectoryThatSeveralProgramsRemovedWithItsEmptySubdirectories()
            throws Exception {
        // given
        write(SDN.getFirst(), "# edited\n");
        node.filesBy(nextProcess()).makeDirectory("sdn/firewall");
        node.filesBy(nextProcess()).makeDirectory("sdn/empty");
        write("other.cfg", "a\n");
        node.filesBy(new Author(0, 54_321, 7, "rmdir")).delete("other.cfg");
        Author colleague = new Author(0, 54_322, 8, "rm");
        for (String path :
                List.of("sdn/empty", SDN.get(0), SDN.get(1), SDN.get(2), "sdn/firewall")) {
            node.filesBy(colleague).delete(path);
        }
        node.filesBy(nextProcess()).delete("sdn");

        // when
        JsonNode previous = client.json("/version?path=sdn").get("previous");

        // then
        assertEquals("# edited\n", content(SDN.getFirst(), previous));
        assertEquals(
                SDN.size() + 2, client.json("/tree?path=sdn&at=" + previous).get("entries").size());
    }

    @Test
    void shouldShowTheStepsOfAFileThatOneChangeHasCreatedAndDeleted() throws Exception {
        // given
        node.submit(new Mutation.MakeDirectory(Location.of("notes")));
        for (String path : List.of("priv/del.txt", "notes/a")) {
            node.submit(new Mutation.Create(Location.of(path)));
            node.submit(new Mutation.Write(Location.of(path), 0, bytes("brief\n")));
            node.submit(new Mutation.Delete(Location.of(path)));
        }

        // when
        JsonNode versions = client.json("/versions?path=priv/del.txt").get("versions");

        // then
        assertEquals(
                List.of("deleted", "changed", "created"), versions.findValuesAsString("effect"));
        assertEquals(3, rows("about=priv/del.txt").size());
        assertEquals(4, rows("about=notes").size());
        assertEquals(
                "brief\n",
                content("notes/a", client.json("/version?path=notes/a").get("previous")));
        assertEquals(List.of(), rows(""));
    }

    @Test
    void shouldWarnInsideASaveAndNameTheChangesAroundIt() throws Exception {
        // given
        long earlier = write("other.cfg", "a\n");
        node.submit(new Mutation.Truncate(Location.of(GUEST), 0));
        node.submit(new Mutation.Write(Location.of(GUEST), 0, bytes("name: dns\n")));
        long saved = lastIndex();

        // when
        JsonNode version = client.json("/version?path=" + GUEST + "&at=" + (saved - 1));
        JsonNode moment = client.json("/moment?at=" + (saved - 1));

        // then
        assertEquals(0, version.at("/state/size").asInt());
        assertTrue(version.at("/warnings/0").asString().contains("half written"));
        assertFalse(client.json("/version?path=" + GUEST + "&at=" + saved).has("warnings"));
        assertEquals(earlier, moment.get("previous").asLong());
        assertEquals(saved, moment.get("following").asLong());
    }

    @Test
    void shouldCompareADirectoryWithItsEarlierVersionAndNotWithHalfASave() throws Exception {
        long earlier = write(SDN.getFirst(), "# one\n");
        write(SDN.getFirst(), "# two\n");

        JsonNode previous = client.json("/version?path=sdn").get("previous");

        assertEquals(earlier, previous.asLong());
        assertEquals(
                SDN.size(), client.json("/tree?path=sdn&at=" + previous).get("entries").size());
    }

    @Test
    void shouldWarnOfASaveThatAnotherChangeLiesWithin() throws Exception {
        node.submit(new Mutation.Truncate(Location.of(SDN.get(0)), 0));
        long within = write(SDN.get(1), "# other\n");
        node.submit(new Mutation.Write(Location.of(SDN.get(0)), 0, bytes("# late\n")));

        JsonNode version = client.json("/version?path=sdn&at=" + within);

        assertEquals(within, version.at("/change/after").asLong());
        assertTrue(version.at("/warnings/0").asString().contains("half written"));
    }

    @Test
    void shouldKeepTheLastWriteOfAFileBesideATaskThatEndsLater() throws Exception {
        // given
        Author task =
                new Author(0, Author.NO_LOGIN, 7, "task UPID:node1", "alice@pve", "qmdestroy 103");
        node.filesBy(task).replace("user.cfg", bytes("user:carol@pve:1:0::::::\n"));
        long last = write("user.cfg", "user:dave@pve:1:0::::::\n");
        node.filesBy(task).delete(GUEST);

        // when
        JsonNode version = client.json("/version?path=user.cfg");

        // then
        assertTrue(client.json("/versions?path=user.cfg").at("/versions/0/index").asLong() > last);
        assertEquals(last, version.get("index").asLong());
        assertEquals(
                last, client.json("/version?path=user.cfg&at=now").at("/change/after").asLong());
    }

    @Test
    void shouldTellGuestsWithOneIdApartByNameAndByMoment() throws Exception {
        long edited = write(GUEST, "name: old-dns\nmemory: 640\n");
        node.filesBy(nextProcess()).delete(GUEST);
        write("other.cfg", "a\n");
        write(GUEST, "name: build-new\nmemory: 256\n");

        for (String question : List.of("about=old-dns", "about=103&until=" + edited)) {
            JsonNode answer = client.json("/changes?setting=memory&" + question);

            assertEquals("vm 103 old-dns", answer.at("/guest/object").asString());
            assertTrue(answer.findValuesAsString("what").contains("memory 512 -> 640"));
            assertTrue(answer.at("/notes/0").asString().contains("vm 103 build-new"));
        }
        assertEquals(List.of("created on node1"), rows("about=103"));
    }

    @Test
    void shouldTakeAWordAsTheCommandDoesAndSearchForAnyOther() throws Exception {
        write(GUEST, "name: old-dns\nmemory: 640\n");
        write("user.cfg", "user:carol@pve:1:0::::::\n");
        String id = client.json("/changes?about=103").at("/changes/0/changeName").asString();

        for (String word : List.of("/etc/pve/qemu-server/103.conf", "103.conf", id, "old-d")) {
            assertEquals(List.of("memory 512 -> 640"), rows("about=" + word), word);
        }
        assertEquals(List.of("removed"), rows("about=bob@pve"));
        assertEquals(List.of("removed"), rows("about=bob"));
        assertEquals(List.of(), rows("about=nothing"));
        assertEquals(400, client.get("/api/v1/changes?about=103&guest=103").statusCode());
    }

    @Test
    void shouldNameTheMeaningOfAWordAndRestoreAPathAsAPath() throws Exception {
        // given
        long before = write(GUEST, "name: sdn\nmemory: 640\n");
        write(GUEST, "name: sdn\nmemory: 768\n");
        write(SDN.getFirst(), "# wrong\n");
        String body = "{\"path\":\"%s\",\"at\":\"" + before + "\"}";

        // when
        String note = client.json("/changes?about=sdn").at("/notes/0").asString();
        int ofLink = client.send("POST", "/api/v1/restore", body.formatted("local")).statusCode();
        int ofPath = client.send("POST", "/api/v1/restore", body.formatted("sdn")).statusCode();

        // then
        assertEquals("the name sdn is taken for the path sdn; give 'vm:103' for vm 103 sdn", note);
        assertEquals(List.of(400, 200), List.of(ofLink, ofPath));
        assertEquals("# sdn/zones.cfg\n", client.get("/api/v1/file?path=" + SDN.getFirst()).body());
        assertEquals(
                List.of("memory 640 -> 768", "memory 512 -> 640"),
                rows("about=vm:103&setting=Memory&by=ROOT"));
    }

    @Test
    void shouldRestoreNoPathWithAnEmptyName() throws Exception {
        String body = "{\"path\":\"%s\",\"at\":\"" + lastIndex() + "\"}";
        write(SDN.getFirst(), "# kept\n");

        for (String path : List.of("/", "sdn/", "/sdn", "/etc/pve/", "sdn//zones.cfg")) {
            assertEquals(
                    400,
                    client.send("POST", "/api/v1/restore", body.formatted(path)).statusCode(),
                    path);
        }
        assertEquals("# kept\n", client.get("/api/v1/file?path=" + SDN.getFirst()).body());
        assertEquals(200, client.send("POST", "/api/v1/restore", body.formatted("")).statusCode());
    }

    @Test
    void shouldNameNoSecretFileToAReadOnlyToken() throws Exception {
        // given
        long secret = write("priv/hidden-name", "made-up\n");
        write("other.cfg", "a\n");
        node.move("priv/hidden-name", "moved");
        write("priv/hidden-name", "again\n");
        ServedNode.Client reader = node.token("reader", /* isReadOnly= */ true);

        // then
        for (String question :
                List.of(
                        "moment",
                        "moment?at=" + secret,
                        "versions",
                        "versions?path=moved",
                        "version?path=moved&at=" + secret,
                        "changes?about=hidden-name",
                        "compare?path=hidden-name")) {
            String answer = reader.get("/api/v1/" + question).body();
            assertFalse(answer.contains("priv"), question + answer);
        }
        assertTrue(
                client.json("/changes?about=hidden-name").toString().contains("priv/hidden-name"));
        assertEquals(403, reader.get("/api/v1/changes?about=priv/hidden-name").statusCode());
    }

    private List<String> rows(String question) throws Exception {
        return client.json("/changes?" + question).findValuesAsString("what");
    }

    private String content(String path, JsonNode index) throws Exception {
        return client.get("/api/v1/file?path=" + path + "&at=" + index).body();
    }

    /** Returns the last entry of the save. */
    private long write(String path, String text) throws Exception {
        node.filesBy(nextProcess()).replace(path, bytes(text));
        return lastIndex();
    }

    private long lastIndex() throws Exception {
        return client.json("/session").get("lastIndex").asLong();
    }

    private Author nextProcess() {
        processId++;
        return new Author(0, 0, processId, "vim");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
