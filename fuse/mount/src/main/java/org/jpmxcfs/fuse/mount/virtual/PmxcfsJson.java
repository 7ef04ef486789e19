package org.jpmxcfs.fuse.mount.virtual;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Names;

/**
 * Parts of JSON with the white space of pmxcfs. Clients parse JSON, but scripts of some
 * administrators read lines, so the layout is the same to the byte.
 */
final class PmxcfsJson {
    private static final ObjectWriter STRINGS =
            JsonMapper.builder(
                            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build())
                    .build()
                    .writerFor(String.class);

    private PmxcfsJson() {}

    static String quoted(String text) {
        try {
            return STRINGS.writeValueAsString(text);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(text, impossible);
        }
    }

    /** Quotes bytes in the form of {@link Names}. */
    static String quotedName(String name) {
        return quoted(Names.toTextReplacing(name));
    }

    /** One field on each line; the keys have the form of {@link Names}. */
    static String lines(Map<String, Long> fields) {
        return fields.entrySet().stream()
                .map(field -> quotedName(field.getKey()) + ": " + field.getValue())
                .collect(Collectors.joining(",\n"));
    }

    static byte[] bytes(String json) {
        return json.getBytes(StandardCharsets.US_ASCII);
    }
}
