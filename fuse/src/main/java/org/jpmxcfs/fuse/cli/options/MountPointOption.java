package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

public final class MountPointOption {
    @Parameters(
            paramLabel = "MOUNTPOINT",
            arity = "0..1",
            defaultValue = "/etc/pve",
            description = "Directory of the mount (default: ${DEFAULT-VALUE}).")
    private Path path;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    public Path path() {
        return path.toAbsolutePath().normalize();
    }

    /** The mount that was named; otherwise the one that {@code history} would use. */
    public LiveMount find() throws UserException {
        boolean isNamed = command.commandLine().getParseResult().hasMatchedPositional(0);
        return LiveMount.atOrDefault(isNamed ? path : null);
    }
}
