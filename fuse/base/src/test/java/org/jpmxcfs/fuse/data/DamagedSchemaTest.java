package org.jpmxcfs.fuse.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A flipped bit can turn the definition of a table into another one that SQLite accepts. */
class DamagedSchemaTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "folded_index | folded_Index",
                "typeof(parent) | typeob(parent)",
                "replies BLOB | rep,ies BLOB"
            })
    void shouldRebuildTheDatabaseAtTheStart(String intact, String flipped) throws IOException {
        // given
        try (StoredNode node = StoredNode.open(directory)) {
            node.write("storage.cfg", "dir: local");
        }
        Path database = directory.resolve("config.db");
        FileTime written = Files.getLastModifiedTime(database);
        String bytes = Files.readString(database, ISO_8859_1);
        assertTrue(bytes.contains(intact));
        Files.writeString(database, bytes.replace(intact, flipped), ISO_8859_1);
        Files.setLastModifiedTime(database, written);

        // when
        try (StoredNode node = StoredNode.open(directory)) {

            // then
            assertEquals("dir: local", node.read("storage.cfg"));
            assertTrue(node.repairs.toString().contains("rebuilt"), node.repairs::toString);
        }
        assertFalse(Files.readString(database, ISO_8859_1).contains(flipped));
    }
}
