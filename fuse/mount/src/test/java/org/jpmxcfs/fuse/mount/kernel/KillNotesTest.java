package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KillNotesTest {
    /** The note of a removed file has its content. */
    @Test
    void shouldKeepNotesForTheirOwner(@TempDir Path directory) throws IOException {
        KillNotes.begin(Optional.of(directory)).keep(PassedMount.Node.uncounted(2, 2, 0, null));

        try (Stream<Path> all = Files.walk(directory)) {
            List<Path> notes = all.filter(Files::isRegularFile).toList();
            assertEquals(2, notes.size());
            for (Path note : notes) {
                assertEquals(0100600, Files.getAttribute(note, "unix:mode"), note::toString);
            }
        }
    }
}
