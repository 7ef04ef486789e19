package org.jpmxcfs.fuse.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The names of all commands, such as {@code journal tail}, in the order of the help. */
final class CommandNames {
    private CommandNames() {}

    static List<String> all() {
        return matching(command -> true);
    }

    /** The commands that the help lists. */
    static List<String> shown() {
        return matching(command -> !command.usageMessage().hidden());
    }

    private static List<String> matching(Predicate<CommandSpec> isWanted) {
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        return below(Main.commandLine(nowhere, nowhere))
                .map(CommandLine::getCommandSpec)
                .filter(isWanted)
                .map(command -> command.qualifiedName().substring("jpmxcfs ".length()))
                .toList();
    }

    private static Stream<CommandLine> below(CommandLine command) {
        return command.getSubcommands().values().stream()
                .flatMap(child -> Stream.concat(Stream.of(child), below(child)));
    }
}
