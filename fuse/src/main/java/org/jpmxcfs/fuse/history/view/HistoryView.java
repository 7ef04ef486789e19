package org.jpmxcfs.fuse.history.view;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.log.util.WorkBudget;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The history as changes of objects and settings. It has all changes that were final when it was
 * opened, and stays as it is until it is closed. One thread.
 */
public final class HistoryView implements AutoCloseable {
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

    private final DerivedDatabase database;
    private final Closeable writer; // what this process has opened to make the view

    private HistoryView(DerivedDatabase database, Closeable writer) {
        this.database = database;
        this.writer = writer;
    }

    /**
     * Whether the view has the changes of a path: all but temporary files and those of services.
     */
    public static boolean covers(String path) {
        return !AtomicWrites.isTemporary(path) && !BackgroundPaths.isAny(path);
    }

    /** The view of a running node, once its daemon has brought it up to date. */
    public static HistoryView of(DataDirectory data, Daemon daemon, ProgressListener progress)
            throws IOException {
        ViewProgress now = daemon.update();
        long wanted = now.lastIndex();
        long reached = -1;
        long movedNanos = System.nanoTime();
        while (System.nanoTime() - movedNanos < STALLED_NANOS_MAX) {
            if (now.index() >= wanted) {
                Optional<DerivedDatabase> database = toRead(data.view(), now.storedIndex());
                if (database.isPresent()) {
                    return new HistoryView(database.get(), () -> {});
                }
            } else if (now.index() > reached) {
                reached = now.index();
                movedNanos = System.nanoTime();
                progress.advance(reached, wanted);
            }
            WorkBudget.check();
            now = daemon.update();
        }
        throw new UserException(
                "the daemon does not bring %s up to date; see 'jpmxcfs health'"
                        .formatted(data.view()));
    }

    /** Empty if the daemon has begun to build the view anew since it answered. */
    private static Optional<DerivedDatabase> toRead(Path file, long position) throws IOException {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        DerivedDatabase database = DerivedDatabase.toRead(file);
        boolean isWhole = false;
        try {
            isWhole =
                    ViewSchema.isIn(database)
                            && database.number("SELECT position FROM state") >= position;
            if (!isWhole
                    && database.number("PRAGMA user_version") > 0
                    && !ViewSchema.isIn(database)) {
                throw new UserException(file + " is kept by another version of this program");
            }
            return isWhole ? Optional.of(database) : Optional.empty();
        } finally {
            if (!isWhole) {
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
            return updated(data, data.view(), progress, hasSpace);
        } catch (StoreException | FileSystemException unusable) {
            return temporary(data, progress, freeBytes);
        }
    }

    /**
     * The free space below which the view in a data directory does not grow. Retention keeps the
     * whole reserve free, so this is reached only when others fill the disk.
     */
    static long freeBytesMin(DataDirectory data) {
        return History.reserveBytes(data.journal().toFile().getTotalSpace()) / 2;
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
            return updated(
                    data,
                    directory.resolve(data.view().getFileName()),
                    progress,
                    () -> requireSpace(directory, freeBytes.applyAsLong(directory)));
        }
    }

    private static void requireSpace(Path directory, long freeBytes) throws UserException {
        long neededBytes = History.reserveBytes(directory.toFile().getTotalSpace()) + ROUND_BYTES;
        if (freeBytes < neededBytes) {
            throw new UserException(
                    "%s: no space for a temporary view of the history (%d MiB are free, and it needs more than %d MiB); free some space"
                            .formatted(directory.getParent(), freeBytes >> 20, neededBytes >> 20));
        }
    }

    private static HistoryView updated(
            DataDirectory data, Path file, ProgressListener progress, RoundCheck check)
            throws IOException {
        ViewUpdater updater = new ViewUpdater(data, file);
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            EntrySource entries = OpenPast.finalEntries(journal, data);
            long last = entries.lastIndex();
            do {
                check.run();
                long startNanos = System.nanoTime();
                updater.advance(
                        entries,
                        journal.id(),
                        () -> {
                            WorkBudget.check();
                            progress.advance(updater.position(), last);
                            return System.nanoTime() - startNanos > ViewKeeper.ROUND_NANOS;
                        });
            } while (updater.position() < last);
            updater.store();
            DerivedDatabase database =
                    toRead(file, last)
                            .orElseThrow(
                                    () ->
                                            new StoreException(
                                                    StoreException.Reason.BUSY,
                                                    file + " was replaced by another process"));
            return new HistoryView(database, updater::close);
        } catch (IOException | RuntimeException e) {
            updater.close();
            throw e;
        }
    }

    /** The whole change with a number, or of which that entry is a step. */
    public Optional<Change> change(long number) throws IOException {
        ChangeReader reader = new ChangeReader(database);
        Optional<ChangeHead> head =
                reader.head(database.number("SELECT change FROM steps WHERE entry = ?", number));
        return head.isPresent() ? Optional.of(reader.change(head.get())) : Optional.empty();
    }

    /** Passes changes to a consumer, oldest first, until that returns false. */
    public void forEach(ChangeQuery query, Predicate<Change> out) throws IOException {
        new ChangeSearch(database, query).forEach(false, out);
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

    /**
     * The entry before the newest change of a guest's configuration up to an entry; else that
     * entry.
     */
    public long beforeNewestChange(Subject.OfGuest guest, long index) throws IOException {
        ChangeFilter filter =
                new ChangeFilter(
                        Optional.empty(),
                        Optional.of(Moment.after(index)),
                        Optional.empty(),
                        path -> GuestPath.parse(path) != null);
        return newest(ChangeQuery.of(guest, filter), 1).stream()
                .mapToLong(change -> change.files().get(0).indexBefore())
                .findFirst()
                .orElse(index);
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

    public GuestFinder guests() {
        return new GuestFinder(database);
    }

    /** The present settings of a guest or a file; of a destroyed guest, its last ones. */
    public List<Blame> blame(Subject subject) throws IOException {
        long index = ViewSchema.OPEN - 1;
        if (subject instanceof Subject.OfGuest of && of.guest().isDestroyed()) {
            long end = of.guest().endIndex().getAsLong();
            long before = change(end).map(change -> change.head().firstIndex()).orElse(end) - 1;
            index = Math.max(of.guest().firstIndex(), before);
        }
        return blame(subject, index);
    }

    /** The settings of a guest or a file after an entry. */
    public List<Blame> blame(Subject subject, long index) throws IOException {
        return Blame.of(database, subject, index);
    }

    DerivedDatabase database() {
        return database;
    }

    @Override
    public void close() throws IOException {
        database.close();
        writer.close();
    }
}
