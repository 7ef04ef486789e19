package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * A progress line on standard error: only on a terminal, after half a second, and at most five
 * times a second. {@link #close} clears it.
 */
public final class ProgressLine implements ProgressListener, AutoCloseable {
    private static final long FIRST_NANOS = 500_000_000L;
    private static final long NEXT_NANOS = 200_000_000L;

    private final String what;
    private final PrintWriter terminal;
    private final Optional<HostedRun> hosted = HostedRun.current();
    private long dueNanos;
    private boolean shown;

    /** Shows nothing if {@code terminal} is null. */
    private ProgressLine(String what, PrintWriter terminal) {
        this.what = what;
        this.terminal = terminal;
        this.dueNanos = System.nanoTime() + FIRST_NANOS;
    }

    public static ProgressLine on(PrintWriter err, String what) {
        return new ProgressLine(what, Terminal.isAt(Terminal.ERRORS) ? err : null);
    }

    /** Shows that {@code done} of {@code all} is done; cheap enough for every step of a loop. */
    @Override
    public void advance(long done, long all) {
        hosted.ifPresent(HostedRun::requireTime);
        if (terminal == null || System.nanoTime() - dueNanos < 0) {
            return;
        }
        dueNanos = System.nanoTime() + NEXT_NANOS;
        long percent = all <= 0 ? 0 : Math.min(100, 100 * done / all);
        terminal.print("\r\033[K%s: %d %%".formatted(what, percent));
        terminal.flush();
        shown = true;
    }

    /** Clears the line, so that results can be printed. Later progress shows it again. */
    public void clear() {
        if (shown) {
            terminal.print("\r\033[K");
            terminal.flush();
            shown = false;
        }
    }

    @Override
    public void close() {
        clear();
    }
}
