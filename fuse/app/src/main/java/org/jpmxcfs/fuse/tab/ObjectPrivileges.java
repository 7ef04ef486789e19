package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;

/**
 * The privileges that Proxmox's API requires to read an object. A kind without a rule is hidden.
 * Guests are left to {@link AllowList}, because their ids are reused.
 */
final class ObjectPrivileges {
    private static final String SYS_AUDIT = "Sys.Audit";
    private static final String USER_MODIFY = "User.Modify";
    private static final String GROUP_ALLOCATE = "Group.Allocate";
    private static final String MAPPING_AUDIT = "Mapping.Audit";
    private static final String MAPPING_MODIFY = "Mapping.Modify";
    private static final String GROUPS = "/access/groups";
    private static final String ZONES = "/sdn/zones";

    private final TabUser user;
    private final HistoryView view;
    private final boolean managesSdnAccess;

    /** The present zone of each vnet and vnet of each subnet; null until it is needed. */
    private Map<ObjectKey, String> parents;

    ObjectPrivileges(TabUser user, HistoryView view, Optional<ProxmoxRelease> release) {
        this.user = user;
        this.view = view;
        this.managesSdnAccess = release.map(ProxmoxRelease::managesSdnAccess).orElse(true);
    }

    boolean mayRead(ObjectKey key) throws IOException {
        String name = key.name();
        return switch (key.kind()) {
            case REPLICATION -> user.auditsAllGuests();
            case NODE_FIREWALL -> user.auditsNode(name);
            case NODE,
                    DATACENTER,
                    CLUSTER_FIREWALL,
                    JOB,
                    HA_RESOURCE,
                    HA_GROUP,
                    HA_RULE,
                    METRIC_SERVER,
                    MULTIPATH ->
                    user.auditsDatacenter();
            case USER -> mayReadUser(name);
            case TOKEN -> mayReadUser(name.substring(0, Math.max(0, name.lastIndexOf('!'))));
            case WEB_TOKEN, INVITATION -> user.auditsDatacenter() && user.readsLog();
            case GROUP ->
                    user.hasAny(GROUPS, SYS_AUDIT, GROUP_ALLOCATE)
                            || user.hasAny(
                                    GROUPS + '/' + name, SYS_AUDIT, GROUP_ALLOCATE, USER_MODIFY);
            case ROLE -> true; // every user may read roles
            case PERMISSION ->
                    user.hasAny("/access", SYS_AUDIT) || mayGrantOn(name.split(" ", 2)[0]);
            case POOL -> user.hasAny("/pool/" + name, "Pool.Audit");
            case STORAGE ->
                    user.hasAny(
                            "/storage/" + name,
                            "Datastore.Audit",
                            "Datastore.AllocateSpace",
                            "Datastore.Allocate");
            case REALM -> user.hasAny("/access/realm", SYS_AUDIT, "Realm.Allocate");
            case ZONE -> mayReadSdn(ZONES + '/' + name);
            case VNET, VNET_FIREWALL -> mayReadVnet(Optional.of(name));
            case SUBNET -> mayReadVnet(parentOf(key));
            case SDN_CONTROLLER -> mayReadSdn("/sdn/controllers/" + name);
            case IPAM -> mayReadSdn("/sdn/ipams/" + name);
            case SDN_DNS -> mayReadSdn("/sdn/dns/" + name);
            case NOTIFICATION ->
                    user.hasAny("/mapping/notifications", MAPPING_AUDIT, MAPPING_MODIFY);
            case PCI_MAPPING -> mayReadMapping("pci/" + name);
            case USB_MAPPING -> mayReadMapping("usb/" + name);
            case DIRECTORY_MAPPING -> mayReadMapping("dir/" + name);
            case CPU_MODEL -> mayReadMapping("cpu/" + name);
            default -> false;
        };
    }

    /** Whether the privileges on the guest that has an id now let the user read an object of it. */
    boolean mayReadThroughGuest(ObjectKey key) {
        return switch (key.kind()) {
            case REPLICATION -> key.guest().stream().anyMatch(user::auditsGuest);
            case PERMISSION -> key.guest().stream().anyMatch(user::grantsOnGuest);
            default -> false;
        };
    }

    private boolean mayReadMapping(String path) {
        return user.hasAny("/mapping/" + path, MAPPING_AUDIT, "Mapping.Use", MAPPING_MODIFY);
    }

    private boolean mayReadUser(String name) {
        return user.users().contains(name) || user.hasAny(GROUPS, SYS_AUDIT, USER_MODIFY);
    }

    /** Never for a guest: the permission may be that of an earlier guest with the same id. */
    private boolean mayGrantOn(String path) {
        return !path.startsWith("/vms/")
                && UndoNeed.toGrantOn(path).privileges().stream()
                        .filter(privilege -> managesSdnAccess || !privilege.startsWith("SDN."))
                        .anyMatch(privilege -> user.hasAny(path, privilege));
    }

    /** A removed vnet or subnet has no path, and needs the privilege in all zones. */
    private boolean mayReadVnet(Optional<String> vnet) throws IOException {
        Optional<String> zone =
                vnet.isEmpty() ? vnet : parentOf(new ObjectKey(ObjectKind.VNET, vnet.get()));
        return zone.isPresent()
                ? mayReadSdn(ZONES + '/' + zone.get() + '/' + vnet.orElseThrow())
                : user.readsSdnThroughout(ZONES);
    }

    boolean mayReadSdn(String path) {
        return user.hasAny(path, "SDN.Audit", "SDN.Allocate");
    }

    private Optional<String> parentOf(ObjectKey key) throws IOException {
        if (parents == null) {
            parents = new HashMap<>();
            readParents("sdn/vnets.cfg", "zone");
            readParents("sdn/subnets.cfg", "vnet");
        }
        return Optional.ofNullable(parents.get(key));
    }

    private void readParents(String file, String setting) throws IOException {
        for (Blame present : view.blame(new Subject.OfPath(file))) {
            if (present.setting().equals(setting)) {
                parents.put(present.key(), present.value());
            }
        }
    }
}
