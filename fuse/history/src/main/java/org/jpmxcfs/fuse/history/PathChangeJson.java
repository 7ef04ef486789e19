package org.jpmxcfs.fuse.history;

import java.util.Locale;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats a change of the tree as a JSON object, for commands and programs alike. */
public final class PathChangeJson {
    private static final AuthorText AUTHORS = new AuthorText();

    private PathChangeJson() {}

    public static ObjectNode of(PathChange change, NodeNames nodes) {
        ObjectNode object =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("index", change.index())
                        .put("timeMillis", change.timeMillis())
                        .put("node", Integer.toUnsignedLong(change.origin()))
                        .put("nodeName", nodes.of(change.origin()))
                        .put("kind", change.kind().word())
                        .put("path", Names.toText(change.path()));
        AUTHORS.put(object, change.by());
        if (change.target() != null) {
            object.put("to", Names.toText(change.target())).put("replaces", change.replaces());
        }
        if (change.takeover() != null) {
            Transfer.Begun begun = change.takeover().begun();
            object.put("source", begun.source().name().toLowerCase(Locale.ROOT))
                    .put("sourceNode", Integer.toUnsignedLong(begun.node()))
                    .put("put", change.takeover().put())
                    .put("removed", change.takeover().removed());
        }
        if (change.firstIndex() != change.index()) {
            object.put("firstIndex", change.firstIndex());
        }
        putSize(object, "bytesBefore", change.sizeBefore());
        putSize(object, "bytesAfter", change.sizeAfter());
        return object;
    }

    private static void putSize(ObjectNode object, String name, int bytes) {
        if (bytes == PathChange.ABSENT) {
            object.putNull(name);
        } else {
            object.put(name, bytes);
        }
    }
}
