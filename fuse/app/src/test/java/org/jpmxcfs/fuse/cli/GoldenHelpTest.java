package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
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

            These mean the same in each command whose usage has them, unless that describes them again:

            ```text
            %s```

            """;

    /** The page describes these once, where the help repeats them for each command. */
    private static final String COMMON_OPTIONS =
            """
                  [MOUNTPOINT]         The same as --mount.
                  --mount=MOUNTPOINT   Mount point of the node (default: this machine's
                                         node, or the only mount).
                  --data-dir=DIR       Directory of database and journal (default: that of
                                         the mount you are in, or of the only one, else
                                         /var/lib/pve-cluster).
                  --node=NAME          Name of this node (default: the name stored in the
                                         data directory, else the host name up to the
                                         first dot).
                  --dry-run            Show what would change, and change nothing.
                  --yes                Do not ask.
                  --json               Print JSON, for programs.
              -h, --help               Show this help message and exit.
              -V, --version            Print version information and exit.
            """;

    /** Commands that share several options with an earlier one, which describes them. */
    private static final Map<String, String> SIBLINGS =
            Map.of(
                    "mount",
                    "observe",
                    "watch",
                    "history",
                    "cluster create",
                    "cluster join",
                    "node show",
                    "node restore");

    /** An option or parameter of a help text, with the lines that continue it. */
    private static final Pattern OPTION = Pattern.compile("(?m)^ {2,6}[-\\[].*\n(?: {8,}.*\n)*");

    private static final Pattern SUBCOMMANDS = Pattern.compile("(?m)^Commands:\n(?: .*\n)+");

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
    @Tag("slow")
    void shouldListEveryCommandInTheManual() throws IOException {
        List<String> commands = CommandNames.shown();
        StringBuilder page = new StringBuilder(REFERENCE_HEAD.formatted(COMMON_OPTIONS));
        for (String command : commands) {
            if (!command.contains(" ")) {
                page.append("- [%1$s](#jpmxcfs-%1$s)\n".formatted(command));
            }
        }
        for (String command : commands) {
            String level = command.contains(" ") ? "###" : "##";
            String help = SUBCOMMANDS.matcher(helpOf(command)).replaceAll("");
            help = withoutOptionsOf(COMMON_OPTIONS, help);
            page.append("\n%s jpmxcfs %s\n\n".formatted(level, command));
            String sibling = SIBLINGS.get(command);
            if (sibling != null) {
                help = withoutOptionsOf(helpOf(sibling), help);
                page.append(
                        "Its other options are as for [`%s`](#jpmxcfs-%s).\n\n"
                                .formatted(sibling, sibling.replace(' ', '-')));
            }
            page.append("```text\n%s```\n".formatted(help));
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

    /** A help text without the options that another text describes in the same words. */
    private static String withoutOptionsOf(String other, String help) {
        List<String> described =
                OPTION.matcher(other).results().map(GoldenHelpTest::withoutSpaces).toList();
        return OPTION.matcher(help)
                .replaceAll(option -> described.contains(withoutSpaces(option)) ? "" : "$0");
    }

    private static String withoutSpaces(MatchResult option) {
        return option.group().replaceAll("\\s", "");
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
