package org.jpmxcfs.fuse.it.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.Main;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.it.TypedCommand;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.util.ShellWord;

/**
 * Runs many commands in one process, whose standard output and standard error are a real terminal
 * or a real pipe. That saves a start of Java for each command.
 */
public final class CommandBatch {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
    private static final String END = "<end of a command>";

    enum Output {
        TERMINAL,
        PIPE
    }

    private CommandBatch() {}

    /**
     * Returns what each command has printed, on both of its outputs.
     *
     * @param lines the commands without the program's name; single quotes join words
     * @param file is replaced by the lines
     */
    static List<String> run(List<String> lines, Output output, Path file)
            throws IOException, InterruptedException {
        Files.write(file, lines);
        List<String> java = new ArrayList<>();
        java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        java.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        java.addAll(List.of("-cp", System.getProperty("java.class.path")));
        java.addAll(List.of(CommandBatch.class.getName(), file.toString(), output.name()));
        String command =
                java.stream().map(ShellWord::of).collect(Collectors.joining(" ", "PAGER=cat ", ""));
        // Without setsid, a command would ask its question on the terminal of the tests.
        String printed =
                switch (output) {
                    case TERMINAL -> TypedCommand.of(command, "n").shown();
                    case PIPE ->
                            CommandRun.of("setsid", "--wait", "sh", "-c", command + " 2>&1 | cat")
                                    .out();
                };
        List<String> parts = List.of(printed.split(END, -1));
        assertEquals(lines.size() + 1, parts.size(), printed);
        return parts.subList(0, lines.size());
    }

    static String[] words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> word.group(word.group(1) == null ? 0 : 1))
                .toArray(String[]::new);
    }

    public static void main(String[] arguments) throws IOException {
        assertEquals(
                Output.valueOf(arguments[1]) == Output.TERMINAL, Terminal.isAt(Terminal.OUTPUT));
        for (String line : Files.readAllLines(Path.of(arguments[0]))) {

            String[] words = words(line);
            PrintWriter out =
                    words[0].equals("watch")
                            ? untilLastFile()
                            : new PrintWriter(System.out, true, UTF_8);
            PrintWriter err = new PrintWriter(System.err, true, UTF_8);
            new Main().commandLineFor(out, err, words).execute(words);
            out.flush();
            err.flush();
            System.out.println(END);
        }
        System.exit(0);
    }

    /** An output whose reader leaves after the last change, which ends {@code watch}. */
    private static PrintWriter untilLastFile() {
        StringWriter seen = new StringWriter();
        return new PrintWriter(System.out, true, UTF_8) {
            @Override
            public void write(String text, int offset, int length) {
                super.write(text, offset, length);
                seen.write(text, offset, length);
            }

            @Override
            public boolean checkError() {
                return super.checkError() || seen.toString().contains(PlantedSecrets.LAST_FILE);
            }
        };
    }
}
