package org.jpmxcfs.fuse.proxmox.author;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.author.Upid;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * What a line of Proxmox's cluster log reports: a task, a login, or a request about a guest.
 *
 * <p>No field has free text. The error of a task can quote a command line, and an edit of a guest
 * its notes, so both stay in the line.
 */
public sealed interface LoggedAction {
    /** The type of a task, such as {@code qmstop}; otherwise {@code login}, or a request's verb. */
    String type();

    /** The user or token who acted. For a login, this is not the user of the line. */
    String user();

    /** The ids of the guests that the line names. A clone names its source only. */
    List<Long> guests();

    /**
     * Parses a line; empty if it reports none of these.
     *
     * @param lineUser the user field of the line
     * @param text its message
     */
    static Optional<LoggedAction> parse(String lineUser, String text) {
        return Task.parse(text)
                .or(() -> Login.parse(text))
                .or(() -> GuestRequest.parse(lineUser, text));
    }

    /** Parses a stored line. */
    static Optional<LoggedAction> of(LogLine line) {
        return parse(line.user(), line.text());
    }

    /** The state in which a line reports a task. */
    enum Result {
        STARTED,
        OK,
        WARNING,
        ERROR,
        /** The task has ended, and its status was not logged or has been redacted. */
        UNKNOWN;

        /** The name in output, such as {@code ok}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The start or the end of a task. The line of the end can be missing. */
    record Task(Upid upid, Result result) implements LoggedAction {
        private static final String START = "starting task ";
        private static final String END = "end task ";
        private static final Pattern WARNINGS = Pattern.compile("WARNINGS: [0-9]+");

        /** Other tasks can have a number as their id, too, such as those of a Ceph pool. */
        private static final Pattern GUEST_TYPE =
                Pattern.compile(
                        "(?:qm|vz|ha).+|(?:vnc|spice|term)proxy|(?:pull|push)_file"
                                + "|resize|move_volume|imgdel|prunebackups");

        /** As in {@code 100}, {@code 111@nas} and {@code 101-scsi1>100-scsi2}. */
        private static final Pattern GUEST_ID =
                Pattern.compile("(?:^|>)([1-9][0-9]{0,9})(?=$|[-@>])");

        private static Optional<LoggedAction> parse(String text) {
            if (text.startsWith(START)) {
                return Upid.atStartOf(text.substring(START.length()))
                        .map(upid -> new Task(upid, Result.STARTED));
            }
            if (!text.startsWith(END)) {
                return Optional.empty();
            }
            String rest = text.substring(END.length());
            return Upid.atStartOf(rest)
                    .map(upid -> new Task(upid, resultOf(rest.substring(upid.text().length()))));
        }

        private static Result resultOf(String suffix) {
            String status = suffix.strip();
            if (status.equals("OK")) {
                return Result.OK;
            }
            if (RemovedText.keptLength(status) == 0 || status.equals("unexpected status")) {
                return Result.UNKNOWN;
            }
            return WARNINGS.matcher(status).matches() ? Result.WARNING : Result.ERROR;
        }

        /** Whether this is the line of the task's start. */
        public boolean isStart() {
            return result == Result.STARTED;
        }

        @Override
        public String type() {
            return upid.type();
        }

        @Override
        public String user() {
            return upid.user();
        }

        @Override
        public List<Long> guests() {
            if (!GUEST_TYPE.matcher(upid.type()).matches()) {
                return List.of();
            }
            return GUEST_ID.matcher(upid.id())
                    .results()
                    .map(id -> Long.valueOf(id.group(1)))
                    .distinct()
                    .toList();
        }
    }

    /** A successful authentication: a login, or the renewal of a ticket. */
    record Login(String user) implements LoggedAction {
        private static final Pattern FORM =
                Pattern.compile("successful (?:openid )?auth for user '(.+)'");

        private static Optional<LoggedAction> parse(String text) {
            Matcher form = FORM.matcher(text);
            return form.matches() ? Optional.of(new Login(form.group(1))) : Optional.empty();
        }

        @Override
        public String type() {
            return "login";
        }

        @Override
        public List<Long> guests() {
            return List.of();
        }
    }

    /**
     * A request that a worker announces, such as {@code update VM 100: -cores 4}.
     *
     * @param type {@code update}, {@code move disk}, {@code move volume}, {@code snapshot}, {@code
     *     delete snapshot} or {@code rollback snapshot}
     */
    record GuestRequest(String type, long guest, String user) implements LoggedAction {
        private static final Pattern FORM =
                Pattern.compile(
                        "(update|move disk|move volume|(?:delete |rollback )?snapshot)"
                                + " (?:VM|CT|LXC|container) ([0-9]{1,10}):");

        private static Optional<LoggedAction> parse(String user, String text) {
            Matcher form = FORM.matcher(text);
            return form.lookingAt()
                    ? Optional.of(
                            new GuestRequest(form.group(1), Long.parseLong(form.group(2)), user))
                    : Optional.empty();
        }

        /** Whether the request edits the guest's configuration. */
        public boolean isEdit() {
            return type.equals("update");
        }

        @Override
        public List<Long> guests() {
            return List.of(guest);
        }
    }
}
