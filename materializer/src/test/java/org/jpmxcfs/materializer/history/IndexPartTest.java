package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In another format, an upgraded node would have to read all of its journal for the history. */
class IndexPartTest {
    private static final RecordPosition PLACE = new RecordPosition(1, 300);
    private static final Author ANNA = new Author(0, 1000, 7, "pvedaemon", "anna@pve", "PUT /a");
    private static final Author SERVICE = new Author(0, 0, 8, "pve-ha-lrm");
    private static final int FREQUENT = 3;

    private static final List<Entry> ENTRIES =
            List.of(
                    entry(1, 5_000, ANNA, new Mutation.MakeDirectory(Location.of("d"))),
                    entry(2, 9_000, Author.UNKNOWN, new Mutation.Create(Location.of("d/a"))),
                    entry(
                            3,
                            6_000,
                            ANNA,
                            new Mutation.Rename(Location.of("d/a"), Location.of("b"))),
                    entry(4, 7_000, SERVICE, new Mutation.Create(Location.of("status"))),
                    entry(5, 7_001, SERVICE, new Mutation.Truncate(Location.of("status"), 1)),
                    entry(6, 7_002, SERVICE, new Mutation.Truncate(Location.of("status"), 2)));

    /** These entries as released versions store them. */
    private static final String RELEASED =
            """
            SlBJND7m47gAQAAAAAAAAAEAAAAAAACAAQAAAAAAAAAGAAAAAAAAAAEAAAAAAAAALAEAAAAAAACIEwAAAAAA
            AIgTAAAAAAAAKCMAAAAAAACYAAAAvAAAAL0AAAAEAAAA9QAAABEAAAIBBwZQVVQgL2EAAQABrAJAAcA+AgAB
            AQABrAKUAtAPAgEHBlBVVCAvYQECAAABrAIA6AcJcHZlZGFlbW9uCGFubmFAcHZlAAAKcHZlLWhhLWxybQAC
            AWIEgwEBZAVkA2QvYQh3DAZzdGF0dXMCwgAAAMYAAAC9AAAAzQAAAAIAAAAAAAAAAQAAAAMAAAA=
            """;

    /** The same with the order of their times. */
    private static final String WITH_TIMES =
            """
            SlBJNUHy7yUAQAAAAAAAAAEAAAAAAACAAQAAAAAAAAAGAAAAAAAAAAEAAAAAAAAALAEAAAAAAACIEwAAAAAA
            AIgTAAAAAAAAKCMAAAAAAACaAAAAvgAAAL8AAAAEAAAA9wAAAAEAEQAAAgEHBlBVVCAvYQABAAGsAkABwD4C
            AAEBAAGsApQC0A8CAQcGUFVUIC9hAQIAAAGsAgDoBwlwdmVkYWVtb24IYW5uYUBwdmUAAApwdmUtaGEtbHJt
            AAIBYgSFAQFkBWYDZC9hCHkMBnN0YXR1cwLEAAAAyAAAAL8AAADPAAAAAgAAAAAAAAABAAAAAwAAAA==
            """;

    @TempDir Path dir;

    @Test
    void shouldReadAPartOfAReleasedVersion() throws IOException {
        // given
        Path file = Files.write(dir.resolve("part"), Base64.getMimeDecoder().decode(RELEASED));

        // when
        IndexPart part = IndexPart.open(file, Story.JOURNAL_ID).get(0);

        // then
        assertTrue(part.isIntact());
        assertEquals(List.of(5_000L, 9_000L), List.of(part.oldestMillis(), part.newestMillis()));
        assertEquals(3, part.within("d").size());
        assertEquals(built().within(""), part.within(""));
        assertEquals(built().omittedAuthors(), part.omittedAuthors());
        assertTrue(part.omits("status"));
        assertTrue(part.wasDirectory("d"));
        assertTrue(part.times().isEmpty());
    }

    @Test
    void shouldWriteAPartAsItWasRecorded() throws IOException {
        assertEquals(
                WITH_TIMES.replace("\n", ""),
                Base64.getEncoder().encodeToString(built().toBytes()));
    }

    private static IndexPart built() throws IOException {
        IndexPart.Builder part = new IndexPart.Builder(1);
        try (Timeline past = new Story().past();
                Replayer replayer = past.replayer()) {
            for (Entry entry : ENTRIES) {
                part.apply(entry, PLACE, replayer);
            }
        }
        return part.stored(Story.JOURNAL_ID, ENTRIES.size(), PLACE, FREQUENT);
    }

    private static Entry entry(long index, long timeMillis, Author by, Mutation mutation) {
        return new Entry(index, 0, 2, 0, timeMillis, by, mutation);
    }
}
