package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * A progress line on standard error: only on a terminal, after half a second, and at most five
 * times a second. {@link #close} clears it. Elsewhere, only a long wait is mentioned.
 */
public final class ProgressLine implements ProgressListener, AutoCloseable {
    private static final long FIRST_NANOS = 500_000_000L;
    private static final long NEXT_NANOS = 200_000_000L;

    private static final long WAIT_NANOS = 10_000_000_000L;

    private final String what;
    private final PrintWriter err;
    private final boolean isTerminal;
    private final Optional<HostedRun> hosted = HostedRun.current();
    private long dueNanos;
    private boolean shown;

    private ProgressLine(String what, PrintWriter err) {
        this.what = what;
        this.err = err;
        this.isTerminal = Terminal.isAt(Terminal.ERRORS);
        this.dueNanos = System.nanoTime() + (isTerminal ? FIRST_NANOS : WAIT_NANOS);
    }

    public static ProgressLine on(PrintWriter err, String what) {
        return new ProgressLine(what, err);
    }

    /** Shows that {@code done} of {@code all} is done; cheap enough for every step of a loop. */
    @Override
    public void advance(long done, long all) {
        if (isDue() && isTerminal) {
            long percent = all <= 0 ? 0 : Math.min(100, 100 * done / all);
            show("%s: %d %%".formatted(what, percent));
        }
    }

    @Override
    public void waitFor(Supplier<String> text) {
        if (isDue()) {
            show("waiting: " + text.get());
        }
    }

    private boolean isDue() {
        hosted.ifPresent(HostedRun::requireTime);
        return System.nanoTime() - dueNanos >= 0;
    }

    private void show(String line) {
        dueNanos = System.nanoTime() + (isTerminal ? NEXT_NANOS : WAIT_NANOS);
        err.print(isTerminal ? "\r\033[K" + line : line + "\n");
        err.flush();
        shown = isTerminal;
    }

    /** Clears the line, so that results can be printed. Later progress shows it again. */
    public void clear() {
        if (shown) {
            err.print("\r\033[K");
            err.flush();
            shown = false;
        }
    }

    @Override
    public void close() {
        clear();
    }
}
