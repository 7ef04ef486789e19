package org.jpmxcfs.fuse.history;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Selects lines of the cluster log.
 *
 * @param since only lines after this entry, or from this time on
 * @param until only lines up to this entry or time
 * @param content what else a line must satisfy
 * @param mayMatchLogins false if no login can satisfy that
 */
public record LogFilter(
        Optional<Moment> since,
        Optional<Moment> until,
        Predicate<LogLine> content,
        boolean mayMatchLogins) {
    /** The same selection from another moment on. */
    public LogFilter from(Moment moment) {
        return new LogFilter(Optional.of(moment), until, content, mayMatchLogins);
    }

    /** The same selection among the lines that were recorded after an entry. */
    public LogFilter after(long index) {
        return new LogFilter(
                Optional.of(Moment.after(index)),
                until,
                line -> isInPeriod(line) && content.test(line),
                mayMatchLogins);
    }

    /** Whether the period has a start, and lines before this first one would be part of it. */
    public boolean beginsBefore(LogLine first) {
        return since.isPresent()
                && since.get()
                        .asTime()
                        .map(time -> time.getEpochSecond() < first.timeSeconds())
                        .orElseGet(() -> first.uid() > 1 && isFrom(since.get(), first));
    }

    /** Whether the period has no start, or one before an entry with this time. */
    boolean beginsBefore(long index, Instant time) {
        return since.map(start ->
                        start.asTime()
                                .map(time::isAfter)
                                .orElseGet(() -> start.asIndex().orElseThrow() + 1 < index))
                .orElse(true);
    }

    boolean isInPeriod(LogLine line) {
        return since.map(start -> isFrom(start, line)).orElse(true)
                && until.map(end -> isUpTo(end, line)).orElse(true);
    }

    private static boolean isFrom(Moment start, LogLine line) {
        return start.asTime()
                .map(time -> line.timeSeconds() >= time.getEpochSecond())
                .orElseGet(() -> line.index() > start.asIndex().orElseThrow());
    }

    private static boolean isUpTo(Moment end, LogLine line) {
        return end.asTime()
                .map(time -> line.timeSeconds() <= time.getEpochSecond())
                .orElseGet(() -> line.index() <= end.asIndex().orElseThrow());
    }

    /** Selects the lines of a program, or of a user with all tokens. A login is its user's. */
    public static Predicate<LogLine> by(String name) {
        return line -> {
            String user = LoggedAction.of(line).map(LoggedAction::user).orElse(line.user());
            return AuthorText.isUserNamed(ProxmoxText.decode(user), name)
                    || ProxmoxText.decode(line.tag()).equals(name);
        };
    }

    /** Selects the tasks and requests of all guests that have had an id. */
    public static Predicate<LogLine> ofGuestId(long id) {
        return line ->
                LoggedAction.of(line).filter(action -> action.guests().contains(id)).isPresent();
    }
}
