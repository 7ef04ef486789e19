package org.jpmxcfs.fuse.mount.author;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays a day that was recorded on two nodes with the daemons of Proxmox VE 9: two users, a
 * token, root and HA, some of them at the same time.
 *
 * <p>The first line of the recording is the tree before. Each other line is a change of the
 * journal, with the author that was known then, or a line of the first node's access log. Locks,
 * states of services, keys and most requests that only read are left out.
 */
class ProxmoxDayTest {
    private static final Path DAY = Path.of("src/test/resources/proxmox-day");
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @Test
    void shouldTellEachActionInItsWordsWithItsUser(@TempDir Path directory) throws IOException {
        // given
        List<String> recording = Files.readAllLines(DAY.resolve("recording.jsonl"));
        JsonNode before = JSON.readTree(recording.get(0));
        long startMillis = before.path("ms").asLong();
        try (ApiNode node = new ApiNode(directory, startMillis - 60_000)) {
            for (JsonNode path : before.path("directories")) {
                node.change(1, Author.UNKNOWN, new Mutation.MakeDirectory(at(path)));
            }
            for (Map.Entry<String, JsonNode> file : before.path("files").properties()) {
                node.save(1, Author.UNKNOWN, file.getKey(), file.getValue().asText());
            }
            long first = node.lastIndex();

            // when
            for (String line : recording.subList(1, recording.size())) {
                JsonNode event = JSON.readTree(line);
                node.pass(startMillis + event.path("ms").asLong() - node.nowMillis());
                replay(event, node);
            }
            node.pass(20_000);

            // then
            List<String> told =
                    node.history("--since=" + first).stream()
                            .skip(1)
                            .map(
                                    row ->
                                            row.replaceFirst("^ *[0-9]+ +[0-9: -]+", "")
                                                    .replaceAll(" {2,}", " | "))
                            .toList();
            assertEquals(
                    Files.readString(DAY.resolve("history.txt")), String.join("\n", told) + '\n');
        }
    }

    private static void replay(JsonNode event, ApiNode node) throws IOException {
        if (event.has("access")) {
            node.log(event.path("access").asText());
            return;
        }
        int origin = event.path("node").asInt();
        Author by = author(event.path("by"));
        String text = event.path("text").asText();
        if (event.has("save")) {
            node.save(origin, by, event.path("save").asText(), text);
        } else if (event.has("write")) {
            Location file = at(event.path("write"));
            if (!node.has(file)) {
                node.change(origin, by, new Mutation.Create(file));
            }
            node.change(
                    origin, by, new Mutation.Write(file, 0, text.getBytes(StandardCharsets.UTF_8)));
        } else if (event.has("move")) {
            node.change(
                    origin, by, new Mutation.Rename(at(event.path("move")), at(event.path("to"))));
        } else if (event.has("mkdir")) {
            node.change(origin, by, new Mutation.MakeDirectory(at(event.path("mkdir"))));
        } else {
            node.change(origin, by, new Mutation.Delete(at(event.path("delete"))));
        }
    }

    private static Location at(JsonNode path) {
        return Location.of(path.asText());
    }

    /** The components of an author, in their order. */
    private static Author author(JsonNode by) {
        return new Author(
                by.get(0).asInt(),
                by.get(1).asInt(),
                by.get(2).asInt(),
                by.get(3).asText(),
                by.get(4).asText(),
                by.get(5).asText());
    }
}
