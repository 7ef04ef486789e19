package org.jpmxcfs.fuse.cli;

import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.Converters;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the completion for bash, which zsh can use, too. */
final class Completion {
    private Completion() {}

    /**
     * Returns the script. Changes the options of {@code program}, so do not run that afterwards.
     */
    static String script(CommandLine program) {
        offerAcceptedWords(program.getCommandSpec());
        return AutoComplete.bash(program.getCommandName(), program);
    }

    /** picocli offers the Java names of an enum's constants, which the converters refuse. */
    private static void offerAcceptedWords(CommandSpec command) {
        for (OptionSpec option : List.copyOf(command.options())) {
            Class<?> type = option.auxiliaryTypes()[0];
            if (type.isEnum()) {
                List<String> words =
                        Stream.of(type.getEnumConstants()).map(Converters::word).toList();
                command.remove(option).add(option.toBuilder().completionCandidates(words).build());
            }
        }
        command.subcommands().values().forEach(below -> offerAcceptedWords(below.getCommandSpec()));
    }
}
