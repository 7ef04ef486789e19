package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * The edits by which one guest joined or left a backup job, a pool or an HA rule.
 *
 * <p>The table {@code memberships} has the entries that may be such an edit, so that a guest's
 * history does not read each edit of a list with thousands of guests.
 */
final class Memberships {
    /** The files of jobs, pools and HA rules. */
    static final List<String> FILES =
            List.of(
                    ObjectKind.JOB.sectionFile().orElseThrow(),
                    ObjectKind.HA_RULE.sectionFile().orElseThrow(),
                    UserFile.PATH);

    /** Selects the changes that may concern the guest with an id, from one entry to another. */
    static final String CHANGES =
            """
            SELECT s.change FROM memberships m CROSS JOIN steps s ON s.entry = m.entry
            WHERE m.guest IN (0, ?) AND m.entry BETWEEN ? AND ?\
            """;

    /** Stands for each guest in the table. */
    private static final long ANY_GUEST = 0;

    /** An edit of more guests gets one row, for {@link #ANY_GUEST}. */
    private static final int ROWS_MAX = 64;

    /** The settings that list guests. */
    private static final Map<ObjectKind, Set<String>> LISTS =
            Map.of(
                    ObjectKind.JOB, Set.of("vmid", "exclude"),
                    ObjectKind.POOL, Set.of("vms"),
                    ObjectKind.HA_RULE, Set.of("resources"));

    /** The settings by which a job selects guests without naming them. */
    private static final Set<String> CRITERIA = Set.of("all", "pool", "node");

    private final DerivedDatabase database;
    private final GuestLife guest;
    private final String id;

    Memberships(DerivedDatabase database, GuestLife guest) {
        this.database = database;
        this.guest = guest;
        this.id = Long.toString(guest.path().id());
    }

    /** Whether the objects of a kind have guests as members. */
    static boolean haveGuests(ObjectKind kind) {
        return LISTS.containsKey(kind);
    }

    /** Notes the guests that the edit of an object may concern. */
    static void record(DerivedDatabase database, ObjectChange edit, long entry) throws IOException {
        Set<Long> guests = new HashSet<>();
        for (SettingChange setting : edit.settings()) {
            if (isCriterion(edit.key(), setting)) {
                guests.add(ANY_GUEST);
            } else if (isList(edit.key(), setting)) {
                cameOrWent(setting).stream()
                        .map(Memberships::idIn)
                        .filter(id -> id.matches("\\d{1,10}"))
                        .limit(ROWS_MAX + 1)
                        .forEach(id -> guests.add(Long.parseLong(id)));
                // A list takes the place of "all", and exclusions imply it.
                if (edit.key().kind() == ObjectKind.JOB
                        && setting.before().isPresent() != setting.after().isPresent()) {
                    guests.add(ANY_GUEST);
                }
            }
        }
        for (long id : guests.size() > ROWS_MAX ? Set.of(ANY_GUEST) : guests) {
            database.run("INSERT OR IGNORE INTO memberships VALUES (?, ?)", id, entry);
        }
    }

    private static Set<String> cameOrWent(SettingChange list) {
        Set<String> items = new HashSet<>(ValueForm.SET.itemsOf(list.before()));
        for (String item : ValueForm.SET.itemsOf(list.after())) {
            if (!items.remove(item)) {
                items.add(item);
            }
        }
        return items;
    }

    private static boolean isList(ObjectKey key, SettingChange setting) {
        return LISTS.getOrDefault(key.kind(), Set.of()).contains(setting.name());
    }

    private static boolean isCriterion(ObjectKey key, SettingChange setting) {
        return key.kind() == ObjectKind.JOB && CRITERIA.contains(setting.name());
    }

    /** HA writes {@code vm:100}. */
    private static String idIn(String item) {
        return item.substring(item.indexOf(':') + 1);
    }

    /** The jobs that back up the guest only before a change, or only after it. */
    Set<ObjectKey> jobsJoinedOrLeft(ChangeHead head) throws IOException {
        record EditedJob(long object, String name, long indexBefore, long indexAfter) {}
        List<EditedJob> edited =
                database.list(
                        """
                        SELECT o.id, o.name, f.first - 1, f.last FROM paths p
                        CROSS JOIN files f ON f.path = p.id CROSS JOIN objects o ON o.path = p.path
                        WHERE p.path = ? AND f.change = ?
                        AND EXISTS (SELECT 1 FROM edits WHERE change = f.change AND object = o.id)\
                        """,
                        row ->
                                new EditedJob(
                                        row.number(1), row.text(2), row.number(3), row.number(4)),
                        ObjectKind.JOB.sectionFile().orElseThrow(),
                        head.firstIndex());
        Set<ObjectKey> jobs = new HashSet<>();
        for (EditedJob job : edited) {
            if (backsUp(job.object(), job.indexBefore())
                    != backsUp(job.object(), job.indexAfter())) {
                jobs.add(new ObjectKey(ObjectKind.JOB, job.name()));
            }
        }
        return jobs;
    }

    /** Proxmox takes a job's pool, else its list, else all guests that it does not exclude. */
    private boolean backsUp(long object, long index) throws IOException {
        Map<String, String> job = settingsAt(object, index);
        if (job.containsKey("node") && !job.get("node").equals(nodeAt(index))) {
            return false;
        }
        if (job.containsKey("pool")) {
            long pool =
                    database.number(
                            "SELECT id FROM objects WHERE name = ? AND kind = 'pool'",
                            job.get("pool"));
            return isIn(settingsAt(pool, index).get("vms"));
        }
        if (job.containsKey("vmid")) {
            return isIn(job.get("vmid"));
        }
        return job.containsKey("exclude")
                ? !isIn(job.get("exclude"))
                : PropertyString.booleanOf(job.getOrDefault("all", "0")).orElse(false);
    }

    private String nodeAt(long index) throws IOException {
        return settingsAt(guest.life(), index).getOrDefault(GuestLife.NODE, guest.path().node());
    }

    /** Of the settings of a job, pool or guest after an entry, those that decide on a backup. */
    private Map<String, String> settingsAt(long object, long index) throws IOException {
        Map<String, String> settings = new HashMap<>();
        database.visit(
                """
                SELECT k.name, %s FROM keys k CROSS JOIN facts f ON f.object = ?1 AND f.key = k.id
                    AND f.until = (
                        SELECT min(until) FROM facts WHERE object = ?1 AND key = k.id AND until > ?2)
                CROSS JOIN texts t ON t.id = f.value
                WHERE k.name IN ('all', 'exclude', 'node', 'pool', 'vmid', 'vms') AND f.since <= ?2\
                """
                        .formatted(Texts.whole("t")),
                row -> {
                    settings.put(row.text(1), row.text(2));
                    return true;
                },
                object,
                index);
        return settings;
    }

    /** The list is null if it is absent. */
    private boolean isIn(String list) {
        return list != null && ValueForm.SET.items(list).contains(id);
    }

    /**
     * The guest's part of the edit of a job, pool or HA rule; empty if it has none. Its lists lack
     * the other guests.
     *
     * @param jobs the result of {@link #jobsJoinedOrLeft}
     */
    Optional<ObjectChange> partOf(ObjectChange edit, Set<ObjectKey> jobs) {
        ObjectKey key = edit.key();
        List<SettingChange> part = new ArrayList<>();
        boolean isNamed = false;
        for (SettingChange setting : edit.settings()) {
            if (isList(key, setting)) {
                Optional<SettingChange> own = ownItemIn(setting, edit.effect());
                own.ifPresent(part::add);
                isNamed |= own.isPresent();
            } else if (isCriterion(key, setting) || setting.name().equals(ConfigObject.TYPE)) {
                part.add(setting);
            }
        }
        // A new job may name a guest only to exclude it.
        boolean isWholeJob = key.kind() == ObjectKind.JOB && edit.effect() != Effect.CHANGED;
        if (!jobs.contains(key) && (isWholeJob || !isNamed)) {
            return Optional.empty();
        }
        if (part.isEmpty()) {
            // A list of other guests has taken the place of "all", or has given way to it.
            part.addAll(edit.settings().stream().filter(it -> isList(key, it)).toList());
        }
        return Optional.of(new ObjectChange(key, edit.effect(), part));
    }

    /** An absent list would read as a default, so that of a lasting object is empty. */
    private Optional<SettingChange> ownItemIn(SettingChange list, Effect effect) {
        Optional<String> before = ownItemIn(list.before());
        Optional<String> after = ownItemIn(list.after());
        if (before.isPresent() == after.isPresent()) {
            return Optional.empty();
        }
        Optional<String> none = effect == Effect.CHANGED ? Optional.of("") : Optional.empty();
        return Optional.of(list.with(before.or(() -> none), after.or(() -> none)));
    }

    private Optional<String> ownItemIn(Optional<String> list) {
        return ValueForm.SET.itemsOf(list).stream().filter(it -> idIn(it).equals(id)).findFirst();
    }
}
