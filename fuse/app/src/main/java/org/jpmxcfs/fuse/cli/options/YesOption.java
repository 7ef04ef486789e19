package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/**
 * The consent that a command needs before it destroys something or rewrites the cluster: a yes that
 * a person types on the {@link Keyboard}, or {@code --yes}.
 */
public final class YesOption {
    private static final String NO_TERMINAL =
            "there is no terminal to ask on; if you are sure, give --yes";

    @Option(names = "--yes", description = "Do not ask; required without a terminal.")
    private boolean isGiven;

    public boolean isGiven() {
        return isGiven;
    }

    /** Asks, and fails unless the answer is yes. Call it before the first change. */
    public void ask(String question) throws UserException {
        if (isGiven) {
            return;
        }
        if (!willAsk()) {
            throw new UserException(NO_TERMINAL);
        }
        String answer;
        try {
            answer = Keyboard.readLine(question + " [y/N] ");
        } catch (IOException e) {
            throw new UserException(NO_TERMINAL, e);
        }
        requireYes(answer);
    }

    /** Fails unless a typed line says yes. An empty line says no. */
    static void requireYes(String answer) throws UserException {
        if (!answer.strip().matches("(?i)y|yes")) {
            throw new UserException("nothing was changed");
        }
    }

    /** Whether {@link #ask} will ask. */
    public boolean willAsk() {
        return !isGiven && Keyboard.isPresent();
    }
}
