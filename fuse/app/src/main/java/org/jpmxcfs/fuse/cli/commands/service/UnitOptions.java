package org.jpmxcfs.fuse.cli.commands.service;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.ServiceOptions;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * The options of a unit, each with its value. Shared options, such as {@code --web}, mean the same
 * to the service and the observer, and follow a switch from one to the other.
 */
public record UnitOptions(List<String> options) {
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final Pattern QUOTING = Pattern.compile("[\"'\\\\$\n]");
    private static final Pattern TYPOGRAPHIC = Pattern.compile("[\u00a0\u2010-\u201f]");
    private static final String DATA_DIR = "--data-dir";

    /** The options that both {@code mount} and {@code observe} have. */
    private static final CommandSpec COMMON =
            new CommandLine(new ServiceOptions())
                    .addMixin("node", new NodeNameOption())
                    .addMixin("data", new DataDirOption())
                    .getCommandSpec();

    /** Splits at blanks, as the unit does; a separate value stays with its option. */
    public static UnitOptions parse(String text) {
        Deque<String> words = new ArrayDeque<>();
        BLANKS.splitAsStream(text).filter(word -> !word.isEmpty()).forEach(words::add);
        List<String> options = new ArrayList<>();
        while (!words.isEmpty()) {
            String word = words.remove();
            OptionSpec option = COMMON.optionsMap().get(word);
            boolean hasValue = option != null && option.arity().min() > 0 && !words.isEmpty();
            options.add(hasValue ? word + " " + words.remove() : word);
        }
        return new UnitOptions(List.copyOf(options));
    }

    /** Refuses options that a unit, which splits them at blanks, would take for others. */
    public static void requirePlain(String options) throws UserException {
        if (QUOTING.matcher(options).find()) {
            throw new UserException(
                    "quotes, backslashes and dollars cannot be passed on to the service: give options without blanks in their values");
        }
    }

    /** Whether they can be split and stored again without a change of their meaning. */
    boolean isPlain() {
        return !QUOTING.matcher(text()).find();
    }

    UnitOptions shared() {
        return filter(UnitOptions::isShared);
    }

    UnitOptions withoutShared() {
        return filter(option -> !isShared(option));
    }

    /** These options and the others, which replace those of the same name. */
    UnitOptions with(UnitOptions others) {
        UnitOptions kept = filter(option -> others.find(name(option)).isEmpty());
        return new UnitOptions(
                Stream.concat(kept.options.stream(), others.options.stream()).toList());
    }

    /** Says so if other options lack some of these. */
    Optional<String> removalBy(UnitOptions next) {
        UnitOptions dropped = filter(option -> !next.has(name(option)));
        return dropped.isEmpty()
                ? Optional.empty()
                : Optional.of("these stored options are removed: " + dropped.text());
    }

    /** Says so if other options lower a limit of the history. */
    Optional<String> loweringBy(UnitOptions next) {
        return history()
                .flatMap(former ->
                        next.history()
                                .map(limits -> limits.after(former))
                                .filter(limits -> limits.isBelow(former))
                                .map(limits ->
                                        "--history is lowered from %s to %s: older changes are deleted within an hour of the next start"
                                                .formatted(former.text(), limits.text())));
    }

    /** Empty if the value is malformed. */
    private Optional<History> history() {
        try {
            return Optional.of(value("--history").map(Converters::history).orElse(History.DEFAULT));
        } catch (TypeConversionException malformed) {
            return Optional.empty();
        }
    }

    /**
     * Refuses options with which a unit would fail at its next start.
     *
     * @param command a new instance of the unit's command
     * @param source where the options are from, for the message
     */
    public void requireAccepted(Object command, String source) throws UserException {
        String text = text();
        if (Stream.of('"', '\'')
                .anyMatch(quote -> text.chars().filter(c -> c == quote).count() % 2 != 0)) {
            throw new UserException("%s: a quote is not closed in %s".formatted(source, text));
        }
        if (TYPOGRAPHIC.matcher(text).find()) {
            throw new UserException(
                    "%s: replace the typographic quotes, dashes or blanks in %s by plain ones"
                            .formatted(source, text));
        }
        if (!isPlain()) {
            return; // only systemd knows how it splits them
        }
        CommandLine line = Converters.register(new CommandLine(command));
        try {
            line.parseArgs(
                    BLANKS.splitAsStream(text)
                            .filter(word -> !word.isEmpty())
                            .toArray(String[]::new));
        } catch (ParameterException wrong) {
            throw new UserException(
                    "%s: %s; see 'jpmxcfs %s --help'"
                            .formatted(source, wrong.getMessage(), line.getCommandName()),
                    wrong);
        }
    }

    boolean has(String name) {
        return find(name).isPresent();
    }

    /** The value of {@code --data-dir}. */
    public Optional<String> dataDir() {
        return value(DATA_DIR);
    }

    private Optional<String> value(String name) {
        return find(name).map(option -> option.replaceFirst("^[^= ]*[= ]?", ""));
    }

    boolean isEmpty() {
        return options.isEmpty();
    }

    String text() {
        return String.join(" ", options);
    }

    private Optional<String> find(String name) {
        return options.stream().filter(option -> name(option).equals(name)).findFirst();
    }

    private UnitOptions filter(Predicate<String> isKept) {
        return new UnitOptions(options.stream().filter(isKept).toList());
    }

    private static boolean isShared(String option) {
        return COMMON.optionsMap().containsKey(name(option))
                && !List.of(DATA_DIR, "--foreground").contains(name(option));
    }

    /** The long name, if it is a common option. */
    private static String name(String option) {
        String name = option.replaceFirst("[= ].*", "");
        OptionSpec known = COMMON.optionsMap().get(name);
        return known == null ? name : known.longestName();
    }
}
