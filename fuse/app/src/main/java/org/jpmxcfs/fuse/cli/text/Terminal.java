package org.jpmxcfs.fuse.cli.text;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.machine.libc.Libc;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Colours for a terminal. There are none if the output goes elsewhere, the terminal has none, or
 * the environment sets NO_COLOR (see no-color.org).
 */
public record Terminal(boolean hasColours) {
    public static final int INPUT = 0;
    public static final int OUTPUT = 1;

    static final int ERRORS = 2;

    private static final String END = "\033[0m";

    public static final Terminal PLAIN = new Terminal(false);

    private static final Pattern COLOUR = Pattern.compile("\033\\[\\d+m");

    public static Terminal ofOutput() {
        return HostedRun.current()
                .map(run -> new Terminal(run.hasColours()))
                .orElseGet(() -> of(isAt(OUTPUT), System::getenv));
    }

    /** Standard output, for bytes that are no text. The caller must not close it. */
    public static OutputStream rawOutput() {
        return HostedRun.current()
                .map(HostedRun::out)
                .orElseGet(() -> new FileOutputStream(FileDescriptor.out));
    }

    static Terminal of(boolean isTerminal, UnaryOperator<String> environment) {
        String refused = environment.apply("NO_COLOR");
        boolean isWanted = refused == null || refused.isEmpty();
        return new Terminal(isTerminal && isWanted && !"dumb".equals(environment.apply("TERM")));
    }

    public static boolean isAt(int descriptor) {
        Optional<HostedRun> hosted = HostedRun.current();
        if (hosted.isPresent()) {
            return descriptor == OUTPUT && hosted.get().columns() > 0;
        }
        try {
            Path link = Path.of("/proc/self/fd", Integer.toString(descriptor));
            String target = Files.readSymbolicLink(link).toString();
            return target.startsWith("/dev/pts/")
                    || target.startsWith("/dev/tty")
                    || target.equals("/dev/console");
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * Pauses a command that follows something. Returns false once its output has no reader, as
     * after {@code | grep -m1}; a write would notice that only with the next line.
     */
    public static boolean pause(PrintWriter out, Duration time) {
        return !out.checkError()
                && !Thread.currentThread().isInterrupted()
                && !Libc.awaitHangUp(OUTPUT, (int) time.toMillis());
    }

    /** The width of the terminal that gets the output; without one there is no limit. */
    public static int columns() {
        if (!isAt(OUTPUT)) {
            return Integer.MAX_VALUE;
        }
        return HostedRun.current()
                .map(HostedRun::columns)
                .orElseGet(() -> new UsageMessageSpec().autoWidth(true).width());
    }

    /** The number of characters that a text takes there. */
    static int length(String text) {
        return COLOUR.matcher(text).replaceAll("").length();
    }

    public String red(String text) {
        return painted(31, text);
    }

    public String green(String text) {
        return painted(32, text);
    }

    public String yellow(String text) {
        return painted(33, text);
    }

    public String cyan(String text) {
        return painted(36, text);
    }

    /** A line of a unified diff, escaped and then coloured. */
    public String diffLine(String raw) {
        String line = LineWriter.escaped(raw);
        if (line.startsWith("@@")) {
            return cyan(line);
        }
        return line.startsWith("+") ? green(line) : line.startsWith("-") ? red(line) : line;
    }

    private String painted(int colour, String text) {
        return hasColours ? "\033[" + colour + "m" + text + END : text;
    }
}
