package org.jpmxcfs.fuse.control;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Requests and replies as JSON, one line each.
 *
 * <pre>
 * {"request":"connect","addresses":{"node2":"10.1.0.2"}}
 * {"result":{}}
 * {"refusal":{"reason":"...","remedy":"..."}}
 * </pre>
 *
 * Unknown fields are ignored. A component of a request that may be left out is a primitive, or is
 * given its default by the record's constructor.
 */
final class WireFormat {
    private static final String REQUEST = "request";
    private static final String RESULT = "result";
    private static final String REFUSAL = "refusal";

    /** {@code retry} is true if the client may repeat the request at once; otherwise null. */
    private record Refused(String reason, String remedy, Boolean retry) {}

    private WireFormat() {}

    static byte[] encode(Request<?> request) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put(REQUEST, nameOf(request.getClass()));
        json.setAll(StatusJson.tree((Record) request));
        return line(json);
    }

    static JsonNode parseRequest(byte[] line) throws RefusedException {
        try {
            return StatusJson.parse(line);
        } catch (IOException malformed) {
            throw malformed(malformed);
        }
    }

    static String nameIn(JsonNode request) {
        JsonNode name = request.path(REQUEST);
        return name.isNull() ? "null" : name.asString("");
    }

    static <Q extends Request<?>> Q decodeRequest(JsonNode json, Class<Q> type)
            throws RefusedException {
        Record request;
        try {
            request = StatusJson.read(json, type.asSubclass(Record.class));
        } catch (IOException malformed) {
            throw malformed(malformed);
        }
        requireComponents(request);
        return type.cast(request);
    }

    private static RefusedException malformed(IOException cause) {
        return new RefusedException(
                "the request is malformed: " + FailureText.of(cause),
                "send one JSON object in one line");
    }

    private static void requireComponents(Record request) throws RefusedException {
        ObjectNode given = StatusJson.tree(request); // it leaves out what is null
        for (RecordComponent component : request.getClass().getRecordComponents()) {
            if (!given.has(component.getName())) {
                throw new RefusedException(
                        "the request lacks the field '%s'".formatted(component.getName()),
                        "add it");
            }
        }
    }

    static String nameOf(Class<?> type) {
        return type.getAnnotation(JsonTypeName.class).value();
    }

    @SuppressWarnings("unchecked") // R is the argument of the record's one interface
    static <R extends Record> Class<R> resultType(Request<R> request) {
        ParameterizedType type = (ParameterizedType) request.getClass().getGenericInterfaces()[0];
        return (Class<R>) type.getActualTypeArguments()[0];
    }

    static byte[] encodeResult(Record result) {
        return line(JsonNodeFactory.instance.objectNode().putPOJO(RESULT, result));
    }

    static byte[] encodeRefusal(RefusedException refusal) {
        return encode(new Refused(refusal.reason(), refusal.remedy(), null));
    }

    static byte[] encodeRetry(String reason) {
        return encode(new Refused(reason, "try it again", true));
    }

    private static byte[] encode(Refused refused) {
        return line(JsonNodeFactory.instance.objectNode().putPOJO(REFUSAL, refused));
    }

    private static byte[] line(JsonNode json) {
        byte[] text = StatusJson.bytes(json);
        byte[] line = Arrays.copyOf(text, text.length + 1);
        line[text.length] = '\n';
        return line;
    }

    /** The result in a reply; a refusal is thrown. */
    static <R extends Record> R decodeReply(byte[] line, Request<R> request) throws IOException {
        JsonNode json = StatusJson.parse(line);
        if (json.has(REFUSAL)) {
            Refused refused = StatusJson.read(json.get(REFUSAL), Refused.class);
            if (Boolean.TRUE.equals(refused.retry())) {
                throw new StartingException(refused.reason());
            }
            throw new RefusedException(refused.reason(), refused.remedy());
        }
        return StatusJson.read(json.path(RESULT), resultType(request));
    }
}
