package org.jpmxcfs.fuse.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {
    private final StringWriter out = new StringWriter();
    private final TextTable table = new TextTable("ID", "NAME", "SIZE");

    @Test
    void shouldAlignNumbersToTheRightExceptInTheLastColumn() {
        table.add(List.of("7", "100.conf", "-"));
        table.add(List.of("123", "2", "5 bytes"));

        table.print(new PrintWriter(out));

        assertEquals(
                """
                 ID  NAME      SIZE
                  7  100.conf  -
                123  2         5 bytes
                """,
                out.toString());
    }

    @Test
    void shouldContinueALongTableInTheSameColumns() {
        table.add(List.of("1", "long name", "5"));
        table.print(new PrintWriter(out));
        table.add(List.of("2", "b", "6"));
        table.add(List.of("1000", "c", "7"));

        table.print(new PrintWriter(out));

        assertEquals(
                """
                ID  NAME       SIZE
                 1  long name  5
                   2  b          6
                1000  c          7
                """,
                out.toString());
    }

    @Test
    void shouldContinueALongPathBelowItsBeginning() {
        table.add(List.of("7", "a", "nodes/node1/qemu-server/100.conf"));
        table.add(List.of("8", "b", "nodes/{node1 => node2}/qemu-server/100.conf"));

        table.print(new PrintWriter(out), 40);

        assertEquals(
                """
                ID  NAME  SIZE
                 7  a     nodes/node1/qemu-server/
                          100.conf
                 8  b     nodes/{node1 => node2}/
                          qemu-server/100.conf
                """,
                out.toString());
    }

    @Test
    void shouldLeaveAnEmptyCellEmpty() {
        table.add(List.of("7", "", "5"));

        table.print(new PrintWriter(out));

        assertEquals(
                """
                ID  NAME  SIZE
                 7        5
                """,
                out.toString());
    }
}
