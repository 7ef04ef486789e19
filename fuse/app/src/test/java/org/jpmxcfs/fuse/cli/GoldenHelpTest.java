package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What people read of the command line is kept as text in {@code golden/}, and as the reference of
 * commands in the manual. After a wanted change run with {@code -Dgolden.update=true} and review
 * the difference.
 */
class GoldenHelpTest {
    private static final String REFERENCE_HEAD =
            """
            # Commands

            This page is generated from `jpmxcfs COMMAND --help`. The package has the same text as man pages, such as
            `man jpmxcfs-cluster-join`. [What scripts may rely on](compatibility.md) has the exit statuses, and the
            [commands that the help hides](compatibility.md#hidden-commands-and-options).

            Each command has `--help` and `--version`. Where the usage has `--json`, that prints the result for programs.

            """;

    @Test
    void shouldPrintTheKnownHelpOfEveryCommand() throws IOException {
        // given
        StringBuilder text = new StringBuilder();

        // when
        append(text, "--help");
        for (String command : CommandNames.all()) {
            append(text, (command + " --help").split(" "));
        }

        // then
        assertGolden("help.txt", text.toString());
    }

    @Test
    void shouldListEveryCommandInTheManual() throws IOException {
        List<String> commands = CommandNames.shown();
        StringBuilder page = new StringBuilder(REFERENCE_HEAD);
        for (String command : commands) {
            if (!command.contains(" ")) {
                page.append("- [%1$s](#jpmxcfs-%1$s)\n".formatted(command));
            }
        }
        for (String command : commands) {
            String level = command.contains(" ") ? "###" : "##";
            String help =
                    CommandRun.of((command + " --help").split(" "))
                            .out()
                            .replaceAll(
                                    "(?m)^ +(-h, --help|-V, --version|--json +Print JSON,) .*\n",
                                    "");
            page.append("\n%s jpmxcfs %s\n\n```text\n%s```\n".formatted(level, command, help));
        }

        assertCurrent(Path.of("../../docs/reference/commands.md"), page.toString());
    }

    @Test
    void shouldListEveryHiddenCommandInTheReference() throws IOException {
        List<String> hidden = new ArrayList<>(CommandNames.all());
        hidden.removeAll(CommandNames.shown());
        String page = Files.readString(Path.of("../../docs/reference/compatibility.md"));

        assertTrue(hidden.contains("replay"), hidden::toString);
        hidden.forEach(command -> assertTrue(page.contains("`" + command), command));
    }

    @Test
    void shouldGiveEveryCommandAnExampleAndEveryResultAsJson() {
        List<String> commands = CommandNames.all();
        List<String> withoutJson = new ArrayList<>();
        for (String command : commands) {
            String help = CommandRun.of((command + " --help").split(" ")).out();
            assertTrue(help.matches("(?s).*\\nExamples:\\n.*jpmxcfs.*"), command);
            boolean isGroup = commands.stream().anyMatch(other -> other.startsWith(command + " "));
            if (!isGroup && !help.contains("[--json]")) {
                withoutJson.add(command);
            }
        }

        assertEquals(
                List.of("observe", "mount", "umount", "db edit", "package", "test"), withoutJson);
    }

    @Test
    void shouldHelpAlsoByACommand() {
        assertEquals(CommandRun.of("--help"), CommandRun.of("help"));
        assertEquals(CommandRun.of("db", "check", "--help"), CommandRun.of("help", "db", "check"));
    }

    @Test
    void shouldAnswerEveryWrongUseWithOneLine() throws IOException {
        // given
        String[] wrongUses = {
            "",
            "mont",
            "status --jsn",
            "status a b",
            "umount /nonexistent/dir",
            "umount /tmp",
            "test",
        };
        StringBuilder text = new StringBuilder();

        // when
        for (String use : wrongUses) {
            append(text, use.isEmpty() ? new String[0] : use.split(" "));
        }

        // then
        assertGolden("errors.txt", text.toString());
    }

    private static void append(StringBuilder text, String... args) {
        CommandRun run = CommandRun.of(args);
        text.append("$ jpmxcfs ").append(String.join(" ", args)).append('\n');
        text.append(run.out()).append(run.err());
        text.append("-> ").append(run.status()).append("\n\n");
    }

    private static void assertGolden(String name, String actual) throws IOException {
        assertCurrent(Path.of("src/test/resources/golden", name), actual);
    }

    private static void assertCurrent(Path golden, String actual) throws IOException {
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(golden, actual);
        }
        assertEquals(Files.readString(golden), actual, golden + ": run with -Dgolden.update=true");
    }
}
