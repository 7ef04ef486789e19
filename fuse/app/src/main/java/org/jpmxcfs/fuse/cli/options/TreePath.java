package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.files.NodeLinks;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;

/**
 * A path from the command line, as a path in the tree. A path below a mount, also relative to the
 * working directory, names that file; any other relative path is taken as a path in the tree.
 *
 * @param name path from the root of the tree, in the form of {@link Names}; empty for the root
 * @param mount where the tree is mounted; null if the path does not say that
 */
public record TreePath(String name, LiveMount mount) {
    public static final String FORMS =
            "A file or directory, such as storage.cfg or /etc/pve/storage.cfg";

    /** Resolves an argument. An absolute path must be below a mount. */
    public static TreePath of(String text) throws UserException {
        if (text.equals("/")) {
            return new TreePath("", null); // the whole tree, since nothing is mounted there
        }
        Path path = HostedRun.workingDirectory().resolve(text).normalize();
        Optional<Path> point = MountPoints.above(path);
        if (point.isPresent()) {
            LiveMount mount = LiveMount.at(point.get());
            return new TreePath(name(point.get(), path, mount.status().daemon().node()), mount);
        }
        if (!text.startsWith("/")) {
            Path plain = Path.of("/" + text).normalize();
            return new TreePath(name(Path.of("/"), plain, NodeNameOption.ofHost()), null);
        }
        Path usual = NodeConfig.Mount.POINT_OF_SYSTEM;
        if (path.startsWith(usual)) {
            return new TreePath(name(usual, path, NodeNameOption.ofHost()), null);
        }
        throw new UserException(
                "%s is not below a mount; give the path in the tree without the slash at its beginning, such as storage.cfg"
                        .formatted(text));
    }

    private static String name(Path root, Path path, String node) throws UserException {
        String typed = root.relativize(path).toString();
        Optional<String> ambiguity = Printable.whyAmbiguous(typed);
        if (ambiguity.isPresent()) {
            throw new UserException(ambiguity.get());
        }
        return Names.ofText(NodeLinks.follow(node, typed));
    }
}
