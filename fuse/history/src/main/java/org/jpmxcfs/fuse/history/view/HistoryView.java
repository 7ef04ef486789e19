package org.jpmxcfs.fuse.history.view;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.DependentObjects;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;

/**
 * The history as changes of objects and settings. It has all changes that were final when it was
 * opened, and stays as it is until it is closed. One thread.
 */
public final class HistoryView implements AutoCloseable {
    /** The longest pause between two steps of a change, unless a task or a request joins them. */
    public static final long PAUSE_SECONDS_MAX = 2;

    private static final long STALLED_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    /** Room for what is written between two checks of the free space. */
    private static final long ROUND_BYTES = 64L << 20;

    /** Fails if a further round of building must not begin. */
    @FunctionalInterface
    private interface RoundCheck {
        void run() throws IOException;
    }

    /** Asks a daemon to bring its view up to date; see {@link ViewKeeper#update}. */
    @FunctionalInterface
    public interface Daemon {
        ViewProgress update() throws IOException;
    }

    /**
     * Gives a change that a query has found all its settings, with their whole values. The view
     * abridges very long lists and large state transfers, so that a listing of them fits in memory;
     * JSON for programs expands one change at a time.
     */
    @FunctionalInterface
    public interface Expander {
        Change expand(Change found) throws IOException;
    }

    private final DerivedDatabase database;
    private final Closeable writer; // what this process has opened to make the view
    private final long lastIndex;

    private HistoryView(DerivedDatabase database, Closeable writer, long lastIndex) {
        this.database = database;
        this.lastIndex = lastIndex;
        this.writer = writer;
    }

    /**
     * The view of a running node, once its daemon has brought it up to date. A file that is not
     * what the daemon says is deleted, so that the daemon rebuilds it.
     */
    public static HistoryView of(DataDirectory data, Daemon daemon, ProgressListener progress)
            throws IOException {
        ViewProgress now = daemon.update();
        long wanted = now.lastIndex();
        long reached = -1;
        int mismatchCount = 0;
        long movedNanos = System.nanoTime();
        while (System.nanoTime() - movedNanos < STALLED_NANOS_MAX) {
            if (now.covers(wanted)) {
                Optional<DerivedDatabase> database = toRead(data.view(), now.storedIndex());
                if (database.isPresent()) {
                    return new HistoryView(database.get(), () -> {}, now.index());
                }
                // The first time, the daemon may have begun to rebuild it since its answer.
                mismatchCount++;
                if (mismatchCount == 2) {
                    DerivedDatabase.delete(data.view());
                    reached = -1;
                } else if (mismatchCount > 3) {
                    break;
                }
            } else if (Math.min(now.index(), wanted) > reached) {
                reached = Math.min(now.index(), wanted);
                movedNanos = System.nanoTime();
                progress.waitFor(now::text);
            }
            now = daemon.update();
        }
        throw new UserException(
                "the daemon does not bring %s up to date; see 'jpmxcfs health'"
                        .formatted(data.view()));
    }

    /** Empty if the file is missing, unreadable, or has not reached a position. */
    private static Optional<DerivedDatabase> toRead(Path file, long position) throws IOException {
        try {
            return Files.exists(file)
                    ? ifComplete(DerivedDatabase.toRead(file), file, position)
                    : Optional.empty();
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED
                    && e.reason() != StoreException.Reason.FAILED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static Optional<DerivedDatabase> ifComplete(
            DerivedDatabase database, Path file, long position) throws IOException {
        boolean isComplete = false;
        try {
            if (ViewSchema.isIn(database)) {
                isComplete = database.number("SELECT position FROM state") >= position;
            } else if (database.number("PRAGMA user_version") > 0) {
                throw new UserException(
                        "%s is maintained by a daemon of another version: restart the daemon, so that it runs this version"
                                .formatted(file));
            }
            return isComplete ? Optional.of(database) : Optional.empty();
        } finally {
            if (!isComplete) {
                database.close();
            }
        }
    }

    /**
     * The view of a stopped node, which this process brings up to date. If the data directory
     * cannot be written, or its disk is nearly full, it is a {@linkplain #temporary temporary} one.
     */
    public static HistoryView ofStopped(DataDirectory data, ProgressListener progress)
            throws IOException {
        return ofStopped(data, progress, DiskSpace::freeBytes);
    }

    static HistoryView ofStopped(
            DataDirectory data, ProgressListener progress, ToLongFunction<Path> freeBytes)
            throws IOException {
        RoundCheck hasSpace =
                () -> {
                    if (freeBytes.applyAsLong(data.journal()) < freeBytesMin(data)) {
                        throw new FileSystemException(data + " is nearly full");
                    }
                };
        try {
            return updated(data, data.view(), data.changeBounds(), progress, hasSpace);
        } catch (StoreException | FileSystemException unusable) {
            return temporary(data, progress, freeBytes);
        }
    }

    /**
     * The free space below which the view in a data directory does not grow. Retention keeps the
     * whole reserve free, so this is reached only when others fill the disk.
     */
    static long freeBytesMin(DataDirectory data) {
        return DiskLimits.of(data).reserveBytes() / 2;
    }

    /**
     * A view that is built from the whole journal, and is deleted when it is closed. It leaves the
     * reserve of its disk free, because the journal may be on the same one.
     */
    public static HistoryView temporary(DataDirectory data, ProgressListener progress)
            throws IOException {
        return temporary(data, progress, DiskSpace::freeBytes);
    }

    static HistoryView temporary(
            DataDirectory data, ProgressListener progress, ToLongFunction<Path> freeBytes)
            throws IOException {
        // The open files stay readable after the directory is deleted.
        try (ScratchDirectory scratch = new ScratchDirectory()) {
            Path directory = scratch.path();
            Path bounds = directory.resolve(data.changeBounds().getFileName());
            if (Files.exists(data.changeBounds())) {
                LiveDatabase.copy(data.changeBounds(), bounds);
            }
            return updated(
                    data,
                    directory.resolve(data.view().getFileName()),
                    bounds,
                    progress,
                    () -> requireSpace(data, directory, freeBytes.applyAsLong(directory)));
        }
    }

    private static void requireSpace(DataDirectory data, Path directory, long freeBytes)
            throws UserException {
        long neededBytes = DiskLimits.of(data, directory).reserveBytes() + ROUND_BYTES;
        if (freeBytes < neededBytes) {
            throw new UserException(
                    "%s: no space for a temporary view of the history (%d MiB are free, and it needs more than %d MiB); free some space"
                            .formatted(directory.getParent(), freeBytes >> 20, neededBytes >> 20));
        }
    }

    private static HistoryView updated(
            DataDirectory data, Path file, Path bounds, ProgressListener progress, RoundCheck check)
            throws IOException {
        ViewUpdater updater = new ViewUpdater(data, file, bounds, Optional.empty());
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            EntrySource entries = stored.finalEntries();
            long last = entries.lastIndex();
            do {
                check.run();
                long startNanos = System.nanoTime();
                updater.advance(
                        entries,
                        journal.id(),
                        () -> {
                            progress.advance(updater.position(), last);
                            return System.nanoTime() - startNanos > ViewKeeper.ROUND_NANOS;
                        });
            } while (updater.position() < last);
            updater.store();
            DerivedDatabase database =
                    toRead(file, last)
                            .orElseThrow(() ->
                                    new StoreException(
                                            StoreException.Reason.BUSY,
                                            file + " was replaced by another process"));
            return new HistoryView(database, updater::close, last);
        } catch (IOException | RuntimeException e) {
            updater.close();
            throw e;
        }
    }

    /** All files of the change with a number, or of which that entry is a step. */
    public Optional<Change> change(long number) throws IOException {
        return change(number, new ChangeReader(database));
    }

    /** The same with all settings and their whole values, however large it is. */
    public Optional<Change> unabridged(long number) throws IOException {
        return change(number, new ChangeReader(database).unabridged());
    }

    private Optional<Change> change(long number, ChangeReader reader) throws IOException {
        Optional<ChangeHead> head = head(number);
        return head.isPresent() ? Optional.of(reader.change(head.get())) : Optional.empty();
    }

    /** The change of which an entry is a step, without its files. */
    public Optional<ChangeHead> head(long entry) throws IOException {
        return new ChangeReader(database)
                .head(database.number("SELECT change FROM steps WHERE entry = ?", entry));
    }

    /** The number of the change with a name; fails unless there is exactly one. */
    public long numberOf(ChangeName name) throws IOException {
        List<Long> numbers =
                database.list(
                        "SELECT DISTINCT c.number FROM steps s JOIN change_log c ON c.id = s.change WHERE s.name = ? ORDER BY 1",
                        row -> row.number(1),
                        name.code());
        if (numbers.isEmpty()) {
            throw new UserException(
                    "this node's history has no change %s, which may be older or in a gap; check the ID, or run the command on the node that showed it"
                            .formatted(name));
        }
        if (numbers.size() > 1) {
            throw new UserException(
                    "the changes %s all have the ID %s; give the number of one"
                            .formatted(numbers, name));
        }
        return numbers.getFirst();
    }

    /** Passes changes to a consumer, oldest first, until that returns false. */
    public void forEach(ChangeQuery query, Predicate<Change> out) throws IOException {
        new ChangeSearch(database, query).forEach(false, out);
    }

    /**
     * Passes on the changes of objects after one number and up to another, each with all objects.
     *
     * @param onlyLives whether to skip those that cannot have created or removed an object
     */
    public void forEachBetween(long after, long last, boolean onlyLives, Consumer<Change> out)
            throws IOException {
        ChangeSearch.forEachBetween(database, after, last, onlyLives, out);
    }

    /** The newest changes, oldest first. */
    public List<Change> newest(ChangeQuery query, int count) throws IOException {
        List<Change> changes = new ArrayList<>();
        if (count > 0) {
            new ChangeSearch(database, query)
                    .forEach(true, change -> changes.add(change) && changes.size() < count);
        }
        Collections.reverse(changes);
        return changes;
    }

    /** How a change concerns a guest of which it has changed nothing but memberships. */
    public enum Membership {
        /** The change is of the guest itself, or does not concern it. */
        NONE,
        /** It has only put this guest into lists, or taken it out. */
        EXCLUSIVE,
        /** Its undo would also revert other settings, or the memberships of other guests. */
        SHARED
    }

    /** See {@link ChangeQuery#includingMemberships}. */
    public Membership membership(GuestLife guest, long number) throws IOException {
        ChangeQuery own =
                ChangeQuery.includingQuiet(new Subject.OfGuest(guest), ChangeFilter.ALL)
                        .onlyChange(number);
        if (!newest(own, 1).isEmpty() || newest(own.includingMemberships(), 1).isEmpty()) {
            return Membership.NONE;
        }
        Predicate<ObjectChange> isOwn =
                edit ->
                        edit.effect() == ObjectChange.Effect.CHANGED
                                && DependentObjects.belongsTo(guest.key(), edit);
        boolean isExclusive =
                change(number).orElseThrow().files().stream()
                        .allMatch(file ->
                                !file.objects().isEmpty()
                                        && file.objects().stream().allMatch(isOwn));
        return isExclusive ? Membership.EXCLUSIVE : Membership.SHARED;
    }

    /** A sentence on the changes that a search cannot look into; empty if there are none. */
    public Optional<String> unsearched(ChangeQuery query) throws IOException {
        return ChangeSearch.unsearched(database, query);
    }

    /** Whether a change has a version of a file whose settings cannot be read. */
    public boolean isOpaque(ChangeHead head, String path) throws IOException {
        String sql =
                """
                SELECT count(*) FROM change_log c JOIN files f ON f.change = c.id
                JOIN paths p ON p.id = f.path WHERE c.number = ? AND p.path = ? AND f.is_opaque\
                """;
        return database.number(sql, head.number(), path) > 0;
    }

    /** The files whose newest change up to an entry has a version that cannot be read. */
    public List<String> opaquePathsAt(long index) throws IOException {
        return database.list(
                """
                SELECT p.path FROM files f JOIN paths p ON p.id = f.path
                WHERE f.is_opaque AND f.first <= ?1 AND NOT EXISTS (
                    SELECT 1 FROM files later
                    WHERE later.path = f.path AND later.first > f.first AND later.first <= ?1)
                ORDER BY p.path\
                """,
                row -> row.text(1),
                index);
    }

    /** The number of changes that have one of these entries as a step. */
    public long countChangesAt(List<Long> entries) throws IOException {
        return database.number(
                "SELECT count(DISTINCT change) FROM steps WHERE entry IN (SELECT value FROM json_each(?))",
                entries.toString());
    }

    /** The numbers of the changes that had begun at an entry, and end after it. */
    public List<Long> numbersAcross(long entry) throws IOException {
        return database.list(
                "SELECT number FROM change_log WHERE number > ?1 AND +id <= ?1",
                row -> row.number(1),
                entry);
    }

    /** The expander for the changes that a query finds. */
    public Expander expander(ChangeQuery query) throws IOException {
        return new ChangeSearch(database, query)::expand;
    }

    /** The number of the last change at a moment, which need not be in reach of the history. */
    public OptionalLong changeAt(Optional<Moment> moment) throws IOException {
        Optional<Instant> time = moment.flatMap(Moment::asTime);
        if (time.isEmpty()) {
            return moment.map(Moment::asIndex).orElse(OptionalLong.empty());
        }
        return OptionalLong.of(
                database.number(
                        "SELECT number FROM change_log WHERE time_millis <= ? ORDER BY time_millis DESC",
                        time.get().toEpochMilli()));
    }

    public Coverage coverage() throws IOException {
        return new Coverage(database);
    }

    /** Whether a change or an object is at or below a path. */
    public boolean hasPath(String path) throws IOException {
        String isWithin = "path = ?1 OR (path > ?1 || '/' AND path < ?1 || '0')";
        return database.number(
                        "SELECT EXISTS (SELECT 1 FROM paths WHERE %s) OR EXISTS (SELECT 1 FROM objects WHERE %1$s)"
                                .formatted(isWithin),
                        path)
                > 0;
    }

    /** The names that select the author of some change; see {@link AuthorText#isOf}. */
    public Set<String> authorNames() throws IOException {
        AuthorText text = new AuthorText();
        Set<String> names = new HashSet<>();
        for (Author by : ChangeSearch.authorsById(database, "").values()) {
            names.addAll(text.namesOf(by));
            names.add(text.forPeople(by));
        }
        return names;
    }

    /** Paths of past or present files that end with a shorter one, such as a file's name. */
    public List<String> pathsEndingWith(String path, int countMax) throws IOException {
        return database.list(
                """
                SELECT path FROM (SELECT path FROM paths UNION SELECT path FROM objects)
                WHERE substr(path, -length(?1)) = ?1 ORDER BY path LIMIT ?2\
                """,
                row -> row.text(1),
                "/" + path,
                countMax);
    }

    public GuestFinder guests() {
        return new GuestFinder(database);
    }

    /** The present settings of a subject; of a destroyed guest, its last ones. */
    public List<Blame> blame(Subject subject) throws IOException {
        return blame(subject, latestOf(subject));
    }

    /** The settings of a subject after an entry. */
    public List<Blame> blame(Subject subject, long index) throws IOException {
        return Blame.of(database, subject, index);
    }

    /** See {@link Blame#ofRemoved}; without an entry, at the moment of {@link #blame(Subject)}. */
    public List<Blame> removed(Subject subject, OptionalLong index) throws IOException {
        return Blame.ofRemoved(
                database, subject, index.isPresent() ? index.getAsLong() : latestOf(subject));
    }

    private long latestOf(Subject subject) throws IOException {
        if (subject instanceof Subject.OfGuest of && of.guest().isDestroyed()) {
            List<GuestLife.Period> periods = of.guest().periods();
            long end = of.guest().endIndex().getAsLong();
            long before = head(end).map(ChangeHead::firstIndex).orElse(end) - 1;
            return Math.max(periods.getLast().firstIndex(), before);
        }
        return ViewSchema.OPEN - 1;
    }

    /**
     * What a change has dropped from one of its files, and its undo must not bring back.
     *
     * @param notes receives a sentence for each line that the change's words do not call dropped
     */
    public List<Event.CleanedUp> sideEffects(
            Change change, ChangedFile file, Consumer<String> notes) throws IOException {
        return new Cleanups(database, file).sideEffectsOf(change, notes);
    }

    /**
     * The saves of user.cfg after an entry that have dropped something by themselves; oldest first.
     */
    public List<Change> savesWithCleanups(long afterIndex) throws IOException {
        List<Change> saves = new ArrayList<>();
        ChangeFilter since = ChangeFilter.after(afterIndex, UserFile.PATH::equals);
        forEach(
                ChangeQuery.includingQuiet(new Subject.OfPath(UserFile.PATH), since),
                save -> save.cleanups().isEmpty() || saves.add(save));
        return saves;
    }

    /** Whether a change has locked a guest for a task, and nothing has touched the guest since. */
    public boolean isUnfinished(Change change) throws IOException {
        for (ChangedFile file : change.files()) {
            if (change.head().takeover().isEmpty()
                    && file.objects().stream().anyMatch(HistoryView::locksForTask)) {
                ChangeQuery ofFile =
                        ChangeQuery.includingQuiet(
                                new Subject.OfPath(file.path()), ChangeFilter.ALL);
                if (newest(ofFile, 1).stream()
                        .allMatch(last -> last.head().equals(change.head()))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean locksForTask(ObjectChange object) {
        return object.key().kind().isGuest()
                && object.key().section().isEmpty()
                && object.setting("lock")
                        .flatMap(SettingChange::after)
                        .filter(ChangeGrouping.TASK_LOCKS::contains)
                        .isPresent();
    }

    /** An entry up to which the view has all changes. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The last entry whose changes retention has deleted. */
    public long baseIndex() throws IOException {
        return database.number("SELECT base FROM state");
    }

    /** Whether a question has failed because the file is damaged. */
    public boolean isDamaged() {
        return database.isDamaged();
    }

    DerivedDatabase database() {
        return database;
    }

    /** Deletes a file that was found damaged, so that the next reader gets a rebuilt one. */
    @Override
    public void close() throws IOException {
        try (writer;
                database) {
            if (database.isDamaged()) {
                database.discard();
            }
        }
    }
}
