package org.jpmxcfs.materializer.views;

import java.util.List;

/**
 * A line of the cluster log, numbered from 1 on, with a process and the clock of its node, in
 * seconds. The priority is that of syslog, 0 (emergency) to 7 (debug). The text is escaped for
 * display.
 */
public record LogLine(
        long uid,
        long index,
        long timeSeconds,
        int priority,
        int pid,
        String node,
        String user,
        String tag,
        String text) {
    /** The names of the priorities, 0 first. */
    public static final List<String> PRIORITIES =
            List.of("emerg", "alert", "crit", "err", "warning", "notice", "info", "debug");

    public LogLine withText(String other) {
        return new LogLine(uid, index, timeSeconds, priority, pid, node, user, tag, other);
    }
}
