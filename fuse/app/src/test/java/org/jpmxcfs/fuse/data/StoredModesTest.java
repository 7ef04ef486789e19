package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.past.ChangeBounds;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.SmallIndexer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What holds contents of the tree is closed to other users, both the files and their directories.
 */
class StoredModesTest {
    /** Markers, and the hashes in a private directory. */
    private static final Pattern WITHOUT_CONTENTS =
            Pattern.compile(".*/\\.(began-empty|written|audit/.+)");

    @TempDir private Path directory;

    @Test
    void shouldKeepJournalIndexArchiveAndDatabasesPrivate() throws IOException {
        // given
        try (StoredNode node = StoredNode.open(directory)) {
            node.write("file", 20);
            node.journal.endSegment();
            node.create("later");
            DataDirectory data = node.data();

            // when
            assertTrue(
                    SmallIndexer.of(data.journal(), data.base())
                            .advance(node.journal, node.journal.id()));
            node.archiveAll();
            node.materializer.flush();
            node.dropJournalUpTo(10);
            node.archive.protection().storeTrees(() -> false);
            assertTrue(node.journal.compressNext(_ -> true));

            // then
            assertFalse(WholeTree.listIn(data.archive().trees()).isEmpty());
            assertEquals(List.of(), openBelow(directory));
        }
    }

    @Test
    void shouldKeepTheBoundsOfChangesPrivate() throws IOException {
        DataDirectory data = new DataDirectory(directory);
        Files.createDirectory(data.journal());

        ChangeBounds.begin(data, 0);

        assertEquals("rwx------", mode(data.changeBounds().getParent()));
    }

    @Test
    void shouldKeepReplacedFilesPrivate() throws IOException {
        KeptFiles kept = new KeptFiles(directory, Instant.EPOCH);

        kept.copy("priv/key", new byte[1]);

        assertEquals("rwx------", mode(kept.directory()));
        assertEquals("rw-------", mode(kept.directory().resolve("etc/pve/priv/key")));
    }

    @Test
    void shouldKeepStrayFilesPrivate() throws IOException {
        Path point = Files.createDirectory(directory.resolve("point"));
        Files.createFile(point.resolve("key"));
        DataDirectory data = new DataDirectory(directory);

        Path find = new StrayFiles(data).collect(point, Instant.EPOCH).orElseThrow();

        assertEquals("rwx------", mode(data.stray()));
        assertEquals("rwx------", mode(find));
    }

    private static List<String> openBelow(Path root) throws IOException {
        List<String> open = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.skip(1).toList()) {
                if (!mode(file).endsWith("------")
                        && !WITHOUT_CONTENTS.matcher(file.toString()).matches()) {
                    open.add(root.relativize(file).toString());
                }
            }
        }
        return open;
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
