package org.jpmxcfs.fuse.control;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The requests that only a daemon and its history process send each other, over their {@link Link}.
 * They are a format: after an upgrade, a running daemon starts the new version of that process.
 */
public final class LinkRequests {
    /** The script of the History tab's package. It exists only if the package is installed. */
    public static final Path TAB_SCRIPT = Path.of("/usr/share/jpmxcfs-proxmox-ui/watch.pl");

    private LinkRequests() {}

    // --- from the daemon ------------------------------------------------------------------------

    /**
     * The first request: starts the services of the history process.
     *
     * @param place where commands look for the tree, mounted or not
     * @param startIndex the applied index before clients of this daemon could change anything
     * @param usesSystemLog whether the daemon logs by syslog(3), and not to standard error
     * @param isInUnit whether the daemon is a service of systemd, whose sandbox its children
     *     inherit
     */
    @JsonTypeName("begin")
    public record Begin(
            String nodeName,
            String dataDir,
            String place,
            Role role,
            long startIndex,
            boolean usesSystemLog,
            boolean isInUnit,
            Options options)
            implements Request<Report> {}

    /** What the daemon does with the tree. */
    public enum Role {
        NODE,
        OBSERVER,
        /** A witness or a standby. */
        WITHOUT_MOUNT
    }

    /**
     * The daemon's options for the history process. Each is empty if it was not given.
     *
     * @param syslogActions what syslog gets besides changes: {@code tasks}, {@code logins}
     * @param alert the labels of the marks that cause an alert
     */
    public record Options(
            String webAddress,
            int webPort,
            String baseline,
            String syslog,
            String dailyMail,
            List<String> syslogActions,
            List<String> alert) {}

    /**
     * Asks for the state of the history process, which also proves that it works.
     *
     * @param isForUser whether a user asks for the status; only that starts costly comparisons
     */
    @JsonTypeName("report")
    public record AskReport(boolean isForUser, boolean isDebug) implements Request<Report> {}

    /**
     * The history's part of the node's status. A service is null unless its option was given.
     *
     * @param viewTrouble why the view does not follow the journal; empty if it does
     * @param defectCount the entries that the view shows by lines, because the code failed on them
     * @param tabTrouble why Proxmox does not show the History tab; empty if it does
     */
    public record Report(
            String viewTrouble,
            long defectCount,
            String tabTrouble,
            NodeStatus.Baseline baseline,
            NodeStatus.Audit audit,
            NodeStatus.Server web,
            NodeStatus.Mail mail,
            NodeStatus.Alert alert) {}

    /**
     * Asks for the findings of {@code check} in the present tree.
     *
     * @param changeCount see {@link LastingChanges}; the result repeats it
     */
    @JsonTypeName("check")
    public record Check(long changeCount) implements Request<Checked> {}

    /**
     * The result of a check.
     *
     * @param count the findings that are no hints
     * @param json the content of the hidden file {@code .jpmxcfs-check}
     * @param lostTree the warning that a replaced database has removed the configuration, which
     *     {@code json} has under the same name; null if there is none
     */
    public record Checked(long count, String json, long changeCount, String lostTree) {}

    /** As {@link Request.AllowLogin}, with the user whom the daemon has identified. */
    @JsonTypeName("admit")
    public record Admit(String codeHash, Author user) implements Request<Request.WebAddress> {}

    /** Stops the services. The daemon kills the process afterwards. */
    @JsonTypeName("stop")
    public record Stop() implements Request<Request.Done> {
        @Override
        public Duration answerWithin() {
            return Duration.ofSeconds(3); // a restart of the daemon waits for it
        }
    }

    // --- from the history process ---------------------------------------------------------------

    /** Asks for the applied index, once an entry after {@code index} is applied or time is up. */
    @JsonTypeName("await-change")
    public record AwaitChange(long index, long waitMillis) implements Request<Applied> {
        @Override
        public Duration answerWithin() {
            return Request.ANSWER_WITHIN.plusMillis(waitMillis);
        }
    }

    /** The newest entry that the daemon has applied. */
    public record Applied(long index) {}

    /** Asks whether more than locks and the status of HA services has changed after an entry. */
    @JsonTypeName("has-lasting-change")
    public record HasLastingChange(long index) implements Request<Verdict> {}

    /** Asks whether what was derived from the tree earlier still holds. */
    @JsonTypeName("count-lasting-changes")
    public record CountLastingChanges() implements Request<LastingChanges> {}

    /**
     * Stays the same while only locks and the status of HA services change.
     *
     * @param isUpToDate false while an observer has lost track
     */
    public record LastingChanges(long count, boolean isUpToDate) {}

    /** Lets an observer record all changes that pmxcfs has made until now. */
    @JsonTypeName("catch-up")
    public record CatchUp() implements Request<Request.Done> {}

    /** Renews the announcement for the History tab. The answer is no if its script must run. */
    @JsonTypeName("renew-announcement")
    public record RenewAnnouncement() implements Request<Verdict> {}

    /** Yes or no. */
    public record Verdict(boolean holds) {}

    /** Changes the tree. The mutation is in the binary form of the journal. */
    @JsonTypeName("submit")
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Submit(byte[] mutation, Author by) implements Request<Outcome> {
        @Override
        public Duration answerWithin() {
            return Duration.ofMinutes(1); // longer than any engine waits
        }
    }

    /** Asks for the newest lines of the cluster log. */
    @JsonTypeName("read-log")
    public record ReadLog(int count) implements Request<LogLines> {}

    /** Lines of the cluster log, the newest first. */
    public record LogLines(List<LogLine> lines) {}

    /** Asks for the durations of changes, which the web UI plots. */
    @JsonTypeName("change-times")
    public record ReadChangeTimes() implements Request<ChangeTimes> {}
}
