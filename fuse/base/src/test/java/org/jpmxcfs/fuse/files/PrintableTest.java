package org.jpmxcfs.fuse.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrintableTest {
    @Test
    void shouldEscapeWhatControlsATerminal() {
        assertEquals("a\\n\\t\\x1b[2K\\x9b", Printable.line("a\n\t\033[2K\u009b"));
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                0x061c, 0x200e, 0x200f, 0x2028, 0x2029, 0x202a, 0x202d, 0x202e, 0x2066, 0x2069,
                0x206f, 0xfeff, 0xfff9
            })
    void shouldEscapeWhatChangesTheDirectionOrFormatOfText(int control) {
        assertEquals(
                "a\\u%04xb".formatted(control),
                Printable.line("a" + Character.toString(control) + "b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Büro\u00adserver",
                "\u0645\u06cc\u200c\u0631\u0648\u062f", // Persian, with a non-joiner
                "\ud83d\udc69\u200d\ud83d\udcbb \u2764\ufe0f" // emoji, with a joiner and a selector
            })
    void shouldKeepOrdinaryText(String text) {
        assertEquals(text, Printable.line(text));
    }
}
