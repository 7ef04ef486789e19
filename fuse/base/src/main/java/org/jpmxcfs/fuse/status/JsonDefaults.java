package org.jpmxcfs.fuse.status;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * The settings that all JSON mappers of the program share. They are those of Jackson 2, because all
 * versions of jpmxcfs must write the same bytes and accept the same input.
 */
public final class JsonDefaults {
    private static final int DEPTH_MAX = 1_000;
    private static final int STRING_LENGTH_MAX = 20_000_000;

    private JsonDefaults() {}

    /** Starts a mapper. Its failures are unchecked, so a reader must catch them. */
    public static JsonMapper.Builder builder() {
        JsonFactory factory =
                JsonFactory.builderWithJackson2Defaults()
                        .streamReadConstraints(
                                StreamReadConstraints.builder()
                                        .maxNestingDepth(DEPTH_MAX)
                                        .maxStringLength(STRING_LENGTH_MAX)
                                        .build())
                        .streamWriteConstraints(
                                StreamWriteConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                        .build();
        return JsonMapper.builder(factory).configureForJackson2();
    }
}
