package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/** The requests for permissions and pools, whose routes add and remove items one by one. */
final class AccessRequests {
    /** The parameter that turns an addition into a removal. */
    private static final String REMOVE = "delete";

    private static final String POOLS = "/pools";

    private AccessRequests() {}

    /** A request for each role that changes. */
    static List<ProxmoxRequest> ofPermission(ObjectChange change) {
        String name = change.key().name();
        String path = name.substring(0, name.indexOf(' '));
        String owner = name.substring(path.length() + 1);
        Map<String, String> place =
                owner.startsWith("@")
                        ? Map.of("path", path, "groups", owner.substring(1))
                        : Map.of("path", path, owner.contains("!") ? "tokens" : "users", owner);
        List<ProxmoxRequest> requests = new ArrayList<>();
        for (SettingChange role : change.settings()) {
            ProxmoxRequest request =
                    new ProxmoxRequest(Method.SET, "/access/acl", place).with("roles", role.name());
            requests.add(
                    role.after()
                            .map(value -> value.equals(ConfigObject.PROPAGATED) ? "1" : "0")
                            .map(flag -> request.with("propagate", flag))
                            .orElseGet(() -> request.with(REMOVE, "1")));
        }
        return requests;
    }

    /**
     * The requests for a pool. There are none for its removal, which also deletes its permissions,
     * and for that of its comment, which {@code pvesh} cannot express.
     */
    static Optional<List<ProxmoxRequest>> ofPool(ObjectChange change) {
        Map<String, String> id = Map.of("poolid", change.key().name());
        ProxmoxRequest edit = new ProxmoxRequest(Method.SET, POOLS, id);
        List<ProxmoxRequest> requests = new ArrayList<>();
        if (change.effect() == Effect.REMOVED) {
            return Optional.empty();
        } else if (change.effect() == Effect.ADDED) {
            requests.add(new ProxmoxRequest(Method.CREATE, POOLS, id));
        }
        for (SettingChange setting : change.settings()) {
            if (setting.form().isSet()) {
                members(edit.with(REMOVE, "1"), setting.name(), setting.removed())
                        .ifPresent(requests::add);
                members(edit, setting.name(), setting.added()).ifPresent(requests::add);
            } else if (setting.after().filter(value -> !value.isBlank()).isPresent()) {
                requests.add(edit.with(setting.name(), setting.after().get()));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(requests);
    }

    /** Whether a request removes members from a pool. */
    static boolean leavesPool(ProxmoxRequest request) {
        return request.route().equals(POOLS) && request.parameters().containsKey(REMOVE);
    }

    private static Optional<ProxmoxRequest> members(
            ProxmoxRequest edit, String list, List<String> items) {
        return items.isEmpty()
                ? Optional.empty()
                : Optional.of(edit.with(list, String.join(",", items)));
    }
}
