package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The history, and restorations, over the web interface. */
@Timeout(1_200)
@Tag("slow")
class HistoryPagesTest {
    @TempDir Path dir;
    private ServedNode node;
    private ServedNode.Client client;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
        client = node.login();
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private void write(String path, String text) throws Exception {
        node.files().replace(path, text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void shouldReturnEachChangeOnceOverAllPages() throws Exception {
        // given
        for (int i = 0; i < 10; i++) {
            write("a", "a" + i);
            write("b", "b" + i);
        }

        // when
        List<Long> whole = indexes(client.json("/history?limit=1000"));
        List<Long> paged = new ArrayList<>();
        JsonNode page = client.json("/history?limit=7");
        paged.addAll(indexes(page));
        while (!page.get("next").isNull()) {
            page = client.json("/history?limit=7&before=" + page.get("next").asLong());
            paged.addAll(indexes(page));
        }

        // then
        assertEquals(20, whole.size(), whole::toString);
        assertEquals(whole, paged);
    }

    @Test
    void shouldReturnWholeChangesOfTheConfigurationOnRequest() throws Exception {
        // given
        write("a", "1");
        write("a", "2");
        node.submit(new Mutation.MakeDirectory(Location.of("ha")));
        write("ha/manager_status", "{}");
        write("b", "1");
        write("storage.cfg~", "1");

        // when
        JsonNode page = client.json("/history?edits=true&limit=2");
        JsonNode rest = client.json("/history?edits=true&before=" + page.get("next").asLong());

        // then
        assertEquals(List.of("b", "ha"), page.get("changes").findValuesAsString("path"));
        assertEquals(List.of("a"), rest.get("changes").findValuesAsString("path"));
        assertTrue(rest.get("next").isNull());
        assertEquals(400, client.get("/api/v1/history?edits=yes").statusCode());
    }

    @Test
    void shouldReturnANewChangeAtOnce() throws Exception {
        for (int i = 0; i < 5; i++) {
            write("a", "text " + i);

            JsonNode newest = client.json("/history?path=a&limit=1").at("/changes/0");
            assertEquals(i == 0 ? "create" : "write", newest.get("kind").asString());
            assertEquals(client.json("/tree").get("index"), newest.get("index"));
        }
    }

    @Test
    void shouldRestoreOnlyWhatWasPreviewed() throws Exception {
        // given
        write("a", "old\n");
        long then = client.json("/tree").get("index").asLong();
        write("a", "new\n");
        long later = client.json("/tree").get("index").asLong();
        String question = "{\"path\":\"a\",\"at\":\"" + then + "\"%s}";

        // when
        JsonNode preview = restore(200, question.formatted(",\"dryRun\":true"));
        write("a", "newer\n");
        String plan = ",\"plan\":\"" + preview.get("plan").asString() + "\"";
        restore(409, question.formatted(plan));
        String between = client.get("/api/v1/file?path=a").body();
        restore(200, question.formatted(""));

        // then
        assertEquals("removed", preview.at("/actions/0/difference/lines/0/kind").asString());
        assertEquals("newer\n", between);
        assertEquals("old\n", client.get("/api/v1/file?path=a").body());
        assertEquals("new\n", client.get("/api/v1/file?path=a&at=" + later).body());
    }

    @Test
    void shouldReportTheFindingsOfARestore() throws Exception {
        node.files().makeDirectoriesAbove("nodes/node1/qemu-server/100.conf");
        write("storage.cfg", "dir: local\n");
        long then = client.json("/tree").get("index").asLong();
        write("storage.cfg", "dir: local\n\ndir: fast\n\tcontent images\n");
        write("nodes/node1/qemu-server/100.conf", "scsi0: fast:100/vm-100-disk-0.raw\n");

        JsonNode preview =
                restore(
                        200,
                        "{\"path\":\"storage.cfg\",\"at\":\"%d\",\"dryRun\":true}".formatted(then));

        assertTrue(preview.get("findings").toString().contains("fast"), preview::toString);
    }

    @Test
    void shouldPlanWithAsManyRoundTripsForManyGuestsAsForFew() throws Exception {
        for (String directory : List.of("nodes", "nodes/node1", "nodes/node1/qemu-server")) {
            node.files().makeDirectory(directory);
        }

        assertEquals(roundTripsOfPlansWithGuests(100, 102), roundTripsOfPlansWithGuests(102, 130));
    }

    private int roundTripsOfPlansWithGuests(int firstId, int endId) throws Exception {
        for (int id = firstId; id < endId; id++) {
            write("nodes/node1/qemu-server/%d.conf".formatted(id), "cores: 1\n");
        }
        long then = client.json("/tree").get("index").asLong();
        write("user.cfg", "acl:1:/vms/%d:root@pam:NoAccess:\n".formatted(firstId));
        long change = client.json("/tree").get("index").asLong();
        node.lookCount.set(0);

        restore(200, "{\"path\":\"\",\"at\":\"%d\",\"dryRun\":true}".formatted(then));
        HttpResponse<String> undo =
                client.send(
                        "POST",
                        "/api/v1/undo",
                        "{\"change\":%d,\"dryRun\":true}".formatted(change));

        assertEquals(200, undo.statusCode(), undo::body);
        return node.lookCount.get();
    }

    @Test
    void shouldRefuseChangesWithAReadOnlyToken() throws Exception {
        write("a", "old\n");

        HttpResponse<String> answer =
                node.token("reader", true)
                        .send("POST", "/api/v1/restore", "{\"path\":\"a\",\"at\":\"1\"}");

        assertEquals(403, answer.statusCode());
    }

    @Test
    void shouldStreamChangesAndContinueAfterAReconnect() throws Exception {
        // given
        write("a", "1");
        long start = client.json("/tree").get("index").asLong();
        write("a", "2");

        // when
        List<Long> seen = new ArrayList<>();
        try (Stream<String> lines = client.lines("/api/v1/watch?path=a&since=" + start)) {
            Iterator<String> line = lines.iterator();
            seen.add(nextId(line));
            write("b", "not asked for");
            write("a", "3");
            seen.add(nextId(line));
        }

        // then
        List<Long> told = new ArrayList<>();
        for (JsonNode change : client.json("/history?since=" + start).get("changes")) {
            if (change.get("path").asString().equals("a")) {
                told.add(0, change.get("index").asLong());
            }
        }
        assertEquals(told, seen);
    }

    @Test
    void shouldStreamAllThatHappensOnceTheClientHasTheHeaders() throws Exception {
        // given
        node.submit(new Mutation.LogMessage(6, 1, "node1", "root", "test", "earlier"));
        node.delayBy(Duration.ofMillis(100));
        try (Stream<String> lines = client.lines("/api/v1/watch")) {
            // when
            node.submit(new Mutation.Create(Location.of("first")));
            node.submit(new Mutation.LogMessage(6, 1, "node1", "root", "test", "second"));

            // then
            List<String> seen = lines.filter(line -> line.startsWith("data:")).limit(2).toList();
            assertTrue(seen.toString().contains("first"), seen::toString);
            assertTrue(seen.toString().contains("second"), seen::toString);
        }
    }

    @Test
    void shouldStreamAnAtomicWriteAsOneChangeWhenItIsComplete() throws Exception {
        long start = client.json("/tree").get("index").asLong();
        try (Stream<String> lines = client.lines("/api/v1/watch?since=" + start)) {
            // when: another change comes in between
            node.submit(new Mutation.Create(Location.of("a.tmp.7")));
            write("b", "text");
            node.move("a.tmp.7", "a");

            // then
            List<String> seen =
                    lines.filter(line -> line.startsWith("data: {\"index\""))
                            .limit(2)
                            .map(line -> line.replaceAll(".*\"path\":\"([^\"]*)\".*", "$1"))
                            .toList();
            assertEquals(List.of("b", "a"), seen);
        }
    }

    /** The daemon may judge the newest entry only after it has shown it. */
    @ParameterizedTest
    @CsvSource({"true, newest", "false, older"})
    void shouldReadNoStepsForEditsWhileTheDaemonKnowsNoLastingChange(
            boolean isOfEdits, String first) throws Exception {
        // given
        long start = client.json("/tree").get("index").asLong();
        node.submit(new Mutation.Create(Location.of("older")));
        node.submit(new Mutation.Create(Location.of("newest")));
        node.deniesLastingChange.set(true);

        // when
        try (Stream<String> lines =
                client.lines("/api/v1/watch?edits=" + isOfEdits + "&since=" + start)) {
            String event = lines.filter(line -> line.startsWith("data:")).findFirst().orElse("");

            // then
            assertTrue(event.contains("\"path\":\"" + first + '"'), event);
        }
    }

    @Test
    void shouldReportAGapInTheStream() throws Exception {
        write("a", "1");

        try (Stream<String> lines = client.lines("/api/v1/watch?since=900")) {
            String event = lines.filter(line -> line.startsWith("event:")).findFirst().orElse("");
            assertEquals("event: gap", event);
        }
    }

    @Test
    void shouldShowPrivateLinesOnlyIfSecretsAreRequested() throws Exception {
        node.files().makeDirectory("priv");
        write("priv/key", "made-up\n");

        String whole = client.json("/compare?from=1").toString();
        String named = client.json("/compare?path=priv/key&from=1").toString();
        String asked = client.json("/compare?from=1&withPrivate=true").toString();

        assertTrue(whole.contains("priv/key"), whole);
        assertFalse(whole.contains("made-up") || named.contains("made-up"), whole + named);
        assertTrue(asked.contains("made-up"), asked);
    }

    @Test
    void shouldRecordTheAuthorOfARestoration() throws Exception {
        // given: Anna asked for the link that this client has logged in with
        write("a", "old\n");
        long then = client.json("/tree").get("index").asLong();
        write("a", "new\n");

        // when
        restore(200, "{\"path\":\"a\",\"at\":\"" + then + "\"}");

        // then
        JsonNode changes = client.json("/history?path=a&by=jpmxcfs-web").get("changes");
        assertFalse(changes.isEmpty());
        assertEquals("a", changes.at("/0/path").asString());
        assertEquals(4_711, changes.at("/0/by/loginUid").asInt());
        assertEquals(changes, client.json("/history?path=a&by=4711").get("changes"));
        assertTrue(client.json("/history?by=nobody-like-that").get("changes").isEmpty());
    }

    private static Long nextId(Iterator<String> lines) {
        String line = lines.next();
        while (!line.startsWith("id: ")) {
            line = lines.next();
        }
        return Long.valueOf(line.substring("id: ".length()));
    }

    private JsonNode restore(int status, String question) throws Exception {
        HttpResponse<String> answer = client.send("POST", "/api/v1/restore", question);
        assertEquals(status, answer.statusCode(), answer::body);
        return StatusJson.parse(answer.body());
    }

    private static List<Long> indexes(JsonNode history) {
        List<Long> indexes = new ArrayList<>();
        history.get("changes").forEach(change -> indexes.add(change.get("index").asLong()));
        return indexes;
    }
}
