package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.DependentObjects;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.RowSearch;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;

/** Answers one {@link ChangeQuery}: SQL finds the changes that may match, and Java narrows them. */
final class ChangeSearch {
    /** With more paths in a directory it is faster to go through all changes. */
    private static final int PATHS_MAX = 256;

    /** The same with more changes of a setting or a value. */
    static final int IDS_MAX = 16 << 10;

    /** Names that one file is followed through. */
    private static final int NAMES_MAX = 256;

    /** Selects the changes of the objects for which a condition follows. */
    private static final String OF_OBJECTS =
            """
            SELECT s.change FROM objects o CROSS JOIN facts f ON f.object = o.id
            CROSS JOIN steps s ON s.entry IN (f.since, f.until) WHERE
            """;

    /** Selects the changes of files that may stand for an object, as a password does for a user. */
    private static final String OF_ENTRIES =
            """
            SELECT change FROM files WHERE path IN (
                SELECT id FROM paths WHERE path GLOB 'priv/*' OR path = 'corosync.conf')
            """;

    /**
     * Selects the changes whose rows may print the pattern ?1 of a {@link RowSearch}. Beside what a
     * change wrote, a row prints the name of its guest, the alias of a multipath device, the
     * snapshot of a rollback, the value that a pending one is to replace, and the ID (?2) of a
     * change that it undid or that has made an entry of user.cfg invalid. A guest's rows are also
     * found by its uid. ?3 are the authors with the pattern, and ?4 those that print their node. ?5
     * is whether it may be the checksum of a long value that was cut, and ?7 a part of the date of
     * an expiry.
     */
    private static final String WITH_PATTERN =
            """
            WITH found AS MATERIALIZED (
                SELECT id FROM texts WHERE coalesce(text LIKE ?1, 1) OR (?5 AND length(text) > 80))
            SELECT s.change FROM found CROSS JOIN facts f ON f.value = found.id
                CROSS JOIN steps s ON s.entry IN (f.since, f.until)
            UNION ALL SELECT own.change FROM found CROSS JOIN facts f ON f.value = found.id
                CROSS JOIN keys k ON k.id = f.key AND k.name IN ('name', 'hostname', 'parent')
                CROSS JOIN files own ON own.guest = f.object AND own.guest != 0
            UNION ALL SELECT e.change FROM found CROSS JOIN facts f ON f.value = found.id
                CROSS JOIN keys k ON k.id = f.key
                CROSS JOIN keys pending ON pending.name = k.name AND pending.section = 'pending'
                CROSS JOIN edits e ON e.key = pending.id AND e.object = f.object
            UNION ALL SELECT s.change FROM found CROSS JOIN facts f ON f.value = found.id
                CROSS JOIN keys k ON k.id = f.key AND k.name = 'alias'
                CROSS JOIN facts other ON other.object = f.object
                CROSS JOIN steps s ON s.entry IN (other.since, other.until)
            UNION ALL %s o.kind || ' ' || o.name LIKE ?1
            UNION ALL SELECT change FROM edits WHERE key IN (
                SELECT id FROM keys WHERE name LIKE ?1 OR section LIKE ?1 OR (?7 AND name = 'expire'))
            UNION ALL SELECT change FROM files WHERE path IN (SELECT id FROM paths WHERE path LIKE ?1)
            UNION ALL %s
            UNION ALL SELECT own.change FROM uids u
                CROSS JOIN files own ON own.guest = u.object AND own.guest != 0 WHERE u.uid LIKE ?1
            UNION ALL SELECT id FROM change_log WHERE client LIKE ?1 OR takeover LIKE ?1
                OR (task != '' AND (task LIKE ?1 OR task GLOB 'undo *'))
                OR author IN (SELECT value FROM json_each(?3))
                OR (author IN (SELECT value FROM json_each(?4))
                    AND coalesce((SELECT name FROM nodes WHERE id = origin), origin) LIKE ?1)
            UNION ALL SELECT change FROM steps WHERE name = ?2
            UNION ALL SELECT later.change FROM steps s CROSS JOIN paths p CROSS JOIN files later
                WHERE s.name = ?2 AND p.path = 'user.cfg' AND later.path = p.id
                AND later.change > s.change
            LIMIT ?6\
            """
                    .formatted(OF_OBJECTS, OF_ENTRIES);

    /** A file had a path during the changes with ids from one to another. */
    private record Period(String path, long first, long last) {}

    /** A change that renamed a file, with the other path. */
    private record Move(long change, String path) {}

    private final DerivedDatabase database;
    private final ChangeReader reader;
    private final ChangeQuery query;
    private final Optional<Pattern> setting;
    private final Optional<RowSearch> search;
    private final Optional<Memberships> memberships; // if they are asked for
    private final List<String> conditions = new ArrayList<>();
    private final List<Object> values = new ArrayList<>();
    private final List<Period> periods = new ArrayList<>();
    private final Map<String, Set<String>> searchedObjects = new HashMap<>(); // by pattern
    private boolean isByIds; // few changes match, so they are looked up and then sorted

    ChangeSearch(DerivedDatabase database, ChangeQuery query) throws IOException {
        this.database = database;
        this.reader = new ChangeReader(database);
        this.query = query;
        this.setting =
                query.setting().isEmpty()
                        ? Optional.empty()
                        : Optional.of(patternOf(query.setting().get()));
        this.search = query.search().map(RowSearch::new);
        this.memberships =
                query.withMemberships() && query.subject() instanceof Subject.OfGuest of
                        ? Optional.of(new Memberships(database, of.guest()))
                        : Optional.empty();
        selectSubject();
        selectSettings();
        selectAuthors();
        selectTime();
    }

    private static List<String> namesIn(String settings) {
        return Stream.of(settings.split(",", -1)).map(String::strip).toList();
    }

    /** Ignores the letter case of a name that fits no setting exactly. */
    private Pattern patternOf(String settings) throws IOException {
        List<String> patterns = new ArrayList<>();
        for (String name : namesIn(settings)) {
            String pattern = Pattern.quote(name).replace("*", "\\E.*\\Q");
            List<String> similar =
                    database.list(
                            "SELECT name FROM keys WHERE name LIKE ?",
                            row -> row.text(1),
                            name.replace('*', '%'));
            boolean isExact =
                    similar.stream().anyMatch(Pattern.compile(pattern).asMatchPredicate());
            patterns.add(isExact ? pattern : "(?i:" + pattern + ")");
        }
        return Pattern.compile(String.join("|", patterns));
    }

    /** Leaves out the changes up to a number. */
    ChangeSearch after(long number) {
        where(number() + " > ?", number);
        return this;
    }

    /** See {@link HistoryView#forEachBetween}. */
    static void forEachBetween(
            DerivedDatabase database,
            long after,
            long last,
            boolean onlyLives,
            Consumer<Change> out)
            throws IOException {
        ChangeReader reader = new ChangeReader(database);
        database.visit(
                """
                SELECT %s FROM %s WHERE c.number > ? AND c.number <= ? AND EXISTS (
                    SELECT 1 FROM edits e CROSS JOIN keys k ON k.id = e.key WHERE e.change = c.id
                    AND k.section NOT LIKE 'snapshot %%' AND (%s OR k.name = '' OR k.section = 'aliases'))\
                """
                        .formatted(ChangeReader.HEAD_COLUMNS, ChangeReader.HEAD_TABLES, !onlyLives),
                row -> {
                    out.accept(
                            reader.change(
                                    ChangeReader.head(row),
                                    _ -> true,
                                    UnaryOperator.identity(),
                                    true));
                    return true;
                },
                after,
                last);
    }

    /** Passes the changes to a consumer, until that returns false. */
    void forEach(boolean isNewestFirst, Predicate<Change> out) throws IOException {
        database.visit(
                "SELECT %s FROM %s WHERE %s ORDER BY %s %s"
                        .formatted(
                                ChangeReader.HEAD_COLUMNS,
                                ChangeReader.HEAD_TABLES,
                                conditions.isEmpty() ? "1" : String.join(" AND ", conditions),
                                number(),
                                isNewestFirst ? "DESC" : "ASC"),
                row -> {
                    Change change = read(reader, ChangeReader.head(row));
                    return !isShown(change) || out.test(change);
                },
                values.toArray());
    }

    /** See {@link HistoryView#unsearched}. */
    static Optional<String> unsearched(DerivedDatabase database, ChangeQuery query)
            throws IOException {
        boolean isOfObjects = query.subject() instanceof Subject.OfObjects;
        if (!query.isBySetting() && query.kinds().isEmpty() && !isOfObjects) {
            return Optional.empty(); // the listing has such changes, as those of files
        }
        Set<Long> changes = new HashSet<>();
        SortedSet<String> paths = new TreeSet<>();
        List<Subject> subjects =
                new ArrayList<>(List.of(isOfObjects ? Subject.OfPath.EVERYTHING : query.subject()));
        if (query.subject() instanceof Subject.OfGuest) {
            Subject.OfGuest.SHARED_FILES.forEach(file -> subjects.add(new Subject.OfPath(file)));
            if (query.withMemberships()) {
                Memberships.FILES.forEach(file -> subjects.add(new Subject.OfPath(file)));
            }
        }
        for (Subject subject : subjects) {
            new ChangeSearch(database, ChangeQuery.of(subject, query.filter()))
                    .findOpaque(changes, paths);
        }
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        String others = paths.size() > 1 ? " and " + Plural.of(paths.size() - 1, "other file") : "";
        return Optional.of(
                "not searched: %s of %s%s, whose content is redacted or unreadable"
                        .formatted(
                                Plural.of(changes.size(), "change"),
                                Printable.path(paths.first()),
                                others));
    }

    /** Adds the selected changes with a version whose settings cannot be read, and those files. */
    private void findOpaque(Set<Long> changes, Set<String> paths) throws IOException {
        where("opaque.is_opaque");
        if (query.subject() instanceof Subject.OfGuest of) {
            where("+opaque.guest = ?", of.guest().life());
        }
        String directory = query.subject() instanceof Subject.OfGuest ? "" : query.subject().path();
        database.visit(
                """
                SELECT c.id, p.path FROM files opaque INDEXED BY opaque_files
                CROSS JOIN change_log c ON c.id = opaque.change
                CROSS JOIN paths p ON p.id = opaque.path WHERE
                """
                        + String.join(" AND ", conditions),
                row -> {
                    String path = row.text("path");
                    boolean isSearchable =
                            ObjectFile.hasObjects(path)
                                    || EntryFile.at(path).filter(EntryFile::hasSecrets).isPresent();
                    boolean isOfSubject =
                            directory.isEmpty()
                                    || path.startsWith(directory + "/")
                                    || isFormerName(path);
                    if (isSearchable && isOfSubject && query.filter().path().test(path)) {
                        changes.add(row.number("id"));
                        paths.add(path);
                    }
                    return true;
                },
                values.toArray());
    }

    /** See {@link HistoryView.Expander}. */
    Change expand(Change found) throws IOException {
        return ChangeReader.mayBeAbridged(found) ? read(reader.unabridged(), found.head()) : found;
    }

    private Change read(ChangeReader from, ChangeHead head) throws IOException {
        Set<ObjectKey> jobs =
                memberships.isPresent() ? memberships.get().jobsJoinedOrLeft(head) : Set.of();
        return from.change(
                head,
                file -> mayBeWanted(head, file),
                change -> searched(change.narrowed(file -> narrowed(head, file, jobs))),
                query.isBySetting());
    }

    // --- what SQL selects -----------------------------------------------------------------------

    /** The column of numbers; a plus keeps SQLite from using its index. */
    private String number() {
        return isByIds ? "+c.number" : "c.number";
    }

    private void where(String condition, Object... own) {
        conditions.add(condition);
        Collections.addAll(values, own);
    }

    private void whereIdIn(String select, Object... own) {
        where("c.id IN (" + select + ")", own);
        isByIds = true;
    }

    private void selectSubject() throws IOException {
        if (query.subject() instanceof Subject.OfGuest of) {
            selectGuest(of.guest());
            return;
        }
        if (query.subject() instanceof Subject.OfObjects of) {
            whereIdIn(
                    OF_OBJECTS
                            + "o.id IN (SELECT value FROM json_each(?)) UNION "
                            + OF_ENTRIES
                            + " UNION SELECT change FROM files WHERE path = ?",
                    of.ids().toString(),
                    of.key().kind() == ObjectKind.NODE ? idOf(HaQueue.PATH) : 0);
            return;
        }
        String path = query.subject().path();
        if (path.isEmpty()) {
            return;
        }
        List<Long> ids =
                database.list(
                        "SELECT id FROM paths WHERE path > ?1 || '/' AND path < ?1 || '0' LIMIT ?2",
                        row -> row.number(1),
                        path,
                        PATHS_MAX);
        followNames(path);
        if (ids.size() < PATHS_MAX) {
            for (Period period : periods) {
                ids.add(idOf(period.path()));
            }
            if (query.withRequests() && nodeAt(path).isPresent()) {
                ids.add(idOf(HaQueue.PATH));
            }
            whereIdIn("SELECT change FROM files WHERE path IN " + list(ids));
        }
    }

    private long idOf(String path) throws IOException {
        return database.number("SELECT id FROM paths WHERE path = ?", path);
    }

    /** The node whose directory has this path. */
    private static Optional<ObjectKey> nodeAt(String path) {
        return path.startsWith(GuestPath.NODES) && path.indexOf('/', GuestPath.NODES.length()) < 0
                ? Optional.of(
                        new ObjectKey(ObjectKind.NODE, path.substring(GuestPath.NODES.length())))
                : Optional.empty();
    }

    /** The changes of its own files, and of its parts of shared files while it existed. */
    private void selectGuest(GuestLife guest) {
        List<String> selects = new ArrayList<>();
        List<Object> own = new ArrayList<>(List.of(guest.life()));
        selects.add("SELECT change FROM files WHERE guest = ? AND guest != 0");
        if (Subject.OfGuest.SHARED_FILES.stream().anyMatch(query.filter().path())) {
            for (GuestLife.Period period : guest.periods()) {
                selects.add(
                        OF_OBJECTS
                                + GuestFinder.sharedParts(guest)
                                + " AND s.entry BETWEEN ? AND ?");
                Collections.addAll(own, period.firstIndex(), period.endIndex().orElse(OPEN));
            }
        }
        if (memberships.isPresent()) {
            for (GuestLife.Period period : guest.periods()) {
                selects.add(Memberships.CHANGES);
                Collections.addAll(
                        own,
                        guest.path().id(),
                        period.firstIndex(),
                        period.endIndex().orElse(OPEN));
            }
        }
        whereIdIn(String.join(" UNION ", selects), own.toArray());
    }

    /** Finds the names that the file at a path had before, and those that it got afterwards. */
    private void followNames(String path) throws IOException {
        periods.add(new Period(path, 0, OPEN));
        Period newest = periods.getFirst();
        for (Optional<Move> move = departure(newest);
                move.isPresent() && periods.size() < NAMES_MAX;
                move = departure(newest)) {
            newest = new Period(move.get().path(), move.get().change(), OPEN);
            periods.add(newest);
        }
        List<Period> earlier = new ArrayList<>(periods);
        for (int i = 0; i < earlier.size() && periods.size() < NAMES_MAX; i++) {
            for (Move move : arrivals(earlier.get(i))) {
                Period former = new Period(move.path(), 0, move.change());
                if (periods.stream().noneMatch(known -> covers(known, former))) {
                    periods.add(former);
                    earlier.add(former);
                }
            }
        }
    }

    private static boolean covers(Period one, Period other) {
        return one.path().equals(other.path())
                && one.first() <= other.first()
                && one.last() >= other.last();
    }

    /** The move by which a file left its path, if nothing has taken its place since. */
    private Optional<Move> departure(Period period) throws IOException {
        return database.first(
                """
                SELECT t.change, target.path FROM paths p
                JOIN files t ON t.source = p.id
                    AND t.change = (SELECT max(change) FROM files WHERE path = p.id)
                JOIN files f ON f.change = t.change AND f.path = p.id AND f.now = ?
                JOIN paths target ON target.id = t.path
                WHERE p.path = ? AND t.change > ?\
                """,
                row -> new Move(row.number(1), row.text(2)),
                PathState.MOVED_AWAY.code(),
                period.path(),
                period.first());
    }

    /** The moves that brought a file to a free path, the newest first. */
    private List<Move> arrivals(Period period) throws IOException {
        return database.list(
                """
                SELECT f.change, s.path FROM paths p JOIN files f ON f.path = p.id
                JOIN paths s ON s.id = f.source
                WHERE p.path = ? AND f.change BETWEEN ? AND ? AND f.was = ? ORDER BY f.change DESC\
                """,
                row -> new Move(row.number(1), row.text(2)),
                period.path(),
                period.first(),
                period.last(),
                PathState.NOTHING.code());
    }

    private void selectSettings() throws IOException {
        if (isByIds) {
            return; // the few changes of the subject are narrowed faster
        }
        for (String pattern : search.map(RowSearch::patterns).orElse(List.of())) {
            if (!isByIds) {
                selectSearched(pattern);
            }
        }
        if (query.setting().isPresent() && !isByIds) {
            selectEdits(namesIn(query.setting().get().replace('*', '%')));
        }
    }

    /** With many matches each change is narrowed in its turn, which soon finds a page of them. */
    private void selectSearched(String pattern) throws IOException {
        String word = pattern.substring(1, pattern.length() - 1);
        Pattern name = Pattern.compile("(?i)" + Pattern.quote(word).replace("%", "\\E.*\\Q"));
        AuthorText names = new AuthorText();
        List<Long> ids =
                database.list(
                        WITH_PATTERN,
                        row -> row.number(1),
                        pattern,
                        ChangeName.parse(word).map(ChangeName::code).orElse(-1L),
                        authors(by -> name.matcher(names.forPeople(by)).find()).toString(),
                        authors(by ->
                                        !by.isKnown()
                                                || AuthorText.programIn(names.forPeople(by))
                                                        .isPresent())
                                .toString(),
                        word.matches("[0-9a-f-]{8,}") ? 1 : 0,
                        IDS_MAX,
                        word.matches("[0-9-]+") ? 1 : 0);
        if (ids.size() < IDS_MAX) {
            whereIdIn("SELECT value FROM json_each(?)", ids.toString());
        }
    }

    /**
     * Selects changes by their ids if they are few. Otherwise each change is tested in its turn,
     * which soon finds a page of them.
     */
    private void selectEdits(List<String> patterns) throws IOException {
        String keys =
                "(SELECT id FROM keys WHERE %sname = 'lxc.*')"
                        .formatted("name LIKE ? OR ".repeat(patterns.size()));
        List<Long> ids =
                database.list(
                        "SELECT change FROM edits WHERE key IN " + keys + " LIMIT " + IDS_MAX,
                        row -> row.number(1),
                        patterns.toArray());
        if (ids.size() < IDS_MAX) {
            whereIdIn("SELECT value FROM json_each(?)", ids.toString());
        } else {
            where(
                    "EXISTS (SELECT 1 FROM edits e WHERE e.change = c.id AND +e.key IN "
                            + keys
                            + ")",
                    patterns.toArray());
        }
    }

    private void selectAuthors() throws IOException {
        if (query.filter().by().isEmpty()) {
            return;
        }
        Predicate<Author> isWanted = query.filter().selection().by();
        String ofAuthors = "c.author IN " + list(authors(isWanted));
        Optional<String> task = AuthorText.programIn(query.filter().by().get());
        if (task.isEmpty()) {
            where(ofAuthors);
            return;
        }
        // A row shows the type of a task as its program, and the type is stored with the change.
        where(
                "(%s OR (c.author IN %s AND instr(c.task || ' ', ?) = 1))"
                        .formatted(ofAuthors, list(authors(isWanted, task.get()))),
                task.get() + ' ');
    }

    private List<Long> authors(Predicate<Author> isWanted) throws IOException {
        return authors(isWanted, "");
    }

    /** The ids of the authors that are wanted if they make this request. */
    private List<Long> authors(Predicate<Author> isWanted, String request) throws IOException {
        Map<Long, Author> authors = authorsById(database, request);
        authors.values().removeIf(isWanted.negate());
        return List.copyOf(authors.keySet());
    }

    /** All authors, those of Proxmox's API with this request. */
    static Map<Long, Author> authorsById(DerivedDatabase database, String request)
            throws IOException {
        Map<Long, Author> authors = new HashMap<>();
        database.visit(
                "SELECT id, uid, login_uid, program, api_user FROM authors",
                row -> {
                    authors.put(
                            row.number(1),
                            new Author(
                                    (int) row.number(2),
                                    (int) row.number(3),
                                    0,
                                    row.text(4),
                                    row.text(5),
                                    row.text(5).isEmpty() ? "" : request));
                    return true;
                });
        return authors;
    }

    private void selectTime() throws IOException {
        ChangeFilter filter = query.filter();
        Optional<Long> sinceMillis =
                filter.since().flatMap(Moment::asTime).map(Instant::toEpochMilli);
        if (sinceMillis.isPresent()) {
            long first =
                    database.number(
                            "SELECT coalesce(min(+number), ?) FROM change_log WHERE time_millis >= ?",
                            OPEN,
                            sinceMillis.get());
            where(number() + " >= ? AND +c.time_millis >= ?", first, sinceMillis.get());
        } else if (filter.since().isPresent()) {
            where(number() + " > ?", filter.since().get().asIndex().getAsLong());
        }
        Optional<Long> untilMillis =
                filter.until().flatMap(Moment::asTime).map(Instant::toEpochMilli);
        if (untilMillis.isPresent()) {
            where("+c.time_millis <= ?", untilMillis.get());
        } else if (filter.until().isPresent()) {
            where(number() + " <= ?", filter.until().get().asIndex().getAsLong());
        }
    }

    private static String list(List<Long> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(", ", "(", ")"));
    }

    // --- what Java narrows ----------------------------------------------------------------------

    private boolean isShown(Change change) {
        if (change.files().isEmpty()) {
            return query.withQuiet()
                    && change.head().takeover().isPresent()
                    && !query.isBySetting()
                    && query.kinds().isEmpty()
                    && query.subject().equals(Subject.OfPath.EVERYTHING);
        }
        return query.withQuiet() || query.isBySetting() || !query.words(change).isEmpty();
    }

    /** Whether a file is worth reading its objects. Those that depend on a guest tell more. */
    private boolean mayBeWanted(ChangeHead head, ChangedFile file) throws IOException {
        GuestPath guest = GuestPath.parse(file.path());
        if (guest != null && search.isPresent()) {
            List<String> patterns = search.get().patterns(head, query.byline(head));
            if (!patterns.isEmpty()
                    && !searchedObjects(patterns.getFirst()).contains(Long.toString(guest.id()))) {
                return false;
            }
        }
        if (query.subject() instanceof Subject.OfObjects of) {
            return guest == null || of.owns(ObjectFile.keyOf(guest));
        }
        String path = query.subject().path();
        return query.subject() instanceof Subject.OfGuest of
                ? file.guest().isEmpty() || file.isOf(of.guest())
                : path.isEmpty()
                        || file.paths().stream()
                                .anyMatch(own -> own.startsWith(path) || isFormerName(own));
    }

    /** The names of the objects that may have had a searched pattern. */
    private Set<String> searchedObjects(String pattern) throws IOException {
        if (!searchedObjects.containsKey(pattern)) {
            List<String> names =
                    database.list(
                            """
                            SELECT DISTINCT o.name FROM texts t CROSS JOIN facts f ON f.value = t.id
                            CROSS JOIN objects o ON o.id = f.object WHERE coalesce(t.text LIKE ?1, 1)
                            UNION SELECT name FROM objects WHERE id IN (SELECT object FROM uids WHERE uid LIKE ?1)
                            UNION SELECT name FROM objects WHERE kind || ' ' || name LIKE ?1
                            UNION SELECT name FROM objects WHERE id IN (SELECT object FROM edits
                                WHERE key IN (SELECT id FROM keys WHERE name LIKE ?1 OR section LIKE ?1))\
                            """,
                            row -> row.text(1),
                            pattern);
            searchedObjects.put(pattern, Set.copyOf(names));
        }
        return searchedObjects.get(pattern);
    }

    private boolean isFormerName(String path) {
        return periods.stream().anyMatch(period -> period.path().equals(path));
    }

    /** The jobs are those that a guest has joined or left by this change. */
    private Optional<ChangedFile> narrowed(ChangeHead head, ChangedFile file, Set<ObjectKey> jobs) {
        if (file.isHaQueue() && !query.withRequests()) {
            return Optional.empty();
        }
        Optional<ChangedFile> part =
                file.paths().stream().anyMatch(query.filter().path())
                        ? ofSubject(head, file, jobs)
                        : Optional.empty();
        if (!query.kinds().isEmpty()) {
            part = part.flatMap(it -> only(head, it, key -> query.kinds().contains(key.kind())));
        }
        return setting.isPresent() ? part.flatMap(this::ofSetting) : part;
    }

    /** Keeps the objects that the search finds, each with all settings: its events need them. */
    private Change searched(Change change) {
        if (search.isEmpty()) {
            return change;
        }
        ChangeHead head = change.head();
        Set<ObjectKey> found =
                search
                        .get()
                        .objectsIn(
                                change,
                                query.byline(head),
                                query.withQuiet() || setting.isPresent())
                        .stream()
                        .map(ChangedObject::key)
                        .collect(Collectors.toSet());
        return change.narrowed(
                file -> only(head, file, key -> found.contains(key.withSection(""))));
    }

    private Optional<ChangedFile> ofSubject(
            ChangeHead head, ChangedFile file, Set<ObjectKey> jobs) {
        if (query.subject() instanceof Subject.OfGuest of) {
            return file.isOf(of.guest())
                    ? Optional.of(file)
                    : file.withOnly(
                            file.objects().stream()
                                    .flatMap(object -> partOf(of.guest(), object, jobs).stream())
                                    .toList());
        }
        if (query.subject() instanceof Subject.OfObjects of) {
            return file.isDirectory() ? Optional.empty() : only(head, file, of::owns);
        }
        String subject = query.subject().path();
        if (file.isHaQueue() && nodeAt(subject).isPresent()) {
            return standingFor(head, file, nodeAt(subject).get()::equals);
        }
        for (String path : file.paths()) {
            Period now = new Period(path, head.firstIndex(), head.firstIndex());
            if (subject.isEmpty()
                    || path.startsWith(subject + "/")
                    || periods.stream().anyMatch(period -> covers(period, now))) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    private Optional<ObjectChange> partOf(GuestLife guest, ObjectChange edit, Set<ObjectKey> jobs) {
        return memberships.isPresent() && Memberships.haveGuests(edit.key().kind())
                ? memberships.get().partOf(edit, jobs)
                : Optional.of(edit).filter(_ -> DependentObjects.belongsTo(guest.key(), edit));
    }

    private static Optional<ChangedFile> only(
            ChangeHead head, ChangedFile file, Predicate<ObjectKey> isWanted) {
        List<ObjectChange> objects =
                file.objects().stream().filter(it -> isWanted.test(it.key())).toList();
        if (file.objects().isEmpty()) {
            return standingFor(head, file, isWanted);
        }
        return objects.size() == file.objects().size() ? Optional.of(file) : file.withOnly(objects);
    }

    /** The part of a file without objects that stands for wanted ones, as a password for a user. */
    private static Optional<ChangedFile> standingFor(
            ChangeHead head, ChangedFile file, Predicate<ObjectKey> isWanted) {
        ChangedFile part =
                file.withEntries(
                        file.entries().stream()
                                .filter(it ->
                                        isWanted.test(
                                                EntryFile.at(file.path())
                                                        .orElseThrow()
                                                        .keyOf(it.name())))
                                .toList());
        boolean isKept =
                file.entries().isEmpty()
                        ? new Change(head, List.of(file))
                                .objects().stream().anyMatch(it -> isWanted.test(it.key()))
                        : !part.entries().isEmpty();
        return isKept ? Optional.of(part) : Optional.empty();
    }

    private Optional<ChangedFile> ofSetting(ChangedFile file) {
        Predicate<String> isNamed = setting.orElseThrow().asMatchPredicate();
        List<ObjectChange> objects = new ArrayList<>();
        for (ObjectChange object : file.objects()) {
            List<SettingChange> settings =
                    object.settings().stream().filter(it -> it.names().anyMatch(isNamed)).toList();
            // A snapshot repeats all settings of its guest, and changes none.
            boolean isCopy = object.key().isSnapshot() && search.isEmpty();
            if (!settings.isEmpty() && !isCopy) {
                objects.add(new ObjectChange(object.key(), object.effect(), settings));
            }
        }
        return file.withOnly(objects);
    }
}
