package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangedFile;
import org.jpmxcfs.fuse.history.view.GuestLife;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.objects.ValueForm;
import org.jpmxcfs.fuse.proxmox.reversal.GuestSettings;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * Turns changes into the rows of a tab. The filters see only what the user may see: otherwise they
 * would tell what is hidden.
 */
record TabRows(AllowList allowed, TabQuery query) {
    private static final String CHANGED = "changed";
    private static final String DESTROYED = "destroyed";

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
        for (ChangedFile file : change.files()) {
            if (allowed.allowsNameOf(file)) {
                rows.add(row(head, "file " + file.path(), CHANGED, List.of(), 0));
            }
            Map<ObjectKey, List<ObjectChange>> objects = new LinkedHashMap<>();
            for (ObjectChange section : allowed.objectsOf(file)) {
                objects.computeIfAbsent(section.key().withSection(""), key -> new ArrayList<>())
                        .add(section);
            }
            objects.forEach((key, sections) -> rows.add(row(head, file, key, sections)));
        }
        rows.removeIf(row -> !query.setting().isEmpty() && row.settings().isEmpty());
        rows.removeIf(row -> query.destroyed() && !row.action().equals(DESTROYED));
        if (rows.size() > ROWS_MAX) {
            String more = "and %d more".formatted(rows.size() - ROWS_MAX);
            rows.subList(ROWS_MAX, rows.size()).clear();
            rows.add(row(head, more, CHANGED, List.of(), 0));
        }
        return rows;
    }

    private Row row(ChangeHead head, ChangedFile file, ObjectKey key, List<ObjectChange> sections) {
        List<Setting> settings = new ArrayList<>();
        sections.forEach(section -> settings.addAll(settingsOf(section)));
        settings.removeIf(setting -> !query.wantsSetting(setting.name()));
        String name = file.guest().map(ChangedFile.Owner::name).orElse("");
        String action = action(head, key, sections);
        boolean isUndoable = key.kind().isGuest() && action.equals(CHANGED);
        long guest = isUndoable ? key.guest().orElse(0) : 0;
        return row(head, (key + " " + name).strip(), action, settings, guest);
    }

    private Row row(
            ChangeHead head, String object, String action, List<Setting> settings, long guest) {
        return new Row(
                head.number(),
                seconds(head),
                allowed.author(head),
                allowed.node(head),
                object,
                action,
                settings,
                guest);
    }

    private static long seconds(ChangeHead head) {
        return head.timeMillis() / 1_000;
    }

    private static String action(ChangeHead head, ObjectKey key, List<ObjectChange> sections) {
        String action = CHANGED;
        for (ObjectChange section : sections) {
            boolean isAdded = section.effect() == Effect.ADDED;
            if (section.key().equals(key) && section.effect() != Effect.CHANGED) {
                String creation = head.takeover().isPresent() ? "first seen" : "created";
                String removal = key.kind().isGuest() ? DESTROYED : "removed";
                return isAdded ? creation : removal;
            } else if (section.key().isSnapshot() && section.effect() != Effect.CHANGED) {
                action = isAdded ? "snapshot taken" : "snapshot deleted";
            } else if (section.key().section().equals(GuestLife.LOCATION)) {
                action = "migrated";
            }
        }
        return head.taskType().endsWith("rollback") ? "rolled back" : action;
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
                .filter(setting -> !key.kind().isGuest() || !isBookkeeping(setting.name()))
                .map(setting -> setting(isPlain ? "" : section + ": ", setting))
                .toList();
    }

    private static boolean isBookkeeping(String name) {
        return GuestSettings.isState(name) && !name.equals(GuestSettings.DELETE);
    }

    /** A setting whose values are masked already. */
    static Setting setting(String prefix, SettingChange change) {
        // A list that was only reordered is shown whole.
        boolean isByItems =
                change.form() != ValueForm.TEXT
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

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= VALUE_CHARACTERS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, VALUE_CHARACTERS_MAX)) + "...";
    }
}
