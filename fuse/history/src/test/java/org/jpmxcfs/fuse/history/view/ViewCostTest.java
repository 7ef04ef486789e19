package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long lists, large state transfers and huge files cost what changed in them. */
@Tag("slow")
class ViewCostTest {
    private static final String FIREWALL = "firewall/cluster.fw";
    private static final int MEMBERS = 5_000;

    private ClusterStory story;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldStoreAndReadOnlyThePartOfAListThatChanged() throws IOException {
        long creation = story.save(FIREWALL, blockList()).lastIndex();
        long bytesBefore = storedBytes();
        Map<String, Long> added = new HashMap<>();
        for (int i = 1; i <= 20; i++) {
            String next = address(i * 200) + "/31";
            story.later(VIM).edit(FIREWALL, address(i * 200) + "\n", next + "\n");
            added.put(next, story.lastIndex());
        }

        long bytesPerSave = (storedBytes() - bytesBefore) / added.size();
        assertTrue(bytesPerSave < blockList().length() / 20, bytesPerSave + " bytes for each save");
        try (HistoryView view = story.view()) {
            Change last = view.change(story.lastIndex()).orElseThrow();
            assertEquals(
                    "firewall: ipset blocked: member 10.0.15.160 -> 10.0.15.160/31",
                    ChangeWords.inOneLine(last));
            SettingChange members =
                    last.files().getFirst().objects().getFirst().settings().getFirst();
            assertTrue(members.after().orElseThrow().length() < blockList().length() / 20);
            Change expanded = view.expander(search("10.0.15.160/31")).expand(last);
            assertEquals(
                    Optional.of(members(story.files().get(FIREWALL))),
                    expanded.files().getFirst().objects().getFirst().settings().getFirst().after());
            List<Blame> lines = view.blame(new Subject.OfPath(FIREWALL));
            assertEquals(MEMBERS, lines.size());
            for (Blame line : lines) {
                assertEquals(
                        added.getOrDefault(line.value(), creation),
                        line.setBy().orElseThrow().number(),
                        line.value());
            }
            assertEquals(List.of(last), view.newest(search("10.0.15.160/31"), 9));
            assertEquals(
                    List.of(members(story.files().get(FIREWALL))),
                    rows(view, "SELECT value FROM settings"));
            assertEquals(
                    List.of(members(blockList())),
                    rows(
                            view,
                            "SELECT old FROM changes WHERE effect = 'changed' ORDER BY change LIMIT 1"));
        }
    }

    @Test
    void shouldFreeOnlyTheChunksOfVersionsThatRetentionHasDeleted() throws IOException {
        story.makeBase();
        story.save(FIREWALL, blockList() + "192.0.2.1\n");
        story.later(VIM).save(FIREWALL, blockList());
        story.view().close();

        story.dropHistory();

        try (HistoryView view = story.view()) {
            assertEquals(List.of(members(blockList())), rows(view, "SELECT value FROM settings"));
            assertEquals(
                    0,
                    view.database()
                            .number("SELECT count(*) FROM texts WHERE instr(text, '192.0.2.1')"));
        }
    }

    @Test
    void shouldReadOfALargeStateTransferWhatIsAskedFor() throws IOException {
        int count = ChangeReader.FILES_WITH_OBJECTS_MAX + 10;
        int lastId = 100 + count - 1;
        story.save("datacenter.cfg", "keyboard: de\n")
                .save(vm("node1", 100), "name: old\n")
                .later(VIM)
                .cutOff();
        for (int id = 100; id <= lastId; id++) {
            story.save(vm("node1", id), "name: guest%d\n".formatted(id));
        }
        story.takeOver();

        try (HistoryView view = story.view()) {
            Change whole = view.change(story.lastIndex()).orElseThrow();
            assertEquals(count + " objects", ChangeWords.of(whole).getFirst().object());
            assertEquals(
                    ChangeReader.FILES_WITH_OBJECTS_MAX,
                    whole.files().stream().filter(file -> !file.objects().isEmpty()).count());
            ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
            assertEquals(
                    count,
                    view.expander(all).expand(whole).files().stream()
                            .filter(file -> !file.objects().isEmpty())
                            .count());
            Subject guest = new Subject.OfGuest(view.guests().withId(lastId).getFirst());
            for (ChangeQuery query :
                    List.of(
                            ChangeQuery.of(guest, ChangeFilter.ALL),
                            ChangeQuery.of(new Subject.OfPath(guest.path()), ChangeFilter.ALL),
                            search("guest" + lastId))) {
                List<ChangedObject> objects = view.newest(query, 1).getFirst().objects();
                assertEquals(
                        List.of("vm %d guest%d".formatted(lastId, lastId)),
                        objects.stream().map(ChangedObject::label).toList());
                assertTrue(objects.getFirst().has(Event.GuestCreated.class));
            }
        }
    }

    @Test
    void shouldKeepAVersionWithTooManyObjectsAsLinesAndGoOn() throws IOException {
        String users =
                IntStream.range(0, 2_000).mapToObj(i -> "@g" + i).collect(Collectors.joining(","));
        String roles = users.replace("@g", "Role");
        story.save("user.cfg", "user:ann@pve:1:0:\n");
        story.later(VIM).save("user.cfg", "acl:1:/:%s:%s:\n".formatted(users, roles));
        story.later(VIM).save("user.cfg", "user:ann@pve:1:0:\n");
        story.later(VIM).edit("user.cfg", ":1:", ":0:");

        try (HistoryView view = story.view()) {
            assertEquals(
                    List.of(
                            "file user.cfg: changed",
                            "file user.cfg: changed",
                            "user ann@pve: enable 1 -> 0"),
                    view
                            .newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL), 3)
                            .stream()
                            .map(ChangeWords::inOneLine)
                            .toList());
        }
    }

    private static String address(int number) {
        return "10.0.%d.%d".formatted(number / 256, number % 256);
    }

    private static String blockList() {
        return IntStream.range(0, MEMBERS)
                .mapToObj(i -> address(i) + "\n")
                .collect(Collectors.joining("", "[IPSET blocked]\n", ""));
    }

    private static String members(String file) {
        return file.lines().skip(1).sorted().collect(Collectors.joining("\n"));
    }

    private long storedBytes() throws IOException {
        try (HistoryView view = story.view()) {
            return view.database().number("PRAGMA page_count")
                    * view.database().number("PRAGMA page_size");
        }
    }

    private static ChangeQuery search(String text) {
        return new ChangeQuery(
                Subject.OfPath.EVERYTHING,
                ChangeFilter.ALL,
                Optional.empty(),
                Optional.of(text),
                false);
    }

    private static List<String> rows(HistoryView view, String sql) throws IOException {
        return ClusterStory.query(view, sql, OptionalLong.empty()).stream()
                .map(row -> row.getFirst())
                .toList();
    }
}
