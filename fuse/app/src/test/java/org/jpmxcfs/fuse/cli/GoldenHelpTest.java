package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What people read of the command line is kept as text in {@code golden/}. After a wanted change
 * run with {@code -Dgolden.update=true} and review the difference.
 */
class GoldenHelpTest {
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
    void shouldLeadWithTheEverydayCommandsOfTheManual() throws IOException {
        String page = Files.readString(Path.of("../../docs/everyday.md"));
        String firstSection = CommandRun.of("--help").out().split("\n\n", -1)[1];

        List<String> described = firstGroups("(?m)^## `(.+)`", page);

        assertEquals(10, described.size());
        assertEquals(described, firstGroups("(?m)^  (\\w+( \\w+)?)  ", firstSection));
    }

    private static List<String> firstGroups(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    @Tag("slow")
    void shouldGiveEveryCommandAnExampleAndEveryResultAsJson() {
        List<String> commands = CommandNames.all();
        List<String> withoutJson = new ArrayList<>();
        for (String command : commands) {
            String help = helpOf(command);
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
            "unmount",
            "demo /tmp/demo",
            "remove",
            "backup",
            "tail -f",
            "mount /nonexistent/dir /nonexistent/data",
            "restore storage.cfg",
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

    private static String helpOf(String command) {
        return CommandRun.of((command + " --help").split(" ")).out();
    }

    private static void append(StringBuilder text, String... args) {
        CommandRun run = CommandRun.of(args);
        text.append("$ jpmxcfs ").append(String.join(" ", args)).append('\n');
        text.append(run.out()).append(run.err());
        text.append("-> ").append(run.status()).append("\n\n");
    }

    private static void assertGolden(String name, String actual) throws IOException {
        Path golden = Path.of("src/test/resources/golden", name);
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(golden, actual);
        }
        assertEquals(Files.readString(golden), actual, golden + ": run with -Dgolden.update=true");
    }
}
