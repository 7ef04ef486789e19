package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the view says of the things that people and Proxmox do. */
@Tag("slow")
class HistoryViewTest {
    private static final String DB = vm("node1", 103);
    private static final String CONFIG =
            """
            cipassword: tiger
            cores: 2
            memory: 4096
            name: db
            net0: virtio=BC:24:11:00:00:01,bridge=vmbr0
            scsi1: nas:vm-103-disk-1,size=8G
            smbios1: uuid=00000000-0000-0000-0000-000000000103
            """;

    @TempDir Path dir;

    private ClusterStory story;
    private long start; // the last entry of the cluster that each test begins with

    @BeforeEach
    void makeCluster() throws IOException {
        story = new ClusterStory(dir);
        story.save(DB, CONFIG)
                .save(vm("node2", 104), "name: web\n")
                .save("storage.cfg", "dir: local\n\tpath /a\n\nnfs: nas\n\tnodes node2,node1\n")
                .save("firewall/103.fw", "[RULES]\n\nIN SSH(ACCEPT)\n")
                .save(
                        "user.cfg",
                        "user:ann@pve:1:0:\npool:prod::103,104::\nacl:1:/vms/103:ann@pve:A:\n")
                .save("priv/shadow.cfg", "ann:x\n")
                .save("jobs.cfg", "vzdump: nightly\n\tvmid 103,104\n")
                .save("ha/resources.cfg", "vm: 103\n\tstate started\n");
        start = story.lastIndex();
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldRefuseATemporaryViewThatWouldTakeTheReserveOfItsDisk() {
        List<Path> asked = new ArrayList<>();
        ToLongFunction<Path> onlyTheReserve =
                directory -> {
                    asked.add(directory);
                    return DiskLimits.of(story.data, directory).reserveBytes();
                };

        UserException refusal =
                assertThrows(
                        UserException.class,
                        () ->
                                HistoryView.temporary(
                                        story.data, ProgressListener.NONE, onlyTheReserve));

        assertTrue(
                refusal.getMessage().contains("no space for a temporary view"), refusal::toString);
        assertFalse(Files.exists(asked.getFirst()));
    }

    @Test
    void shouldBuildTheViewOfAStoppedNodeElsewhereIfItsDiskIsNearlyFull() throws IOException {
        ToLongFunction<Path> freeBytes = place -> place.startsWith(dir) ? 1 << 20 : Long.MAX_VALUE;

        try (HistoryView view =
                HistoryView.ofStopped(story.data, ProgressListener.NONE, freeBytes)) {
            assertEquals(1, view.guests().withId(103).size());
        }

        assertFalse(Files.exists(story.data.view()));
    }

    @Test
    void shouldNameTheSettingsThatChanged() throws IOException {
        story.later(worker("ops@pve", "update VM 103: -memory 512"))
                .save(DB, CONFIG + "\n[PENDING]\nmemory: 512\n")
                .save(DB, CONFIG.replace("4096", "512"));
        story.by(worker("ops@pve", "update VM 103: -net0")).edit(DB, "vmbr0", "vmbr1,tag=7");
        story.later(VIM).edit(DB, "scsi1: nas:vm-103-disk-1,size=8G", "unused0: nas:vm-103-disk-1");
        story.later(VIM).edit(DB, "103\n", "103\n\n[PENDING]\ncores: 4\n");
        story.later(VIM).edit("storage.cfg", "node2,node1", "node3,node1,node2");
        story.later(VIM).edit("storage.cfg", "node3,node1,node2", "node1,node2,node3");
        story.later(VIM).edit("firewall/103.fw", "IN SSH", "|IN SSH");
        story.later(VIM).edit("user.cfg", ":A:", ":B:");
        story.later(VIM).write("ceph.conf", "[global]\n");

        assertEquals(
                """
                ops@pve | vm 103 db: memory 4096 -> 512
                ops@pve | vm 103 db: net0 bridge vmbr0 -> vmbr1 and tag set to 7
                vim | vm 103 db: scsi1 detached
                vim | vm 103 db: cores 2 -> 4 (pending)
                vim | storage nas: nodes +node3
                vim | guest-firewall 103 db: rule disabled: IN SSH(ACCEPT)
                vim | permission /vms/103 ann@pve: A revoked, B granted
                vim | file ceph.conf: created
                """,
                told());
    }

    @Test
    void shouldMakeOneChangeOfAnImport() throws IOException {
        String guest = vm("node1", 110);
        long countBefore = told().lines().count();

        story.later(Author.UNKNOWN).save(guest, "lock: import\n");
        story.after(30_000).save(guest, "name: imported\n");

        assertEquals(countBefore + 1, told().lines().count(), told());
    }

    @Test
    void shouldMakeOneChangeOfEachTask() throws IOException {
        String clone = vm("node1", 110);
        story.later(worker("", "")).save(clone, "lock: clone\n");
        story.after(30_000).by(story.task("ann@pve", "qmclone 103")).save(clone, "name: copy\n");
        story.later(story.task("ann@pve", "qmsnapshot 110"))
                .save(clone, "lock: snapshot\nname: copy\n\n[s1]\nname: copy\nsnapstate: prepare\n")
                .by(worker("ben@pve", "update VM 104: -cores 8"))
                .save(vm("node2", 104), "cores: 8\nname: web\n");
        Author snapshot = new Author(0, -1, 10_001, "task UPID:node1", "ann@pve", "qmsnapshot 110");
        story.later(snapshot).save(clone, "name: copy\nparent: s1\n\n[s1]\nname: copy\n");
        story.by(story.task("ann@pve", "qmsnapshot 110"))
                .edit(clone, "parent: s1\n", "parent: s2\n\n[s2]\nname: copy\n");
        story.later(story.task("ann@pve", "qmrollback 110"))
                .edit(clone, "parent: s2", "lock: rollback\nparent: s2")
                .after(9_000)
                .edit(clone, "lock: rollback\nparent: s2", "parent: s1");
        story.later(story.task("ann@pve", "qmigrate 110"))
                .edit(clone, "parent:", "lock: migrate\nparent:")
                .after(600_000)
                .move(clone, vm("node2", 110));
        story.later(new Author(0, 0, 77, "qm")).edit(vm("node2", 110), "lock: migrate\n", "");

        assertEquals(
                """
                ann@pve | vm 110 copy: cloned from 103 on node1
                ben@pve | vm 104 web: cores set to 8
                ann@pve | vm 110 copy: snapshot s1 taken
                ann@pve | vm 110 copy: snapshot s2 taken
                ann@pve | vm 110 copy: rolled back to snapshot s1
                ann@pve | vm 110 copy: migrated node1 -> node2
                """,
                told());
    }

    @Test
    void shouldHaveAllFilesOfADestructionInOneChange() throws IOException {
        long first = destroyDb();

        assertEquals(
                "ann@pve | vm 103 db: destroyed, with permission, firewall, HA resource; removed from pool prod, backup job nightly\n",
                told());
        try (HistoryView view = story.view()) {
            Change change = view.change(story.lastIndex()).orElseThrow();
            assertEquals(Optional.of(change), view.change(first));
            assertEquals(
                    List.of("user.cfg", "firewall/103.fw", "jobs.cfg", "ha/resources.cfg", DB),
                    change.files().stream().map(ChangedFile::path).toList());
            ChangedFile config = change.files().get(4);
            assertEquals(first - 1, config.indexBefore());
            assertEquals(story.lastIndex(), config.indexAfter());
            assertEquals(Optional.empty(), config.pathAfter());
            assertTrue(blame(view, "db").contains("memory=4096 vim"));
        }
    }

    private long destroyDb() throws IOException {
        story.later(story.task("ann@pve", "qmdestroy 103")).save(DB, "lock: destroyed\n");
        long first = story.lastIndex();
        story.after(5_000)
                .save("user.cfg", "user:ann@pve:1:0:\npool:prod::104::\n")
                .delete("firewall/103.fw")
                .edit("jobs.cfg", "103,", "")
                .save("ha/resources.cfg", "")
                .delete(DB);
        return first;
    }

    @Test
    void shouldTellARemovedUserWithWhatWentAlong() throws IOException {
        story.later(new Author(0, 0, 77, "pveum"))
                .save("priv/shadow.cfg", "")
                .save("user.cfg", "pool:prod::103,104::\n");

        assertEquals("pveum | user ann@pve: removed, with secret, permission\n", told());
    }

    @Test
    void shouldKeepApartWhatWorkersDoForUnknownUsers() throws IOException {
        story.later(worker("", "")).edit("storage.cfg", "/a", "/b").edit("storage.cfg", "/b", "/c");

        assertEquals(2, told().lines().count());
    }

    @Test
    void shouldJoinTheSavesOfARequestOnceItsUserIsKnown() throws IOException {
        story.later(worker("", ""))
                .save("priv/shadow.cfg", "")
                .edit("user.cfg", "acl:1:/vms/103:ann@pve:A:\n", "");
        long firstNumber = story.lastIndex();
        story.edit("user.cfg", "user:ann@pve:1:0:\n", "");
        long last = story.lastIndex();
        story.edit("storage.cfg", "/a", "/b");
        assertEquals(4, told().lines().count());

        story.name(start + 1, last, "ben@pve").name(last + 1, last + 3, "cy@pve");

        assertEquals(
                "ben@pve | user ann@pve: removed, with secret, permission\ncy@pve | storage local: path /a -> /b\n",
                told());
        try (HistoryView view = story.view()) {
            assertEquals(last, view.change(firstNumber).orElseThrow().head().number());
        }
    }

    @Test
    void shouldNotJoinTheEndOfAGuestWithTheNextOfItsId() throws IOException {
        story.later(worker("", "")).delete(vm("node2", 104)).save(vm("node2", 104), "name: next\n");

        story.name(start + 1, story.lastIndex(), "ben@pve");

        assertEquals(
                "ben@pve | vm 104 web: destroyed\nben@pve | vm 104 next: created on node2\n",
                told());
    }

    @Test
    void shouldNotJoinEditsOfAGuestThatSomebodyMovedInBetween() throws IOException {
        story.later(worker("", "")).edit(vm("node2", 104), "name: web", "name: www");
        story.by(VIM).move(vm("node2", 104), vm("node1", 104));
        story.by(worker("", "")).edit(vm("node1", 104), "name: www", "name: shop");

        story.name(start + 1, story.lastIndex(), "ben@pve");

        assertEquals(
                List.of("name web -> www", "file moved node2 -> node1", "name www -> shop"),
                told().lines().map(line -> line.replaceFirst(".*: ", "")).toList());
    }

    @Test
    void shouldKeepTheSettingsOfAGuestThatATaskCreatesAndMoves() throws IOException {
        story.later(story.task("ann@pve", "qmclone 104"))
                .save(vm("node2", 105), "name: copy\n")
                .move(vm("node2", 105), vm("node1", 105));

        assertEquals("ann@pve | vm 105 copy: cloned from 104 on node1\n", told());
        try (HistoryView view = story.view()) {
            ChangedFile file = view.change(story.lastIndex()).orElseThrow().files().getFirst();
            assertEquals(2, file.objects().size(), "the guest and its location");
        }
    }

    @Test
    void shouldNotMentionFilesThatProxmoxSavesWithoutChangingThem() throws IOException {
        story.later(story.task("ann@pve", "qmdestroy 104"))
                .save("replication.cfg", "")
                .save("vzdump.cron", "# generated\n")
                .delete(vm("node2", 104));
        story.later(worker("ann@pve", "PUT /cluster/backup/nightly"))
                .save("vzdump.cron", "# generated\n")
                .edit("jobs.cfg", ",104", "");

        assertEquals("ann@pve | vm 104 web: destroyed\nann@pve | job nightly: vmid -104\n", told());
    }

    @Test
    void shouldNotMentionEmptyFilesOfANodeWhoseProcessesAreUnknown() throws IOException {
        story.later(Author.UNKNOWN).save("replication.cfg", "").save("ha/rules.cfg", "");
        story.later(VIM).save("vzdump.cron", "0 2 * * * root vzdump --all 1\n");

        assertEquals("vim | file vzdump.cron: created\n", told());
    }

    @Test
    void shouldNotMentionTheStorageAndTheUserThatProxmoxHasWithoutAFile() throws IOException {
        start = story.later(VIM).delete("storage.cfg").delete("user.cfg").lastIndex();

        story.later(worker("ann@pve", "POST /storage"))
                .save("storage.cfg", "dir: local\n\tpath /var/lib/vz\n\nnfs: nas\n\texport /a\n");
        story.later(worker("ann@pve", "POST /pools"))
                .save("user.cfg", "user:root@pam:1:0::::::\npool:prod::::\n");

        assertEquals(
                "ann@pve | storage nas: created (nfs)\nann@pve | pool prod: created\n", told());
    }

    @Test
    void shouldShowAnEmptyValueAsSuch() throws IOException {
        story.later(VIM).edit(DB, "cores", "boot:  \ncores");
        story.later(VIM).edit(DB, "boot:  ", "boot: order=scsi1");

        assertEquals(
                "vim | vm 103 db: boot set\nvim | vm 103 db: boot \"\" -> order=scsi1\n", told());
    }

    @Test
    void shouldNameTheSnapshotOfARollbackThatLeavesTheParentAsItIs() throws IOException {
        String rolledBack = CONFIG + "parent: s1\n\n[s1]\n" + CONFIG;
        start = story.later(VIM).save(DB, rolledBack.replaceFirst("4096", "512")).lastIndex();

        for (int i = 0; i < 2; i++) {
            story.later(story.task("ann@pve", "qmrollback 103"))
                    .edit(DB, "parent:", "lock: rollback\nparent:")
                    .save(DB, rolledBack);
        }

        assertEquals(
                """
                ann@pve | vm 103 db: rolled back to snapshot s1, memory 512 -> 4096
                ann@pve | vm 103 db: rolled back to snapshot s1
                """,
                told());
    }

    @Test
    void shouldShowLocksOnlyIfAskedTo() throws IOException {
        story.later(VIM).edit(DB, "memory", "lock: backup\nmemory");
        story.later(VIM).edit(DB, "lock: backup\n", "");

        assertEquals("", told());
        assertEquals(
                "vim | vm 103 db: lock set to backup\nvim | vm 103 db: lock removed (was backup)\n",
                told(
                        new ChangeQuery(
                                Subject.OfPath.EVERYTHING, sinceStart(), none(), none(), true)));
    }

    @Test
    void shouldBlameAnEditorOnlyForWhatItChanged() throws IOException {
        story.later(new Author(0, 0, 5, "bash")).write(DB, CONFIG.replace("cores: 2", "cores: 3"));
        story.later(new Author(0, 0, 6, "nano")).rewrite(DB, CONFIG.replace("4096", "1"));

        assertEquals(
                "bash | vm 103 db: cores 2 -> 3\nnano | vm 103 db: cores 3 -> 2, memory 4096 -> 1\n",
                told());
        try (HistoryView view = story.view()) {
            assertEquals(1, view.guests().withId(103).size());
            assertEquals(
                    List.of(
                            "cipassword=********** vim",
                            "cores=2 nano",
                            "memory=1 nano",
                            "name=db vim"),
                    blame(view, "103").subList(0, 4));
        }
    }

    @Test
    void shouldBlameWhoSetAPendingValueUnlessAnotherValueReplacesIt() throws IOException {
        story.later(worker("ann@pve", "")).save(DB, CONFIG + "\n[PENDING]\ncores: 8\nmemory: 1\n");
        story.later(story.task("bob@pve", "qmstart 103"))
                .save(DB, CONFIG.replace("cores: 2", "cores: 8").replace("4096", "2"));

        try (HistoryView view = story.view()) {
            assertEquals(
                    List.of("cores=8 ann@pve", "memory=2 bob@pve"),
                    blame(view, "103").subList(1, 3));
            assertEquals(
                    List.of("cores bob@pve"),
                    view.blame(new Subject.OfGuest(view.guests().withId(103).getFirst())).stream()
                            .flatMap(one ->
                                    one
                                            .appliedBy()
                                            .map(head -> one.setting() + " " + head.author())
                                            .stream())
                            .toList());
        }
    }

    @Test
    void shouldBlameEachRuleOfAFirewall() throws IOException {
        story.later(worker("ann@pve", "")).edit("firewall/103.fw", "IN SSH", "IN DROP\nIN SSH");
        story.later(new Author(0, 0, 5, "bash"))
                .write("firewall/103.fw", "[RULES]\nIN DROP\nOUT DROP\nIN SSH(ACCEPT)\n");

        try (HistoryView view = story.view()) {
            assertEquals(
                    List.of(
                            "rules=IN DROP ann@pve",
                            "rules=OUT DROP bash",
                            "rules=IN SSH(ACCEPT) vim"),
                    blame(view, "db").stream().filter(line -> line.startsWith("rules=")).toList());
        }
    }

    @Test
    void shouldTakeTheNextGuestWithAnIdForAnotherOneAlsoAtOnce() throws IOException {
        story.later(VIM).edit(DB, "name: db", "name: old").delete(DB).save(DB, "name: new\n");

        assertEquals(
                """
                vim | vm 103 old: name db -> old
                vim | vm 103 old: file deleted
                vim | vm 103 new: created on node1
                """,
                told());
        try (HistoryView view = story.view()) {
            GuestLife now = view.guests().find("103", OptionalLong.empty()).orElseThrow();
            GuestLife former = view.guests().find("db", OptionalLong.empty()).orElseThrow();
            assertNotEquals(now.life(), former.life());
            assertTrue(former.isDestroyed());
            assertEquals(Optional.of(former), view.guests().find("103", OptionalLong.of(start)));
            assertEquals(
                    "vim | vm 103 new: created on node1\n",
                    told(ChangeQuery.of(new Subject.OfGuest(now), ChangeFilter.ALL)));
        }
    }

    @Test
    void shouldListTheFourPartsOfAGuestWhileItHasItsId() throws IOException {
        story.later(VIM).edit("firewall/103.fw", "SSH(ACCEPT)", "DROP");
        story.later(VIM).edit("ha/resources.cfg", "started\n", "stopped\n\nvm: 104\n");
        story.later(VIM).edit("user.cfg", ":A:\n", ":B:\nacl:1:/vms/1030:ann@pve:A:\n");
        story.later(VIM).delete(DB);
        story.later(VIM).save(DB, "name: next\n");
        story.later(VIM).edit("user.cfg", ":B:", ":C:");

        try (HistoryView view = story.view()) {
            List<GuestLife> lives = view.guests().withId(103);
            assertEquals(
                    """
                    vim | guest-firewall 103 db: rule IN SSH(ACCEPT) -> IN DROP
                    vim | ha 103: state started -> stopped
                    vim | permission /vms/103 ann@pve: A revoked, B granted
                    vim | vm 103 db: file deleted
                    """,
                    told(ChangeQuery.of(new Subject.OfGuest(lives.get(0)), sinceStart())));
            assertEquals(
                    """
                    vim | vm 103 next: created on node1
                    vim | permission /vms/103 ann@pve: B revoked, C granted
                    """,
                    told(ChangeQuery.of(new Subject.OfGuest(lives.get(1)), sinceStart())));
        }
    }

    @Test
    void shouldFindAGuestOnWhicheverNodeItIs() throws IOException {
        story.later(VIM).move(DB, vm("node3", 103));

        try (HistoryView view = story.view()) {
            for (String word :
                    List.of(
                            "103",
                            "vm:103",
                            "vm 103",
                            "vm 103 db",
                            "db",
                            "DB",
                            "103.conf",
                            "qemu-server/103.conf")) {
                GuestLife guest = view.guests().find(word, OptionalLong.empty()).orElseThrow();
                assertEquals(vm("node3", 103), guest.path().toString(), word);
            }
        }
    }

    @Test
    void shouldRefuseANameThatTwoGuestsHave() throws IOException {
        story.later(VIM).edit(vm("node2", 104), "web", "db");

        try (HistoryView view = story.view()) {
            UserException refusal =
                    assertThrows(
                            UserException.class,
                            () -> view.guests().find("db", OptionalLong.empty()));
            assertEquals(
                    "db is the name of several guests: vm 103, vm 104; give the id of one",
                    refusal.getMessage());
        }
    }

    @Test
    void shouldTellWhatATakeoverChanged() throws IOException {
        story.later(VIM)
                .cutOff()
                .move(vm("node2", 104), vm("node1", 104))
                .save(DB, "name: other\nsmbios1: uuid=11111111-0000-0000-0000-000000000103\n")
                .takeOver();
        story.later(VIM).cutOff().save("ha/manager_status", "{}").takeOver();

        assertEquals(
                List.of(
                        "vm 103 other: file deleted",
                        "vm 103 other: created on node1",
                        "vm 104 web: file moved node2 -> node1"),
                told().lines().skip(1).map(line -> line.substring(" | ".length())).toList());
        try (HistoryView view = story.view()) {
            assertEquals(2, view.guests().withId(103).size());
            assertEquals(1, view.guests().withId(104).size());
        }
    }

    @Test
    void shouldTellGuestsWithoutAUuidApartByTheirNetworkCardsInATakeover() throws IOException {
        String path = vm("node2", 104);
        story.later(VIM).save(path, "net0: virtio=BC:24:11:00:00:02\n");
        story.later(VIM).cutOff().save(path, "net0: virtio=BC:24:11:00:00:03\n").takeOver();

        try (HistoryView view = story.view()) {
            assertEquals(2, view.guests().withId(104).size());
        }
    }

    @Test
    void shouldFindWhereAValueCameAndWent() throws IOException {
        story.later(VIM).edit(DB, "4096", "1");
        story.later(VIM).edit(DB, "scsi1: nas:vm-103-disk-1,size=8G\n", "");

        assertEquals(
                """
                vim | vm 103 db: created: scsi1 set to nas:vm-103-disk-1,size=8G
                vim | vm 103 db: scsi1 removed (was nas:vm-103-disk-1,size=8G)
                """,
                told(
                        new ChangeQuery(
                                Subject.OfPath.EVERYTHING,
                                ChangeFilter.ALL,
                                none(),
                                Optional.of("103-DISK-1"),
                                false)));
        assertEquals(
                "vim | vm 103 db: memory 4096 -> 1\n",
                told(
                        new ChangeQuery(
                                Subject.OfPath.EVERYTHING,
                                sinceStart(),
                                Optional.of("mem*"),
                                none(),
                                false)));
    }

    @Test
    void shouldFindSettingsAndValuesThatAreTooManyToLookUp() throws IOException {
        String many =
                IntStream.rangeClosed(0, ChangeSearch.IDS_MAX)
                        .mapToObj("net%d: bridge=vmbr7\n"::formatted)
                        .collect(Collectors.joining());
        story.later(VIM).save(vm("node1", 105), many);
        start = story.lastIndex();
        story.later(VIM).edit(DB, "vmbr0", "vmbr7");
        story.later(VIM).edit(DB, "4096", "1");
        story.later(VIM).edit(DB, "vmbr7", "vmbr8");

        String both =
                """
                vim | vm 103 db: net0 bridge vmbr0 -> vmbr7
                vim | vm 103 db: net0 bridge vmbr7 -> vmbr8
                """;
        Subject all = Subject.OfPath.EVERYTHING;
        assertEquals(
                both, told(new ChangeQuery(all, sinceStart(), Optional.of("net*"), none(), false)));
        assertEquals(
                both,
                told(new ChangeQuery(all, sinceStart(), none(), Optional.of("vmbr7"), false)));
    }

    @Test
    void shouldFindObjectsByTheirNamesRolesAndKinds() throws IOException {
        String users = "user:carol@pve:1:0::::::\n";
        story.later(VIM).save("user.cfg", users);
        start = story.lastIndex();
        story.later(VIM)
                .save("user.cfg", users + "group:staff:::\nacl:1:/vms/103:carol@pve:PVEAuditor:\n");
        story.later(VIM).save("priv/shadow.cfg", "carol:a:\ndave:b:\n");
        story.later(VIM).save("priv/storage/vault.pw", "a\n");
        String grant = "vim | permission /vms/103 carol@pve: PVEAuditor granted\n";
        String password = "vim | user carol@pve: password set\n";

        assertEquals(grant + password, told(searching("CAROL")));
        assertEquals(grant, told(searching("auditor")));
        assertEquals("vim | group staff: created\n", told(searching("staff")));
        assertEquals("vim | storage vault: password set\n", told(searching("storage vault")));
        assertEquals(password, told(searching("carol").ofKinds(Set.of(ObjectKind.USER))));
        try (HistoryView view = story.view()) {
            String name = view.change(story.lastIndex()).orElseThrow().head().label();
            Subject guest = new Subject.OfGuest(view.guests().withId(103).getFirst());

            assertEquals("vim | storage vault: password set\n", told(searching(name)));
            assertEquals(
                    grant,
                    told(
                            ChangeQuery.of(guest, sinceStart())
                                    .ofKinds(Set.of(ObjectKind.PERMISSION))));
        }
    }

    private ChangeQuery searching(String text) {
        return new ChangeQuery(
                Subject.OfPath.EVERYTHING, sinceStart(), none(), Optional.of(text), false);
    }

    @Test
    void shouldHoldNoSecretButThatOneChanged() throws IOException {
        story.later(worker("ann@pve", "update VM 103: -cipassword lion")).edit(DB, "tiger", "lion");
        story.later(VIM).edit(DB, "cipassword", "#cipassword");

        assertEquals(
                "ann@pve | vm 103 db: cipassword changed\nvim | vm 103 db: cipassword removed, description set\n",
                told());
        String stored = Names.ofBytes(Files.readAllBytes(story.data.view()));
        assertTrue(stored.contains("vm-103-disk-1"));
        assertFalse(
                stored.contains("tiger") || stored.contains("lion") || stored.contains("ann:x"));
    }

    @Test
    void shouldNameNobodyForWhatCameWithAnUnreadableVersion() throws IOException {
        story.later(new Author(0, 0, 5, "bash"))
                .write("storage.cfg", "dir: local\n\tpath /b\n\ndir: local\n");
        story.later(new Author(0, 0, 6, "nano")).write("storage.cfg", "dir: local\n\tpath /b\n");

        assertEquals(
                "bash | file storage.cfg: changed\nnano | file storage.cfg: changed\n", told());
        try (HistoryView view = story.view()) {
            assertEquals(List.of("path=/b -", "type=dir -"), blame(view, "storage.cfg"));
        }
    }

    @Test
    void shouldEndASectionBeforeTheNextOneBegins() throws IOException {
        start = story.later(VIM).save(DB, "name: a\n\n[s1]\ncores: 1\nname: a\n").lastIndex();
        story.later(VIM).save(DB, "name: b\n\n[s1]\ncores: 2\nname: b\n");

        assertEquals(
                "vim | vm 103 b: name a -> b; snapshot s1: cores 1 -> 2, name a -> b\n", told());
    }

    @Test
    void shouldMakeOneChangeOfEachSaveWithABackup() throws IOException {
        String temporary = "nodes/node1/qemu-server/sedAb12Cd";
        for (int memory = 1; memory <= 2; memory++) {
            story.later(new Author(0, 0, memory, "sed"))
                    .write(temporary, CONFIG.replace("4096", "" + memory))
                    .move(DB, DB + ".bak")
                    .move(temporary, DB);
        }

        assertEquals("sed | vm 103 db: memory 4096 -> 1\nsed | vm 103 db: memory 1 -> 2\n", told());
        try (HistoryView view = story.view()) {
            assertEquals(
                    Set.of(DB, DB + ".bak"),
                    view.change(story.lastIndex()).orElseThrow().files().stream()
                            .map(ChangedFile::path)
                            .collect(Collectors.toSet()));
        }
    }

    @Test
    void shouldListADirectoryOrAGeneratedKeyOnlyIfAskedTo() throws IOException {
        story.later(VIM).write("nodes/node9/pve-ssl.key", "one");
        story.later(VIM).write("nodes/node9/pve-ssl.key", "two");

        assertEquals("vim | file nodes/node9/pve-ssl.key: changed\n", told());
        assertEquals(
                """
                vim | file nodes/node9: created (directory)
                vim | file nodes/node9/pve-ssl.key: created
                vim | file nodes/node9/pve-ssl.key: changed
                """,
                told(
                        new ChangeQuery(
                                Subject.OfPath.EVERYTHING, sinceStart(), none(), none(), true)));
        assertEquals(
                2,
                told(ChangeQuery.of(new Subject.OfPath("nodes/node9/pve-ssl.key"), sinceStart()))
                        .lines()
                        .count());
    }

    @Test
    void shouldClaimNoEffectOnDataThatOnlyProxmoxCouldHaveHad() throws IOException {
        story.later(VIM).edit(DB, "8G", "9G");
        story.later(Author.UNKNOWN).edit(DB, "nas:", "fast:");
        story.later(Author.UNKNOWN)
                .edit(DB, "scsi1: fast:vm-103-disk-1,size=9G", "scsi2: nas:vm-7-disk-0");
        story.later(worker("ann@pve", "")).edit(DB, "scsi2: nas:vm-7-disk-0\n", "");

        assertEquals(
                """
                vim | vm 103 db: scsi1 size 8G -> 9G
                 | vm 103 db: scsi1 volume nas:vm-103-disk-1 -> fast:vm-103-disk-1
                 | vm 103 db: scsi1 removed (was fast:vm-103-disk-1,size=9G), scsi2 added (nas:vm-7-disk-0)
                ann@pve | vm 103 db: scsi2 removed (was nas:vm-7-disk-0)
                """,
                told());
    }

    @Test
    void shouldNotTakeAnUnusedDiskForDestroyedThatGoesElsewhere() throws IOException {
        start = story.later(VIM).save(DB, "unused0: a:vm-103-disk-0\n").lastIndex();
        story.later(story.task("ann@pve", "qmigrate 103")).edit(DB, "a:", "b:");
        story.later(worker("ann@pve", "")).save(DB, "\n[PENDING]\nide0: b:vm-103-disk-0\n");

        assertEquals(
                """
                ann@pve | vm 103 db: unused0 volume a:vm-103-disk-0 -> b:vm-103-disk-0
                ann@pve | vm 103 db: unused0 removed (was b:vm-103-disk-0), ide0 set to b:vm-103-disk-0 (pending)
                """,
                told());
    }

    @Test
    void shouldKeepAReassignmentInTheHistoryOfOneGuest() throws IOException {
        story.later(new Author(0, 0, 7, "qm"))
                .edit(DB, "scsi1: nas:vm-103-disk-1,size=8G\n", "")
                .edit(vm("node2", 104), "web\n", "web\nscsi0: nas:vm-104-disk-0,size=8G\n");

        try (HistoryView view = story.view()) {
            Subject db = new Subject.OfGuest(view.guests().withId(103).getFirst());
            Change part = view.newest(ChangeQuery.of(db, sinceStart()), 1).getFirst();
            assertEquals("vm 103 db: scsi1 reassigned to vm 104", ChangeWords.inOneLine(part));
        }
    }

    @Test
    void shouldNameWhosePasswordChangedAndStoreNoneOfThem() throws IOException {
        start =
                story.later(VIM)
                        .save("priv/shadow.cfg", "ann:$5$lion:\nben:$5$puma:\n")
                        .lastIndex();
        story.later(VIM).write("priv/shadow.cfg", "ben:$5$puma:\nann:$5$lynx:\n");

        assertEquals("vim | user ann@pve: password changed\n", told());
        assertFalse(Names.ofBytes(Files.readAllBytes(story.data.view())).contains("$5$"));
    }

    @Test
    void shouldReadTheUndosAndLateAuthorsOfEarlierReleases() throws IOException {
        story.later(new Author(0, 0, 7, "jpmxcfs", "root", "undo 3-5@pve1")).edit(DB, "4096", "1");
        story.later(worker("", "")).edit("storage.cfg", "/a", "/b");
        long save = story.lastIndex();
        String text = "PUT /storage/local (entries %d to %d)".formatted(save - 2, save);
        story.by(worker("ann@pve", "PUT /storage/local"))
                .add(new Mutation.LogMessage(6, 900, "node1", "ann@pve", "pveproxy", text));

        assertEquals(
                "root | vm 103 db: undo of 3-5@pve1: memory 4096 -> 1\nann@pve | storage local: path /a -> /b\n",
                told());
        assertEquals("undo 3-5@pve1", new UndoRange(3, 5, Optional.of("pve1"), false).request());
    }

    @Test
    void shouldNameTheChangeOfAnotherNodesUndoUnlessTwoFit() throws IOException {
        story.later(VIM).edit(DB, "4096", "512");
        String name;
        try (HistoryView view = HistoryView.ofStopped(story.data, ProgressListener.NONE)) {
            name = view.change(story.lastIndex()).orElseThrow().head().label();
        }
        start = story.lastIndex();

        story.later(new Author(0, 0, 7, "jpmxcfs", "root", "undo 771@pve3"))
                .edit(DB, "512", "4096");
        story.later(VIM).edit(DB, "4096", "512");
        story.later(new Author(0, 0, 8, "jpmxcfs", "root", "undo 779@pve3"))
                .edit(DB, "512", "4096");

        assertEquals(
                """
                root | vm 103 db: undo of %s: memory 512 -> 4096
                vim | vm 103 db: memory 4096 -> 512
                root | vm 103 db: undo of 779@pve3: memory 512 -> 4096
                """
                        .formatted(name),
                told());
    }

    @Test
    void shouldAnswerQueriesAsProxmoxReadsTheSettings() throws IOException {
        story.later(VIM)
                .save(
                        DB,
                        """
                        cdrom: none,media=cdrom
                        net0: virtio=BC:24:11:00:00:01,firewall=on
                        onboot: yes
                        scsi0: /dev/disk/by-id/usb-disk-0:0,size=1G
                        scsi1: file=nas:own-name
                        """);

        try (HistoryView view = story.view()) {
            assertEquals(
                    "[[ide2, -, 1, 1, 1], [scsi0, -, 0, 1, 1], [scsi1, nas, 0, 1, 1]]",
                    ClusterStory.query(
                                    view,
                                    "SELECT disk, storage, cdrom, onboot, firewall FROM disks JOIN guests USING (id) JOIN nics USING (id)",
                                    OptionalLong.empty())
                            .toString());
        }
    }

    private static Optional<String> none() {
        return Optional.empty();
    }

    private ChangeFilter sinceStart() {
        return new ChangeFilter(
                Optional.of(Moment.after(start)), Optional.empty(), none(), _ -> true);
    }

    private String told() throws IOException {
        return told(ChangeQuery.of(Subject.OfPath.EVERYTHING, sinceStart()));
    }

    private String told(ChangeQuery query) throws IOException {
        List<String> lines = new ArrayList<>();
        try (HistoryView view = story.view()) {
            for (Change change : view.newest(query, Integer.MAX_VALUE)) {
                query.words(change)
                        .forEach(line -> lines.add(who(change.head()) + " | " + line + "\n"));
            }
        }
        return String.join("", lines);
    }

    private static String who(ChangeHead head) {
        return head.by().apiUser().isEmpty() ? head.by().program() : head.by().apiUser();
    }

    private static List<String> blame(HistoryView view, String word) throws IOException {
        Subject subject =
                view.guests()
                        .find(word, OptionalLong.empty())
                        .<Subject>map(Subject.OfGuest::new)
                        .orElse(new Subject.OfPath(word));
        return view.blame(subject).stream()
                .map(one ->
                        one.setting()
                                + "="
                                + one.value()
                                + " "
                                + one.setBy().map(HistoryViewTest::who).orElse("-"))
                .toList();
    }
}
