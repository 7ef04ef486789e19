package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TarTest {
    @Test
    void shouldKeepTheIdsOfADirectoryService(@TempDir Path dir) throws Exception {
        // given
        Path archive = dir.resolve("archive.tar");
        try (OutputStream out = Files.newOutputStream(archive);
                Tar.Writer tar = new Tar.Writer(out, 0)) {
            tar.add(
                    new Manifest.StoredFile(
                            "etc/passwd", Part.NAME, 0, "", 0600, 1234600500, 1234600513),
                    new ByteArrayInputStream(new byte[0]));
        }

        // when
        Process tar =
                new ProcessBuilder("tar", "--numeric-owner", "-tvf", archive.toString()).start();
        String listed = new String(tar.getInputStream().readAllBytes());

        // then
        assertEquals(0, tar.waitFor());
        assertTrue(listed.contains("1234600500/1234600513"), listed);
        assertEquals(
                "etc/passwd",
                new Tar.Reader(Files.newInputStream(archive)).next().orElseThrow().name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "9"})
    void shouldRefuseASizeThatIsNotOctal(String size) {
        ByteBuffer header = ByteBuffer.allocate(512).put(0, (byte) 'a').put(156, (byte) '0');
        header.put(124, Names.toBytes(size));
        Tar.Reader reader = new Tar.Reader(new ByteArrayInputStream(header.array()));

        IOException refused = assertThrows(IOException.class, reader::next);

        assertEquals("the header of a file is damaged", refused.getMessage());
    }
}
