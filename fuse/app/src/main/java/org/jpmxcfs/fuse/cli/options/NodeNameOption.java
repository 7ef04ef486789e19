package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.NodeName;
import picocli.CommandLine.Option;

/** The name of this node in its cluster. */
public final class NodeNameOption {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "Name of this node (default: host name up to the first dot).")
    private String name;

    public String name() throws UserException {
        String given = name == null ? ofHost() : name;
        require(given, "--node=NAME");
        return given;
    }

    /** The name of a stopped node. A member of a cluster knows its own. */
    public String nameIn(DataDirectory data) throws IOException {
        return NodeState.isMember(data) ? ClusterFiles.in(data).load().link().nodeName() : name();
    }

    /** Refuses what cannot be the name of a node; {@code argument} is where it was given. */
    public static void require(String name, String argument) throws UserException {
        if (!NodeName.isValid(name)) {
            throw new UserException(
                    "'%s' cannot be a node name: give %s with up to 63 letters, digits and hyphens"
                            .formatted(name, argument));
        }
    }

    public static String ofHost() throws UserException {
        try {
            return Files.readString(HOST_NAME).strip().split("\\.", 2)[0];
        } catch (IOException unreadable) {
            throw new UserException(
                    "the host name cannot be read from %s: give the name of this node with --node=NAME"
                            .formatted(HOST_NAME),
                    unreadable);
        }
    }
}
