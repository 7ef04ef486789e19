package org.jpmxcfs.materializer.views;

import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;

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

    /** The tag of a line that stands for lines which this node could not record. */
    public static final String GAP_TAG = "jpmxcfs-gap";

    /** The tag of the lines that pmxcfs and jpmxcfs log about themselves. */
    public static final String DAEMON_TAG = "cluster";

    /** The line of an entry. */
    public static LogLine of(long uid, Entry entry, LogMessage message) {
        return new LogLine(
                uid,
                entry.index(),
                entry.timeSeconds(),
                message.priority(),
                message.pid(),
                message.node(),
                message.user(),
                message.tag(),
                message.text());
    }

    /** A message that stands for missing lines of a node. It is of no process. */
    public static LogMessage gap(String node, String text) {
        return new LogMessage(PRIORITIES.indexOf("warning"), 0, node, "root", GAP_TAG, text);
    }

    public LogMessage message() {
        return new LogMessage(priority, pid, node, user, tag, text);
    }

    public boolean isGap() {
        return tag.equals(GAP_TAG);
    }

    /** Whether readers must not get it. Older versions have stored and sent such lines. */
    public boolean isBookkeeping() {
        return Bookkeeping.includes(tag, text);
    }

    public LogLine withText(String other) {
        return new LogLine(uid, index, timeSeconds, priority, pid, node, user, tag, other);
    }

    /** This line with the uid 0, as when it is read from the journal. */
    public LogLine withoutUid() {
        return withUid(0);
    }

    public LogLine withUid(long other) {
        return new LogLine(other, index, timeSeconds, priority, pid, node, user, tag, text);
    }
}
