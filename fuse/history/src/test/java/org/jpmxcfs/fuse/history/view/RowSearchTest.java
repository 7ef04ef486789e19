package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.RowSearch;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The search over a history of varied changes, whose names and numbers are random. */
@Tag("slow")
class RowSearchTest {
    private static final String FIREWALL = "firewall/cluster.fw";
    private static final Random RANDOM = TestSeed.random();

    private static ClusterStory story;
    private static HistoryView view;

    @BeforeAll
    static void writeHistory(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        editGuest();
        runTasks();
        editFirewall();
        editAccess();
        editOtherFiles();
        view = story.view();
    }

    @AfterAll
    static void close() throws IOException {
        view.close();
        story.close();
    }

    @Test
    void shouldFindEachRowByEachWordThatItPrints() throws IOException {
        Map<String, List<String>> rowsByWord = new TreeMap<>();
        ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
        for (Change change : view.newest(all, Integer.MAX_VALUE)) {
            for (ChangeWords.Line line : all.words(change)) {
                String row = row(change, line);
                if (!line.object().equals("tree")) { // the heading of a state transfer
                    for (String word : row.split(" +", -1)) {
                        rowsByWord.computeIfAbsent(word, _ -> new ArrayList<>()).add(row);
                    }
                }
            }
        }

        List<String> missed = new ArrayList<>();
        for (Map.Entry<String, List<String>> word : rowsByWord.entrySet()) {
            List<String> found = search(word.getKey().toUpperCase(Locale.ROOT));
            word.getValue().stream()
                    .filter(row -> !found.contains(row))
                    .forEach(row -> missed.add(word.getKey() + " in " + row));
        }

        assertTrue(rowsByWord.size() > 200, rowsByWord.keySet()::toString);
        assertEquals(List.of(), missed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "headquarters renamed | alias office renamed to headquarters",
                "admins 192.0.2.8     | ipset admins: member 192.0.2.7 -> 192.0.2.8",
                "protection created   | created: protection set to 1",
                "pve-www.key          | file pve-www.key created",
                "printers             | comment",
            })
    void shouldFindTheOneRowThatHasAllWords(String words, String what) throws IOException {
        List<String> found = search(words);

        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().contains(what), found::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tiger", "lynx", "puma", "ocelot", "cipassword tiger"})
    void shouldFindNoSecret(String secret) throws IOException {
        assertEquals(List.of(), search(secret));
    }

    @Test
    void shouldLeaveToTheViewTheWordsThatOnlyStoredTextsHave() {
        assertEquals(
                List.of("%vm-110-disk-1%", "%nas%"),
                new RowSearch("NAS destroyed (vm-110-disk-1),").patterns());
    }

    private static List<String> search(String words) throws IOException {
        ChangeQuery query =
                ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL)
                        .searching(Optional.of(words), ChangeQuery.Scope.VALUES);
        List<String> rows = new ArrayList<>();
        for (Change change : view.newest(query, Integer.MAX_VALUE)) {
            query.words(change).forEach(line -> rows.add(row(change, line)));
        }
        return rows;
    }

    private static String row(Change change, ChangeWords.Line line) {
        return String.join(
                " ", change.head().label(), change.head().author(), line.object(), line.what());
    }

    private static String name() {
        return "x" + Integer.toString(RANDOM.nextInt(1 << 24, 1 << 30), Character.MAX_RADIX);
    }

    private static ClusterStory request() {
        return story.later(worker(name() + "@pve", ""));
    }

    private static ClusterStory task(String title) {
        return story.later(story.task(name() + "@pam", title));
    }

    private static void editGuest() throws IOException {
        String path = vm("node1", 103);
        String memory = Integer.toString(RANDOM.nextInt(5_000, 9_000));
        String disk = name() + ":vm-103-disk-1";
        request()
                .save(
                        path,
                        "cipassword: tiger\nmemory: %s\nname: %s\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1\nprotection: 1\nscsi1: %s,size=8G\n"
                                .formatted(memory, name(), disk));
        request().edit(path, "tiger", "lynx");
        request().edit(path, "protection: 1\n", "");
        request().edit(path, "vmbr0,firewall=1", "vmbr1,tag=77");
        request().edit(path, "size=8G", "size=16G");
        request().edit(path, "scsi1: " + disk + ",size=16G", "unused0: " + disk);
        request().edit(path, "unused0: " + disk, "scsi2: " + disk + ",size=16G");
        request().edit(path, "16G\n", "16G\n\n[PENDING]\nmemory: 333\n");
        request().edit(path, "memory: 333\n", "delete: net0\n");
        request().edit(path, "\n[PENDING]\ndelete: net0\n", "");
        story.later(VIM)
                .edit(path, "memory", "args: " + "-%s ".formatted(name()).repeat(30) + "\nmemory");
        story.later(new Author(0, 0, 7, "jpmxcfs", "root", "undo " + story.lastIndex()))
                .edit(path, "args", "#");
        story.later(Author.UNKNOWN).edit(path, "tag=77", "tag=78");
    }

    private static void runTasks() throws IOException {
        String path = vm("node1", 204);
        String snapshot = name();
        String own = "name: %s\nscsi0: nas:vm-204-disk-0,size=4G\n".formatted(name());
        String rest =
                "parent: %s\n%s\n[%1$s]\ncores: 2\n%2$ssnaptime: 9\n".formatted(snapshot, own);
        task("qmclone 9000").save(path, "cores: 2\n" + own);
        task("qmsnapshot 204").save(path, "cores: 2\n" + rest);
        request().save(path, "cores: 4\n" + rest);
        task("qmrollback 204").save(path, "cores: 2\n" + rest);
        task("qmdelsnapshot 204").save(path, "cores: 2\n" + own);
        task("qmmove 204").edit(path, "nas:", "fast:");
        task("qmrestore 204").edit(path, "cores: 2", "cores: 8");
        task("qmtemplate 204").edit(path, "cores", "template: 1\ncores");
        task("qmigrate 204").move(path, vm("node2", 204));
        request().save("firewall/204.fw", "[OPTIONS]\nenable: 1\n");
        request().save("ha/resources.cfg", "vm: 204\n\tstate started\n");
        request().save("jobs.cfg", "vzdump: nightly\n\tvmid 103,204\n");
        task("qmdestroy 204")
                .edit("jobs.cfg", ",204", "")
                .save("ha/resources.cfg", "")
                .delete("firewall/204.fw")
                .delete(vm("node2", 204));
    }

    private static void editFirewall() throws IOException {
        request()
                .save(
                        FIREWALL,
                        "[ALIASES]\noffice 198.51.100.0/24\n[IPSET admins]\n192.0.2.7\n[group %s]\nIN ACCEPT -p tcp -dport 443\n[RULES]\nIN DROP\nOUT DROP\n"
                                .formatted(name()));
        request().edit(FIREWALL, "100.0/24", "101.0/24");
        request().edit(FIREWALL, "office", "headquarters");
        request().edit(FIREWALL, "192.0.2.7", "192.0.2.8");
        request().edit(FIREWALL, "443", "8443");
        request().edit(FIREWALL, "IN DROP\nOUT DROP", "OUT DROP\nIN DROP");
        request().edit(FIREWALL, "IN DROP", "|IN DROP");
        request().edit(FIREWALL, "[RULES]\n", "[RULES]\nIN SSH(ACCEPT)\n");
    }

    private static void editAccess() throws IOException {
        String user = name();
        String line = "user:%s@pve:1:0::::::\n".formatted(user);
        request().save("user.cfg", line + "role:Ops:VM.Audit:\n");
        request().save("priv/shadow.cfg", user + ":$5$puma:\n");
        request().edit("user.cfg", "role", "token:%s@pve!ci:0:0::\nrole".formatted(user));
        request()
                .edit(
                        "user.cfg",
                        "Audit:\n",
                        "Audit:\nacl:1:/vms/103:%s@pve:Ops:\n".formatted(user));
        request().edit("user.cfg", "acl:1", "acl:0");
        story.later(VIM).edit("user.cfg", "role:Ops:VM.Audit:\n", "");
        request().save("user.cfg", line + "group:staff:::\n");
    }

    private static void editOtherFiles() throws IOException {
        request().save("storage.cfg", "pbs: vault\n\tnodes node1\n");
        request().save("priv/storage/vault.pw", "ocelot\n");
        request().edit("storage.cfg", "node1", name());
        request().save("storage.cfg", "pbs: vault\n");
        request().edit("jobs.cfg", "\tvmid", "\tcomment B%C3%BCro%3A printers\n\tvmid");
        request().save("pve-www.key", "generated\n");
        request().save("sdn/.running-config", "{}");
        story.later(VIM).save("ceph.conf", "[global]\n");
        story.later(VIM).move("ceph.conf", name() + ".conf");
        story.later(VIM).cutOff().save(vm("node3", 305), "name: late\n").takeOver();
    }
}
