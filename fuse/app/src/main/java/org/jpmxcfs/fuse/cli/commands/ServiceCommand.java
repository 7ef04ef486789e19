package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.commands.service.NodeSwitch;
import org.jpmxcfs.fuse.cli.commands.service.SwitchPlan;
import org.jpmxcfs.fuse.cli.commands.service.UnitOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.PlanOptions;
import org.jpmxcfs.fuse.cli.options.RootOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.machine.systemd.Installation;
import org.jpmxcfs.fuse.machine.systemd.LoadedUnit;
import org.jpmxcfs.fuse.machine.systemd.RunningProgram;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "service",
        description = "Run the file system at /etc/pve as a systemd service.",
        footer = "  jpmxcfs service install")
public final class ServiceCommand extends CommandGroup {
    /** {@code switched} says whether another daemon took over; a dry run changes nothing. */
    private record Installed(
            String unit, String program, boolean diverted, boolean switched, List<String> steps) {}

    private record Uninstalled(String uninstalled, boolean switched, List<String> steps) {}

    @Command(
            name = "install",
            description = {
                "Let jpmxcfs serve /etc/pve at each boot, in place of pmxcfs.",
                "If pmxcfs runs, switch the node now: show the plan, stop pmxcfs, start jpmxcfs and"
                        + " check it. If the check fails, pmxcfs is started again. An observer's"
                        + " options and history carry over. If pmxcfs does not run, nothing is"
                        + " started.",
                "If the service runs from another installation, such as a tarball before the"
                        + " package, it is restarted with this one; /etc/pve stays mounted.",
                "After an interruption, run it again."
            },
            footer = {
                "  jpmxcfs service install --divert",
                "  jpmxcfs service install --with='--metrics=5412' && systemctl restart jpmxcfs"
            })
    void install(
            @Option(
                            names = "--with",
                            paramLabel = "OPTIONS",
                            description =
                                    "Options of 'jpmxcfs mount' for the service, kept in"
                                            + " /etc/default/jpmxcfs; an empty value removes them"
                                            + " (default: as they are).")
                    String options,
            @Option(
                            names = "--divert",
                            description =
                                    "Divert pmxcfs and corosync-quorumtool to jpmxcfs, so that recovery"
                                            + " recipes start it, and 'pvecm status' works with Raft; 'uninstall' reverses that.")
                    boolean diverts,
            @Mixin PlanOptions planning)
            throws IOException {
        ServiceUnit unit = new ServiceUnit(planning.root(), ServiceUnit.NAME);
        if (options != null) {
            UnitOptions.requirePlain(options);
        }
        UnitOptions.parse("/etc/pve --foreground " + (options == null ? unit.options() : options))
                .requireAccepted(
                        new MountCommand(),
                        options == null ? unit.defaults() + ", JPMXCFS_OPTIONS" : "--with");
        try (NodeSwitch node = new NodeSwitch(planning.root(), this::note)) {
            Optional<String> given = Optional.ofNullable(options);
            node.checkFilesOfAlias(planning.isDryRun()).forEach(this::note);
            SwitchPlan plan = node.install(given, diverts);
            List<String> losses = node.lossesOfInstall(given);
            boolean hasSwitched =
                    carryOut(
                            plan,
                            plan.isHandover() || !losses.isEmpty(),
                            losses,
                            node.replayOfInstall(given),
                            planning);
            planning.json.print(
                    new Installed(
                            unit.target().toString(),
                            (planning.isDryRun() ? unit.own() : unit.started())
                                    .program()
                                    .toString(),
                            diverts,
                            hasSwitched,
                            plan.texts()));
        }
    }

    /** Returns whether another daemon serves the node now. */
    private boolean carryOut(
            SwitchPlan plan,
            boolean needsConsent,
            List<String> losses,
            Optional<String> replay,
            PlanOptions planning)
            throws IOException {
        if (needsConsent || planning.isDryRun()) {
            planning.say(plan.title());
            plan.texts().forEach(text -> planning.say("  " + text));
        }
        losses.forEach(this::note);
        replay.ifPresent(this::note);
        if (plan.isHandover()) {
            NodeSwitch.busyDiskWarning().ifPresent(this::note);
        }
        if (planning.isDryRun()) {
            return false;
        }
        if (needsConsent) {
            planning.confirm();
        }
        plan.run(step -> note(step));
        plan.outcome().lines().forEach(planning::say);
        return plan.isHandover();
    }

    private void note(String line) {
        err().println("jpmxcfs: " + line);
        err().flush();
    }

    @Command(
            name = "uninstall",
            description = {
                "Stop the service, and give /etc/pve back to pmxcfs if that is installed; all data"
                        + " stays.",
                "If pmxcfs fails to serve, jpmxcfs is started again. The observer"
                        + " continues if the"
                        + " node had one, or if the service has options for it, such as --web. A"
                        + " member of a Raft cluster is refused.",
                "After an interruption, run it again."
            },
            footer = "  jpmxcfs service uninstall")
    void uninstall(
            @Option(names = "--no-observer", description = "Start no observer beside pmxcfs.")
                    boolean isWithoutObserver,
            @Mixin PlanOptions planning)
            throws IOException {
        try (NodeSwitch node = new NodeSwitch(planning.root(), this::note)) {
            SwitchPlan plan = node.uninstall(!isWithoutObserver);
            boolean hasSwitched = carryOut(plan, true, List.of(), Optional.empty(), planning);
            planning.json.print(new Uninstalled(ServiceUnit.NAME, hasSwitched, plan.texts()));
        }
    }

    @Command(
            name = "status",
            description = {
                "Show whether the service is installed and runs, and its program and version; exit"
                        + " status 0 if it runs, else 1.",
                "'jpmxcfs status' shows how the daemon is doing."
            },
            footer = "  jpmxcfs service status")
    int status(@Mixin RootOption system, @Mixin JsonOption json) throws IOException {
        Systemctl systemctl = new Systemctl(system.path());
        ServiceUnit service = new ServiceUnit(system.path(), ServiceUnit.NAME);
        Optional<Path> unit = service.file();
        ObjectNode status =
                Facts.object().put("unit", unit.map(Path::toString).orElse("not installed"));
        if (unit.isPresent()) {
            status.put(
                    "startsWithSystem",
                    systemctl.run("is-enabled", ServiceUnit.NAME).status() == 0);
        }
        String state =
                systemctl.isRunning()
                        ? systemctl.run("is-active", ServiceUnit.NAME).text()
                        : "unknown: systemd is not running";
        status.put("state", state);
        Optional<LoadedUnit> loaded = LoadedUnit.of(systemctl, ServiceUnit.NAME);
        putPrograms(
                status, systemctl.programOf(ServiceUnit.NAME), loaded.flatMap(LoadedUnit::started));
        if (loaded.filter(LoadedUnit::needsReload).isPresent()) {
            status.put(
                    "note", "its files were changed; they count after 'systemctl daemon-reload'");
        }
        Facts.print(status, json.isWanted(), out());
        return state.equals("active") ? 0 : 1;
    }

    /** Adds what runs now, and what the next start will run if that differs. */
    private static void putPrograms(
            ObjectNode status, Optional<RunningProgram> running, Optional<Installation> next) {
        if (running.isPresent()) {
            status.put("program", running.get().installation().program().toString());
            status.put("version", running.get().version());
        }
        if (next.isPresent() && running.filter(one -> one.isCurrentIn(next.get())).isEmpty()) {
            status.put("nextProgram", next.get().program().toString());
            next.get().release().ifPresent(release -> status.put("nextVersion", release.version()));
        }
    }
}
