package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.jpmxcfs.fuse.tab.TabAsks.plainQuery;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.Coverage.Period;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that have missed different edits of one guest. Edit N is made in minute N. */
@Tag("slow")
class TabGapsTest {
    private static final TabUser USER =
            TabStory.user("root@pam", "/=Sys.Audit,Sys.Syslog /vms/100=VM.Audit");
    private static final Instant START = Instant.parse("2024-11-22T15:00:00Z");

    private final List<TabStory> nodes = new ArrayList<>();
    @TempDir private Path directory;

    @AfterEach
    void close() throws IOException {
        for (TabStory node : nodes) {
            node.close();
        }
    }

    /** In the trail, a digit is an edit, T a takeover, and (F) a gap from the minute F on. */
    @ParameterizedTest
    @CsvSource({
        "xx..xx, 5 4 T (1) 1 0",
        "..xxxx, 5 4 3 2 T (start)",
        "xx..xx .xxxxx, 5 4 3 2 1 0",
        "xxx.xx ..xxxx xxxx.x, 5 4 3 2 1 0",
        "x...xx xxx..x, 5 4 T (2) 2 1 0",
        "x.x.xx xx.x.x, 5 4 3 2 1 0",
        ".x..xx .x..xx, 5 4 T (1) 1 T (start)"
    })
    void shouldShowEachEditThatAnyNodeHasOnceAndARowForTheRest(String seen, String trail)
            throws IOException {
        for (String edits : seen.split(" ", -1)) {
            addNode(edits);
        }

        for (int limit : List.of(1, 50)) {
            assertEquals(trail, trail(limit, 0), "limit " + limit);
        }
    }

    @Test
    void shouldLeaveOutTheGapsBeforeTheTimeThatIsAskedFor() throws IOException {
        addNode("x.xx.x");

        assertEquals("5 T (3) 3", trail(50, minute(3).getEpochSecond()));
    }

    @Test
    void shouldShowItsOwnGapIfItIsAskedForAVersionThatItLacks() throws IOException {
        addNode("xx..xx");
        List<Period> periods = nodes.getFirst().tab().periods();
        long cursor = PageCursor.VERSION_MARK + periods.get(1).after();

        TabChanges page = page(0, cursor, 50, 0, List.of(new Period(0, Coverage.OPEN, 0)));

        assertEquals(List.of("T", "(1)", "1", "0"), marks(page));
        assertEquals(0, page.older());
    }

    @Test
    void shouldShowATaskWholeThatWentOnAfterTheVersionAtWhichANodeTakesOver() throws IOException {
        addNode("x");
        ClusterStory story = nodes.getFirst().story();
        Author task = story.task("alice@pve", "qmsnapshot 100");
        story.later(task).save(TabStory.WEB, "cores: 1\nlock: snapshot\n");
        long cursor = PageCursor.VERSION_MARK + story.lastIndex() + 1;
        story.later(ClusterStory.worker("bob@pve", "")).save("datacenter.cfg", "keyboard: de\n");
        story.later(task).save(TabStory.WEB, "cores: 3\n");

        TabQuery all = plainQuery(0, "", "", "", 0, 0, cursor, false, 50);
        List<Row> rows = nodes.getFirst().tab().changes(listing(USER, all)).changes();

        assertEquals(List.of("alice@pve", "user0@pve"), rows.stream().map(Row::user).toList());
    }

    @Test
    void shouldNotOfferWhatItRecordedBeforeItJoinedTheCluster() throws IOException {
        addNode("xx");
        ClusterStory story = nodes.getFirst().story();
        story.save("pve-root-ca.pem", "its own").cutOff().save("pve-root-ca.pem", "the cluster's");
        story.takeOver();

        List<Period> periods = nodes.getFirst().tab().periods();

        assertEquals(1, periods.size());
        assertTrue(periods.getFirst().after() > 0, periods::toString);
    }

    @Test
    void shouldBeginWithTheBaseOnceRetentionHasDeletedChanges() throws IOException {
        addNode("x.x");
        ClusterStory story = nodes.getFirst().story();
        story.makeBase();
        story.view().close();

        story.dropHistory();

        try (HistoryView view = story.view()) {
            assertEquals(
                    List.of("deleted up to 2024-11-22 15:02:00 Z"),
                    view.coverage().gaps().stream().map(gap -> gap.words(ZoneOffset.UTC)).toList());
        }
    }

    @Test
    void shouldShowAtTheShellAlsoAGapThatLeftNoDifference() throws IOException {
        addNode("xx");
        ClusterStory story = nodes.getFirst().story();
        story.cutOff().save("user.cfg", "acl:1:/:carol@pve:Administrator:\n").delete("user.cfg");
        story.later(ClusterStory.VIM).takeOver();
        String data = "--data-dir=" + story.data.path();

        List<String> lines = CommandRun.of("history", data).out().lines().toList();

        assertEquals(4, lines.size(), lines::toString);
        assertTrue(
                lines.get(3).matches("Changes were not recorded from .* to .*"), lines::toString);
        assertEquals(lines, CommandRun.of("history", "-n", "50", data).out().lines().toList());
        assertEquals(
                2, CommandRun.of("history", "--json", "--objects", data).out().lines().count());
    }

    @ParameterizedTest
    @CsvSource({"1, false", "50, true"})
    void shouldShowTheStartUnlessTheCountCutsTheList(String count, boolean isShown)
            throws IOException {
        addNode("xx");
        ClusterStory story = nodes.getFirst().story();
        story.makeBase();
        story.dropHistory();
        story.at(minute(5)).save(TabStory.WEB, "cores: 5\n");
        story.at(minute(6)).save(TabStory.WEB, "cores: 6\n");

        String text =
                CommandRun.of("history", "-n", count, "--data-dir=" + story.data.path()).out();

        assertEquals(isShown, text.contains("deleted up to"), text);
    }

    @Test
    void shouldNotFoldAnOutageIntoTheStartOfTheHistory() throws IOException {
        nodes.add(TabStory.in(directory.resolve("node1")));
        ClusterStory story = nodes.getFirst().story();
        story.save(TabStory.WEB, "cores: 1\n").makeBase();
        story.dropHistory();
        story.later(ClusterStory.VIM).save(TabStory.WEB, "cores: 2\n");
        story.later(ClusterStory.VIM).cutOff().save("a", "").delete("a").takeOver();

        assertEquals(
                List.of("not recorded", "changed", "deleted"),
                page(0, 0, 50, 0, List.of()).changes().stream().map(Row::action).toList());
    }

    @Test
    void shouldTellManyGapsWithoutADifferenceOnce() throws IOException {
        addNode("x");
        ClusterStory story = nodes.getFirst().story();
        for (int i = 0; i < 14; i++) {
            story.later(ClusterStory.VIM).cutOff().save("a", "").delete("a").takeOver();
            story.later(ClusterStory.VIM).save(TabStory.WEB, "cores: " + (i + 1) + "\n");
        }

        List<Row> rows = page(0, 0, 50, 0, List.of()).changes();
        List<String> lines = history().out().lines().toList();

        assertEquals(16, rows.size());
        assertTrue(rows.get(14).summary().startsWith("not recorded in 14 gaps between "));
        assertEquals(14, rows.get(14).settings().size());
        assertEquals(17, lines.size());
        assertTrue(lines.get(16).startsWith("Changes were not recorded in 14 gaps between "));
        assertEquals(
                14,
                history("--all")
                        .out()
                        .lines()
                        .filter(line -> line.contains("not recorded"))
                        .count());
        assertEquals("", history("nobody").out(), "below an error");
        CommandRun empty = history("--setting=memory");
        assertEquals("", empty.out());
        assertTrue(empty.err().contains("no such change; the history has 14 gaps"));
    }

    @Test
    void shouldSayThatTimeAndAuthorOfADifferenceAreUnknown() throws IOException {
        addNode("x.x");

        List<String> lines = history().out().lines().toList();
        String patches = history("-p").out();

        assertEquals(5, lines.size(), lines::toString);
        assertTrue(
                lines.get(2)
                        .matches(
                                ".* unknown +unknown +history +not recorded from .*; copied from node 2"),
                lines::toString);
        assertTrue(
                lines.get(3).matches(".* unknown +unknown +vm 100 +cores 0 -> 1"), lines::toString);
        assertTrue(
                patches.matches(
                        "(?s).*\nnot recorded from [^\n\\\\]*\n\n[^\n]*time and author unknown.*"),
                patches);
        assertEquals(
                List.of(false, true, false, false),
                page(0, 0, 50, 0, List.of()).changes().stream().map(Row::inGap).toList());
    }

    @Test
    void shouldNeitherStartAnewNorListAGuestAsDestroyedAfterALostDatabaseIsBack()
            throws IOException {
        addNode("xx");
        ClusterStory story = nodes.getFirst().story();
        String other = ClusterStory.vm("node1", 101);
        story.later(ClusterStory.VIM)
                .save(other, "cores: 1\n")
                .later(ClusterStory.VIM)
                .delete(other);
        story.later(ClusterStory.VIM).cutOff().delete(TabStory.WEB);
        List<String> directories = List.of("nodes", "nodes/node1", "nodes/node1/qemu-server");
        for (int i = directories.size() - 1; i >= 0; i--) {
            story.delete(directories.get(i));
        }
        story.takeOver().later(ClusterStory.VIM).cutOff();
        for (String path : directories) {
            story.add(new Mutation.MakeDirectory(Location.of(path)));
        }
        story.save(TabStory.WEB, "cores: 1\n").takeOver();

        TabUser auditor =
                TabStory.user("root@pam", "/=Sys.Audit /vms/0=VM.Audit /vms/100=VM.Audit");
        TabQuery destroyed = plainQuery(0, "", "", "", 0, 0, 0, true, 50);
        List<Row> rows = nodes.getFirst().tab().changes(listing(auditor, destroyed)).changes();
        List<String> gaps =
                history().out().lines().filter(line -> line.contains("not recorded")).toList();

        assertEquals(List.of("history", "vm 101"), rows.stream().map(Row::object).toList());
        assertEquals(1, gaps.size(), gaps::toString);
        assertTrue(gaps.getFirst().contains("not recorded from "), gaps::toString);
        assertEquals(
                gaps,
                history().out().lines().filter(line -> line.contains("copied from node")).toList());
    }

    private CommandRun history(String... options) {
        String data = "--data-dir=" + nodes.getFirst().story().data.path();
        return CommandRun.of(
                Stream.concat(Stream.of("history", data), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static Instant minute(int edit) {
        return START.plusSeconds(60L * edit);
    }

    /** Adds a node that has seen the edits with an x. */
    private void addNode(String seen) throws IOException {
        TabStory node = TabStory.in(Files.createTempDirectory(directory, "node"));
        nodes.add(node);
        ClusterStory story = node.story();
        for (int edit = 0; edit < seen.length(); edit++) {
            if (seen.startsWith(".", edit) && !seen.startsWith(".", edit - 1)) {
                story.cutOff();
            }
            story.at(minute(edit)).by(ClusterStory.worker("user" + edit + "@pve", ""));
            story.save(TabStory.WEB, "cores: " + edit + "\n");
            if (seen.startsWith(".x", edit)) {
                story.takeOver();
            }
        }
    }

    /** All pages of the guest's tab, each from the node to which the routes would forward. */
    private String trail(int limit, long since) throws IOException {
        List<List<Period>> periods = new ArrayList<>();
        for (TabStory node : nodes) {
            periods.add(node.tab().periods());
        }
        List<String> marks = new ArrayList<>();
        long cursor = 0;
        int source = covering(periods, Coverage.OPEN);
        do {
            List<List<Period>> others = new ArrayList<>(periods);
            others.remove(source);
            TabChanges page =
                    page(
                            source,
                            cursor,
                            limit,
                            since,
                            others.stream().flatMap(List::stream).toList());
            marks.addAll(marks(page));
            cursor = page.older();
            if (cursor > PageCursor.VERSION_MARK) {
                source = covering(periods, cursor - PageCursor.VERSION_MARK);
            }
        } while (cursor != 0 && marks.size() < 100);
        return String.join(" ", marks);
    }

    private static int covering(List<List<Period>> periods, long version) {
        Period longest =
                periods.stream()
                        .flatMap(List::stream)
                        .filter(period -> period.after() < version && version <= period.last())
                        .min(Comparator.comparingLong(Period::after))
                        .orElseThrow();
        return periods.stream().map(own -> own.contains(longest)).toList().indexOf(true);
    }

    private TabChanges page(int node, long cursor, int limit, long since, List<Period> elsewhere)
            throws IOException {
        TabQuery query = plainQuery(100, "", "", "", since, 0, cursor, false, limit);
        return nodes.get(node).tab().changes(new TabRequests.ListChanges(USER, query, elsewhere));
    }

    private static List<String> marks(TabChanges page) {
        return page.changes().stream().map(TabGapsTest::mark).toList();
    }

    private static String mark(Row row) {
        if (row.number() == 0) {
            long minute = (row.time() - START.getEpochSecond()) / 60;
            return row.summary().startsWith("not recorded from") ? "(" + minute + ")" : "(start)";
        }
        return row.user().isEmpty()
                ? "T"
                : row.settings().stream()
                        .filter(setting -> setting.name().equals("cores"))
                        .findFirst()
                        .orElseThrow()
                        .after();
    }
}
