package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.EntryAtTime;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * What the history knows about a moment; the only place that finds this out. A command that writes
 * lets {@code MomentResolver} judge these facts. For one that reads:
 *
 * <ul>
 *   <li>A moment outside the history, or among entries that were lost, is refused.
 *   <li>A time whose writes were never recorded gets the state before that gap, with a warning.
 *       Such a gap reaches back to the last recorded write, so the state is often the wanted one.
 *   <li>A time around a step of a clock gets the likeliest state, with a warning.
 *   <li>A time before a {@link TreeReplacement} gets the former tree, with a warning.
 *   <li>A state from the archive lacks HA's status, which matters only for a directory.
 * </ul>
 */
public final class PastMoment {
    private static final int NAMED_PATHS_MAX = 5;

    public static final String WRONG_CLOCK = "a clock was set back or wrong around the given time";

    private final long index;
    private final boolean hasWrongClock;
    private final boolean isArchived;
    private final Optional<UnrecordedPeriod> gap;
    private final Optional<TreeReplacement> replacement;

    /** Reads something of the state at this moment. */
    @FunctionalInterface
    public interface Reading<T> {
        T run() throws IOException;
    }

    private PastMoment(
            long index,
            boolean hasWrongClock,
            boolean isArchived,
            Optional<UnrecordedPeriod> gap,
            Optional<TreeReplacement> replacement) {
        this.index = index;
        this.hasWrongClock = hasWrongClock;
        this.isArchived = isArchived;
        this.gap = gap;
        this.replacement = replacement;
    }

    static PastMoment of(
            Timeline timeline, Moment moment, EntryAtTime entry, RecordingCheck recording)
            throws IOException {
        long index = entry.index();
        Optional<UnrecordedPeriod> gap =
                moment.asTime().isEmpty()
                        ? Optional.empty()
                        : UnrecordedPeriod.at(
                                timeline, index, moment.asTime().get().toEpochMilli(), recording);
        // The transfers that end a gap keep the times of their changes, and so go back, too.
        boolean hasEndedGap = gap.filter(period -> period.toMillis().isPresent()).isPresent();
        return new PastMoment(
                index,
                entry.isUncertain() && !hasEndedGap,
                timeline.isArchived(index),
                gap,
                moment.asTime().isEmpty() || index == timeline.lastIndex()
                        ? Optional.empty()
                        : TreeReplacement.after(timeline, index));
    }

    static EntryAtTime entryAt(Timeline timeline, Moment moment) throws IOException {
        if (moment.isNow() || moment.asTime().isEmpty()) {
            long index = moment.isNow() ? timeline.lastIndex() : moment.asIndex().orElseThrow();
            timeline.requireKnown(index);
            return new EntryAtTime(index, false);
        }
        EntryAtTime entry = timeline.entryAt(moment.asTime().get().toEpochMilli());
        timeline.requireKnown(entry.index());
        if (entry.index() < timeline.lastIndex()) {
            timeline.requireKnown(entry.index() + 1); // lost entries have the time of their end
        }
        return entry;
    }

    /** The last recorded entry at this moment. */
    public long index() {
        return index;
    }

    /** The gap that contains a time. */
    public Optional<UnrecordedPeriod> gap() {
        return gap;
    }

    /** Present if the node had another tree at a time. */
    public Optional<TreeReplacement> replacement() {
        return replacement;
    }

    /** Whether the entry of a time is a guess. */
    public boolean hasWrongClock() {
        return hasWrongClock;
    }

    /** The index of a moment that may not be given. */
    public static OptionalLong indexOf(Optional<PastMoment> moment) {
        return moment.stream().mapToLong(PastMoment::index).findFirst();
    }

    /** Why a file or directory may have been different at this moment; empty if it was not. */
    public List<String> warnings(String path) {
        return warnings(path, _ -> true);
    }

    /** The same for a user who may not learn the names of all files. */
    public List<String> warnings(String path, Predicate<String> maySee) {
        return warnings(
                gap.filter(period -> !period.unchangedFiles().contains(path)),
                maySee.and(one -> TreePaths.isWithin(one, path)));
    }

    /** The same for some files that belong together, as those of a guest. */
    public List<String> warningsOfFiles(Predicate<String> files, Predicate<String> maySee) {
        return warnings(gap.filter(period -> !period.hasKept(files)), maySee.and(files));
    }

    private List<String> warnings(
            Optional<UnrecordedPeriod> relevantGap, Predicate<String> isNamed) {
        List<String> warnings = new ArrayList<>();
        replacement.ifPresent(later -> warnings.add(later.words(ZoneId.systemDefault())));
        relevantGap.ifPresent(period ->
                warnings.add(
                        "%s, so the state before the gap is used%s"
                                .formatted(
                                        period.wordsOfTimeInIt(ZoneId.systemDefault()),
                                        changes(period, isNamed))));
        if (hasWrongClock) {
            warnings.add(
                    "%s, so the state after entry %d may be that of another time; give a change ID from 'jpmxcfs history' instead"
                            .formatted(WRONG_CLOCK, index));
        }
        return warnings;
    }

    /** As {@link #warnings(String)}, for a directory with all its files, including HA's. */
    public List<String> warningsOfDirectory(String path) {
        List<String> warnings = new ArrayList<>(warnings(path));
        if (isArchived) {
            warnings.add(
                    "the tree of entry %d comes from the archive: HA's status files were not kept, and its locks may be outdated"
                            .formatted(index));
        }
        return warnings;
    }

    /** Runs a reading. If that misses a file that may have existed, names the gap or the clock. */
    public <T> T read(Reading<T> reading) throws IOException {
        try {
            return reading.run();
        } catch (NotThereException missing) {
            if (replacement.isPresent()) {
                throw new NotThereException(
                        replacement.get().words(ZoneId.systemDefault())
                                + ", in which "
                                + missing.getMessage());
            } else if (gap.isPresent()) {
                throw new NotThereException(
                        gap.get().wordsOfTimeInIt(ZoneId.systemDefault())
                                + ", and before the gap "
                                + missing.getMessage());
            }
            throw hasWrongClock
                    ? new NotThereException(WRONG_CLOCK + ", and " + missing.getMessage())
                    : missing;
        }
    }

    private static String changes(UnrecordedPeriod period, Predicate<String> isNamed) {
        if (period.hasKeptAllSettings()) {
            return "; no setting differs after the gap";
        }
        List<String> changed = period.changedPaths().stream().filter(isNamed).toList();
        return changed.isEmpty() ? "" : "; changed within the gap: " + someOf(changed);
    }

    /** The first few paths, and the number of the others. */
    public static String someOf(Collection<String> paths) {
        int unnamedCount = paths.size() - NAMED_PATHS_MAX;
        return paths.stream()
                .limit(NAMED_PATHS_MAX)
                .map(Printable::path)
                .collect(
                        Collectors.joining(
                                ", ",
                                "",
                                unnamedCount > 0 ? " and %d more".formatted(unnamedCount) : ""));
    }
}
