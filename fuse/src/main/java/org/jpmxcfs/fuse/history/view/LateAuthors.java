package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Gives the saves of an API worker their user, who is known only when the request has ended. Until
 * then each save is a change of its own, because the next one may be for another user. Now those of
 * the request become one change.
 */
final class LateAuthors {
    /** Moves the rows of the change {@code ?2} to the earlier change {@code ?1}. */
    private static final List<String> JOIN =
            List.of(
                    "UPDATE steps SET change = ?1 WHERE entry >= ?2 AND change = ?2",
                    """
                    UPDATE facts SET set_by = ?1 WHERE set_by = ?2
                    AND (object, key) IN (SELECT object, key FROM edits WHERE change = ?2)""",
                    "UPDATE edits SET old_set_by = ?1 WHERE change > ?2 AND old_set_by = ?2",
                    """
                    INSERT INTO edits SELECT ?1, object, key, old, new, old_set_by FROM edits
                    WHERE change = ?2 ON CONFLICT DO UPDATE SET new = excluded.new""",
                    """
                    INSERT INTO files SELECT ?1, path, first, last, was, now, source, guest, guest_name,
                        has_other_lines, is_opaque FROM files
                    WHERE change = ?2 ON CONFLICT DO UPDATE SET
                        last = excluded.last, now = excluded.now, guest_name = excluded.guest_name,
                        has_other_lines = has_other_lines OR excluded.has_other_lines""",
                    """
                    UPDATE change_log SET (number, time_millis) =
                        (SELECT number, time_millis FROM change_log WHERE id = ?2) WHERE id = ?1""");

    private final DerivedDatabase database;
    private final ViewIds ids;
    private final ChangeGrouping grouping;

    LateAuthors(DerivedDatabase database, ViewIds ids, ChangeGrouping grouping) {
        this.database = database;
        this.ids = ids;
        this.grouping = grouping;
    }

    /** The changes whose user an entry names, oldest first. Reads only. */
    List<ChangeHead> namedBy(LateAuthor late) throws IOException {
        List<ChangeHead> heads =
                new ArrayList<>(
                        database.list(
                                "SELECT %s FROM %s WHERE c.number BETWEEN ? AND ? ORDER BY c.number"
                                        .formatted(
                                                ChangeReader.HEAD_COLUMNS,
                                                ChangeReader.HEAD_TABLES),
                                ChangeReader::head,
                                late.firstIndex(),
                                late.lastIndex()));
        heads.removeIf(head -> !late.covers(head.number(), head.origin(), head.by()));
        return heads;
    }

    void record(LateAuthor late, List<ChangeHead> named) throws IOException {
        Optional<OpenChange> request = Optional.empty();
        for (ChangeHead head : named) {
            database.run(
                    "UPDATE change_log SET author = ?, request_hash = ? WHERE id = ?",
                    ids.author(late.by()),
                    late.by().apiRequest().hashCode(),
                    head.firstIndex());
            Optional<OpenChange> change = grouping.find(head.firstIndex());
            change.ifPresent(open -> open.attributeTo(late.by()));
            if (request.isPresent() && change.isPresent() && mayJoin(request.get(), change.get())) {
                join(request.get(), change.get());
            } else {
                request = change;
            }
        }
    }

    /** Whether both are readable, and no other change touched their files or guests in between. */
    private boolean mayJoin(OpenChange first, OpenChange next) throws IOException {
        long between =
                database.number(
                        """
                        SELECT count(*) FROM files a
                        CROSS JOIN files b ON b.change = ?2 AND b.path = a.path
                        CROSS JOIN steps s ON s.entry > a.last AND s.entry < b.first
                        CROSS JOIN files other ON other.change = s.change AND other.path = a.path
                        WHERE a.change = ?1 AND other.change NOT IN (?1, ?2)""",
                        first.id,
                        next.id);
        return between == 0
                && first.id < next.id
                && first.mayContinueGuestsAt(next.paths.keySet())
                && first.opaquePaths.isEmpty()
                && next.opaquePaths.isEmpty();
    }

    private void join(OpenChange first, OpenChange next) throws IOException {
        for (String statement : JOIN) {
            database.run(statement, first.id, next.id);
        }
        database.run("DELETE FROM edits WHERE change = ?", next.id);
        database.run("DELETE FROM files WHERE change = ?", next.id);
        database.run("DELETE FROM change_log WHERE id = ?", next.id);
        // What the second save took back is no edit; equal masks may be a secret that changed.
        database.run(
                """
                DELETE FROM edits WHERE change = ? AND old = new
                AND NOT EXISTS (SELECT 1 FROM texts WHERE id = new AND instr(text, ?))""",
                first.id,
                SecretSettings.MASK);
        grouping.join(first, next);
    }
}
