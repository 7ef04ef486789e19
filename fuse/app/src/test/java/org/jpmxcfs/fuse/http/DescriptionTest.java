package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.NonValidationKeyword;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Compares {@code openapi.json} with the actual answers. */
@Tag("slow")
class DescriptionTest {
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";

    /** The rules for schemas in OpenAPI 3.1; all else in a description is no rule. */
    private static final Dialect RULES =
            Dialect.builder(Dialects.getDraft202012())
                    .unknownKeywordFactory((word, context) -> new NonValidationKeyword(word))
                    .build();

    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDialect(RULES);

    @TempDir Path dir;
    private ServedNode node;
    private ServedNode.Client client;
    private JsonNode description;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
        for (String directory : new String[] {"priv", "nodes", "nodes/node1", "nodes/node2"}) {
            node.files().makeDirectory(directory);
        }
        node.files().makeDirectory("nodes/node1/qemu-server");
        node.files().makeDirectory("nodes/node2/qemu-server");
        node.files().replace(GUEST, "cores: 2\n".getBytes(StandardCharsets.UTF_8));
        node.files().replace(GUEST, "cores: 4\n".getBytes(StandardCharsets.UTF_8));
        node.move(GUEST, "nodes/node2/qemu-server/100.conf");
        node.move("nodes/node2/qemu-server/100.conf", GUEST);
        node.files().replace("priv/key", new byte[] {0, 1, 2});
        client = node.login();
        description = client.json("/openapi.json");
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /session      | /session
                    /status       | /status
                    /health       | /health
                    /members      | /members
                    /samples      | /samples
                    /tree         | /tree
                    /tree         | /tree?search=CONF&limit=1
                    /tree         | /tree?path=nodes&at=3
                    /tree         | /tree?path=priv/key
                    /tree         | /tree?path=nodes&numeric=true
                    /find         | /find?text=node&limit=2
                    /history      | /history?limit=2
                    /history      | /history?path=nodes/node1/qemu-server/100.conf&since=2
                    /changes      | /changes?limit=3
                    /changes      | /changes?guest=100&setting=cores
                    /changes      | /changes?about=cores
                    /moment       | /moment
                    /moment       | /moment?at=0
                    /versions     | /versions?path=nodes&limit=1
                    /versions     | /versions
                    /version      | /version?path=nodes/node1/qemu-server/100.conf
                    /version      | /version?path=priv/key&at=1
                    /blame        | /blame?guest=100
                    /compare      | /compare?from=1
                    /compare      | /compare?path=nodes/node1/qemu-server/100.conf
                    /check        | /check
                    /log          | /log
                    /guests       | /guests
                    /guests       | /guests?node=node1&limit=1
                    /guests/moves | /guests/moves
                    """)
    void shouldAnswerAsDescribed(String path, String question) throws Exception {
        JsonNode answer = client.json(question);

        requireValid(schema(path, "get"), answer);
        assertFalse(answer.isEmpty(), "the answer tells something");
    }

    @Test
    void shouldUndoWhatAddsAFindingOnlyIfForced() throws Exception {
        node.files().replace("storage.cfg", "dir: a\n\tpath /a\n".getBytes(StandardCharsets.UTF_8));
        String change = "{\"change\":" + client.json("/tree").get("index").asLong();
        node.files()
                .replace(
                        "jobs.cfg",
                        "vzdump: j\n\tall 1\n\tstorage a\n".getBytes(StandardCharsets.UTF_8));

        HttpResponse<String> refused = client.send("POST", "/api/v1/undo", change + "}");
        JsonNode forced =
                parse(client.send("POST", "/api/v1/undo", change + ",\"force\":true}").body());

        assertEquals(409, refused.statusCode());
        assertTrue(refused.body().contains("job j uses storage a"), refused.body());
        assertTrue(forced.get("findings").toString().contains("jobs.cfg"), forced::toString);
        assertTrue(node.files().read("storage.cfg").isEmpty());
    }

    @Test
    void shouldUndoAsDescribedAndRefuseAnOutdatedPlan() throws Exception {
        // given
        node.files().replace("storage.cfg", "dir: a\n\tpath /a\n".getBytes(StandardCharsets.UTF_8));
        String change = "{\"change\":" + client.json("/tree").get("index").asLong();
        JsonNode preview =
                parse(client.send("POST", "/api/v1/undo", change + ",\"dryRun\":true}").body());

        // when
        HttpResponse<String> outdated =
                client.send("POST", "/api/v1/undo", change + ",\"plan\":\"other\"}");
        JsonNode done =
                parse(
                        client.send(
                                        "POST",
                                        "/api/v1/undo",
                                        change + ",\"plan\":" + preview.get("plan") + "}")
                                .body());

        // then
        requireValid(schema("/undo", "post"), preview);
        requireValid(schema("/undo", "post"), done);
        assertEquals(409, outdated.statusCode());
        assertFalse(preview.get("done").asBoolean());
        assertTrue(done.get("done").asBoolean(), done::toString);
        assertTrue(node.files().read("storage.cfg").isEmpty());
        assertEquals(400, client.send("POST", "/api/v1/undo", "{}").statusCode());
    }

    @Test
    void shouldEndATrialAsDescribed() throws Exception {
        // given
        DataDirectory data = new DataDirectory(dir);
        new Trials(node.files(), () -> OpenPast.of(data), InstantSource.system())
                .begin(Author.UNKNOWN, "node1", Duration.ofMinutes(5), List.of("storage.cfg"));

        // when
        HttpResponse<String> answer =
                client.send("POST", "/api/v1/trial", "{\"action\":\"confirm\"}");

        // then
        assertEquals(200, answer.statusCode(), answer::body);
        requireValid(schema("/trial", "post"), parse(answer.body()));
        assertTrue(parse(answer.body()).get("kept").asBoolean());
        String undo = "{\"action\":\"undo\"}";
        assertEquals(409, client.send("POST", "/api/v1/trial", undo).statusCode());
    }

    @Test
    void shouldNameTheAuthorsOfATrialInTheStatusAndInTheClusterLog() throws Exception {
        // given
        List<String> paths = List.of("storage.cfg");
        new Trials(node.files(), () -> OpenPast.of(new DataDirectory(dir)), InstantSource.system())
                .begin(Author.UNKNOWN, "node1", Duration.ofMinutes(5), paths);
        ((SequencedFiles) node.files())
                .by(new Author(0, 54_321, 8, "vim"))
                .replace("storage.cfg", new byte[] {'#'});
        node.show(new NodeStatus.Trial("root", "node1", 300, paths, paths));

        // when
        JsonNode status = client.json("/status");
        client.send("POST", "/api/v1/trial", "{\"action\":\"undo\"}");

        // then
        requireValid(schema("/status", "get"), status);
        assertEquals("54321 (vim)", status.at("/trial/files/0/changedBy/0").asString());
        assertTrue(status.at("/trial/files/0/reverted").asBoolean());
        assertEquals("reverted the edits of 54321 (vim): storage.cfg", node.logged.get(1));
    }

    @Test
    void shouldRestoreAsDescribed() throws Exception {
        String question = "{\"path\":\"%s\",\"at\":\"%d\",\"dryRun\":%s}";
        long before = client.json("/history?path=" + GUEST).at("/changes/2/index").asLong();

        for (boolean isDry : new boolean[] {true, false}) {
            HttpResponse<String> answer =
                    client.send(
                            "POST", "/api/v1/restore", question.formatted(GUEST, before, isDry));

            assertEquals(200, answer.statusCode(), answer::body);
            requireValid(schema("/restore", "post"), parse(answer.body()));
        }
    }

    @Test
    void shouldReportProblemsAsDescribed() throws Exception {
        HttpResponse<String> answer = client.get("/api/v1/tree?path=nothing");

        assertEquals(404, answer.statusCode());
        assertEquals(
                "application/problem+json",
                answer.headers().firstValue("content-type").orElseThrow());
        requireValid("#/components/schemas/Problem", parse(answer.body()));
    }

    @Test
    void shouldDescribeEveryEndpoint() throws Exception {
        Set<String> unknown = new TreeSet<>();
        description
                .get("paths")
                .propertyNames()
                .forEach(path -> {
                    if (isUnknown(path)) {
                        unknown.add(path);
                    }
                });

        assertEquals(Set.of(), unknown);
        assertEquals("3.1.0", description.get("openapi").asString());
    }

    private boolean isUnknown(String path) {
        try {
            boolean isChange = !description.at("/paths/" + path.replace("/", "~1")).has("get");
            String address = "/api/v1" + path;
            // Events have no end: it is enough that they are refused to strangers.
            HttpResponse<String> answer =
                    path.equals("/watch")
                            ? client.get(address + "?path=..")
                            : isChange ? client.send("POST", address, "[]") : client.get(address);
            return answer.statusCode() == 404;
        } catch (Exception e) {
            throw new AssertionError(path, e);
        }
    }

    private String schema(String path, String method) {
        return "#/paths/"
                + path.replace("/", "~1")
                + "/"
                + method
                + "/responses/200/content/application~1json/schema";
    }

    private void requireValid(String place, JsonNode answer) {
        ObjectNode whole = (ObjectNode) description.deepCopy();
        whole.put("$ref", place);
        Schema schema = SCHEMAS.getSchema(whole.toString(), InputFormat.JSON);
        List<?> faults = schema.validate(answer.toString(), InputFormat.JSON);
        assertEquals(List.of(), faults, answer::toPrettyString);
    }

    private static JsonNode parse(String text) throws Exception {
        return StatusJson.parse(text);
    }
}
