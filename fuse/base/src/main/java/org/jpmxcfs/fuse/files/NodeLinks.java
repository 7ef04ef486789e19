package org.jpmxcfs.fuse.files;

import java.util.Map;
import org.jpmxcfs.log.model.TreePaths;

/** The symbolic links at the root to directories of this node. */
public final class NodeLinks {
    private NodeLinks() {}

    /** The links of the node with this name, with their targets. */
    public static Map<String, String> of(String nodeName) {
        String own = "nodes/" + nodeName;
        return Map.of(
                "local", own,
                "qemu-server", own + "/qemu-server",
                "lxc", own + "/lxc",
                "openvz", own + "/openvz");
    }

    /** Whether a name at the root is that of a link, on any node. */
    public static boolean isLink(String name) {
        return of("").containsKey(name);
    }

    /** Where a path from the root leads on the mount of this node, without empty components. */
    public static String follow(String nodeName, String path) {
        String normal = TreePaths.normalized(path);
        String first = normal.split("/", 2)[0];
        return of(nodeName).getOrDefault(first, first) + normal.substring(first.length());
    }
}
