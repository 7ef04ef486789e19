package org.jpmxcfs.fuse.history.undo.reversal;

import static java.util.stream.Collectors.joining;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.undo.reversal.RequestPlanner.Step;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;

/** Checks and takes back what the steps of the {@link RequestPlanner} do to a file. */
final class ClusterUpdate implements ApiUpdate {
    /** The files that define what the objects of a kind may name. */
    private static final Map<ObjectKind, Set<String>> PREREQUISITES =
            Map.of(
                    ObjectKind.JOB, Set.of(UserFile.PATH),
                    ObjectKind.HA_RESOURCE, Set.of("ha/groups.cfg"),
                    ObjectKind.HA_RULE, Set.of("ha/resources.cfg"),
                    ObjectKind.SUBNET, Set.of("sdn/ipams.cfg", "sdn/zones.cfg", "sdn/vnets.cfg"));

    private final String path;
    private final ObjectFile present;
    private final ObjectFile wanted;
    private final List<Step> steps;
    private final List<ObjectChange> changes;

    private ClusterUpdate(String path, Optional<byte[]> from, Optional<byte[]> to)
            throws NoRequestException {
        this.path = path;
        present = RequestPlanner.readWhole(path, from, Optional.empty());
        wanted = RequestPlanner.readWhole(path, to, Optional.empty());
        steps = RequestPlanner.forShell(present, wanted);
        changes =
                ObjectChange.between(
                        RequestPlanner.asInApi(present), RequestPlanner.asInApi(wanted));
    }

    /** Empty if the file has to be written directly. */
    static Optional<ApiUpdate> of(String path, Optional<byte[]> present, Optional<byte[]> wanted) {
        try {
            ClusterUpdate update = new ClusterUpdate(path, present, wanted);
            return update.steps.isEmpty() ? Optional.empty() : Optional.of(update);
        } catch (NoRequestException noWay) {
            return Optional.empty();
        }
    }

    @Override
    public List<ProxmoxRequest> requests() {
        return steps.stream().map(step -> step.call().request()).toList();
    }

    @Override
    public Optional<String> digest() {
        return steps.getFirst().digest();
    }

    @Override
    public Set<String> prerequisites() {
        boolean addsItems =
                changes.stream()
                        .flatMap(change -> change.settings().stream())
                        .anyMatch(setting -> !setting.added().isEmpty());
        return addsItems
                ? PREREQUISITES.getOrDefault(changes.getFirst().key().kind(), Set.of())
                : Set.of();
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
                : List.of(
                        "%s: when saving the file, Proxmox also changed %s"
                                .formatted(path, others));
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
        boolean isAsBefore = RequestPlanner.isPlain(result) && present.changesTo(result).isEmpty();
        return isAsBefore ? present.content() : result.content();
    }

    /** The API also registers a subnet with the IPAM. */
    @Override
    public boolean changesOnlyFile() {
        return changes.getFirst().key().kind() != ObjectKind.SUBNET;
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
                                .anyMatch(it ->
                                        it.before().isPresent()
                                                || planned.get().setting(it.name()).isPresent()));
    }

    private static String nameOf(ObjectChange change) {
        String settings =
                change.settings().stream().map(SettingChange::name).collect(joining(", "));
        return Printable.line(
                change.effect() == Effect.CHANGED
                        ? settings + " of " + change.key()
                        : change.key().toString());
    }

    /** An edit of a job's guests deletes {@code all 0}, which means the same as no such line. */
    private static Map<ObjectKey, ConfigObject> comparable(ObjectFile file) {
        Map<ObjectKey, ConfigObject> objects = RequestPlanner.asInApi(file);
        objects.replaceAll((key, object) -> {
            Map<String, String> settings = new LinkedHashMap<>(object.settings());
            settings.remove("all", "0");
            return new ConfigObject(key, settings);
        });
        return objects;
    }
}
