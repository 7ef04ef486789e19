package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** With {@code --json}, the output of these commands is one line of JSON and nothing else. */
class JsonResultsTest {
    @TempDir Path dir;
    private long first;
    private long last;

    @BeforeEach
    void makeHistory() throws IOException {
        try (StoredNode node = StoredNode.open(Files.createDirectory(dir.resolve("data")))) {
            node.makeDirectory("d");
            node.write("d/a.cfg", "one\n");
            node.create("key.bin");
            node.submit(new Mutation.Write(Location.of("key.bin"), 0, new byte[] {0, -1}));
            first = node.lastIndex();
            node.write("d/a.cfg", "two\nlines\n");
            last = node.lastIndex();
        }
    }

    @Test
    void shouldShowTextsBytesAndDirectories() throws IOException {
        assertEquals(
                json("{'path':'d/a.cfg','index':%d,'text':'one\\n'}".formatted(first)),
                result("show", "d/a.cfg", "--at=" + first));
        assertEquals("AP8=", result("show", "key.bin", "--at=" + first).path("base64").asString());
        assertEquals(json("['d/','key.bin']"), result("show", "/", "--at=" + first).get("names"));
    }

    @Test
    void shouldGiveEachDifferenceWithItsPatch() throws IOException {
        JsonNode changed = result("diff", "--from=" + first);
        JsonNode created = result("diff", "d/a.cfg", "--from=1", "--stat");

        assertEquals(run("diff", "--from=" + first).out(), changed.path("unified").asString());
        assertEquals(1, changed.path("removed").asInt());
        assertEquals(
                json("{'pathAfter':'d/a.cfg','afterBytes':10,'added':2,'removed':0}"), created);
        assertEquals(new CommandRun(0, "", ""), run("diff", "--from=" + last, "--json"));
    }

    @Test
    void shouldNameWhatWasWrittenAndKept() throws IOException {
        Path copy = dir.resolve("copy.db");

        JsonNode replayed = result("replay", "--to=" + first, "--into=" + dir.resolve("then"));
        JsonNode repaired = result("journal", "repair");
        JsonNode exported = result("db", "export", dir.resolve("export.db").toString());
        JsonNode written = result("db", "backup", copy.toString());
        JsonNode imported = result("db", "import", copy.toString());

        assertEquals(first, replayed.path("index").asLong());
        assertFalse(repaired.path("repaired").asBoolean(true));
        assertEquals(Files.size(dir.resolve("export.db")), exported.path("fileBytes").asLong());
        assertEquals(last, written.path("index").asLong());
        assertFalse(imported.path("kept").isEmpty());
        imported.path("kept").forEach(kept -> assertTrue(Files.exists(Path.of(kept.asString()))));
    }

    @Test
    void shouldDescribeTheClusterThatWasMadeAndLeft() throws IOException {
        JsonNode created =
                result(
                        "cluster",
                        "create",
                        "home",
                        "--node=a",
                        "--address=127.0.0.1",
                        "--port=5999");
        JsonNode left = result("cluster", "leave", "--to-local", "--yes", "--node=a");

        assertEquals(
                json("{'cluster':'home','node':'a','addresses':['127.0.0.1'],'port':5999}"),
                created);
        assertEquals(json("{'node':'a','purged':false}"), left);
    }

    private JsonNode result(String... words) throws IOException {
        CommandRun run = run(with(words, "--json"));
        assertEquals(0, run.status(), run::toString);
        assertEquals(1, run.out().lines().count(), run::toString);
        return StatusJson.parse(run.out().getBytes(StandardCharsets.UTF_8));
    }

    private CommandRun run(String... words) {
        return CommandRun.of(with(words, "--data-dir=" + dir.resolve("data")));
    }

    private static String[] with(String[] words, String last) {
        return Stream.concat(Stream.of(words), Stream.of(last)).toArray(String[]::new);
    }

    private static JsonNode json(String text) throws IOException {
        return StatusJson.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
