package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.cli.text.TextTable;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.LogLineJson;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.StoredLog;
import org.jpmxcfs.materializer.views.LogLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "log",
        description = "Print the newest lines of the cluster log, oldest first.",
        footer = {
            "  jpmxcfs log -f -n 20",
            "  jpmxcfs log --since='yesterday 9:00' --priority=warning"
        })
public final class LogCommand extends PrintingCommand implements ReadingCommand {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(200);
    private static final int ERROR = 3;
    private static final int WARNING = 4;

    @Mixin private NodeDirOption dataDir;
    @Mixin private JsonOption json;

    @Option(
            names = "--since",
            paramLabel = "INDEX|TIME",
            description = "Only lines after this entry, or since this time, " + TimeText.EXAMPLES)
    private Moment since;

    @Option(
            names = "--priority",
            paramLabel = "LEVEL",
            converter = PriorityConverter.class,
            description =
                    "Only this priority or a higher one: emerg, alert, crit, err, warning,"
                            + " notice, info, debug.")
    private Integer priority;

    @Option(
            names = "--grep",
            paramLabel = "PATTERN",
            description = "Only messages in which this regular expression is found.")
    private Pattern pattern;

    @Option(
            names = {"-f", "--follow"},
            description = "Follow new lines, until interrupted.")
    private boolean follow;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            defaultValue = "50",
            description = "How many lines to begin with (default: ${DEFAULT-VALUE}).")
    private int count;

    private final Terminal terminal = Terminal.ofOutput();
    private final TextTable table = new TextTable(6);

    @Override
    public boolean onlyReads() {
        return !follow && pattern == null; // a regular expression cannot be stopped
    }

    @Override
    protected void run() throws IOException {
        DataDirectory data = dataDir.find();
        Optional<String> behind = catchUp(data);
        Path database = DataDirOption.requireDatabase(data).database();
        behind.ifPresent(this::note);
        if (since != null && since.asTime().isEmpty()) {
            since =
                    NodeHistory.read(data, reading(), history -> history.bound(Optional.of(since)))
                            .orElseThrow();
        }
        List<LogLine> all = StoredLog.after(-1, database);
        List<LogLine> wanted = all.stream().filter(this::isWanted).toList();
        print(wanted.subList(Math.max(0, wanted.size() - Math.max(0, count)), wanted.size()));
        if (wanted.isEmpty() && !follow && !json.isWanted()) {
            boolean isAll = since == null && priority == null && pattern == null;
            String searched = " of that kind among its last " + Plural.of(all.size(), "line");
            note("the cluster log has no line" + (isAll || all.isEmpty() ? "" : searched));
        }
        long last = lastOf(all, 0);
        while (follow && !out.checkError()) {
            LockSupport.parkNanos(LOOK_AGAIN_AFTER.toNanos());
            catchUp(data);
            List<LogLine> fresh = StoredLog.after(last, database);
            print(fresh.stream().filter(this::isWanted).toList());
            last = lastOf(fresh, last);
        }
    }

    private static long lastOf(List<LogLine> lines, long otherwise) {
        return lines.isEmpty() ? otherwise : lines.get(lines.size() - 1).uid();
    }

    /** Lets the daemon store the newest lines. Returns why it cannot. */
    private static Optional<String> catchUp(DataDirectory data) {
        try {
            LiveMount.flush(data);
            return Optional.empty();
        } catch (UserException reason) {
            return Optional.of(reason.getMessage());
        }
    }

    private boolean isWanted(LogLine line) {
        return (priority == null || line.priority() <= priority)
                && (since == null || isNewer(line))
                && (pattern == null || pattern.matcher(Names.toText(line.text())).find());
    }

    private boolean isNewer(LogLine line) {
        return since.asTime()
                .map(time -> line.timeSeconds() >= time.getEpochSecond())
                .orElseGet(() -> line.index() > since.asIndex().getAsLong());
    }

    private void print(List<LogLine> lines) {
        if (json.isWanted()) {
            lines.forEach(line -> out.println(json(line)));
        } else {
            lines.forEach(line -> table.add(cells(line)));
            table.print(out);
        }
    }

    private static ObjectNode json(LogLine line) {
        return LogLineJson.of(line)
                .put("time", Facts.jsonTime(Instant.ofEpochSecond(line.timeSeconds())));
    }

    private List<String> cells(LogLine line) {
        return List.of(
                Facts.time(Instant.ofEpochSecond(line.timeSeconds())),
                urgency(line.priority() & 7),
                Printable.name(line.node()),
                Printable.name(line.tag()) + "[" + line.pid() + "]",
                Printable.name(line.user()),
                Printable.name(line.text()));
    }

    private String urgency(int priority) {
        String word = LogLine.PRIORITIES.get(priority);
        if (priority <= ERROR) {
            return terminal.red(word);
        }
        return priority == WARNING ? terminal.yellow(word) : word;
    }

    static final class PriorityConverter implements ITypeConverter<Integer> {
        private static final List<String> NAMES = LogLine.PRIORITIES;

        @Override
        public Integer convert(String word) {
            int level = word.matches("[0-7]") ? Integer.parseInt(word) : NAMES.indexOf(word);
            if (level < 0) {
                throw new TypeConversionException(
                        "give one of %s, not '%s'".formatted(String.join(", ", NAMES), word));
            }
            return level;
        }
    }
}
