package org.jpmxcfs.bench.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SabotageTest {
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldBeNoticedWithinItsSeeds(SabotageKind kind) throws ClassNotFoundException {
        assertTrue(
                kind.find().isPresent(),
                () -> "not in " + kind.seedsMax() + " seeds: " + kind.text());
    }

    @Test
    void shouldBeListedInTheDocs() throws IOException {
        List<String> rows =
                Stream.of(SabotageKind.values())
                        .map(
                                k ->
                                        "| %s | %s | %d |"
                                                .formatted(k.text(), k.knownFrom(), k.seedsMax()))
                        .toList();
        List<String> page = Files.readAllLines(Path.of("../docs/internals/fault-injection.md"));

        assertEquals(rows, page.stream().filter(rows::contains).toList());
    }
}
