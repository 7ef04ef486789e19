package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Takes out of a plan what it does to the parts of the guests and keys that stay. A guest keeps its
 * firewall, permissions, HA resource, replication, pool, backup jobs and storages, also if these
 * are new. A key keeps the setting of its storage.
 */
final class KeptObjects {
    /** In this order, since a job may name a pool, and needs its storage. */
    private static final List<String> FILES =
            Stream.concat(
                            Subject.OfGuest.SHARED_FILES.stream(),
                            Stream.of(ObjectKind.REPLICATION, ObjectKind.JOB, ObjectKind.STORAGE)
                                    .map(kind -> kind.sectionFile().orElseThrow()))
                    .toList();

    /** The setting with which an object lists its guests. */
    private static final Map<ObjectKind, String> MEMBERS =
            Map.of(ObjectKind.POOL, "vms", ObjectKind.JOB, "vmid");

    private static final String ENCRYPTION = "encryption-key";

    private final KeepPolicy policy;
    private final ActionPlanner plan;
    private final SharedFiles now;
    private final Set<String> staying = new HashSet<>(); // ids of guests
    private final Set<ObjectKey> needed = new HashSet<>(); // pools and storages

    KeptObjects(KeepPolicy policy, ActionPlanner plan) {
        this.policy = policy;
        this.plan = plan;
        this.now = plan.target().files();
    }

    void keep() throws IOException {
        List<Action> actions =
                plan.all().stream()
                        .filter(it -> it.refusal().isEmpty() && !policy.named().contains(it.path()))
                        .toList();
        findStaying(actions);
        for (String path : FILES) {
            for (Action action : actions) {
                if (action.path().equals(path)) {
                    keepObjects(action);
                }
            }
        }
        for (Action action : actions) {
            Matcher firewall = FirewallFile.OF_GUEST.matcher(action.path());
            if (firewall.matches() && staying.contains(firewall.group(1))) {
                plan.keep(
                        action, "it belongs to guest %s, which stays".formatted(firewall.group(1)));
            } else if (action.kind() == Kind.DELETE && plan.isDeleted(action.path())) {
                SecretOwners.ofFile(action.path())
                        .filter(needed::contains)
                        .ifPresent(owner ->
                                plan.keep(
                                        action, "it belongs to %s, which stays".formatted(owner)));
            }
        }
    }

    /** Asks only about the guests that matter, since a restore of one file may need no view. */
    private void findStaying(List<Action> actions) throws IOException {
        List<ObjectChange> changes =
                actions.stream()
                        .filter(it ->
                                FILES.contains(it.path())
                                        || FirewallFile.OF_GUEST.matcher(it.path()).matches())
                        .flatMap(it ->
                                ObjectFile.changes(it.path(), it.present(), it.wanted()).stream())
                        .toList();
        if (changes.isEmpty()) {
            return;
        }
        boolean mayConcernAll = changes.stream().anyMatch(it -> it.key().guest().isEmpty());
        Set<Long> owners =
                changes.stream()
                        .flatMap(it -> it.key().guest().stream().boxed())
                        .collect(Collectors.toSet());
        Set<String> leaving =
                plan.all().stream()
                        .filter(it -> it.refusal().isEmpty() && it.kind() != Kind.REPLACE)
                        .map(Action::presentPath)
                        .collect(Collectors.toSet());
        for (GuestPath guest : GuestIds.of(now).paths()) {
            String path = guest.toString();
            if ((mayConcernAll || owners.contains(guest.id()))
                    && !leaving.contains(path)
                    && (plan.isKept(path) || policy.newGuests().has(guest.id()))) {
                staying.add(Long.toString(guest.id()));
                now.readIfFile(path).stream()
                        .flatMap(content -> GuestDefinition.of(content).storages().stream())
                        .forEach(name -> needed.add(new ObjectKey(ObjectKind.STORAGE, name)));
            }
        }
        ObjectFile.read(UserFile.PATH, now.readIfFile(UserFile.PATH)).stream()
                .flatMap(file -> file.objects().values().stream())
                .filter(object -> !stayingIn(Optional.of(object)).isEmpty())
                .forEach(pool -> needed.add(pool.key()));
    }

    private void keepObjects(Action action) throws IOException {
        Optional<ObjectFile> present = ObjectFile.read(action.path(), action.present());
        Optional<ObjectFile> planned = ObjectFile.read(action.path(), action.wanted());
        if (present.isEmpty() || planned.isEmpty()) {
            return; // the preview shows what the whole file does to them
        }
        List<ObjectChange> changes = present.get().changesTo(planned.get());
        Set<ObjectKey> owned =
                PastGuests.withoutOrphans(
                        changes,
                        key ->
                                key.guest().stream()
                                        .mapToObj(Long::toString)
                                        .anyMatch(staying::contains));
        ObjectFile result = planned.get().spelledLike(present.get());
        boolean isEdited = false;
        for (ObjectChange change : changes) {
            ObjectKey key = change.key();
            Optional<ConfigObject> wanted = result.find(key);
            Optional<ConfigObject> current = present.get().find(key);
            Optional<ConfigObject> kept = owned.contains(key) ? current : merged(current, wanted);
            if (!kept.equals(wanted)) {
                try {
                    result = kept.isPresent() ? result.with(kept.get()) : result.without(key);
                    isEdited = true;
                    plan.note(
                            Printable.line(
                                    key
                                            + " is left as it is where a guest or key that stays needs it"));
                } catch (IllegalArgumentException cannotHold) {
                    // The preview shows what the planned file does to it.
                }
            }
        }
        if (isEdited) {
            plan.drop(action);
            if (!present.get().changesTo(result).isEmpty()) {
                plan.addVersion(action.path(), result.content());
            }
        }
    }

    /** The planned version of an object, with what the guests and keys that stay need of it. */
    private Optional<ConfigObject> merged(
            Optional<ConfigObject> present, Optional<ConfigObject> planned) {
        if (planned.isEmpty()) {
            return present.filter(this::isNeeded).map(this::keptNew);
        }
        ConfigObject object = planned.get();
        ObjectKey key = object.key();
        if (key.kind() == ObjectKind.STORAGE && keepsKey(key)) {
            return Optional.of(
                    with(object, ENCRYPTION, present.flatMap(it -> it.setting(ENCRYPTION))));
        }
        // A job selects its guests in one way only.
        String list = MEMBERS.get(key.kind());
        if (list == null || (key.kind() == ObjectKind.JOB && object.setting(list).isEmpty())) {
            return planned;
        }
        List<String> members = new ArrayList<>(ValueForm.SET.itemsOf(object.setting(list)));
        members.removeAll(stayingIn(planned));
        members.addAll(stayingIn(present));
        return members.isEmpty() && key.kind() == ObjectKind.JOB
                ? present
                : Optional.of(withMembers(object, members));
    }

    /** A pool also needs the pools above it. */
    private boolean isNeeded(ConfigObject object) {
        ObjectKey key = object.key();
        return switch (key.kind()) {
            case STORAGE -> needed.contains(key);
            case POOL ->
                    needed.stream()
                            .filter(other -> other.kind() == ObjectKind.POOL)
                            .anyMatch(pool -> TreePaths.isWithin(pool.name(), key.name()));
            case JOB ->
                    !stayingIn(Optional.of(object)).isEmpty()
                            || referenceOf(object, ObjectKind.POOL)
                                    .filter(needed::contains)
                                    .isPresent();
            default -> false;
        };
    }

    /** A new object that stays. It lists no guests but those that stay. */
    private ConfigObject keptNew(ConfigObject object) {
        if (object.key().kind() == ObjectKind.JOB) {
            referenceOf(object, ObjectKind.STORAGE).ifPresent(needed::add);
        }
        return MEMBERS.containsKey(object.key().kind())
                ? withMembers(object, stayingIn(Optional.of(object)))
                : object;
    }

    private boolean keepsKey(ObjectKey storage) {
        return SecretOwners.pathsOf(storage).stream().anyMatch(plan::isKept);
    }

    /** A job names its pool and its storage by settings of those names. */
    private static Optional<ObjectKey> referenceOf(ConfigObject job, ObjectKind kind) {
        return job.setting(kind.label()).map(name -> new ObjectKey(kind, name));
    }

    /** The guests that a pool or job lists, and that stay. */
    private List<String> stayingIn(Optional<ConfigObject> object) {
        Optional<String> members =
                object.filter(it -> MEMBERS.containsKey(it.key().kind()))
                        .flatMap(it -> it.setting(MEMBERS.get(it.key().kind())));
        return ValueForm.SET.itemsOf(members).stream().filter(staying::contains).toList();
    }

    private static ConfigObject withMembers(ConfigObject object, List<String> members) {
        return with(
                object,
                MEMBERS.get(object.key().kind()),
                Optional.of(ValueForm.SET.join(members)).filter(value -> !value.isEmpty()));
    }

    private static ConfigObject with(ConfigObject object, String setting, Optional<String> value) {
        Map<String, String> settings = new LinkedHashMap<>(object.settings());
        value.ifPresentOrElse(it -> settings.put(setting, it), () -> settings.remove(setting));
        return new ConfigObject(object.key(), settings);
    }
}
