package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedFile.Owner;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.TaskKind;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.view.ViewSchema.ChangeRow;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase.Row;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Reads changes from the rows of the view. Unless the reader is {@linkplain #unabridged
 * unabridged}, it leaves out what no summary needs: the unchanged parts of very long lists, and the
 * settings of guests beyond {@link #FILES_WITH_OBJECTS_MAX} files.
 */
final class ChangeReader {
    /**
     * For an undo of one change by a release that noted only its number: the name, or NULL. The
     * number of one node means nothing on another, so there this looks for the only earlier change
     * that has the reverse of all its edits.
     */
    private static final String UNDONE_NAME =
            """
            CASE WHEN c.task NOT GLOB 'undo [0-9]*' OR c.task GLOB '*:at[0-9]*' THEN NULL
            WHEN c.task GLOB '*@[^:]*' THEN (
                SELECT iif(count(*) = 1, min(name), NULL) FROM steps WHERE entry IN (
                    SELECT earlier.change FROM edits own CROSS JOIN edits earlier
                    WHERE own.change = c.id AND earlier.change < c.id
                        AND earlier.key = own.key AND earlier.object = own.object
                        AND earlier.old = own.new AND earlier.new = own.old
                    GROUP BY earlier.change
                    HAVING count(*) = (SELECT count(*) FROM edits WHERE change = c.id)))
            ELSE (SELECT first.name FROM steps s JOIN steps first ON first.entry = s.change
                WHERE s.entry = CAST(substr(c.task, 6) AS INTEGER)) END\
            """;

    static final String HEAD_COLUMNS =
            """
            c.*, n.name AS node_name, a.uid, a.login_uid, a.program, a.api_user,
            (SELECT name FROM steps WHERE entry = c.id) AS change_name,
            coalesce(c.undone, '1 0 ' || %s) AS undone_names\
            """
                    .formatted(UNDONE_NAME);

    static final String HEAD_TABLES =
            "change_log c CROSS JOIN authors a ON a.id = c.author LEFT JOIN nodes n ON n.id = c.origin";

    /** A larger change, such as a takeover, is read file by file. */
    static final int FILES_WITH_OBJECTS_MAX = 256;

    private static final String HEAD =
            "SELECT %s FROM %s WHERE c.id = ?".formatted(HEAD_COLUMNS, HEAD_TABLES);

    /** A row of the table {@code files}; its source is null if it has none. */
    private record PathRow(
            String path,
            long first,
            long last,
            PathState was,
            PathState now,
            String source,
            Optional<Owner> guest,
            boolean hasOtherLines) {
        boolean isGone() {
            return was.exists() && !now.exists();
        }

        boolean isPassedThrough() {
            return !was.exists() && !now.exists();
        }

        /** Whether it is the configuration of a guest, and not only its firewall. */
        boolean isGuest() {
            return guest.isPresent() && GuestPath.parse(path) != null;
        }
    }

    /** One file of a change; the two rows differ if it was moved. */
    private record FileRows(PathRow from, PathRow to) {}

    /** A section of an object of the view, which has or last had a path. */
    private record Part(long object, String path, ObjectKey key) {}

    @FunctionalInterface
    interface FileTest {
        boolean test(ChangedFile file) throws IOException;
    }

    private final DerivedDatabase database;
    private final boolean mayAbridge;

    ChangeReader(DerivedDatabase database) {
        this(database, true);
    }

    private ChangeReader(DerivedDatabase database, boolean mayAbridge) {
        this.database = database;
        this.mayAbridge = mayAbridge;
    }

    /** A reader of all settings, with their whole values. */
    ChangeReader unabridged() {
        return new ChangeReader(database, false);
    }

    /** Whether a change may lack something that an {@link #unabridged} reader has. */
    static boolean mayBeAbridged(Change change) {
        return change.files().size() > FILES_WITH_OBJECTS_MAX
                || change.files().stream()
                        .flatMap(file -> file.objects().stream())
                        .flatMap(object -> object.settings().stream())
                        .anyMatch(setting -> setting.form().hasItems());
    }

    /** Reads a row that has the {@link #HEAD_COLUMNS}. */
    static ChangeHead head(Row row) throws IOException {
        ChangeRow change = ChangeRow.read(row);
        String node = row.text("node_name");
        Author by =
                new Author(
                        (int) row.number("uid"),
                        (int) row.number("login_uid"),
                        change.pid(),
                        row.text("program"),
                        row.text("api_user"),
                        change.task());
        boolean isOfSeveral = UndoRange.of(by).filter(UndoRange::isOfSeveral).isPresent();
        return new ChangeHead(
                change.number(),
                Optional.of(new ChangeName(row.number("change_name"))),
                change.id(),
                change.timeMillis(),
                change.origin(),
                node == null ? Integer.toUnsignedString(change.origin()) : node,
                by,
                SaveTrace.originOf(by, change.traces()),
                change.takeover(),
                Optional.ofNullable(row.text("undone_names"))
                        .map(UndoneChanges::decode)
                        .filter(undone -> undone.count() > 1 || !isOfSeveral),
                change.client(),
                change.route());
    }

    Optional<ChangeHead> head(long id) throws IOException {
        return database.first(HEAD, ChangeReader::head, id);
    }

    NodeNames nodes() throws IOException {
        Map<Integer, String> names = new HashMap<>();
        database.list(
                        "SELECT id, name FROM nodes",
                        row -> Map.entry((int) row.number(1), row.text(2)))
                .forEach(node -> names.put(node.getKey(), node.getValue()));
        return new NodeNames(names);
    }

    Change change(ChangeHead head) throws IOException {
        return change(head, _ -> true, UnaryOperator.identity(), false);
    }

    /**
     * A part of a change.
     *
     * @param mayBeWanted tests a file before its objects are read
     * @param part narrows the change; a very large one, file by file
     * @param needsObjects whether all files are read with their objects, however many they are
     */
    Change change(
            ChangeHead head, FileTest mayBeWanted, UnaryOperator<Change> part, boolean needsObjects)
            throws IOException {
        Map<String, PathRow> rows = paths(head);
        Map<Long, String> pathsOfGuests = new HashMap<>();
        for (PathRow row : rows.values()) {
            if (row.isGuest() && !row.isPassedThrough()) {
                pathsOfGuests.put(row.guest().get().life(), row.path());
            }
        }

        List<FileRows> all = files(rows);
        List<ChangedFile> files = new ArrayList<>();
        if (all.size() <= FILES_WITH_OBJECTS_MAX) {
            Map<String, List<ObjectChange>> objects = objects(pathsOfGuests, "", head.firstIndex());
            for (FileRows one : all) {
                files.add(file(one.from(), one.to(), objects));
            }
            return part.apply(new Change(head, files, Cleanups.in(database, head, files)));
        }
        for (FileRows one : all) {
            ChangedFile file = file(one.from(), one.to(), Map.of());
            if (!mayBeWanted.test(file)) {
                continue;
            }
            boolean isWithinLimit = !mayAbridge || files.size() < FILES_WITH_OBJECTS_MAX;
            if (needsObjects || isWithinLimit || file.guest().isEmpty()) {
                file = file(one.from(), one.to(), objectsOf(head, one.to(), pathsOfGuests));
            } else {
                file = asLines(file);
            }
            files.addAll(
                    part.apply(new Change(head, List.of(file), Optional.empty(), List.of()))
                            .files());
        }
        return new Change(head, files, Optional.empty(), List.of());
    }

    /** Pairs the two paths of each move, and drops those that the change only passed through. */
    private static List<FileRows> files(Map<String, PathRow> rows) {
        Map<Long, PathRow> leftByGuests = new HashMap<>();
        for (PathRow row : rows.values()) {
            if (row.isGuest() && row.isGone()) {
                leftByGuests.put(row.guest().get().life(), row);
            }
        }
        Map<String, PathRow> sources = new HashMap<>(); // by the path that each was moved to
        for (PathRow row : List.copyOf(rows.values())) {
            PathRow source =
                    row.isGuest() ? leftByGuests.get(row.guest().get().life()) : source(row, rows);
            if (source != null && !row.was().exists() && row.now().exists()) {
                sources.put(row.path(), source);
                rows.remove(source.path());
            }
        }
        return rows.values().stream()
                .filter(row -> !row.isPassedThrough())
                .map(row -> new FileRows(sources.getOrDefault(row.path(), row), row))
                .toList();
    }

    private static ChangedFile asLines(ChangedFile file) {
        return new ChangedFile(
                file.pathBefore(),
                file.pathAfter(),
                file.indexBefore(),
                file.indexAfter(),
                false,
                file.guest(),
                List.of(),
                true);
    }

    private static PathRow source(PathRow target, Map<String, PathRow> rows) {
        PathRow row = rows.get(target.source());
        // It may have had other names in between, also in a circle.
        for (int i = 0; i < rows.size() && row != null && !row.was().exists(); i++) {
            row = rows.get(row.source());
        }
        return row != null && row.isGone() ? row : null;
    }

    private ChangedFile file(PathRow from, PathRow to, Map<String, List<ObjectChange>> objects)
            throws IOException {
        List<ObjectChange> own = new ArrayList<>(objects.getOrDefault(from.path(), List.of()));
        boolean isMoved = !from.path().equals(to.path());
        if (isMoved) {
            own.addAll(objects.getOrDefault(to.path(), List.of()));
        }
        // The entries of a file are stored as the settings of an object of the kind FILE.
        List<SettingChange> entries =
                own.stream()
                        .filter(ChangeReader::isOfEntries)
                        .flatMap(object -> object.settings().stream())
                        .toList();
        own.removeIf(ChangeReader::isOfEntries);
        Optional<Owner> guest = to.guest().or(from::guest);
        if (guest.isPresent()) {
            guest = Optional.of(withValuesInEffect(guest.get(), own, to.last()));
        }
        return new ChangedFile(
                from.was().exists() ? Optional.of(from.path()) : Optional.empty(),
                to.now().exists() ? Optional.of(to.path()) : Optional.empty(),
                from.first() - 1,
                to.last(),
                from.was() == PathState.DIRECTORY || to.now() == PathState.DIRECTORY,
                guest,
                own,
                to.hasOtherLines(),
                isMoved ? List.of() : entries,
                aliases(own, from.first() - 1, to.last()));
    }

    /** A multipath device has its alias after the change; a removed one, its last alias. */
    private Map<ObjectKey, String> aliases(
            List<ObjectChange> objects, long indexBefore, long indexAfter) throws IOException {
        Map<ObjectKey, String> aliases = new HashMap<>();
        for (ObjectChange object : objects) {
            ObjectKey key = object.key();
            if (key.kind() == ObjectKind.MULTIPATH) {
                long id =
                        database.number(
                                "SELECT id FROM objects WHERE name = ? AND kind = 'multipath'",
                                key.name());
                valueAt(id, "alias", object.effect() == Effect.REMOVED ? indexBefore : indexAfter)
                        .ifPresent(alias -> aliases.put(key, alias));
            }
        }
        return aliases;
    }

    private static boolean isOfEntries(ObjectChange object) {
        return object.key().kind() == ObjectKind.FILE;
    }

    private Map<String, PathRow> paths(ChangeHead head) throws IOException {
        Map<String, PathRow> rows = new LinkedHashMap<>();
        database.list(
                        """
                        SELECT p.path, f.first, f.last, f.was, f.now, s.path, f.guest, f.guest_name,
                            f.has_other_lines, f.uid_was, f.uid_now,
                            (SELECT group_concat(uid) FROM uids WHERE object = f.guest)
                        FROM files f JOIN paths p ON p.id = f.path LEFT JOIN paths s ON s.id = f.source
                        WHERE f.change = ? ORDER BY f.last, p.path\
                        """,
                        row ->
                                new PathRow(
                                        row.text(1),
                                        row.number(2),
                                        row.number(3),
                                        PathState.ofCode(row.number(4)),
                                        PathState.ofCode(row.number(5)),
                                        row.text(6),
                                        row.flag(7)
                                                ? Optional.of(owner(head, row))
                                                : Optional.empty(),
                                        row.flag(9)),
                        head.firstIndex())
                .forEach(row -> rows.put(row.path(), row));
        return rows;
    }

    private Owner owner(ChangeHead head, Row file) throws IOException {
        long life = file.number(7);
        Optional<String> uidBefore =
                Optional.ofNullable(file.text(10)).filter(uid -> !uid.isEmpty());
        Optional<String> uidAfter =
                Optional.ofNullable(file.text(11)).filter(uid -> !uid.isEmpty());
        return new Owner(
                life,
                file.text(8),
                head.hasTask(TaskKind.ROLLBACK)
                        ? valueAt(life, "parent", file.number(3))
                        : Optional.empty(),
                Map.of(),
                Optional.of(new Event.UidChanged(uidBefore, uidAfter))
                        .filter(_ -> !uidBefore.equals(uidAfter)),
                Set.copyOf(ValueForm.SET.itemsOf(Optional.ofNullable(file.text(12)))));
    }

    private Owner withValuesInEffect(Owner guest, List<ObjectChange> sections, long index)
            throws IOException {
        Map<String, String> values = new HashMap<>();
        for (ObjectChange section : sections) {
            if (section.key().section().equals(ObjectKey.PENDING)) {
                for (SettingChange pending : section.settings()) {
                    valueAt(guest.life(), pending.name(), index)
                            .ifPresent(value -> values.put(pending.name(), value));
                }
            }
        }
        return new Owner(
                guest.life(), guest.name(), guest.parent(), values, guest.uid(), guest.uids());
    }

    /** The value of an object's setting after an entry. */
    private Optional<String> valueAt(long object, String setting, long index) throws IOException {
        return database.first(
                """
                SELECT %s FROM keys k JOIN facts f ON f.key = k.id JOIN texts t ON t.id = f.value
                WHERE k.section = '' AND k.name = ?3 AND f.object = ?1
                AND f.until > ?2 AND f.since <= ?2\
                """
                        .formatted(Texts.whole("t")),
                row -> row.text(1),
                object,
                index,
                setting);
    }

    private Map<String, List<ObjectChange>> objectsOf(
            ChangeHead head, PathRow file, Map<Long, String> pathsOfGuests) throws IOException {
        String guest = file.isGuest() ? Long.toString(GuestPath.parse(file.path()).id()) : "-";
        return objects(
                pathsOfGuests,
                "AND e.object IN (SELECT id FROM objects WHERE path = ? UNION SELECT id FROM objects WHERE name = ?)",
                head.firstIndex(),
                file.path(),
                guest);
    }

    /** The objects of a change by their paths; for a guest, by one that it had in that change. */
    private Map<String, List<ObjectChange>> objects(
            Map<Long, String> pathsOfGuests, String condition, Object... values)
            throws IOException {
        Map<Part, List<SettingChange>> parts = new LinkedHashMap<>();
        database.visit(
                """
                SELECT o.id, o.path, o.kind, o.name, k.section, k.name, e.old, e.new, old.text, new.text
                FROM edits e JOIN objects o ON o.id = e.object JOIN keys k ON k.id = e.key
                LEFT JOIN texts old ON old.id = e.old LEFT JOIN texts new ON new.id = e.new
                WHERE e.change = ? %s ORDER BY o.id, k.section, k.name\
                """
                        .formatted(condition),
                row -> {
                    ObjectKind kind = ObjectKind.ofLabel(row.text(3)).orElseThrow();
                    ObjectKey key = new ObjectKey(kind, row.text(4), row.text(5));
                    return parts.computeIfAbsent(
                                    new Part(row.number(1), row.text(2), key),
                                    _ -> new ArrayList<>())
                            .add(setting(kind, row));
                },
                values);
        Map<String, List<ObjectChange>> objects = new HashMap<>();
        parts.forEach((part, settings) ->
                objects.computeIfAbsent(
                                pathsOfGuests.getOrDefault(part.object(), part.path()),
                                _ -> new ArrayList<>())
                        .add(object(part.key(), settings)));
        return objects;
    }

    private SettingChange setting(ObjectKind kind, Row edit) throws IOException {
        String name = edit.text(6);
        ValueForm form = ValueForm.of(kind, name);
        Optional<String> before = Optional.ofNullable(edit.text(9));
        Optional<String> after = Optional.ofNullable(edit.text(10));
        boolean hasParts = edit.flag(7) != before.isPresent() || edit.flag(8) != after.isPresent();
        return hasParts
                ? Texts.change(database, name, form, edit.number(7), edit.number(8), mayAbridge)
                : new SettingChange(name, form, before, after);
    }

    private static ObjectChange object(ObjectKey key, List<SettingChange> settings) {
        SettingChange first = settings.getFirst(); // the empty name comes before all others
        if (!first.name().equals(ViewSchema.EXISTS)) {
            return new ObjectChange(key, Effect.CHANGED, settings);
        }
        Effect effect = first.after().isPresent() ? Effect.ADDED : Effect.REMOVED;
        return new ObjectChange(key, effect, settings.subList(1, settings.size()));
    }
}
