package org.jpmxcfs.fuse.tab;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A user of Proxmox who asks. Proxmox has checked the login and computed the privileges.
 *
 * @param name such as {@code alice@pve}, or {@code alice@pve!ci} for a token
 * @param privileges by path, with inheritance and pools applied. {@code PATH/*} has those that the
 *     paths below {@code PATH} inherit; without it, a path that is left out has none.
 * @param users the users whom this one may read: itself, and the members of groups that it audits
 */
public record TabUser(String name, Map<String, Set<String>> privileges, Set<String> users) {
    private static final String INHERITED = "/*";
    private static final String GUESTS = "/vms/";

    /** No guest has this id, so it has only the privileges that all guests inherit. */
    private static final String ANY_GUEST = GUESTS + 0;

    private static final String VM_AUDIT = "VM.Audit";
    private static final String SYS_AUDIT = "Sys.Audit";

    public TabUser {
        name = Objects.requireNonNullElse(name, "");
        privileges = Objects.requireNonNullElse(privileges, Map.of());
        users = Objects.requireNonNullElse(users, Set.of());
    }

    boolean isRoot() {
        return name.equals("root@pam");
    }

    /** Whether a user of the API is this one, or one of its tokens. */
    boolean owns(String apiUser) {
        return !apiUser.isEmpty() && (apiUser.equals(name) || apiUser.startsWith(name + '!'));
    }

    boolean auditsGuest(long id) {
        return has(GUESTS + id, VM_AUDIT);
    }

    boolean grantsOnGuest(long id) {
        return has(GUESTS + id, "Permissions.Modify") || has(GUESTS + id, "VM.Allocate");
    }

    /** Whether guests inherit the privilege, and none is an exception. */
    boolean auditsAllGuests() {
        return has(ANY_GUEST, VM_AUDIT) && hasBelow(GUESTS, VM_AUDIT);
    }

    boolean auditsNode(String node) {
        return has("/nodes/" + node, SYS_AUDIT);
    }

    boolean auditsDatacenter() {
        return has("/", SYS_AUDIT);
    }

    /** Whether the user may read all that a finding of {@code check} can name. */
    boolean auditsEverything() {
        return auditsAllGuests()
                && auditsDatacenter()
                && hasBelow("/nodes/", SYS_AUDIT)
                && hasThroughout("/access", SYS_AUDIT)
                && hasThroughout("/storage", "Datastore.Audit")
                && hasThroughout("/sdn", "SDN.Audit")
                && hasThroughout("/pool", "Pool.Audit")
                && auditsAllMappings();
    }

    boolean auditsAllMappings() {
        return hasThroughout("/mapping", "Mapping.Audit");
    }

    boolean readsSdnThroughout(String root) {
        return hasThroughout(root, "SDN.Audit") || hasThroughout(root, "SDN.Allocate");
    }

    /** Whether Proxmox's cluster log shows this user what others did. */
    boolean readsLog() {
        return has("/", "Sys.Syslog");
    }

    /** Whether the user has one of some privileges on a path, granted there or inherited. */
    boolean hasAny(String path, String... wanted) {
        String listed = path;
        for (int end = path.lastIndexOf('/');
                end >= 0 && !privileges.containsKey(listed);
                end = path.lastIndexOf('/', end - 1)) {
            listed = path.substring(0, end) + INHERITED;
        }
        return Stream.of(wanted).anyMatch(privileges.getOrDefault(listed, Set.of())::contains);
    }

    boolean hasThroughout(String root, String privilege) {
        return hasAny(root, privilege) && hasBelow(root + '/', privilege);
    }

    /** Whether none of the given paths with this prefix is an exception. */
    private boolean hasBelow(String prefix, String privilege) {
        return privileges.keySet().stream()
                .allMatch(path -> !path.startsWith(prefix) || has(path, privilege));
    }

    private boolean has(String path, String privilege) {
        return privileges.getOrDefault(path, Set.of()).contains(privilege);
    }
}
