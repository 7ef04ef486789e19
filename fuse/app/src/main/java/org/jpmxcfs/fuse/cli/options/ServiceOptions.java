package org.jpmxcfs.fuse.cli.options;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.syslog.ActionKind;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.log.chronicle.WriteMethod;
import picocli.CommandLine.Option;

/** What a daemon keeps and offers, whether it serves a mount or observes one. */
public final class ServiceOptions {
    @Option(
            names = "--history",
            paramLabel = "LIMITS",
            description =
                    "How much history to keep: an age, a size of the journal, or both. A"
                            + " limit that you omit stays as it was last set for the data directory"
                            + " (default: 365d,4GiB).")
    private History history = History.DEFAULT;

    @Option(
            names = "--metrics",
            paramLabel = "ADDRESS:PORT",
            description =
                    "Serve /metrics for Prometheus and /health over HTTP; with only a PORT,"
                            + " on 127.0.0.1 (default: off).")
    private InetSocketAddress metrics;

    @Option(
            names = "--web",
            paramLabel = "ADDRESS:PORT",
            arity = "0..1",
            fallbackValue = "127.0.0.1:5411",
            preprocessor = Converters.AttachedValue.class,
            description =
                    "Serve the web UI, on 127.0.0.1:5411 unless you name an address. Except"
                            + " on loopback, it uses TLS. 'jpmxcfs web' prints the link to log in"
                            + " (default: off).")
    private InetSocketAddress web;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description =
                    "Compare the tree with this directory, as 'jpmxcfs drift' does, for"
                            + " /metrics and the web UI (default: off).")
    private Path baseline;

    @Option(
            names = "--audit",
            paramLabel = "syslog[,KINDS][:SOCKET]",
            converter = Converters.ToLogTarget.class,
            description =
                    "Send a syslog message for each change to /dev/log or SOCKET, with"
                            + " secrets masked. An observer reports the changes of all nodes, a mount"
                            + " those made on its node. KINDS adds tasks, logins or both, as in"
                            + " syslog,tasks,logins (default: off).")
    private Converters.LogTarget audit;

    @Option(
            names = "--daily-mail",
            paramLabel = "HH:MM",
            converter = Converters.ToTimeOfDay.class,
            description =
                    "Mail root the changes and the new findings of 'jpmxcfs check' each day at this"
                            + " time, unless there are none. Give it to only one observer; nodes"
                            + " that jpmxcfs serves agree on one sender (default: off).")
    private LocalTime dailyMail;

    @Option(
            names = "--alert",
            paramLabel = "KIND",
            arity = "0..1",
            split = ",(?=.)", // a comma at the end is an error, and not an empty list
            splitSynopsisLabel = ",",
            fallbackValue = "grant,removal,protection,secret",
            preprocessor = Converters.AttachedValue.class,
            description =
                    "Mail root at once about gaps, and about changes of all nodes with these"
                            + " marks: grant, removal, protection, secret; without a KIND, any. One"
                            + " mail a minute at most. Give it to one node (default: off).")
    private List<ChangeMark> alert = List.of();

    @Option(
            names = {"-f", "--foreground"},
            description = "Stay in the foreground and log to standard error.")
    private boolean isInForeground;

    @Option(
            names = {"-d", "--debug"},
            description = "Log debug messages.")
    private boolean isDebug;

    @Option(names = "--write-method", paramLabel = "auto|mapped|calls|plain", hidden = true)
    private WriteMethod writeMethod = WriteMethod.AUTO;

    @Option(names = "--history-delay", paramLabel = "DURATION", hidden = true)
    private Duration historyDelay = NodeConfig.Services.HISTORY_DELAY;

    public boolean isInForeground() {
        return isInForeground;
    }

    public boolean isDebug() {
        return isDebug;
    }

    public History history() {
        return history;
    }

    public WriteMethod writeMethod() {
        return writeMethod;
    }

    /** The services of a daemon. */
    public NodeConfig.Services config() {
        return new NodeConfig.Services(
                Optional.ofNullable(metrics),
                Optional.ofNullable(web),
                Optional.ofNullable(baseline).map(Path::toAbsolutePath),
                Optional.ofNullable(audit).map(Converters.LogTarget::socket),
                Optional.ofNullable(dailyMail),
                audit == null
                        ? List.of()
                        : audit.actions().stream().map(ActionKind::label).toList(),
                alert.stream().distinct().sorted().map(ChangeMark::label).toList(),
                historyDelay);
    }
}
