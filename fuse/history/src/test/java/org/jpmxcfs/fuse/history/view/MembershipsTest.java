package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rows by which a guest joined or left a backup job, a pool or an HA rule. */
class MembershipsTest {
    private ClusterStory story;

    @BeforeEach
    void createGuests(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        save(vm("node1", 100), "name: web\n");
        save(vm("node1", 101), "name: db\n");
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    /** The guest 101 is on node1, and in the pool prod. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    vmid 100,101,102         | vmid 100;schedule 3:00 | vmid -101
                    vmid 100                 | vmid 100,101,1010      | vmid +101
                    vmid 100,101             | vmid 101,1010          |
                    vmid 101                 | vmid 101;enabled 0     |
                    all 1                    | all 1;exclude 100,101  | exclude +101
                    all 1;exclude 101        | all 1                  | exclude -101
                    all 1                    | all 1;exclude 100      |
                    all 1                    | vmid 100               | all 1 -> default
                    all 1                    | all 1;vmid 100         | vmid +100
                    all 1;exclude 101        | pool lab               | all 1 -> default, exclude -101, pool set to lab
                    all 1                    | pool prod              |
                    pool prod                | pool lab               | pool prod -> lab
                    all 1                    | all 1;node node2       | node set to node2
                    all 1                    | all 1;node node1       |
                                             | vmid 100,101           | created (vzdump)
                                             | all 1                  | created (vzdump)
                                             | all 1;exclude 101      |
                                             | all 1;node node2       |
                                             | vmid 100               |
                    vmid 100,101             |                        | removed
                    all 1                    |                        | removed
                    pool prod                |                        | removed
                    pool lab                 |                        |
                    """)
    void shouldListOnlyTheGuestsPartOfAJob(String before, String after, String row)
            throws IOException {
        save("user.cfg", "pool:lab::100::\npool:prod::101::\n");
        long start = save("jobs.cfg", job(before));
        save("jobs.cfg", job(after));

        assertEquals(row == null ? List.of() : List.of("job nightly: " + row), rows("db", start));
    }

    @Test
    void shouldListPoolsAndHaRules() throws IOException {
        long start = story.lastIndex();
        save("user.cfg", "pool:lab::::\npool:prod::100,101::\n");
        save("user.cfg", "pool:lab::::\npool:prod:a comment:101::\n");
        save("user.cfg", "pool:lab::101::\npool:prod::::\n");
        save("ha/rules.cfg", "node-affinity: near\n\tnodes node1\n\tresources vm:100\n");
        save("ha/rules.cfg", "node-affinity: near\n\tnodes node2\n\tresources vm:101\n");
        save("ha/rules.cfg", "");

        assertEquals(
                List.of(
                        "pool prod: created",
                        "pool lab: vms +101",
                        "pool prod: vms -101",
                        "ha-rule near: resources +vm:101",
                        "ha-rule near: removed"),
                rows("db", start));
    }

    @Test
    void shouldGiveEachGuestWithAnIdTheRowsOfItsOwnTime() throws IOException {
        save("jobs.cfg", job("vmid 100,101"));
        story.later(worker("ann@pve", "")).delete(vm("node1", 101));
        save("jobs.cfg", job("vmid 100"));
        save(vm("node1", 101), "name: wiki\n");
        save("jobs.cfg", job("vmid 100,101"));

        assertEquals(List.of("job nightly: created (vzdump)"), rows("db", 0));
        assertEquals(List.of("job nightly: vmid +101"), rows("wiki", 0));
    }

    @Test
    void shouldListThemOnlyOnRequest() throws IOException {
        save("jobs.cfg", job("vmid 100,101"));

        try (HistoryView view = story.view()) {
            assertEquals(1, view.newest(queryOf(view, "db"), 10).size());
        }
    }

    @Test
    void shouldStoreAFewRowsForAJobWithTenThousandGuests() throws IOException {
        // given
        String others =
                IntStream.range(1_000, 11_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        save("jobs.cfg", job("vmid 101," + others));

        // when
        for (int id = 20_000; id < 20_010; id++) {
            save("jobs.cfg", job("vmid 101," + others + "," + id));
        }
        save("jobs.cfg", job("vmid " + others));

        // then
        assertEquals(
                List.of("job nightly: created (vzdump)", "job nightly: vmid -101"), rows("db", 0));
        try (HistoryView view = story.view()) {
            String count = "SELECT count(*) FROM ";
            assertEquals(22, view.database().number(count + "memberships"));
            assertEquals(
                    2,
                    view.database()
                            .number(count + "(" + Memberships.CHANGES + ")", 101, 0, 1 << 30));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    vmid 100,102               | EXCLUSIVE
                    vmid 100                   | SHARED
                    vmid 100,102;schedule 3:00 | SHARED
                                               | SHARED
                    vmid 100,101               | NONE
                    """)
    void shouldTellWhetherAnUndoWouldRevertMoreThanTheRow(
            String after, HistoryView.Membership expected) throws IOException {
        save("jobs.cfg", job("vmid 100,101,102"));
        long change = save("jobs.cfg", job(after));

        try (HistoryView view = story.view()) {
            assertEquals(expected, view.membership(guest(view, "db"), change));
        }
    }

    private static String job(String settings) {
        return settings == null ? "" : "vzdump: nightly\n\t" + settings.replace(";", "\n\t") + "\n";
    }

    private long save(String path, String text) throws IOException {
        return story.later(worker("ann@pve", "")).save(path, text).lastIndex();
    }

    private static GuestLife guest(HistoryView view, String name) throws IOException {
        return view.guests().find(name, OptionalLong.empty()).orElseThrow();
    }

    private static ChangeQuery queryOf(HistoryView view, String name) throws IOException {
        return ChangeQuery.of(new Subject.OfGuest(guest(view, name)), ChangeFilter.ALL);
    }

    /** Those after an entry that are not of the guest itself. */
    private List<String> rows(String name, long after) throws IOException {
        try (HistoryView view = story.view()) {
            ChangeQuery query = queryOf(view, name).includingMemberships();
            return view.newest(query, 100).stream()
                    .filter(change -> change.head().number() > after)
                    .flatMap(change -> query.words(change).stream())
                    .map(ChangeWords.Line::toString)
                    .filter(row -> !row.startsWith("vm "))
                    .toList();
        }
    }
}
