package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.MalformedJsonException;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.materializer.views.GuestPath;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** What HA keeps in {@code ha/manager_status}. An administrator can disarm it for some time. */
public final class HaState {
    public static final String PATH = "ha/manager_status";

    private static final String DISARM = "disarm";

    private HaState() {}

    /**
     * Whether HA leaves all guests alone, and accepts their states when it is armed again. Its
     * other mode continues with the earlier states.
     */
    public static boolean isDisarmed(SharedFiles tree) throws IOException {
        JsonNode disarm = read(tree).path(DISARM);
        return disarm.path("state").asString("").equals("disarmed")
                && disarm.path("mode").asString("").equals("ignore");
    }

    /** The part that does not depend on the nodes of the cluster; empty if there is none. */
    public static Optional<byte[]> withoutNodes(SharedFiles tree) throws IOException {
        JsonNode disarm = read(tree).path(DISARM);
        JsonNode rest = JsonNodeFactory.instance.objectNode().set(DISARM, disarm);
        return disarm.isMissingNode() ? Optional.empty() : Optional.of(StatusJson.bytes(rest));
    }

    /**
     * Whether a node runs HA's manager, and that has fenced the node of this guest or is doing so.
     */
    public static boolean isRecovering(byte[] state, String manager, GuestPath guest) {
        try {
            JsonNode all = StatusJson.parse(state);
            JsonNode service =
                    Stream.of("vm:", "ct:")
                            .map(kind -> all.path("service_status").path(kind + guest.id()))
                            .filter(JsonNode::isObject)
                            .findFirst()
                            .orElseGet(JsonNodeFactory.instance::missingNode);
            return all.path("master_node").asString("").equals(manager)
                    && service.path("node").asString("").equals(guest.node())
                    && Set.of("fence", "recovery").contains(service.path("state").asString(""));
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static JsonNode read(SharedFiles tree) throws IOException {
        try {
            return StatusJson.parse(tree.read(PATH).orElse(new byte[0]));
        } catch (MalformedJsonException unreadable) {
            return JsonNodeFactory.instance.objectNode(); // HA begins with a new one, too
        }
    }
}
