package org.jpmxcfs.fuse.history.service;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jpmxcfs.log.util.RefusedException;

/** A command that writes does not know which state a moment stands for. */
public final class UncertainMomentException extends RefusedException {
    private static final long serialVersionUID = 1L;

    /**
     * What may have been meant.
     *
     * @param value a moment that is not refused, and needs no quotes in a shell
     * @param purpose such as {@code for entry 9}
     */
    public record Choice(String value, String purpose) {}

    private final transient List<Choice> choices;

    UncertainMomentException(String reason, List<Choice> choices) {
        super(reason, "give " + listOf(choices, "'%s'"::formatted));
        this.choices = List.copyOf(choices);
    }

    public List<Choice> choices() {
        return choices;
    }

    /** The same refusal with the quoted command line for each value. */
    public RefusedException withCommands(UnaryOperator<String> commandWith) {
        return new RefusedException(reason(), "run " + listOf(choices, commandWith));
    }

    private static String listOf(List<Choice> choices, UnaryOperator<String> spelling) {
        return choices.stream()
                .map(choice -> spelling.apply(choice.value) + " " + choice.purpose)
                .collect(Collectors.joining(", or "));
    }
}
