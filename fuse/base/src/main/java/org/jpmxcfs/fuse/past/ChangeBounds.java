package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.UUID;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which change each step belongs to. One thread.
 *
 * <p>Names and numbers of changes are quoted in mails and tickets. The view is rebuilt by each
 * release with that release's rules, so this file outlives it and overrides the rules. It holds
 * indexes and names, and no contents. Later releases must be able to read it.
 *
 * <p>A change is identified by the entry of its first step.
 */
public final class ChangeBounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeBounds.class);
    private static final int FORMAT = 1;

    /** In place of a step's name, if it comes from a view that had no names. */
    private static final long ANY_NAME = -1;

    private final DerivedDatabase database;
    private final long firstEntry;
    private boolean isWriting;

    private ChangeBounds(DerivedDatabase database, long lastIndex) throws IOException {
        this.database = database;
        if (database.number("PRAGMA user_version") == 0) {
            beginWriting();
            database.runOnce("CREATE TABLE start (entry INTEGER)");
            database.run("INSERT INTO start VALUES (?)", lastIndex + 1);
            // as_of is the last entry that was read when the change was decided.
            database.runOnce(
                    "CREATE TABLE steps (entry INTEGER PRIMARY KEY, name INTEGER, change INTEGER, as_of INTEGER)");
            database.runOnce("PRAGMA user_version=" + FORMAT);
            commit();
        }
        firstEntry = database.number("SELECT entry FROM start");
    }

    /**
     * Creates the file unless it exists, and so fixes {@link #firstEntry}. A daemon calls this
     * before it appends to its journal. A failure must not stop it: the view tries again.
     */
    public static void begin(DataDirectory data, long lastIndex) {
        try {
            if (Files.notExists(data.changeBounds())) {
                open(data.changeBounds(), lastIndex).close();
            }
        } catch (IOException e) {
            LOG.debug("{} was not created", data.changeBounds(), e);
        }
    }

    /**
     * Opens the file. One that is missing or damaged begins empty.
     *
     * @param lastIndex of the journal
     */
    public static ChangeBounds open(Path file, long lastIndex) throws IOException {
        if (Files.notExists(file.getParent())) {
            Files.createDirectory(file.getParent(), FileTree.OWNER_ONLY);
        }
        try {
            return openIntact(file, lastIndex);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            LOG.warn("{} is damaged; it is filled again from the view of the history", file);
            DerivedDatabase.delete(file);
            return openIntact(file, lastIndex);
        }
    }

    private static ChangeBounds openIntact(Path file, long lastIndex) throws IOException {
        DerivedDatabase database = DerivedDatabase.toWrite(file);
        try {
            return new ChangeBounds(database, lastIndex);
        } catch (IOException e) {
            database.close();
            throw e;
        }
    }

    /**
     * The first entry that was written while this file existed. A release that kept no bounds may
     * have shown the earlier ones, so they are grouped by its rules even if its view is lost.
     */
    public long firstEntry() {
        return firstEntry;
    }

    /** Copies the steps that are newer than all known ones from a view of any release. */
    public void adopt(Path view, UUID journal) throws IOException {
        if (Files.notExists(view)) {
            return;
        }
        try (DerivedDatabase shown = DerivedDatabase.toRead(view)) {
            long position =
                    shown.number(
                            "SELECT position FROM state WHERE journal = ?", journal.toString());
            boolean hasNames =
                    shown.number("SELECT 1 FROM pragma_table_info('steps') WHERE name = 'name'")
                            != 0;
            shown.visit(
                    "SELECT entry, %s, change FROM steps WHERE entry > ? AND entry <= ?"
                            .formatted(hasNames ? "name" : ANY_NAME),
                    step -> {
                        insert(step.number(1), step.number(2), step.number(3), position);
                        return true;
                    },
                    database.number("SELECT max(entry) FROM steps"),
                    position);
        } catch (StoreException e) {
            boolean isUnreadable =
                    e.reason() == StoreException.Reason.DAMAGED
                            || e.reason() == StoreException.Reason.FAILED;
            if (!isUnreadable || database.isDamaged()) {
                throw e;
            }
            LOG.debug("{} has no steps that can be read", view, e);
        }
        commit();
    }

    /**
     * The change of a step; empty if it is not decided. The name is compared because other entries
     * get the indexes of those that a power failure has cost.
     */
    public OptionalLong changeOf(long entry, ChangeName name) throws IOException {
        long change =
                database.number(
                        "SELECT change FROM steps WHERE entry = ? AND name IN (?, ?)",
                        entry,
                        name.code(),
                        ANY_NAME);
        return change == 0 ? OptionalLong.empty() : OptionalLong.of(change);
    }

    /** Decides the change of a step, with the knowledge of all entries up to {@code asOf}. */
    public void put(long entry, ChangeName name, long change, long asOf) throws IOException {
        insert(entry, name.code(), change, asOf);
    }

    private void insert(long entry, long name, long change, long asOf) throws StoreException {
        beginWriting();
        database.run("INSERT OR REPLACE INTO steps VALUES (?, ?, ?, ?)", entry, name, change, asOf);
    }

    /**
     * Forgets what was decided from a step on without the knowledge of a later entry, which names
     * the step's author.
     */
    public void reopen(long step, long authorEntry) throws IOException {
        beginWriting();
        database.run(
                "DELETE FROM steps WHERE entry BETWEEN ?1 AND ?2 AND as_of < ?2",
                step,
                authorEntry);
    }

    /** Forgets the steps that retention has deleted. */
    public void dropUpTo(long base) throws IOException {
        if (database.number("SELECT 1 FROM steps WHERE entry <= ?", base) != 0) {
            beginWriting();
            database.run("DELETE FROM steps WHERE entry <= ?", base);
            commit();
        }
    }

    private void beginWriting() throws StoreException {
        if (!isWriting) {
            database.begin();
            isWriting = true;
        }
    }

    public void commit() throws StoreException {
        if (isWriting) {
            database.commit();
            isWriting = false;
        }
    }

    /** Whether the file was neither deleted nor replaced since it was opened. */
    public boolean isInPlace() {
        return database.isInPlace();
    }

    /** Discards what is not committed, and the whole file if it was found damaged. */
    @Override
    public void close() throws StoreException {
        try (database) {
            if (database.isDamaged()) {
                database.discard();
            }
        }
    }
}
