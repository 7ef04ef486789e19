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
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"", "\ufeff"})
    void shouldLeaveOutAByteOrderMark(String mark) throws Exception {
        Path file = Files.writeString(dir.resolve("password"), mark + "geh\u00e4im \r\n");

        assertEquals("geh\u00e4im \r\n", SavedText.of(file));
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
            assertEquals("secret\nmore\n", SavedText.of(Path.of("-")));
        } finally {
            System.setIn(usual);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1252,geh\u00e4im",
        "UTF-16LE,\ufeffsecret",
        "UTF-16BE,\ufeffsecret",
        "UTF-16LE,secret",
        "UTF-16BE,secret"
    })
    void shouldRefuseAnotherEncoding(String encoding, String text) throws Exception {
        Path file = Files.write(dir.resolve("password"), text.getBytes(Charset.forName(encoding)));

        UserException refusal = assertThrows(UserException.class, () -> SavedText.of(file));

        assertEquals(
                file + " is not text in UTF-8, but maybe in UTF-16 or Latin-1: save it as UTF-8",
                refusal.getMessage());
    }
}
