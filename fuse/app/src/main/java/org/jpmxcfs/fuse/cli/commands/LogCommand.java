package org.jpmxcfs.fuse.cli.commands;

import static org.jpmxcfs.fuse.history.LogLineJson.textOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.PeriodEnd;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.cli.text.TextTable;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.LogFilter;
import org.jpmxcfs.fuse.history.LogLineJson;
import org.jpmxcfs.fuse.history.LogSearch;
import org.jpmxcfs.fuse.history.LogWatch;
import org.jpmxcfs.fuse.history.service.BeyondHistoryException;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.proxmox.author.LogWords;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.LogLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "log",
        description = {
            "Print or search the cluster log, oldest line first.",
            "It has the logins, tasks and edits of VMs of all nodes. A line with the tag "
                    + LogLine.GAP_TAG
                    + " stands for lines that this node could not record."
        },
        footer = {
            "  jpmxcfs log -f -n 20",
            "  jpmxcfs log --since='yesterday 9:00' --priority=warning",
            "  jpmxcfs log 100 --since='30 days ago' --grep='stop|shutdown'",
            "  jpmxcfs log --add='replacing a disk of node2'"
        })
public final class LogCommand extends PrintingCommand implements ReadingCommand {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(100);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int ERROR = 3;
    private static final int WARNING = 4;
    private static final int NOTICE = 5;
    private static final int DEFAULT_COUNT = 50;

    /** Printed lines cannot move, so a follower leaves room for cells as wide as these. */
    private static final List<String> WIDE_ROW =
            List.of(
                    "",
                    "warning",
                    "pve-node10",
                    "pvescheduler[4194304]",
                    "terraform@pve!token",
                    "");

    /** JSON allows these unescaped, and a terminal would obey them. */
    private static final Pattern HIGH_CONTROL = Pattern.compile("[\\x7f-\\x9f]");

    @Parameters(
            arity = "0..1",
            paramLabel = "GUEST",
            description =
                    "Only tasks and edits of the guest with this name, or of all guests that have had this id.")
    private String guest;

    @Mixin private NodeDirOption dataDir;
    @Mixin private JsonOption json;

    @Option(
            names = {"-S", "--since"},
            paramLabel = "CHANGE|TIME",
            description =
                    "Only lines after this change or entry, or since this time, "
                            + TimeText.EXAMPLES)
    private Moment since;

    @Option(
            names = {"-U", "--until"},
            paramLabel = "CHANGE|TIME",
            description = "Only lines up to this change or entry, or until this time.")
    private Moment until;

    @Option(names = "--node", paramLabel = "NODE", description = "Only lines of this node.")
    private String node;

    @Option(
            names = "--by",
            paramLabel = "USER|PROGRAM",
            description = "Only lines of this user, including logins, or of this program.")
    private String by;

    @Option(
            names = {"-p", "--priority"},
            paramLabel = "LEVEL",
            converter = PriorityConverter.class,
            description =
                    "Only this priority or a higher one: emerg, alert, crit, err, warning,"
                            + " notice, info, debug.")
    private Integer priority;

    @Option(
            names = {"-g", "--grep"},
            paramLabel = "PATTERN",
            converter = PatternConverter.class,
            description =
                    "Only messages in which this regular expression (Java's syntax) is found. Case is ignored unless it has a capital letter or begins with (?-i).")
    private Pattern pattern;

    @Option(
            names = {"-f", "--follow"},
            description = "Follow new lines, until interrupted.")
    private boolean follow;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description =
                    "Only the newest N lines (default: " + DEFAULT_COUNT + "; with --since, all).")
    private Integer count;

    @Option(
            names = "--add",
            paramLabel = "TEXT",
            description =
                    "Add this line to the log of all nodes, with --priority or as a notice."
                            + " Run it as the user of the daemon.")
    private String added;

    @Option(names = "--with-private", description = "Also show the passwords in messages.")
    private boolean withPrivate;

    private final Terminal terminal = Terminal.ofOutput();
    private final TextTable table = new TextTable(6);
    private final Set<String> seenNodes = new TreeSet<>(); // of the searched lines
    private boolean hasSeenAuthor; // that of --by
    private boolean hasPrinted;
    private String failure = ""; // of the last search for new lines

    @Override
    public boolean onlyReads() {
        // A regular expression cannot be stopped.
        return !follow && pattern == null && added == null;
    }

    @Override
    protected void run() throws IOException {
        DataDirectory data = dataDir.find();
        if (added != null) {
            add(data);
            return;
        }
        if (follow && until != null) {
            throw misuse("--follow has no end; leave it or --until out");
        }
        Optional<String> behind = catchUp(data);
        if (!Files.notExists(data.database()) || !ReadOnlyJournal.isIn(data.journal())) {
            DataDirOption.requireDatabase(data);
        }
        behind.ifPresent(this::note);
        boolean isFlushed = behind.isEmpty() && DataDirLock.mountPoint(data).isPresent();
        boolean mayMatchLogins = guest == null && (priority == null || priority > NOTICE);
        until = PeriodEnd.of(spec, since, until, this::note);
        LogFilter filter =
                new LogFilter(bound(data, since), end(data), content(data), mayMatchLogins);
        if (!follow) {
            printStored(data, filter, isFlushed);
            return;
        }
        table.reserve(WIDE_ROW);
        try (LogWatch watch = new LogWatch(data)) {
            Optional<LogLine> last = printStored(data, filter, false);
            while (Terminal.pause(out, LOOK_AGAIN_AFTER)) {
                if (watch.hasNews()) {
                    last = printAfter(last, data, filter, watch);
                }
            }
        }
    }

    private void add(DataDirectory data) throws IOException {
        requireAlone("--add", "--priority", "--data-dir", "--mount");
        if (added.isBlank()) {
            throw misuse("--add needs a text");
        }
        Optional<Path> point = DataDirLock.mountPoint(data);
        if (point.isEmpty()) {
            throw new UserException(
                    "no daemon uses %s, so no line can be added; start it with %s"
                            .formatted(data.path(), DaemonCommands.of(data).start()));
        }
        int level = Objects.requireNonNullElse(priority, NOTICE);
        int pid = (int) ProcessHandle.current().pid();
        LiveMount.at(point.get()).ask(new Request.AddLogLine(level, added, pid));
    }

    /** Returns the line that was recorded last. */
    private Optional<LogLine> printStored(DataDirectory data, LogFilter filter, boolean isFlushed)
            throws IOException {
        try (ProgressLine progress = reading();
                LogSearch search = new LogSearch(data, filter, progress)) {
            Predicate<List<LogLine>> printer =
                    lines -> {
                        progress.clear();
                        return print(lines);
                    };
            if (since != null && count == null) {
                search.forEach(isFlushed, printer);
            } else {
                int countMax = Objects.requireNonNullElse(count, DEFAULT_COUNT);
                printer.test(search.newest(countMax, isFlushed));
            }
            progress.clear();
            noteReach(search, filter);
            noteUnknownNames();
            noteOmissions(search);
            return search.lastLine();
        }
    }

    /** Prints what was recorded after a line, and returns the line that was recorded last. */
    private Optional<LogLine> printAfter(
            Optional<LogLine> last, DataDirectory data, LogFilter filter, LogWatch watch) {
        long lastIndex = last.map(LogLine::index).orElse(0L);
        try {
            Optional<LogLine> now = printAll(data, filter.after(lastIndex), watch);
            failure = "";
            if (now.isEmpty() || now.get().index() >= lastIndex) {
                return now.or(() -> last);
            }
            // A newer line with a lower index is of another journal.
            long lastSeconds = last.orElseThrow().timeSeconds();
            if (now.get().timeSeconds() <= lastSeconds) {
                return last;
            }
            Moment later = Moment.at(Instant.ofEpochSecond(lastSeconds + 1));
            return printAll(data, filter.from(later), watch);
        } catch (IOException e) {
            if (!FailureText.of(e).equals(failure)) {
                failure = FailureText.of(e);
                note("new lines cannot be read, trying again: " + failure);
            }
            Terminal.pause(out, RETRY_AFTER);
            return last;
        }
    }

    private Optional<LogLine> printAll(DataDirectory data, LogFilter filter, LogWatch watch)
            throws IOException {
        try (LogSearch search = new LogSearch(data, filter, ProgressListener.NONE)) {
            search.forEach(false, this::print);
            noteOmissions(search);
            watch.searchedUpTo(search.searchedIndex());
            return search.lastLine();
        }
    }

    /** Says that nothing matches, or that the period begins before the log does. */
    private void noteReach(LogSearch search, LogFilter filter) {
        Optional<LogLine> first = search.firstLine();
        String start = first.map(line -> Facts.time(timeOf(line))).orElse("");
        boolean wantsLines = count == null || count > 0;
        if (!hasPrinted && wantsLines && !follow && !json.isWanted()) {
            String kind = search.lastLine().isEmpty() ? "" : " of that kind";
            String reach = first.isEmpty() ? "" : "; on this node it begins at " + start;
            note("the cluster log has no line" + kind + reach);
        } else if (first.filter(filter::beginsBefore).isPresent()) {
            note("the cluster log of this node begins at %s, later than --since".formatted(start));
        }
    }

    /** A mistyped name must not look like a quiet node or user. */
    private void noteUnknownNames() {
        if (hasPrinted || seenNodes.isEmpty()) {
            return;
        }
        if (node != null && !seenNodes.contains(node)) {
            note(
                    Printable.line(
                            "no line of this period is of the node '%s'; they are of %s"
                                    .formatted(node, String.join(", ", seenNodes))));
        }
        if (by != null && !hasSeenAuthor) {
            note(
                    Printable.line(
                            "no line of this period is of a user or program '%s'".formatted(by)));
        }
    }

    private void noteOmissions(LogSearch search) {
        search.firstLoginTime()
                .ifPresent(
                        time -> note("successful logins are kept only since " + Facts.time(time)));
        if (search.hiddenGapCount() > 0) {
            note(
                    "the cluster log has %s in this period, so lines may be missing; see --by=%s"
                            .formatted(Plural.of(search.hiddenGapCount(), "gap"), LogLine.GAP_TAG));
        }
        for (String failure : search.failures()) {
            note("a part of the cluster log was not searched: " + failure);
            exitStatus = 1;
        }
    }

    /**
     * Lets the daemon store the newest lines, and warns if it lacks some. Returns why it cannot.
     */
    private Optional<String> catchUp(DataDirectory data) throws IOException {
        try {
            Optional<NodeStatus> observer =
                    LiveMount.flush(data).filter(LiveMount::isObserved).map(LiveMount::status);
            if (observer.isPresent()) {
                warnUnlessRecording(new RecordingCheck(data, () -> observer));
                noteWarnings();
            }
            return Optional.empty();
        } catch (UserException reason) {
            return Optional.of(reason.getMessage());
        }
    }

    /** The moment as an entry or a time. Only the history knows the IDs of changes. */
    private Optional<Moment> bound(DataDirectory data, Moment moment) throws IOException {
        if (moment == null || moment.asTime().isPresent()) {
            return Optional.ofNullable(moment);
        }
        return NodeHistory.read(data, reading(), history -> history.bound(Optional.of(moment)));
    }

    /** Scripts give a large number for "no limit", but it may also be meant as a time. */
    private Optional<Moment> end(DataDirectory data) throws IOException {
        try {
            return bound(data, until);
        } catch (BeyondHistoryException beyond) {
            note("--until sets no limit: " + beyond.getMessage());
            return Optional.empty();
        }
    }

    private Predicate<LogLine> content(DataDirectory data) throws IOException {
        Predicate<LogLine> isBy = by == null ? line -> true : LogFilter.by(by);
        Predicate<LogLine> wanted =
                line -> {
                    String ofLine = Names.toText(line.node());
                    seenNodes.add(ofLine);
                    hasSeenAuthor = hasSeenAuthor || isBy.test(line);
                    return (priority == null || line.priority() <= priority)
                            && (node == null || ofLine.equals(node))
                            && (pattern == null || hasPattern(line))
                            && isBy.test(line);
                };
        return guest == null ? wanted : wanted.and(ofGuest(data));
    }

    /** A task is found by its message as Proxmox logged it, and by the words that are printed. */
    private boolean hasPattern(LogLine line) {
        String logged = textOf(line.text());
        if (pattern.matcher(logged).find()) {
            return true;
        }
        String words = LogWords.of(textOf(line.user()), logged);
        return !words.equals(logged) && pattern.matcher(words).find();
    }

    private Predicate<LogLine> ofGuest(DataDirectory data) throws IOException {
        if (guest.startsWith("/")) {
            throw new UserException(
                    "%s is not a guest; to choose a mount, write --mount=%s"
                            .formatted(guest, ShellWord.of(Path.of(guest))));
        }
        OptionalLong id = GuestFinder.idOf(guest);
        if (id.isPresent()) {
            return LogFilter.ofGuestId(id.getAsLong());
        }
        return NodeHistory.read(data, reading(), history -> history.logLinesOf(guest));
    }

    /** Returns whether the output still has a reader. */
    private boolean print(List<LogLine> lines) {
        hasPrinted |= !lines.isEmpty();
        if (json.isWanted()) {
            lines.forEach(line -> out.println(json(line)));
        } else {
            lines.forEach(line -> table.add(cells(line)));
            table.print(out);
        }
        return !out.checkError();
    }

    private String messageOf(LogLine line) {
        return withPrivate ? textOf(line.text()) : LogLineJson.maskedText(line.text());
    }

    private String json(LogLine line) {
        String json =
                LogLineJson.of(line, messageOf(line))
                        .put("time", Facts.jsonTime(timeOf(line)))
                        .toString();
        return HIGH_CONTROL
                .matcher(json)
                .replaceAll(control -> "\\\\u%04x".formatted((int) control.group().charAt(0)));
    }

    private List<String> cells(LogLine line) {
        return List.of(
                Facts.time(timeOf(line)),
                urgency(line.priority() & 7),
                Printable.name(line.node()),
                Printable.name(line.tag()) + "[" + line.pid() + "]",
                Printable.line(textOf(line.user())),
                Printable.line(LogWords.of(textOf(line.user()), messageOf(line))));
    }

    private static Instant timeOf(LogLine line) {
        return Instant.ofEpochSecond(line.timeSeconds());
    }

    private String urgency(int priority) {
        String word = LogLine.PRIORITIES.get(priority);
        if (priority <= ERROR) {
            return terminal.red(word);
        }
        return priority == WARNING ? terminal.yellow(word) : word;
    }

    /** Ignores case, and reads POSIX classes, as {@code journalctl --grep} does. */
    static final class PatternConverter implements ITypeConverter<Pattern> {
        /** Java would take such a class for a list of its letters. */
        private static final Pattern POSIX_CLASS =
                Pattern.compile(
                        "\\[:(alnum|alpha|blank|cntrl|digit|graph|lower|print|punct|space|upper|word|xdigit):]");

        @Override
        public Pattern convert(String text) {
            boolean hasCapital = text.codePoints().anyMatch(Character::isUpperCase);
            return Pattern.compile(
                    POSIX_CLASS
                            .matcher(text)
                            .replaceAll(found -> Matcher.quoteReplacement(inJava(found.group(1)))),
                    hasCapital ? 0 : Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        }

        /** Unicode's punctuation lacks the symbols that POSIX includes, such as $, + and =. */
        private static String inJava(String posixClass) {
            String unicode = "\\p{Is" + posixClass + "}";
            return posixClass.equals("punct") ? unicode + "\\p{Punct}" : unicode;
        }
    }

    static final class PriorityConverter implements ITypeConverter<Integer> {
        private static final List<String> NAMES = LogLine.PRIORITIES;

        /** The spellings of other loggers. */
        private static final Map<String, String> SYNONYMS =
                Map.of(
                        "emergency",
                        "emerg",
                        "panic",
                        "emerg",
                        "critical",
                        "crit",
                        "error",
                        "err",
                        "warn",
                        "warning",
                        "information",
                        "info",
                        "informational",
                        "info");

        @Override
        public Integer convert(String word) {
            String name = word.toLowerCase(Locale.ROOT);
            int level =
                    name.matches("[0-7]")
                            ? Integer.parseInt(name)
                            : NAMES.indexOf(SYNONYMS.getOrDefault(name, name));
            if (level < 0) {
                throw new TypeConversionException(
                        "give one of %s, not '%s'".formatted(String.join(", ", NAMES), word));
            }
            return level;
        }
    }
}
