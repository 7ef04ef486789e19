package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.machine.ProcessArguments;
import org.jpmxcfs.log.model.Names;

/**
 * Where a process of jpmxcfs was started from, and its version. The launcher puts both on the
 * command line, so they are also known of a daemon that is older, or does not answer.
 */
public record RunningProgram(Installation installation, String version) {
    /** Empty if the process has ended, is hidden from this user, or is not jpmxcfs in Java. */
    public static Optional<RunningProgram> of(long pid) {
        List<String> arguments;
        try {
            arguments = ProcessArguments.of(pid).stream().map(Names::toText).toList();
        } catch (IOException unknown) {
            return Optional.empty();
        }
        String version = property("jpmxcfs.version", arguments).orElse("unknown");
        return property(ServiceUnit.LAUNCHER, arguments)
                .map(launcher -> Installation.ofLauncher(Path.of(launcher)))
                .map(installation -> new RunningProgram(installation, version));
    }

    /** Whether a start from an installation would run the same program in the same version. */
    public boolean isCurrentIn(Installation other) {
        return installation.isSame(other)
                && other.release().filter(release -> release.version().equals(version)).isPresent();
    }

    private static Optional<String> property(String name, List<String> arguments) {
        String option = "-D" + name + "=";
        return arguments.stream()
                .filter(argument -> argument.startsWith(option))
                .map(argument -> argument.substring(option.length()))
                .findFirst();
    }
}
