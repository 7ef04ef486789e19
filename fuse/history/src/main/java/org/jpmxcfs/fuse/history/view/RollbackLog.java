package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Keeps the rows that steps replace, so that the newest steps can be taken out of the view again.
 *
 * <p>Triggers write the log while the table {@code logged_step} has a row. Texts, paths, keys and
 * authors are only ever added, so they need no log.
 */
final class RollbackLog {
    private static final List<String> TABLES =
            List.of(
                    "change_log",
                    "steps",
                    "gaps",
                    "files",
                    "objects",
                    "facts",
                    "edits",
                    "uids",
                    "memberships",
                    "defects");

    /** A logged table. The columns of its primary key come first. */
    private record Table(String name, List<String> columns, int keyCount) {
        String trigger(String event, String body) {
            return "CREATE TRIGGER %1$s_%2$s AFTER %2$s ON %1$s BEGIN %3$s END"
                    .formatted(name, event, body);
        }

        /** Logs the row {@code old}, or that the key of the row {@code new} was free. */
        String logging(String row) {
            boolean existed = row.equals("old");
            int count = existed ? columns.size() : keyCount;
            return "INSERT INTO rollback_log (entry, of_table, existed, %s) SELECT entry, '%s', %b, %s FROM logged_step;"
                    .formatted(slots(count), name, existed, firstColumns(row + ".", count));
        }

        /** Gives each logged key the state that it had before the entry {@code ?}. */
        List<String> restoring() {
            String logged =
                    "FROM rollback_log WHERE entry >= ? AND of_table = '%s'".formatted(name);
            return List.of(
                    "DELETE FROM %s WHERE (%s) IN (SELECT %s %s)"
                            .formatted(name, firstColumns("", keyCount), slots(keyCount), logged),
                    "INSERT INTO %s SELECT %s FROM (SELECT min(rowid), * %s GROUP BY %s) WHERE existed"
                            .formatted(name, slots(columns.size()), logged, slots(keyCount)));
        }

        private String firstColumns(String prefix, int count) {
            return columns.stream()
                    .limit(count)
                    .map(prefix::concat)
                    .collect(Collectors.joining(", "));
        }
    }

    private final DerivedDatabase database;
    private final List<Table> tables = new ArrayList<>();

    RollbackLog(DerivedDatabase database) throws IOException {
        this.database = database;
        for (String name : TABLES) {
            List<String> columns =
                    database.list(
                            "SELECT name FROM pragma_table_info(?)", row -> row.text(1), name);
            long keyCount = database.number("SELECT max(pk) FROM pragma_table_info(?)", name);
            tables.add(new Table(name, columns, (int) keyCount));
        }
    }

    private static String slots(int count) {
        return IntStream.range(0, count).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    }

    /** Adds the log and its triggers to a new view. */
    void create() throws IOException {
        int width = tables.stream().mapToInt(table -> table.columns().size()).max().orElseThrow();
        database.runOnce("CREATE TABLE logged_step (entry INTEGER)");
        database.runOnce(
                "CREATE TABLE rollback_log (entry, of_table, existed, %s)".formatted(slots(width)));
        database.runOnce("CREATE INDEX rollback_log_by_entry ON rollback_log (entry)");
        for (Table table : tables) {
            database.runOnce(table.trigger("INSERT", table.logging("new")));
            database.runOnce(table.trigger("DELETE", table.logging("old")));
            database.runOnce(table.trigger("UPDATE", table.logging("old") + table.logging("new")));
        }
    }

    /** Logs what is written from now on as the work of this step. */
    void begin(long entry) throws IOException {
        database.run("INSERT INTO logged_step VALUES (?)", entry);
    }

    void end() throws IOException {
        database.run("DELETE FROM logged_step");
    }

    /** The entry of the oldest logged step. */
    OptionalLong oldest() throws IOException {
        long entry = database.number("SELECT min(entry) FROM rollback_log");
        return entry == 0 ? OptionalLong.empty() : OptionalLong.of(entry);
    }

    /** Takes the steps from this entry on out of the view. All of them must be logged. */
    void rollBack(long entry) throws IOException {
        for (Table table : tables) {
            for (String statement : table.restoring()) {
                database.run(statement, entry);
            }
        }
        database.run("DELETE FROM rollback_log WHERE entry >= ?", entry);
    }

    void forgetBefore(long entry) throws IOException {
        database.run("DELETE FROM rollback_log WHERE entry < ?", entry);
    }
}
