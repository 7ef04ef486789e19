package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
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
            description =
                    "Name of this node (default: the name stored in the data directory, else"
                            + " the host name up to the first dot).")
    private String name;

    public String name() throws UserException {
        String given = name == null ? ofHost() : name;
        require(given, "--node=NAME");
        return given;
    }

    public boolean isGiven() {
        return name != null;
    }

    /** The name that was given, otherwise the stored one, otherwise the host's. */
    public String orStoredIn(DataDirectory data) throws UserException {
        Optional<String> stored = isGiven() ? Optional.empty() : storedIn(data);
        return stored.isPresent() ? stored.get() : name();
    }

    /** The name that the node of a data directory was given on this host. */
    public static Optional<String> storedIn(DataDirectory data) {
        try {
            NodeRecord.GivenName stored = NodeRecord.of(data).name();
            return stored != null && ofHost().equals(stored.host()) && mayStoreName(data)
                    ? Optional.ofNullable(stored.node()).filter(NodeName::isValid)
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty(); // reported when the directory is opened
        }
    }

    /** Stores the name for later commands. A node named after its host follows the host name. */
    public static void store(DataDirectory data, String node) throws IOException {
        String host = ofHost();
        NodeRecord.GivenName next =
                node.equals(host) || !mayStoreName(data)
                        ? null
                        : new NodeRecord.GivenName(node, host);
        if (!Objects.equals(next, NodeRecord.of(data).name())) {
            NodeRecord.change(data, now -> now.withName(next));
        }
    }

    /** One start with {@code --node} must not rename the node that Proxmox finds by host name. */
    private static boolean mayStoreName(DataDirectory data) throws IOException {
        return !data.equals(DataDirectory.OF_SYSTEM) || NodeState.isMember(data);
    }

    /** The name of a stopped node. A member of a cluster knows its own. */
    public String nameIn(DataDirectory data) throws IOException {
        return NodeState.isMember(data)
                ? ClusterFiles.in(data).load().link().nodeName()
                : orStoredIn(data);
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
