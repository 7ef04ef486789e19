package org.jpmxcfs.fuse.history.view;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.UndoNote;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Says what a change did, with a line for each object. All faces of the history use these words.
 */
public final class ChangeWords {
    /** A takeover that changed more objects is only counted. */
    private static final int OBJECTS_MAX = 20;

    /**
     * What happened to one object. Both texts are free of control characters.
     *
     * @param object such as {@code vm 103 db} or {@code file ceph.conf}
     * @param what such as {@code memory 4096 -> 512}
     */
    public record Line(String object, String what) {
        public Line {
            object = Printable.line(object);
            what = Printable.line(what);
        }

        @Override
        public String toString() {
            return object + ": " + what;
        }
    }

    /** An object with its changed sections; a file without any if no object of it changed. */
    private record Item(ObjectKey key, ChangedFile file, List<ObjectChange> sections) {
        Effect effect() {
            return sections.stream()
                    .filter(section -> section.key().equals(key))
                    .map(ObjectChange::effect)
                    .findFirst()
                    .orElse(Effect.CHANGED);
        }

        String label() {
            boolean isNamed = key.kind().isGuest() || key.kind() == ObjectKind.GUEST_FIREWALL;
            String name =
                    file.guest().filter(guest -> isNamed).map(ChangedFile.Owner::name).orElse("");
            return (key + " " + name).strip();
        }
    }

    private ChangeWords() {}

    /** The lines of a change. There are none if it changed only locks, or nothing in the end. */
    public static List<Line> of(Change change) {
        return lines(change, false);
    }

    /** The same, and a line for each file that {@link #of} says nothing about. */
    public static List<Line> withQuiet(Change change) {
        return lines(change, true);
    }

    /** What {@link #of} says, else {@link #withQuiet}: for a change that must have some words. */
    public static List<Line> atLeastOne(Change change) {
        List<Line> lines = of(change);
        return lines.isEmpty() ? withQuiet(change) : lines;
    }

    /** The same as one line for a message; of many objects, the first ones. */
    public static String inOneLine(Change change) {
        return SettingWords.some(atLeastOne(change).stream().map(Line::toString).toList(), "; ");
    }

    /** A line for each object with all of its settings, for a change that was narrowed to a few. */
    public static List<Line> bySetting(Change change) {
        List<Line> lines = new ArrayList<>();
        for (Item item : items(change)) {
            String event =
                    switch (item.effect()) {
                        case ADDED -> "created: ";
                        case REMOVED -> item.key().kind().isGuest() ? "destroyed: " : "removed: ";
                        case CHANGED -> "";
                    };
            lines.add(new Line(item.label(), event + String.join(", ", eachSetting(item))));
        }
        return lines;
    }

    private static List<Line> lines(Change change, boolean withQuiet) {
        List<Item> items = items(change);
        if (!withQuiet && items.size() > 1) {
            items.removeIf(ChangeWords::isDefault);
        }
        Optional<Item> owner = owner(items);
        Set<String> belongings = new LinkedHashSet<>();
        boolean hidesBlanks =
                !withQuiet
                        && (items.stream().anyMatch(item -> !item.sections().isEmpty())
                                || !isByHand(change.head().by()));
        List<Item> told = new ArrayList<>();
        for (Item item : items) {
            if (owner.isPresent() && isOwnedBy(item, owner.get())) {
                belongings.add(Belongings.noun(item.key().kind()));
            } else if (owner.isPresent()
                    && isSecretFile(item)
                    && change.head().takeover().isEmpty()) {
                belongings.add("secret");
            } else if (!hidesBlanks || !item.file().isBlank()) {
                told.add(item);
            }
        }
        List<Line> lines = new ArrayList<>();
        for (Item item : told) {
            List<String> words = words(change.head(), item);
            if (words.isEmpty() && withQuiet) {
                words =
                        item.sections().isEmpty()
                                ? List.of("saved, nothing changed")
                                : eachSetting(item);
            }
            boolean hasBelongings = !belongings.isEmpty() && owner.equals(Optional.of(item));
            String with = hasBelongings ? ", with " + String.join(", ", belongings) : "";
            if (!words.isEmpty()) {
                lines.add(
                        new Line(
                                item.label(),
                                undone(change.head()) + SettingWords.some(words, ", ") + with));
            }
        }
        if (change.head().takeover().isPresent() && (withQuiet || !lines.isEmpty())) {
            String why = change.head().takeover().get();
            if (lines.size() > OBJECTS_MAX) {
                return List.of(new Line(lines.size() + " objects", "replaced, " + why));
            }
            lines.add(0, new Line("tree", "replaced, " + why));
        }
        return lines;
    }

    private static String undone(ChangeHead head) {
        return head.taskType().equals(UndoNote.TASK)
                ? head.by().apiRequest().replaceFirst(" ", " of ") + ": "
                : "";
    }

    private static List<Item> items(Change change) {
        List<Item> items = new ArrayList<>();
        for (ChangedFile file : change.files()) {
            Item last = null;
            for (ObjectChange section : file.objects()) {
                ObjectKey key = section.key().withSection("");
                // A takeover may have two guests with one id, and each begins with itself.
                if (last == null || !last.key().equals(key) || section.key().equals(key)) {
                    last = new Item(key, file, new ArrayList<>());
                    items.add(last);
                }
                last.sections().add(section);
            }
            if (file.objects().isEmpty()) {
                GuestPath guest = GuestPath.parse(file.path());
                ObjectKey key =
                        guest != null && file.guest().isPresent()
                                ? ObjectFile.keyOf(guest)
                                : new ObjectKey(ObjectKind.FILE, Names.toText(file.path()));
                items.add(new Item(key, file, List.of()));
            }
        }
        return items;
    }

    /** The one object that came or went, apart from those that did so as its consequence. */
    private static Optional<Item> owner(List<Item> items) {
        List<Item> events = items.stream().filter(item -> item.effect() != Effect.CHANGED).toList();
        if (events.size() > OBJECTS_MAX) {
            return Optional.empty();
        }
        List<Item> owners =
                events.stream()
                        .filter(item -> events.stream().noneMatch(owner -> isOwnedBy(item, owner)))
                        .toList();
        return owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty();
    }

    private static boolean isOwnedBy(Item item, Item owner) {
        return !item.sections().isEmpty()
                && item.sections().stream()
                        .allMatch(section -> Belongings.belongsTo(owner.key(), section));
    }

    /**
     * Proxmox has one user and one storage without a file, and writes them with the first other.
     */
    private static boolean isDefault(Item item) {
        if (item.file().pathBefore().isPresent()) {
            return false;
        }
        if (item.key().equals(new ObjectKey(ObjectKind.USER, "root@pam"))) {
            return true;
        }
        return item.key().equals(new ObjectKey(ObjectKind.STORAGE, "local"))
                && item.sections()
                        .get(0)
                        .setting("path")
                        .flatMap(SettingChange::after)
                        .equals(Optional.of("/var/lib/vz"));
    }

    /** An observer does not know the authors of other nodes, which are mostly Proxmox's. */
    private static boolean isByHand(Author by) {
        return by.isKnown() && ChangeGrouping.isByHand(by);
    }

    private static boolean isSecretFile(Item item) {
        return TreePaths.isPrivate(item.file().path()) && item.file().hasOtherLines();
    }

    private static List<String> words(ChangeHead head, Item item) {
        if (item.sections().isEmpty()) {
            return fileWords(head, item.file());
        }
        if (item.key().kind().isGuest()) {
            boolean isMovedAside =
                    item.effect() == Effect.REMOVED && item.file().paths().size() > 1;
            return isMovedAside
                    ? List.of("configuration moved to " + Names.toText(item.file().path()))
                    : GuestWords.of(head, item.file(), item.sections());
        }
        if (item.effect() == Effect.REMOVED) {
            return List.of("removed");
        }
        if (item.effect() == Effect.ADDED) {
            return List.of(
                    "created"
                            + item.sections()
                                    .get(0)
                                    .setting(ConfigObject.TYPE)
                                    .flatMap(type -> type.after())
                                    .map(type -> " (" + type + ")")
                                    .orElse(""));
        }
        List<String> words = new ArrayList<>();
        for (ObjectChange section : item.sections()) {
            if (section.effect() == Effect.CHANGED) {
                words.addAll(settingsIn(section));
            } else {
                boolean isAdded = section.effect() == Effect.ADDED;
                words.add(section.key().section() + (isAdded ? " created" : " removed"));
            }
        }
        return words;
    }

    private static List<String> fileWords(ChangeHead head, ChangedFile file) {
        String directory = file.isDirectory() ? " (directory)" : "";
        if (file.pathBefore().isEmpty() || file.pathAfter().isEmpty()) {
            return List.of((file.pathAfter().isEmpty() ? "deleted" : "created") + directory);
        }
        if (file.paths().size() > 1) {
            return List.of("moved from " + Names.toText(file.pathBefore().get()));
        }
        if (file.guest().isPresent() && head.isRollback()) {
            return List.of(GuestWords.rolledBack(file.guest().get().rolledBackTo()));
        }
        return file.hasOtherLines() ? List.of("changed") : List.of();
    }

    private static List<String> eachSetting(Item item) {
        return item.sections().stream().flatMap(section -> settingsIn(section).stream()).toList();
    }

    private static List<String> settingsIn(ObjectChange change) {
        String section = change.key().section();
        boolean isPlain = List.of("", "options", "rules", GuestLife.LOCATION).contains(section);
        String prefix = isPlain ? "" : section.equals("aliases") ? "alias " : section + ": ";
        return change.settings().stream()
                .map(setting -> prefix + SettingWords.of(change.key().kind(), setting))
                .toList();
    }
}
