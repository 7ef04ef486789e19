package org.jpmxcfs.fuse.tab;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.Coverage.Gap;
import org.jpmxcfs.fuse.tab.TabChanges.Display;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/** Adds the rows of its gaps to a page. No filter but that of time hides them. */
final class GapRows {
    private GapRows() {}

    /**
     * A gap that has left a difference on the page has a row below that. The others are {@linkplain
     * Coverage#folded folded}, and each group stands in the place of its oldest gap.
     *
     * @param changes the newest first, as in the result
     * @param gaps the oldest first
     */
    static List<Row> addedTo(List<Row> changes, List<Gap> gaps) {
        List<List<Gap>> groups = new ArrayList<>();
        List<Gap> withoutDifference = new ArrayList<>();
        for (Gap gap : gaps) {
            if (changes.stream().anyMatch(row -> gap.has(row.number()))) {
                groups.add(List.of(gap));
            } else {
                withoutDifference.add(gap);
            }
        }
        groups.addAll(Coverage.folded(withoutDifference));
        groups.sort(Comparator.comparingLong(group -> group.getFirst().firstIndex()));

        List<Row> rows = new ArrayList<>(changes);
        for (List<Gap> group : groups) {
            long first = group.getFirst().firstIndex();
            long newer = changes.stream().filter(row -> row.number() >= first).count();
            rows.add((int) newer, rowOf(group));
        }
        return rows;
    }

    /** A row of several gaps lists each as a setting. */
    private static Row rowOf(List<Gap> gaps) {
        ZoneId zone = ZoneId.systemDefault();
        Gap first = gaps.getFirst();
        String words = Coverage.words(gaps, zone);
        List<Setting> each =
                gaps.stream().map(gap -> Setting.plain("gap", null, gap.words(zone))).toList();
        String title = gaps.size() == 1 ? "Gap" : gaps.size() + " gaps";
        return new Row(
                0,
                "",
                first.timeMillis() / 1_000,
                "",
                "",
                Gap.OBJECT,
                "",
                first.isDeleted() ? "deleted" : "not recorded",
                words,
                gaps.size() == 1 ? List.of() : each,
                0,
                List.of(),
                "",
                false,
                first.isStart() ? 0 : gaps.getLast().toMillis() / 1_000,
                "",
                null,
                List.of(),
                Display.plain(
                        first.isStart() ? "Start of the history" : title,
                        InterfaceWords.capitalized(words)));
    }
}
