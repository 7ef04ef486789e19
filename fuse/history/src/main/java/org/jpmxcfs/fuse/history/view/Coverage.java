package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Which steps of the tree a history has, and which it lacks. Both are given as versions of the
 * tree, because these are the same on all nodes and need no clock.
 */
public final class Coverage {
    /** The last version of a period that goes on. */
    public static final long OPEN = Long.MAX_VALUE;

    /**
     * A history has all steps after one version, up to another.
     *
     * @param endMillis the time of the last one; 0 while the period goes on
     */
    public record Period(long after, long last, long endMillis) {}

    /**
     * Steps that are missing: before the start, or where state transfers stand for them.
     *
     * @param firstIndex the entry of its first state transfer, or the journal's base; as {@code
     *     lastIndex}
     * @param versionBefore 0 if there was no tree, or that of another cluster
     * @param fromMillis the time of the last step that is known; 0 at the start of the history
     * @param isDeleted whether its steps were recorded, and retention or damage has deleted them
     */
    public record Gap(
            long firstIndex,
            long lastIndex,
            long versionBefore,
            long versionAfter,
            long fromMillis,
            long toMillis,
            boolean isDeleted) {
        /** What all interfaces call the object of its row. */
        public static final String OBJECT = "history";

        /** Whether it is the time before the history began. */
        public boolean isStart() {
            return fromMillis == 0;
        }

        /** The last entry of the state that it has replaced, which may be the first state. */
        public long indexBefore() {
            return isStart() ? firstIndex : firstIndex - 1;
        }

        /** Whether the versions before it mean nothing in today's tree. */
        public boolean resetsVersions() {
            return versionBefore == 0 || versionBefore > versionAfter;
        }

        /** What is left of it if another history has the steps up to the end of a period. */
        public Gap after(Period period) {
            return new Gap(
                    firstIndex,
                    lastIndex,
                    period.last,
                    versionAfter,
                    period.endMillis,
                    toMillis,
                    false);
        }

        /** Whether it was over before all that a query asks for. */
        public boolean precedes(ChangeQuery query) {
            Optional<Moment> since = query.filter().since();
            return (query.subject() instanceof Subject.OfGuest of
                            && lastIndex < of.guest().firstIndex())
                    || since.filter(start -> isAtOrAfter(start, lastIndex, toMillis + 1))
                            .isPresent();
        }

        /** Whether it began after all that a query asks for. */
        public boolean follows(ChangeQuery query) {
            Optional<Moment> until = query.filter().until();
            return (query.subject() instanceof Subject.OfGuest of
                            && firstIndex > of.guest().endIndex().orElse(OPEN))
                    || until.filter(end -> !isAtOrAfter(end, firstIndex, fromMillis)).isPresent();
        }

        private static boolean isAtOrAfter(Moment moment, long index, long millis) {
            return moment.asTime()
                    .map(time -> time.toEpochMilli() >= millis)
                    .orElseGet(() -> moment.asIndex().getAsLong() >= index);
        }

        /** The time of its row, which stands before those of its state transfers. */
        public long timeMillis() {
            return isStart() ? toMillis : Math.min(fromMillis, toMillis);
        }

        /** The words of its row. */
        public String words(ZoneId zone) {
            return isStart()
                    ? (isDeleted ? "deleted up to " : "not recorded before ")
                            + TimeText.withZone(toMillis, zone)
                    : (isDeleted ? "lost " : "not recorded ") + span(List.of(this), zone);
        }

        /** Whether a change is one of its state transfers. */
        public boolean has(long number) {
            return firstIndex <= number && number <= lastIndex;
        }
    }

    private final DerivedDatabase database;
    private final List<Gap> gaps = new ArrayList<>();

    /** Takeovers without a step between them are one gap. */
    Coverage(DerivedDatabase database) throws IOException {
        this.database = database;
        database.visit(
                """
                SELECT g.entry, g.version_before, g.version_after, g.from_millis, g.to_millis,
                    s.entry, c.time_millis, g.is_deleted
                FROM gaps g
                LEFT JOIN steps s ON s.entry = (SELECT max(entry) FROM steps WHERE entry < g.entry)
                LEFT JOIN change_log c ON c.id = s.change ORDER BY g.entry\
                """,
                row -> {
                    long entry = row.number(1);
                    // An empty tree has no last write, but only the first one is the start of the
                    // history.
                    long fromMillis = row.number(4) == 0 ? row.number(7) : row.number(4);
                    add(
                            new Gap(
                                    entry,
                                    entry,
                                    row.number(2),
                                    row.number(3),
                                    fromMillis,
                                    row.number(5),
                                    row.number(8) != 0),
                            row.number(6));
                    return true;
                });
    }

    private void add(Gap next, long previousStep) {
        Gap last = gaps.isEmpty() ? null : gaps.getLast();
        boolean resets = next.versionBefore == 0;
        if (last == null
                || !(resets
                        ? last.lastIndex == previousStep
                        : last.versionAfter == next.versionBefore)) {
            gaps.add(next);
            return;
        }
        gaps.set(
                gaps.size() - 1,
                new Gap(
                        last.firstIndex,
                        next.lastIndex,
                        resets ? 0 : last.versionBefore,
                        next.versionAfter,
                        last.fromMillis,
                        next.toMillis,
                        last.isDeleted));
    }

    /** Whether a change is the difference that a gap has left, of unknown time and author. */
    public static boolean isUnexplained(ChangeHead head) {
        return head.takeover().isPresent() && !head.by().isKnown();
    }

    /**
     * Groups the gaps that have left no difference in a listing; each group is told once. The start
     * of the history stands alone, because its words would hide an outage.
     *
     * @param gaps the oldest first, as in the result
     */
    public static List<List<Gap>> folded(List<Gap> gaps) {
        return Stream.of(true, false)
                .map(isStart -> gaps.stream().filter(gap -> gap.isStart() == isStart).toList())
                .filter(group -> !group.isEmpty())
                .toList();
    }

    /** The words for one or more gaps together, which are given with the oldest first. */
    public static String words(List<Gap> gaps, ZoneId zone) {
        Gap first = gaps.getFirst();
        if (gaps.size() == 1) {
            return first.words(zone);
        }
        List<Gap> later = first.isStart() ? gaps.subList(1, gaps.size()) : gaps;
        long lostCount = later.stream().filter(Gap::isDeleted).count();
        String verb =
                lostCount == 0
                        ? "not recorded "
                        : lostCount == later.size() ? "lost " : "lost or not recorded ";
        if (!first.isStart()) {
            return verb + span(later, zone);
        }
        return first.words(zone)
                + (first.isDeleted || lostCount > 0 ? ", and " + verb : ", nor ")
                + span(later, zone);
    }

    private static String span(List<Gap> gaps, ZoneId zone) {
        long from = gaps.getFirst().timeMillis();
        long to = gaps.getLast().toMillis;
        return gaps.size() == 1
                ? TimeText.span(from, to, zone)
                : "in %d gaps between %s and %s"
                        .formatted(
                                gaps.size(),
                                TimeText.local(from, zone),
                                TimeText.withZone(to, zone));
    }

    /** What a query could not search, as a sentence; empty if its period has no gap. */
    public Optional<String> caveat(ChangeQuery query) {
        ZoneId zone = ZoneId.systemDefault();
        List<String> parts = new ArrayList<>();
        for (List<Gap> group : folded(gaps(query))) {
            if (group.getFirst().isStart()) {
                long millis = group.getLast().toMillis;
                parts.add("begins at " + TimeText.withZone(millis, zone));
            } else if (group.size() == 1) {
                parts.add("has a gap " + span(group, zone));
            } else {
                parts.add("has %d gaps, which 'history --all' lists".formatted(group.size()));
            }
        }
        return parts.isEmpty()
                ? Optional.empty()
                : Optional.of("the history " + String.join(" and ", parts));
    }

    /** All gaps, the oldest first. */
    public List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    /** The gaps that may hide a change which a query asks for, the oldest first. */
    public List<Gap> gaps(ChangeQuery query) {
        return gaps.stream().filter(gap -> !gap.precedes(query) && !gap.follows(query)).toList();
    }

    /** The periods of today's tree, the oldest first. The last one goes on. */
    public List<Period> periods() {
        List<Period> periods = new ArrayList<>();
        long after = 0;
        for (Gap gap : gaps) {
            if (gap.resetsVersions()) {
                periods.clear();
            } else if (gap.versionBefore == gap.versionAfter) {
                continue; // the database was edited, and no step is missing
            } else {
                periods.add(new Period(after, gap.versionBefore, gap.fromMillis));
            }
            after = gap.versionAfter;
        }
        periods.add(new Period(after, OPEN, 0));
        return periods;
    }

    /** The entry after which the view last had the state of a version, or an earlier one. */
    public long entryAt(long version) throws IOException {
        return database.number(
                """
                SELECT coalesce(
                    (SELECT entry FROM steps WHERE version <= ? ORDER BY entry DESC LIMIT 1), base)
                FROM state\
                """,
                version);
    }

    /** The newest step up to an entry, whose state is known even if that entry is lost. */
    public long lastStepUpTo(long entry) throws IOException {
        return database.number(
                "SELECT coalesce((SELECT max(entry) FROM steps WHERE entry <= ?), base) FROM state",
                entry);
    }

    /** The last entry of the changes that had begun at an entry, or else that entry. */
    public long endOfChangesAt(long entry) throws IOException {
        return Math.max(
                entry, database.number("SELECT max(number) FROM change_log WHERE +id <= ?", entry));
    }
}
