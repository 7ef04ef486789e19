package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.status.JsonDefaults;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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
        JsonMapper json = JsonDefaults.builder().build();
        Map<String, String> tree = new TreeMap<>();
        List<Step> steps = new ArrayList<>();
        JsonNode last = json.nullNode();
        for (String line :
                Files.readAllLines(Path.of("src/test/resources", name, "recording.jsonl"))) {
            JsonNode event = json.readTree(line);
            event.path("files")
                    .properties()
                    .forEach(it -> tree.put(it.getKey(), it.getValue().asString()));
            Map<String, String> before = Map.copyOf(tree);
            if (event.has("text")) {
                tree.put(
                        event.path(event.has("save") ? "save" : "write").asString(),
                        event.get("text").asString());
            } else if (event.has("move")) {
                tree.put(event.get("to").asString(), tree.remove(event.get("move").asString()));
            } else if (event.has("delete")) {
                tree.remove(event.get("delete").asString());
            }
            tree.keySet().removeIf(path -> path.matches("priv/.*|.*\\.(key|pem)"));
            if (!tree.equals(before)) {
                if (event.path("by").equals(last)) {
                    steps.removeLast();
                }
                last = event.path("by");
                steps.add(new Step(last.path(5).asString(), new TreeMap<>(tree)));
            }
        }
        return steps;
    }
}
