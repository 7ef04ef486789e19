package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.view.FactRecorder.Cause;
import org.jpmxcfs.fuse.history.view.ObjectRecorder.Life;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/** Writes steps to the view, each as a new change or as a part of a recent one. */
final class ChangeRecorder {
    private final DerivedDatabase database;
    private final ViewIds ids;
    private final ObjectRecorder objects;
    private final ChangeGrouping grouping = new ChangeGrouping();

    /** Continues a view, so that a restart divides no change. */
    ChangeRecorder(DerivedDatabase database) throws IOException {
        this.database = database;
        this.ids = new ViewIds(database);
        this.objects = new ObjectRecorder(database, ids);
        List<OpenChange> newestFirst =
                database.list(
                        "SELECT %s, c.request_hash FROM %s ORDER BY c.number DESC LIMIT ?"
                                .formatted(ChangeReader.HEAD_COLUMNS, ChangeReader.HEAD_TABLES),
                        this::reopened,
                        ChangeGrouping.OPEN_MAX);
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            OpenChange change = newestFirst.get(i);
            // A long task may have touched a file before a change that ended earlier.
            List<String> newestOn =
                    database.list(
                            """
                            SELECT p.path FROM files f JOIN paths p ON p.id = f.path
                            WHERE f.change = ?1 AND NOT EXISTS (
                                SELECT 1 FROM files later
                                WHERE later.path = f.path AND later.change > ?1 AND later.last > f.last)""",
                            row -> row.text(1),
                            change.id);
            grouping.add(change, newestOn);
        }
    }

    private OpenChange reopened(DerivedDatabase.Row row) throws IOException {
        ChangeHead head = ChangeReader.head(row);
        OpenChange change =
                new OpenChange(head.firstIndex(), head.origin(), head.takeover().isPresent());
        change.number = head.number();
        change.timeMillis = head.timeMillis();
        change.by = head.by();
        change.requestHash = (int) row.number(ChangeReader.HEAD_COLUMN_COUNT + 1);
        database.visit(
                "SELECT p.path, f.now, f.is_opaque FROM files f JOIN paths p ON p.id = f.path WHERE f.change = ?",
                file -> {
                    change.leave(file.text(1), PathState.ofCode(file.number(2)));
                    if (file.flag(3)) {
                        change.opaquePaths.add(file.text(1));
                    }
                    return true;
                },
                change.id);
        return change;
    }

    LateAuthors lateAuthors() {
        return new LateAuthors(database, ids, grouping);
    }

    /** Records the state that the journal begins with. */
    void recordBase(List<FileStep> files, long index) throws IOException {
        objects.record(files, new Cause(index, Optional.empty()));
    }

    void record(Step step) throws IOException {
        Entry entry = step.entry();
        OpenChange change =
                grouping.continuedBy(step)
                        .orElseGet(
                                () ->
                                        new OpenChange(
                                                entry.index(),
                                                entry.origin(),
                                                step.takeover().isPresent()));
        change.number = entry.index();
        change.timeMillis = entry.timeMillis();
        if (saysMore(entry.by(), change.by)) {
            change.attributeTo(entry.by());
        }
        if (change.number != change.id) {
            database.run("DELETE FROM change_log WHERE id = ?", change.id);
        }
        database.run(
                "INSERT INTO change_log VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
                change.id,
                change.number,
                change.timeMillis,
                change.origin,
                ids.author(change.by),
                change.by.pid(),
                change.by.apiRequest(),
                change.requestHash,
                step.takeover().orElse(null));
        database.run("INSERT INTO steps VALUES (?, ?)", entry.index(), change.id);
        for (FileStep file : step.files()) {
            if (file.isOpaque() && !file.isUnchanged() && change.opaquePaths.add(file.path())) {
                unlist(change, file.path());
            }
        }
        Map<String, Life> lives =
                objects.record(step.files(), new Cause(entry.index(), Optional.of(change)));
        for (FileStep file : step.files()) {
            record(change, file, lives.getOrDefault(file.path(), new Life(0, "", "")));
            change.leave(file.path(), file.after().state());
        }
        grouping.add(change, step.files().stream().map(FileStep::path).toList());
    }

    /** A change has the author of its last step, but keeps a task, and a user once it has one. */
    private static boolean saysMore(Author next, Author present) {
        return next.isKnown()
                && present.apiRequest().isEmpty()
                && (present.apiUser().isEmpty() || !next.apiUser().isEmpty());
    }

    /** Forgets the settings that earlier steps changed in a file: the result is unknown now. */
    private void unlist(OpenChange change, String path) throws IOException {
        database.run(
                """
                DELETE FROM edits WHERE change = ?
                AND object IN (SELECT id FROM objects WHERE path = ?)
                AND NOT EXISTS (
                    SELECT 1 FROM keys k, objects o WHERE k.id = edits.key AND o.id = edits.object
                    AND o.kind IN ('vm', 'ct') AND (k.section = ? OR (k.section = '' AND k.name = ?)))""",
                change.id,
                path,
                GuestLife.LOCATION,
                ViewSchema.EXISTS);
    }

    private void record(OpenChange change, FileStep file, Life guest) throws IOException {
        database.run(
                """
                INSERT INTO files VALUES (?1, ?2, ?3, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)
                ON CONFLICT DO UPDATE SET
                    last = ?3, now = ?5, source = iif(?6 = 0, source, ?6),
                    guest = iif(?7 = 0, guest, ?7), guest_name = iif(?7 = 0, guest_name, ?8),
                    has_other_lines = has_other_lines OR ?9, is_opaque = ?10""",
                change.id,
                ids.path(file.path()),
                change.number,
                file.before().state().code(),
                file.after().state().code(),
                file.source().isPresent() ? ids.path(file.source().get()) : 0,
                guest.id(),
                guest.name(),
                file.hasOtherLines(),
                change.opaquePaths.contains(file.path()));
    }

    /** Frees the memory that only a backlog needs. */
    void rest() throws IOException {
        ids.forget();
        database.runOnce("PRAGMA shrink_memory");
    }
}
