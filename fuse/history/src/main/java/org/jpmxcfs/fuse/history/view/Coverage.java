package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Which steps of the tree a history has, and which it lacks. Both are given as versions of the
 * tree, because these are the same on all nodes and need no clock.
 */
public final class Coverage {
    /** The last version of a period that goes on. */
    public static final long OPEN = Long.MAX_VALUE;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter ZONE = DateTimeFormatter.ofPattern(" z", Locale.ROOT);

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
     */
    public record Gap(
            long firstIndex,
            long lastIndex,
            long versionBefore,
            long versionAfter,
            long fromMillis,
            long toMillis) {
        /** What all interfaces call the object of its row. */
        public static final String OBJECT = "history";

        /** Whether the versions before it mean nothing in today's tree. */
        public boolean resetsVersions() {
            return versionBefore == 0 || versionBefore > versionAfter;
        }

        /** What is left of it if another history has the steps up to the end of a period. */
        public Gap after(Period period) {
            return new Gap(
                    firstIndex, lastIndex, period.last, versionAfter, period.endMillis, toMillis);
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
            return fromMillis == 0 ? toMillis : Math.min(fromMillis, toMillis);
        }

        /** The words of its row. */
        public String words(ZoneId zone) {
            var to = Instant.ofEpochMilli(toMillis).atZone(zone);
            String from = TIME.format(Instant.ofEpochMilli(timeMillis()).atZone(zone));
            return (fromMillis == 0 ? "not recorded before " : "not recorded from " + from + " to ")
                    + TIME.format(to)
                    + ZONE.format(to);
        }
    }

    private final DerivedDatabase database;
    private final List<Gap> gaps = new ArrayList<>();

    /** Takeovers without a step between them are one gap. */
    Coverage(DerivedDatabase database) throws IOException {
        this.database = database;
        database.visit(
                "SELECT entry, version_before, version_after, from_millis, to_millis FROM gaps ORDER BY entry",
                row -> {
                    long entry = row.number(1);
                    Gap first = new Gap(entry, entry, row.number(2), 0, row.number(4), 0);
                    if (!gaps.isEmpty()
                            && gaps.get(gaps.size() - 1).versionAfter == first.versionBefore) {
                        first = gaps.remove(gaps.size() - 1);
                    }
                    return gaps.add(
                            new Gap(
                                    first.firstIndex,
                                    entry,
                                    first.versionBefore,
                                    row.number(3),
                                    first.fromMillis,
                                    row.number(5)));
                });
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
                FROM state""",
                version);
    }

    /** The last entry of the changes that had begun at an entry, or else that entry. */
    public long endOfChangesAt(long entry) throws IOException {
        return Math.max(
                entry, database.number("SELECT max(number) FROM change_log WHERE +id <= ?", entry));
    }
}
