package org.jpmxcfs.materializer.history;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;

/**
 * The user of earlier changes by a worker of Proxmox's API, who is known only when the request has
 * ended. Its entry is a line of the cluster log, which members of all versions store and pass on.
 *
 * @param origin id of the worker's node
 * @param by the worker, with the user and the request
 */
public record LateAuthor(long firstIndex, long lastIndex, int origin, Author by) {
    private static final String TAG = "pveproxy"; // whose log has named the user
    private static final int PRIORITY_INFO = 6;
    private static final Pattern TEXT =
            Pattern.compile(".*\\(entries ([0-9]{1,18}) to ([0-9]{1,18})\\)", Pattern.DOTALL);

    /** The line for some entries. The author of its own entry must be {@code by}. */
    public static LogMessage message(long firstIndex, long lastIndex, String node, Author by) {
        String text = "%s (entries %d to %d)".formatted(by.apiRequest(), firstIndex, lastIndex);
        return new LogMessage(PRIORITY_INFO, by.pid(), node, by.apiUser(), TAG, text.strip());
    }

    /** What an entry says of earlier ones; empty for most. */
    public static Optional<LateAuthor> of(Entry entry) {
        if (!(entry.mutation() instanceof LogMessage line)
                || !line.tag().equals(TAG)
                || !line.user().equals(entry.by().apiUser())) {
            return Optional.empty();
        }
        Matcher text = TEXT.matcher(line.text());
        return text.matches()
                ? Optional.of(
                        new LateAuthor(
                                Long.parseLong(text.group(1)),
                                Long.parseLong(text.group(2)),
                                entry.origin(),
                                entry.by()))
                : Optional.empty();
    }

    /** Whether this names the user of an entry. */
    public boolean covers(long index, int node, Author author) {
        return index >= firstIndex
                && index <= lastIndex
                && node == origin
                && author.pid() == by.pid()
                && author.awaitsUser();
    }

    /** A change with its user, if this names it; otherwise the same change. */
    public PathChange applyTo(PathChange change) {
        return covers(change.index(), change.origin(), change.by()) ? change.madeBy(by) : change;
    }
}
