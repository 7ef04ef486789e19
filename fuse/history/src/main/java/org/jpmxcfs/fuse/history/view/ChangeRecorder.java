package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.view.FactRecorder.Cause;
import org.jpmxcfs.fuse.history.view.FileStep.Version;
import org.jpmxcfs.fuse.history.view.GuestRecorder.Life;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.fuse.history.view.ViewSchema.ChangeRow;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes steps to the view, each as a new change or as a part of a recent one.
 *
 * <p>No content stops it. If the code fails on a file, that is recorded as a file with lines, and
 * the entry is counted as a defect.
 */
final class ChangeRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeRecorder.class);

    private final RecentVersions versions = new RecentVersions();
    private final DerivedDatabase database;
    private final ViewIds ids;
    private final ObjectRecorder objects;
    private final long firstNewEntry;
    private ChangeGrouping grouping = new ChangeGrouping();
    private long replacedIndex; // the last entry that replaced the database; 0 if none did

    /**
     * Continues a view, so that a restart divides no change.
     *
     * @param firstNewEntry see {@link org.jpmxcfs.fuse.past.ChangeBounds#firstEntry}
     */
    ChangeRecorder(DerivedDatabase database, long firstNewEntry) throws IOException {
        this.firstNewEntry = firstNewEntry;
        this.database = database;
        this.ids = new ViewIds(database);
        this.objects = new ObjectRecorder(database, ids);
        reload();
    }

    /** Reads the recent changes from the view, as after a rollback. */
    void reload() throws IOException {
        ChangeGrouping earlier = grouping;
        grouping = new ChangeGrouping();
        replacedIndex = database.number("SELECT max(entry) FROM gaps WHERE is_replacement");
        List<OpenChange> newestFirst =
                database.list(
                        """
                        SELECT %s, (SELECT version FROM steps WHERE entry = c.number) AS last_version
                        FROM %s WHERE c.number >= ? AND NOT EXISTS (
                            SELECT 1 FROM files
                            WHERE change = c.id AND path = (SELECT id FROM paths WHERE path = ?))
                        ORDER BY c.number DESC LIMIT ?\
                        """
                                .formatted(ChangeReader.HEAD_COLUMNS, ChangeReader.HEAD_TABLES),
                        this::reopened,
                        replacedIndex,
                        HaQueue.PATH,
                        ChangeGrouping.OPEN_MAX);
        long firstId = newestFirst.stream().mapToLong(change -> change.id).min().orElse(0);
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            OpenChange change = newestFirst.get(i);
            earlier.find(change.id).ifPresent(same -> change.secrets.putAll(same.secrets));
            // Changes overlap, so one that began later or earlier may have touched a file last.
            // The first search is the cheap one, and leaves one change of each file to the second.
            List<String> newestOn =
                    database.list(
                            """
                            SELECT p.path FROM files f JOIN paths p ON p.id = f.path
                            WHERE f.change = ?1 AND NOT EXISTS (
                                SELECT 1 FROM files later
                                WHERE later.path = f.path AND later.change > ?1 AND later.last > f.last)
                            AND NOT EXISTS (
                                SELECT 1 FROM files older
                                WHERE older.path = f.path AND older.change BETWEEN ?2 AND ?1 AND older.last > f.last)\
                            """,
                            row -> row.text(1),
                            change.id,
                            firstId);
            grouping.add(change, newestOn);
        }
    }

    private OpenChange reopened(DerivedDatabase.Row row) throws IOException {
        ChangeHead head = ChangeReader.head(row);
        ChangeRow stored = ChangeRow.read(row);
        OpenChange change =
                new OpenChange(
                        head.firstIndex(),
                        head.origin(),
                        head.takeover().isPresent(),
                        stored.firstSeconds());
        change.number = head.number();
        change.by = head.by();
        change.client = head.client();
        change.traces = stored.traces();
        change.undone = head.undone();
        change.timeMillis = head.timeMillis();
        change.request = new RequestId(stored.request());
        change.seconds = stored.seconds();
        change.saver = stored.saver();
        change.lock = stored.lock();
        change.version = row.number("last_version");
        change.route = stored.route();
        database.visit(
                "SELECT p.path, f.now, f.is_opaque, f.was FROM files f JOIN paths p ON p.id = f.path WHERE f.change = ?",
                file -> {
                    change.leave(
                            file.text(1),
                            PathState.ofCode(file.number(4)),
                            PathState.ofCode(file.number(2)));
                    if (file.flag(3)) {
                        change.opaquePaths.add(file.text(1));
                    }
                    return true;
                },
                change.id);
        return change;
    }

    /**
     * Whether the database was replaced after a change began. Such a change never continues: the
     * versions and locks that tie its steps together are used again.
     */
    boolean isOfReplacedDatabase(long change) {
        return change < replacedIndex;
    }

    /** The changes before an entry whose first and last step a late author names. */
    List<ChangeHead> namedBy(LateAuthor late, long beforeIndex) throws IOException {
        return database
                .list(
                        "SELECT %s FROM %s WHERE c.number BETWEEN ? AND ?"
                                .formatted(ChangeReader.HEAD_COLUMNS, ChangeReader.HEAD_TABLES),
                        ChangeReader::head,
                        late.firstIndex(),
                        Math.min(late.lastIndex(), beforeIndex - 1))
                .stream()
                .filter(head -> head.undo().isEmpty()) // its note has named it
                .filter(head -> late.covers(head.firstIndex(), head.origin(), head.by()))
                .toList();
    }

    /** Gives those changes that author, and leaves their steps as they are. */
    void rename(LateAuthor late, long beforeIndex) throws IOException {
        for (ChangeHead head : namedBy(late, beforeIndex)) {
            RequestId request = RequestId.of(late);
            // As if its steps had had this author; see SaveTrace.evidence.
            boolean dropsTraces = ChangeOrigin.ofProgram(late.by()) == ChangeOrigin.PROXMOX;
            database.run(
                    "UPDATE change_log SET author = ?, pid = ?, task = ?, request = ?, client = ?, route = ?, traces = iif(?, 0, traces) WHERE id = ?",
                    ids.author(late.by()),
                    late.by().pid(),
                    OpenChange.taskOf(late.by()),
                    request.code(),
                    late.client(),
                    OpenChange.routeOf(late.by()),
                    dropsTraces,
                    head.firstIndex());
            grouping.find(head.firstIndex())
                    .ifPresent(open -> {
                        open.attributeTo(late.by(), request);
                        open.client = late.client();
                        open.traces = dropsTraces ? 0 : open.traces;
                    });
        }
    }

    /** Records the state that the journal begins with. */
    void recordBase(List<StepReader.Part> parts, long index) throws IOException {
        for (StepReader.Part part : parts) {
            record(parse(part, index), new Cause(index, Optional.empty()));
        }
    }

    /**
     * Records a step, and returns the id of its change.
     *
     * @param kept the change that it has been shown in, if any
     */
    long record(Step step, Optional<LateAuthor> late, OptionalLong kept) throws IOException {
        Entry written = late.map(named -> madeBy(step.entry(), named.by())).orElse(step.entry());
        Optional<UndoNote.Claim> claim = step.undo().apply(written);
        Entry entry = claim.map(UndoNote.Claim::entry).orElse(written);
        RequestId request =
                claim.map(RequestId::of)
                        .or(() -> late.map(RequestId::of))
                        .orElseGet(() -> RequestId.of(entry.by()));
        long traces = 0;
        List<StepReader.Part> parts = step.parts();
        Optional<OpenChange> continued = Optional.empty();
        // A request to HA is a change of its own. The grouping never sees it, so it divides none.
        boolean isRequest = false;
        if (step.transfer().isEmpty()) {
            List<FileStep> files = parse(parts.getFirst(), entry.index());
            parts = List.of(_ -> files); // parsed only once
            for (FileStep file : files) {
                traces |= step.trace().evidence(file, entry);
            }
            SaveTrace trace = entry.index() < firstNewEntry ? SaveTrace.NONE : step.trace();
            isRequest = files.stream().anyMatch(FileStep::isOfRequests);
            if (!isRequest) {
                continued =
                        grouping.continuedBy(
                                new ChangeGrouping.Next(
                                        entry, request, step.seconds(), files, trace),
                                kept);
            }
        }
        OpenChange change =
                continued.orElseGet(() ->
                        new OpenChange(
                                entry.index(),
                                entry.origin(),
                                step.transfer().isPresent(),
                                step.seconds()));
        change.number = entry.index();
        change.timeMillis = entry.timeMillis();
        change.noteSave(step.trace(), step.version());
        change.traces |= traces;
        boolean setsTime = entry.mutation() instanceof Mutation.SetMtime;
        change.seconds = setsTime ? Math.max(change.seconds, step.seconds()) : step.seconds();
        if (isMoreSpecific(entry.by(), change.by)) {
            change.attributeTo(entry.by(), request);
            change.undone = claim.flatMap(UndoNote.Claim::undone);
        } else if (change.undone.isPresent()) {
            // An undo of several changes names more of them with each part that it writes.
            change.undone = claim.flatMap(UndoNote.Claim::undone).or(() -> change.undone);
        }
        if (change.client.isEmpty() && written.by().apiUser().equals(change.by.apiUser())) {
            change.client = late.map(LateAuthor::client).orElse("");
        }
        if (change.number != change.id) {
            database.run("DELETE FROM change_log WHERE id = ?", change.id);
        }
        new ChangeRow(
                        change.id,
                        change.number,
                        entry.timeMillis(),
                        change.origin,
                        ids.author(change.by),
                        change.by.pid(),
                        change.by.apiRequest(),
                        change.request.code(),
                        step.transfer().map(StepReader.StateTransfer::reason),
                        change.seconds,
                        change.firstSeconds,
                        change.client,
                        change.saver,
                        change.lock,
                        change.traces,
                        change.undone.map(UndoneChanges::encoded),
                        change.route)
                .insertInto(database);
        database.run(
                "INSERT INTO steps VALUES (?, ?, ?, ?)",
                entry.index(),
                change.id,
                step.name().code(),
                step.version());
        if (step.transfer().isPresent()) {
            database.run(
                    "INSERT INTO gaps VALUES (?, ?, ?, ?, ?, ?, ?)",
                    entry.index(),
                    step.transfer().get().versionBefore(),
                    step.version(),
                    step.transfer().get().fromMillis(),
                    entry.timeMillis(),
                    step.transfer().get().isOfDamage(),
                    step.transfer().get().isReplacement());
            if (step.transfer().get().isReplacement()) {
                grouping = new ChangeGrouping();
                replacedIndex = entry.index();
            }
        }
        List<String> paths = new ArrayList<>();
        for (StepReader.Part part : parts) {
            List<FileStep> files = parse(part, entry.index());
            record(files, new Cause(entry.index(), Optional.of(change)));
            files.forEach(file -> paths.add(file.path()));
        }
        if (!isRequest) {
            grouping.add(change, paths);
        }
        return change.id;
    }

    private static Entry madeBy(Entry entry, Author by) {
        return new Entry(
                entry.index(),
                entry.term(),
                entry.origin(),
                entry.requestId(),
                entry.timeMillis(),
                by,
                entry.mutation());
    }

    private List<FileStep> parse(StepReader.Part part, long entry) throws IOException {
        Map<String, Throwable> failures = new HashMap<>();
        List<FileStep> files =
                part.read((path, raw) -> {
                    try {
                        return raw.content()
                                .map(content -> versions.ofFile(path, content.toBytes()))
                                .orElseGet(() -> Version.read(path, raw.state(), Optional.empty()));
                    } catch (RuntimeException | StackOverflowError defect) {
                        failures.put(path, defect);
                        return Version.unread(raw.state());
                    }
                });
        for (Map.Entry<String, Throwable> failure : failures.entrySet()) {
            noteDefect(entry, failure.getKey(), failure.getValue());
        }
        return files;
    }

    private void record(List<FileStep> parsed, Cause cause) throws IOException {
        List<FileStep> files = new ArrayList<>();
        for (FileStep file : parsed) {
            files.add(
                    takeStale(file.path())
                            ? file.withVersions(Version.unread(file.before().state()), file.after())
                            : file);
        }
        Optional<Map<String, Life>> lives = recordObjects(files, cause);
        if (lives.isEmpty()) {
            files.replaceAll(file ->
                    file.withVersions(
                            Version.unread(file.before().state()),
                            Version.unread(file.after().state())));
            lives = recordObjects(files, cause); // a guest may have come, gone or moved
        }
        if (cause.change().isPresent()) {
            OpenChange change = cause.change().get();
            for (FileStep file : files) {
                record(change, file, lives.orElse(Map.of()).getOrDefault(file.path(), Life.NONE));
                change.leave(file.path(), file.before().state(), file.after().state());
            }
        }
    }

    /** Empty after a defect, which leaves the objects as they were. */
    private Optional<Map<String, Life>> recordObjects(List<FileStep> files, Cause cause)
            throws IOException {
        if (cause.change().isPresent()) {
            OpenChange change = cause.change().get();
            for (FileStep file : files) {
                if (file.isOpaque() && !file.isUnchanged() && change.opaquePaths.add(file.path())) {
                    unlist(change, file.path());
                }
            }
        }
        Optional<Map<String, Life>> lives = Optional.empty();
        database.run("SAVEPOINT objects");
        try {
            lives = Optional.of(objects.record(files, cause));
        } catch (RuntimeException | StackOverflowError defect) {
            database.run("ROLLBACK TO objects");
            ids.forget();
            for (FileStep file : files) {
                noteDefect(cause.entry(), file.path(), defect);
            }
        }
        database.run("RELEASE objects");
        return lives;
    }

    /** The log has no message of the defect, which may quote a secret. */
    private void noteDefect(long entry, String path, Throwable defect) throws IOException {
        LOG.warn(
                "entry {} of {} is shown by lines; please report it: {} at {}",
                entry,
                Printable.path(path),
                defect.getClass().getName(),
                Stream.of(defect.getStackTrace()).limit(5).toList());
        database.run("INSERT OR IGNORE INTO defects VALUES (?, ?, 1)", entry, path);
    }

    /**
     * Whether the view may lack the last version of a file, so that it must be compared in full.
     */
    private boolean takeStale(String path) throws IOException {
        boolean isStale =
                database.number("SELECT 1 FROM defects WHERE path = ? AND is_stale", path) != 0;
        if (isStale) {
            database.run("UPDATE defects SET is_stale = 0 WHERE path = ? AND is_stale", path);
        }
        return isStale;
    }

    /** The entries that are shown by lines because the code has failed on them. */
    long countDefects() throws IOException {
        return database.number("SELECT count(DISTINCT entry) FROM defects");
    }

    /** A change has the author of its last step, but keeps a task, and a user once it has one. */
    private static boolean isMoreSpecific(Author next, Author present) {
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
                    AND o.kind IN ('vm', 'ct') AND (k.section = ? OR (k.section = '' AND k.name = ?)))\
                """,
                change.id,
                path,
                GuestLife.LOCATION,
                ViewSchema.EXISTS);
    }

    private void record(OpenChange change, FileStep file, Life guest) throws IOException {
        boolean isSecondOfId = guest.id() == 0 && GuestPath.parse(file.path()) != null;
        database.run(
                """
                INSERT INTO files VALUES (?1, ?2, ?3, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12)
                ON CONFLICT DO UPDATE SET
                    last = ?3, now = ?5, source = iif(?6 = 0, source, ?6),
                    guest = iif(?7 = 0, guest, ?7), guest_name = iif(?7 = 0, guest_name, ?8),
                    has_other_lines = has_other_lines OR ?9, is_opaque = ?10,
                    uid_was = coalesce(uid_was, ?11), uid_now = coalesce(?12, uid_now)\
                """,
                change.id,
                ids.path(file.path()),
                change.number,
                file.before().state().code(),
                file.after().state().code(),
                file.source().isPresent() ? ids.path(file.source().get()) : 0,
                guest.id(),
                guest.name(),
                file.hasOtherLines()
                        || guest.formerUid().isPresent()
                        || (isSecondOfId && !file.isUnchanged()),
                change.opaquePaths.contains(file.path()),
                guest.formerUid().orElse(null),
                guest.formerUid().map(_ -> guest.uid()).orElse(null));
    }

    /** Frees the memory that only a backlog needs. */
    void rest() throws IOException {
        ids.forget();
        database.runOnce("PRAGMA shrink_memory");
    }
}
