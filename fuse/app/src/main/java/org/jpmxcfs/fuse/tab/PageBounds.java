package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.Coverage.Gap;
import org.jpmxcfs.fuse.history.view.Coverage.Period;
import org.jpmxcfs.fuse.tab.PageCursor.AtVersion;
import org.jpmxcfs.fuse.tab.PageCursor.BelowChange;

/**
 * The part of this node's history that a page may show. It ends at the next gap of which another
 * node has steps. The cursor then names a version of the tree, and the routes forward the next
 * request to a node that covers it. What no node covers remains a gap.
 *
 * <p>Example: this node lacks the versions 11 to 20, and another has those up to 14. The page ends
 * with the takeover and a gap for 15 to 20. The other node continues at 14.
 *
 * @param gaps between start and handover, the oldest first
 * @param handover empty if this node shows the list to its end
 */
record PageBounds(Start start, List<Gap> gaps, Optional<Handover> handover) {
    /**
     * Where a page begins.
     *
     * @param below the number above its first change; empty for the newest change
     * @param shownAfter after a handover, the previous node has shown what began after this entry
     * @param entered the gap into which an outdated announcement has led. It is not handed over
     *     again, because the request could travel in a circle.
     */
    record Start(OptionalLong below, OptionalLong shownAfter, Optional<Gap> entered) {
        static Start at(Optional<PageCursor> cursor, Coverage coverage) throws IOException {
            if (cursor.isPresent() && cursor.get() instanceof AtVersion at) {
                Optional<Gap> entered = gapWith(at.version(), coverage);
                long entry =
                        entered.isPresent()
                                ? entered.get().lastIndex()
                                : coverage.entryAt(at.version());
                long below = coverage.endOfChangesAt(entry) + 1;
                return new Start(OptionalLong.of(below), OptionalLong.of(entry), entered);
            }
            OptionalLong below = cursor.stream().mapToLong(PageCursor::encoded).findAny();
            return new Start(below, OptionalLong.empty(), Optional.empty());
        }

        private static Optional<Gap> gapWith(long version, Coverage coverage) {
            return coverage.gaps().stream()
                    .filter(gap -> gap.resetsVersions() || version > gap.versionBefore())
                    .max(Comparator.comparingLong(Gap::firstIndex))
                    .filter(gap -> version <= gap.versionAfter());
        }
    }

    /**
     * Where another node continues.
     *
     * @param upTo the number of the newest change that is left to that node
     * @param rest the end of the gap, if that node lacks it too
     */
    record Handover(long upTo, AtVersion cursor, Optional<Gap> rest) {
        /** Empty if no other node has a step of the gap. */
        static Optional<Handover> at(Gap gap, List<Period> elsewhere) {
            return elsewhere.stream()
                    .filter(period -> period.after() < gap.versionAfter())
                    .max(Comparator.comparingLong(Period::last))
                    .filter(it -> Math.min(it.last(), gap.versionAfter()) > gap.versionBefore())
                    .map(period -> to(period, gap));
        }

        private static Handover to(Period period, Gap gap) {
            if (period.last() >= gap.versionAfter()) {
                return new Handover(
                        gap.lastIndex(), new AtVersion(gap.versionAfter()), Optional.empty());
            }
            return new Handover(
                    gap.firstIndex() - 1,
                    new AtVersion(period.last()),
                    Optional.of(gap.after(period)));
        }
    }

    /**
     * The bounds of the page that a cursor asks for.
     *
     * @param elsewhere the periods of the other nodes that can be asked
     */
    static PageBounds of(
            Coverage coverage,
            ChangeQuery query,
            Optional<PageCursor> cursor,
            List<Period> elsewhere)
            throws IOException {
        Start start = Start.at(cursor, coverage);
        List<Gap> all = coverage.gaps();
        List<Gap> gaps = new ArrayList<>();
        Optional<Handover> handover = Optional.empty();
        boolean hasCurrentVersions = true; // they mean the same as on the other nodes
        for (int i = all.size() - 1; i >= 0 && handover.isEmpty(); i--) {
            Gap gap = all.get(i);
            boolean isAhead = start.below().stream().allMatch(below -> gap.firstIndex() < below);
            if (isAhead && !gap.precedes(query)) {
                if (hasCurrentVersions && !start.entered().equals(Optional.of(gap))) {
                    handover = Handover.at(gap, elsewhere);
                }
                (handover.isPresent() ? handover.get().rest() : Optional.of(gap))
                        .filter(uncovered -> !uncovered.follows(query))
                        .ifPresent(uncovered -> gaps.add(0, uncovered));
            }
            hasCurrentVersions &= !gap.resetsVersions();
        }
        return new PageBounds(start, List.copyOf(gaps), handover);
    }

    /** Whether a change, and each older one, is left to the next node. */
    boolean isHandedOver(long number) {
        return handover.filter(next -> number <= next.upTo()).isPresent();
    }

    boolean isShownAlready(ChangeHead head) {
        return start.shownAfter().stream().anyMatch(entry -> head.firstIndex() > entry);
    }

    /** Whether the number of a change alone tells the next page where to continue. */
    boolean mayEndAt(long number) {
        return start.shownAfter().stream().allMatch(entry -> number - 1 <= entry)
                && gaps.stream()
                        .noneMatch(gap -> number > gap.firstIndex() && number <= gap.lastIndex());
    }

    /**
     * The cursor of the next page; empty at the end of the list.
     *
     * @param stop the last change that was read; empty if this node has no more to show
     */
    Optional<PageCursor> next(OptionalLong stop) {
        return hasMoreAfter(stop)
                ? Optional.of(new BelowChange(stop.getAsLong()))
                : handover.map(Handover::cursor);
    }

    /** The gaps that a page with this {@code stop} has passed, the oldest first. */
    List<Gap> gapsUntil(OptionalLong stop) {
        return hasMoreAfter(stop)
                ? gaps.stream().filter(gap -> stop.getAsLong() <= gap.firstIndex()).toList()
                : gaps;
    }

    private boolean hasMoreAfter(OptionalLong stop) {
        return stop.stream().anyMatch(number -> number > 1 && !isHandedOver(number - 1));
    }
}
