package org.jpmxcfs.fuse.cli.text;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;

/**
 * Shows the output of a command page by page: with the program that PAGER names, or less. Output
 * that fits the screen, or goes elsewhere than to a terminal, is printed as usual.
 */
public final class Pager implements AutoCloseable {
    // With FRX, less ends at once if all fits the screen, and leaves colours and text as they are.
    private static final String COMMAND =
            "export LESS=\"${LESS-FRX}\"; if [ -n \"$PAGER\" ]; then eval \"exec $PAGER\"; fi;"
                    + " command -v less >/dev/null && exec less; exec cat";

    private final PrintWriter out;
    private final Process process; // null without a pager

    private Pager(PrintWriter out, Process process) {
        this.out = out;
        this.process = process;
    }

    /** Starts a pager if {@code out} goes to a terminal. */
    public static Pager on(PrintWriter out) {
        if (!Terminal.isAt(Terminal.OUTPUT)) {
            return new Pager(out, null);
        }
        Optional<HostedRun> hosted = HostedRun.current();
        if (hosted.isPresent()) {
            hosted.get().pageWith(COMMAND);
            return new Pager(out, null);
        }
        out.flush();
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", COMMAND);
        builder.redirectOutput(ProcessBuilder.Redirect.INHERIT);
        builder.redirectError(ProcessBuilder.Redirect.INHERIT);
        try {
            Process process = builder.start();
            return new Pager(
                    new LineWriter(
                            new OutputStreamWriter(
                                    process.getOutputStream(), StandardCharsets.UTF_8)),
                    process);
        } catch (IOException missing) {
            return new Pager(out, null);
        }
    }

    public PrintWriter out() {
        return out;
    }

    /** Waits until the user has seen enough. */
    @Override
    public void close() {
        if (process == null) {
            return;
        }
        out.close();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
