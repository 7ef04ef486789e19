package org.jpmxcfs.fuse.machine.logging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The format in which systemd's journal reads standard error. A line can begin with its priority,
 * see sd-daemon(3); the journal adds the time.
 */
public final class JournalStream {
    private static final String VARIABLE = "JOURNAL_STREAM";
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");
    private static final int SEVERITY_ERROR = 3;

    private JournalStream() {}

    /**
     * Whether the journal reads the standard error of this process. The variable alone is not
     * enough, because programs inherit it even if their output is redirected.
     */
    public static boolean isStandardError() {
        String stream = System.getenv(VARIABLE);
        return stream != null && stream.equals(identity());
    }

    /** A line with the priority of an error. */
    public static String error(String line) {
        return prefixed(SEVERITY_ERROR, line);
    }

    /** A line with its priority, 0 to 7 as in syslog(3). */
    static String prefixed(int severity, String line) {
        return "<" + severity + ">" + line;
    }

    private static String identity() {
        try {
            return Files.getAttribute(STANDARD_ERROR, "unix:dev")
                    + ":"
                    + Files.getAttribute(STANDARD_ERROR, "unix:ino");
        } catch (IOException unknown) {
            return null;
        }
    }
}
