package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveRotationTest {
    @TempDir Path directory;

    @Test
    void shouldKeepTheNewArchiveWhateverTheClockSaysOrSaid() throws IOException {
        // given
        make("2026-12-01T00:00:00Z", 3);
        make("2099-01-01T00:00:00Z", 3);

        // when
        make("2026-12-02T00:00:00Z", 3);
        make("2026-12-03T00:00:00Z", 3);

        // then
        assertEquals(List.of("20261201", "20261202", "20261203"), dates());
        make("2024-01-01T00:00:00Z", 2);
        assertEquals(List.of("20240101", "20261203"), dates());
    }

    private void make(String time, int count) throws IOException {
        ArchiveRotation rotation = new ArchiveRotation(directory, "pve1", "ab12");
        Path archive = Files.createFile(rotation.next(Instant.parse(time), true));
        rotation.keep(count, archive);
    }

    private List<String> dates() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString().substring(5, 13))
                    .sorted()
                    .toList();
        }
    }
}
