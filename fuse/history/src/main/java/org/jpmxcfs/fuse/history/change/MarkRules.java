package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;

/**
 * Decides the marks of one change, for the History tab, syslog and alerts.
 *
 * <p>A mark follows the effect, not the edit: setting NoAccess is a removal, and lifting it a
 * grant. The rules read values, so the change must not be reduced to {@linkplain
 * Change#withHarmlessValues harmless ones}.
 */
public final class MarkRules {
    private static final String NO_ACCESS = "NoAccess";
    private static final String RULES = "rules";
    private static final Set<String> BLOCKING_ACTIONS = Set.of("DROP", "REJECT");

    /** Removing such an object has the same effect as disabling it. */
    private static final Set<ObjectKind> SAFEGUARDS =
            Set.of(ObjectKind.JOB, ObjectKind.REPLICATION, ObjectKind.NOTIFICATION);

    /** Removing such an object loses no data, and no rights beyond those that it lists. */
    private static final Set<ObjectKind> DEFINITIONS =
            Set.of(
                    ObjectKind.GROUP,
                    ObjectKind.POOL,
                    ObjectKind.ZONE,
                    ObjectKind.VNET,
                    ObjectKind.SUBNET,
                    ObjectKind.SDN_CONTROLLER,
                    ObjectKind.IPAM,
                    ObjectKind.SDN_DNS,
                    ObjectKind.FABRIC,
                    ObjectKind.PCI_MAPPING,
                    ObjectKind.USB_MAPPING,
                    ObjectKind.DIRECTORY_MAPPING,
                    ObjectKind.METRIC_SERVER,
                    ObjectKind.CPU_MODEL);

    private final Change change;
    private final Set<ObjectKey> created;
    private final Set<ObjectKey> removed;

    public MarkRules(Change change) {
        this.change = change;
        this.created = keysWith(change, Effect.ADDED);
        this.removed = keysWith(change, Effect.REMOVED);
    }

    private static Set<ObjectKey> keysWith(Change change, Effect effect) {
        return change.files().stream()
                .flatMap(file -> file.objects().stream())
                .filter(object -> object.effect() == effect && object.key().section().isEmpty())
                .map(ObjectChange::key)
                .collect(Collectors.toSet());
    }

    /** The marks of all objects of the change together. */
    public Set<ChangeMark> all() {
        Set<ChangeMark> marks = EnumSet.noneOf(ChangeMark.class);
        byObject().values().forEach(marks::addAll);
        return marks;
    }

    /** The marks of each object, including those that were created or removed with another. */
    public Map<ObjectKey, Set<ChangeMark>> byObject() {
        Map<ObjectKey, Set<ChangeMark>> marks = new HashMap<>();
        for (ChangedObject object : new ChangeEvents(change).flat()) {
            marks.computeIfAbsent(object.key(), _ -> EnumSet.noneOf(ChangeMark.class))
                    .addAll(of(object));
        }
        return marks;
    }

    /** The marks of one object of the change, in the order of their constants. */
    public Set<ChangeMark> of(ChangedObject object) {
        Set<ChangeMark> marks = EnumSet.noneOf(ChangeMark.class);
        if (object.isRoutine() || isFirstState(object)) {
            return marks;
        }
        marks.addAll(ofRights(object));
        if ((object.effect() == Effect.REMOVED && !DEFINITIONS.contains(object.key().kind()))
                || object.events().stream().anyMatch(MarkRules::isRemoval)) {
            marks.add(ChangeMark.REMOVAL);
        }
        if (weakensProtection(object) && !followsRemoval(object)) {
            marks.add(ChangeMark.PROTECTION);
        }
        if (changesSecret(object)) {
            marks.add(ChangeMark.SECRET);
        }
        return marks;
    }

    /**
     * What a node finds when its history begins was not granted at that time. A credential has a
     * file of its own, which is new also after a later gap.
     */
    private boolean isFirstState(ChangedObject object) {
        return change.head().takeover().isPresent()
                && object.file().pathBefore().isEmpty()
                && !object.key().kind().isCredential();
    }

    /** The NoAccess or the firewall of a destroyed guest goes with it, and exposes nothing. */
    private boolean followsRemoval(ChangedObject object) {
        return object.has(Event.CleanedUp.class)
                || removed.stream().anyMatch(owner -> isPartOf(owner, object));
    }

    private static boolean isPartOf(ObjectKey owner, ChangedObject object) {
        if (object.sections().isEmpty()) {
            return object.key().equals(owner); // a second factor has the key of its user
        }
        return object.sections().stream().allMatch(it -> DependentObjects.belongsTo(owner, it));
    }

    // --- rights ---------------------------------------------------------------------------------

    private List<ChangeMark> ofRights(ChangedObject object) {
        ObjectKind kind = object.key().kind();
        List<ChangeMark> marks = new ArrayList<>();
        for (SettingChange setting : settings(object).toList()) {
            if (kind == ObjectKind.PERMISSION) {
                ofRole(object, setting).ifPresent(marks::add);
            } else if ((kind == ObjectKind.GROUP || kind == ObjectKind.ROLE)
                    && setting.form().isSet()) {
                // Nobody has a new role yet, while a new group may take over old permissions.
                boolean isInUse = kind == ObjectKind.GROUP || object.effect() == Effect.CHANGED;
                if (isInUse && !setting.added().isEmpty()) {
                    marks.add(ChangeMark.GRANT);
                }
                if (!setting.removed().isEmpty()) {
                    marks.add(ChangeMark.REMOVAL);
                }
            } else if (object.effect() == Effect.CHANGED && letsInAgain(kind, setting)) {
                marks.add(ChangeMark.GRANT);
            }
        }
        if (isUnrestrictedToken(object) || issuesFullAccess(object)) {
            marks.add(ChangeMark.GRANT);
        }
        return marks;
    }

    /** Whether a credential is new or replaced, and is not known to be read-only. */
    private static boolean issuesFullAccess(ChangedObject object) {
        Optional<String> readOnly = Optional.of(Credentials.READ_ONLY);
        return object.key().kind().isCredential()
                && object.effect() != Effect.REMOVED
                && settings(object).noneMatch(it -> it.after().equals(readOnly));
    }

    /** Whether a user is enabled, or the expiry of a user or token is lifted or no longer past. */
    private boolean letsInAgain(ObjectKind kind, SettingChange setting) {
        if (kind != ObjectKind.USER && kind != ObjectKind.TOKEN) {
            return false;
        }
        long before = numberIn(setting.before());
        long after = numberIn(setting.after());
        long now = change.head().timeMillis() / 1_000;
        return switch (setting.name()) {
            case "enable" -> before == 0 && after != 0;
            case "expire" -> before != 0 && (after == 0 || (before <= now && now < after));
            default -> false;
        };
    }

    private static long numberIn(Optional<String> value) {
        return value.filter(text -> text.matches("\\d{1,18}")).map(Long::parseLong).orElse(0L);
    }

    /** Whether it is a new token without privilege separation, which has all rights of its user. */
    static boolean isUnrestrictedToken(ChangedObject object) {
        return object.key().kind() == ObjectKind.TOKEN
                && object.effect() == Effect.ADDED
                && settings(object)
                        .noneMatch(it -> it.name().equals("privsep") && numberIn(it.after()) != 0);
    }

    private Optional<ChangeMark> ofRole(ChangedObject permission, SettingChange role) {
        int growth = reach(role.after()) - reach(role.before());
        if (growth == 0) {
            return Optional.empty();
        }
        boolean isGain =
                role.name().equals(NO_ACCESS)
                        ? growth < 0 && !followsRemoval(permission)
                        : growth > 0;
        return Optional.of(isGain ? ChangeMark.GRANT : ChangeMark.REMOVAL);
    }

    /** Where a role applies: 0 nowhere, 1 on its path, 2 also below it. */
    private static int reach(Optional<String> terms) {
        return terms.map(it -> it.startsWith(ConfigObject.PROPAGATED) ? 2 : 1).orElse(0);
    }

    private static boolean isRemoval(Event event) {
        return switch (event) {
            case Event.DiskDestroyed _, Event.SnapshotDeleted _, Event.NodeLeft _ -> true;
            case Event.FileChanged(Effect effect) -> effect == Effect.REMOVED;
            // The effect on the whole object decides on these.
            case Event.Removed _, Event.Destroyed _, Event.MovedAside _ -> false;
            case Event.Edited _,
                    Event.Created _,
                    Event.SectionCreated _,
                    Event.SectionRemoved _,
                    Event.Renamed _,
                    Event.CleanedUp _,
                    Event.Lookalike _,
                    Event.UidChanged _,
                    Event.GuestCreated _,
                    Event.Cloned _,
                    Event.Restored _,
                    Event.DestructionBegun _,
                    Event.Migrated _,
                    Event.SnapshotTaken _,
                    Event.RolledBack _,
                    Event.MadeTemplate _,
                    Event.PendingSet _,
                    Event.PendingReverted _,
                    Event.PendingApplied _,
                    Event.CloudInitRegenerated _,
                    Event.Bookkeeping _,
                    Event.DiskAdded _,
                    Event.DiskAttached _,
                    Event.DiskDetached _,
                    Event.DiskResized _,
                    Event.DiskMoved _,
                    Event.DiskReplaced _,
                    Event.DiskReassigned _,
                    Event.DiskRemoved _,
                    Event.PasswordChanged _,
                    Event.PasswordRehashed _,
                    Event.HaRequested _,
                    Event.SecretChanged _,
                    Event.SdnApplied _,
                    Event.NodeJoined _,
                    Event.FileMoved _,
                    Event.Unchanged _ ->
                    false;
        };
    }

    // --- protection -----------------------------------------------------------------------------

    private static boolean weakensProtection(ChangedObject object) {
        return switch (object.effect()) {
            case ADDED -> object.key().kind() == ObjectKind.REALM && !object.key().isBuiltIn();
            case REMOVED -> SAFEGUARDS.contains(object.key().kind());
            case CHANGED ->
                    object.sections().stream().anyMatch(MarkRules::hasWeakenedSetting)
                            || object.sections().stream().anyMatch(BackupRules::weakens)
                            || losesBlockingRule(object)
                            || object.events().stream().anyMatch(MarkRules::removesSecondFactor);
        };
    }

    /**
     * Snapshots and pending changes are not in effect, and an alias may be named like an option.
     */
    private static boolean hasWeakenedSetting(ObjectChange section) {
        ObjectKey key = section.key();
        return (key.section().isEmpty() || key.section().equals(FirewallLine.OPTIONS))
                && section.settings().stream().anyMatch(it -> isWeakened(key.kind(), it));
    }

    private static boolean isWeakened(ObjectKind kind, SettingChange setting) {
        SettingRow row = KnownSettings.of(kind, setting.name());
        Optional<String> before = setting.before();
        Optional<String> after = setting.after();
        if (kind == ObjectKind.REALM && row.is(SettingRow.Trait.PLACE)) {
            return after.isPresent() && !setting.name().equals("port"); // another server decides
        }
        if (row.protectiveOption().isPresent()) {
            if (before.isEmpty() || after.isEmpty()) {
                return false; // the whole device was added or removed
            }
            String option = row.protectiveOption().get();
            before = before.map(value -> PropertyString.options(value).get(option));
            after = after.map(value -> PropertyString.options(value).get(option));
        }
        return !row.isWeak(before) && row.isWeak(after);
    }

    /** A rule that moves to another section, as in the rename of a group, still blocks. */
    private static boolean losesBlockingRule(ChangedObject object) {
        return object.key().kind().isFirewall()
                && !blockingRules(object, SettingChange::added)
                        .containsAll(blockingRules(object, SettingChange::removed));
    }

    /** The enabled rules that drop or reject, without the parts that do not affect packets. */
    private static List<Map<String, String>> blockingRules(
            ChangedObject firewall, Function<SettingChange, List<String>> lines) {
        List<Map<String, String>> rules = new ArrayList<>();
        for (SettingChange setting :
                settings(firewall).filter(it -> it.name().equals(RULES)).toList()) {
            for (String line : lines.apply(setting)) {
                Map<String, String> rule = new HashMap<>(FirewallLine.of(line).ruleParameters());
                rule.keySet().removeAll(Set.of("comment", "log"));
                if ("1".equals(rule.get("enable"))
                        && BLOCKING_ACTIONS.contains(rule.getOrDefault("action", ""))) {
                    rules.add(rule);
                }
            }
        }
        return rules;
    }

    private static boolean removesSecondFactor(Event event) {
        return event.equals(new Event.SecretChanged(EntryFile.SECOND_FACTOR, Effect.REMOVED));
    }

    // --- secrets --------------------------------------------------------------------------------

    /**
     * The password of a new storage is a part of its definition; that of a user lets somebody in.
     */
    private boolean changesSecret(ChangedObject object) {
        ObjectKey key = object.key();
        ObjectKind kind = key.kind();
        if (kind.isCredential() || object.file().isKeyOfAuthority()) {
            return true;
        }
        boolean isLogin = kind == ObjectKind.USER || kind == ObjectKind.TOKEN;
        if (!isLogin && (created.contains(key) || removed.contains(key))) {
            return false;
        }
        return object.has(Event.PasswordChanged.class)
                || object.has(Event.SecretChanged.class)
                || (object.effect() == Effect.CHANGED
                        && settings(object).anyMatch(it -> isSecret(kind, it)));
    }

    private static boolean isSecret(ObjectKind kind, SettingChange setting) {
        // A proxy may have no password, and an unknown option has a mask without being a secret.
        boolean hasMask =
                Stream.concat(setting.before().stream(), setting.after().stream())
                        .anyMatch(value -> value.contains(SecretSettings.MASK));
        return (hasMask && KnownSettings.of(kind, setting.name()).hasSecret())
                || (kind.isGuest() && setting.name().equals("sshkeys"));
    }

    /** A snapshot only repeats the settings of its guest. */
    private static Stream<SettingChange> settings(ChangedObject object) {
        return object.sections().stream()
                .filter(section -> !section.key().isSnapshot())
                .flatMap(section -> section.settings().stream());
    }
}
