package org.jpmxcfs.log.util;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellWordTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"no such;x", "it's $HOME \\ \"*\" ~!", "a\nb\t\033", "a\u202eb", "büro"})
    void shouldGiveBashTheSameWord(String word) throws IOException {
        Process bash =
                new ProcessBuilder("bash", "-c", "printf '<%s>' " + ShellWord.of(word)).start();

        assertEquals("<" + word + ">", new String(bash.getInputStream().readAllBytes(), UTF_8));
    }

    @Test
    void shouldGiveBashTheBytesOfANameThatIsNotUtf8() throws IOException {
        String name = "caf\u00e9 '$x'/\u00c3\u00a9";
        Process bash =
                new ProcessBuilder("bash", "-c", "printf %s " + ShellWord.ofTree(name)).start();

        assertEquals(name, Names.ofBytes(bash.getInputStream().readAllBytes()));
    }

    @Test
    void shouldPrintNoControlCharacter() {
        assertEquals("a$'\\x0a'$'\\xe2\\x80\\xae'b", ShellWord.of("a\n\u202eb"));
    }

    @Test
    void shouldQuoteAPathOfTheTreeAsItsText() {
        assertEquals("nodes/büro\\ 1", ShellWord.ofTree(Names.ofText("nodes/büro 1")));
        assertEquals("/", ShellWord.ofTree(""));
    }
}
