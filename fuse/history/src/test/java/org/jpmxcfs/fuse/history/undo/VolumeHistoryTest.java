package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An undo follows a volume through later changes and into other guests. */
@Tag("slow")
class VolumeHistoryTest {
    private static final String DB = "nodes/a/qemu-server/103.conf";
    private static final String WEB = "nodes/a/qemu-server/104.conf";
    private static final String DISK = "drbd:pm-0a1b_103";
    private static final String BARE = "cores: 1\n";
    private static final String ATTACHED = BARE + "scsi1: " + DISK + ",size=1G\n";
    private static final String UNUSED = BARE + "unused0: " + DISK + "\n";
    private static final Author EDITOR = new Author(0, 0, 7, "vim");

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save(
                "storage.cfg",
                "drbd: drbd\n\tcontent images\n\ndir: fast\n\tpath /fast\n\tcontent images\n");
        bench.save(WEB, BARE);
        bench.save(DB, ATTACHED);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldNotTakeANewVolumeForTheFreedOneOfThatName() throws IOException {
        long detached = bench.save(DB, UNUSED);
        long freed = bench.save(DB, BARE);
        bench.save(DB, BARE + "scsi5: " + DISK + ",size=2G\n");
        bench.save(DB, BARE + "unused1: " + DISK + "\n");

        assertContains("may now be a different volume with the same name", bench.refusal(detached));
        assertContains("may now be a different volume with the same name", bench.refusal(freed));
    }

    @Test
    void shouldNotDetachANewVolumeForTheFreedOneOfThatName() throws IOException {
        bench.save(DB, BARE);
        long added = bench.save(DB, ATTACHED);
        bench.save(DB, BARE);
        bench.save(DB, ATTACHED);

        assertContains("now uses a different volume with the same name", bench.refusal(added));
    }

    @Test
    void shouldNotDetachTheStaleCopyOfADiskThatHasMoved() throws IOException {
        bench.save(DB, BARE);
        long added = bench.save(DB, ATTACHED);
        bench.save(DB, ATTACHED.replace("scsi1", "scsi2"));
        String moved = "scsi2: fast:103/vm-103-disk-0.raw,size=1G\n";
        bench.task(
                "anna@pve",
                "qmmove 103",
                files -> files.replace(DB, Names.toBytes(UNUSED + moved)));
        bench.save(DB, ATTACHED + moved);

        assertContains("now uses a different volume with the same name", bench.refusal(added));
    }

    @Test
    void shouldRefuseBothHalvesOfAReassignmentWithoutAnAuthor() throws IOException {
        long lost = bench.saveOfUnknownOrigin(DB, BARE);
        long gained = bench.saveOfUnknownOrigin(WEB, BARE + "scsi0: drbd:pm-0a1b_104,size=1G\n");

        assertContains("destroyed or given to another guest", bench.refusal(lost));
        assertContains("appears to have been reassigned from guest 103", bench.refusal(gained));
        bench.answerByApi("[]");
        assertContains("reassign the disk from the guest that has its data", bench.refusal(lost));
    }

    @Test
    void shouldDetachANewDiskWithoutAnAuthorIfNoGuestLostOneLikeIt() throws IOException {
        bench.saveOfUnknownOrigin(DB, BARE);

        bench.undo(bench.saveOfUnknownOrigin(WEB, BARE + "scsi0: drbd:pm-2_104,size=8G\n"));

        assertEquals(BARE + "unused0: drbd:pm-2_104\n", bench.text(WEB));
    }

    @Test
    void shouldMoveAVolumeBackByHandOnlyAfterTheOtherGuestHasLostIt() throws IOException {
        bench.save("storage.cfg", "drbd: drbd\n\tcontent images\n");
        long lost = bench.save(EDITOR, DB, BARE);
        bench.save(WEB, ATTACHED);
        assertContains("belongs to guest 104 now", bench.refusal(lost));

        bench.save(WEB, BARE);
        bench.undo(lost);

        assertEquals(ATTACHED, bench.text(DB));
    }

    @Test
    void shouldNotListTheVolumeOfAnotherGuestAsUnused() throws IOException {
        bench.undo(bench.save(WEB, ATTACHED));

        assertEquals(BARE, bench.text(WEB));
    }

    @Test
    void shouldNotBringAGuestBackOntoAVolumeThatAnotherOneHas() throws IOException {
        long removal = bench.task("anna@pve", "rm", files -> files.delete(DB));
        bench.save(WEB, ATTACHED);

        assertContains("belongs to guest 104 now", bench.refusal(removal));
    }

    @Test
    void shouldNotBringAGuestBackOntoTheDiskOfALaterOneWithItsId() throws IOException {
        long destruction = bench.task("anna@pve", "qmdestroy 103", files -> files.delete(DB));
        bench.undo(bench.save(DB, ATTACHED + "name: other\n"));

        assertContains("holds the data of a later guest", bench.refusal(destruction));
    }

    @Test
    void shouldNotBringAGuestBackOntoADiskThatALaterDestructionHasLeft() throws IOException {
        long first = bench.task("anna@pve", "qmdestroy 103", files -> files.delete(DB));
        bench.save(DB, ATTACHED + "name: other\n");
        bench.task("anna@pve", "qmdestroy 103", files -> files.delete(DB));

        bench.answerByApi("[{\"volid\":\"" + DISK + "\"}]");
        assertContains("holds the data of a later guest", bench.refusal(first));

        bench.answerByApi("[]");
        bench.undo(first);
        assertEquals(ATTACHED, bench.text(DB));
    }

    @Test
    void shouldRefuseAReassignmentThatIsPendingInItsTarget() throws IOException {
        String pending = BARE + "\n[PENDING]\nide0: drbd:pm-0a1b_104,size=1G\n";
        long move =
                bench.task(
                        "anna@pve",
                        "qmmove 103-scsi1>104-ide0",
                        files -> {
                            files.replace(DB, Names.toBytes(BARE));
                            files.replace(WEB, Names.toBytes(pending));
                        });

        assertContains("scsi1 reassigned to vm 104", bench.newestWords().toString());
        assertContains("'qm disk move 104 ide0 --target-vmid 103", bench.refusal(move));
    }

    @Test
    void shouldPutADiskOnItsOldBusOnlyWhileTheGuestIsStopped() throws IOException {
        long edit = bench.save(DB, ATTACHED.replace("scsi1", "ide0"));
        bench.answerByApi("{\"status\":\"running\"}");

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(edit)));

        assertContains("vm 103 is running", report.toString());
        assertContains("ide0", bench.text(DB));
    }

    @ParameterizedTest
    @ValueSource(strings = {"102", "105"})
    void shouldNotAdviseToFreeTheDisksOfAGuestThatGetsItsOldIdBack(String id) throws IOException {
        long renamed = bench.task("anna@pve", "mv", files -> files.move(DB, DB.replace("103", id)));

        UndoPlan plan = bench.plan(undo -> undo.of(renamed));

        assertFalse(plan.isEmpty());
        assertFalse(plan.notes().toString().contains("pvesm free"), plan.notes()::toString);
    }

    @Test
    void shouldSetAnOptionBackOnTheVolumeThatTheDiskWasMovedTo() throws IOException {
        long edit = bench.save(DB, BARE + "scsi1: " + DISK + ",size=1G,ssd=1\n");
        String moved = BARE + "scsi1: fast:b,size=1G%s\nunused0: " + DISK + "\n";
        move(moved.formatted(",ssd=1"));

        bench.undo(edit);

        assertEquals(moved.formatted(""), bench.text(DB));
    }

    @Test
    void shouldNotAttachTheSourceOfALaterMove() throws IOException {
        long detached = bench.save(DB, UNUSED);
        bench.save(DB, BARE + "sata0: " + DISK + ",size=1G\n");
        move(BARE + "sata0: fast:b,size=1G\nunused0: " + DISK + "\n");

        assertContains("was moved to fast:b later", bench.refusal(detached));
    }

    private void move(String result) throws IOException {
        bench.task("anna@pve", "qmmove 103", files -> files.replace(DB, Names.toBytes(result)));
    }
}
