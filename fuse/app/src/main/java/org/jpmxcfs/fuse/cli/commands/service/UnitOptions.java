package org.jpmxcfs.fuse.cli.commands.service;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.ServiceOptions;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options of a unit, each with its value. Shared options, such as {@code --web}, mean the same
 * to the service and the observer, and follow a switch from one to the other.
 */
public record UnitOptions(List<String> options) {
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final Pattern QUOTING = Pattern.compile("[\"'\\\\$\n]");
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

    boolean has(String name) {
        return find(name).isPresent();
    }

    /** The value of {@code --data-dir}. */
    Optional<String> dataDir() {
        return find(DATA_DIR).map(option -> option.replaceFirst("^[^= ]*[= ]?", ""));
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
