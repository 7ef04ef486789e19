package org.jpmxcfs.materializer.history;

import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.Bookkeeping;

/**
 * Names the author of earlier entries, who was not known when they were written. It is stored as an
 * entry in the form of a cluster log line, which members of all versions store and pass on.
 *
 * @param origin id of the node that has made the changes
 * @param client the address that the request came from, or {@link #via} a node; empty if unknown
 */
public record LateAuthor(
        long firstIndex, long lastIndex, int origin, Author by, Source source, String client) {
    private static final int PRIORITY_INFO = 6;
    private static final String ADDRESS = "[0-9a-fA-F:.]{2,45}";
    private static final String VIA = "via ";
    private static final String FORWARDER = VIA + "[A-Za-z0-9._-]{1,64}";
    private static final Pattern CLIENT =
            Pattern.compile(
                    "^(?:from (?="
                            + ADDRESS
                            + ": )|(?=via ))("
                            + ADDRESS
                            + "|"
                            + FORWARDER
                            + "): ");

    /** How the author became known. */
    public enum Source {
        /** pveproxy has logged the request of a worker. It names only that worker's entries. */
        ACCESS_LOG(Bookkeeping.ACCESS_LOG_TAG),
        /** The origin has reported it. It names all entries of that node in the range. */
        REPORT(Bookkeeping.REPORT_TAG);

        private final String tag;

        Source(String tag) {
            this.tag = tag;
        }
    }

    /** An author without an address. */
    public LateAuthor(long firstIndex, long lastIndex, int origin, Author by, Source source) {
        this(firstIndex, lastIndex, origin, by, source, "");
    }

    /** The user of a worker of Proxmox's API. */
    public LateAuthor(long firstIndex, long lastIndex, int origin, Author by) {
        this(firstIndex, lastIndex, origin, by, Source.ACCESS_LOG);
    }

    public static boolean isAddress(String text) {
        return text.matches(ADDRESS);
    }

    /** The client of a request that a node has forwarded; empty if its name cannot be stored. */
    public static String via(String node) {
        return isForwarded(VIA + node) ? VIA + node : "";
    }

    public static boolean isForwarded(String client) {
        return client.matches(FORWARDER);
    }

    /** A known client for people, such as {@code from 192.0.2.9} or {@code via node1}. */
    public static String clientWords(String client) {
        return isForwarded(client) ? client : "from " + client;
    }

    /** Whether a search names a client: whole, or by a beginning such as {@code 192.0.2.}. */
    public static boolean isClientFound(String client, String search) {
        String wanted = search.toLowerCase(Locale.ROOT);
        String own = client.toLowerCase(Locale.ROOT);
        return !own.isEmpty()
                && (own.equals(wanted) || (wanted.matches(".+[.:]") && own.startsWith(wanted)));
    }

    /** The text of a log line without the client, for a reader who must not see addresses. */
    public static String withoutClient(String text) {
        return CLIENT.matcher(text).replaceFirst("");
    }

    /**
     * Applies an edit to the text of a log line. In the line of a late author, only the request is
     * edited, so that the client and the range of entries stay readable.
     */
    public static String editText(String tag, String text, UnaryOperator<String> edit) {
        Matcher range = Bookkeeping.AUTHOR_TEXT.matcher(text);
        if (Stream.of(Source.values()).noneMatch(source -> source.tag.equals(tag))
                || !range.matches()) {
            return edit.apply(text);
        }
        int start = text.length() - withoutClient(text).length();
        int end = Math.max(start, range.start(1) - " (entries ".length());
        return text.substring(0, start)
                + edit.apply(text.substring(start, end))
                + text.substring(end);
    }

    /** The same author at an address. */
    public LateAuthor from(String address) {
        return new LateAuthor(firstIndex, lastIndex, origin, by, source, address);
    }

    /** Its line, as a node logs it. The entry of the line must have this origin and author. */
    public LogMessage message(String node) {
        String text = "%s (entries %d to %d)".formatted(by.apiRequest(), firstIndex, lastIndex);
        String from = client.isEmpty() ? "" : clientWords(client) + ": ";
        return new LogMessage(
                PRIORITY_INFO, by.pid(), node, by.apiUser(), source.tag, from + text.strip());
    }

    /** The late author that an entry records; empty if it is any other kind of entry. */
    public static Optional<LateAuthor> of(Entry entry) {
        if (!(entry.mutation() instanceof LogMessage line)
                || !entry.by().isKnown()
                || !line.user().equals(entry.by().apiUser())) {
            return Optional.empty();
        }
        Matcher text = Bookkeeping.AUTHOR_TEXT.matcher(line.text());
        Matcher client = CLIENT.matcher(line.text());
        return Stream.of(Source.values())
                .filter(source -> source.tag.equals(line.tag()) && text.matches())
                .findFirst()
                .map(source ->
                        new LateAuthor(
                                Long.parseLong(text.group(1)),
                                Long.parseLong(text.group(2)),
                                entry.origin(),
                                entry.by(),
                                source,
                                client.find() ? client.group(1) : ""));
    }

    /** A copy whose range extends to the last entry of {@code later}. */
    public LateAuthor through(LateAuthor later) {
        return new LateAuthor(firstIndex, later.lastIndex, origin, by, source, client);
    }

    /**
     * Whether this names the author of the entry that has this index, origin and recorded author.
     */
    public boolean covers(long index, int node, Author author) {
        return index >= firstIndex
                && index <= lastIndex
                && node == origin
                && (source == Source.REPORT || (author.pid() == by.pid() && author.awaitsUser()));
    }

    /** Whether this supplies the client's address for an entry whose user is already known. */
    public boolean locates(long index, int node, Author author) {
        return !client.isEmpty()
                && author.apiUser().equals(by.apiUser())
                && covers(index, node, author.withoutApiUser());
    }

    /** Returns the change with this author if this covers it, and otherwise unchanged. */
    public PathChange applyTo(PathChange change) {
        return covers(change.index(), change.origin(), change.by()) ? change.madeBy(by) : change;
    }
}
