package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.RootOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.fuse.machine.systemd.BareDirectory;
import org.jpmxcfs.fuse.machine.systemd.Diversion;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "service",
        description = "Run the file system at /etc/pve as a systemd service.",
        footer = "  jpmxcfs service install")
public final class ServiceCommand extends CommandGroup {
    /** Property with the launcher's path, set by the launcher. */
    private static final String LAUNCHER = "jpmxcfs.launcher";

    private record Installed(String unit, String program, boolean diverted) {}

    private record Uninstalled(String uninstalled) {}

    /**
     * Does not start the daemon: pmxcfs may be mounted, and the administrator decides when to
     * replace it.
     */
    @Command(
            name = "install",
            description = "Mount /etc/pve whenever the system starts, in place of pmxcfs.",
            footer = {
                "  systemctl stop pve-cluster",
                "  jpmxcfs service install --with='--metrics=5412' && systemctl start jpmxcfs"
            })
    void install(
            @Mixin RootOption system,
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
                                    "Make the command pmxcfs run jpmxcfs, by dpkg-divert, so"
                                            + " that recovery recipes and scripts start it; 'uninstall' gives"
                                            + " it back.")
                    boolean diverts,
            @Mixin JsonOption json)
            throws IOException {
        Path root = system.path();
        ServiceUnit unit = new ServiceUnit(root, ServiceUnit.NAME);
        if (options != null) {
            checkOptions(options);
            unit.setOptions(options.strip());
        }
        Path program = write(unit);
        boolean isRunning = enable(root, ServiceUnit.NAME);
        if (new ServiceUnit(root, ServiceUnit.OBSERVER).file().isPresent()) {
            // Its history goes on here, from the first start of this service on.
            require(root, "disable", ServiceUnit.OBSERVER);
        }
        String file = unit.file().map(Path::toString).orElse(ServiceUnit.NAME);
        json.text().printf("installed %s, which runs %s%n", file, program);
        BareDirectory bare = new BareDirectory(root);
        if (bare.protect()) {
            json.text().printf("%s is write-protected while it is not mounted%n", bare.path());
        }
        if (diverts) {
            new Diversion(root).make(program);
            json.text()
                    .printf(
                            "%s now runs jpmxcfs; the original is %s%n",
                            Diversion.NAME, Diversion.ASIDE);
        }
        json.text()
                .println(
                        isRunning
                                ? "it starts with the system; now: systemctl restart jpmxcfs"
                                : "it starts with the system; systemd is not running now");
        json.print(new Installed(file, program.toString(), diverts));
    }

    // Refuses options with which the service would fail at its next start.
    private static void checkOptions(String options) throws IOException {
        requirePlain(options);
        List<String> arguments = new ArrayList<>(List.of("/etc/pve", "--foreground"));
        arguments.addAll(List.of(options.strip().split("\\s+")));
        arguments.remove("");
        try {
            Converters.register(new CommandLine(new MountCommand()))
                    .parseArgs(arguments.toArray(String[]::new));
        } catch (ParameterException wrong) {
            throw new UserException(
                    "--with: %s; see 'jpmxcfs mount --help'".formatted(wrong.getMessage()), wrong);
        }
    }

    @Command(
            name = "uninstall",
            description = "Stop the service and do not start it again; all data stays.",
            footer = "  jpmxcfs service uninstall")
    void uninstall(@Mixin RootOption system, @Mixin JsonOption json) throws IOException {
        Path root = system.path();
        if (new ServiceUnit(root, ServiceUnit.NAME).file().isEmpty()) {
            throw new UserException(
                    ServiceUnit.NAME
                            + " is not installed: 'jpmxcfs service install' would install it");
        }
        stop(root, ServiceUnit.NAME);
        Systemctl systemctl = new Systemctl(root);
        if (systemctl.isRunning()) {
            // It detaches a dead mount before it ends. An older installation has none.
            systemctl.run("stop", ServiceUnit.GUARD);
        }
        new BareDirectory(root).release();
        new Diversion(root).undo();
        delete(root, ServiceUnit.NAME); // last, so that an interrupted command can be run again
        json.text().println("uninstalled " + ServiceUnit.NAME);
        json.text().println("to continue the history beside pmxcfs: jpmxcfs observe --install");
        json.print(new Uninstalled(ServiceUnit.NAME));
    }

    @Command(
            name = "status",
            description = {
                "Show whether the service is installed and runs; exit status 0 if it runs, else 1.",
                "How the daemon itself is doing is shown by 'jpmxcfs status'."
            },
            footer = "  jpmxcfs service status")
    int status(@Mixin RootOption system, @Mixin JsonOption json) throws IOException {
        Systemctl systemctl = new Systemctl(system.path());
        Optional<Path> unit = new ServiceUnit(system.path(), ServiceUnit.NAME).file();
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
        Facts.print(status.put("state", state), json.isWanted(), out());
        return state.equals("active") ? 0 : 1;
    }

    /** Lets a unit start this program, and returns what it starts. */
    static Path write(ServiceUnit unit) throws IOException {
        String launcher = System.getProperty(LAUNCHER);
        if (launcher == null) {
            throw new UserException(
                    "cannot locate the installation; run this through the jpmxcfs launcher");
        }
        // 'java -jar' has the jar alone on its class path.
        Path application = Path.of(System.getProperty("java.class.path")).getParent();
        return unit.write(application, Path.of(launcher));
    }

    /** Lets a unit start with the system, and returns whether systemd runs now. */
    static boolean enable(Path root, String name) throws IOException {
        boolean isRunning = new Systemctl(root).isRunning();
        if (isRunning) {
            require(root, "daemon-reload");
        }
        require(root, "enable", name);
        return isRunning;
    }

    /** Stops a unit, which does not start with the system any more. */
    static void stop(Path root, String name) throws IOException {
        if (new Systemctl(root).isRunning()) {
            require(root, "disable", "--now", name);
        } else {
            require(root, "disable", name);
        }
    }

    static void delete(Path root, String name) throws IOException {
        new ServiceUnit(root, name).delete();
        if (new Systemctl(root).isRunning()) {
            require(root, "daemon-reload");
        }
    }

    /** Refuses options that a unit, which splits them at blanks, would take for others. */
    static void requirePlain(String options) throws IOException {
        if (options.matches("(?s).*[\"'\\\\$\n].*")) {
            throw new UserException(
                    "quotes, backslashes and dollars cannot be passed on to the service: give options without blanks in their values");
        }
    }

    static void require(Path root, String... arguments) throws UserException {
        String command = "systemctl " + String.join(" ", arguments);
        ProgramRun said;
        try {
            said = new Systemctl(root).run(arguments);
        } catch (IOException failed) {
            throw new UserException(
                    command + " failed: " + FailureText.of(failed) + "; is systemd installed?",
                    failed);
        }
        if (said.status() != 0) {
            String reason = said.text().lines().findFirst().orElse("status " + said.status());
            throw new UserException(command + " failed: " + reason + "; try it as root");
        }
    }
}
