package org.jpmxcfs.fuse.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TerminalTest {
    @Test
    void shouldEscapeTheColoursOfAFileAndKeepItsOwn() {
        assertEquals("\033[32m+\\x1b[31ma\033[0m", new Terminal(true).diffLine("+\033[31ma"));
        assertEquals(" \\x1b[32ma", Terminal.PLAIN.diffLine(" \033[32ma"));
    }

    @Test
    void shouldColourOnlyWherePeopleReadAndWantIt() {
        assertEquals(
                "\033[31mno\033[0m", Terminal.of(true, Map.of("TERM", "xterm")::get).red("no"));
        assertEquals("\033[31mno\033[0m", Terminal.of(true, Map.of("NO_COLOR", "")::get).red("no"));
        assertEquals("no", Terminal.of(true, Map.of("NO_COLOR", "1")::get).red("no"));
        assertEquals("no", Terminal.of(true, Map.of("TERM", "dumb")::get).red("no"));
        assertEquals("no", Terminal.of(false, Map.of("TERM", "xterm")::get).red("no"));
    }
}
