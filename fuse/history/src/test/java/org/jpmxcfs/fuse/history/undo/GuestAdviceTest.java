package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of a refusal fit the present state, and act only on what the change made. */
@Tag("slow")
class GuestAdviceTest {
    private static final String VM = "nodes/a/qemu-server/103.conf";
    private static final String OTHER = "nodes/a/qemu-server/104.conf";
    private static final String BARE = "cores: 1\n";
    private static final String SNAPSHOT = BARE + "parent: s1\n\n[s1]\ncores: 1\nsnaptime: 1\n";
    private static final String ON_NAS = "scsi0: nas:103/vm-103-disk-0.raw\n";
    private static final String ON_THIN = "scsi0: thin:vm-103-disk-0\n";

    private UndoBench bench;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        for (String path : List.of("c/qemu-server", "a/lxc", "b/lxc")) {
            bench.files().makeDirectoriesAbove("nodes/" + path + "/x");
        }
        bench.save(
                "storage.cfg",
                """
                nfs: nas
                \tcontent images

                lvmthin: thin
                \tcontent images,rootdir

                lvmthin: ofb
                \tcontent images,rootdir
                \tnodes b
                """);
        bench.save(OTHER, BARE);
        start = bench.save(VM, BARE);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldNotDeleteALaterSnapshotOfThatName() throws IOException {
        long first = task("qmsnapshot", SNAPSHOT);
        task("qmdelsnapshot", BARE);
        assertTrue(bench.plan(undo -> undo.of(first)).isEmpty());
        long second = task("qmsnapshot", SNAPSHOT);

        assertNoCommand("a later snapshot has the same name", first);
        assertEquals(List.of("a: qm delsnapshot 103 s1"), commands(second));
    }

    @Test
    void shouldNotActOnALaterGuestWithThatId() throws IOException {
        task("qmconfig", ON_NAS);
        long moved = task("qmmove", ON_THIN);
        task("qmconfig", BARE);
        long taken = task("qmsnapshot", SNAPSHOT);
        long locked = task("vzdump", "lock: backup\n" + SNAPSHOT);
        long migrated = migrate(103, "a", "b");
        String onB = VM.replace("/a/", "/b/");
        bench.task("anna@pve", "qmdestroy 103", files -> files.delete(onB));
        bench.save(onB, ON_THIN + SNAPSHOT);

        for (long change : List.of(moved, taken, migrated)) {
            assertNoCommand("that guest no longer exists", change);
        }
        assertNoCommand("is now a different guest", locked);
    }

    @ParameterizedTest
    @CsvSource({
        "vzdump, lock: backup, its internal metadata of vm 103",
        "qmtemplate, template: 1, and its disks to base images",
        "qm, unused0: nas:103/vm-103-disk-7.raw, would destroy its data if that entry were removed"
    })
    void shouldGiveTheReasonAloneIfNoCommandLeadsBack(String task, String line, String reason)
            throws IOException {
        String refusal = bench.refusal(task(task, BARE + line + "\n"));

        assertTrue(refusal.endsWith(reason), refusal);
    }

    @Test
    void shouldGiveNoCommandThatALockWouldFail() throws IOException {
        long taken = task("qmsnapshot", SNAPSHOT);
        task("vzdump", "lock: backup\n" + SNAPSHOT);

        assertNoCommand("vm 103 is locked (backup)", taken);
    }

    @Test
    void shouldMoveADiskBackFromItsPresentSlotInItsFormerFormat() throws IOException {
        task("qmconfig", ON_NAS);
        String converted = ON_NAS.replace("0.raw", "1.qcow2");
        long moved = task("qmmove", converted);
        task("qmconfig", converted.replace("scsi0", "sata2"));

        assertEquals(List.of("a: qm disk move 103 sata2 nas --format raw"), commands(moved));
    }

    @Test
    void shouldStopAGuestToMoveItsTpmState() throws IOException {
        task("qmconfig", ON_NAS.replace("scsi0", "tpmstate0"));
        long moved = task("qmmove", ON_THIN.replace("scsi0", "tpmstate0"));

        assertContains(
                "tpmstate0 nas' on a moves the disk back while the guest is stopped",
                bench.refusal(moved));
    }

    @Test
    void shouldNotMoveALaterVolumeOfThatName() throws IOException {
        task("qmconfig", ON_NAS);
        long moved = task("qmmove", ON_THIN);
        task("qmconfig", BARE);
        task("qmconfig", ON_THIN);

        assertNoCommand("no longer has that volume", moved);
    }

    @Test
    void shouldStopAGuestToGiveADiskBackAndNotGiveALaterOne() throws IOException {
        task("qmconfig", BARE + ON_THIN + "boot: order=scsi0;net0\n");
        String given = BARE + "scsi2: thin:vm-104-disk-0\n";
        long change =
                bench.task(
                        "anna@pve",
                        "qmmove 103-scsi0>104-scsi2",
                        files -> {
                            files.replace(VM, Names.toBytes(BARE + "boot: order=net0\n"));
                            files.replace(OTHER, Names.toBytes(given));
                        });
        bench.answerByApi("{\"status\":\"running\"}");

        assertEquals(
                List.of(
                        "a: qm shutdown 104",
                        "a: qm disk move 104 scsi2 --target-vmid 103 --target-disk scsi0",
                        "a: qm set 103 --boot order=scsi0\\;net0",
                        "a: qm start 104"),
                commands(change));
        bench.save(OTHER, BARE);
        bench.save(OTHER, given);
        assertNoCommand("no longer has that volume", change);
    }

    @Test
    void shouldAttachAReplacedVolumeAgainWhileTheGuestHasBoth() throws IOException {
        task("qmconfig", ON_NAS);
        long replaced = task("qmconfig", ON_THIN + ON_NAS.replace("scsi0", "unused0"));

        assertEquals(
                List.of("a: qm set 103 --scsi0 nas:103/vm-103-disk-0.raw"), commands(replaced));
        task("qmconfig", ON_NAS + ON_THIN.replace("scsi0", "unused0"));
        assertTrue(bench.plan(undo -> undo.of(replaced)).isEmpty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "qemu-server; scsi0: nas:x; scsi0: nas:x; qm migrate 200 a --online",
                "qemu-server; scsi0: thin:x; scsi0: thin:x; qm migrate 200 a --online --with-local-disks",
                "lxc; rootfs: thin:x; rootfs: thin:x; pct migrate 200 a --restart",
                "lxc; rootfs: thin:x; rootfs: ofb:x; pct migrate 200 a --restart --target-storage ofb:thin"
            })
    void shouldMigrateWithTheOptionsThatTheDisksNeed(
            String type, String before, String after, String command) throws IOException {
        String source = "nodes/a/" + type + "/200.conf";
        bench.save(source, before + "\n");
        long migrated =
                bench.task(
                        "anna@pve",
                        "qmigrate 200",
                        files -> {
                            files.replace(source, Names.toBytes(after + "\n"));
                            files.move(source, source.replace("/a/", "/b/"));
                        });

        assertEquals(List.of("b: " + command), commands(migrated));
    }

    @Test
    void shouldNotMigrateAGuestThatHasMovedOnOrIsBack() throws IOException {
        long first = migrate(103, "a", "b");
        migrate(103, "b", "c");
        assertNoCommand("the guest has since moved to c", first);

        migrate(103, "c", "a");

        assertTrue(bench.plan(undo -> undo.of(first)).isEmpty());
    }

    @Test
    void shouldListOneMigrationForEachGuestAfterItsOtherCommands() throws IOException {
        task("qmsnapshot", SNAPSHOT);
        migrate(103, "a", "b");
        migrate(104, "a", "b");
        migrate(103, "b", "c");
        migrate(104, "b", "a");
        ChangeFilter since = ChangeFilter.after(start, _ -> true);

        UndoReport report =
                UndoReport.of(
                        bench.plan(undo ->
                                undo.ofAll(wholeChanges(since), SelectionPlan.Retry.NONE).plan()));

        assertEquals(
                List.of("c: qm delsnapshot 103 s1", "c: qm migrate 103 a --online"), lines(report));
        assertEquals(3, report.skipped().size());
    }

    private long task(String task, String text) throws IOException {
        return bench.task(
                "anna@pve", task + " 103", files -> files.replace(VM, Names.toBytes(text)));
    }

    private long migrate(int id, String from, String to) throws IOException {
        String path = "nodes/%s/qemu-server/" + id + ".conf";
        return bench.task(
                "anna@pve",
                "qmigrate " + id,
                files -> files.move(path.formatted(from), path.formatted(to)));
    }

    private void assertNoCommand(String reason, long change) throws IOException {
        assertContains(reason, bench.refusal(change));
        assertEquals(List.of(), commands(change));
    }

    private List<String> commands(long change) {
        return lines(
                UndoReport.of(
                        assertThrows(
                                RefusedException.class,
                                () -> bench.plan(undo -> undo.of(change)))));
    }

    private static List<String> lines(UndoReport report) {
        return report.commands().stream().map(it -> it.node() + ": " + it.command()).toList();
    }
}
