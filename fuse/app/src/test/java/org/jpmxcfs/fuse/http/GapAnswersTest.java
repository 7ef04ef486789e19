package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jpmxcfs.fuse.cli.InterruptedNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the routes say about a time at which the node has recorded nothing. */
@Tag("slow")
class GapAnswersTest {
    private static final String GUEST = InterruptedNode.pathOf(100);
    private static final String GAP = "in a gap of the history";
    private static final String PAUSED = "recording is paused";

    @AutoClose private ServedNode node;
    private Instant time;

    @BeforeEach
    void missChanges(@TempDir Path directory) throws Exception {
        try (InterruptedNode observer = new InterruptedNode(directory)) {
            observer.save(100);
            observer.begin(InterruptedNode.Outage.STOPPED_OBSERVER);
            observer.save(100);
            time = observer.now();
            observer.write("priv/shadow.cfg", "anna:$5$salt$hash:\n");
            observer.catchUp();
            observer.stop();
            node = new ServedNode(observer.data().path());
        }
    }

    @Test
    void shouldNameTheGapInEachAnswer() throws Exception {
        ServedNode.Client client = node.login();
        String restore =
                "{\"path\": \"%s\", \"at\": \"%s\", \"dryRun\": true}".formatted(GUEST, time);

        for (String route :
                List.of("/tree?at=", "/compare?from=", "/blame?guest=100&at=", "/version?at=")) {
            assertTrue(client.json(route + time).at("/warnings/0").asString().contains(GAP), route);
        }
        HttpResponse<String> file = client.get("/api/v1/file?path=" + GUEST + "&at=" + time);
        assertTrue(file.headers().firstValue("jpmxcfs-warning").orElseThrow().contains(GAP));
        String ofGuest = client.send("POST", "/api/v1/restore", restore).body();
        assertTrue(ofGuest.contains("back to 2026-01-01 00:00 ("), ofGuest);
        HttpResponse<String> whole =
                client.send("POST", "/api/v1/restore", restore.replace(GUEST, ""));
        assertEquals(409, whole.statusCode());
        assertTrue(whole.body().contains(GAP), whole::body);
        HttpResponse<String> missing = client.get("/api/v1/tree?path=other&at=" + time);
        assertEquals(404, missing.statusCode());
        assertTrue(missing.body().contains(GAP), missing::body);
        assertFalse(client.json("/tree?at=now").has("warnings"));
    }

    @Test
    void shouldNameTheGapInTheChangeThatEndsIt() throws Exception {
        ServedNode.Client client = node.login();

        for (String route : List.of("/changes?about=100", "/versions?path=" + GUEST)) {
            List<String> gaps = client.json(route).findValuesAsString("gap");

            assertEquals(
                    1,
                    gaps.stream().filter(gap -> gap.startsWith("not recorded from")).count(),
                    route);
        }
    }

    @Test
    void shouldWarnInEachAnswerAboutThePresentWhileNothingIsRecorded() throws Exception {
        ServedNode.Client client = node.login();
        List<String> routes =
                List.of(
                        "/changes",
                        "/blame?guest=100",
                        "/history",
                        "/version",
                        "/compare",
                        "/tree",
                        "/find?text=100",
                        "/guests",
                        "/guests/moves");
        for (String route : routes) {
            assertFalse(client.json(route).has("warnings"), route);
        }
        assertFalse(client.json("/status").has("whyNotRecording"));

        node.stopRecording(PAUSED);

        for (String route : routes) {
            JsonNode answer = client.json(route);
            assertTrue(answer.at("/warnings/0").asString().contains(PAUSED), route);
            assertEquals(PAUSED, answer.path("whyNotRecording").asString(), route);
        }
        JsonNode acrossGap = client.json("/compare?from=" + time);
        assertTrue(acrossGap.at("/warnings/0").asString().contains(GAP));
        assertTrue(acrossGap.at("/warnings/1").asString().contains(PAUSED));
        assertEquals(PAUSED, client.json("/status").path("whyNotRecording").asString());
        long index = client.json("/tree").path("index").asLong();
        assertFalse(client.json("/tree?at=" + index).has("warnings"));
        assertFalse(client.json("/history?until=" + index).has("warnings"));
    }

    @Test
    void shouldWarnWithAFileAndWithItsAbsenceWhileNothingIsRecorded() throws Exception {
        ServedNode.Client client = node.login();
        String file = "/api/v1/file?path=" + GUEST;
        assertEquals(List.of(), client.get(file).headers().allValues("jpmxcfs-warning"));

        node.stopRecording(PAUSED + ",\nin two lines");

        for (String route : List.of(file, file + "&at=now")) {
            HttpResponse<String> answer = client.get(route);
            assertEquals(200, answer.statusCode());
            assertTrue(
                    answer.headers().firstValue("jpmxcfs-warning").orElseThrow().contains(PAUSED));
        }
        for (String route : List.of("/api/v1/file?path=new", "/api/v1/tree?path=new")) {
            HttpResponse<String> missing = client.get(route);
            assertEquals(404, missing.statusCode());
            assertTrue(missing.body().contains(PAUSED), missing::body);
        }
    }

    @Test
    void shouldNameNoSecretFileToAReadOnlyToken() throws Exception {
        ServedNode.Client reader = node.token("report", /* isReadOnly= */ true);

        for (String route :
                List.of("/tree?at=", "/compare?from=", "/blame?guest=100&at=", "/version?at=")) {
            String warning = reader.json(route + time).at("/warnings/0").asString();
            assertTrue(warning.endsWith("changed within the gap: " + GUEST), warning);
        }
        assertTrue(node.login().json("/tree?at=" + time).toString().contains("priv/shadow.cfg"));
    }
}
