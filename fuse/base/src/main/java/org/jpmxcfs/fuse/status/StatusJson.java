package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.Nulls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jpmxcfs.log.chronicle.SystemError;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Records as JSON: a status, and the reports that nodes exchange. Each component is a field of the
 * same name. Unknown values are left out, and unknown fields are ignored. A list or map with a null
 * in it is refused. Malformed input causes a {@link MalformedJsonException}.
 */
public final class StatusJson {
    private static final JsonMapper JSON =
            JsonDefaults.builder()
                    .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
                    .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                    .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
                    .changeDefaultPropertyInclusion(unused ->
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
                    .changeDefaultVisibility(visible ->
                            visible.withIsGetterVisibility(JsonAutoDetect.Visibility.NONE))
                    .build();

    private StatusJson() {}

    /** A status, or a part of one, as JSON. */
    public static byte[] bytes(Record status) {
        return JSON.writeValueAsBytes(status);
    }

    /** A JSON tree as one line without its end. */
    public static byte[] bytes(JsonNode json) {
        return JSON.writeValueAsBytes(json);
    }

    /** A JSON tree as one line. Unlike {@code toString}, it takes any depth that can be parsed. */
    public static String text(JsonNode json) {
        return JSON.writeValueAsString(json);
    }

    /** A status as a JSON tree, to be shown field by field. */
    public static ObjectNode tree(Record status) {
        return JSON.valueToTree(status);
    }

    /**
     * Appends to the list {@code warnings} of an object. Another field of that name, such as a
     * column of a query, stays.
     */
    public static ObjectNode withWarnings(ObjectNode object, List<String> warnings) {
        if (!object.path("warnings").isValueNode()) {
            warnings.forEach(text -> object.withArrayProperty("warnings").add(text));
        }
        return object;
    }

    public static ObjectNode treeOf(OrderStatus.Cluster cluster) {
        return JSON.valueToTree(cluster);
    }

    /**
     * Adds milliseconds beside each time in seconds: {@code startTimeMillis} for {@code startTime}.
     * Commands and the API show the shorter field each in another form, and this one alike.
     */
    public static void addMillis(JsonNode json) {
        if (json instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> field : List.copyOf(object.properties())) {
                if (Quantity.is(Unit.EPOCH_SECONDS, field.getValue())) {
                    object.put(
                            field.getKey() + Unit.EPOCH_MILLIS.suffix(),
                            field.getValue().asLong() * 1_000);
                }
            }
        }
        json.forEach(StatusJson::addMillis);
    }

    /** Reads what {@link #bytes} has written, maybe in another version. */
    public static <T extends Record> T read(byte[] json, Class<T> type) throws IOException {
        T status = checked(() -> JSON.readValue(json, type));
        if (status == null) {
            throw new IOException("it says nothing");
        }
        return status;
    }

    /** Reads a record from a part of a JSON tree. */
    public static <T extends Record> T read(JsonNode json, Class<T> type) throws IOException {
        if (!json.isObject()) {
            throw new IOException("an object is expected");
        }
        return checked(() -> JSON.treeToValue(json, type));
    }

    public static JsonNode parse(byte[] json) throws MalformedJsonException {
        return checked(() -> JSON.readTree(json));
    }

    public static JsonNode parse(String json) throws MalformedJsonException {
        return checked(() -> JSON.readTree(json));
    }

    private static <T> T checked(Supplier<T> reading) throws MalformedJsonException {
        try {
            return reading.get();
        } catch (JacksonException malformed) {
            throw new MalformedJsonException(malformed);
        }
    }

    /**
     * Reads a flag that another program wrote: a boolean, an integer, or {@code true} or {@code
     * false} in a string, with any white space around it.
     */
    public static boolean flag(JsonNode value, boolean otherwise) {
        JsonNode trimmed = value.isString() ? StringNode.valueOf(value.asString().trim()) : value;
        return trimmed.asBoolean(otherwise);
    }

    /** Reads what another program or an administrator may have changed; empty if it is damaged. */
    public static <T extends Record> Optional<T> find(byte[] json, Class<T> type) {
        try {
            return Optional.of(read(json, type));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    /** As {@link #find}, of a file that exists; also empty if it has a bad block. */
    public static <T extends Record> Optional<T> findIn(Path file, Class<T> type)
            throws IOException {
        return SystemError.unlessBadBlock(file, () -> Files.readAllBytes(file))
                .flatMap(json -> find(json, type));
    }
}
