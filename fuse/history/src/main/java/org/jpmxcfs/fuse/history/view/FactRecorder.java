package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.EXISTS;
import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.view.OpenChange.Place;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/** Writes the values of settings to the view. No secret gets past this class. */
final class FactRecorder {
    /**
     * Where a new value comes from.
     *
     * @param change empty if it is unknown: the value is older than the journal, or may have come
     *     with an earlier version that cannot be read
     */
    record Cause(long entry, Optional<OpenChange> change) {
        /**
         * The cause of a setting in a file; it has no change if a version of that cannot be read.
         */
        Cause in(FileStep file) {
            return new Cause(entry, change.filter(open -> !open.opaquePaths.contains(file.path())));
        }

        /** The cause of values that no change is to list. */
        Cause withoutChange() {
            return new Cause(entry, Optional.empty());
        }

        boolean isTransfer() {
            return change.filter(open -> open.isTransfer).isPresent();
        }
    }

    /** A value by its id, 0 for none, and the change that set it. */
    private record Value(long text, long setBy) {
        static final Value NONE = new Value(0, 0);
    }

    private final DerivedDatabase database;
    private final ViewIds ids;

    FactRecorder(DerivedDatabase database, ViewIds ids) {
        this.database = database;
        this.ids = ids;
    }

    /** Adds an object without settings, and returns its id. */
    long insertObject(ObjectKey key, String path, Cause cause) throws IOException {
        database.run(
                "INSERT INTO objects VALUES (NULL, ?, ?, ?, '', ?, ?, 0, 0, '')",
                key.kind().label(),
                key.name(),
                path,
                cause.entry(),
                OPEN);
        return database.number("SELECT last_insert_rowid()");
    }

    /** The objects of a version; if it cannot be read, those that the view has for its path. */
    Map<ObjectKey, ConfigObject> objects(String path, FileStep.Version version) throws IOException {
        if (version.objects().isPresent()) {
            return version.objects().get();
        }
        Map<ObjectKey, Map<String, String>> stored = new LinkedHashMap<>();
        database.visit(
                """
                SELECT o.kind, o.name, k.section, k.name, %s FROM objects o
                JOIN facts f ON f.object = o.id AND f.until = ?
                JOIN keys k ON k.id = f.key JOIN texts t ON t.id = f.value
                WHERE o.path = ? AND k.section != ?\
                """
                        .formatted(Texts.whole("t")),
                row -> {
                    ObjectKind kind = ObjectKind.ofLabel(row.text(1)).orElseThrow();
                    Map<String, String> settings =
                            stored.computeIfAbsent(
                                    new ObjectKey(kind, row.text(2), row.text(3)),
                                    _ -> new LinkedHashMap<>());
                    if (!row.text(4).equals(EXISTS)) {
                        settings.put(row.text(4), row.text(5));
                    }
                    return true;
                },
                OPEN,
                path,
                GuestLife.LOCATION);
        Map<ObjectKey, ConfigObject> objects = new LinkedHashMap<>();
        stored.forEach((key, settings) -> objects.put(key, new ConfigObject(key, settings)));
        return objects;
    }

    /** Whether an object has had each of these values at some time. */
    boolean hasHad(long object, ConfigObject version) throws IOException {
        ObjectKey key = version.key();
        for (SettingChange setting :
                ObjectChange.between(Map.of(), Map.of(key, version)).getFirst().settings()) {
            long count =
                    database.number(
                            """
                            SELECT count(*) FROM keys k CROSS JOIN facts f ON f.key = k.id
                            CROSS JOIN texts t ON t.id = f.value
                            WHERE f.object = ? AND k.section = ? AND k.name = ? AND %s = ?\
                            """
                                    .formatted(Texts.whole("t")),
                            object,
                            key.section(),
                            setting.name(),
                            masked(key.kind(), setting).after().orElseThrow());
            if (count == 0) {
                return false;
            }
        }
        return true;
    }

    /** Attributes the values that an entry brought back to the changes that had set them. */
    void keepAuthors(long object, long entry) throws IOException {
        database.run(
                """
                UPDATE facts AS f SET set_by = coalesce(
                    (SELECT old.set_by FROM facts old WHERE old.object = f.object AND old.key = f.key
                        AND old.until <= ?2 AND +old.value = f.value ORDER BY old.until DESC), set_by)
                WHERE object = ?1 AND since = ?2\
                """,
                object,
                entry);
    }

    void record(long object, ObjectChange change, Cause cause) throws IOException {
        String section = change.key().section();
        if (change.effect() != Effect.CHANGED) {
            boolean isAdded = change.effect() == Effect.ADDED;
            Optional<String> before = isAdded ? Optional.empty() : Optional.of("");
            Optional<String> after = isAdded ? Optional.of("") : Optional.empty();
            SettingChange exists = new SettingChange(EXISTS, ValueForm.TEXT, before, after);
            record(new Place(object, ids.key(section, EXISTS)), exists, exists, cause);
        }
        for (SettingChange setting : change.settings()) {
            SettingChange masked = masked(change.key().kind(), setting);
            record(new Place(object, ids.key(section, setting.name())), setting, masked, cause);
        }
    }

    private void record(Place place, SettingChange setting, SettingChange masked, Cause cause)
            throws IOException {
        Value old = setting.before().isPresent() ? end(place, cause.entry()) : Value.NONE;
        long text =
                masked.after().isPresent()
                        ? Texts.store(ids, masked.after().get(), masked.form())
                        : 0;
        long setBy = 0;
        if (cause.change().isPresent()) {
            setBy = edit(cause.change().get(), place, setting, masked, old, text);
        }
        if (text != 0) {
            database.run(
                    "INSERT INTO facts VALUES (?, ?, ?, ?, ?, ?)",
                    place.object(),
                    place.key(),
                    OPEN,
                    cause.entry(),
                    text,
                    setBy);
        }
    }

    /** Of the entries of a file, the view has only the names. */
    private static SettingChange masked(ObjectKind kind, SettingChange setting) {
        if (kind != ObjectKind.FILE) {
            return Disclosure.WITHOUT_SECRETS.of(kind, setting);
        }
        UnaryOperator<String> mask = value -> value.isEmpty() ? value : SecretSettings.MASK;
        return new SettingChange(
                setting.name(),
                setting.form(),
                setting.before().map(mask),
                setting.after().map(mask));
    }

    private Value end(Place place, long entry) throws IOException {
        Value old =
                database.first(
                                "SELECT value, set_by FROM facts WHERE object = ? AND key = ? AND until = ?",
                                row -> new Value(row.number(1), row.number(2)),
                                place.object(),
                                place.key(),
                                OPEN)
                        .orElseThrow(() -> new IllegalStateException("the view lacks " + place));
        database.run(
                "UPDATE facts SET until = ? WHERE object = ? AND key = ? AND until = ?",
                entry,
                place.object(),
                place.key(),
                OPEN);
        return old;
    }

    /**
     * Adds a step to what a change did to a setting. Returns the change that has set the new value:
     * an earlier one if the value is back, as when an editor empties a file and writes it again.
     */
    private long edit(
            OpenChange change,
            Place place,
            SettingChange setting,
            SettingChange masked,
            Value old,
            long text)
            throws IOException {
        Optional<Value> original =
                change.number == change.id
                        ? Optional.empty()
                        : database.first(
                                "SELECT old, old_set_by FROM edits WHERE change = ? AND object = ? AND key = ?",
                                row -> new Value(row.number(1), row.number(2)),
                                change.id,
                                place.object(),
                                place.key());
        if (original.isEmpty() && !masked.before().equals(setting.before())) {
            change.secrets.put(place, setting.before().get());
        }
        boolean isBack =
                original.isPresent()
                        && original.get().text() == text
                        && (masked.after().equals(setting.after())
                                || setting.after().get().equals(change.secrets.get(place)));
        if (isBack) {
            database.run(
                    "DELETE FROM edits WHERE change = ? AND object = ? AND key = ?",
                    change.id,
                    place.object(),
                    place.key());
            return original.get().setBy();
        }
        Value first = original.orElse(old);
        database.run(
                "INSERT INTO edits VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET new = excluded.new",
                change.id,
                place.object(),
                place.key(),
                first.text(),
                text,
                first.setBy());
        return change.id;
    }
}
