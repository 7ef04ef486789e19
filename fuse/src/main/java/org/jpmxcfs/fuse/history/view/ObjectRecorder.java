package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.EXISTS;
import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.EditGrouping;
import org.jpmxcfs.fuse.history.view.FactRecorder.Cause;
import org.jpmxcfs.fuse.history.view.FileStep.Version;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Writes the objects that a step changed to the view, and follows the lives of guests.
 *
 * <p>While a file cannot be read, its objects keep their last settings. What differs in its next
 * readable version has no known author.
 */
final class ObjectRecorder {
    /** A life of a guest, by its id in the view, with its newest path and name. */
    record Life(long id, String path, String name) {}

    private final DerivedDatabase database;
    private final FactRecorder facts;

    ObjectRecorder(DerivedDatabase database, ViewIds ids) {
        this.database = database;
        this.facts = new FactRecorder(database, ids);
    }

    /** Records the files of one entry. Returns the guests that paths belong to. */
    Map<String, Life> record(List<FileStep> files, Cause cause) throws IOException {
        Map<ObjectKey, List<FileStep>> byGuest = new LinkedHashMap<>();
        Map<String, Life> lives = new HashMap<>();
        for (FileStep file : files) {
            GuestPath guest = GuestPath.parse(file.path());
            if (guest != null) {
                byGuest.computeIfAbsent(ObjectFile.keyOf(guest), key -> new ArrayList<>())
                        .add(file);
            } else if (ObjectFile.hasObjects(file.path())) {
                recordFile(file, cause);
            }
        }
        for (Map.Entry<ObjectKey, List<FileStep>> guest : byGuest.entrySet()) {
            recordGuest(guest.getKey(), guest.getValue(), cause, lives);
        }
        for (FileStep file : files) {
            if (file.path().startsWith("firewall/") && file.path().endsWith(".fw")) {
                String id = file.path().replaceAll("^firewall/|\\.fw$", "");
                owner(id, cause).ifPresent(life -> lives.put(file.path(), life));
            }
        }
        return lives;
    }

    private void recordFile(FileStep file, Cause cause) throws IOException {
        Map<ObjectKey, ConfigObject> before = objects(file.path(), file.before());
        Map<ObjectKey, ConfigObject> after =
                file.after().objects().map(ObjectFile::objects).orElse(before);
        for (ObjectChange change : ObjectChange.between(before, after)) {
            ObjectKey key = change.key();
            long id =
                    database.number(
                            "SELECT id FROM objects WHERE name = ? AND kind = ?",
                            key.name(),
                            key.kind().label());
            facts.record(
                    id == 0 ? insert(key, file.path(), cause) : id, change, causeIn(file, cause));
        }
    }

    // --- guests ---------------------------------------------------------------------------------

    /** Records a guest. If it was moved, one of its two steps has it before and the other after. */
    private void recordGuest(
            ObjectKey key, List<FileStep> files, Cause cause, Map<String, Life> lives)
            throws IOException {
        Optional<FileStep> from =
                files.stream().filter(file -> file.before().state() == PathState.FILE).findFirst();
        Optional<FileStep> to =
                files.stream().filter(file -> file.after().state() == PathState.FILE).findFirst();
        if (from.isPresent() && to.isPresent() && isReplaced(from.get(), to.get(), cause)) {
            recordLife(key, from, Optional.empty(), cause, lives);
            recordLife(key, Optional.empty(), to, cause, lives);
        } else if (from.isPresent() || to.isPresent()) {
            recordLife(key, from, to, cause, lives);
        }
    }

    /** Whether a guest was destroyed and its id used again while this node did not see it. */
    private static boolean isReplaced(FileStep from, FileStep to, Cause cause) {
        if (cause.change().filter(change -> change.isTakeover).isEmpty()) {
            return false;
        }
        return definition(from.before()).isAnotherThan(definition(to.after()));
    }

    private static GuestDefinition definition(Version version) {
        return GuestDefinition.of(
                version.objects().flatMap(ObjectFile::content).orElse(new byte[0]));
    }

    private void recordLife(
            ObjectKey key,
            Optional<FileStep> from,
            Optional<FileStep> to,
            Cause cause,
            Map<String, Life> lives)
            throws IOException {
        Life life = from.isPresent() ? living(key) : begin(key, to.orElseThrow().path(), cause);
        Map<ObjectKey, ConfigObject> bare = Map.of(key, new ConfigObject(key, Map.of()));
        Map<ObjectKey, ConfigObject> before =
                from.isPresent() ? objects(from.get().path(), from.get().before()) : Map.of();
        Map<ObjectKey, ConfigObject> after =
                to.isEmpty()
                        ? Map.of()
                        : to.get()
                                .after()
                                .objects()
                                .map(ObjectFile::objects)
                                .orElse(from.isPresent() ? before : bare);
        // That a guest came, went or moved is certain also if its file cannot be read.
        boolean isCertain = from.isEmpty() || to.isEmpty();
        Cause ofSettings = isCertain ? cause : causeIn(from.get(), causeIn(to.get(), cause));
        for (ObjectChange change : ObjectChange.between(before, after)) {
            facts.record(life.id(), change, ofSettings);
        }
        for (ObjectChange change : ObjectChange.between(location(key, from), location(key, to))) {
            facts.record(life.id(), change, cause);
        }
        if (to.isEmpty()) {
            end(life, from.get().after().state(), cause);
        }
        Life next = to.isEmpty() ? life : updated(life, to.get().path(), after.get(key));
        from.ifPresent(file -> lives.put(file.path(), next));
        to.ifPresent(file -> lives.put(file.path(), next));
    }

    private static Map<ObjectKey, ConfigObject> location(ObjectKey guest, Optional<FileStep> file) {
        if (file.isEmpty()) {
            return Map.of();
        }
        ObjectKey key = guest.withSection(GuestLife.LOCATION);
        String node = GuestPath.parse(file.get().path()).node();
        return Map.of(key, new ConfigObject(key, Map.of(GuestLife.NODE, node)));
    }

    private Life living(ObjectKey key) throws IOException {
        return database.first(
                        "SELECT id, path, guest_name FROM objects WHERE name = ? AND kind = ? AND until = ?",
                        ObjectRecorder::life,
                        key.name(),
                        key.kind().label(),
                        OPEN)
                .orElseThrow(() -> new IllegalStateException("the view lacks " + key));
    }

    /** The guest with an id that exists, or that the same change has destroyed. */
    private Optional<Life> owner(String id, Cause cause) throws IOException {
        return database.first(
                """
                SELECT id, path, guest_name FROM objects
                WHERE name = ? AND kind IN ('vm', 'ct') AND until >= ? ORDER BY id DESC""",
                ObjectRecorder::life,
                id,
                cause.change().map(change -> change.id).orElse(OPEN));
    }

    private static Life life(DerivedDatabase.Row row) throws IOException {
        return new Life(row.number(1), row.text(2), row.text(3));
    }

    /** A new life, unless an editor has just moved the file away in order to write it anew. */
    private Life begin(ObjectKey key, String path, Cause cause) throws IOException {
        record Ended(long id, long movedAwayMillis) {}
        long nowMillis = cause.change().map(change -> change.timeMillis).orElse(0L);
        Optional<Ended> paused =
                database.first(
                                "SELECT id, moved_away_millis FROM objects WHERE name = ? AND kind = ? ORDER BY id DESC",
                                row -> new Ended(row.number(1), row.number(2)),
                                key.name(),
                                key.kind().label())
                        .filter(last -> last.movedAwayMillis() != 0)
                        .filter(last -> EditGrouping.isTogether(last.movedAwayMillis(), nowMillis));
        if (paused.isEmpty()) {
            return new Life(insert(key, path, cause), path, "");
        }
        database.run(
                "UPDATE objects SET until = ?, moved_away_millis = 0 WHERE id = ?",
                OPEN,
                paused.get().id());
        return living(key);
    }

    private void end(Life life, PathState left, Cause cause) throws IOException {
        long nowMillis = cause.change().orElseThrow().timeMillis;
        database.run(
                "UPDATE objects SET until = ?, moved_away_millis = ? WHERE id = ?",
                cause.entry(),
                left == PathState.MOVED_AWAY ? nowMillis : 0,
                life.id());
    }

    /** A guest keeps its name while its file has none: Proxmox empties it before it deletes it. */
    private Life updated(Life life, String path, ConfigObject guest) throws IOException {
        String name = guest.setting("name").or(() -> guest.setting("hostname")).orElse(life.name());
        Life next = new Life(life.id(), path, name);
        if (!next.equals(life)) {
            database.run(
                    "UPDATE objects SET path = ?, guest_name = ? WHERE id = ?",
                    path,
                    name,
                    life.id());
        }
        return next;
    }

    // --- all objects ----------------------------------------------------------------------------

    private long insert(ObjectKey key, String path, Cause cause) throws IOException {
        database.run(
                "INSERT INTO objects VALUES (NULL, ?, ?, ?, '', ?, ?, 0)",
                key.kind().label(),
                key.name(),
                path,
                cause.entry(),
                OPEN);
        return database.number("SELECT last_insert_rowid()");
    }

    private static Cause causeIn(FileStep file, Cause cause) {
        return new Cause(
                cause.entry(),
                cause.change().filter(change -> !change.opaquePaths.contains(file.path())));
    }

    /** The objects of a version; if it cannot be read, those that the view has for its path. */
    private Map<ObjectKey, ConfigObject> objects(String path, Version version) throws IOException {
        if (version.objects().isPresent()) {
            return version.objects().get().objects();
        }
        Map<ObjectKey, Map<String, String>> stored = new LinkedHashMap<>();
        database.visit(
                """
                SELECT o.kind, o.name, k.section, k.name, t.text FROM objects o
                JOIN facts f ON f.object = o.id AND f.until = ?
                JOIN keys k ON k.id = f.key JOIN texts t ON t.id = f.value
                WHERE o.path = ? AND k.section != ?""",
                row -> {
                    ObjectKind kind = ObjectKind.ofLabel(row.text(1)).orElseThrow();
                    Map<String, String> settings =
                            stored.computeIfAbsent(
                                    new ObjectKey(kind, row.text(2), row.text(3)),
                                    key -> new LinkedHashMap<>());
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
}
