package org.jpmxcfs.fuse.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.Names;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** JSON with a value of another type, which changes of single bytes hardly ever give. */
public final class OddJson {
    private static final List<String> VALUES =
            List.of("null", "[]", "{}", "[null]", "-1", "1e999", "true", "\"\"", "\"\\u0000\"");

    private OddJson() {}

    /** Replaces one value, always the same for the same bytes. What is not JSON stays as it is. */
    public static byte[] of(byte[] json) {
        try {
            JsonNode root = StatusJson.parse(json);
            List<Consumer<JsonNode>> places = new ArrayList<>();
            addPlaces(root, places);
            if (places.isEmpty()) {
                return json;
            }
            SplittableRandom random = new SplittableRandom(Arrays.hashCode(json));
            String value = VALUES.get(random.nextInt(VALUES.size()));
            places.get(random.nextInt(places.size()))
                    .accept(StatusJson.parse(Names.toBytes(value)));
            return StatusJson.bytes(root);
        } catch (IOException notJson) {
            return json;
        }
    }

    private static void addPlaces(JsonNode node, List<Consumer<JsonNode>> places) {
        if (node instanceof ObjectNode object) {
            object.propertyNames().forEach(name -> places.add(to -> object.set(name, to)));
        } else if (node instanceof ArrayNode array && !array.isEmpty()) {
            places.add(to -> array.set(0, to));
        }
        node.forEach(child -> addPlaces(child, places));
    }
}
