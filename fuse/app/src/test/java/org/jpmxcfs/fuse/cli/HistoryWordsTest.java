package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The uids, aliases, dates and memberships that the commands print and accept. */
class HistoryWordsTest {
    private static final String WEB = vm("node1", 100);
    private static final String UID = "abcdefgh234567ijklmn";
    private static final String OTHER_UID = "zzzzzyyyyyxxxxxwwwww";

    private final TimeZone zoneBefore = TimeZone.getDefault();
    private ClusterStory story;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
    }

    @AfterEach
    void close() throws IOException {
        TimeZone.setDefault(zoneBefore);
        story.close();
    }

    @Test
    void shouldListTheRemovalFromAJobButNotBlameOrCompareIt() throws IOException {
        long created = save(WEB, "name: web\n");
        save("jobs.cfg", "vzdump: nightly\n\tvmid 100,101,102\n");
        save("jobs.cfg", "vzdump: nightly\n\tvmid 102\n");

        assertEquals(List.of("job nightly vmid -100"), rows("web", "-n", "1"));
        assertFalse(run("blame", "web").out().contains("nightly"));
        assertEquals("", run("diff", "web", "--from=entry:" + created).out());
    }

    @Test
    void shouldFindADestroyedGuestByTheUidWhoseAssignmentIsNoChange() throws IOException {
        // given
        long created = save(WEB, "name: web\n");
        save(WEB, guest("web", UID));
        save(WEB, "lock: destroyed\n");
        story.delete(WEB);
        save(WEB, guest("shop", OTHER_UID));

        // then
        List<String> rows = List.of("vm 100 web created on node1", "vm 100 web destroyed");
        assertEquals(rows, rows(UID));
        assertEquals(rows, rows(UID.toUpperCase(Locale.ROOT)));
        assertEquals(rows, rows("--search=" + UID));
        assertEquals(List.of(), rows("--search=" + UID.substring(0, 8)));
        assertTrue(run("blame", UID).out().matches("(?s).* uid +" + UID + "\n.*"));
        assertFalse(run("blame", UID, "--at=entry:" + created).out().contains(UID));
    }

    @Test
    void shouldPreferTheGuestThatHasAUidNow() throws IOException {
        save(WEB, guest("web", UID));
        save(vm("node1", 101), guest("copy", UID));
        CommandRun ambiguous = run("history", UID);
        save(WEB, guest("web", OTHER_UID));

        assertTrue(ambiguous.err().contains("give 'vm:101' for vm 101 copy"), ambiguous::err);
        assertEquals(List.of("vm 101 copy created on node1"), rows(UID));
        assertEquals(3, rows("--search=" + UID).size());
    }

    @Test
    void shouldShowAndFindAMultipathDeviceByItsAlias() throws IOException {
        // given
        save("multipath.cfg", "wwid: 3600a\n\talias lun0\n\nwwid: 3600b\n");
        long start = story.lastIndex();
        save("multipath.cfg", "wwid: 3600a\n\talias lun0\n\tnodes node1\n\nwwid: 3600b\n");
        save("multipath.cfg", "");

        // then
        for (String word :
                List.of("lun0", "multipath lun0", "multipath 3600a lun0", "--search=lun0")) {
            assertEquals(
                    List.of("multipath 3600a lun0 nodes +node1", "multipath 3600a lun0 removed"),
                    rows(word, "--since=entry:" + start),
                    word);
        }
    }

    /** The time is 2027-04-09 at 23:30 UTC. */
    @ParameterizedTest
    @CsvSource({"Asia/Tokyo, 2027-04-10", "America/Lima, 2027-04-09"})
    void shouldShowAnExpiryAsALocalDateOnlyToPeople(String zone, String day) throws IOException {
        // given
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        save("user.cfg", "user:bob@pve:1:0::::::\n");
        long change = save("user.cfg", "user:bob@pve:1:1807313400::::::\n");
        save("user.cfg", "user:bob@pve:1:1807313460::::::\n");

        // then
        String row = "user bob@pve expire never -> " + day;
        assertEquals(
                List.of(row, "user bob@pve expire 1807313400 -> 1807313460"),
                rows("bob@pve", "-n", "2"));
        assertEquals(row, rows("--search=" + day).getFirst());
        assertTrue(run("blame", "bob@pve").out().contains(day));
        assertTrue(run("history", "bob@pve", "--json").out().contains("\"after\":\"1807313400\""));
        try (HistoryView view = story.view()) {
            assertEquals(
                    "user bob@pve: expire 0 -> 1807313400",
                    ChangeWords.inOneLine(view.change(change).orElseThrow()));
        }
    }

    private static String guest(String name, String uid) {
        return "meta: uid=%s\nname: %s\n".formatted(uid, name);
    }

    private long save(String path, String text) throws IOException {
        return story.later(worker("ann@pve", "")).save(path, text).lastIndex();
    }

    /** The object and the description of each row. */
    private List<String> rows(String... words) {
        return run("history", words)
                .out()
                .lines()
                .filter(line -> line.contains(" ann@pve "))
                .map(line -> line.replaceFirst(".* ann@pve +", "").replaceAll(" +", " "))
                .toList();
    }

    private CommandRun run(String command, String... words) {
        Stream<String> first = Stream.of(command, "--data-dir=" + story.data.path());
        return CommandRun.of(Stream.concat(first, Stream.of(words)).toArray(String[]::new));
    }
}
