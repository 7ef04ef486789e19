package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Scripts written for a release must still parse, also where the help hides what they use. */
class ReleasedCommandLinesTest {
    private static final Path RECORDED = Path.of("src/test/resources/released/command-lines.txt");

    @Test
    void shouldAcceptEveryRecordedCommandLine() throws IOException {
        // given
        List<String> lines =
                Files.readAllLines(RECORDED).stream().filter(l -> !l.startsWith("#")).toList();
        assertFalse(lines.isEmpty());
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandLine program = Main.commandLine(nowhere, nowhere);

        // when
        List<String> refused = new ArrayList<>();
        for (String line : lines) {
            try {
                program.parseArgs(line.split(" "));
            } catch (ParameterException refusal) {
                refused.add(line + ": " + refusal.getMessage());
            }
        }

        // then
        assertEquals(List.of(), refused);
    }
}
