package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.commands.service.NodeSwitch;
import org.jpmxcfs.fuse.cli.commands.service.UnitOptions;
import org.jpmxcfs.fuse.cli.options.MountPointOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.RootOption;
import org.jpmxcfs.fuse.cli.options.ServiceOptions;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.StorageSettings;
import org.jpmxcfs.fuse.machine.logging.LogSetup;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.StartProgress;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.node.Node;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "observe",
        description = {
            "Record each change that a running pmxcfs makes.",
            "history, undo and the other commands then work as with a mount of"
                    + " jpmxcfs. pmxcfs keeps serving the tree."
        },
        footer = {"  jpmxcfs observe --install", "  jpmxcfs observe --install --web --history=90d"})
public final class ObserveCommand extends PrintingCommand {
    @Mixin private MountPointOption mountPoint;
    @Mixin private NodeNameOption node;
    @Mixin private ServiceOptions services;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = "/var/lib/jpmxcfs/observed",
            description = "Directory of the history (default: ${DEFAULT-VALUE}).")
    private Path dataDir;

    @Option(
            names = "--database",
            paramLabel = "FILE",
            defaultValue = "/var/lib/pve-cluster/config.db",
            description = "Database of pmxcfs (default: ${DEFAULT-VALUE}).")
    private Path database;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "Stop after this time, such as 30m, 1h or 7d (default: never).")
    private Duration length;

    @Option(
            names = "--install",
            description =
                    "Install and start the observer as a service. Further options replace"
                            + " the stored ones; it asks before it removes one.")
    private boolean isInstalling;

    @Option(
            names = "--uninstall",
            description = "Stop and uninstall that service; the history stays.")
    private boolean isUninstalling;

    @Mixin private YesOption yes;

    @Mixin private RootOption system;

    @Override
    protected void run() throws IOException {
        if (isInstalling && (services.isInForeground() || length != null)) {
            throw misuse(
                    "--install sets up a permanent background service: leave out "
                            + (services.isInForeground() ? "--foreground" : "--for"));
        }
        if (isInstalling) {
            install();
        } else if (isUninstalling) {
            uninstall();
        } else {
            observe();
        }
    }

    private void install() throws IOException {
        List<String> given = spec.commandLine().getParseResult().originalArgs();
        String options =
                given.stream()
                        .skip(given.indexOf(spec.name()) + 1)
                        .filter(option -> !option.matches("--install|--yes|--root=.*"))
                        .collect(Collectors.joining(" "));
        UnitOptions.requirePlain(options);
        if (options.isEmpty()) { // a restart with wrong ones would stop a working observer
            ServiceUnit unit = new ServiceUnit(system.path(), ServiceUnit.OBSERVER);
            UnitOptions.parse(unit.options())
                    .requireAccepted(
                            new ObserveCommand(), unit.defaults() + ", JPMXCFS_OBSERVE_OPTIONS");
        }
        try (NodeSwitch units = new NodeSwitch(system.path(), this::note)) {
            List<String> losses = units.lossesOfObserver(options);
            losses.forEach(this::note);
            if (!losses.isEmpty()) {
                yes.ask("Continue?");
            }
            units.installObserver(options);
        }
        out.println(
                new Systemctl(system.path()).isRunning()
                        ? "observing; see 'jpmxcfs status' and 'jpmxcfs history'"
                        : "the observer will start at boot; systemd is not running now");
    }

    private void uninstall() throws IOException {
        String stored = new ServiceUnit(system.path(), ServiceUnit.OBSERVER).options();
        String history = UnitOptions.parse(stored).dataDir().orElse(dataDir.toString());
        try (NodeSwitch units = new NodeSwitch(system.path(), this::note)) {
            units.uninstallObserver();
        }
        if (system.path().getParent() == null) {
            try {
                Node.withdrawObserver();
            } catch (IOException e) {
                note(
                        "the other nodes may still list this observer as stopped: %s; repeat this command while pmxcfs is running"
                                .formatted(e.getMessage()));
            }
        }
        out.println("stopped; the history is kept in " + history);
    }

    private void observe() throws UserException {
        if (!Files.exists(database)) {
            throw new UserException(
                    database + ": pmxcfs has no database there; name another with --database");
        }
        LogSetup.setDebug(services.isDebug());
        HeapLimit.begin();
        NodeConfig config = config();
        try (StopOnSignal stop = StopOnSignal.begin();
                Node running = Node.start(config, new StartProgress(report -> {}))) {
            stop.started(running);
            String line =
                    "observing %s: node %s, history in %s"
                            .formatted(mountPoint.path(), config.nodeName(), config.data());
            ServiceNotice.ready(line);
            out.println("jpmxcfs: " + line);
            out.flush();
            if (length != null) {
                CompletableFuture.delayedExecutor(length.toSeconds(), TimeUnit.SECONDS)
                        .execute(running::close);
            }
            running.awaitStop();
        }
    }

    private NodeConfig config() throws UserException {
        StorageSettings usual = StorageSettings.DEFAULT;
        return new NodeConfig(
                node.name(),
                Engine.LOCAL,
                new DataDirectory(dataDir.toAbsolutePath().normalize()),
                new StorageSettings(
                        usual.durability(),
                        services.history(),
                        usual.syncWindow(),
                        usual.flushDelay(),
                        services.writeMethod()),
                mountPoint.path(),
                Optional.empty(),
                Optional.of(database.toAbsolutePath()),
                services.config(),
                NodeConfig.Machine.USUAL);
    }
}
