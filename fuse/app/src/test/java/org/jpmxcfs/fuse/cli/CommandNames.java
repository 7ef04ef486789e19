package org.jpmxcfs.fuse.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The names of all commands, such as {@code journal tail}, in the order of the help. */
final class CommandNames {
    private CommandNames() {}

    static List<String> all() {
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        return below(Main.commandLine(nowhere, nowhere))
                .map(CommandLine::getCommandSpec)
                .map(command -> command.qualifiedName().substring("jpmxcfs ".length()))
                .toList();
    }

    private static Stream<CommandLine> below(CommandLine command) {
        return command.getSubcommands().values().stream()
                .flatMap(child -> Stream.concat(Stream.of(child), below(child)));
    }
}
