package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restore does with all that was created since, and how the history shows the restore. */
@Tag("slow")
class RestorationTest {
    private static final String WEB = "nodes/a/qemu-server/100.conf";
    private static final String NEW = "nodes/a/qemu-server/102.conf";
    private static final String DISK = "scsi0: nas:100/vm-100-disk-0.raw,size=8G\n";
    private static final String NEW_DISK = "scsi0: nas:102/vm-102-disk-0.raw,size=8G\n";
    private static final String BEN = "user:ben@pve:1:0::::::\n";
    private static final String GRANT = "acl:1:/vms/100:ben@pve:PVEVMAdmin:\n";
    private static final String RULES = "[RULES]\n\nIN DROP\n\n";

    private UndoBench bench;
    private long start;
    private Map<String, String> before;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save("storage.cfg", "nfs: nas\n\tcontent images\n");
        bench.save(WEB, "memory: 512\n" + DISK);
        start = bench.save("user.cfg", BEN + GRANT);
        before = bench.tree();
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    private Restoration ofAll() throws IOException {
        return bench.restoration(Subject.OfPath.EVERYTHING, start, false);
    }

    private SortedMap<String, String> restoreAll() throws IOException {
        Restoration restoration = ofAll();
        assertEquals(Map.of(), bench.carryOut(restoration));
        return restoration.files().kept();
    }

    @Test
    void shouldRemoveSettingsThatHaveAFileOfTheirOwn() throws IOException {
        bench.save("firewall/cluster.fw", RULES);
        bench.save("firewall/100.fw", RULES);
        bench.save("nodes/b/host.fw", RULES);
        bench.save("datacenter.cfg", "keyboard: fr\n");
        bench.save("ha/resources.cfg", "vm: 100\n\tstate started\n");
        bench.save("priv/token.cfg", "ben@pve!ci made-up\n");
        bench.save(NEW, "memory: 512\n");
        bench.save("firewall/102.fw", RULES);

        assertEquals(Map.of(), restoreAll());
        assertEquals(before, bench.tree());
    }

    @Test
    void shouldRemoveANamedFileOfSettingsThatDidNotExist() throws IOException {
        bench.save("firewall/cluster.fw", RULES);

        bench.carryOut(bench.restoration(new Subject.OfPath("firewall/cluster.fw"), start, false));

        assertEquals(before, bench.tree());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ceph.conf", "priv/backup.enc", "hook.sh", "pve-root-ca.pem"})
    void shouldKeepANewFileThatIsMoreThanSettingsAndNameAWayThatRemovesIt(String path)
            throws IOException {
        bench.edit(path, "made-up\n");

        SortedMap<String, String> kept = restoreAll();

        assertEquals(Set.of(path), kept.keySet());
        assertContains("--at=entry:%d --exact' removes it".formatted(start), kept.get(path));
        bench.carryOut(bench.restoration(new Subject.OfPath(path), start, true));
        assertEquals(before, bench.tree());
    }

    @ParameterizedTest
    @ValueSource(strings = {NEW_DISK, "scsi0: /dev/sdb\n", "protection: 1\n", "lock: create\n"})
    void shouldKeepANewGuestThatMayHaveDataWithItsFirewall(String content) throws IOException {
        bench.save(NEW, content);
        bench.save("firewall/102.fw", RULES);
        Map<String, String> after = bench.tree();

        assertEquals(Set.of(NEW, "firewall/102.fw"), restoreAll().keySet());
        assertEquals(after, bench.tree());
    }

    @Test
    void shouldLeaveANewGuestItsHaResourceAndThePermissionsOfUsersWhoStay() throws IOException {
        String ofNew = "acl:1:/vms/102:ben@pve:PVEVMAdmin:\n";
        bench.save(NEW, NEW_DISK);
        bench.save("ha/resources.cfg", "vm: 100\n\tstate started\n\nvm: 102\n\tstate started\n");
        bench.save(
                "user.cfg", BEN + "user:eve@pve:1:0::::::\n" + ofNew + ofNew.replace("ben", "eve"));

        restoreAll();

        assertEquals("vm: 102\n\tstate started", bench.text("ha/resources.cfg").strip());
        assertEquals(BEN + GRANT + ofNew, bench.text("user.cfg"));
        assertEquals(List.of(), ofAll().files().actions());
    }

    @Test
    void shouldFailIfTheNamedGuestItselfMustStay() throws IOException {
        bench.save(NEW, NEW_DISK);
        Subject guest = bench.guest(102);

        UserException refusal =
                assertThrows(UserException.class, () -> bench.restoration(guest, start, false));

        assertContains("vm 102 is new, and has disks; 'qm destroy 102'", refusal.getMessage());
    }

    @Test
    void shouldKeepANewGuestThatRuns() throws IOException {
        bench.save(NEW, "memory: 512\n");
        bench.answerByApi("{\"status\":\"running\"}");

        assertContains("vm 102 is running on a; 'qm destroy 102' on a", restoreAll().get(NEW));
    }

    @Test
    void shouldNotLeaveTwoGuestsOnTheDisksOfARenamedConfiguration() throws IOException {
        bench.byHand(files -> files.move(WEB, NEW));

        assertEquals(Map.of(), restoreAll());
        assertEquals(before, bench.tree());
    }

    @Test
    void shouldGiveAnotherGuestWithTheSameIdNothingOfTheEarlierOne() throws IOException {
        bench.task("anna@pve", "qmdestroy 100", files -> files.delete(WEB));
        bench.save("user.cfg", BEN);
        bench.save(WEB, "name: other\n");
        bench.save("firewall/100.fw", RULES);

        Restoration restoration = ofAll();

        assertEquals(Set.of(WEB), bench.carryOut(restoration).keySet());
        assertEquals(Set.of("firewall/100.fw"), restoration.files().kept().keySet());
        assertEquals(BEN, bench.text("user.cfg"));
    }

    @Test
    void shouldBeOneLabelledChangeThatOneUndoReverses() throws IOException {
        bench.save(WEB, "memory: 64\n" + DISK);
        for (int id = 200; id < 320; id++) { // more than one note covers
            bench.save("firewall/%d.fw".formatted(id), RULES);
        }
        Map<String, String> after = bench.tree();
        String time =
                TimeText.local(bench.change(start).head().timeMillis(), ZoneId.systemDefault());

        restoreAll();

        List<String> words = bench.newestWords();
        assertEquals(121, words.size());
        assertContains("vm 100: restore to %s: memory 64 -> 512".formatted(time), words.toString());
        List<Change> changes = bench.changes();
        bench.undo(changes.getLast().head().number());
        assertEquals(after, bench.tree());
    }

    @Test
    void shouldBeSelectedAmongTheChangesOfItsUser() throws IOException {
        long edit = bench.save(WEB, "memory: 64\n" + DISK);
        restoreAll();

        bench.undoAll(
                new ChangeFilter(
                        Optional.of(Moment.after(edit)),
                        Optional.empty(),
                        Optional.of("root"),
                        _ -> true));

        assertContains("memory: 64", bench.text(WEB));
    }

    @Test
    void shouldRestoreAllFourPartsOfAGuestAndNothingOfAnother() throws IOException {
        String other = "acl:1:/vms/102:ben@pve:PVEVMAdmin:\n";
        bench.save(WEB, "memory: 64\n" + DISK);
        bench.save(NEW, "memory: 512\n");
        bench.save("firewall/100.fw", RULES);
        bench.save("ha/resources.cfg", "vm: 100\n\tstate started\n\nvm: 102\n\tstate started\n");
        bench.save("user.cfg", BEN + other);

        assertEquals(Map.of(), bench.carryOut(bench.restoration(bench.guest(100), start, false)));

        assertEquals(before.get(WEB), bench.text(WEB));
        assertEquals("(missing)", bench.text("firewall/100.fw"));
        assertEquals("vm: 102\n\tstate started", bench.text("ha/resources.cfg").strip());
        assertContains(GRANT, bench.text("user.cfg"));
        assertContains(other, bench.text("user.cfg"));
    }

    @Test
    void shouldGiveAGuestNoPermissionForAUserWhoIsGone() throws IOException {
        bench.save("user.cfg", "");

        RestorationPlan plan = bench.restoration(bench.guest(100), start, false).files();

        assertEquals(List.of(), plan.actions());
        assertContains("/vms/100 ben@pve is not restored", plan.notes().toString());
    }

    @ParameterizedTest
    @CsvSource({",undo 5-9@:at1800000000", "pve1,undo 5-9@pve1:at1800000000"})
    void shouldBeStoredInAFormThatEarlierReleasesTakeForAnUndo(String node, String request) {
        UndoRange range =
                UndoRange.ofRestore(5, 9, Instant.ofEpochMilli(1_800_000_000_250L))
                        .withNode(Optional.ofNullable(node));

        assertEquals(request, range.request());
        assertEquals(
                Optional.of(range), UndoRange.of(new Author(0, 0, 1, "jpmxcfs", "root", request)));
    }
}
