package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/** The numbers that stand for texts in the view. A text that has none yet gets one. */
final class ViewIds {
    private static final int CACHED_MAX = 32 << 10;
    private static final int CACHED_CHARS_MAX = 128;

    /** The statements that find a row by its columns, and that add it. */
    private record Table(String select, String insert) {
        static Table of(String name, String... columns) {
            return new Table(
                    "SELECT id FROM %s WHERE %s = ?"
                            .formatted(name, String.join(" = ? AND ", columns)),
                    "INSERT INTO %s (%s) VALUES (?%s)"
                            .formatted(
                                    name,
                                    String.join(", ", columns),
                                    ", ?".repeat(columns.length - 1)));
        }
    }

    private record Row(Table table, List<Object> values) {}

    private static final Table PATHS = Table.of("paths", "path");
    private static final Table KEYS = Table.of("keys", "section", "name");
    private static final Table TEXTS = Table.of("texts", "hash", "text");
    private static final Table PARTS = Table.of("texts", "hash", "parts");
    private static final Table AUTHORS =
            Table.of("authors", "uid", "login_uid", "program", "api_user");

    private final DerivedDatabase database;
    private final Map<Row, Long> cached = new HashMap<>();
    private final Map<String, Long> texts = new HashMap<>();

    ViewIds(DerivedDatabase database) {
        this.database = database;
    }

    long path(String path) throws IOException {
        return cached(PATHS, path);
    }

    long key(String section, String setting) throws IOException {
        return cached(KEYS, section, setting);
    }

    long text(String text) throws IOException {
        Long id = texts.get(text);
        if (id == null) {
            id = stored(TEXTS, text.hashCode(), text);
            if (text.length() <= CACHED_CHARS_MAX) {
                makeRoom();
                texts.put(text, id);
            }
        }
        return id;
    }

    /** A value that {@link Texts} has cut. */
    long parts(String parts) throws IOException {
        return stored(PARTS, parts.hashCode(), parts);
    }

    long author(Author by) throws IOException {
        return cached(AUTHORS, by.uid(), by.loginUid(), by.program(), by.apiUser());
    }

    /** Frees the memory of the numbers that were looked up. */
    void forget() {
        cached.clear();
        texts.clear();
    }

    private void makeRoom() {
        if (cached.size() + texts.size() >= CACHED_MAX) {
            forget();
        }
    }

    private long cached(Table table, Object... values) throws IOException {
        Row row = new Row(table, List.of(values));
        Long id = cached.get(row);
        if (id == null) {
            makeRoom();
            id = stored(table, values);
            cached.put(row, id);
        }
        return id;
    }

    private long stored(Table table, Object... values) throws IOException {
        long id = database.number(table.select(), values);
        if (id != 0) {
            return id;
        }
        database.run(table.insert(), values);
        return database.number("SELECT last_insert_rowid()");
    }
}
