package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The mount of a running node, as the last parameter or as {@code --mount}. */
public final class NodeMountOption {
    @Parameters(paramLabel = "MOUNTPOINT", arity = "0..1", description = "The same as --mount.")
    private Path parameter; // null when it was not given

    @Mixin private TreeMountOption option;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    public Optional<Path> given() {
        if (parameter == null) {
            return option.given();
        }
        if (option.given().isPresent()) {
            throw new ParameterException(
                    command.commandLine(), "give either MOUNTPOINT or --mount");
        }
        return Optional.of(parameter.toAbsolutePath().normalize());
    }

    /** The mount that was named; otherwise the one that {@code history} would use. */
    public LiveMount find() throws UserException {
        return LiveMount.atOrDefault(given().orElse(null));
    }

    /** The mount point that was named; otherwise {@link LiveMount#defaultNode}. */
    public Path path() throws UserException {
        Optional<Path> given = given();
        return given.isPresent() ? given.get() : LiveMount.defaultNode();
    }
}
