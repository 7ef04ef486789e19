package org.jpmxcfs.fuse.cli.text;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.service.CertainMoment;
import org.jpmxcfs.fuse.history.service.MomentResolver;
import org.jpmxcfs.fuse.history.service.MomentResolver.Use;
import org.jpmxcfs.fuse.history.service.UncertainMomentException;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.ShellWord;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

public abstract class PrintingCommand implements Callable<Integer> {
    /** For results. */
    protected PrintWriter out;

    /** For all else that it says: what it does, notes and progress. */
    protected PrintWriter err;

    /** Becomes 1, or another one, if the work was done and its result is not good. */
    protected int exitStatus;

    @Spec protected CommandSpec spec;

    private final Set<String> warnings = new LinkedHashSet<>(); // a query may be repeated

    @Override
    public final Integer call() throws IOException {
        out = spec.commandLine().getOut();
        err = spec.commandLine().getErr();
        run();
        return exitStatus;
    }

    protected abstract void run() throws IOException;

    /**
     * Runs another program to its end. Returns its exit status, or -1 if this one is interrupted.
     */
    public static int run(ProcessBuilder program) throws IOException {
        Process process = program.start();
        try {
            return process.waitFor();
        } catch (InterruptedException stop) {
            process.destroy();
            Thread.currentThread().interrupt();
            return -1;
        }
    }

    protected final ProgressLine reading() {
        return ProgressLine.on(err, "reading the journal");
    }

    /** Prints a line that is no part of the result. */
    protected final void note(String line) {
        err.println("jpmxcfs: " + line);
        err.flush();
    }

    /**
     * Adds reasons why the result may be wrong; see {@link #noteWarnings} and {@link
     * #withWarnings}.
     */
    protected final void warn(List<String> reasons) {
        warnings.addAll(reasons);
    }

    /** The one place that warns of a result about the present while the node does not record. */
    protected final void warnUnlessRecording(RecordingCheck recording) throws IOException {
        recording.interruption().map(RecordingCheck::warningFor).ifPresent(warnings::add);
    }

    protected final boolean hasWarnings() {
        return !warnings.isEmpty();
    }

    /** Prints the warnings for people. */
    protected final void noteWarnings() {
        warnings.forEach(this::note);
    }

    /** A writer that adds the warnings to each JSON object that it prints as a line. */
    public final PrintWriter withWarnings(PrintWriter result) {
        if (warnings.isEmpty()) {
            return result;
        }
        return new PrintWriter(result, true) {
            @Override
            public void println(Object line) {
                result.println(
                        line instanceof ObjectNode json
                                ? StatusJson.withWarnings(json, List.copyOf(warnings))
                                : line);
            }
        };
    }

    /** This command with its options and these quoted arguments, for a message that advises it. */
    protected final String commandWith(List<String> arguments) {
        return quotedCommand(arguments, optionWords().stream());
    }

    /** Resolves the moment of an option. A refusal has the command line for each choice. */
    protected final CertainMoment certain(
            MomentResolver resolver, String option, Moment given, Use use) throws IOException {
        try {
            CertainMoment moment = resolver.resolve(given, use);
            warn(moment.warnings());
            return moment;
        } catch (UncertainMomentException uncertain) {
            throw uncertain.withCommands(value -> commandWithValue(option, value));
        }
    }

    /** Omits {@code --yes}, because nobody has seen what the other value would write. */
    private String commandWithValue(String option, String value) {
        List<String> arguments =
                spec.commandLine().getParseResult().matchedPositionalsSet().stream()
                        .flatMap(parameter -> parameter.originalStringValues().stream())
                        .map(ShellWord::of)
                        .toList();
        return quotedCommand(
                arguments,
                optionWords().stream()
                        .filter(word -> !word.equals("--yes"))
                        .map(word -> word.startsWith(option + "=") ? option + "=" + value : word));
    }

    private String quotedCommand(List<String> arguments, Stream<String> options) {
        return Stream.concat(arguments.stream(), options)
                .collect(Collectors.joining(" ", "'" + spec.qualifiedName() + " ", "'"));
    }

    private List<String> optionWords() {
        List<String> words = new ArrayList<>();
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            if (option.arity().max() == 0) {
                words.add(option.longestName());
            } else {
                option.originalStringValues()
                        .forEach(value ->
                                words.add(option.longestName() + "=" + ShellWord.of(value)));
            }
        }
        return words;
    }

    protected final ParameterException misuse(String reason) {
        return new ParameterException(spec.commandLine(), reason);
    }

    /** Refuses options that have no effect beside this one. */
    protected final void requireAlone(String option, String... others) {
        Set<String> allowed = new HashSet<>(List.of(others));
        allowed.add(option);
        for (OptionSpec given : spec.commandLine().getParseResult().matchedOptions()) {
            if (Collections.disjoint(allowed, List.of(given.names()))) {
                throw misuse(given.longestName() + " has no effect beside " + option);
            }
        }
    }

    /** Refuses an option that has an effect only beside one of the others. */
    protected final void requireBeside(String option, String... others) {
        if (isWithout(option, others)) {
            throw misuse(needs(option, others));
        }
    }

    /** Warns of such an option, since scripts give it and get what they expect. */
    protected final void warnWithout(String option, String... others) {
        if (isWithout(option, others)) {
            err.println("jpmxcfs: " + needs(option, others) + ", and has no effect here");
        }
    }

    private boolean isWithout(String option, String... others) {
        ParseResult given = spec.commandLine().getParseResult();
        return given.hasMatchedOption(option)
                && Stream.of(others).noneMatch(given::hasMatchedOption);
    }

    private static String needs(String option, String... others) {
        return option + " needs " + String.join(" or ", others);
    }
}
