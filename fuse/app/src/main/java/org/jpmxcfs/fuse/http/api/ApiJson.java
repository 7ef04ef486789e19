package org.jpmxcfs.fuse.http.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.jpmxcfs.fuse.http.WebResponse;

/** Reads and writes JSON for requests and answers. */
final class ApiJson {
    private static final String TYPE = "application/json";
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private ApiJson() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static WebResponse answer(byte[] json) {
        return WebResponse.of(200, TYPE, json);
    }

    static WebResponse answer(JsonNode body) {
        return answer(200, TYPE, body);
    }

    static WebResponse answer(int status, String type, JsonNode body) {
        try {
            return WebResponse.of(status, type, MAPPER.writeValueAsBytes(body));
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("a JSON tree cannot be written", impossible);
        }
    }

    /** Parses the object in the body of a request. */
    static JsonNode body(byte[] sent) throws Problem {
        try {
            JsonNode body = MAPPER.readTree(sent);
            if (body != null && body.isObject()) {
                return body;
            }
        } catch (IOException notJson) {
            throw Problem.of(
                    400,
                    "the body is no JSON: " + notJson.getMessage().lines().findFirst().orElse(""));
        }
        throw Problem.of(400, "the body must be a JSON object");
    }
}
