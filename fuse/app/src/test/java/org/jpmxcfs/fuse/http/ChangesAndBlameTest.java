package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The routes that speak of objects and settings. */
@Tag("slow")
class ChangesAndBlameTest {
    private static final String GUEST = "nodes/node1/qemu-server/103.conf";

    @TempDir Path dir;
    @AutoClose private ServedNode node;
    private ServedNode.Client client;
    private int processId = 100;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
        node.files().makeDirectoriesAbove(GUEST);
        write(GUEST, "name: db\ncores: 2\nmemory: 4096\ncipassword: hunter2\n");
        write(GUEST, "name: db\ncores: 2\nmemory: 512\ncipassword: hunter2\n");
        write("storage.cfg", "dir: nas\n\tpath /nas\n");
        write(GUEST, "name: db\ncores: 4\nmemory: 512\ncipassword: hunter3\n");
        client = node.login();
    }

    @Test
    void shouldFilterByGuestAndSettingAndPage() throws Exception {
        JsonNode first = client.json("/changes?guest=db&setting=memory&limit=1");
        JsonNode second =
                client.json("/changes?guest=103&setting=memory&before=" + first.get("next"));

        assertEquals(List.of("memory 4096 -> 512"), first.findValuesAsString("what"));
        assertEquals(List.of("vm 103 db"), first.get("changes").findValuesAsString("object"));
        assertEquals("alice@pve", first.at("/changes/0/author").asString());
        assertEquals(List.of("created: memory set to 4096"), second.findValuesAsString("what"));
        assertTrue(second.get("next").isNull());
    }

    @Test
    void shouldListTheJobsOfAGuestAndMarkAChangeThatAlsoConcernsOthers() throws Exception {
        write("jobs.cfg", "vzdump: nightly\n\tvmid 100\n");
        write("jobs.cfg", "vzdump: nightly\n\tvmid 100,103,104\n");
        write("jobs.cfg", "vzdump: nightly\n\tvmid 100,104\n");

        JsonNode answer = client.json("/changes?about=db&limit=2");

        assertEquals(List.of("vmid -103", "vmid +103"), answer.findValuesAsString("what"));
        assertTrue(answer.at("/changes/0/shared").isMissingNode());
        assertTrue(answer.at("/changes/1/shared").asBoolean());
    }

    @Test
    void shouldFilterByAListOfSettings() throws Exception {
        for (String subject : List.of("", "&guest=db")) {
            String list = ServedNode.encoded("memory, co*,");

            JsonNode answer = client.json("/changes?limit=2&setting=" + list + subject);

            assertEquals(
                    List.of("cores 2 -> 4", "memory 4096 -> 512"),
                    answer.findValuesAsString("what"));
        }
    }

    @Test
    void shouldFilterByAnAuthorAsARowShowsIt() throws Exception {
        // given
        String task = "task UPID:node1";
        List<Author> authors =
                List.of(
                        new Author(0, 0, 21, "sed"),
                        new Author(0, 54_321, 22, "sed"),
                        new Author(0, 0, 23, "vim"),
                        new Author(0, 0, 24, task, "root@pam", "qmrestore 103"),
                        new Author(0, 0, 25, task, "root@pam", "qmclone 103"));
        for (Author by : authors) {
            node.filesBy(by).replace("file" + by.pid(), new byte[] {'x'});
        }

        for (String shown : List.of("root (sed)", "54321 (sed)", "root (qmrestore)")) {
            // when
            String by = "?by=" + ServedNode.encoded(shown);

            // then
            assertEquals(List.of(shown), client.json("/changes" + by).findValuesAsString("author"));
            assertEquals(1, client.json("/history" + by + "&edits=true").get("changes").size());
        }
    }

    @Test
    void shouldSayThatRedactedChangesWereNotSearched() throws Exception {
        assertFalse(client.json("/changes?search=nas").has("unsearched"));

        write("storage.cfg", Names.ofBytes(RemovedContent.ofSize(80)));

        assertEquals(
                "not searched: 1 change of storage.cfg, whose content is redacted or unreadable",
                client.json("/changes?search=nas").path("unsearched").asString());
        assertFalse(client.json("/changes").has("unsearched"));
        assertFalse(client.json("/changes?guest=db&setting=memory").has("unsearched"));
    }

    @Test
    void shouldGiveLongListsWholeOnShorterPages() throws Exception {
        String rules =
                IntStream.range(0, 3_000)
                        .mapToObj(i ->
                                "IN DROP -p tcp -dport %d # %s\n".formatted(i, "x".repeat(280)))
                        .collect(Collectors.joining());
        node.files().makeDirectoriesAbove("firewall/cluster.fw");
        for (int port = 1; port <= 7; port++) {
            write(
                    "firewall/cluster.fw",
                    "[RULES]\n" + rules + "IN ACCEPT -p tcp -dport " + port + "\n");
        }

        JsonNode first = client.json("/changes?path=firewall/cluster.fw");
        JsonNode second =
                client.json("/changes?path=firewall/cluster.fw&before=" + first.get("next"));

        assertEquals(5, first.get("changes").size());
        assertEquals(2, second.get("changes").size());
        assertTrue(second.get("next").isNull());
        JsonNode setting = first.at("/changes/0/files/0/objects/0/settings/0");
        assertEquals(3_001, setting.get("before").asString().lines().count());
        assertEquals(3_001, setting.get("after").asString().lines().count());
    }

    @Test
    void shouldBlameNowAndAtAMoment() throws Exception {
        long number = client.json("/changes?setting=memory").at("/changes/0/index").asLong();

        JsonNode now = setting(client.json("/blame?guest=db"), "memory");
        JsonNode then = setting(client.json("/blame?path=" + GUEST + "&at=" + number), "cores");

        assertEquals("512", now.get("value").asString());
        assertEquals(number, now.at("/change/index").asLong());
        assertEquals("2", then.get("value").asString());
    }

    @Test
    void shouldShowAReadOnlyTokenNoSecretAndNothingPrivate() throws Exception {
        // given
        ServedNode.Client reader = node.token("reader", true);
        write("priv/hidden.pw", "x\n");
        write("priv/hidden.old", "y\n");
        node.move("priv/hidden.old", "public.txt");

        // when
        List<String> answers = new ArrayList<>();
        for (String question :
                List.of(
                        "/changes",
                        "/changes?path=public.txt",
                        "/changes?setting=*",
                        "/blame?guest=db")) {
            answers.add(reader.json(question).toString());
        }

        // then
        String all = String.join("\n", answers);
        assertTrue(all.contains("cipassword"), all);
        assertFalse(all.contains("hunter") || all.contains("priv") || all.contains("hidden"), all);
        assertTrue(reader.json("/changes?search=hunter").get("changes").isEmpty());
        assertEquals(403, reader.get("/api/v1/changes?path=priv").statusCode());
        assertEquals(403, reader.get("/api/v1/blame?path=priv/hidden.pw").statusCode());
        assertTrue(client.json("/changes").toString().contains("priv/hidden.pw"));
    }

    @Test
    void shouldTakeAGuestWithAllItsPartsInEachRoute() throws Exception {
        long start = client.json("/changes").at("/changes/0/index").asLong();
        write("user.cfg", "acl:1:/vms/103:carol@pve:PVEVMUser:\n");
        write(GUEST, "name: db\ncores: 4\n");

        JsonNode blame = client.json("/blame?guest=db");
        JsonNode compared = client.json("/compare?guest=db&from=" + start);

        assertTrue(client.json("/changes?guest=db").toString().contains("PVEVMUser granted"));
        assertEquals(List.of(GUEST, "user.cfg"), compared.findValuesAsString("pathAfter"));
        assertEquals(
                List.of("cores", "name", "node", "permission carol@pve PVEVMUser"),
                blame.get("settings").findValuesAsString("label"));
        assertEquals(
                List.of("cipassword", "memory"), blame.get("removed").findValuesAsString("label"));
        assertFalse((blame.toString() + compared).contains("hunter"));
    }

    @Test
    void shouldRefuseWhatNamesNoSubject() throws Exception {
        assertEquals(404, client.get("/api/v1/changes?guest=nobody").statusCode());
        assertEquals(400, client.get("/api/v1/changes?guest=db&path=nodes").statusCode());
        assertEquals(400, client.get("/api/v1/blame").statusCode());
    }

    @Test
    void shouldRefuseSecondsSince1970WithTheWayToWriteThem() throws Exception {
        for (String question : List.of("changes?since", "history?since", "blame?guest=db&at")) {
            var answer = client.get("/api/v1/" + question + "=1732287600");

            assertEquals(400, answer.statusCode(), question);
            assertTrue(answer.body().contains("@1732287600"), answer::body);
        }
    }

    @Test
    void shouldTakeAnEndBeyondTheHistoryForNoLimit() throws Exception {
        for (String route : List.of("/changes", "/history")) {
            assertEquals(client.json(route), client.json(route + "?until=999999999"));
        }
    }

    private static JsonNode setting(JsonNode blame, String label) {
        return blame.findParents("label").stream()
                .filter(setting -> setting.get("label").asString().equals(label))
                .findFirst()
                .orElseThrow();
    }

    /** Writes a file as a request of its own. */
    private void write(String path, String text) throws IOException {
        processId++;
        Author by =
                new Author(
                        0,
                        Author.NO_LOGIN,
                        processId,
                        "pvedaemon worke",
                        "alice@pve",
                        "request " + processId);
        node.filesBy(by).replace(path, text.getBytes(StandardCharsets.UTF_8));
    }
}
