package org.jpmxcfs.fuse.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.fuse.status.CorosyncStatus;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.Measured;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.status.Unit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

class FactsTest {
    private record Journal(
            @Measured(Unit.BYTES) long diskBytes,
            @Measured(Unit.BYTES) Long writtenADayBytes,
            @Measured(Unit.MILLIS) long syncWindowMillis,
            String lastError) {}

    private record Node(
            String node,
            boolean quorate,
            @Measured(Unit.SECONDS) long uptimeSeconds,
            Journal journal,
            List<String> members,
            String text) {}

    private record Start(@Measured(Unit.EPOCH_SECONDS) long startTime, long thirdTime) {}

    private record Link(@Measured(Unit.MICROS) long roundTripMicros) {}

    /** A member that waits for the tree of its cluster knows no members. */
    @Test
    void shouldPrintNoTableWithoutRows() {
        StringWriter text = new StringWriter();

        Facts.printTable(List.<Node>of(), new PrintWriter(text), "node", "quorate");

        assertEquals("", text.toString());
    }

    @ParameterizedTest
    @CsvSource({"0, -", "412, 412 µs", "3940, 3.9 ms", "9990, 10 ms", "36391, 36 ms"})
    void shouldRoundARoundTripForPeopleOnly(long micros, String expected) {
        StringWriter text = new StringWriter();
        StringWriter json = new StringWriter();

        Facts.print(new Link(micros), false, new PrintWriter(text, true));
        Facts.print(new Link(micros), true, new PrintWriter(json, true));

        assertEquals("round trip  " + expected, text.toString().strip());
        assertEquals(String.valueOf(micros), json.toString().replaceAll("\\D", ""));
    }

    @Test
    void shouldTakeUnitsFromTheDeclarationAndNotFromTheName() throws Exception {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);

        Facts.print(new Start(60, 3), true, out);

        ObjectMapper json = JsonDefaults.builder().build();
        assertEquals(
                json.readTree(
                        """
                        {"startTime":"1970-01-01T00:01:00.000Z","startTimeMillis":60000,"thirdTime":3}\
                        """),
                json.readTree(text.toString()));
        assertEquals(
                "{\"startTime\":60,\"thirdTime\":3}",
                new String(StatusJson.bytes(new Start(60, 3)), StandardCharsets.UTF_8));
    }

    /** Programs know a unit by the name, people by the declaration. */
    @Test
    void shouldFindAUnitDeclaredForEachFieldOfTheStatusThatNamesOne() {
        Deque<Class<?>> types =
                new ArrayDeque<>(
                        List.of(
                                NodeStatus.class,
                                OrderStatus.Member.class,
                                RaftStatus.class,
                                CorosyncStatus.class));
        int measuredCount = 0;
        while (!types.isEmpty()) {
            for (RecordComponent field : types.pop().getRecordComponents()) {
                Measured measured = field.getAccessor().getAnnotation(Measured.class);
                boolean namesUnit = field.getName().matches(".+(Bytes|Millis|Micros|Seconds|Time)");
                assertEquals(namesUnit, measured != null, field.getName());
                if (measured != null) {
                    assertTrue(
                            field.getName().endsWith(measured.value().suffix()), field.getName());
                    measuredCount++;
                } else if (field.getType().isRecord()) {
                    types.add(field.getType());
                }
            }
        }
        assertTrue(measuredCount > 0);
    }

    @Test
    void shouldAlignValuesAndSections() {
        // given
        Journal journal = new Journal(1_572_864, 0L, 20, "");
        Node node = new Node("pve1", true, 93_784, journal, List.of("a", "b"), "a\033[2Jb");
        StringWriter text = new StringWriter();
        PrintWriter out = new LineWriter(text);

        // when
        Facts.print(node, false, out);
        out.flush();

        // then
        assertEquals(
                """
                node             pve1
                quorate          yes
                uptime           1 d 2 h
                members          a, b
                text             a\\x1b[2Jb

                journal
                  disk           1.5 MiB
                  written a day  0 B
                  sync window    20 ms
                  last error     -
                """,
                text.toString());
    }

    @ParameterizedTest
    @CsvSource({"0,0 B", "1023,1023 B", "1024,1.0 KiB", "1073741824,1.0 GiB"})
    void shouldWriteSizesForPeople(long bytes, String expected) {
        assertEquals(expected, Facts.size(bytes));
    }

    @ParameterizedTest
    @CsvSource({"0,0 s", "59,59 s", "60,1 min", "3661,1 h 1 min", "172800,2 d"})
    void shouldWriteDurationsForPeople(long seconds, String expected) {
        assertEquals(expected, DurationText.format(seconds));
    }
}
