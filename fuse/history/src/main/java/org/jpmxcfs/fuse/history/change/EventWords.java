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
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/** Formats the events of one object, in the terms of Proxmox's interface. */
final class EventWords implements Event.Visitor<EventWords.Phrase> {
    /** Sections whose settings need no heading. */
    private static final Set<String> PLAIN_SECTIONS =
            Set.of("", "options", "rules", FirewallEvents.ALIASES, GuestLife.LOCATION);

    /** Items of text; a heading, such as the name of a snapshot, applies to all of them. */
    record Phrase(String heading, List<String> items) {
        static Phrase of(String text) {
            return new Phrase("", List.of(text));
        }
    }

    private final ChangedObject object;
    private final ChangeWords.Vocabulary vocabulary;

    private EventWords(ChangedObject object, ChangeWords.Vocabulary vocabulary) {
        this.object = object;
        this.vocabulary = vocabulary;
    }

    /** The text for an object. Bookkeeping is mentioned only if there is nothing else. */
    static String of(ChangedObject object, ChangeWords.Vocabulary vocabulary) {
        List<Event> events =
                object.events().stream()
                        .filter(event -> !(event instanceof Event.Bookkeeping))
                        .toList();
        EventWords words = new EventWords(object, vocabulary);
        return joined(
                (events.isEmpty() ? object.events() : events)
                        .stream().map(event -> event.accept(words)).toList(),
                SettingWords::some);
    }

    /** All settings of an object, without interpretation. */
    static String ofSettings(ChangedObject object) {
        boolean isRemoved =
                object.effect() == Effect.REMOVED || object.file().effect() == Effect.REMOVED;
        return new EventWords(object, isRemoved ? SettingWords::ofRemoved : ChangeWords.OF_FILES)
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
                    .computeIfAbsent(phrase.heading(), heading -> new ArrayList<>())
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

    @Override
    public Phrase edited(Event.Edited event) {
        return settings(event.section());
    }

    @Override
    public Phrase created(Event.Created event) {
        if (MarkRules.isUnrestrictedToken(object)) {
            return Phrase.of("created (all rights of its user)");
        }
        // All vnets have the type vnet.
        Optional<String> type =
                event.type().filter(name -> !name.equals(object.key().kind().label()));
        return Phrase.of("created" + type.map(name -> " (" + name + ")").orElse(""));
    }

    @Override
    public Phrase removed(Event.Removed event) {
        return Phrase.of("removed");
    }

    @Override
    public Phrase sectionCreated(Event.SectionCreated event) {
        return Phrase.of(event.section().key().section() + " created");
    }

    @Override
    public Phrase sectionRemoved(Event.SectionRemoved event) {
        return Phrase.of(event.section().key().section() + " removed");
    }

    @Override
    public Phrase renamed(Event.Renamed event) {
        return Phrase.of("%s %s renamed to %s".formatted(event.type(), event.from(), event.to()));
    }

    @Override
    public Phrase cleanedUp(Event.CleanedUp event) {
        ObjectChange dropped = event.dropped();
        List<String> names = dropped.settings().stream().map(SettingChange::name).toList();
        if (dropped.key().kind() == ObjectKind.ROLE) {
            return Phrase.of(
                    SettingWords.some(dropped.settings().get(0).removed(), " ")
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
    @Override
    public Phrase lookalike(Event.Lookalike event) {
        Event operation = event.operation();
        if (operation instanceof Event.Migrated move) {
            return Phrase.of("file moved " + move.from() + " -> " + move.to());
        } else if (operation instanceof Event.Destroyed) {
            return Phrase.of("file deleted");
        } else if (operation instanceof Event.SnapshotTaken snapshot) {
            return Phrase.of("section [" + snapshot.name() + "] added");
        } else if (operation instanceof Event.SnapshotDeleted snapshot) {
            return Phrase.of("section [" + snapshot.name() + "] removed");
        } else if (operation instanceof Event.RolledBack rollback) {
            return Phrase.of("parent set to " + rollback.snapshot().orElseThrow());
        } else if (operation instanceof Event.MadeTemplate) {
            return Phrase.of("template set to 1");
        } else if (operation instanceof Event.DiskResized disk) {
            return Phrase.of(
                    "%s size %s -> %s"
                            .formatted(
                                    disk.after().setting(),
                                    size(disk.before()),
                                    size(disk.after())));
        }
        return object.sections().isEmpty()
                ? FileEvents.eventOf(object.file()).accept(this)
                : Phrase.of(allSettings());
    }

    @Override
    public Phrase uidChanged(Event.UidChanged event) {
        return Phrase.of(
                setting(new SettingChange("uid", ValueForm.TEXT, event.before(), event.after())));
    }

    @Override
    public Phrase guestCreated(Event.GuestCreated event) {
        return Phrase.of("created" + on(event.node()));
    }

    @Override
    public Phrase cloned(Event.Cloned event) {
        return Phrase.of("cloned from " + event.source() + on(event.node()));
    }

    @Override
    public Phrase restored(Event.Restored event) {
        return Phrase.of(
                (event.isOverwritten() ? "restored in place" : "restored")
                        + " from a backup"
                        + on(event.node()));
    }

    @Override
    public Phrase destroyed(Event.Destroyed event) {
        return Phrase.of("destroyed");
    }

    @Override
    public Phrase destructionBegun(Event.DestructionBegun event) {
        return Phrase.of("being destroyed");
    }

    @Override
    public Phrase movedAside(Event.MovedAside event) {
        return Phrase.of("configuration moved to " + Names.toText(event.path()));
    }

    @Override
    public Phrase migrated(Event.Migrated event) {
        return Phrase.of("migrated " + event.from() + " -> " + event.to());
    }

    @Override
    public Phrase snapshotTaken(Event.SnapshotTaken event) {
        return Phrase.of("snapshot " + event.name() + " taken");
    }

    @Override
    public Phrase snapshotDeleted(Event.SnapshotDeleted event) {
        return Phrase.of("snapshot " + event.name() + " deleted");
    }

    @Override
    public Phrase rolledBack(Event.RolledBack event) {
        return Phrase.of("rolled back" + event.snapshot().map(" to snapshot "::concat).orElse(""));
    }

    @Override
    public Phrase madeTemplate(Event.MadeTemplate event) {
        return Phrase.of("converted to a template");
    }

    @Override
    public Phrase pendingSet(Event.PendingSet event) {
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

    @Override
    public Phrase pendingReverted(Event.PendingReverted event) {
        return Phrase.of("pending " + event.setting().name() + " reverted");
    }

    @Override
    public Phrase pendingApplied(Event.PendingApplied event) {
        return new Phrase(
                "pending change applied", event.settings().stream().map(this::setting).toList());
    }

    @Override
    public Phrase cloudInitRegenerated(Event.CloudInitRegenerated event) {
        return Phrase.of("cloud-init drive regenerated");
    }

    @Override
    public Phrase bookkeeping(Event.Bookkeeping event) {
        return settings(event.section());
    }

    @Override
    public Phrase diskAdded(Event.DiskAdded event) {
        return Phrase.of(
                event.disk().setting() + " added (" + ValueText.ROW.of(event.disk().value()) + ")");
    }

    @Override
    public Phrase diskAttached(Event.DiskAttached event) {
        return Phrase.of(event.disk().setting() + " attached");
    }

    @Override
    public Phrase diskDetached(Event.DiskDetached event) {
        return Phrase.of(event.disk().setting() + " detached");
    }

    @Override
    public Phrase diskResized(Event.DiskResized event) {
        return Phrase.of(
                "%s resized %s -> %s"
                        .formatted(
                                event.after().setting(),
                                size(event.before()),
                                size(event.after())));
    }

    @Override
    public Phrase diskMoved(Event.DiskMoved event) {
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

    @Override
    public Phrase diskReplaced(Event.DiskReplaced event) {
        return Phrase.of(
                "%s volume %s -> %s"
                        .formatted(
                                event.to().setting(), event.from().volume(), event.to().volume()));
    }

    @Override
    public Phrase diskReassigned(Event.DiskReassigned event) {
        return Phrase.of(
                object.key().equals(event.source())
                        ? "%s reassigned to %s".formatted(event.from().setting(), event.target())
                        : "%s reassigned from %s".formatted(event.to().setting(), event.source()));
    }

    @Override
    public Phrase diskDestroyed(Event.DiskDestroyed event) {
        return Phrase.of(
                "%s destroyed (%s)".formatted(event.disk().setting(), event.disk().volume()));
    }

    @Override
    public Phrase diskRemoved(Event.DiskRemoved event) {
        return Phrase.of(
                "%s removed (was %s)"
                        .formatted(event.disk().setting(), ValueText.ROW.of(event.disk().value())));
    }

    @Override
    public Phrase passwordChanged(Event.PasswordChanged event) {
        return Phrase.of("password " + verb(event.effect()));
    }

    @Override
    public Phrase secretChanged(Event.SecretChanged event) {
        boolean isOneOfMany = !event.noun().equals(FileEvents.SECRET);
        String verb =
                isOneOfMany && event.effect() == Effect.ADDED ? "added" : verb(event.effect());
        return Phrase.of(event.noun() + " " + verb + event.key().map(key -> ": " + key).orElse(""));
    }

    @Override
    public Phrase sdnApplied(Event.SdnApplied event) {
        return Phrase.of("applied");
    }

    @Override
    public Phrase nodeJoined(Event.NodeJoined event) {
        return Phrase.of("joined the cluster");
    }

    @Override
    public Phrase nodeLeft(Event.NodeLeft event) {
        return Phrase.of("left the cluster");
    }

    @Override
    public Phrase fileChanged(Event.FileChanged event) {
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

    @Override
    public Phrase fileMoved(Event.FileMoved event) {
        return Phrase.of("moved from " + Names.toText(event.from()));
    }

    @Override
    public Phrase unchanged(Event.Unchanged event) {
        return Phrase.of("saved, nothing changed");
    }
}
