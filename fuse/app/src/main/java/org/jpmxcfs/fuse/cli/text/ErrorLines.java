package org.jpmxcfs.fuse.cli.text;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.machine.logging.JournalStream;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.ShellWord;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports the failure of a command as one line on standard error. */
public final class ErrorLines implements IParameterExceptionHandler, IExecutionExceptionHandler {
    @Override
    public int handleParseException(ParameterException trouble, String[] args) {
        CommandLine command = trouble.getCommandLine();
        print(
                command.getErr(),
                "%s; see '%s --help'"
                        .formatted(
                                SplitTime.remedy(List.of(args)).orElseGet(() -> describe(trouble)),
                                command.getCommandSpec().qualifiedName()));
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    public int handleExecutionException(
            Exception trouble, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        if (trouble instanceof IOException || trouble instanceof UncheckedIOException) {
            Optional<String> slip = SplitTime.remedy(parsed.originalArgs());
            print(err, FailureText.of(trouble) + slip.map(remedy -> "; " + remedy).orElse(""));
        } else {
            // Only for a defect of this program, the reader needs the stack.
            print(err, "internal error, please report it with the lines below: " + trouble);
            trouble.printStackTrace(err);
            err.flush();
        }
        return CommandLine.ExitCode.SOFTWARE;
    }

    private static String describe(ParameterException trouble) {
        if (!(trouble instanceof UnmatchedArgumentException unmatched)) {
            return FailureText.oneLine(trouble.getMessage())
                    .replaceFirst("cannot convert (.*) to Pattern .*?: ", "$1 is no pattern: ")
                    .replaceFirst("positional parameter at index \\S+ \\((\\S+)\\)", "$1")
                    .replaceFirst(
                            "^Invalid value for (?:option '(\\S+)'|([^\\s:]+))[^:]*: ", "$1$2: ")
                    .replaceFirst("is not (an int|a long)$", "is not a whole number")
                    .replaceFirst("^Missing required subcommand$", "a command is missing");
        }
        boolean wantsCommand = !trouble.getCommandLine().getSubcommands().isEmpty();
        String kind =
                unmatched.isUnknownOption() ? "option" : wantsCommand ? "command" : "argument";
        String word = unmatched.getUnmatched().get(0);
        String line = "unknown " + kind + " '" + word + "'";
        String name = trouble.getCommandLine().getCommandSpec().qualifiedName();
        if (name.equals("jpmxcfs") && word.equals("tail")) {
            return line + " (did you mean 'log --follow' or 'journal tail'?)";
        }
        if (name.equals("jpmxcfs mount") && !unmatched.isUnknownOption()) {
            return line + " (did you mean '--data-dir=" + ShellWord.of(word) + "'?)";
        }
        List<String> nested = nestedCommands(trouble.getCommandLine(), word);
        List<String> alike = nested.isEmpty() ? closest(word, unmatched.getSuggestions()) : nested;
        return alike.isEmpty()
                ? line
                : line + " (did you mean '" + String.join("' or '", alike) + "'?)";
    }

    /** Prefers the same first letter: picocli's first suggestion for "unmount" is its opposite. */
    private static List<String> closest(String word, List<String> suggestions) {
        return suggestions.stream()
                .sorted(Comparator.comparing(name -> !name.regionMatches(0, word, 0, 1)))
                .limit(1)
                .toList();
    }

    /** The commands with this name one level further down: {@code cluster demo} for "demo". */
    private static List<String> nestedCommands(CommandLine command, String name) {
        return command.getSubcommands().values().stream()
                .filter(group -> group.getHelp().subcommands().containsKey(name))
                .map(group -> group.getCommandName() + " " + name)
                .toList();
    }

    private static void print(PrintWriter err, String reason) {
        String line = "jpmxcfs: " + reason;
        boolean isForJournal =
                HostedRun.current()
                        .map(HostedRun::hasJournal)
                        .orElseGet(JournalStream::isStandardError);
        err.println(isForJournal ? JournalStream.error(line) : line);
        err.flush();
    }
}
