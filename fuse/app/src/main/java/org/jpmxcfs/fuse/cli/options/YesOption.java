package org.jpmxcfs.fuse.cli.options;

import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** A question before a command changes something, and the option that answers it. */
public final class YesOption {
    /** In /proc/PID/stat, the process group follows the name, the state and the parent. */
    private static final Pattern GROUP = Pattern.compile("(?s).*\\) \\S \\d+ (\\d+) .*");

    /** The kernel marks the program of a shell that is older than an upgrade of its package. */
    private static final Pattern SHELL = Pattern.compile(".*sh( \\(deleted\\))?");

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
        Console terminal = System.console();
        if (terminal == null) {
            throw new UserException("there is no terminal to ask on; if you are sure, give --yes");
        }
        String answer = terminal.readLine("%s [y/N] ", question);
        if (answer == null) { // Ctrl-D, which ends no line
            terminal.printf("%n");
        }
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw new UserException("nothing was changed");
        }
    }

    /**
     * Asks only if a person has typed the command. This is for commands that scripts have always
     * called without {@code --yes}, also scripts that run on a terminal.
     */
    public void askIfTyped(String question) throws UserException {
        if (asksAsTyped()) {
            ask(question);
        }
    }

    /** Whether {@link #askIfTyped} will ask. */
    public boolean asksAsTyped() {
        return !isGiven
                && Terminal.isAt(Terminal.INPUT)
                && Terminal.isAt(Terminal.OUTPUT)
                && isJobOfShell();
    }

    /** An interactive shell gives each command a process group; a script's shell does not. */
    private static boolean isJobOfShell() {
        ProcessHandle self = ProcessHandle.current();
        try {
            String status =
                    Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
            Matcher group = GROUP.matcher(status);
            return group.matches()
                    && Long.parseLong(group.group(1)) == self.pid()
                    && self.parent()
                            .flatMap(parent -> parent.info().command())
                            .filter(SHELL.asMatchPredicate())
                            .isPresent();
        } catch (IOException withoutProc) {
            return false;
        }
    }
}
