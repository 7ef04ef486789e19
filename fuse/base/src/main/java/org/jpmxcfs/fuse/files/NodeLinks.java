package org.jpmxcfs.fuse.files;

import java.util.Map;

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
}
