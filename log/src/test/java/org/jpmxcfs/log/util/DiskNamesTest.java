package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskNamesTest {
    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plain",
                "caf\u00c3\u00a9",
                "caf\u00e9",
                "tmp/\u00ff a+b%41?#'$x\\\n/z",
                "\u00ef\u00bf\u00bd"
            })
    void shouldKeepEveryByteOfAPath(String path) throws IOException {
        Path file = dir.resolve(DiskNames.toPath(path));
        Files.createDirectories(file);

        Process find =
                new ProcessBuilder("find", dir.toString(), "-empty", "-printf", "%P").start();

        assertEquals(path, Names.ofBytes(find.getInputStream().readAllBytes()));
        assertEquals(path, DiskNames.ofPath(dir.relativize(file)));
        assertEquals(file, DiskNames.toPath(DiskNames.ofPath(file)));
    }
}
