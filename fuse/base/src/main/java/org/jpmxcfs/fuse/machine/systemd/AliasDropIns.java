package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.fuse.machine.systemd.LoadedUnit.Command;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;

/**
 * What the administrator's drop-ins of {@code pve-cluster.service} do to the service. That name
 * becomes its alias, so they apply to it, and their commands run in its sandbox.
 *
 * <p>Systemd reads each drop-in for us, in a unit that exists for a moment and is never started.
 * The caller must keep other processes from doing that at the same time.
 */
public final class AliasDropIns {
    private static final Path TRIAL = Path.of("/run/systemd/system/jpmxcfs-trial.service");
    private static final Pattern NO_PART_OF_PATH = Pattern.compile("[^\\w/.+-]+");

    /** Such as {@code /usr/bin/ping cap_net_raw=ep}. */
    private static final Pattern REQUIRED_CAPABILITIES =
            Pattern.compile("(?m)^(/\\S+) (cap_\\S+)=ei?p$");

    /**
     * What a drop-in does, and the remedy.
     *
     * @param preventsStart whether the service cannot start with it
     */
    public record Finding(String text, boolean preventsStart) {}

    private AliasDropIns() {}

    /** Finds nothing where systemd does not run. */
    public static List<Finding> check(Systemctl systemctl) throws IOException {
        List<Path> dropIns =
                LoadedUnit.of(systemctl, ServiceUnit.ALIAS).stream()
                        .flatMap(alias -> alias.dropIns().stream())
                        // The others are for all services, or for ours.
                        .filter(file -> file.getParent().getFileName().toString().startsWith("pve"))
                        .toList();
        List<Finding> findings = new ArrayList<>();
        if (!dropIns.isEmpty()) {
            LoadedUnit plain = serviceWith(Optional.empty(), systemctl);
            for (Path dropIn : dropIns) {
                findings.addAll(judge(dropIn, plain, serviceWith(Optional.of(dropIn), systemctl)));
            }
        }
        return findings;
    }

    /** Systemd loads a unit that nothing refers to for each request, so it needs no reload. */
    private static LoadedUnit serviceWith(Optional<Path> dropIn, Systemctl systemctl)
            throws IOException {
        Path directory = Path.of(TRIAL + ".d");
        try {
            FileTree.delete(directory);
            Files.createDirectory(directory);
            if (dropIn.isPresent()) {
                Files.createSymbolicLink(directory.resolve("alias.conf"), dropIn.get());
            }
            Files.write(TRIAL, UnitText.packaged(ServiceUnit.NAME).bytes());
            return LoadedUnit.of(systemctl, TRIAL.getFileName().toString())
                    .orElseThrow(() ->
                            new UserException(
                                    "systemd does not show its units: see 'systemctl status'"));
        } finally {
            Files.deleteIfExists(TRIAL);
            FileTree.delete(directory);
        }
    }

    private static List<Finding> judge(Path dropIn, LoadedUnit plain, LoadedUnit changed)
            throws IOException {
        boolean startsJpmxcfs =
                changed.started().filter(one -> one.program().endsWith("bin/jpmxcfs")).isPresent();
        if (!startsJpmxcfs || !changed.property("Type").equals(plain.property("Type"))) {
            return List.of(
                    new Finding(
                            "%s sets ExecStart or Type for pmxcfs, but applies to jpmxcfs too, which would not start: remove those lines"
                                    .formatted(dropIn),
                            true));
        }
        List<Finding> findings = new ArrayList<>();
        for (Command command : changed.commands()) {
            if (!command.isPrivileged()
                    && !command.setting().equals("ExecStart")
                    && !plain.commands().contains(command)) {
                findings.add(judge(dropIn, command, changed));
            }
        }
        return List.copyOf(findings);
    }

    private static Finding judge(Path dropIn, Command command, LoadedUnit service)
            throws IOException {
        Optional<String> refused = refusedProgram(command, service);
        return new Finding(
                "%s: '%s' runs in the sandbox of %s, where %s: to keep its privileges, begin its line with %s=+"
                        .formatted(
                                dropIn,
                                command.line().replace('\n', ' '),
                                ServiceUnit.NAME,
                                refused.map(program -> program + " cannot be started")
                                        .orElse(
                                                "it cannot change the network, load modules or use devices"),
                                command.setting()),
                refused.isPresent() && command.isNeededToStart());
    }

    /**
     * A program whose file requires a capability that the service lacks; the kernel refuses to
     * execute it. Each word counts, since the command may be a script for a shell.
     */
    private static Optional<String> refusedProgram(Command command, LoadedUnit service)
            throws IOException {
        List<String> programs =
                NO_PART_OF_PATH
                        .splitAsStream(command.line())
                        .flatMap(word -> ProgramRun.onPath(word).stream())
                        .filter(Files::isRegularFile)
                        .flatMap(AliasDropIns::realPath)
                        .toList();
        // Packages give files their capabilities with the same tools.
        Optional<Path> getcap = ProgramRun.onPath("/sbin/getcap");
        if (programs.isEmpty() || getcap.isEmpty()) {
            return Optional.empty();
        }
        List<String> asking =
                Stream.concat(Stream.of(getcap.get().toString()), programs.stream()).toList();
        List<String> allowed = List.of(service.property("CapabilityBoundingSet").split(" ", -1));
        return REQUIRED_CAPABILITIES
                .matcher(ProgramRun.of(asking).text())
                .results()
                .filter(file -> !allowed.containsAll(List.of(file.group(2).split(",", -1))))
                .map(file -> file.group(1))
                .findFirst();
    }

    /** getcap does not follow a link, such as ping6. */
    private static Stream<String> realPath(Path file) {
        try {
            return Stream.of(file.toRealPath().toString());
        } catch (IOException deleted) {
            return Stream.empty();
        }
    }
}
