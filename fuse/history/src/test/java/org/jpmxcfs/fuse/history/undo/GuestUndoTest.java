package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an undo and a restoration know about guests. */
@Tag("slow")
class GuestUndoTest {
    private static final String ON_A = "nodes/a/qemu-server/103.conf";
    private static final String ON_B = "nodes/b/qemu-server/103.conf";
    private static final String DISK = "nas:103/vm-103-disk-1.raw";
    private static final String STORAGE = "nfs: nas\n\tcontent images\n";
    private static final String IDENTITY = "rtime=1,uid=aaaaabbbbbcccccddddd";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldChangeTheGuestAndNotItsSnapshot() throws IOException {
        String snapshot = "parent: s1\n\n[s1]\ncores: 2\nmemory: 512\nsnaptime: 1\n";
        bench.save(ON_A, "cores: 2\nmemory: 4096\n");
        long bad = bench.save(ON_A, "cores: 2\nmemory: 512\n");
        long taken = bench.save(ON_A, "cores: 2\nmemory: 512\n" + snapshot);
        bench.save(ON_A, "cores: 4\nmemory: 512\n" + snapshot);

        bench.undo(bad);

        assertEquals("cores: 4\nmemory: 4096\n" + snapshot, bench.text(ON_A));
        assertContains("'qm delsnapshot 103 s1' on a removes it", bench.refusal(taken));
    }

    @Test
    void shouldLeaveAGuestOnItsPresentNode() throws IOException {
        long first = bench.save(ON_A, "cores: 2\n");
        long bad = bench.save(ON_A, "cores: 9\n");
        long migration = migrate();

        assertContains(
                "'qm migrate 103 a --online' on b moves the guest back", bench.refusal(migration));
        bench.undo(bad);
        assertEquals(Map.of(ON_B, "cores: 2\n"), bench.tree());
        for (String path : List.of("", ON_A, ON_B, "nodes/a", "nodes/b")) {
            bench.save(ON_B, "cores: 9\n");
            restore(bench.restoration(path, first, true));
            assertEquals(Map.of(ON_B, "cores: 2\n"), bench.tree(), path);
        }
    }

    @Test
    void shouldNeitherRemoveALockNorBringOneBack() throws IOException {
        long locked = bench.save(ON_A, "cores: 2\nlock: backup\n");
        bench.save(ON_A, "cores: 2\n");
        long bad = bench.save(ON_A, "cores: 4\n");
        bench.save(ON_A, "cores: 4\nlock: backup\n");

        assertContains("vm 103 is locked (backup)", bench.refusal(bad));
        RestorationPlan refused = bench.restoration(ON_A, locked, false);
        assertContains(
                "vm 103 is locked", refused.carryOut(refused.actions().getFirst()).orElse(""));
        bench.save(ON_A, "cores: 4\n");
        restore(bench.restoration(ON_A, locked, false));
        assertEquals("cores: 2\n", bench.text(ON_A));
    }

    @Test
    void shouldNotGiveANewGuestTheSettingsOfADestroyedOne() throws IOException {
        long first = bench.save(ON_A, "cores: 2\nname: old\n");
        long edit = bench.save(ON_A, "cores: 4\nname: old\n");
        long destruction = bench.task("anna@pve", "qmdestroy 103", files -> files.delete(ON_A));
        bench.save(ON_B, "cores: 4\nname: new\n");

        assertContains("vm 103 is now a different guest", bench.refusal(edit));
        assertContains("vm 103 is now a different guest", bench.refusal(destruction));
        RestorationPlan plan = bench.restoration("", first, false);
        assertContains(
                "is now a different guest", plan.carryOut(plan.actions().getFirst()).orElse(""));
        assertEquals(Map.of(ON_B, "cores: 4\nname: new\n"), bench.tree());
    }

    @Test
    void shouldLeaveTheEmptyFilesThatADestructionHasCreated() throws IOException {
        bench.save(ON_A, "cores: 2\n");
        long destruction =
                bench.task(
                        "anna@pve",
                        "qmdestroy 103",
                        files -> {
                            files.replace("vzdump.cron", new byte[] {'\n'});
                            files.delete(ON_A);
                        });
        bench.save("vzdump.cron", "0 2 * * * root vzdump --all 1\n");

        bench.undo(destruction);

        assertEquals("cores: 2\n", bench.text(ON_A));
        assertContains("--all", bench.text("vzdump.cron"));
    }

    @Test
    void shouldBringADestroyedGuestBackWithAllThatBelongedToIt() throws IOException {
        long edit = prepareGuestWithDependents();
        long destruction = destroyGuestWithDependents();
        bench.save("user.cfg", bench.text("user.cfg") + "group:ops:::\n");

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(destruction)));

        assertEquals(5, report.written().size(), report.toString());
        assertContains("check that its disks exist", report.preview().notes().toString());
        assertEquals("cores: 4\nscsi1: " + DISK + "\n", bench.text(ON_A));
        assertEquals("[OPTIONS]\nenable: 1\n", bench.text("firewall/103.fw"));
        assertContains("vm: 103", bench.text("ha/resources.cfg"));
        assertContains("vmid 100,103", bench.text("jobs.cfg"));
        for (String line :
                List.of("pool:web::103::", "acl:1:/vms/103:anna@pve:PVEVMUser:", "group:ops")) {
            assertContains(line, bench.text("user.cfg"));
        }
        assertEquals(1, bench.newestWords().size(), bench.newestWords().toString());
        bench.undo(edit);
        assertContains("cores: 2", bench.text(ON_A));
    }

    @Test
    void shouldWriteNoPartOfATaskIfOneIsRefused() throws IOException {
        prepareGuestWithDependents();
        long destruction = destroyGuestWithDependents();
        bench.save("ha/resources.cfg", "vm: 103\n\tstate stopped\n");

        assertContains("was created again", bench.refusal(destruction));
    }

    @Test
    void shouldFinishAnUndoThatWasInterrupted() throws IOException {
        prepareGuestWithDependents();
        Map<String, String> whole = bench.tree();
        long destruction = destroyGuestWithDependents();
        RestorationPlan killed = bench.plan(undo -> undo.of(destruction)).files();
        killed.actions().stream().skip(2).forEach(killed::carryOut);

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(destruction)));

        assertEquals(2, report.written().size(), report.toString());
        assertEquals(whole, bench.tree());
    }

    @Test
    void shouldAttachADetachedDiskAndDetachANewOne() throws IOException {
        bench.save("storage.cfg", STORAGE);
        bench.save(ON_A, "cores: 2\n");
        long added = bench.save(ON_A, "cores: 2\nscsi1: " + DISK + ",size=1G\n");
        long detached = bench.save(ON_A, "cores: 2\nunused0: " + DISK + "\n");

        bench.undo(detached);
        assertEquals("cores: 2\nscsi1: " + DISK + ",size=1G\n", bench.text(ON_A));
        bench.undo(added);
        assertEquals("cores: 2\nunused0: " + DISK + "\n", bench.text(ON_A));
    }

    @Test
    void shouldNeitherShrinkADiskNorAttachItTwice() throws IOException {
        bench.save(ON_A, "scsi1: " + DISK + ",size=1G\n");
        long resized = bench.save(ON_A, "scsi1: " + DISK + ",size=2G\n");
        assertContains("a disk cannot shrink", bench.refusal(resized));

        long detached = bench.save(ON_A, "unused0: " + DISK + "\n");
        bench.save(ON_A, "virtio0: " + DISK + ",size=2G\n");
        assertContains("has attached " + DISK + " in another slot", bench.refusal(detached));
    }

    @Test
    void shouldMarkAPendingValueInThePreview() throws IOException {
        bench.save(ON_A, "cores: 1\nmemory: 4096\n");

        long edit = bench.save(ON_A, "cores: 2\nmemory: 4096\n\n[PENDING]\nmemory: 512\n");

        assertEquals(
                List.of(
                        "vm 103 (on a): cores 2 -> 1",
                        "vm 103 (on a): memory 512 -> 4096 (pending)"),
                bench.preview(edit));
    }

    @Test
    void shouldTakeBackAPendingChangeBeforeAndAfterARestart() throws IOException {
        String pending = "memory: 4096\n\n[PENDING]\nmemory: 512\n";
        bench.save(ON_A, "memory: 4096\n");
        bench.undo(bench.save(ON_A, pending));
        assertEquals("memory: 4096\n", bench.text(ON_A));

        long bad = bench.save(ON_A, pending);
        bench.task(
                "anna@pve",
                "qmstart 103",
                files -> files.replace(ON_A, Names.toBytes("memory: 512\n")));
        bench.undo(bad);
        assertEquals("memory: 4096\n", bench.text(ON_A));
    }

    @ParameterizedTest
    @CsvSource({"512, true", "1024, false"})
    void shouldCallAPendingValueAppliedOnlyIfItBecameTheActiveOne(int memory, boolean isApplied)
            throws IOException {
        bench.save(ON_A, "memory: 4096\n\n[PENDING]\nmemory: 512\n");

        bench.save(ON_A, "memory: " + memory + "\n");

        String words = bench.newestWords().toString();
        assertContains("memory 4096 -> " + memory, words);
        assertEquals(isApplied, words.contains("pending change applied"), words);
    }

    @Test
    void shouldUndoAnEditOfSedWithABackupAndNotBringBackItsTemporaryFile() throws IOException {
        String temporary = "nodes/a/qemu-server/sedAb12Cd";
        bench.save(ON_A, "cores: 2\n");
        long edit =
                bench.task(
                        "anna@pve",
                        "sed",
                        files -> {
                            files.replace(temporary, Names.toBytes("cores: 4\n"));
                            files.move(ON_A, ON_A + ".bak");
                            files.move(temporary, ON_A);
                        });

        bench.undo(edit);

        assertEquals("cores: 2\n", bench.text(ON_A));
        assertFalse(bench.tree().containsKey(temporary));
    }

    @Test
    void shouldRepairAFileThatSomebodyHasBroken() throws IOException {
        bench.save(ON_A, "cores: 2\nmemory: 512\n");

        bench.undo(bench.save(ON_A, "cores: 2\nmemory 512\n"));
        assertEquals("cores: 2\nmemory: 512\n", bench.text(ON_A));
        bench.undo(bench.save(ON_A, "\0\0\0"));
        assertEquals("cores: 2\nmemory: 512\n", bench.text(ON_A));
    }

    @Test
    void shouldRemoveANewGuestOnlyWhileItIsUnchanged() throws IOException {
        long creation = bench.save(ON_A, "cores: 2\n");
        long edit = bench.save(ON_A, "cores: 4\n");
        assertContains("was changed since it was created", bench.refusal(creation));

        bench.undo(edit);
        bench.undo(creation);

        assertFalse(bench.tree().containsKey(ON_A));
    }

    @Test
    void shouldRemoveANewGuestOnlyWhileItIsKnownToBeStopped() throws IOException {
        long creation = bench.save(ON_A, "cores: 2\n");

        bench.answerByApi("{\"status\":\"running\"}");
        assertContains("vm 103 is running", bench.refusal(creation));
        bench.answerByApi("no answer");
        assertContains("vm 103 may be running: a does not answer", bench.refusal(creation));
        bench.answerByApi("{\"status\":\"stopped\"}");
        assertEquals(List.of("vm 103 (stopped on a): is removed"), bench.preview(creation));
    }

    @Test
    void shouldChangeASettingOfARunningGuestAndSayThatItRuns() throws IOException {
        bench.save(ON_A, "cores: 2\n");
        long edit = bench.save(ON_A, "cores: 4\n");

        bench.answerByApi("{\"status\":\"running\"}");

        assertEquals(List.of("vm 103 (running on a): cores 4 -> 2"), bench.preview(edit));
    }

    @Test
    void shouldTakeBackAFileThatBecameAGuestAndAGuestWithAnotherId() throws IOException {
        String other = ON_A.replace("103", "104");
        bench.save("saved", "cores: 2\n");

        long became = bench.task("anna@pve", "mv", files -> files.move("saved", ON_A));
        bench.undo(bench.task("anna@pve", "mv", files -> files.move(ON_A, other)));
        assertEquals(Map.of(ON_A, "cores: 2\n"), bench.tree());

        bench.undo(became);
        assertEquals(Map.of("saved", "cores: 2\n"), bench.tree());
    }

    @ParameterizedTest
    @CsvSource({"qmrollback 103, s1", "edit, s0"})
    void shouldKeepASettingThatARollbackHasChosen(String task, String parent) throws IOException {
        String form =
                "cores: %d\nmemory: %d\nparent: %s\n\n[s0]\nsnaptime: 1\n\n[s1]\nsnaptime: 2\n";
        bench.save(ON_A, form.formatted(2, 512, "s1"));
        long edit = bench.save(ON_A, form.formatted(4, 512, "s1"));
        bench.task(
                "ben@pve",
                task,
                files -> files.replace(ON_A, Names.toBytes(form.formatted(4, 64, parent))));

        assertContains("cores of vm 103 was set again, by ben@pve", bench.refusal(edit));
    }

    @Test
    void shouldKeepAValueThatWasChosenAgainOnAnotherNodeAndIsPending() throws IOException {
        bench.save(ON_A, "cores: 2\n");
        long edit = bench.save(ON_A, "cores: 4\n");
        bench.save(ON_A, "cores: 6\n");
        bench.save(ON_A, "cores: 8\n");
        migrate();
        long again = bench.save(ON_B, "cores: 8\n\n[PENDING]\ncores: 4\n");

        assertContains(
                "was set again, by anna@pve in change " + bench.label(again), bench.refusal(edit));
    }

    @Test
    void shouldUndoTheWholeLifeOfAGuestAtOnce() throws IOException {
        bench.save(ON_A, "cores: 2\n");
        bench.save(ON_A, "cores: 4\n");
        bench.task("anna@pve", "qmdestroy 103", files -> files.delete(ON_A));
        ChangeFilter ofAnna =
                new ChangeFilter(
                        Optional.empty(), Optional.empty(), Optional.of("anna@pve"), _ -> true);

        UndoPlan plan =
                bench.plan(
                        undo -> undo.ofAll(wholeChanges(ofAnna), SelectionPlan.Retry.NONE).plan());

        assertEquals(List.of(), plan.skipped());
        assertTrue(plan.isEmpty());
    }

    @Test
    void shouldShowAGuestByItsNameAndNotAlarmByAnUnusedDisk() throws IOException {
        bench.save("storage.cfg", STORAGE);
        long creation = bench.save(ON_A, "name: db\nscsi1: " + DISK + "\n");
        assertEquals(List.of("vm 103 db (on a): is removed"), bench.preview(creation));

        long detached = bench.save(ON_A, "name: db\nunused0: " + DISK + "\n");
        List<String> shown = bench.preview(detached);
        assertEquals(1, shown.size(), shown::toString);
        assertContains("scsi1", shown.getFirst());

        long destruction = bench.task("anna@pve", "qmdestroy 103", files -> files.delete(ON_A));
        assertEquals(List.of("vm 103 db (on a): comes back"), bench.preview(destruction));
    }

    @Test
    void shouldKeepAnIdentityThatCameWithTheChange() throws IOException {
        long before = bench.save(ON_A, "cores: 2\nmeta: ctime=5\n");
        String parked = "\n[PENDING]\nmeta: uid=eeeeefffffggggghhhhh\n";
        long bad = bench.save(ON_A, "cores: 9\nmeta: ctime=6," + IDENTITY + "\n" + parked);
        String expected = "cores: 2\nmeta: ctime=5," + IDENTITY + "\n" + parked;

        assertEquals(expected, contentOf(bench.restoration(ON_A, before, false)));
        bench.undo(bad);

        assertEquals(expected, bench.text(ON_A));
        assertEquals(List.of(), bench.restoration("", before, true).actions());
    }

    @Test
    void shouldGiveAGuestItsOwnUidBack() throws IOException {
        String config = "cores: 2\nmeta: " + IDENTITY + "\n";
        bench.save(ON_A, config);

        for (String mistake : List.of("cores: 2\n", "", config.replace("aaaaa", "zzzzz"))) {
            bench.undo(bench.save(ON_A, mistake));
            assertEquals(config, bench.text(ON_A));
        }
        bench.undo(bench.task("anna@pve", "qmdestroy 103", files -> files.delete(ON_A)));
        assertEquals(config, bench.text(ON_A));
    }

    @Test
    void shouldGiveALostUidBackAfterProxmoxHasMadeAnother() throws IOException {
        String config = "cores: 2\nmeta: " + IDENTITY + "\n";
        bench.save(ON_A, config);
        long overwritten = bench.save(ON_A, "cores: 4\n");
        bench.save(ON_A, "cores: 4\nmeta: rtime=2,uid=eeeeefffffggggghhhhh\n");

        UndoPlan plan = bench.plan(undo -> undo.of(overwritten));

        assertEquals(config, contentOf(plan.files()));
        assertEquals(
                List.of(
                        "the unique id (uid) of vm 103 will be reset to aaaaabbbbbcccccddddd; backups made since the change keep the uid eeeeefffffggggghhhhh"),
                plan.notes());
    }

    @Test
    void shouldNotBringBackAUidThatAnotherGuestHasAdopted() throws IOException {
        String config = "cores: 2\nmeta: " + IDENTITY + "\n";
        long before = bench.save(ON_A, config);
        long destroyed = bench.task("anna@pve", "qmdestroy 103", files -> files.delete(ON_A));
        bench.save("nodes/b/qemu-server/104.conf", config);

        UndoPlan plan = bench.plan(undo -> undo.of(destroyed));

        assertEquals("cores: 2\n", contentOf(plan.files()));
        assertEquals(
                List.of("the earlier uid of vm 103 is not restored, because vm 104 has that uid"),
                plan.notes());
        assertEquals("cores: 2\n", contentOf(bench.restoration(ON_A, before, false)));
        assertEquals(config, contentOf(bench.restoration("", before, false)));
    }

    private static String contentOf(RestorationPlan plan) {
        return Names.ofBytes(plan.actions().getLast().content());
    }

    private long migrate() throws IOException {
        return bench.task("anna@pve", "qmigrate 103", files -> files.move(ON_A, ON_B));
    }

    private long prepareGuestWithDependents() throws IOException {
        bench.save("storage.cfg", STORAGE);
        bench.save("firewall/103.fw", "[OPTIONS]\nenable: 1\n");
        bench.save("ha/resources.cfg", "vm: 103\n\tstate started\n");
        bench.save("jobs.cfg", "vzdump: night\n\tschedule 21:00\n\tvmid 100,103\n");
        bench.save(
                "user.cfg",
                "user:anna@pve:1:0::::::\npool:web::103::\nacl:1:/vms/103:anna@pve:PVEVMUser:\n");
        bench.save(ON_A, "cores: 2\nscsi1: " + DISK + "\n");
        return bench.save(ON_A, "cores: 4\nscsi1: " + DISK + "\n");
    }

    private long destroyGuestWithDependents() throws IOException {
        return bench.task(
                "anna@pve",
                "qmdestroy 103",
                files -> {
                    files.replace(ON_A, Names.toBytes("lock: destroyed\n"));
                    files.replace(
                            "user.cfg", Names.toBytes("user:anna@pve:1:0::::::\npool:web::::\n"));
                    files.delete("firewall/103.fw");
                    files.replace(
                            "jobs.cfg",
                            Names.toBytes("vzdump: night\n\tschedule 21:00\n\tvmid 100\n"));
                    files.replace("ha/resources.cfg", new byte[0]);
                    files.delete(ON_A);
                });
    }

    private static void restore(RestorationPlan plan) {
        assertFalse(plan.actions().isEmpty());
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));
    }
}
