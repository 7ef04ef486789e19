package org.jpmxcfs.fuse.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedTextTest {
    @TempDir Path dir;

    @ParameterizedTest
    @CsvSource({"UTF-8,''", "UTF-8,\ufeff", "UTF-16BE,\ufeff", "UTF-16LE,\ufeff"})
    void shouldReadWhatEditorsSave(String encoding, String mark) throws Exception {
        Path file = dir.resolve("password");
        Files.write(file, (mark + "geh\u00e4im \r\nmore\r\n").getBytes(Charset.forName(encoding)));

        assertEquals("geh\u00e4im ", SavedText.firstLine(file));
    }

    /** A token that was copied from a terminal has several lines. */
    @Test
    void shouldReadAllLines() throws Exception {
        Path file = Files.writeString(dir.resolve("token"), "\nabc\ndef\n");

        assertEquals("\nabc\ndef\n", SavedText.of(file));
    }

    /** ssh gives a command a socket, which has no path. */
    @Test
    void shouldReadStandardInputWithoutAPath() throws Exception {
        InputStream usual = System.in;
        System.setIn(new ByteArrayInputStream("secret\nmore\n".getBytes(StandardCharsets.UTF_8)));
        try {
            assertEquals("secret", SavedText.firstLine(Path.of("-")));
        } finally {
            System.setIn(usual);
        }
    }

    @Test
    void shouldRefuseAnotherEncoding() throws Exception {
        Path file = dir.resolve("password");
        Files.write(file, "geh\u00e4im".getBytes(Charset.forName("windows-1252")));

        assertThrows(UserException.class, () -> SavedText.firstLine(file));
    }
}
