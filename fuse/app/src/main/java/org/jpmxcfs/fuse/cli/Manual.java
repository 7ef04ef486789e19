package org.jpmxcfs.fuse.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/** Generates manual pages from the text of {@code --help}, and the completion, for packages. */
final class Manual {
    private static final String SECTION = "1";
    private static final String COMPLETION = "completion.bash";

    private Manual() {}

    /** Writes all of it into an existing directory, the only argument. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        CommandLine program = Main.commandLine(nowhere, nowhere).setUsageHelpAutoWidth(false);
        for (Map.Entry<String, String> page : pages(program).entrySet()) {
            Files.writeString(directory.resolve(page.getKey()), page.getValue());
        }
        Files.writeString(directory.resolve(COMPLETION), Completion.script(program));
    }

    /** The manual pages in roff, by file name. */
    static Map<String, String> pages(CommandLine program) {
        return all(program)
                .collect(Collectors.toMap(line -> name(line) + '.' + SECTION, Manual::page));
    }

    private static Stream<CommandLine> all(CommandLine line) {
        Stream<CommandLine> below = line.getSubcommands().values().stream().flatMap(Manual::all);
        return Stream.concat(Stream.of(line), below);
    }

    private static String name(CommandLine line) {
        return line.getCommandSpec().qualifiedName("-");
    }

    private static String page(CommandLine line) {
        CommandSpec spec = line.getCommandSpec();
        Help help = line.getHelp();
        String name = name(line);
        String[] description = spec.usageMessage().description();
        List<String> out = new ArrayList<>();
        out.add(
                ".TH %s %s \"\" \"jpmxcfs\" \"User Commands\""
                        .formatted(escaped(name.toUpperCase(Locale.ROOT)), SECTION));
        out.add(".SH NAME");
        out.add(escaped(name) + " \\- " + escaped(summary(description[0])));
        addAsIs("SYNOPSIS", help.synopsis(help.synopsisHeadingLength()), out);
        out.add(".SH DESCRIPTION");
        out.add(Stream.of(description).map(Manual::text).collect(Collectors.joining("\n.br\n")));
        addAsIs("OPTIONS", help.parameterList() + help.optionList(), out);
        addAsIs(
                "COMMANDS",
                line.getHelpSectionMap().get(SECTION_KEY_COMMAND_LIST).render(help),
                out);
        addAsIs("EXAMPLES", help.footer(), out);
        out.add(".SH SEE ALSO");
        out.add(seeAlso(line));
        return String.join("\n", out) + '\n';
    }

    /** Adds a section with the lines of the help, unless there are none. */
    private static void addAsIs(String title, String rows, List<String> out) {
        if (!rows.isBlank()) {
            out.add(".SH " + title + "\n.nf");
            rows.stripTrailing()
                    .replaceFirst("^\n", "")
                    .stripIndent()
                    .lines()
                    .map(Manual::escaped)
                    .forEach(out::add);
            out.add(".fi");
        }
    }

    private static String seeAlso(CommandLine line) {
        if (line.getParent() != null) {
            return ".BR " + escaped(name(line.getParent())) + " (" + SECTION + ")";
        }
        return text("/usr/share/doc/jpmxcfs/README.md") + "\n.br\n.BR systemctl (1)";
    }

    // Without the full stop, and in the lower case of a title: "mount - mount the file system".
    private static String summary(String sentence) {
        String first = sentence.substring(0, 1).toLowerCase(Locale.ROOT) + sentence.substring(1);
        return String.format(first).replaceFirst("\\.$", "");
    }

    private static String text(String description) {
        return escaped(String.format(description));
    }

    private static String escaped(String words) {
        String safe = words.replace("\\", "\\e").replace("-", "\\-");
        return safe.startsWith(".") || safe.startsWith("'") ? "\\&" + safe : safe;
    }
}
