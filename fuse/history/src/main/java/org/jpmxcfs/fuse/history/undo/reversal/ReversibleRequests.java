package org.jpmxcfs.fuse.history.undo.reversal;

import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.CREATE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.DELETE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.SET;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.DependentObjects;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * The requests that change a file of the cluster, for a client that cannot write files. So it has
 * more routes than {@link ClusterUpdate}, and each request comes with those that set it back. Pure.
 */
public final class ReversibleRequests {
    /**
     * One request.
     *
     * @param editsRules whether it edits the rules of a firewall, which have only positions
     * @param rules the parameters of all rules that it then expects there
     */
    public record Call(
            ProxmoxRequest request, boolean editsRules, List<Map<String, String>> rules) {
        Call(ProxmoxRequest request) {
            this(request, false, List.of());
        }
    }

    /**
     * What one request changes.
     *
     * @param back sets it back; empty if no request can
     */
    public record Step(ObjectChange change, Call call, List<Call> back) {}

    /** The setting that the API has for a user, in place of the members of groups. */
    private static final String GROUPS = "groups";

    private static final String MEMBERS = "users";

    /** Each edit of a mapping requires this setting. */
    private static final String MAP = "map";

    /** A browser would resolve these parts of a route. */
    private static final Pattern DOTS = Pattern.compile("/\\.\\.?(/|$)");

    private static final Map<ObjectKind, SectionRoute> MORE_SECTIONS =
            Map.of(
                    ObjectKind.ZONE, edits("/cluster/sdn/zones/{id}"),
                    ObjectKind.VNET, edits("/cluster/sdn/vnets/{id}"),
                    ObjectKind.PCI_MAPPING, mappings("pci"),
                    ObjectKind.USB_MAPPING, mappings("usb"),
                    ObjectKind.DIRECTORY_MAPPING, mappings("dir"));

    private final Map<ObjectKey, ConfigObject> present;
    private final Map<ObjectKey, ConfigObject> wanted;

    private ReversibleRequests(ObjectFile present, ObjectFile wanted) {
        this.present = asInApi(present);
        this.wanted = asInApi(wanted);
    }

    private static SectionRoute edits(String route) {
        return new SectionRoute(
                route, Set.of(), Map.of(SET, Map.of()), any -> true, false, Set.of());
    }

    private static SectionRoute mappings(String type) {
        Map<Method, Map<String, String>> methods =
                Map.of(CREATE, Map.of("id", "{id}"), SET, Map.of(), DELETE, Map.of());
        return new SectionRoute(
                "/cluster/mapping/" + type + "/{id}",
                Set.of(),
                methods,
                any -> true,
                false,
                Set.of());
    }

    /**
     * The steps in the order to send them; empty if the API has no safe way.
     *
     * @param guestRoutes the route of the guest whose firewall has a key, if it exists
     */
    public static Optional<List<Step>> of(
            String path,
            Optional<byte[]> present,
            Optional<byte[]> wanted,
            Optional<byte[]> clusterFirewall,
            Function<ObjectKey, Optional<String>> guestRoutes) {
        Optional<ObjectFile> from = ClusterUpdate.readWhole(path, present, clusterFirewall);
        Optional<ObjectFile> to = ClusterUpdate.readWhole(path, wanted, clusterFirewall);
        if (from.isEmpty() || to.isEmpty()) {
            return Optional.empty();
        }
        List<ObjectChange> changes = from.get().changesTo(to.get());
        Optional<List<Step>> steps =
                changes.stream().anyMatch(change -> change.key().kind().isFirewall())
                        ? FirewallRequests.of(changes, guestRoutes)
                        : new ReversibleRequests(from.get(), to.get()).steps();
        return steps.filter(all -> all.size() <= ClusterUpdate.REQUESTS_MAX)
                .filter(
                        all ->
                                all.stream()
                                        .noneMatch(
                                                it ->
                                                        DOTS.matcher(it.call.request.route())
                                                                .find()));
    }

    private static Map<ObjectKey, ConfigObject> asInApi(ObjectFile file) {
        Map<String, List<String>> groups = new HashMap<>();
        for (ConfigObject group : file.objects().values()) {
            if (group.key().kind() == ObjectKind.GROUP) {
                for (String user : ValueForm.SET.itemsOf(group.setting(MEMBERS))) {
                    groups.computeIfAbsent(user, first -> new ArrayList<>())
                            .add(group.key().name());
                }
            }
        }
        Map<ObjectKey, ConfigObject> objects = ClusterUpdate.asInApi(file);
        objects.replaceAll(
                (key, object) -> {
                    Map<String, String> settings = new TreeMap<>(object.settings());
                    if (key.kind() == ObjectKind.GROUP) {
                        settings.remove(MEMBERS);
                    } else if (key.kind() == ObjectKind.USER && groups.containsKey(key.name())) {
                        settings.put(GROUPS, ValueForm.SET.join(groups.get(key.name())));
                    }
                    return new ConfigObject(key, settings);
                });
        return objects;
    }

    private Optional<List<Step>> steps() {
        List<ObjectChange> parts =
                ObjectChange.between(present, wanted).stream()
                        .filter(it -> !(it.key().isBuiltIn() && it.effect() == Effect.REMOVED))
                        .flatMap(ReversibleRequests::parts)
                        .sorted(Comparator.comparing(ReversibleRequests::phase))
                        .toList();
        List<Step> steps = new ArrayList<>();
        for (ObjectChange part : parts) {
            Optional<Call> call = call(part);
            if (call.isEmpty() || removesPermissions(part, wanted)) {
                return Optional.empty();
            }
            Optional<Call> back =
                    call(reversed(part)).filter(it -> !removesPermissions(reversed(part), present));
            steps.add(new Step(part, call.get(), back.stream().toList()));
        }
        return Optional.of(steps);
    }

    /** Divides a change into parts that take one request each. */
    private static Stream<ObjectChange> parts(ObjectChange change) {
        ObjectKey key = change.key();
        if (key.kind() != ObjectKind.PERMISSION && key.kind() != ObjectKind.POOL) {
            return Stream.of(change);
        }
        Stream<ObjectChange> whole =
                Stream.of(new ObjectChange(key, change.effect(), List.of()))
                        .filter(it -> it.effect() != Effect.CHANGED);
        return Stream.concat(
                whole,
                change.settings().stream()
                        .flatMap(it -> it.form().isSet() ? byDirection(it) : Stream.of(it))
                        .map(it -> new ObjectChange(key, Effect.CHANGED, List.of(it))));
    }

    private static Stream<SettingChange> byDirection(SettingChange list) {
        Function<List<String>, Optional<String>> value =
                items -> Optional.of(list.form().join(items)).filter(text -> !text.isEmpty());
        return Stream.of(
                        new SettingChange(
                                list.name(),
                                list.form(),
                                value.apply(list.removed()),
                                Optional.empty()),
                        new SettingChange(
                                list.name(),
                                list.form(),
                                Optional.empty(),
                                value.apply(list.added())))
                .filter(it -> !it.before().equals(it.after()));
    }

    /** A guest is in one pool at most, and a revocation may end the right to send the rest. */
    private enum Phase {
        CREATE,
        LEAVE,
        EDIT,
        GRANT,
        REVOKE,
        REMOVE
    }

    private static Phase phase(ObjectChange part) {
        boolean onlyRemoves = part.settings().stream().allMatch(it -> it.added().isEmpty());
        if (part.effect() != Effect.CHANGED) {
            return part.effect() == Effect.ADDED ? Phase.CREATE : Phase.REMOVE;
        } else if (part.key().kind() == ObjectKind.PERMISSION) {
            return onlyRemoves ? Phase.REVOKE : Phase.GRANT;
        }
        return onlyRemoves ? Phase.LEAVE : Phase.EDIT;
    }

    /** With a pool, group or role, Proxmox removes the permissions that name it. */
    private static boolean removesPermissions(
            ObjectChange part, Map<ObjectKey, ConfigObject> kept) {
        ObjectKey key = part.key();
        String path = (key.kind() == ObjectKind.POOL ? "/pool/" : "/access/groups/") + key.name();
        return part.effect() == Effect.REMOVED
                && ObjectChange.between(Map.of(), kept).stream()
                        .filter(it -> it.key().kind() == ObjectKind.PERMISSION)
                        .anyMatch(
                                it ->
                                        DependentObjects.belongsTo(key, it)
                                                || it.key().name().startsWith(path + " ")
                                                || it.key().name().startsWith(path + "/")
                                                || it.setting(key.name()).isPresent());
    }

    static ObjectChange reversed(ObjectChange change) {
        return new ObjectChange(
                change.key(),
                switch (change.effect()) {
                    case ADDED -> Effect.REMOVED;
                    case REMOVED -> Effect.ADDED;
                    case CHANGED -> Effect.CHANGED;
                },
                change.settings().stream()
                        .map(it -> new SettingChange(it.name(), it.form(), it.after(), it.before()))
                        .toList());
    }

    private Optional<Call> call(ObjectChange part) {
        ObjectKey key = part.key();
        String name = key.name();
        Optional<ProxmoxRequest> request =
                switch (key.kind()) {
                    case PERMISSION -> AccessRequests.ofPermission(part).stream().findFirst();
                    case POOL -> Optional.of(ofPool(part));
                    case GROUP -> Optional.of(ofEntry("/access/groups", "groupid", part));
                    case ROLE -> Optional.of(ofEntry("/access/roles", "roleid", part));
                    case USER -> editOfUser(name, part);
                    case TOKEN -> editOfUser(name.replaceFirst("!([^!]*)$", "/token/$1"), part);
                    case DATACENTER -> Optional.of(ofOptions("/cluster/options", part));
                    case NODE -> Optional.of(ofOptions("/nodes/" + name + "/config", part));
                    default -> ofSection(part);
                };
        return request.map(Call::new);
    }

    /** Only edits: the creation and removal of a user or token involve secrets. */
    private static Optional<ProxmoxRequest> editOfUser(String route, ObjectChange part) {
        return part.effect() == Effect.CHANGED
                ? Optional.of(new ProxmoxRequest(SET, "/access/users/" + route, values(part)))
                : Optional.empty();
    }

    private Optional<ProxmoxRequest> ofSection(ObjectChange part) {
        ObjectKey key = part.key();
        ConfigObject object = wanted.getOrDefault(key, present.get(key));
        List<SettingChange> settings = new ArrayList<>(part.settings());
        if (part.setting(MAP).isEmpty() && object.setting(MAP).isPresent()) {
            settings.add(
                    new SettingChange(MAP, ValueForm.LINES, Optional.empty(), object.setting(MAP)));
        }
        return Optional.ofNullable(
                        SectionRoute.TABLE.getOrDefault(key.kind(), MORE_SECTIONS.get(key.kind())))
                .flatMap(
                        route ->
                                route.requestFor(
                                        new ObjectChange(key, part.effect(), settings), object));
    }

    private static ProxmoxRequest ofPool(ObjectChange part) {
        Map<String, String> id = Map.of("poolid", part.key().name());
        if (part.effect() == Effect.REMOVED) {
            return new ProxmoxRequest(DELETE, "/pools", id);
        }
        return AccessRequests.ofPool(part)
                .map(requests -> requests.get(0))
                .orElseGet(() -> new ProxmoxRequest(SET, "/pools", id).with("comment", ""));
    }

    private static ProxmoxRequest ofEntry(String route, String id, ObjectChange part) {
        String name = part.key().name();
        return switch (part.effect()) {
            case ADDED -> new ProxmoxRequest(CREATE, route, values(part)).with(id, name);
            case CHANGED -> new ProxmoxRequest(SET, route + "/" + name, values(part));
            case REMOVED -> new ProxmoxRequest(DELETE, route + "/" + name, Map.of());
        };
    }

    /** The routes of {@code user.cfg} remove a setting that gets an empty value. */
    private static Map<String, String> values(ObjectChange part) {
        Map<String, String> values = new TreeMap<>();
        for (SettingChange setting : part.settings()) {
            values.put(
                    setting.name().equals("privileges") ? "privs" : setting.name(),
                    setting.after().orElse(""));
        }
        return values;
    }

    static ProxmoxRequest ofOptions(String route, ObjectChange part) {
        Map<String, String> parameters = new TreeMap<>();
        for (SettingChange setting : part.settings()) {
            if (setting.after().isPresent()) {
                parameters.put(setting.name(), setting.after().get());
            } else {
                parameters.merge("delete", setting.name(), (names, next) -> names + "," + next);
            }
        }
        return new ProxmoxRequest(SET, route, parameters);
    }
}
