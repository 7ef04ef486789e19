package org.jpmxcfs.fuse.history.undo.reversal;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method;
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
import org.jpmxcfs.log.model.Names;

/**
 * The requests that change a file of the cluster, such as {@code jobs.cfg}. A file goes through the
 * API as a whole or not at all, so that one write keeps related objects consistent.
 */
final class ClusterUpdate implements ApiUpdate {
    /** Each request takes a second or more. */
    static final int REQUESTS_MAX = 20;

    private final String path;
    private final ObjectFile present;
    private final ObjectFile wanted;
    private final List<ObjectChange> changes;
    private final List<ProxmoxRequest> requests = new ArrayList<>();

    private ClusterUpdate(String path, ObjectFile present, ObjectFile wanted) {
        this.path = path;
        this.present = present;
        this.wanted = wanted;
        changes = ObjectChange.between(asInApi(present), asInApi(wanted));
    }

    /** Empty if a change has no request, or if Proxmox's save would drop lines of the file. */
    static Optional<ApiUpdate> of(String path, Optional<byte[]> present, Optional<byte[]> wanted) {
        Optional<ObjectFile> from = readWhole(path, present, Optional.empty());
        Optional<ObjectFile> to = readWhole(path, wanted, Optional.empty());
        if (from.isEmpty() || to.isEmpty()) {
            return Optional.empty();
        }
        ClusterUpdate update = new ClusterUpdate(path, from.get(), to.get());
        return update.planRequests() ? Optional.of(update) : Optional.empty();
    }

    /** Empty if Proxmox's save would drop lines of the file. */
    static Optional<ObjectFile> readWhole(
            String path, Optional<byte[]> content, Optional<byte[]> clusterFirewall) {
        return ObjectFile.read(path, content)
                .filter(ClusterUpdate::isPlain)
                .filter(
                        file ->
                                content.stream()
                                        .allMatch(
                                                it ->
                                                        ConfigCheck.isReadWhole(
                                                                path, it, clusterFirewall)));
    }

    private static boolean isPlain(ObjectFile file) {
        return file.otherLines().isEmpty()
                && file.objects().values().stream().allMatch(ClusterUpdate::isKnown);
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

    /** Returns whether the requests do all changes. */
    private boolean planRequests() {
        // Removals come first, because a guest may move to another pool or rule.
        List<ObjectChange> ordered = new ArrayList<>(changes);
        ordered.sort(Comparator.comparing(ClusterUpdate::addsItems));
        for (ObjectChange change : ordered) {
            Optional<List<ProxmoxRequest>> own = requestsFor(change);
            if (own.isEmpty() || requests.size() + own.get().size() > REQUESTS_MAX) {
                return false;
            }
            requests.addAll(own.get());
        }
        requests.sort(Comparator.comparing(request -> !AccessRequests.leavesPool(request)));
        return !requests.isEmpty();
    }

    private static boolean addsItems(ObjectChange change) {
        return change.settings().stream().anyMatch(setting -> !setting.added().isEmpty());
    }

    private Optional<List<ProxmoxRequest>> requestsFor(ObjectChange change) {
        ObjectKey key = change.key();
        ConfigObject object = wanted.find(key).or(() -> present.find(key)).orElseThrow();
        if (change.effect() == Effect.ADDED
                && (key.kind() == ObjectKind.JOB || key.kind() == ObjectKind.POOL)
                && !key.name().matches("(.*/)?[A-Za-z][^/:]*")) {
            // Proxmox generates or keeps such ids, but does not accept them.
            return Optional.empty();
        }
        return switch (key.kind()) {
            case PERMISSION -> Optional.of(AccessRequests.ofPermission(change));
            case POOL -> AccessRequests.ofPool(change);
            default -> route().flatMap(it -> it.requestFor(change, object)).map(List::of);
        };
    }

    private Optional<SectionRoute> route() {
        return Optional.ofNullable(SectionRoute.TABLE.get(changes.get(0).key().kind()));
    }

    @Override
    public List<ProxmoxRequest> requests() {
        return List.copyOf(requests);
    }

    @Override
    public Optional<String> digest() {
        return route().filter(it -> it.checksDigest() && requests.get(0).method() == Method.SET)
                .flatMap(it -> present.content())
                .map(ProxmoxApi::digest);
    }

    @Override
    public Set<String> prerequisites() {
        return route().filter(it -> changes.stream().anyMatch(ClusterUpdate::addsItems))
                .map(SectionRoute::prerequisites)
                .orElse(Set.of());
    }

    /** The API leaves an empty file behind its last object. */
    @Override
    public Optional<byte[]> completed(Optional<byte[]> left) {
        boolean isEmpty = left.filter(bytes -> Names.ofBytes(bytes).isBlank()).isPresent();
        return isEmpty && wanted.content().isEmpty() ? Optional.empty() : left;
    }

    @Override
    public List<String> missedIn(Optional<byte[]> read) {
        return differences(read)
                .map(all -> all.stream().filter(this::isMissed).map(ClusterUpdate::nameOf).toList())
                .orElse(List.of("the file"));
    }

    /** Proxmox adds defaults and drops what it finds invalid whenever it saves a file. */
    @Override
    public List<String> remarksOn(Optional<byte[]> read) {
        String others =
                differences(read).orElse(List.of()).stream()
                        .map(ClusterUpdate::nameOf)
                        .collect(joining("; "));
        return others.isEmpty()
                ? List.of()
                : List.of("%s: Proxmox's save also changed %s".formatted(path, others));
    }

    @Override
    public Optional<byte[]> takenBack(Optional<byte[]> left, Optional<byte[]> now) {
        Optional<ObjectFile> read = ObjectFile.read(path, now);
        if (read.isEmpty()) {
            return now;
        }
        // A request may add defaults to its object, or delete settings that exclude each other.
        ObjectFile saved = ObjectFile.read(path, left).orElse(wanted);
        ObjectFile sent = present;
        for (ObjectChange change : changes) {
            Optional<ConfigObject> object = saved.find(change.key());
            sent = object.isPresent() ? sent.with(object.get()) : sent.without(change.key());
        }
        ObjectFile result = SettingMerge.of(sent, present, read.get()).withTheirs();
        boolean isAsBefore = isPlain(result) && present.changesTo(result).isEmpty();
        return isAsBefore ? present.content() : result.content();
    }

    /** The API also registers a subnet with the IPAM. */
    @Override
    public boolean changesOnlyFile() {
        return changes.get(0).key().kind() != ObjectKind.SUBNET;
    }

    /**
     * Only the status 400 judges values; under a lock, Proxmox puts its own words before it. The
     * check of parameters concerns the changed objects; any other may have found a conflict with a
     * later edit of the file.
     */
    @Override
    public boolean isBeyondApi(String rejection, Optional<byte[]> earlier) {
        Optional<ObjectFile> then = ObjectFile.read(path, earlier);
        if (then.isEmpty() || !changesOnlyFile() || !rejection.contains(": 400 ")) {
            return false;
        }
        List<ObjectKey> merged =
                then.get().changesTo(wanted).stream().map(ObjectChange::key).toList();
        return rejection.contains("400 Parameter verification failed")
                ? changes.stream().map(ObjectChange::key).noneMatch(merged::contains)
                : merged.isEmpty();
    }

    private Optional<List<ObjectChange>> differences(Optional<byte[]> read) {
        return ObjectFile.read(path, read)
                .map(file -> ObjectChange.between(comparable(wanted), comparable(file)));
    }

    /** Whether a planned object differs in more than a default that Proxmox has added. */
    private boolean isMissed(ObjectChange difference) {
        Optional<ObjectChange> planned =
                changes.stream().filter(it -> it.key().equals(difference.key())).findFirst();
        return planned.isPresent()
                && (difference.effect() != Effect.CHANGED
                        || difference.settings().stream()
                                .anyMatch(
                                        it ->
                                                it.before().isPresent()
                                                        || planned.get()
                                                                .setting(it.name())
                                                                .isPresent()));
    }

    private static String nameOf(ObjectChange change) {
        String settings =
                change.settings().stream().map(SettingChange::name).collect(joining(", "));
        return Printable.line(
                change.effect() == Effect.CHANGED
                        ? settings + " of " + change.key()
                        : change.key().toString());
    }

    /** The objects with their settings as the API takes them. */
    static Map<ObjectKey, ConfigObject> asInApi(ObjectFile file) {
        Map<ObjectKey, ConfigObject> objects = new LinkedHashMap<>(file.objects());
        objects.replaceAll(
                (key, object) -> {
                    Map<String, String> settings = new LinkedHashMap<>(object.settings());
                    if (key.kind() == ObjectKind.JOB) {
                        settings.computeIfPresent("comment", (name, text) -> decoded(text));
                    } else if (key.kind() == ObjectKind.HA_RULE) {
                        // This route decodes the comment itself, and ignores disable=0.
                        settings.computeIfPresent(
                                "comment", (name, text) -> Escapes.encode(decoded(text)));
                        settings.remove("disable", "0");
                    }
                    return new ConfigObject(key, settings);
                });
        return objects;
    }

    private static String decoded(String text) {
        return Escapes.decode(Names.ofText(text));
    }

    /** An edit of a job's guests deletes {@code all 0}, which means the same as no such line. */
    private static Map<ObjectKey, ConfigObject> comparable(ObjectFile file) {
        Map<ObjectKey, ConfigObject> objects = asInApi(file);
        objects.replaceAll(
                (key, object) -> {
                    Map<String, String> settings = new LinkedHashMap<>(object.settings());
                    settings.remove("all", "0");
                    return new ConfigObject(key, settings);
                });
        return objects;
    }
}
