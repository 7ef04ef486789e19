package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** An option that a command accepts has an effect. */
class OptionsTest {
    private static final Pattern NEEDS = Pattern.compile("With (--\\S+?)(?: or (--\\S+?))?: .*");

    @ParameterizedTest
    @CsvSource({
        "history --superseded, --json --data-dir --mount",
        "history --fast-export, --since --exclude --with-private --all --data-dir --mount",
        "try --status, --json --mount",
        "try --cancel, --json --mount",
        "node restore none.cms --into=none, --key --passphrase-file --yes --json"
    })
    @Tag("slow")
    void shouldRefuseWhatHasNoEffectBesideAnotherOption(String command, String useful) {
        List<String> words = List.of(command.split(" "));
        String chosen = words.get(words.size() - 1).replaceAll("=.*", "");
        List<String> allowed = new ArrayList<>(List.of(useful.split(" ")));
        allowed.add(chosen);

        List<OptionSpec> refused =
                optionsOf(find(words)).stream()
                        .filter(option ->
                                Collections.disjoint(allowed, Arrays.asList(option.names())))
                        .toList();

        assertFalse(refused.isEmpty());
        assertAll(
                refused.stream()
                        .map(option ->
                                () ->
                                        assertEquals(
                                                CommandLine.ExitCode.USAGE,
                                                requireReason(
                                                        words, option, " has no effect beside "))));
    }

    @Test
    void shouldNameTheOptionThatAnotherOneNeeds() {
        List<String> checked = new ArrayList<>();
        for (CommandSpec command : all(commandLine().getCommandSpec())) {
            for (OptionSpec option : optionsOf(command)) {
                Matcher needs = NEEDS.matcher(String.join(" ", option.description()));
                if (needs.matches()) {
                    List<String> words =
                            new ArrayList<>(List.of(command.qualifiedName(" ").split(" ")));
                    words.remove(0);
                    command.positionalParameters().stream()
                            .filter(PositionalParamSpec::required)
                            .forEach(parameter -> words.add("none"));
                    requireReason(words, option, " needs " + needs.group(1));
                    checked.add(option.longestName());
                }
            }
        }
        assertTrue(
                checked.containsAll(List.of("--batch", "--dry-run", "--exact", "--keep")),
                checked::toString);
    }

    @Test
    void shouldAcceptAMountInEachCommandForARunningNode() {
        List<String> without =
                all(commandLine().getCommandSpec()).stream()
                        .filter(command -> command.subcommands().isEmpty())
                        .filter(command -> command.findOption("--mount") == null)
                        .map(command -> command.qualifiedName(" ").replace("jpmxcfs ", ""))
                        .sorted()
                        .toList();

        // These start a node, need a stopped one, or act on the machine or on a file.
        assertEquals(
                "cluster create, cluster demo, cluster join, cluster leave, cluster recover,"
                        + " db edit, db import, db repair, journal repair, mount, node restore, node show,"
                        + " observe, package, service install, service status, service uninstall, test",
                String.join(", ", without));
    }

    private static int requireReason(List<String> words, OptionSpec option, String reason) {
        List<String> args = new ArrayList<>(words);
        args.add(option.longestName() + (option.arity().max() == 0 ? "" : "=" + value(option)));

        CommandRun run = CommandRun.of(args.toArray(String[]::new));

        assertTrue(run.err().contains(option.longestName()), () -> args + ": " + run);
        assertTrue(run.err().contains(reason), () -> args + ": " + run);
        return run.status();
    }

    /** One that the option accepts. */
    private static String value(OptionSpec option) {
        return switch (option.paramLabel()) {
            case "PART" -> "tree";
            case "DURATION" -> "5m";
            default -> "1";
        };
    }

    private static CommandLine commandLine() {
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        return Main.commandLine(nowhere, nowhere);
    }

    private static CommandSpec find(List<String> words) {
        CommandLine found = commandLine();
        for (String word : words) {
            found = found.getSubcommands().getOrDefault(word, found);
        }
        return found.getCommandSpec();
    }

    private static List<CommandSpec> all(CommandSpec top) {
        List<CommandSpec> found = new ArrayList<>(List.of(top));
        top.subcommands().values().forEach(sub -> found.addAll(all(sub.getCommandSpec())));
        return found;
    }

    private static List<OptionSpec> optionsOf(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .toList();
    }
}
