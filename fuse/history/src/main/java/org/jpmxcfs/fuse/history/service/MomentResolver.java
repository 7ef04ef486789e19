package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.service.UncertainMomentException.Choice;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.past.TreeReplacement;
import org.jpmxcfs.fuse.past.UnrecordedPeriod;
import org.jpmxcfs.fuse.proxmox.objects.Irreplaceable;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.BeforeHistoryException;

/**
 * Turns a moment into an entry for all commands that write, or refuses it with an {@link
 * UncertainMomentException}. The ID of a change and {@code entry:N} are always certain. These are
 * not:
 *
 * <ul>
 *   <li>A time of day that is still ahead today, and a number that may be a time of day.
 *   <li>A time before the history, before a {@link TreeReplacement}, or around a step of a clock.
 *   <li>A time in a gap, unless each setting that differs after the gap was last written before it.
 * </ul>
 *
 * @param by the user whose changes alone are undone
 * @param isForProgram whether the caller reads JSON, and so has its numbers from the history
 * @param now in the zone for people
 */
public record MomentResolver(
        HistoryReader history,
        SubjectFinder subjects,
        Optional<String> by,
        boolean isForProgram,
        ZonedDateTime now) {
    /** A slip in a time leads further back than this. */
    private static final Duration RECENT = Duration.ofDays(1);

    /** What a moment is for. */
    public enum Use {
        /** The state that a restore writes. */
        STATE,
        /** The start of an undo's period, which includes a change at that very time. */
        START,
        /** The end of that period. */
        END
    }

    /** Finds the subject of a command; a name may mean another guest after each entry. */
    @FunctionalInterface
    public interface SubjectFinder {
        Subject after(long index) throws IOException;
    }

    /** A resolver for the present, in the system's zone. */
    public MomentResolver(
            HistoryReader history,
            SubjectFinder subjects,
            Optional<String> by,
            boolean isForProgram) {
        this(history, subjects, by, isForProgram, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    public CertainMoment resolve(Moment moment, Use use) throws IOException {
        if (moment.vagueText().isPresent()) {
            requireOneMeaning(moment, use);
        }
        if (moment.asTime().isPresent()) {
            return ofTime(moment, use);
        }
        return ofEntry(history.locate(history.bound(Optional.of(moment)).orElseThrow()).index());
    }

    private CertainMoment ofEntry(long index) throws IOException {
        Instant time = history.readPast(past -> past.timeOf(index));
        return new CertainMoment(index, time, now, List.of());
    }

    // --- the text -------------------------------------------------------------------------------

    private void requireOneMeaning(Moment moment, Use use) throws IOException {
        String text = moment.vagueText().orElseThrow();
        if (moment.asTime().isPresent()) {
            List<Choice> choices = new ArrayList<>(choicesFor(moment.asTime().get(), use));
            if (use == Use.END) {
                choices.addFirst(new Choice("now", "for the changes up to now"));
            }
            throw new UncertainMomentException(
                    "'%s' is still ahead today: it is %s now"
                            .formatted(text, timeText(now.toInstant())),
                    choices);
        }
        long number = moment.asIndex().orElseThrow();
        boolean isHeld =
                history.readPast(past ->
                        past.timeline().baseIndex() <= number
                                && number <= past.timeline().lastIndex());
        boolean isAsPrinted = text.equals(Long.toString(number));
        if (isAsPrinted && (isForProgram || (isHeld && isLikelyEntry(number)))) {
            return;
        }
        Instant time = new TimeText(now::toInstant, now.getZone()).lastTimeOfDay(text);
        List<Choice> choices = new ArrayList<>(choicesFor(time, use));
        if (isHeld) {
            choices.add(entry(number, "for that entry, of " + ofEntry(number).words()));
        }
        throw new UncertainMomentException(
                "%s may be a time of day or the number of an entry".formatted(text), choices);
    }

    /** Whether it is recent, or {@code history} lists it for the guest or path that was named. */
    private boolean isLikelyEntry(long number) throws IOException {
        if (isRecent(ofEntry(number).time())) {
            return true;
        }
        Subject subject = subjects.after(number);
        ChangeQuery listed =
                ChangeQuery.of(subject, ChangeFilter.ALL).includingMemberships().onlyChange(number);
        return !subject.path().isEmpty() && !history.newestChanges(listed, 1).isEmpty();
    }

    /** The time itself, or else what its own refusal offers. */
    private List<Choice> choicesFor(Instant time, Use use) throws IOException {
        try {
            return List.of(
                    new Choice(
                            time.atZone(now.getZone()).toOffsetDateTime().toString(),
                            "for " + ofTime(Moment.at(time), use).words()));
        } catch (UncertainMomentException uncertain) {
            return uncertain.choices();
        }
    }

    // --- the time -------------------------------------------------------------------------------

    private CertainMoment ofTime(Moment moment, Use use) throws IOException {
        Instant time = moment.asTime().orElseThrow();
        Moment sought =
                use == Use.START && !moment.isNow() ? Moment.at(time.minusMillis(1)) : moment;
        PastMoment found;
        try {
            found = history.readPast(past -> past.examine(sought, history.recording()));
        } catch (BeforeHistoryException _) {
            return beforeHistory(time, use);
        }
        if (found.gap().isPresent() && found.index() < history.start().index()) {
            return beforeHistory(time, use);
        }
        if (found.replacement().isPresent()) {
            TreeReplacement replacement = found.replacement().get();
            throw new UncertainMomentException(
                    replacement.words(now.getZone())
                            + "; in a cluster, use a node that has been in it for longer",
                    List.of(
                            entry(replacement.index(), "for the tree that it got"),
                            entry(found.index(), "for this node's own tree at that time")));
        }
        if (found.hasWrongClock()) {
            throw new UncertainMomentException(
                    PastMoment.WRONG_CLOCK + ", so only the ID of a change is exact",
                    List.of(entry(found.index(), "for the likeliest state")));
        }
        if (found.gap().isPresent()) {
            return inGap(found.gap().get(), found.index(), time, use);
        }
        long index = history.readPast(past -> past.indexAt(sought)); // refuses lost entries
        return new CertainMoment(index, time, now, List.of());
    }

    /**
     * A young history may undo what one user did in the last hours: it has no older change of that
     * user, and the tree that it began with has no author.
     */
    private CertainMoment beforeHistory(Instant time, Use use) throws IOException {
        HistoryReader.Start start = history.start();
        if (use == Use.START && by.isPresent() && isRecent(time)) {
            return new CertainMoment(start.index(), time, now, List.of());
        }
        throw new UncertainMomentException(
                "%s is before the history, which begins at %s"
                        .formatted(timeText(time), timeText(ofEntry(start.index()).time())),
                List.of(
                        entry(
                                start.index(),
                                start.timeMillis().isPresent()
                                        ? "for its oldest state"
                                        : "for its oldest state, an empty tree")));
    }

    private CertainMoment inGap(UnrecordedPeriod gap, long before, Instant time, Use use)
            throws IOException {
        String reason = gap.wordsOfTimeInIt(now.getZone());
        if (gap.lastIndex().isEmpty()) {
            // An undo selects no unrecorded change, but a restore would overwrite all of them.
            if (use == Use.STATE) {
                throw new UncertainMomentException(
                        reason, List.of(entry(before, "for the last recorded state")));
            }
            return new CertainMoment(before, time, now, List.of());
        }
        long after = gap.lastIndex().getAsLong();
        Subject subject = subjects.after(before);
        SortedSet<String> undecided = settingsChanged(subject, before, after);
        for (String path : gap.writtenSettings()) {
            // A restore brings back a key that is missing, although it is runtime state.
            if (use == Use.STATE
                    && BackgroundPaths.isGenerated(path)
                    && subject.includes(path)
                    && history.versionAt(path, after).isEmpty()) {
                undecided.add(path);
            }
        }
        undecided.removeIf(path -> gap.isLastWrittenBefore(path, time));
        if (!undecided.isEmpty()) {
            throw new UncertainMomentException(
                    "%s, and %s may have changed before or after it"
                            .formatted(reason, PastMoment.someOf(undecided)),
                    List.of(
                            entry(after, "for the state after the gap"),
                            entry(
                                    history.view().coverage().lastStepUpTo(before),
                                    "for the state before the gap")));
        }
        List<String> rewritten =
                gap.settingsWrittenSince(time).stream().filter(subject::includes).toList();
        String warning =
                "%s, in which %s may have been different for a while"
                        .formatted(reason, PastMoment.someOf(rewritten));
        return new CertainMoment(
                after, time, now, rewritten.isEmpty() ? List.of() : List.of(warning));
    }

    /** The files in which a subject differs after some entries, without those of services. */
    private SortedSet<String> settingsChanged(Subject subject, long before, long after)
            throws IOException {
        ChangeQuery query =
                ChangeQuery.includingQuiet(
                        subject,
                        new ChangeFilter(
                                Optional.of(Moment.after(before)),
                                Optional.of(Moment.after(after)),
                                by,
                                path ->
                                        UnrecordedPeriod.hasSettings(path)
                                                || path.equals(Irreplaceable.AUTHORIZED_KEYS)
                                                || path.equals(subject.path())));
        HistoryView view = history.view();
        SortedSet<String> paths = new TreeSet<>();
        for (Change found : view.newest(query, Integer.MAX_VALUE)) {
            for (ChangedFile file : view.expander(query).expand(found).files()) {
                List<ChangedObject> objects = new Change(found.head(), List.of(file)).objects();
                if (!file.isDirectory() && !objects.stream().allMatch(ChangedObject::isRoutine)) {
                    paths.add(file.path());
                }
            }
        }
        return paths;
    }

    private boolean isRecent(Instant time) {
        return time.isAfter(now.toInstant().minus(RECENT));
    }

    private String timeText(Instant time) {
        return TimeText.withZone(time.toEpochMilli(), now.getZone());
    }

    private static Choice entry(long index, String purpose) {
        return new Choice(EntryArgument.of(index), purpose);
    }
}
