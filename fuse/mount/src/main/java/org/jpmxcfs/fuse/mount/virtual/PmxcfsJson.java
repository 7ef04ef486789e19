package org.jpmxcfs.fuse.mount.virtual;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.model.Names;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectWriter;

/**
 * Parts of JSON with the white space of pmxcfs. Clients parse JSON, but scripts of some
 * administrators read lines, so the layout is the same to the byte.
 */
final class PmxcfsJson {
    private static final ObjectWriter STRINGS =
            JsonDefaults.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .build()
                    .writerFor(String.class);

    private PmxcfsJson() {}

    static String quoted(String text) {
        return STRINGS.writeValueAsString(text);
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
