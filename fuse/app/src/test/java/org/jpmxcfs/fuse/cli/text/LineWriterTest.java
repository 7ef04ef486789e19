package org.jpmxcfs.fuse.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.StringWriter;
import org.jpmxcfs.fuse.status.StatusJson;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class LineWriterTest {
    private static final String ODD = "a\033[1A\r\n\u009b2K\u202eb";
    private static final String SAFE = "a\\x1b[1A\\x0d\\n\\u009b2K\\u202eb";

    private final StringWriter out = new StringWriter();
    private final LineWriter writer = new LineWriter(out);

    @Test
    void shouldEscapeWhatMovesTheCursorOrTurnsTextAround() {
        writer.println(ODD);
        writer.printf("%s%n", ODD);
        writer.println((Object) ODD);

        assertEquals((SAFE + "\n").repeat(3), out.toString());
    }

    @Test
    void shouldEscapeTheSameInJsonAndKeepItsValue() throws IOException {
        ObjectNode object = Facts.object().put("name", "\u009b2K\u202eb");

        Facts.printJson(object, writer);

        String printed = out.toString();
        assertEquals("{\n  \"name\" : \"\\u009b2K\\u202eb\"\n}\n", printed);
        assertEquals(object, StatusJson.parse(printed));
    }

    @Test
    void shouldKeepColoursAndTabs() {
        String text = "\033[31m-\tä\033[0m +b";

        writer.println(text);

        assertEquals(text + "\n", out.toString());
    }
}
