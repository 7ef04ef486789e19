package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.status.StatusJson;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads and writes JSON for requests and answers. */
final class ApiJson {
    private static final String TYPE = "application/json";

    private ApiJson() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static WebResponse answer(byte[] json) {
        return WebResponse.of(200, TYPE, json);
    }

    static WebResponse answer(JsonNode body) {
        return answer(200, TYPE, body);
    }

    static WebResponse answer(int status, String type, JsonNode body) {
        return WebResponse.of(status, type, StatusJson.bytes(body));
    }

    /** Parses the object in the body of a request. */
    static JsonNode body(byte[] sent) throws Problem {
        try {
            JsonNode body = StatusJson.parse(sent);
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
