package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.EXISTS;
import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.view.OpenChange.Place;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.objects.ValueForm;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/** Writes the values of settings to the view. No secret gets past this class. */
final class FactRecorder {
    /**
     * Where a new value comes from.
     *
     * @param change empty if it is unknown: the value is older than the journal, or may have come
     *     with an earlier version that cannot be read
     */
    record Cause(long entry, Optional<OpenChange> change) {}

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

    void record(long object, ObjectChange change, Cause cause) throws IOException {
        String section = change.key().section();
        if (change.effect() != Effect.CHANGED) {
            boolean isAdded = change.effect() == Effect.ADDED;
            Optional<String> before = isAdded ? Optional.empty() : Optional.of("");
            Optional<String> after = isAdded ? Optional.of("") : Optional.empty();
            SettingChange exists = new SettingChange(EXISTS, ValueForm.TEXT, before, after);
            record(new Place(object, ids.key(section, EXISTS)), exists, cause);
        }
        for (SettingChange setting : change.settings()) {
            record(new Place(object, ids.key(section, setting.name())), setting, cause);
        }
    }

    private void record(Place place, SettingChange setting, Cause cause) throws IOException {
        Value old = setting.before().isPresent() ? end(place, cause.entry()) : Value.NONE;
        long text =
                setting.after().isPresent()
                        ? ids.text(masked(setting.name(), setting.after().get()))
                        : 0;
        long setBy = 0;
        if (cause.change().isPresent()) {
            setBy = edit(cause.change().get(), place, setting, old, text);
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
    private long edit(OpenChange change, Place place, SettingChange setting, Value old, long text)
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
        if (original.isEmpty() && isSecret(setting.name(), setting.before())) {
            change.secrets.put(place, setting.before().get());
        }
        boolean isBack =
                original.isPresent()
                        && original.get().text() == text
                        && (!isSecret(setting.name(), setting.after())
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
                "INSERT OR REPLACE INTO edits VALUES (?, ?, ?, ?, ?, ?)",
                change.id,
                place.object(),
                place.key(),
                first.text(),
                text,
                first.setBy());
        return change.id;
    }

    private static boolean isSecret(String name, Optional<String> value) {
        return value.filter(text -> !masked(name, text).equals(text)).isPresent();
    }

    /** A value as the view has it. A description has the lines that were commented out. */
    static String masked(String name, String value) {
        if (!name.equals(ConfigObject.DESCRIPTION)) {
            return SecretSettings.maskedValue(name, value);
        }
        return ValueForm.LINES.items(value).stream()
                .map(line -> SecretSettings.maskedLine("#" + line).substring(1))
                .collect(Collectors.joining("\n"));
    }
}
