package org.jpmxcfs.fuse.proxmox;

import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;

/** The negative node affinity rules of HA, which list the nodes to avoid. */
public final class NodeAffinity {
    public static final String PATH = "ha/rules.cfg";

    private NodeAffinity() {}

    /** Whether a rule is invalid because it avoids all of these nodes; false if there are none. */
    public static boolean avoidsAll(Section rule, Set<String> nodes) {
        List<String> names = avoided(rule).stream().map(item -> item.split(":", 2)[0]).toList();
        return !nodes.isEmpty() && names.containsAll(nodes);
    }

    /** Whether a rule is invalid because it gives a priority to a node that it avoids. */
    public static boolean ranksAvoided(Section rule) {
        return avoided(rule).stream().anyMatch(item -> item.matches(".*:0*[1-9]\\d*"));
    }

    private static List<String> avoided(Section rule) {
        boolean isInEffect =
                rule.type().equals("node-affinity")
                        && rule.has("affinity", "negative")
                        && !StorageTypes.isSet(rule, "disable");
        return isInEffect ? SectionFile.items(rule.property("nodes").orElse("")) : List.of();
    }
}
