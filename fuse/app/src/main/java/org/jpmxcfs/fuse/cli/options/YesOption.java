package org.jpmxcfs.fuse.cli.options;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileReader;
import java.io.FileWriter;
import java.io.IOException;
import java.io.Writer;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** A question before a command changes something, and the option that answers it. */
public final class YesOption {
    private static final String NO_TERMINAL =
            "there is no terminal to ask on; if you are sure, give --yes";

    @Option(names = "--yes", description = "Do not ask.")
    private boolean isGiven;

    public boolean isGiven() {
        return isGiven;
    }

    /** Asks, and fails unless the answer is yes. */
    public void ask(String question) throws UserException {
        if (isGiven) {
            return;
        }
        if (!willAsk()) {
            throw new UserException(NO_TERMINAL);
        }
        prompt(question);
    }

    /** Whether {@link #ask} will ask. */
    public boolean willAsk() {
        return !isGiven && Terminal.isAt(Terminal.INPUT) && Terminal.isAt(Terminal.OUTPUT);
    }

    /**
     * Asks on a terminal, unless a script runs the command. This is for commands that scripts have
     * always called without {@code --yes}, also scripts that run on a terminal.
     */
    public void askIfTyped(String question) throws UserException {
        if (asksAsTyped()) {
            prompt(question);
        }
    }

    /** Whether {@link #askIfTyped} will ask. */
    public boolean asksAsTyped() {
        return !isGiven && Terminal.isAt(Terminal.INPUT) && !CallingProgram.isScript();
    }

    /** Writes to the terminal of standard input, since the output may go into a pipe. */
    private static void prompt(String question) throws UserException {
        String answer;
        try {
            Writer screen = new FileWriter(FileDescriptor.in);
            screen.append(question).append(" [y/N] ").flush();
            answer = new BufferedReader(new FileReader(FileDescriptor.in)).readLine();
            if (answer == null) { // Ctrl-D, which ends no line
                screen.append('\n').flush();
            }
        } catch (IOException e) {
            throw new UserException(NO_TERMINAL, e);
        }
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw new UserException("nothing was changed");
        }
    }
}
