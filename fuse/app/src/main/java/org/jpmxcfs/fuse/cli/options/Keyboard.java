package org.jpmxcfs.fuse.cli.options;

import java.io.BufferedReader;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.text.Terminal;

/**
 * The terminal on which a person answers a command: that of standard input, or the controlling
 * terminal if standard input is a pipe or a file.
 *
 * <p>A command that runs unattended has none, so that it never waits: a job in the background, and
 * a command whose standard input is {@code /dev/null}, as in units and package scripts.
 */
public final class Keyboard {
    private static final Path CONTROLLING_TERMINAL = Path.of("/dev/tty");

    /** Positions in {@code /proc/self/stat}, counted from the field after the program's name. */
    private static final int GROUP_FIELD = 2;

    private static final int FOREGROUND_GROUP_FIELD = 5;

    /** False in a process that runs commands for others, whose terminal is not the caller's. */
    private static volatile boolean isEnabled;

    /** How this process relates to its controlling terminal. */
    private enum Job {
        FOREGROUND,
        BACKGROUND,
        WITHOUT_TERMINAL
    }

    private Keyboard() {}

    /** Declares that this process runs its own command line, so that its terminal may be used. */
    public static void enable() {
        isEnabled = true;
    }

    /** Whether a person can be asked. */
    static boolean isPresent() {
        if (!isEnabled) {
            return false;
        }
        try {
            if (isStandardInput()) {
                return job() != Job.BACKGROUND; // 'su -c' leaves no controlling terminal
            }
            return job() == Job.FOREGROUND
                    && !Files.isSameFile(Path.of("/proc/self/fd/0"), Path.of("/dev/null"));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Whether a read of standard input would read what a person types. */
    static boolean isStandardInput() {
        return isEnabled && Terminal.isAt(Terminal.INPUT);
    }

    private static Job job() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        String foreground = fields[FOREGROUND_GROUP_FIELD];
        if (foreground.equals("-1")) {
            return Job.WITHOUT_TERMINAL;
        }
        return foreground.equals(fields[GROUP_FIELD]) ? Job.FOREGROUND : Job.BACKGROUND;
    }

    /** Shows the prompt, and returns the typed line. Requires {@link #isPresent}. */
    static String readLine(String prompt) throws IOException {
        if (isStandardInput()) {
            return readLine(prompt, FileDescriptor.in);
        }
        try (RandomAccessFile terminal =
                new RandomAccessFile(CONTROLLING_TERMINAL.toFile(), "rw")) {
            return readLine(prompt, terminal.getFD());
        }
    }

    /** Writes to the terminal itself, since the output may go into a pipe. */
    private static String readLine(String prompt, FileDescriptor terminal) throws IOException {
        Writer screen =
                new OutputStreamWriter(new FileOutputStream(terminal), StandardCharsets.UTF_8);
        screen.append(prompt).flush();
        Reader keys = new InputStreamReader(new FileInputStream(terminal), StandardCharsets.UTF_8);
        String line = new BufferedReader(keys).readLine();
        if (line == null) { // Ctrl-D, which ends no line
            screen.append('\n').flush();
            return "";
        }
        return line;
    }

    /** Reads a line without echo; empty unless both standard input and output are the terminal. */
    static Optional<char[]> readSecret(String prompt) {
        Console console =
                isPresent() && isStandardInput() && Terminal.isAt(Terminal.OUTPUT)
                        ? System.console()
                        : null;
        if (console == null) {
            return Optional.empty();
        }
        char[] typed = console.readPassword("%s", prompt);
        return Optional.of(typed == null ? new char[0] : typed);
    }
}
