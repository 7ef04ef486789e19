package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.Coverage.Gap;
import org.jpmxcfs.fuse.history.view.Coverage.Period;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * The part of this node's history that a page may show. It ends at the next gap of which another
 * node has steps. The value {@code older} then names a version of the tree, and the routes forward
 * the next request to a node that covers it. What no node covers becomes a row.
 *
 * <p>Example: this node lacks the versions 11 to 20, and another has those up to 14. The page ends
 * with the takeover and a row for 15 to 20. The other node continues at 14.
 */
final class PageBounds {
    /** Added to a version in {@code before} and {@code older}; no change has such a number. */
    static final long VERSION_MARK = 1L << 52;

    private final List<Gap> gaps = new ArrayList<>(); // that get a row, the newest first
    private final ChangeQuery query;
    private long before;
    private long lastBegin = Long.MAX_VALUE; // the previous node has shown what began later
    private long floor; // the next node shows the changes up to this number
    private long next; // the value of "older" there

    /**
     * The bounds of the page that a cursor asks for.
     *
     * @param elsewhere the periods of the other nodes that can be asked
     */
    PageBounds(Coverage coverage, ChangeQuery query, long cursor, List<Period> elsewhere)
            throws IOException {
        this.query = query;
        List<Gap> newestFirst = new ArrayList<>(coverage.gaps());
        newestFirst.sort(Comparator.comparingLong(Gap::firstIndex).reversed());
        before = cursor == 0 ? Long.MAX_VALUE : cursor;
        // An announcement was outdated. To pass the request on could send it in a circle.
        Optional<Gap> entered = Optional.empty();
        if (cursor >= VERSION_MARK) {
            long version = cursor - VERSION_MARK;
            entered =
                    newestFirst.stream()
                            .filter(gap -> gap.resetsVersions() || version > gap.versionBefore())
                            .findFirst()
                            .filter(gap -> version <= gap.versionAfter());
            lastBegin = entered.isPresent() ? entered.get().lastIndex() : coverage.entryAt(version);
            before = coverage.endOfChangesAt(lastBegin) + 1;
        }
        boolean isOfToday = true; // versions mean the same as on the other nodes
        for (Gap gap : newestFirst) {
            if (next == 0 && gap.firstIndex() < before && !gap.precedes(query)) {
                add(gap, isOfToday && !entered.equals(Optional.of(gap)) ? elsewhere : List.of());
            }
            isOfToday &= !gap.resetsVersions();
        }
    }

    private void add(Gap gap, List<Period> elsewhere) {
        Optional<Period> longest =
                elsewhere.stream()
                        .filter(period -> period.after() < gap.versionAfter())
                        .max(Comparator.comparingLong(Period::last));
        long version = Math.min(gap.versionAfter(), longest.map(Period::last).orElse(0L));
        if (version <= gap.versionBefore()) {
            gaps.add(gap);
            return;
        }
        next = VERSION_MARK + version;
        floor = gap.lastIndex();
        if (version < gap.versionAfter()) {
            floor = gap.firstIndex() - 1;
            gaps.add(gap.after(longest.orElseThrow()));
        }
    }

    /** The page begins below this number; 0 for the newest change. */
    long before() {
        return before == Long.MAX_VALUE ? 0 : before;
    }

    /** Whether a change, and each older one, is left to the next node. */
    boolean isPassed(ChangeHead head) {
        return head.number() <= floor;
    }

    boolean isShownAlready(ChangeHead head) {
        return head.firstIndex() > lastBegin;
    }

    /** Whether a number alone tells the next page where to continue. */
    boolean mayEndAt(long number) {
        return number - 1 <= lastBegin
                && gaps.stream()
                        .noneMatch(gap -> number > gap.firstIndex() && number <= gap.lastIndex());
    }

    /**
     * The value {@code older} of a page.
     *
     * @param reached the number of the last change that was read; 0 if there are no more
     */
    long older(long reached) {
        return reached <= floor + 1 ? next : reached;
    }

    /**
     * The rows of a page with those of its gaps, which no filter but that of time hides. Several
     * gaps that have left no difference on the page share its last row.
     */
    List<Row> withGaps(List<Row> changes, long reached) {
        List<Gap> inPlace = new ArrayList<>();
        List<Gap> folded = new ArrayList<>(); // the oldest first
        for (Gap gap : gaps) {
            if ((reached <= floor + 1 || reached <= gap.firstIndex()) && !gap.follows(query)) {
                boolean hasRows = changes.stream().anyMatch(row -> gap.has(row.number()));
                boolean isStart = gap.fromMillis() == 0; // it must not hide an outage in its row
                (hasRows || isStart ? inPlace : folded).add(0, gap);
            }
        }
        if (folded.size() == 1) {
            inPlace.add(folded.remove(0));
        }
        List<Row> rows = new ArrayList<>(changes);
        inPlace.sort(Comparator.comparingLong(Gap::firstIndex));
        for (Gap gap : inPlace) {
            int at = (int) changes.stream().filter(row -> row.number() >= gap.firstIndex()).count();
            rows.add(at, rowOf(List.of(gap)));
        }
        if (!folded.isEmpty()) {
            rows.add(rowOf(folded));
        }
        return rows;
    }

    /** A row of several gaps lists each as a setting. */
    private static Row rowOf(List<Gap> gaps) {
        ZoneId zone = ZoneId.systemDefault();
        List<Setting> each =
                gaps.stream().map(gap -> new Setting("gap", null, gap.words(zone))).toList();
        return new Row(
                0,
                "",
                gaps.get(0).timeMillis() / 1_000,
                "",
                "",
                Gap.OBJECT,
                "",
                "not recorded",
                Coverage.words(gaps, zone),
                gaps.size() == 1 ? List.of() : each,
                0,
                List.of(),
                "",
                false);
    }
}
