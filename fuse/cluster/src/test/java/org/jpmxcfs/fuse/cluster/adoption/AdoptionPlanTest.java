package org.jpmxcfs.fuse.cluster.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionPlan.State;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans between the tree of a single node, node2, and that of the cluster that it has joined. */
@Tag("slow")
class AdoptionPlanTest {
    private static final String VM =
            """
            name: web
            net0: virtio=BC:24:11:00:00:01,bridge=vmbr0
            scsi0: local-lvm:vm-100-disk-0,size=32G
            ide2: local:iso/debian.iso,media=cdrom

            [before]
            scsi0: local-lvm:vm-100-disk-0,size=32G
            vmstate: local-lvm:vm-100-state-before
            """;
    private static final String CONTAINER =
            """
            hostname: db
            net0: name=eth0,hwaddr=BC:24:11:00:00:02
            rootfs: tank:subvol-101-disk-0,size=8G
            """;
    private static final String POOL = "lvmthin: local-lvm\n\tthinpool data\n\tvgname pve\n";

    @TempDir private Path directory;
    private StoppedNode former;
    private StoppedNode present;
    private SequencedFiles old;
    private SequencedFiles now;

    @BeforeEach
    void open() throws IOException {
        former = open("former");
        old = former.files();
        present = open("present");
        now = present.files();
        write(old, "nodes/node2/qemu-server/100.conf", VM);
        write(old, "nodes/node2/lxc/101.conf", CONTAINER);
        write(
                old,
                "storage.cfg",
                POOL + "\nzfspool: tank\n\tpool rpool/data\n\nnfs: nas\n\tserver x\n");
        write(now, "storage.cfg", POOL);
        write(now, "nodes/node1/qemu-server/200.conf", "name: other\n");
    }

    private StoppedNode open(String name) throws IOException {
        Path data = Files.createDirectory(directory.resolve(name));
        return StoppedNode.open(new DataDirectory(data), System.err::println);
    }

    @AfterEach
    void close() throws IOException {
        former.close();
        present.close();
    }

    @Test
    void shouldTellStoragesOfAnUnknownTypeApartByAllTheirProperties() throws IOException {
        write(
                old,
                "storage.cfg",
                "nvmeof: local-lvm\n\tsubsysnqn a\n\nnvmeof: tank\n\tsubsysnqn b\n");
        write(
                now,
                "storage.cfg",
                "nvmeof: local-lvm\n\tcontent images\n\tsubsysnqn a\n\nnvmeof: tank\n\tsubsysnqn c\n");

        plan(Map.of()).carryOut(edit -> {});

        assertEquals(VM, read("nodes/node2/qemu-server/100.conf"));
        assertEquals(CONTAINER.replace("tank:", "tank-node2:"), read("nodes/node2/lxc/101.conf"));
    }

    @Test
    void shouldBringGuestsWithWhatTheyNeed() throws IOException {
        // given
        write(old, "firewall/100.fw", "[RULES]\nGROUP web\n");
        write(old, "firewall/cluster.fw", "[group web]\n");
        write(old, "nodes/node2/host.fw", "[OPTIONS]\n");
        write(old, "nodes/old/qemu-server/300.conf", "name: elsewhere\n");
        write(old, "datacenter.cfg", "keyboard: de\n");

        // when
        AdoptionPlan plan = plan(Map.of());
        plan.carryOut(edit -> {});

        // then
        assertEquals(VM, read("nodes/node2/qemu-server/100.conf"));
        assertEquals(CONTAINER, read("nodes/node2/lxc/101.conf"));
        assertEquals("[RULES]\nGROUP web\n", read("firewall/100.fw"));
        assertEquals("[OPTIONS]\n", read("nodes/node2/host.fw"));
        assertEquals(
                POOL + "\nzfspool: tank\n\tpool rpool/data\n\tnodes node2\n\n",
                read("storage.cfg"));
        assertEquals(
                List.of(
                        "datacenter.cfg",
                        "firewall/cluster.fw",
                        "nodes/old/qemu-server/300.conf",
                        "storage.cfg: nas"),
                plan.leftOut());
        assertEquals(1, plan.warnings().size(), plan.warnings().toString());
        assertTrue(plan.warnings().get(0).contains("firewall/cluster.fw"));
        assertEquals(List.of(), plan(Map.of()).edits());
    }

    @Test
    void shouldStopBeforeAnythingHappensIfAnIdIsTaken() throws IOException {
        // given
        write(now, "nodes/node1/lxc/100.conf", "hostname: first\n");
        write(now, "nodes/node1/lxc/102.conf", "hostname: second\n");
        long version = present.tree().version();

        // when
        AdoptionPlan plan = plan(Map.of());

        // then
        assertEquals(1, plan.taken().size());
        assertEquals("nodes/node1/lxc/100.conf", plan.taken().get(0).path().toString());
        assertEquals(
                List.of("local-lvm:vm-100-disk-0", "local-lvm:vm-100-state-before"),
                plan.taken().get(0).guest().disks());
        assertEquals("100:103", plan.offer());
        assertThrows(IllegalStateException.class, () -> plan.carryOut(edit -> {}));
        assertEquals(version, present.tree().version());
    }

    @Test
    void shouldRenumberWhatRefersToAGuest() throws IOException {
        // given
        write(now, "nodes/node1/lxc/100.conf", "hostname: first\n");
        write(now, "nodes/node1/lxc/110.conf", "hostname: second\n");
        write(now, "user.cfg", "user:root@pam:1:0:::::\npool:shop:Shop:200::\n");
        write(old, "user.cfg", "user:bob@pve:1:0:::::\npool:shop::100,101::\npool:lab:Lab::nas:\n");
        write(old, "firewall/100.fw", "[RULES]\n");
        write(old, "ha/resources.cfg", "vm: 100\n\tgroup fast\n\tstate started\n");
        write(
                old,
                "replication.cfg",
                "local: 100-0\n\ttarget node1\n\nlocal: 100-1\n\ttarget gone\n");
        write(
                old,
                "jobs.cfg",
                "vzdump: all\n\tall 1\n\texclude 100\n\tstorage nas\n\n"
                        + "vzdump: one\n\tvmid 100,999\n\tstorage nas\n\n"
                        + "vzdump: none\n\tvmid 999\n");
        write(now, "storage.cfg", POOL + "\ndir: nas\n\tpath /mnt/nas\n");

        // when
        AdoptionPlan plan = plan(Map.of(100L, 120L));
        plan.carryOut(edit -> {});

        // then
        assertEquals(VM, read("nodes/node2/qemu-server/120.conf"));
        assertEquals("hostname: first\n", read("nodes/node1/lxc/100.conf"));
        assertEquals("[RULES]\n", read("firewall/120.fw"));
        assertEquals("user:root@pam:1:0:::::\npool:shop:Shop:120,101,200::\n", read("user.cfg"));
        assertEquals("vm: 120\n\tstate started\n", read("ha/resources.cfg"));
        assertEquals("local: 120-0\n\ttarget node1\n\n", read("replication.cfg"));
        assertEquals(
                "vzdump: all\n\tall 1\n\texclude 120\n\tstorage nas-node2\n\tnode node2\n\n"
                        + "vzdump: one\n\tvmid 120\n\tstorage nas-node2\n\n",
                read("jobs.cfg"));
        assertTrue(read("storage.cfg").contains("nfs: nas-node2\n\tserver x\n\tnodes node2\n"));
        assertTrue(
                plan.warnings().get(0).contains("local-lvm:vm-100-disk-0"),
                plan.warnings().toString());
        assertEquals(
                List.of("jobs.cfg: none", "replication.cfg: 100-1", "user.cfg"), plan.leftOut());
        assertEquals(List.of(), plan(Map.of(100L, 120L)).edits());
        AdoptionPlan again = plan(Map.of());
        assertEquals(List.of(), again.edits());
        assertEquals("nodes/node2/qemu-server/120.conf", again.guests().get(0).path().toString());
    }

    @Test
    void shouldUseStoragesThatAreThereUnderOtherTerms() throws IOException {
        // given one that is limited to another node, and another one of the same name
        write(
                now,
                "storage.cfg",
                POOL + "\tnodes node1\n\nzfspool: tank\n\tpool other/data\n\tnodes node1\n");

        // when
        plan(Map.of()).carryOut(edit -> {});

        // then
        assertEquals(
                POOL
                        + "\tnodes node1,node2\n\n"
                        + "zfspool: tank\n"
                        + "\tpool other/data\n"
                        + "\tnodes node1\n\n"
                        + "zfspool: tank-node2\n"
                        + "\tpool rpool/data\n"
                        + "\tnodes node2\n\n",
                read("storage.cfg"));
        assertEquals(CONTAINER.replace("tank:", "tank-node2:"), read("nodes/node2/lxc/101.conf"));
        assertEquals(VM, read("nodes/node2/qemu-server/100.conf"));
    }

    @Test
    void shouldBringWhatAStorageNeeds() throws IOException {
        // given LVM on a disk of another storage, and the key for that
        write(old, "nodes/node2/lxc/101.conf", "rootfs: vms:vm-101-disk-0,size=8G\n");
        String san = "zfs: san\n\tportal 10.0.0.9\n";
        String vms = "lvm: vms\n\tbase san:scsi-1\n\tvgname vms\n";
        write(old, "storage.cfg", POOL + "\n" + vms + "\n" + san);
        write(old, "priv/zfs/10.0.0.9_id_rsa", "key");

        // when
        plan(Map.of()).carryOut(edit -> {});

        // then
        assertEquals(
                POOL + "\n" + san + "\tnodes node2\n\n" + vms + "\tnodes node2\n\n",
                read("storage.cfg"));
        assertEquals("key", read("priv/zfs/10.0.0.9_id_rsa"));
    }

    @Test
    void shouldNotGiveAStorageOfTheClusterAKey() throws IOException {
        // given a backup server that both use, and only the node encrypts what it sends there
        String backup = "\npbs: backup\n\tdatastore main\n\tserver 10.0.0.8\n";
        write(old, "storage.cfg", POOL + backup);
        write(old, "jobs.cfg", "vzdump: nightly\n\tstorage backup\n\tvmid 100\n");
        write(old, "priv/storage/backup.enc", "key");
        write(now, "storage.cfg", POOL + backup);

        // when
        plan(Map.of()).carryOut(edit -> {});

        // then all others go on without encryption
        assertTrue(read("jobs.cfg").contains("storage backup"));
        assertEquals(List.of(), now.list("priv/storage"));
    }

    @Test
    void shouldNotFollowAStorageThatIsOnItself() throws IOException {
        // given
        String vms = "lvm: tank\n\tbase tank:disk\n\tvgname vms\n";
        write(old, "storage.cfg", POOL + "\n" + vms);

        // when
        plan(Map.of()).carryOut(edit -> {});

        // then
        assertEquals(POOL + "\n" + vms + "\tnodes node2\n", read("storage.cfg"));
    }

    @Test
    void shouldGoOnAfterAnInterruptionAtAnyFile() throws IOException {
        // given
        write(old, "user.cfg", "pool:shop::100::\n");
        write(old, "firewall/100.fw", "[RULES]\n");
        List<FileEdit> all = plan(Map.of()).edits();
        assertEquals(5, all.size());

        for (int done = 0; done < all.size(); done++) {
            // when
            AdoptionPlan plan = plan(Map.of());
            List<String> paths = new ArrayList<>();
            assertThrows(
                    InterruptedPlan.class,
                    () ->
                            plan.carryOut(edit -> {
                                paths.add(edit.path());
                                throw new InterruptedPlan();
                            }));

            // then
            assertEquals(List.of(all.get(done).path()), paths);
        }
        AdoptionPlan last = plan(Map.of());
        assertEquals(List.of(), last.edits());
        assertEquals(
                List.of(State.PRESENT, State.PRESENT),
                last.guests().stream().map(AdoptionPlan.AdoptedGuest::state).toList());
    }

    @Test
    void shouldNotBringAGuestAgainThatHasMovedToAnotherNode() throws IOException {
        // given
        plan(Map.of()).carryOut(edit -> {});
        now.move("nodes/node2/qemu-server/100.conf", "nodes/node1/qemu-server/100.conf");

        // when
        AdoptionPlan plan = plan(Map.of(100L, 103L));

        // then
        assertEquals(List.of(), plan.edits());
        assertEquals("nodes/node1/qemu-server/100.conf", plan.guests().get(0).path().toString());
    }

    @Test
    void shouldNotTakeAnotherGuestWithTheFormerIdForIt() throws IOException {
        // given
        write(
                now,
                "nodes/node2/qemu-server/100.conf",
                "name: other\nscsi0: local-lvm:vm-100-disk-0,size=32G\n");

        // when
        AdoptionPlan plan = plan(Map.of(100L, 103L));

        // then
        assertEquals(State.NEW, plan.guests().get(0).state());
    }

    @Test
    void shouldRecognizeAGuestByItsDisksIfItHasNothingElse() throws IOException {
        // given a cluster with another storage of that name, and a guest without a network card
        write(now, "storage.cfg", POOL + "\nzfspool: tank\n\tpool other/data\n");
        write(old, "nodes/node2/lxc/101.conf", "rootfs: tank:subvol-101-disk-0,size=8G\n");
        plan(Map.of()).carryOut(edit -> {});

        // when
        String disk = "rootfs: tank-node2:subvol-101-disk-0,size=9G\n";
        write(now, "nodes/node2/lxc/101.conf", "hostname: changed\n" + disk);
        State changed = plan(Map.of()).guests().get(1).state();
        write(now, "nodes/node2/lxc/101.conf", disk.replace("tank-node2", "tank"));
        State onOtherStorage = plan(Map.of()).guests().get(1).state();
        now.delete("nodes/node2/lxc/101.conf");
        write(now, "nodes/node1/lxc/101.conf", disk);
        State onOtherNode = plan(Map.of()).guests().get(1).state();

        // then
        assertEquals(State.PRESENT, changed);
        assertEquals(State.TAKEN, onOtherStorage);
        assertEquals(State.TAKEN, onOtherNode);
    }

    @Test
    void shouldNotReplaceAGuestThatWasMadeMeanwhile() throws IOException {
        // given
        AdoptionPlan plan = plan(Map.of());
        write(now, "nodes/node2/qemu-server/100.conf", "name: new\n");
        write(now, "nodes/node1/qemu-server/101.conf", "name: new\n");

        // when
        UserException sameNode = assertThrows(UserException.class, () -> plan.carryOut(edit -> {}));
        now.delete("nodes/node2/qemu-server/100.conf");
        UserException otherNode =
                assertThrows(UserException.class, () -> plan.carryOut(edit -> {}));

        // then
        assertTrue(sameNode.getMessage().contains("id 100"), sameNode.getMessage());
        assertTrue(otherNode.getMessage().contains("lxc/101.conf"), otherNode.getMessage());
        assertEquals("name: new\n", read("nodes/node1/qemu-server/101.conf"));
    }

    @Test
    void shouldAskWhetherAGuestWithOtherDisksIsTheSame() throws IOException {
        // given a copy, restored from a backup
        write(old, "ha/resources.cfg", "vm: 100\n\tstate started\n");
        String copy = VM.replace("name: web", "name: test").replace("vm-100-", "vm-300-");
        write(now, "nodes/node1/qemu-server/300.conf", copy);

        // when
        AdoptionPlan asking = plan(Map.of());
        asking.carryOut(edit -> {});
        boolean isBrought = now.read("nodes/node2/qemu-server/100.conf").isPresent();
        AdoptionPlan answered = plan(Map.of(100L, 100L));
        answered.carryOut(edit -> {});

        // then
        assertEquals(State.UNCLEAR, asking.guests().get(0).state());
        assertEquals("nodes/node1/qemu-server/300.conf", asking.guests().get(0).path().toString());
        assertFalse(isBrought);
        assertEquals(CONTAINER, read("nodes/node2/lxc/101.conf"));
        assertEquals(State.NEW, answered.guests().get(0).state());
        assertEquals(VM, read("nodes/node2/qemu-server/100.conf"));
        assertEquals(copy, read("nodes/node1/qemu-server/300.conf"));
        assertEquals("vm: 100\n\tstate started\n", read("ha/resources.cfg"));
    }

    @Test
    void shouldBringNothingThatRefersToAnUnclearGuest() throws IOException {
        // given a copy, restored from a backup
        write(old, "ha/resources.cfg", "vm: 100\n\tstate started\n");
        write(now, "nodes/node1/qemu-server/300.conf", VM.replace("vm-100-", "vm-300-"));

        // when
        AdoptionPlan plan = plan(Map.of());
        plan.carryOut(edit -> {});

        // then
        assertEquals(1, plan.unclear().size());
        assertFalse(now.read("ha/resources.cfg").isPresent());
    }

    @Test
    void shouldLeaveOutAGuestThatIsNotWanted() throws IOException {
        // given
        write(now, "nodes/node1/lxc/100.conf", "hostname: first\n");

        // when
        AdoptionPlan plan = AdoptionPlan.of(former.tree(), "node2", Map.of(), Set.of(100L), now);

        // then
        assertEquals(1, plan.guests().size());
        assertEquals(State.NEW, plan.guests().get(0).state());
        assertTrue(plan.leftOut().contains("nodes/node2/qemu-server/100.conf"));
    }

    @Test
    void shouldBackUpAGuestAgainThatWasInAJob() throws IOException {
        // given the two halves of a job, after 'separate' and 'remove', and another job of that id
        write(
                old,
                "jobs.cfg",
                "vzdump: daily\n\tschedule 02:00\n\tvmid 100\n\n"
                        + "vzdump: all\n\texclude 101\n\tall 1\n\n"
                        + "vzdump: weekly\n\tvmid 101\n\tschedule sat\n");
        write(
                now,
                "jobs.cfg",
                "vzdump: daily\n\tvmid 200\n\tschedule 02:00\n\n"
                        + "vzdump: all\n\tall 1\n\n"
                        + "vzdump: weekly\n\tvmid 200\n\tschedule sun\n");

        // when
        plan(Map.of()).carryOut(edit -> {});

        // then
        assertEquals(
                "vzdump: daily\n\tvmid 200,100\n\tschedule 02:00\n\n"
                        + "vzdump: all\n\tall 1\n\texclude 101\n\n"
                        + "vzdump: weekly\n\tvmid 200\n\tschedule sun\n\n"
                        + "vzdump: weekly-node2\n\tvmid 101\n\tschedule sat\n",
                read("jobs.cfg"));
        assertEquals(List.of(), plan(Map.of()).edits());
    }

    @Test
    void shouldNotRewriteWhatItCannotRead() throws IOException {
        // given a file that an editor has saved as UTF-16
        String wide = POOL.replaceAll("(?s)(.)", "$1\0");
        write(now, "storage.cfg", wide);

        // when
        UserException refused = assertThrows(UserException.class, () -> plan(Map.of()));

        // then
        assertTrue(refused.getMessage().startsWith("storage.cfg, line 1,"), refused::getMessage);
        assertEquals(wide, read("storage.cfg"));
    }

    @Test
    void shouldRefuseIdsThatCannotBe() {
        assertRefused("would have id 101", Map.of(100L, 101L));
        assertRefused("cannot become 101", Map.of(100L, 101L, 101L, 102L));
        assertRefused("guest 300", Map.of(300L, 301L));
        assertRefused("99 cannot be", Map.of(100L, 99L));
    }

    @Test
    void shouldKeepSectionsApartIfFilesLackTheirLastLineEnd() throws IOException {
        // given
        write(old, "mapping/pci.cfg", "gpu\n\tmap id=1,node=node2");
        write(now, "mapping/pci.cfg", "gpu\n\tmap id=1,node=node1\n\nnic\n\tmap id=2,node=node1\n");
        write(now, "storage.cfg", POOL + "\t");

        // when
        plan(Map.of()).carryOut(edit -> {});

        // then
        assertEquals(
                "gpu\n\tmap id=1,node=node1\n\tmap id=1,node=node2\n\nnic\n\tmap id=2,node=node1\n",
                read("mapping/pci.cfg"));
        assertEquals(
                POOL + "\t\n\nzfspool: tank\n\tpool rpool/data\n\tnodes node2\n\n",
                read("storage.cfg"));
        assertEquals(List.of(), plan(Map.of()).edits());
    }

    @Test
    void shouldKnowACopyByItsUidAndNotDuplicateThat() throws IOException {
        // given
        String identity = "meta: uid=aaaaabbbbbcccccddddd\n";
        write(old, "nodes/node2/lxc/101.conf", CONTAINER + identity);
        write(old, "nodes/node2/lxc/102.conf", identity.replace("aaaaa", "zzzzz"));
        write(now, "nodes/node1/lxc/300.conf", identity);
        assertEquals(1, plan(Map.of()).unclear().size());

        // when
        plan(Map.of(101L, 301L, 102L, 302L)).carryOut(edit -> {});

        // then
        assertEquals(CONTAINER, read("nodes/node2/lxc/301.conf"));
        assertEquals(identity.replace("aaaaa", "zzzzz"), read("nodes/node2/lxc/302.conf"));
    }

    /** Comparing each guest with each guest allocates gigabytes, in matches of patterns. */
    @Test
    void shouldNotCompareEachGuestWithEachGuestOfTheCluster() throws IOException {
        long few = bytesToPlan(1_000, 1_050);
        long fourTimesAsMany = bytesToPlan(1_050, 1_200);

        assertTrue(fourTimesAsMany < 8 * few, few + " bytes, then " + fourTimesAsMany);
    }

    /** Adds guests to both trees, and returns how much memory the plan allocates. */
    private long bytesToPlan(int firstId, int endId) throws IOException {
        String config = "scsi0: nas:vm-%d-disk-0\nsmbios1: uuid=%s\n";
        String path = "nodes/%s/qemu-server/%d.conf";
        for (int id = firstId; id < endId; id++) {
            write(old, path.formatted("node2", id), config.formatted(id, new UUID(0, id)));
            write(now, path.formatted("node1", 2 * id), config.formatted(2 * id, new UUID(1, id)));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        plan(Map.of());
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private void assertRefused(String part, Map<Long, Long> renumbering) {
        UserException refused = assertThrows(UserException.class, () -> plan(renumbering));
        assertTrue(refused.getMessage().contains(part), refused.getMessage());
    }

    private static final class InterruptedPlan extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private AdoptionPlan plan(Map<Long, Long> renumbering) throws IOException {
        return AdoptionPlan.of(former.tree(), "node2", renumbering, Set.of(), now);
    }

    private String read(String path) {
        return Names.ofBytes(now.read(path).orElseThrow());
    }

    private static void write(SequencedFiles files, String path, String text) throws IOException {
        files.makeDirectoriesAbove(path);
        files.replace(path, Names.toBytes(text));
    }
}
