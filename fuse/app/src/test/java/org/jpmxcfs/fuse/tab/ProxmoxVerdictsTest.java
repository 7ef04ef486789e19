package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.jpmxcfs.fuse.tab.TabAsks.plainQuery;
import static org.jpmxcfs.fuse.tab.TabAsks.wholeUndo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/**
 * Compares the tab with the recorded answers of Proxmox VE 9.2. The recording has the files of a
 * datacenter, whose secrets contain the word SECRET, then a line for each user or token.
 */
@Tag("slow")
class ProxmoxVerdictsTest {
    private static final Path RECORDING = Path.of("src/test/resources/proxmox-ui/verdicts.jsonl");

    /** Writes all files, and may read every object. */
    private static final String AUTHOR = "alice@pve";

    /** The users whom Proxmox's cluster log would tell the author. */
    private static final Set<String> LOG_READERS = Set.of(AUTHOR, "group@pve");

    /** Unlike 9.2, 9.3 lets these auditors read the container 200, without its variables. */
    private static final Set<String> READERS_OF_200 =
            Set.of("auditor@pve", "auditor@pve!same", "except@pve");

    /** The recording has only VM.Audit of each guest, and this user has VM.Allocate on one, too. */
    private static final Map<String, Set<String>> STRICTER =
            Map.of("pool@pve", Set.of("permission /vms/100 guest@pve"));

    record Datacenter(Map<String, String> files) {}

    /**
     * @param user as the tab's package passed it to the daemon
     * @param readable the objects that Proxmox's own routes gave that user
     */
    record Verdict(TabUser user, Set<String> readable) {
        Verdict {
            readable = new TreeSet<>(readable);
            if (READERS_OF_200.contains(user.name())) {
                readable.add("ct 200");
            }
        }

        Set<String> expected() {
            Set<String> expected = new TreeSet<>(readable);
            expected.removeAll(STRICTER.getOrDefault(user.name(), Set.of()));
            return expected;
        }

        Set<String> expectedOf(List<Row> rows) {
            Set<String> expected = expected();
            expected.retainAll(objectsOf(rows));
            return expected;
        }

        boolean knowsAuthor() {
            return LOG_READERS.contains(user.name());
        }
    }

    private final List<Verdict> verdicts = new ArrayList<>();
    private Map<String, String> files;
    private TabStory history;
    private HistoryTab tab;
    private Verdict author;

    @BeforeEach
    void replay(@TempDir Path directory) throws IOException {
        ObjectMapper json = JsonDefaults.builder().build();
        List<String> lines = Files.readAllLines(RECORDING);
        assertEquals(11, lines.size());
        history = TabStory.in(directory);
        files = json.readValue(lines.getFirst(), Datacenter.class).files();
        for (Map.Entry<String, String> file : files.entrySet()) {
            history.save(AUTHOR, file.getKey(), file.getValue());
        }
        tab = history.tab();
        for (String line : lines.subList(1, lines.size())) {
            verdicts.add(json.readValue(line, Verdict.class));
        }
        author = verdicts.getFirst();
        assertEquals(AUTHOR, author.user().name());
    }

    @AfterEach
    void close() throws IOException {
        history.close();
    }

    @Test
    void shouldShowEachUserTheObjectsThatProxmoxLetsThatUserRead() throws IOException {
        TabQuery ofNode = plainQuery(0, "node1", "", "", 0, 0, 0, false, 0);
        List<Row> onNode = rows(author, ofNode);
        assertEquals(5, onNode.size());

        for (Verdict verdict : verdicts) {
            String name = verdict.user().name();
            assertEquals(verdict.expected(), objectsOf(rows(verdict, filter("", ""))), name);
            assertEquals(verdict.expectedOf(onNode), objectsOf(rows(verdict, ofNode)), name);
        }
    }

    @Test
    void shouldFindByUserOnlyReadableObjectsAndNoHiddenName() throws IOException {
        for (Verdict verdict : verdicts) {
            String name = verdict.user().name();
            String shown = verdict.knowsAuthor() ? AUTHOR : AllowList.ANOTHER_USER;
            String other = verdict.knowsAuthor() ? AllowList.ANOTHER_USER : AUTHOR;

            assertEquals(verdict.expected(), objectsOf(rows(verdict, filter(shown, ""))), name);
            assertEquals(List.of(), rows(verdict, filter(other, "")), name);
        }
    }

    @Test
    void shouldFindBySettingOnlyReadableObjects() throws IOException {
        // The single letters match settings of most kinds of object.
        for (String setting : List.of("e", "a", "memory", "lxc", "password", "key", "vnet")) {
            List<Row> all = rows(author, filter("", setting));
            assertFalse(all.isEmpty(), setting);

            for (Verdict verdict : verdicts) {
                assertEquals(
                        verdict.expectedOf(all),
                        objectsOf(rows(verdict, filter("", setting))),
                        verdict.user().name() + " " + setting);
            }
        }
    }

    @Test
    void shouldSearchOnlyWhatTheUserSees() throws IOException {
        for (String words : List.of("carol", "vault", "NoAccess except", "101", "dmz")) {
            List<Row> all = rows(author, search(words));
            assertFalse(all.isEmpty(), words);

            for (Verdict verdict : verdicts) {
                String name = verdict.user().name() + " " + words;
                assertEquals(
                        verdict.expectedOf(all), objectsOf(rows(verdict, search(words))), name);
            }
        }
        assertEquals(List.of(), rows(author, search("SECRET")));
        assertEquals(Set.of("pool lab", "pool web"), objectsOf(rows(author, search("", "pool"))));
        assertEquals(
                Set.of("permission /pool/web @ops"),
                objectsOf(rows(author, search("ops web", "permission", "role"))));
    }

    @Test
    void shouldTellOfASecretOnlyWhoReadsTheLogAndItsOwner() throws IOException {
        String factors =
                "{'users':{'carol@pve':{'totp':[{'id':'a','entry':'SECRET'}]},'dave@pve':{'recovery':{'secret':'SECRET'}}}}";
        history.save(AUTHOR, "priv/tfa.cfg", factors.replace('\'', '"'));
        history.save(AUTHOR, "priv/storage/nas.pw", "SECRET\n");
        history.save(AUTHOR, "priv/realm/sso.pw", "SECRET\n");
        tab = history.tab();

        for (Verdict verdict : verdicts) {
            Set<String> expected = verdict.expected();
            expected.retainAll(
                    verdict.knowsAuthor()
                            ? Set.of("user carol@pve", "user dave@pve", "storage nas", "realm sso")
                            : Set.of());
            List<Row> rows = new ArrayList<>(rows(verdict, search("second factor added")));
            rows.addAll(rows(verdict, search("password set")));
            rows.removeIf(row -> !row.settings().isEmpty());

            assertEquals(expected, objectsOf(rows), verdict.user().name());
        }
    }

    @Test
    void shouldPlanAnUndoOnlyForWhoReadsItsObject() throws IOException {
        Map<String, String> edits =
                Map.of(
                        "permission /storage/vault store@pve", "PVEDatastoreAdmin",
                        "pool web", "100,102",
                        "group ops", "team ops");
        Map<Long, String> changes = new HashMap<>();
        String users = files.get("user.cfg");
        for (Map.Entry<String, String> edit : edits.entrySet()) {
            users =
                    users.replace(
                            edit.getValue(), edit.getKey().startsWith("pool") ? "100" : "Look");
            changes.put(history.save(AUTHOR, "user.cfg", users), edit.getKey());
        }
        tab = history.tab();

        for (Verdict verdict : verdicts) {
            for (Map.Entry<Long, String> change : changes.entrySet()) {
                String name = verdict.user().name() + " " + change.getValue();
                if (verdict.readable().contains(change.getValue())) {
                    assertFalse(
                            tab.plan(wholeUndo(verdict.user(), change.getKey())).steps().isEmpty(),
                            name);
                } else {
                    assertThrows(
                            RefusedException.class,
                            () -> tab.plan(wholeUndo(verdict.user(), change.getKey())),
                            name);
                }
            }
        }
    }

    @Test
    void shouldFillEachPageWithReadableChangesOnly() throws IOException {
        for (Verdict verdict : verdicts) {
            List<Row> all = rows(verdict, filter("", ""));
            List<Long> numbers = all.stream().map(Row::number).distinct().limit(2).toList();

            List<Row> page = rows(verdict, plainQuery(0, "", "", "", 0, 0, 0, false, 2));

            assertEquals(2, numbers.size(), verdict.user().name());
            assertEquals(
                    all.stream().filter(row -> numbers.contains(row.number())).toList(),
                    page,
                    verdict.user().name());
        }
    }

    @Test
    void shouldCountOnlyReadableObjectsOfALargeChange() throws IOException {
        StringBuilder storages =
                new StringBuilder(files.get("storage.cfg").replace("/var/tmp/", "/srv/"));
        for (int i = 0; i < 120; i++) {
            storages.append("dir: new%d\n\tpath /srv/%d\n\n".formatted(i, i));
        }
        long change = history.save(AUTHOR, "storage.cfg", storages.toString());
        tab = history.tab();

        for (Verdict verdict : verdicts) {
            // No permission or pool names the storage "share", so its verdict holds for new ones.
            int count =
                    (verdict.readable().contains("storage share") ? 120 : 0)
                            + (verdict.readable().contains("storage nas") ? 1 : 0)
                            + (verdict.readable().contains("storage vault") ? 1 : 0);

            List<String> shown =
                    rows(verdict, filter("", "")).stream()
                            .filter(row -> row.number() == change)
                            .map(Row::object)
                            .toList();

            assertEquals(Math.min(count, 101), shown.size(), verdict.user().name());
            assertEquals(
                    count > 100 ? List.of("and %d more".formatted(count - 100)) : List.of(),
                    shown.stream().filter(object -> !object.startsWith("storage ")).toList(),
                    verdict.user().name());
        }
    }

    @Test
    void shouldGiveTheListAndBlameOfAGuestOnlyToItsReaders() throws IOException {
        for (String guest : List.of("vm 100", "vm 101", "vm 102", "ct 200", "ct 201")) {
            long id = Long.parseLong(guest.substring("vm ".length()));
            for (Verdict verdict : verdicts) {
                TabUser user = verdict.user();
                String name = user.name() + " " + guest;
                if (verdict.readable().contains(guest)) {
                    String blame = tab.blame(user, id).toString();

                    assertEquals(
                            Set.of(guest), objectsOf(rows(verdict, TabStory.ofGuest(id))), name);
                    assertTrue(blame.contains("name=memory") && !blame.contains("SECRET"), name);
                    assertEquals(verdict.knowsAuthor(), blame.contains(AUTHOR), name);
                } else {
                    assertThrows(RefusedException.class, () -> tab.blame(user, id), name);
                    assertThrows(
                            RefusedException.class,
                            () -> tab.changes(listing(user, TabStory.ofGuest(id))),
                            name);
                }
            }
        }
    }

    private static TabQuery search(String words, String... kinds) {
        return new TabQuery(0, "", "", "", 0, 0, 0, false, 0, words, List.of(kinds), false);
    }

    private static TabQuery filter(String user, String setting) {
        return plainQuery(0, "", user, setting, 0, 0, 0, false, 0);
    }

    /** The rows of the first page, which must have no secret. */
    private List<Row> rows(Verdict verdict, TabQuery query) throws IOException {
        List<Row> rows = tab.changes(listing(verdict.user(), query)).changes();
        assertFalse(rows.toString().contains("SECRET"), verdict.user().name());
        return rows;
    }

    private static Set<String> objectsOf(List<Row> rows) {
        Set<String> objects = new TreeSet<>();
        rows.forEach(row -> objects.add(row.object().replaceFirst("^((vm|ct) \\d+) .*", "$1")));
        return objects;
    }
}
