package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.cluster.ordering.authors.DirectExchange;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.MarkRules;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays what was recorded with the daemons of Proxmox VE 9. The day was on three nodes of pmxcfs
 * with an observer on each: two users, a token and root, logged in on different nodes, some at the
 * same time. Only the node of a change knows its process, and the nodes exchange their authors. The
 * mishaps are another such day, on which observers are missing for a while, three clients hang up,
 * and two undos are killed. The events begin with a new Raft cluster, and have an action for most
 * kinds of event.
 *
 * <p>The first line of a recording is the tree before. Each other line is a change with the author
 * that its node knew then, or a line of a node's access log, or the user that the daemon found for
 * a range of lines. Locks, states of services, keys and most requests that only read are left out.
 */
@Tag("slow")
class ProxmoxDayTest {

    private static final JsonMapper JSON = JsonDefaults.builder().build();
    private static final Map<String, Integer> CHANGE_COUNTS =
            Map.of("proxmox-day", 110, "proxmox-mishaps", 136, "proxmox-events", 79);

    private final List<ApiNode> nodes = new ArrayList<>();
    private final Map<Integer, ClaimLedger> ledgers = new HashMap<>();

    @AfterEach
    void closeNodes() throws IOException {
        for (ApiNode node : nodes) {
            node.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"proxmox-day, 3", "proxmox-mishaps, 3", "proxmox-events, 1"})
    void shouldTellEachActionInItsWordsWithItsUser(
            String name, int nodeCount, @TempDir Path directory)
            throws IOException, MalformedException {
        // given
        Path day = Path.of("src/test/resources", name);
        List<String> recording = Files.readAllLines(day.resolve("recording.jsonl"));
        JsonNode before = JSON.readTree(recording.getFirst());
        long startMillis = before.path("ms").asLong();
        for (int id = 1; id <= nodeCount; id++) {
            start(id, Files.createDirectory(directory.resolve("node" + id)), before);
        }
        ApiNode firstNode = nodes.getFirst();
        long first = firstNode.lastIndex();

        // when
        List<Long> indexes = new ArrayList<>(List.of(first)); // after each line
        for (String line : recording.subList(1, recording.size())) {
            JsonNode event = JSON.readTree(line);
            pass(startMillis + event.path("ms").asLong() - firstNode.nowMillis());
            for (ApiNode node : nodes) {
                replay(event, node, indexes);
            }
            indexes.add(firstNode.lastIndex());
        }
        pass(20_000);

        // then
        List<String> rows = rows(firstNode, first);
        assertEquals(
                Files.readString(day.resolve("history.txt")),
                rows.stream()
                        .map(row -> row.replaceFirst("^[a-z]{8} \\| [0-9: -]+\\| ", "") + '\n')
                        .map(row -> row.replaceFirst("(undo of (part of )?)[a-z]{8}", "$1NAME"))
                        .collect(Collectors.joining()));
        for (ApiNode other : nodes.subList(1, nodeCount)) {
            assertEquals(rows, rows(other, first), "node" + other.id);
        }
        List<Change> changes = firstNode.changesAfter(first);
        List<String> marked = marked(changes);
        assertEquals(Files.readAllLines(day.resolve("marks.txt")), marked);
        assertEquals(CHANGE_COUNTS.get(name), changes.size());
    }

    @Test
    void shouldMarkAtMostAFifthOfAllChanges() throws IOException {
        int markedCount = 0;
        for (String name : CHANGE_COUNTS.keySet()) {
            markedCount +=
                    Files.readAllLines(Path.of("src/test/resources", name, "marks.txt")).size();
        }
        int changeCount = CHANGE_COUNTS.values().stream().mapToInt(Integer::intValue).sum();

        assertTrue(markedCount * 5 <= changeCount, markedCount + " of " + changeCount);
    }

    /** The marked changes with their marks. */
    private static List<String> marked(List<Change> changes) {
        List<String> lines = new ArrayList<>();
        for (Change change : changes) {
            Set<ChangeMark> marks = new MarkRules(change).all();
            if (!marks.isEmpty()) {
                String words = ChangeWords.inOneLine(change);
                lines.add(
                        marks + " " + words.replaceAll("(undo of (part of )?)[a-z]{8}", "$1NAME"));
            }
        }
        return lines;
    }

    private void start(int id, Path directory, JsonNode tree) throws IOException {
        ApiNode node = new ApiNode(id, directory, tree.path("ms").asLong() - 60_000);
        nodes.add(node);
        ledgers.put(id, node.ledger);
        for (JsonNode path : tree.path("directories")) {
            node.change(1, Author.UNKNOWN, new Mutation.MakeDirectory(at(path)));
        }
        for (Map.Entry<String, JsonNode> file : tree.path("files").properties()) {
            node.save(1, Author.UNKNOWN, file.getKey(), file.getValue().asString());
        }
    }

    /** Lets time pass, in which the nodes find users and tell each other. */
    private void pass(long millis) throws IOException, MalformedException {
        for (long left = millis; left > 0; left -= ApiNode.LOOK_MILLIS) {
            for (ApiNode node : nodes) {
                node.pass(Math.min(left, ApiNode.LOOK_MILLIS));
                DirectExchange.publish(node.id, ledgers);
                DirectExchange.collect(
                        node.ledger,
                        late ->
                                node.append(
                                        late.origin(),
                                        late.by(),
                                        late.message("node" + late.origin())));
            }
        }
    }

    /** The rows of a node's history, without their numbers. */
    private static List<String> rows(ApiNode node, long since) {
        return node.history("--since=" + since, "-n", "1000").stream()
                .skip(1)
                .map(row -> row.replaceFirst("^ *[0-9]+ +", "").replaceAll(" {2,}", " | "))
                .toList();
    }

    private void replay(JsonNode event, ApiNode node, List<Long> indexes) throws IOException {
        int origin = event.path("node").asInt(1);
        if (event.has("access")) {
            if (origin == node.id) {
                node.log(event.path("access").asString());
            }
            return;
        }
        // The entries of a Raft cluster have their author on every node.
        Author by =
                origin == node.id || nodes.size() == 1 ? author(event.path("by")) : Author.UNKNOWN;
        String text = event.path("text").asString();
        if (event.has("names")) {
            long first = indexes.get(event.path("names").get(0).asInt() - 1) + 1;
            long last = indexes.get(event.path("names").get(1).asInt());
            node.append(origin, by, new LateAuthor(first, last, 0, by).message("node1"));
        } else if (event.has("save")) {
            node.save(origin, by, event.path("save").asString(), text);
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
        return Location.of(path.asString());
    }

    /** The components of an author, in their order. */
    private static Author author(JsonNode by) {
        return new Author(
                by.get(0).asInt(),
                by.get(1).asInt(),
                by.get(2).asInt(),
                by.get(3).asString(),
                by.get(4).asString(),
                by.get(5).asString());
    }
}
