package org.jpmxcfs.fuse.author;

import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;

/**
 * The request of Proxmox's API that a worker process serves, according to its calls over the local
 * IPC. A worker changes files for one request at a time, and writes each change of a guest to the
 * cluster log, such as "update VM 100: -cores 4". That names the user of this guest's changes,
 * until the process reads the versions of the files for its next request. Only the first read after
 * it has taken a lock does not count, because the work under a lock begins with it.
 *
 * <p>A token that the process verifies names no user: it may serve another request first, whose
 * content arrives later than its head.
 */
final class ServedRequest {
    private static final Pattern ANNOUNCEMENT =
            Pattern.compile("[a-z ]{1,40} (?:VM|CT|LXC|container) ([1-9][0-9]{0,9})(?:[ :].*)?");
    private static final Pattern GUEST_FILE =
            Pattern.compile("nodes/[^/]+/(?:qemu-server|lxc)/([1-9][0-9]*)\\.conf(?:\\.tmp\\..*)?");

    private String user = "";
    private String announcement = "";
    private String guest = ""; // empty without an announcement
    private String lock = ""; // taken since the versions were last read; empty for none

    /** The process has read the versions of the files. */
    synchronized void versionsRead() {
        if (lock.isEmpty()) {
            guest = "";
        }
        lock = "";
    }

    /** The process has written a line about {@code user} to the cluster log. */
    synchronized void announced(String userOfLine, String text) {
        Matcher matcher = ANNOUNCEMENT.matcher(text);
        if (matcher.matches()
                && !userOfLine.isEmpty()
                && userOfLine.length() <= Limits.API_TEXT_BYTES_MAX) {
            user = userOfLine;
            announcement = text;
            guest = matcher.group(1);
        }
    }

    /** The process has taken a lock. */
    synchronized void locked(String path) {
        lock = path;
    }

    /** The process gives a lock back. */
    synchronized void unlocked(String path) {
        if (lock.equals(path)) {
            lock = "";
        }
    }

    /** The author of a change by this process, with the API's user if it is certain. */
    synchronized Author authorOf(Author process, Supplier<String> path) {
        return !guest.isEmpty() && guest.equals(guestOf(path.get()))
                ? process.workingFor(user, announcement)
                : process;
    }

    private static String guestOf(String path) {
        Matcher matcher = GUEST_FILE.matcher(path == null ? "" : path);
        return matcher.matches() ? matcher.group(1) : "";
    }
}
