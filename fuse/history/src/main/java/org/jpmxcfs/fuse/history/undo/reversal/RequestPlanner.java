package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.DependentObjects;
import org.jpmxcfs.fuse.history.undo.reversal.ApiRoute.Client;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/**
 * Plans the requests that change any file but a guest's, for the shell, the web UI and the tab. A
 * file goes through the API as a whole or not at all, so that related objects stay consistent.
 * Pure.
 */
public final class RequestPlanner {
    /** Each request takes a second or more. */
    static final int REQUESTS_MAX = 20;

    /**
     * One request.
     *
     * @param editsRules whether it edits the rules of a firewall, which have only positions
     * @param rules the parameters of all rules that it then expects there
     */
    public record Call(
            ProxmoxRequest request, boolean editsRules, List<Map<String, String>> rules) {
        public Call(ProxmoxRequest request) {
            this(request, false, List.of());
        }
    }

    /**
     * What one request changes.
     *
     * @param digest of the file, if the route checks it; after the first step it is unknown
     * @param back sets it back; empty if no request can
     */
    public record Step(ObjectChange change, Call call, Optional<String> digest, List<Call> back) {}

    /** The order of the steps. A revocation may end the right to send the rest. */
    private enum Phase {
        /** A guest is in one pool and one rule of a type at most, and subnets do not overlap. */
        RELEASE,
        CREATE,
        EDIT,
        GRANT,
        REVOKE,
        /** With a pool, group or role, Proxmox removes the permissions that name it. */
        REMOVE
    }

    /** An empty part of a route, or one that a browser would resolve. */
    private static final Pattern UNSAFE_ROUTE = Pattern.compile("/\\.{0,2}(/|$)");

    private final Client client;
    private final Map<ObjectKey, ConfigObject> present;
    private final Map<ObjectKey, ConfigObject> wanted;
    private final Optional<String> guestRoute;

    private RequestPlanner(
            Client client, ObjectFile present, ObjectFile wanted, Optional<String> guestRoute) {
        this.client = client;
        this.present = asInApi(present);
        this.wanted = asInApi(wanted);
        this.guestRoute = guestRoute;
    }

    /** The steps between two results of {@link #readWhole}, in the order to send them. */
    static List<Step> forShell(ObjectFile present, ObjectFile wanted) throws NoRequestException {
        return new RequestPlanner(Client.SHELL, present, wanted, Optional.empty())
                .steps(present.content());
    }

    /**
     * The steps in the order to send them.
     *
     * @param guestRoute for the firewall of a guest, the route of that guest if it still exists
     */
    public static List<Step> forTab(
            String path,
            Optional<byte[]> present,
            Optional<byte[]> wanted,
            Optional<byte[]> clusterFirewall,
            Optional<String> guestRoute)
            throws NoRequestException {
        ObjectFile from = readWhole(path, present, clusterFirewall);
        ObjectFile to = readWhole(path, wanted, clusterFirewall);
        return new RequestPlanner(Client.TAB, from, to, guestRoute).steps(present);
    }

    /** Reads a file, unless Proxmox's save would drop lines of it. */
    static ObjectFile readWhole(
            String path, Optional<byte[]> content, Optional<byte[]> clusterFirewall)
            throws NoRequestException {
        Optional<ObjectFile> file = ObjectFile.read(path, content);
        String fault;
        if (file.isEmpty()) {
            fault = "is not a configuration file that Proxmox's API can edit";
        } else if (content.isPresent()
                && !ConfigCheck.isReadWhole(path, content.get(), clusterFirewall)) {
            fault = "contains, now or after the undo, a line that Proxmox would ignore or misread";
        } else if (!isPlain(file.get())) {
            fault =
                    "contains, now or after the undo, a comment or an unknown setting, which Proxmox's API may drop";
        } else {
            return file.get();
        }
        throw new NoRequestException("%s %s".formatted(Printable.path(path), fault));
    }

    static boolean isPlain(ObjectFile file) {
        return file.otherLines().isEmpty()
                && file.objects().values().stream().allMatch(RequestPlanner::isKnown);
    }

    /**
     * The API may refuse what is unknown here, and the save of an older node drops it. Only a
     * subnet takes that risk, because nothing else registers it with the IPAM.
     */
    private static boolean isKnown(ConfigObject object) {
        ObjectKind kind = object.key().kind();
        return kind == ObjectKind.SUBNET
                || (!kind.isUnknown()
                        && object.settings().keySet().stream()
                                .allMatch(name -> KnownSettings.find(kind, name).isPresent()));
    }

    /** The objects with their settings as the API takes them. There, a user lists its groups. */
    static Map<ObjectKey, ConfigObject> asInApi(ObjectFile file) {
        Map<String, List<String>> groups = new HashMap<>();
        for (ConfigObject group : file.objects().values()) {
            if (group.key().kind() == ObjectKind.GROUP) {
                for (String user : ValueForm.SET.itemsOf(group.setting("users"))) {
                    groups.computeIfAbsent(user, _ -> new ArrayList<>()).add(group.key().name());
                }
            }
        }
        Map<ObjectKey, ConfigObject> objects = new LinkedHashMap<>(file.objects());
        objects.replaceAll((_, object) -> asInApi(object, groups));
        return objects;
    }

    private static ConfigObject asInApi(ConfigObject object, Map<String, List<String>> groups) {
        ObjectKey key = object.key();
        Map<String, String> settings = new LinkedHashMap<>(object.settings());
        if (key.kind() == ObjectKind.GROUP) {
            settings.remove("users");
        } else if (key.kind() == ObjectKind.USER && groups.containsKey(key.name())) {
            settings.put("groups", ValueForm.SET.join(groups.get(key.name())));
        } else if (key.kind() == ObjectKind.JOB) {
            settings.computeIfPresent("comment", (_, text) -> decoded(text));
        } else if (key.kind() == ObjectKind.HA_RULE) {
            // This route decodes the comment itself, and ignores disable=0.
            settings.computeIfPresent("comment", (_, text) -> Escapes.encode(decoded(text)));
            settings.remove("disable", "0");
        }
        return new ConfigObject(key, settings);
    }

    private static String decoded(String text) {
        return Escapes.decode(Names.ofText(text));
    }

    private List<Step> steps(Optional<byte[]> content) throws NoRequestException {
        List<ObjectChange> changes = new ArrayList<>(ObjectChange.between(present, wanted));
        if (client == Client.TAB) { // any save writes what is built in
            changes.removeIf(it -> it.key().isBuiltIn() && it.effect() == Effect.REMOVED);
        }
        if (changes.size() > 1 && changes.getFirst().key().kind().isFirewall()) {
            throw FirewallRequests.severalEdits();
        }
        List<ObjectChange> parts =
                changes.stream()
                        .flatMap(change -> parts(change).stream())
                        .sorted(Comparator.comparing(RequestPlanner::phase))
                        .toList();
        if (parts.size() > REQUESTS_MAX) {
            throw new NoRequestException(
                    "the undo needs more than %d API requests".formatted(REQUESTS_MAX));
        }
        List<Step> steps = new ArrayList<>();
        for (ObjectChange part : parts) {
            boolean hasDigest =
                    steps.isEmpty()
                            && part.effect() == Effect.CHANGED
                            && ApiRoute.of(part, client).checksDigest();
            Optional<String> digest = content.filter(_ -> hasDigest).map(ProxmoxApi::digest);
            steps.add(new Step(part, call(part, wanted), digest, back(part)));
        }
        return steps;
    }

    private List<Call> back(ObjectChange part) {
        List<Call> calls = new ArrayList<>();
        try {
            for (ObjectChange reverse : parts(part.reversed())) {
                calls.add(call(reverse, present));
            }
            return List.copyOf(calls);
        } catch (NoRequestException irreversible) {
            return List.of();
        }
    }

    /** Divides a change into parts that take one request each. */
    private static List<ObjectChange> parts(ObjectChange change) {
        ObjectKey key = change.key();
        if (key.kind().isFirewall()) {
            return FirewallRequests.parts(change);
        } else if (key.kind() != ObjectKind.PERMISSION && key.kind() != ObjectKind.POOL) {
            return List.of(change);
        }
        List<ObjectChange> parts = new ArrayList<>();
        if (change.effect() != Effect.CHANGED) {
            parts.add(new ObjectChange(key, change.effect(), List.of()));
        }
        change.settings().stream()
                .flatMap(it -> it.form().isSet() ? byDirection(it) : Stream.of(it))
                .forEach(it -> parts.add(new ObjectChange(key, Effect.CHANGED, List.of(it))));
        return List.copyOf(parts);
    }

    private static Stream<SettingChange> byDirection(SettingChange list) {
        Optional<String> none = Optional.empty();
        Optional<String> removed = Optional.of(list.form().join(list.removed()));
        Optional<String> added = Optional.of(list.form().join(list.added()));
        return Stream.of(list.with(removed, none), list.with(none, added))
                .filter(it -> !it.before().orElse("").equals(it.after().orElse("")));
    }

    private static Phase phase(ObjectChange part) {
        ObjectKind kind = part.key().kind();
        boolean onlyRemoves = part.settings().stream().allMatch(it -> it.added().isEmpty());
        if (part.effect() == Effect.ADDED) {
            return Phase.CREATE;
        } else if (part.effect() == Effect.REMOVED) {
            return kind.isSection() ? Phase.RELEASE : Phase.REMOVE;
        } else if (kind == ObjectKind.PERMISSION) {
            return onlyRemoves ? Phase.REVOKE : Phase.GRANT;
        }
        return onlyRemoves && !kind.isFirewall() ? Phase.RELEASE : Phase.EDIT;
    }

    /** The request for one part of the way to the objects {@code goal}. */
    private Call call(ObjectChange part, Map<ObjectKey, ConfigObject> goal)
            throws NoRequestException {
        ObjectKey key = part.key();
        ApiRoute route = ApiRoute.of(part, client);
        ConfigObject object = goal.getOrDefault(key, wanted.getOrDefault(key, present.get(key)));
        requireAccepted(part, object, goal);
        Call call =
                key.kind().isFirewall()
                        ? FirewallRequests.call(
                                ApiRoute.filled(route.route(), object), guestRoute, part)
                        : new Call(route.requestFor(part, object));
        if (UNSAFE_ROUTE.matcher(call.request().route()).find()
                || (key.name().contains("/") && route.route().contains("{"))) {
            throw new NoRequestException(
                    "the id of an object contains characters that are not safe in an API path");
        } else if (client == Client.SHELL && call.request().parameters().containsValue("")) {
            throw new NoRequestException("pvesh cannot send an empty value");
        }
        return call;
    }

    /** Refuses what Proxmox's files can hold, but its API rejects or does with side effects. */
    private static void requireAccepted(
            ObjectChange part, ConfigObject object, Map<ObjectKey, ConfigObject> goal)
            throws NoRequestException {
        ObjectKind kind = part.key().kind();
        if (kind == ObjectKind.JOB
                && !object.setting(ConfigObject.TYPE).orElse("").equals("vzdump")) {
            throw new NoRequestException(
                    "only backup jobs can be changed safely through Proxmox's API");
        } else if (part.effect() == Effect.ADDED
                && (kind == ObjectKind.JOB || kind == ObjectKind.POOL)
                && !part.key().name().matches("(.*/)?[A-Za-z][^/:]*")) {
            throw new NoRequestException(
                    "Proxmox's API cannot create a %s whose id does not begin with a letter"
                            .formatted(kind.label()));
        } else if (part.effect() == Effect.REMOVED
                && kind.isInUserFile()
                && isGranted(part.key(), goal)) {
            throw new NoRequestException(
                    "when removing a %s, Proxmox would also remove the permissions that refer to it"
                            .formatted(kind.label()));
        }
    }

    private static boolean isGranted(ObjectKey key, Map<ObjectKey, ConfigObject> objects) {
        String path = (key.kind() == ObjectKind.POOL ? "/pool/" : "/access/groups/") + key.name();
        return ObjectChange.between(Map.of(), objects).stream()
                .filter(it -> it.key().kind() == ObjectKind.PERMISSION)
                .anyMatch(it ->
                        DependentObjects.belongsTo(key, it)
                                || it.key().name().startsWith(path + " ")
                                || it.key().name().startsWith(path + "/")
                                || it.setting(key.name()).isPresent());
    }
}
