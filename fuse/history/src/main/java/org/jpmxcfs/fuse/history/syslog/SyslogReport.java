package org.jpmxcfs.fuse.history.syslog;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jpmxcfs.fuse.history.service.Subscription.Position;

/** The messages that the log server has not taken yet, and the position once it has. */
record SyslogReport(Deque<String> messages, Position next) {
    static SyslogReport of(List<String> messages, Position next) {
        return new SyslogReport(new ArrayDeque<>(messages), next);
    }
}
