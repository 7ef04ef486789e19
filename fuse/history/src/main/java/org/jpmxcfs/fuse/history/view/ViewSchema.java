package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/** The tables of the view. A view of another {@link #FORMAT} is built again, never migrated. */
final class ViewSchema {
    /** Raise it with each change of the tables, or of what the same journal puts into them. */
    static final int FORMAT = 25;

    /** The end of a fact that still holds, or of a guest that still exists. */
    static final long OPEN = Long.MAX_VALUE;

    /** The setting that says only that its object, or section, exists. */
    static final String EXISTS = "";

    private static final String TABLES =
            """
            -- One row. The view has all entries up to position; later ones may have changed nothing.
            CREATE TABLE state (
                journal TEXT, redactions INTEGER, base INTEGER, position INTEGER, tree TEXT,
                settings TEXT, last_gap TEXT);
            CREATE TABLE nodes (id INTEGER PRIMARY KEY, name TEXT);
            CREATE TABLE authors (
                id INTEGER PRIMARY KEY, uid INTEGER, login_uid INTEGER, program TEXT, api_user TEXT,
                UNIQUE (api_user, program, uid, login_uid));
            CREATE TABLE paths (id INTEGER PRIMARY KEY, path TEXT UNIQUE);
            CREATE TABLE keys (id INTEGER PRIMARY KEY, section TEXT, name TEXT, UNIQUE (name, section));
            -- Each value once, with its secret masked. A long one has parts, and no text; see Texts.
            CREATE TABLE texts (id INTEGER PRIMARY KEY, hash INTEGER, text TEXT, parts TEXT);
            CREATE INDEX texts_by_hash ON texts (hash);

            -- The id of a change is its first entry, and its number the last one so far. Of a request
            -- to the API that is no task there are only a RequestId and the route, because it has
            -- values. For the last columns, see OpenChange.
            CREATE TABLE change_log (
                id INTEGER PRIMARY KEY, number INTEGER, time_millis INTEGER, origin INTEGER,
                author INTEGER, pid INTEGER, task TEXT, request INTEGER, takeover TEXT,
                seconds INTEGER, first_seconds INTEGER, client TEXT, saver INTEGER, lock INTEGER,
                traces INTEGER, undone TEXT, route TEXT);
            CREATE INDEX changes_by_number ON change_log (number);
            CREATE INDEX changes_by_time ON change_log (time_millis, number);
            -- A change has the name of its first step, and is found by that of any step. ChangeBounds
            -- of later releases reads this table, and the journal and position in the state.
            CREATE TABLE steps (
                entry INTEGER PRIMARY KEY, change INTEGER, name INTEGER, version INTEGER);
            CREATE INDEX steps_by_name ON steps (name);
            -- A row for each state transfer, and one for the journal's base; see Coverage.
            CREATE TABLE gaps (
                entry INTEGER PRIMARY KEY, version_before INTEGER, version_after INTEGER,
                from_millis INTEGER, to_millis INTEGER, is_deleted INTEGER, is_replacement INTEGER);

            -- No other change touches a path between its first and last entry. The uids of a guest are
            -- NULL unless it lost or replaced one, and empty where it had none.
            CREATE TABLE files (
                change INTEGER, path INTEGER, first INTEGER, last INTEGER, was INTEGER, now INTEGER,
                source INTEGER, guest INTEGER, guest_name TEXT, has_other_lines INTEGER,
                is_opaque INTEGER, uid_was TEXT, uid_now TEXT, PRIMARY KEY (change, path)) WITHOUT ROWID;
            CREATE INDEX files_by_path ON files (path);
            CREATE INDEX files_by_guest ON files (guest) WHERE guest != 0;
            CREATE INDEX opaque_files ON files (change) WHERE is_opaque;

            -- A row for each life of a guest, and one for each other name that an object ever had.
            -- A file with entries is one object of the kind "file", which only changes show.
            CREATE TABLE objects (
                id INTEGER PRIMARY KEY, kind TEXT, name TEXT, path TEXT, guest_name TEXT,
                since INTEGER, until INTEGER, is_destroyed INTEGER, moved_away_millis INTEGER,
                uid TEXT);
            CREATE INDEX objects_by_name ON objects (name);
            CREATE INDEX objects_by_path ON objects (path);

            -- A setting has a value after the entries from since to before until. The change that set
            -- it is 0 if it is unknown.
            CREATE TABLE facts (
                object INTEGER, key INTEGER, until INTEGER, since INTEGER, value INTEGER,
                set_by INTEGER, PRIMARY KEY (object, key, until)) WITHOUT ROWID;
            CREATE INDEX facts_by_value ON facts (value);

            -- What a change did to a setting, all steps taken together. A value is 0 where there was
            -- none. Equal values are a secret that has changed.
            CREATE TABLE edits (
                change INTEGER, object INTEGER, key INTEGER, old INTEGER, new INTEGER,
                old_set_by INTEGER, PRIMARY KEY (change, object, key)) WITHOUT ROWID;
            CREATE INDEX edits_by_key ON edits (key, object);

            -- A guest has a uid after the entries from since to before until. It is no setting, and
            -- the last one stays open when the guest is destroyed.
            CREATE TABLE uids (
                object INTEGER, until INTEGER, since INTEGER, uid TEXT,
                PRIMARY KEY (object, until)) WITHOUT ROWID;

            -- An entry that may have put the guest with an id into a job, pool or HA rule, or taken it
            -- out; see Memberships.
            CREATE TABLE memberships (
                guest INTEGER, entry INTEGER, PRIMARY KEY (guest, entry)) WITHOUT ROWID;

            -- The code has failed on a file. Its objects are stale until its next step.
            CREATE TABLE defects (
                entry INTEGER, path TEXT, is_stale INTEGER, PRIMARY KEY (entry, path)) WITHOUT ROWID;
            CREATE INDEX stale_paths ON defects (path) WHERE is_stale;
            """;

    private static final List<String> UP_TO_BASE =
            List.of(
                    "DELETE FROM change_log WHERE id <= ?1",
                    "DELETE FROM steps WHERE change <= ?1",
                    "DELETE FROM gaps WHERE entry <= ?1",
                    "DELETE FROM files WHERE change <= ?1",
                    "DELETE FROM edits WHERE change <= ?1",
                    "DELETE FROM facts WHERE until <= ?1",
                    "DELETE FROM uids WHERE until <= ?1",
                    "DELETE FROM memberships WHERE entry <= ?1",
                    "DELETE FROM defects WHERE entry <= ?1 AND NOT is_stale",
                    "UPDATE state SET base = ?1");

    private static final List<String> UNUSED =
            List.of(
                    "DELETE FROM objects WHERE id NOT IN (SELECT object FROM facts)",
                    "DELETE FROM uids WHERE object NOT IN (SELECT id FROM objects)",
                    Texts.DELETE_UNUSED,
                    "DELETE FROM keys WHERE id NOT IN (SELECT key FROM facts)",
                    "DELETE FROM authors WHERE id NOT IN (SELECT author FROM change_log)",
                    "DELETE FROM paths WHERE id NOT IN (SELECT path FROM files)");

    /** A row of {@code change_log}. */
    record ChangeRow(
            long id,
            long number,
            long timeMillis,
            int origin,
            long author,
            int pid,
            String task,
            long request,
            Optional<String> takeover,
            long seconds,
            long firstSeconds,
            String client,
            long saver,
            long lock,
            long traces,
            Optional<String> undone,
            String route) {

        /** Reads a result that has all columns of the table, under their names. */
        static ChangeRow read(DerivedDatabase.Row row) throws IOException {
            return new ChangeRow(
                    row.number("id"),
                    row.number("number"),
                    row.number("time_millis"),
                    (int) row.number("origin"),
                    row.number("author"),
                    (int) row.number("pid"),
                    row.text("task"),
                    row.number("request"),
                    Optional.ofNullable(row.text("takeover")),
                    row.number("seconds"),
                    row.number("first_seconds"),
                    row.text("client"),
                    row.number("saver"),
                    row.number("lock"),
                    row.number("traces"),
                    Optional.ofNullable(row.text("undone")),
                    row.text("route"));
        }

        void insertInto(DerivedDatabase database) throws IOException {
            database.run(
                    """
                    INSERT INTO change_log (
                        id, number, time_millis, origin, author, pid, task, request, takeover,
                        seconds, first_seconds, client, saver, lock, traces, undone, route)
                    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)\
                    """,
                    id,
                    number,
                    timeMillis,
                    origin,
                    author,
                    pid,
                    task,
                    request,
                    takeover.orElse(null),
                    seconds,
                    firstSeconds,
                    client,
                    saver,
                    lock,
                    traces,
                    undone.orElse(null),
                    route);
        }
    }

    private ViewSchema() {}

    static void create(DerivedDatabase database) throws IOException {
        for (String statement : TABLES.split(";\n", 0)) {
            database.runOnce(statement);
        }
        new RollbackLog(database).create();
        database.runOnce("PRAGMA user_version=" + FORMAT);
    }

    static boolean isIn(DerivedDatabase database) throws IOException {
        return database.number("PRAGMA user_version") == FORMAT;
    }

    /** Deletes what the journal no longer has: all that was over after its base. */
    static void dropUpTo(DerivedDatabase database, long base) throws IOException {
        for (String statement : UP_TO_BASE) {
            database.run(statement, base);
        }
        for (String statement : UNUSED) {
            database.run(statement);
        }
    }
}
