package org.jpmxcfs.fuse.proxmox;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A recording of Proxmox's daemons, as the trees that its requests and tasks have left. */
final class RecordedHistory {
    /**
     * The files after the consecutive writes of one process, without secrets.
     *
     * @param task such as {@code qmcreate 100}; empty for a request
     */
    record Step(String task, Map<String, String> tree) {}

    private RecordedHistory() {}

    static List<Step> read(String name) throws IOException {
        JsonMapper json = new JsonMapper();
        Map<String, String> tree = new TreeMap<>();
        List<Step> steps = new ArrayList<>();
        JsonNode last = json.nullNode();
        for (String line :
                Files.readAllLines(Path.of("src/test/resources", name, "recording.jsonl"))) {
            JsonNode event = json.readTree(line);
            event.path("files")
                    .properties()
                    .forEach(it -> tree.put(it.getKey(), it.getValue().asText()));
            Map<String, String> before = Map.copyOf(tree);
            if (event.has("text")) {
                tree.put(
                        event.path(event.has("save") ? "save" : "write").asText(),
                        event.get("text").asText());
            } else if (event.has("move")) {
                tree.put(event.get("to").asText(), tree.remove(event.get("move").asText()));
            } else if (event.has("delete")) {
                tree.remove(event.get("delete").asText());
            }
            tree.keySet().removeIf(path -> path.matches("priv/.*|.*\\.(key|pem)"));
            if (!tree.equals(before)) {
                if (event.path("by").equals(last)) {
                    steps.remove(steps.size() - 1);
                }
                last = event.path("by");
                steps.add(new Step(last.path(5).asText(), new TreeMap<>(tree)));
            }
        }
        return steps;
    }
}
