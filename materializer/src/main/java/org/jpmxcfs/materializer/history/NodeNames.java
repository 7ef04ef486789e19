package org.jpmxcfs.materializer.history;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Node names by id, from the corosync.conf of a tree. A node without a cluster has id 0; its name
 * comes from the cluster log, if that names only one node.
 */
public record NodeNames(Map<Integer, String> names) {
    private static final int LOCAL = 0;
    private static final Pattern COMMENT = Pattern.compile("(?md)^[ \\t]*#.*");
    private static final Pattern NODE = Pattern.compile("(?m)^\\s*node\\s*\\{[^}]*}");
    private static final Pattern NAME = Pattern.compile("(?m)^\\s*name:\\s*(.*\\S)");
    private static final Pattern ID = Pattern.compile("(?m)^\\s*nodeid:\\s*(\\d{1,9})\\s*$");

    public static NodeNames of(Tree tree) {
        Map<Integer, String> names = new HashMap<>();
        List<String> logging =
                tree.clusterLog().newest(ClusterLog.LINES_MAX).stream()
                        .map(LogLine::node)
                        .distinct()
                        .toList();
        if (logging.size() == 1) {
            names.put(LOCAL, Names.toText(logging.get(0)));
        }
        Attributes file = tree.find("corosync.conf");
        if (file != null && !file.isDirectory()) {
            byte[] bytes = tree.content(file.inode()).toBytes();
            read(new String(bytes, StandardCharsets.ISO_8859_1), names);
        }
        return new NodeNames(names);
    }

    /** The name of a node, or its id if the name is unknown. */
    public String of(int nodeId) {
        String name = names.get(nodeId);
        return name == null ? Integer.toUnsignedString(nodeId) : name;
    }

    /** Reads sections such as {@code node { name: a nodeid: 1 }}; see corosync.conf(5). */
    private static void read(String config, Map<Integer, String> names) {
        String settings = COMMENT.matcher(config).replaceAll("");
        for (MatchResult node : NODE.matcher(settings).results().toList()) {
            Matcher name = NAME.matcher(node.group());
            Matcher id = ID.matcher(node.group());
            if (name.find() && id.find()) {
                names.put(Integer.valueOf(id.group(1)), Names.toText(name.group(1)));
            }
        }
    }
}
