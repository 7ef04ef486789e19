package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/** Formats the events of one object, in the terms of Proxmox's interface. */
final class EventWords {
    /** Sections whose settings need no heading. */
    private static final Set<String> PLAIN_SECTIONS =
            Set.of("", "options", "rules", FirewallEvents.ALIASES, GuestLife.LOCATION);

    /** Items of text; a heading, such as the name of a snapshot, applies to all of them. */
    private record Phrase(String heading, List<String> items) {
        static Phrase of(String text) {
            return new Phrase("", List.of(text));
        }
    }

    private final ChangedObject object;
    private final ChangeWords.Vocabulary vocabulary;
    private final boolean isUndo;

    private EventWords(ChangedObject object, ChangeWords.Vocabulary vocabulary, boolean isUndo) {
        this.isUndo = isUndo;
        this.object = object;
        this.vocabulary = vocabulary;
    }

    /** The text for an object. Bookkeeping is mentioned only if there is nothing else. */
    static String of(ChangeHead head, ChangedObject object, ChangeWords.Vocabulary vocabulary) {
        List<Event> events =
                object.events().stream()
                        .filter(event -> !(event instanceof Event.Bookkeeping))
                        .toList();
        EventWords words = new EventWords(object, vocabulary, head.undo().isPresent());
        return joined(
                (events.isEmpty() ? object.events() : events).stream().map(words::phrase).toList(),
                SettingWords::some);
    }

    /** All settings of an object, without interpretation. */
    static String ofSettings(ChangedObject object) {
        boolean isRemoved =
                object.effect() == Effect.REMOVED || object.file().effect() == Effect.REMOVED;
        return new EventWords(
                        object, isRemoved ? SettingWords::ofRemoved : ChangeWords.OF_FILES, false)
                .allSettings();
    }

    private String allSettings() {
        return joined(
                object.sections().stream().map(this::settings).toList(),
                (items, separator) -> String.join(separator, items));
    }

    /** Phrases with a heading come last, each after a semicolon, so that each has a visible end. */
    private static String joined(
            List<Phrase> phrases, BiFunction<List<String>, String, String> join) {
        Map<String, List<String>> byHeading = new LinkedHashMap<>(Map.of("", new ArrayList<>()));
        for (Phrase phrase : phrases) {
            byHeading
                    .computeIfAbsent(phrase.heading(), _ -> new ArrayList<>())
                    .addAll(phrase.items());
        }
        List<String> parts = new ArrayList<>();
        byHeading.forEach((heading, items) -> {
            if (!items.isEmpty()) {
                parts.add((heading.isEmpty() ? "" : heading + ": ") + join.apply(items, ", "));
            }
        });
        return join.apply(parts, "; ");
    }

    private Phrase settings(ObjectChange change) {
        String section = change.key().section();
        String prefix = section.equals(FirewallEvents.ALIASES) ? "alias " : "";
        return new Phrase(
                PLAIN_SECTIONS.contains(section) ? "" : section,
                change.settings().stream()
                        .map(setting -> prefix + vocabulary.of(change.key(), setting))
                        .toList());
    }

    private String setting(SettingChange setting) {
        return vocabulary.of(object.key(), setting);
    }

    private static String on(Optional<String> node) {
        return node.map(" on "::concat).orElse("");
    }

    private static String verb(Effect effect) {
        return switch (effect) {
            case ADDED -> "set";
            case REMOVED -> "removed";
            case CHANGED -> "changed";
        };
    }

    private static String size(Disk disk) {
        return PropertyString.options(disk.value()).get("size");
    }

    private static String storage(Disk disk) {
        return disk.volume().split(":", 2)[0];
    }

    private Phrase phrase(Event event) {
        return switch (event) {
            case Event.Edited(ObjectChange section) -> settings(section);
            case Event.Created created -> created(created);
            case Event.Removed _ -> Phrase.of("removed");
            case Event.SectionCreated(ObjectChange section) ->
                    Phrase.of(section.key().section() + " created");
            case Event.SectionRemoved(ObjectChange section) ->
                    Phrase.of(section.key().section() + " removed");
            case Event.Renamed(String type, String from, String to) ->
                    Phrase.of("%s %s renamed to %s".formatted(type, from, to));
            case Event.CleanedUp cleanup -> cleanedUp(cleanup);
            case Event.Lookalike lookalike -> lookalike(lookalike);

            case Event.UidChanged(Optional<String> before, Optional<String> after) ->
                    Phrase.of(setting(new SettingChange("uid", ValueForm.TEXT, before, after)));
            case Event.GuestCreated(Optional<String> node) -> Phrase.of("created" + on(node));
            case Event.Cloned(String source, Optional<String> node) ->
                    Phrase.of("cloned from " + source + on(node));
            case Event.Restored(boolean isOverwritten, Optional<String> node) ->
                    Phrase.of(
                            (isOverwritten ? "restored in place" : "restored")
                                    + " from a backup"
                                    + on(node));
            case Event.Destroyed _ -> Phrase.of("destroyed");
            case Event.DestructionBegun _ -> Phrase.of("being destroyed");
            case Event.MovedAside(String path) ->
                    Phrase.of("configuration moved to " + Names.toText(path));
            case Event.Migrated(String from, String to) ->
                    Phrase.of("migrated " + from + " -> " + to);
            case Event.SnapshotTaken(String name) -> Phrase.of("snapshot " + name + " taken");
            case Event.SnapshotDeleted(String name) -> Phrase.of("snapshot " + name + " deleted");
            case Event.RolledBack(Optional<String> snapshot) ->
                    Phrase.of("rolled back" + snapshot.map(" to snapshot "::concat).orElse(""));
            case Event.MadeTemplate _ -> Phrase.of("converted to a template");
            case Event.PendingSet pending -> pendingSet(pending);
            case Event.PendingReverted(SettingChange setting) ->
                    Phrase.of("pending " + setting.name() + " reverted");
            case Event.PendingApplied(List<SettingChange> settings) ->
                    new Phrase(
                            "pending change applied",
                            settings.stream().map(this::setting).toList());
            case Event.CloudInitRegenerated _ -> Phrase.of("cloud-init drive regenerated");
            case Event.Bookkeeping(ObjectChange section) -> settings(section);

            case Event.DiskAdded(Disk disk) ->
                    Phrase.of(disk.setting() + " added (" + ValueText.ROW.of(disk.value()) + ")");
            case Event.DiskAttached(Disk disk) -> Phrase.of(disk.setting() + " attached");
            case Event.DiskDetached(Disk disk) -> Phrase.of(disk.setting() + " detached");
            case Event.DiskResized(Disk before, Disk after) ->
                    Phrase.of(
                            "%s resized %s -> %s"
                                    .formatted(after.setting(), size(before), size(after)));
            case Event.DiskMoved move -> diskMoved(move);
            case Event.DiskReplaced(Disk from, Disk to) ->
                    Phrase.of(
                            "%s volume %s -> %s"
                                    .formatted(to.setting(), from.volume(), to.volume()));
            case Event.DiskReassigned(ObjectKey source, Disk from, ObjectKey target, Disk to) ->
                    Phrase.of(
                            object.key().equals(source)
                                    ? "%s reassigned to %s".formatted(from.setting(), target)
                                    : "%s reassigned from %s".formatted(to.setting(), source));
            case Event.DiskDestroyed(Disk disk) ->
                    Phrase.of("%s destroyed (%s)".formatted(disk.setting(), disk.volume()));
            case Event.DiskRemoved(Disk disk) ->
                    Phrase.of(
                            "%s removed (was %s)"
                                    .formatted(disk.setting(), ValueText.ROW.of(disk.value())));

            case Event.PasswordChanged(Effect effect) -> Phrase.of("password " + verb(effect));
            case Event.PasswordRehashed _ ->
                    Phrase.of("password stored with a newer hash at login");
            case Event.SecretChanged secret -> secretChanged(secret);
            case Event.HaRequested(HaRequest request) ->
                    Phrase.of("HA request: " + request.action());
            case Event.SdnApplied _ -> Phrase.of("applied");
            case Event.NodeJoined _ -> Phrase.of("joined the cluster");
            case Event.NodeLeft _ -> Phrase.of("left the cluster");

            case Event.FileChanged file -> fileChanged(file);
            case Event.FileMoved(String from) -> Phrase.of("moved from " + Names.toText(from));
            case Event.Unchanged _ -> Phrase.of("saved, nothing changed");
        };
    }

    private Phrase created(Event.Created event) {
        if (MarkRules.isUnrestrictedToken(object)) {
            return Phrase.of("created (all rights of its user)");
        }
        // All vnets have the type vnet.
        Optional<String> type =
                event.type().filter(name -> !name.equals(object.key().kind().label()));
        return Phrase.of("created" + type.map(name -> " (" + name + ")").orElse(""));
    }

    private Phrase cleanedUp(Event.CleanedUp event) {
        ObjectChange dropped = event.dropped();
        List<String> names = dropped.settings().stream().map(SettingChange::name).toList();
        if (dropped.key().kind() == ObjectKind.ROLE) {
            return Phrase.of(
                    SettingWords.some(dropped.settings().getFirst().removed(), " ")
                            + " dropped by Proxmox (unknown privilege)");
        } else if (dropped.settings().stream().anyMatch(it -> it.after().isPresent())) {
            return Phrase.of(String.join(" converted to ", names) + " by Proxmox");
        }
        String what = dropped.effect() == Effect.REMOVED ? "" : String.join(" and ", names) + " ";
        String fate =
                event.cause()
                        .map(name -> " was removed in change " + name)
                        .orElse(" did not exist");
        String why =
                event.missing()
                        .map(key -> key + fate)
                        .orElse("retired in version " + Retired.SINCE_MAJOR);
        return Phrase.of("%sdropped by Proxmox (%s)".formatted(what, why));
    }

    /** Says only what happened to the file. */
    private Phrase lookalike(Event.Lookalike event) {
        return switch (event.operation()) {
            case Event.Migrated(String from, String to) ->
                    Phrase.of("file moved " + from + " -> " + to);
            case Event.Destroyed _ -> Phrase.of(isUndo ? "removed" : "file deleted");
            case Event.SnapshotTaken(String name) -> Phrase.of("section [" + name + "] added");
            case Event.SnapshotDeleted(String name) -> Phrase.of("section [" + name + "] removed");
            case Event.RolledBack(Optional<String> snapshot) ->
                    Phrase.of("parent set to " + snapshot.orElseThrow());
            case Event.MadeTemplate _ -> Phrase.of("template set to 1");
            case Event.DiskResized(Disk before, Disk after) ->
                    Phrase.of(
                            "%s size %s -> %s"
                                    .formatted(after.setting(), size(before), size(after)));
            // The plain description of an edit is true for any operation.
            default ->
                    object.sections().isEmpty()
                            ? phrase(FileEvents.eventOf(object.file()))
                            : Phrase.of(allSettings());
        };
    }

    private Phrase pendingSet(Event.PendingSet event) {
        SettingChange setting = event.setting();
        return Phrase.of(
                setting.name().equals(GuestEvents.PENDING_REMOVALS)
                        ? "removal of " + setting.after().orElseThrow() + " pending"
                        : setting(withValueInEffect(setting)) + " (pending)");
    }

    /** A new pending setting is compared with the value that it is to replace. */
    private SettingChange withValueInEffect(SettingChange pending) {
        Optional<String> inEffect =
                object.file().guest().map(guest -> guest.inEffect().get(pending.name()));
        return new SettingChange(
                pending.name(),
                pending.form(),
                pending.before().or(() -> inEffect),
                pending.after());
    }

    private Phrase diskMoved(Event.DiskMoved event) {
        // A conversion of the format may stay on its storage.
        Function<Disk, String> place =
                storage(event.from()).equals(storage(event.to()))
                        ? Disk::volume
                        : EventWords::storage;
        return Phrase.of(
                "%s moved %s -> %s (source %s)"
                        .formatted(
                                event.to().setting(),
                                place.apply(event.from()),
                                place.apply(event.to()),
                                event.isSourceKept() ? "kept" : "deleted"));
    }

    private Phrase secretChanged(Event.SecretChanged event) {
        boolean isOneOfMany = !event.noun().equals(FileEvents.SECRET);
        String verb =
                isOneOfMany && event.effect() == Effect.ADDED ? "added" : verb(event.effect());
        return Phrase.of(event.noun() + " " + verb + event.key().map(key -> ": " + key).orElse(""));
    }

    private Phrase fileChanged(Event.FileChanged event) {
        String verb =
                switch (event.effect()) {
                    case ADDED -> "created";
                    case REMOVED -> "deleted";
                    case CHANGED -> "changed";
                };
        if (object.file().isDirectory()) {
            return Phrase.of(verb + " (directory)");
        }
        return Phrase.of(object.file().isCertificate() ? "certificate " + verb : verb);
    }
}
