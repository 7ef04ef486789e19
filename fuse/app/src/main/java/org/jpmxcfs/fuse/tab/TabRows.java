package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.ChosenSettings;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * Turns changes into the rows of a tab. The filters see only what the user may see: otherwise they
 * would tell what is hidden.
 */
record TabRows(AllowList allowed, GuestFinder guests, TabQuery query) {
    private static final String CHANGED = "changed";
    private static final String CREATED = "created";

    /** The events that have a word of their own in the column "Action"; the first one counts. */
    private static final List<Map.Entry<Class<? extends Event>, String>> ACTIONS =
            List.of(
                    Map.entry(Event.Created.class, CREATED),
                    Map.entry(Event.GuestCreated.class, CREATED),
                    Map.entry(Event.Cloned.class, "cloned"),
                    Map.entry(Event.Restored.class, "restored"),
                    Map.entry(Event.Destroyed.class, "destroyed"),
                    Map.entry(Event.MovedAside.class, "moved aside"),
                    Map.entry(Event.Removed.class, "removed"),
                    Map.entry(Event.RolledBack.class, "rolled back"),
                    Map.entry(Event.SnapshotTaken.class, "snapshot taken"),
                    Map.entry(Event.SnapshotDeleted.class, "snapshot deleted"),
                    Map.entry(Event.Migrated.class, "migrated"));

    /** Of one change; a takeover may replace every guest. */
    private static final int ROWS_MAX = 100;

    private static final int VALUE_CHARACTERS_MAX = 2_000;

    /** The rows of a change; none if it is hidden or does not match. */
    List<Row> of(Change change) throws IOException {
        ChangeHead head = change.head();
        if (!query.wantsUser(allowed.author(head)) || !query.wantsTime(seconds(head))) {
            return List.of();
        }

        List<Row> rows = new ArrayList<>();
        for (ChangedObject object : allowed.objectsOf(change)) {
            if (!object.isRoutine() && (!query.destroyed() || isLastOfGuest(head, object))) {
                rows.add(row(head, object));
            }
        }
        rows.removeIf(row -> !query.wants(row));
        if (rows.size() > ROWS_MAX) {
            String more = "and %d more".formatted(rows.size() - ROWS_MAX);
            rows.subList(ROWS_MAX, rows.size()).clear();
            rows.add(row(head, more, "", CHANGED, CHANGED, List.of(), 0, List.of()));
        }
        return rows;
    }

    /**
     * A guest that has come back since, as by an undo or with a lost database, is not destroyed.
     */
    private boolean isLastOfGuest(ChangeHead head, ChangedObject object) throws IOException {
        if (!object.mayHave(Event.Destroyed.class)) {
            return false;
        }
        // In a gap, the owner of the file may be the next guest with that id.
        return guests.withId(object.key().guest().orElse(0)).stream()
                .flatMapToLong(guest -> guest.endIndex().stream())
                .anyMatch(end -> head.firstIndex() <= end && end <= head.number());
    }

    /** Files of SDN without objects, such as the one that is applied, have a kind of their own. */
    private static String kindOf(ChangedObject object) {
        boolean isOfSdn =
                object.key().kind() == ObjectKind.FILE && object.file().path().startsWith("sdn/");
        return isOfSdn ? "sdn" : object.key().kind().label();
    }

    private Row row(ChangeHead head, ChangedObject object) {
        List<Setting> settings = new ArrayList<>();
        object.sections().forEach(section -> settings.addAll(settingsOf(section)));
        settings.removeIf(setting -> !query.wantsSetting(setting.name()));
        String word =
                ACTIONS.stream()
                        .filter(action -> object.has(action.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElseGet(() -> plainAction(object));
        if (object.key().kind().isGuest() && !word.equals(CHANGED)) {
            settings.removeIf(setting -> KnownSettings.ofGuest(setting.name()).is(Trait.GENERATED));
        }
        boolean isFirstSeen = word.equals(CREATED) && head.takeover().isPresent();
        boolean isUndoable =
                object.key().kind().isGuest()
                        && word.equals(CHANGED)
                        && !object.sections().isEmpty();
        long guest = isUndoable ? object.key().guest().orElse(0) : 0;
        String action = isFirstSeen ? "first seen" : word;
        String summary = isFirstSeen ? action : ChangeWords.of(head, object).what();

        List<String> choices = isUndoable ? ChosenSettings.namesIn(object.sections()) : List.of();
        // Unused disks follow from the others.
        choices = choices.stream().filter(name -> !Disk.isUnused(name)).toList();
        return row(head, object.label(), kindOf(object), action, summary, settings, guest, choices);
    }

    private Row row(
            ChangeHead head,
            String object,
            String kind,
            String action,
            String summary,
            List<Setting> settings,
            long guest,
            List<String> choices) {
        return new Row(
                head.number(),
                head.label(),
                seconds(head),
                allowed.author(head),
                allowed.node(head),
                object,
                kind,
                action,
                summary,
                settings,
                guest,
                choices,
                allowed.client(head),
                Coverage.isUnexplained(head));
    }

    private static String plainAction(ChangedObject object) {
        Effect effect =
                object.has(Event.FileChanged.class) ? object.file().effect() : object.effect();
        return switch (effect) {
            case ADDED -> CREATED;
            case REMOVED -> "removed";
            case CHANGED -> CHANGED;
        };
    }

    static long seconds(ChangeHead head) {
        return head.timeMillis() / 1_000;
    }

    private static List<Setting> settingsOf(ObjectChange change) {
        ObjectKey key = change.key();
        String section = key.section();
        if (key.isSnapshot() && change.effect() != Effect.CHANGED) {
            // It repeats all settings of its guest, and changes none.
            String name = section.substring(ObjectKey.SNAPSHOT.length());
            boolean isAdded = change.effect() == Effect.ADDED;
            return List.of(new Setting("snapshot", isAdded ? null : name, isAdded ? name : null));
        }
        boolean isPlain = List.of("", "options", "rules", GuestLife.LOCATION).contains(section);
        return change.settings().stream()
                .filter(setting -> !isBookkeeping(key, setting.name()))
                .map(setting -> setting(isPlain ? "" : section + ": ", setting))
                .toList();
    }

    static boolean isBookkeeping(ObjectKey key, String name) {
        return key.kind().isGuest()
                && GuestSettings.isState(name)
                && !name.equals(GuestSettings.DELETE);
    }

    /** A setting whose values are masked already. */
    static Setting setting(String prefix, SettingChange change) {
        // A list that was only reordered is shown whole.
        boolean isByItems =
                change.form().hasItems()
                        && !(change.added().isEmpty() && change.removed().isEmpty());
        return new Setting(
                prefix + change.name(),
                shown(isByItems ? joined(change.form(), change.removed()) : change.before()),
                shown(isByItems ? joined(change.form(), change.added()) : change.after()));
    }

    private static Optional<String> joined(ValueForm form, List<String> items) {
        return items.isEmpty() ? Optional.empty() : Optional.of(form.join(items));
    }

    private static String shown(Optional<String> value) {
        return value.map(TabRows::shortened).orElse(null);
    }

    static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= VALUE_CHARACTERS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, VALUE_CHARACTERS_MAX)) + "...";
    }
}
