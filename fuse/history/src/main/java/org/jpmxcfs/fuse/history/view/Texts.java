package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Stores values so that a change of a long list costs only the items around it.
 *
 * <p>A long value is cut into <i>chunks</i> after each item whose hash is a multiple of 16, as
 * backup programs cut files. An edit moves no other cut, so all other chunks are stored already.
 * The ids of the chunks are cut in the same way into <i>groups</i>, and the value's row has only
 * the ids of its groups, in the column {@code parts}. Chunks and groups are rows of {@code texts},
 * too. Equal values get the same id.
 */
final class Texts {
    /** Deletes the rows that no fact needs. */
    static final String DELETE_UNUSED =
            """
            WITH used AS (SELECT value AS id FROM facts),
            used_groups AS (SELECT DISTINCT g.value AS id FROM texts t, json_each(t.parts) g
                WHERE t.parts IS NOT NULL AND t.id IN used),
            used_chunks AS (SELECT c.value AS id FROM used_groups g
                CROSS JOIN texts t ON t.id = g.id CROSS JOIN json_each(t.text) c)
            DELETE FROM texts WHERE id NOT IN used AND id NOT IN used_groups AND id NOT IN used_chunks\
            """;

    private static final int UNCUT_CHARS_MAX = 512;

    /** About 2,000 items; see {@link #change}. */
    private static final int WHOLE_CHUNKS_MAX = 128;

    private static final int ITEMS_PER_CHUNK = 16;

    private Texts() {}

    /** The whole value of a row of {@code texts}, as an expression of SQL. */
    static String whole(String row) {
        return """
        coalesce(%1$s.text, (SELECT group_concat(chunk.text, '' ORDER BY g.key, c.key)
            FROM json_each(%1$s.parts) g CROSS JOIN texts grouped ON grouped.id = g.value
            CROSS JOIN json_each(grouped.text) c CROSS JOIN texts chunk ON chunk.id = c.value))\
        """
                .formatted(row);
    }

    /** Stores a value unless it is there, and returns its id. */
    static long store(ViewIds ids, String value, ValueForm form) throws IOException {
        if (value.length() <= UNCUT_CHARS_MAX) {
            return ids.text(value);
        }
        char separator = form == ValueForm.SET ? ',' : '\n';
        List<Long> groups = new ArrayList<>();
        List<Long> chunks = new ArrayList<>();
        int chunkStart = 0;
        for (int start = 0, end; start < value.length(); start = end) {
            int next = value.indexOf(separator, start);
            end = next < 0 ? value.length() : next + 1;
            int hash = mixed(value.substring(start, end).hashCode());
            boolean isLast = end == value.length();
            if (isLast || hash % ITEMS_PER_CHUNK == 0) {
                chunks.add(ids.text(value.substring(chunkStart, end)));
                chunkStart = end;
            }
            if (isLast || hash % (2 * ITEMS_PER_CHUNK * ITEMS_PER_CHUNK) == 0) {
                groups.add(ids.text(chunks.toString()));
                chunks.clear();
            }
        }
        return ids.parts(groups.toString());
    }

    /** Spreads the bits: the hashes of consecutive addresses differ only in their last ones. */
    private static int mixed(int hash) {
        return (int) ((hash * 0x9E3779B97F4A7C15L) >>> 40);
    }

    /**
     * The change of a setting between two values, given by their ids; 0 stands for none.
     *
     * @param mayAbridge whether two versions of a very long list may lack most items that both have
     */
    static SettingChange change(
            DerivedDatabase database,
            String name,
            ValueForm form,
            long before,
            long after,
            boolean mayAbridge)
            throws IOException {
        List<Long> from = chunks(database, before);
        List<Long> to = chunks(database, after);
        boolean isExcerpt =
                mayAbridge
                        && form.hasItems()
                        && Math.max(from.size(), to.size()) > WHOLE_CHUNKS_MAX;
        return new SettingChange(
                name,
                form,
                text(database, isExcerpt ? without(from, to) : from),
                text(database, isExcerpt ? without(to, from) : to));
    }

    /** The ids of a value's chunks; an uncut value is its only chunk. */
    private static List<Long> chunks(DerivedDatabase database, long id) throws IOException {
        if (id == 0) {
            return List.of();
        }
        List<Long> chunks =
                database.list(
                        """
                        SELECT c.value FROM texts t CROSS JOIN json_each(t.parts) g
                        CROSS JOIN texts grouped ON grouped.id = g.value
                        CROSS JOIN json_each(grouped.text) c WHERE t.id = ? ORDER BY g.key, c.key\
                        """,
                        row -> row.number(1),
                        id);
        return chunks.isEmpty() ? List.of(id) : chunks;
    }

    /** The last chunk always stays: it alone has no separator at its end. */
    private static List<Long> without(List<Long> chunks, List<Long> others) {
        Map<Long, Integer> unmatched = new HashMap<>();
        for (int i = 0; i < others.size() - 1; i++) {
            unmatched.merge(others.get(i), 1, Integer::sum);
        }
        List<Long> rest = new ArrayList<>();
        for (int i = 0; i < chunks.size(); i++) {
            if (i == chunks.size() - 1 || unmatched.merge(chunks.get(i), -1, Integer::sum) < 0) {
                rest.add(chunks.get(i));
            }
        }
        return rest;
    }

    private static Optional<String> text(DerivedDatabase database, List<Long> chunks)
            throws IOException {
        if (chunks.isEmpty()) {
            return Optional.empty();
        }
        return database.first(
                "SELECT group_concat(t.text, '' ORDER BY c.key) FROM json_each(?) c CROSS JOIN texts t ON t.id = c.value",
                row -> row.text(1),
                chunks.toString());
    }
}
