package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.view.ChangedFile.Owner;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.objects.ValueForm;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase.Row;
import org.jpmxcfs.materializer.views.GuestPath;

/** Reads changes from the rows of the view. */
final class ChangeReader {
    static final String HEAD_COLUMNS =
            """
            c.number, c.id, c.time_millis, c.origin, n.name, a.uid, a.login_uid, c.pid, a.program,
            a.api_user, c.task, c.takeover""";

    static final int HEAD_COLUMN_COUNT = 12;

    static final String HEAD_TABLES =
            "change_log c CROSS JOIN authors a ON a.id = c.author LEFT JOIN nodes n ON n.id = c.origin";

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

    /** A section of an object of the view, which has or last had a path. */
    private record Part(long object, String path, ObjectKey key) {}

    private final DerivedDatabase database;

    ChangeReader(DerivedDatabase database) {
        this.database = database;
    }

    /** Reads a row that begins with {@link #HEAD_COLUMNS}. */
    static ChangeHead head(Row row) throws IOException {
        int origin = (int) row.number(4);
        String node = row.text(5);
        return new ChangeHead(
                row.number(1),
                row.number(2),
                row.number(3),
                origin,
                node == null ? Integer.toUnsignedString(origin) : node,
                new Author(
                        (int) row.number(6),
                        (int) row.number(7),
                        (int) row.number(8),
                        row.text(9),
                        row.text(10),
                        row.text(11)),
                Optional.ofNullable(row.text(12)));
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
        Map<String, PathRow> rows = paths(head);
        Map<Long, PathRow> leftByGuests = new HashMap<>();
        Map<Long, String> pathsOfGuests = new HashMap<>();
        for (PathRow row : rows.values()) {
            if (row.isGuest() && !row.isPassedThrough()) {
                pathsOfGuests.put(row.guest().get().life(), row.path());
                if (row.isGone()) {
                    leftByGuests.put(row.guest().get().life(), row);
                }
            }
        }
        Map<String, List<ObjectChange>> objects = objects(head.firstIndex(), pathsOfGuests);
        // The two paths of a move are one file.
        Map<String, PathRow> sources = new HashMap<>(); // by the path that each was moved to
        for (PathRow row : List.copyOf(rows.values())) {
            PathRow source =
                    row.isGuest() ? leftByGuests.get(row.guest().get().life()) : source(row, rows);
            if (source != null && !row.was().exists() && row.now().exists()) {
                sources.put(row.path(), source);
                rows.remove(source.path());
            }
        }
        List<ChangedFile> files = new ArrayList<>();
        for (PathRow row : rows.values()) {
            if (!row.isPassedThrough()) {
                files.add(file(sources.getOrDefault(row.path(), row), row, objects));
            }
        }
        return new Change(head, files);
    }

    private static PathRow source(PathRow target, Map<String, PathRow> rows) {
        PathRow row = rows.get(target.source());
        // It may have had other names in between, also in a circle.
        for (int i = 0; i < rows.size() && row != null && !row.was().exists(); i++) {
            row = rows.get(row.source());
        }
        return row != null && row.isGone() ? row : null;
    }

    private static ChangedFile file(
            PathRow from, PathRow to, Map<String, List<ObjectChange>> objects) {
        List<ObjectChange> own = new ArrayList<>(objects.getOrDefault(from.path(), List.of()));
        boolean isMoved = !from.path().equals(to.path());
        if (isMoved) {
            own.addAll(objects.getOrDefault(to.path(), List.of()));
        }
        return new ChangedFile(
                from.was().exists() ? Optional.of(from.path()) : Optional.empty(),
                to.now().exists() ? Optional.of(to.path()) : Optional.empty(),
                from.first() - 1,
                to.last(),
                from.was() == PathState.DIRECTORY || to.now() == PathState.DIRECTORY,
                to.guest().or(from::guest),
                own,
                to.hasOtherLines());
    }

    private Map<String, PathRow> paths(ChangeHead head) throws IOException {
        Map<String, PathRow> rows = new LinkedHashMap<>();
        database.list(
                        """
                        SELECT p.path, f.first, f.last, f.was, f.now, s.path, f.guest, f.guest_name,
                            f.has_other_lines
                        FROM files f JOIN paths p ON p.id = f.path LEFT JOIN paths s ON s.id = f.source
                        WHERE f.change = ? ORDER BY f.last, p.path""",
                        row ->
                                new PathRow(
                                        row.text(1),
                                        row.number(2),
                                        row.number(3),
                                        PathState.ofCode(row.number(4)),
                                        PathState.ofCode(row.number(5)),
                                        row.text(6),
                                        row.flag(7)
                                                ? Optional.of(
                                                        owner(
                                                                head,
                                                                row.number(7),
                                                                row.text(8),
                                                                row.number(3)))
                                                : Optional.empty(),
                                        row.flag(9)),
                        head.firstIndex())
                .forEach(row -> rows.put(row.path(), row));
        return rows;
    }

    private Owner owner(ChangeHead head, long life, String name, long index) throws IOException {
        if (!head.isRollback()) {
            return new Owner(life, name, Optional.empty());
        }
        return new Owner(
                life,
                name,
                database.first(
                        """
                        SELECT t.text FROM keys k JOIN facts f ON f.key = k.id JOIN texts t ON t.id = f.value
                        WHERE k.section = '' AND k.name = 'parent' AND f.object = ?1
                        AND f.until > ?2 AND f.since <= ?2""",
                        row -> row.text(1),
                        life,
                        index));
    }

    /** The objects of a change by their paths; for a guest, by one that it had in that change. */
    private Map<String, List<ObjectChange>> objects(long change, Map<Long, String> pathsOfGuests)
            throws IOException {
        Map<Part, List<SettingChange>> parts = new LinkedHashMap<>();
        database.visit(
                """
                SELECT o.id, o.path, o.kind, o.name, k.section, k.name, old.text, new.text
                FROM edits e JOIN objects o ON o.id = e.object JOIN keys k ON k.id = e.key
                LEFT JOIN texts old ON old.id = e.old LEFT JOIN texts new ON new.id = e.new
                WHERE e.change = ? ORDER BY o.id, k.section, k.name""",
                row -> {
                    ObjectKind kind = ObjectKind.ofLabel(row.text(3)).orElseThrow();
                    ObjectKey key = new ObjectKey(kind, row.text(4), row.text(5));
                    String name = row.text(6);
                    return parts.computeIfAbsent(
                                    new Part(row.number(1), row.text(2), key),
                                    part -> new ArrayList<>())
                            .add(
                                    new SettingChange(
                                            name,
                                            ValueForm.of(kind, name),
                                            Optional.ofNullable(row.text(7)),
                                            Optional.ofNullable(row.text(8))));
                },
                change);
        Map<String, List<ObjectChange>> objects = new HashMap<>();
        parts.forEach(
                (part, settings) ->
                        objects.computeIfAbsent(
                                        pathsOfGuests.getOrDefault(part.object(), part.path()),
                                        path -> new ArrayList<>())
                                .add(object(part.key(), settings)));
        return objects;
    }

    private static ObjectChange object(ObjectKey key, List<SettingChange> settings) {
        SettingChange first = settings.get(0); // the empty name comes before all others
        if (!first.name().equals(ViewSchema.EXISTS)) {
            return new ObjectChange(key, Effect.CHANGED, settings);
        }
        Effect effect = first.after().isPresent() ? Effect.ADDED : Effect.REMOVED;
        return new ObjectChange(key, effect, settings.subList(1, settings.size()));
    }
}
