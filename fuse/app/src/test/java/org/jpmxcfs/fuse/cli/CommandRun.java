package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import picocli.CommandLine;

/**
 * One command, run inside the test.
 *
 * @param status what the process would exit with
 * @param out what it printed
 * @param err what it printed on standard error
 */
public record CommandRun(int status, String out, String err) {
    /** Runs a command of the program, with these words after its name. */
    public static CommandRun of(String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] words = Main.withoutHelpCommand(args);
        CommandLine line = Main.commandLine(new PrintWriter(out), new PrintWriter(err), words);
        int status =
                line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                        .setUsageHelpAutoWidth(false)
                        .setUsageHelpWidth(80)
                        .execute(words);
        line.getOut().flush();
        return new CommandRun(status, out.toString(), err.toString());
    }

    /** Runs a command on a data directory. */
    public static CommandRun on(DataDirectory data, String... words) {
        return of(
                Stream.concat(Stream.of(words), Stream.of("--data-dir=" + data))
                        .toArray(String[]::new));
    }

    /** It must have failed, and said why in one line. */
    public static void assertRefused(String reason, CommandRun run) {
        assertNotEquals(0, run.status, run::toString);
        assertEquals(1, run.err.lines().count(), run::toString);
        assertTrue(run.err.contains(reason), run::toString);
    }
}
