package org.jpmxcfs.fuse.history;

import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Selection;

/**
 * Selects changes.
 *
 * @param since only changes after this moment; a time includes changes at it
 * @param until only changes up to this moment
 * @param by only changes of the authors with this name; see {@link AuthorText#isOf}
 */
public record ChangeFilter(
        Optional<Moment> since,
        Optional<Moment> until,
        Optional<String> by,
        Predicate<String> path) {
    private static final AuthorText AUTHORS = new AuthorText();

    public static final ChangeFilter ALL =
            new ChangeFilter(
                    Optional.empty(), Optional.empty(), Optional.empty(), Selection.ALL.path());

    /** The changes of some paths after an entry. */
    public static ChangeFilter after(long index, Predicate<String> path) {
        return new ChangeFilter(
                Optional.of(Moment.after(index)), Optional.empty(), Optional.empty(), path);
    }

    /**
     * The files below a directory that are shown unless all are asked for: those that hold
     * configuration. What was asked for by its own path is shown.
     */
    public static Predicate<String> configurationIn(String directory) {
        return BackgroundPaths.isAny(directory)
                ? Selection.ALL.path()
                : path -> !BackgroundPaths.isAny(path);
    }

    /** The same with the files that editors keep beside those. */
    public static Predicate<String> notOfServices(String directory) {
        return BackgroundPaths.isAny(directory)
                ? Selection.ALL.path()
                : path -> !BackgroundPaths.isOfServices(path);
    }

    /** Whether the view has a path: all but temporary files and those of services. */
    public static boolean isInView(String path) {
        return !AtomicWrites.isTemporary(path) && !BackgroundPaths.isAny(path);
    }

    /** Whether a live change is of a temporary file, which appears once it is renamed. */
    public static boolean isUnfinished(PathChange change) {
        return change.target() == null
                && change.sizeAfter() != PathChange.ABSENT
                && AtomicWrites.isTemporary(change.path());
    }

    public ChangeFilter of(Predicate<String> files) {
        return new ChangeFilter(since, until, by, files);
    }

    public ChangeFilter ofAuthor(String name) {
        return new ChangeFilter(since, until, Optional.of(name), path);
    }

    public boolean matches(PathChange change) {
        return !isTooOld(change)
                && until.map(moment -> moment.includes(change)).orElse(true)
                && selection().includes(change);
    }

    /** Selects the changes that may match. */
    public Selection selection() {
        return new Selection(author -> by.isEmpty() || AUTHORS.isOf(author, by.get()), path);
    }

    /** An entry up to which no change matches; 0 if unknown. */
    public long after(LiveHistory history) {
        return since.map(moment -> moment.entry(history.searched()::lastIndexBefore)).orElse(0L);
    }

    /** An entry after which no change matches; the largest long if unknown. */
    public long last(LiveHistory history) {
        return until.map(moment -> moment.entry(history.searched()::lastIndexAt))
                .orElse(Long.MAX_VALUE);
    }

    /** Whether a change is older than {@code since}. If clocks differ, one before it may not be. */
    public boolean isTooOld(PathChange change) {
        boolean isAtThatTime =
                since.flatMap(Moment::asTime)
                        .filter(time -> time.toEpochMilli() == change.timeMillis())
                        .isPresent();
        return !isAtThatTime && since.filter(moment -> moment.includes(change)).isPresent();
    }
}
