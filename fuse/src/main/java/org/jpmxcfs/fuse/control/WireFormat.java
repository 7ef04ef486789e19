package org.jpmxcfs.fuse.control;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;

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

    private record Refused(String reason, String remedy) {}

    private WireFormat() {}

    static byte[] encode(Request<?> request) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put(REQUEST, nameOf(request.getClass()));
        json.setAll(StatusJson.tree((Record) request));
        return line(json);
    }

    static Request<?> decodeRequest(byte[] line) throws RefusedException {
        try {
            JsonNode json = StatusJson.parse(line);
            Record request = StatusJson.read(json, typeOf(json.path(REQUEST).asText()));
            requireComponents(request);
            return (Request<?>) request;
        } catch (RefusedException refused) {
            throw refused;
        } catch (IOException malformed) {
            throw new RefusedException(
                    "the request is malformed: " + FailureText.of(malformed),
                    "send one JSON object in one line");
        }
    }

    private static Class<? extends Record> typeOf(String name) throws RefusedException {
        for (Class<?> type : Request.class.getPermittedSubclasses()) {
            if (nameOf(type).equals(name)) {
                return type.asSubclass(Record.class);
            }
        }
        throw new RefusedException(
                "the running daemon, version %s, does not know the request '%s'"
                        .formatted(ProgramVersion.current(), name),
                "restart it if jpmxcfs was upgraded since its start");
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
        Refused refused = new Refused(refusal.reason(), refusal.remedy());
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
            throw new RefusedException(refused.reason(), refused.remedy());
        }
        return StatusJson.read(json.path(RESULT), resultType(request));
    }
}
