package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.service.Subscription.Position;
import org.jpmxcfs.fuse.past.EntryCursor;
import org.jpmxcfs.fuse.past.EntryCursor.Item;
import org.jpmxcfs.fuse.past.EntryCursor.Kept;
import org.jpmxcfs.fuse.past.EntryCursor.Missing;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.views.LogLine;
import tools.jackson.databind.node.ObjectNode;

/**
 * Turns the tasks and logins of the cluster log into syslog messages. They have only parsed fields,
 * because the text of a line can quote a command line. One thread.
 *
 * <p>Logins are folded into one message for each user and hour. The position <i>holds</i> the entry
 * of the hour's first login, and the logins are counted from there when the hour is over. So the
 * counts need no state that a restart could lose.
 */
final class ActionFeed {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /** Where the last reading has ended. Without it, each would scan the newest segment. */
    private record Bookmark(long index, RecordPosition place) {}

    /** The first login of an hour that is not reported yet. */
    private record FirstLogin(long index, long hour) {}

    private final DataDirectory data;
    private final Set<ActionKind> kinds;
    private final Predicate<String> isOwnNode;
    private final InstantSource clock;
    private Optional<Bookmark> bookmark = Optional.empty();
    private Optional<FirstLogin> firstLogin = Optional.empty(); // after the last reading

    /** Reports the lines of the nodes whose names pass {@code isOwnNode}. */
    ActionFeed(
            DataDirectory data,
            Set<ActionKind> kinds,
            Predicate<String> isOwnNode,
            InstantSource clock) {
        this.data = data;
        this.kinds = kinds;
        this.isOwnNode = isOwnNode;
        this.clock = clock;
    }

    /**
     * The next reports after a position. The journal is opened only if there may be any.
     *
     * @param lastIndex all entries up to it are final
     */
    List<SyslogReport> read(Position from, long lastIndex, SyslogFormat format) throws IOException {
        firstLogin = firstLogin.filter(login -> from.held().contains(login.index()));
        boolean isHourOpen = firstLogin.filter(this::isOfThisHour).isPresent();
        if (lastIndex <= from.index() && (from.held().isEmpty() || isHourOpen)) {
            return List.of();
        }
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            bookmark.ifPresent(known -> journal.searchEndFrom(known.index(), known.place()));
            long oldest = from.held().stream().reduce(from.index() + 1, Math::min);
            long base = journal.firstIndex() - 1;
            if (oldest <= base) {
                return readBeforeJournal(stored, from, oldest, base, format);
            }
            if (firstLogin.isEmpty() && !from.held().isEmpty()) {
                firstLogin = Optional.of(firstLoginAt(journal.entry(oldest, null)));
            }
            return read(stored, from.index(), lastIndex, format);
        }
    }

    /**
     * Reports the tasks that the archive has. It lacks the logins, so the position holds the first
     * entry whose logins are unreported, until one gap can name them all.
     */
    private List<SyslogReport> readBeforeJournal(
            StoredHistory stored, Position from, long oldest, long base, SyslogFormat format)
            throws IOException {
        List<SyslogReport> reports = new ArrayList<>();
        boolean isAllMissing = false;
        try (EntryCursor cursor = stored.entriesAfter(from.index(), base, null)) {
            for (Optional<Item> item = cursor.next(); item.isPresent(); item = cursor.next()) {
                long index = item.get().lastIndex();
                isAllMissing =
                        item.get() instanceof Missing missing
                                && missing.entries().equals(new EntryRange(oldest, base));
                Position after = new Position(index, isAllMissing ? List.of() : List.of(oldest));
                messageOf(item.get(), format)
                        .ifPresent(
                                message -> reports.add(SyslogReport.of(List.of(message), after)));
                if (reports.size() >= Subscription.BATCH_CHANGES_MAX) {
                    return reports;
                }
            }
        }
        // Logins that the journal still has are counted from its first entry.
        Position next =
                from.index() > base
                        ? new Position(from.index(), List.of(base + 1))
                        : Position.after(base);
        boolean lacksLogins = kinds.contains(ActionKind.LOGINS) && !isAllMissing;
        reports.add(
                SyslogReport.of(
                        lacksLogins ? List.of(format.gap("logins", oldest, base)) : List.of(),
                        next));
        return reports;
    }

    private List<SyslogReport> read(
            StoredHistory stored, long after, long lastIndex, SyslogFormat format)
            throws IOException {
        List<SyslogReport> reports = new ArrayList<>();
        long index = after;
        RecordPosition near = bookmark.map(Bookmark::place).orElse(null);
        try (EntryCursor cursor = stored.entriesAfter(after, lastIndex, near)) {
            while (reports.size() < Subscription.BATCH_CHANGES_MAX) {
                Optional<Item> item = cursor.next();
                if (item.isEmpty()) {
                    if (firstLogin.filter(it -> !isOfThisHour(it)).isPresent()) {
                        reports.add(endHour(stored, index, format));
                    }
                    break;
                }
                add(item.get(), stored, format, reports);
                index = item.get().lastIndex();
            }
            if (index > after && cursor.position().isPresent()) {
                bookmark = Optional.of(new Bookmark(index, cursor.position().get()));
            }
        }
        reports.add(SyslogReport.of(List.of(), positionAfter(index)));
        return reports;
    }

    private void add(
            Item item, StoredHistory stored, SyslogFormat format, List<SyslogReport> reports)
            throws IOException {
        Optional<String> message = messageOf(item, format);
        if (message.isPresent()) {
            reports.add(SyslogReport.of(List.of(message.get()), positionAfter(item.lastIndex())));
        } else if (kinds.contains(ActionKind.LOGINS)
                && item instanceof Kept kept
                && actionOf(kept.entry()).orElse(null) instanceof LoggedAction.Login) {
            FirstLogin login = firstLoginAt(kept.entry());
            if (firstLogin.filter(first -> first.hour() != login.hour()).isPresent()) {
                reports.add(endHour(stored, item.lastIndex() - 1, format));
            }
            firstLogin = firstLogin.or(() -> Optional.of(login));
        }
    }

    /** The message for a task or a gap. */
    private Optional<String> messageOf(Item item, SyslogFormat format) {
        if (item instanceof Missing missing) {
            EntryRange range = missing.entries();
            return Optional.of(format.gap("tasks and logins", range.first(), range.last()));
        }
        Entry entry = ((Kept) item).entry();
        if (actionOf(entry).orElse(null) instanceof LoggedAction.Task task
                && kinds.contains(ActionKind.TASKS)) {
            return Optional.of(taskMessage(entry, task, format));
        }
        return entry.mutation() instanceof LogMessage line
                        && line.tag().equals(LogLine.GAP_TAG)
                        && isOfOwnNode(line)
                ? Optional.of(gapMessage(entry, line, format))
                : Optional.empty();
    }

    private Optional<LoggedAction> actionOf(Entry entry) {
        return entry.mutation() instanceof LogMessage line && isOfOwnNode(line)
                ? LoggedAction.parse(line.user(), line.text())
                : Optional.empty();
    }

    private boolean isOfOwnNode(LogMessage line) {
        return isOwnNode.test(Names.toText(line.node()));
    }

    /** Reports the logins from the held one up to an entry. */
    private SyslogReport endHour(StoredHistory stored, long lastIndex, SyslogFormat format)
            throws IOException {
        Map<String, LongSummaryStatistics> timesByUser = new TreeMap<>();
        long firstIndex = firstLogin.orElseThrow().index();
        try (EntryCursor cursor = stored.entriesAfter(firstIndex - 1, lastIndex, null)) {
            for (Optional<Item> item = cursor.next(); item.isPresent(); item = cursor.next()) {
                if (item.get() instanceof Kept kept
                        && actionOf(kept.entry()).orElse(null)
                                instanceof LoggedAction.Login login) {
                    timesByUser
                            .computeIfAbsent(login.user(), _ -> new LongSummaryStatistics())
                            .accept(kept.entry().timeMillis());
                }
            }
        }
        firstLogin = Optional.empty();
        List<String> messages = new ArrayList<>();
        if (kinds.contains(ActionKind.LOGINS)) { // the option may have changed since they were held
            timesByUser.forEach((user, times) -> messages.add(loginMessage(user, times, format)));
        }
        return SyslogReport.of(messages, Position.after(lastIndex));
    }

    private Position positionAfter(long index) {
        return new Position(index, firstLogin.map(FirstLogin::index).stream().toList());
    }

    private static FirstLogin firstLoginAt(Entry entry) {
        return new FirstLogin(entry.index(), entry.timeMillis() / HOUR_MILLIS);
    }

    /** An hour of a clock that is ahead counts as over, so that its logins are not held for it. */
    private boolean isOfThisHour(FirstLogin login) {
        return login.hour() == clock.millis() / HOUR_MILLIS;
    }

    private static String taskMessage(Entry entry, LoggedAction.Task task, SyslogFormat format) {
        String user = ProxmoxText.decode(task.user());
        String node = ProxmoxText.decode(task.upid().node());
        ObjectNode fields =
                SyslogFormat.fields()
                        .put("index", entry.index())
                        .put("timeMillis", entry.timeMillis())
                        .put("nodeName", node)
                        .put("type", ProxmoxText.decode(task.type()))
                        .put("user", user)
                        .put("result", task.result().word())
                        .put("upid", ProxmoxText.decode(task.upid().text()));
        if (!task.guests().isEmpty()) {
            fields.put(
                    "guest",
                    task.guests().stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        String text =
                "task %s by %s on %s: %s"
                        .formatted(
                                ProxmoxText.decode(task.upid().request()),
                                user,
                                node,
                                task.result().word());
        boolean hasFailed = task.result() == LoggedAction.Result.ERROR;
        int severity = hasFailed ? SyslogFormat.WARNING : SyslogFormat.NOTICE;
        return format.message(severity, entry.timeMillis(), "task", fields, Printable.line(text));
    }

    private static String gapMessage(Entry entry, LogMessage line, SyslogFormat format) {
        ObjectNode fields =
                SyslogFormat.fields()
                        .put("firstIndex", entry.index())
                        .put("lastIndex", entry.index());
        String text = "the cluster log has a gap: " + Names.toText(line.text());
        return format.message(
                SyslogFormat.WARNING, entry.timeMillis(), "gap", fields, Printable.line(text));
    }

    /** Proxmox logs the renewal of a ticket like a login, hence "authenticated". */
    private static String loginMessage(
            String name, LongSummaryStatistics times, SyslogFormat format) {
        String user = ProxmoxText.decode(name);
        ObjectNode fields =
                SyslogFormat.fields()
                        .put("user", user)
                        .put("count", times.getCount())
                        .put("firstTimeMillis", times.getMin())
                        .put("timeMillis", times.getMax());
        String text =
                "%s authenticated %s between %s and %s"
                        .formatted(
                                user,
                                Plural.of(times.getCount(), "time"),
                                Instant.ofEpochSecond(times.getMin() / 1_000),
                                Instant.ofEpochSecond(times.getMax() / 1_000));
        return format.message(
                SyslogFormat.NOTICE, times.getMax(), "login", fields, Printable.line(text));
    }
}
