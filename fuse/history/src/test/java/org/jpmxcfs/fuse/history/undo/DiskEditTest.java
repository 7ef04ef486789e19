package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit by hand moves no data, so undo and restore take back a disk's line. */
@Tag("slow")
class DiskEditTest {
    private static final String VM = "nodes/a/qemu-server/103.conf";
    private static final String CT = "nodes/a/lxc/104.conf";
    private static final String STORAGES = "storage.cfg";
    private static final String FAST = "lvmthin: fast\n\tvgname ssd\n\tcontent images,rootdir\n";
    private static final String DISKS =
            """
            ide2: fast:vm-103-cloudinit,media=cdrom
            parent: s1
            scsi0: fast:vm-103-disk-0,size=8G
            unused0: fast:vm-103-disk-1

            [s1]
            scsi0: fast:vm-103-disk-0,size=8G
            snaptime: 1
            vmstate: fast:vm-103-state-s1
            """;

    private UndoBench bench;
    private long start;
    private Map<String, String> original;
    private int pid;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.files().makeDirectoriesAbove(CT);
        bench.save(STORAGES, FAST);
        bench.save(VM, DISKS);
        start = bench.save(CT, "mp0: /srv/a,mp=/a\nrootfs: fast:vm-104-disk-0\n");
        original = bench.tree();
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldTakeBackAStorageThatDoesNotExist() throws IOException {
        bench.undo(sed(VM, "fast:", "fsat:"));
        assertEquals(original, bench.tree());

        sed(VM, "fast:", "fsat:");
        assertEquals(List.of(), restore(VM));
        assertEquals(original, bench.tree());
    }

    @Test
    void shouldTakeBackAVolumeThatItsStorageLacks() throws IOException {
        bench.answerByApi("[{\"volid\":\"fast:vm-104-disk-0\"}]");

        bench.undo(sed(CT, "disk-0", "disk-9"));
        assertEquals(original, bench.tree());

        sed(CT, "disk-0", "disk-9");
        assertEquals(List.of(), restore(CT));
        assertEquals(original, bench.tree());
    }

    @ParameterizedTest
    @CsvSource({"disk-0, disk-9", "/srv/a, /srv/b"})
    void shouldNeedForceIfTheNewSourceMayHaveData(String old, String next) throws IOException {
        long edit = sed(CT, old, next);

        assertContains("lacks the data written since", bench.refusal(edit));
        assertContains("a disk or snapshot cannot be restored", restore(CT).toString());
        assertContains(next, bench.text(CT));
        bench.carryOut(bench.plan(true, undo -> undo.of(edit)));
        assertContains(original.get(CT), bench.text(CT));
    }

    @Test
    void shouldNeedNoForceOnlyIfTheGuestHasHadNoTaskSince() throws IOException {
        String script =
                """
                case "$*" in
                *status/current*) echo '{"status":"stopped"}';;
                *--since*) echo '%s';;
                *--until*) echo '[{}]';;
                *) exit 1;;
                esac\
                """;
        long edit = sed(CT, "disk-0", "disk-9");
        bench.answerByScript(script.formatted("[{\"type\":\"vzstart\"}]"));
        assertContains("--force", bench.refusal(edit));

        bench.answerByScript(script.formatted("[]"));
        bench.undo(edit);

        assertEquals(original, bench.tree());
    }

    @Test
    void shouldNotTakeARemovedStorageForATypo() throws IOException {
        bench.save(STORAGES, FAST + "\nlvmthin: big\n\tvgname hdd\n\tcontent rootdir\n");
        long edit = sed(CT, "fast:", "big:");
        bench.save(STORAGES, FAST);

        assertContains("--force", bench.refusal(edit));
        assertContains(
                "lacks the data written since",
                bench.plan(true, undo -> undo.of(edit)).findings().toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldUndoTheRenamingOfAStorageInAllFiles(boolean isStorageFirst) throws IOException {
        for (String path : isStorageFirst ? List.of(STORAGES, VM, CT) : List.of(VM, CT, STORAGES)) {
            sed(path, "fast", "quick");
        }

        bench.carryOut(
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(sinceStart()), SelectionPlan.Retry.NONE).plan()));

        assertEquals(original, bench.tree());
    }

    @Test
    void shouldRestoreARenamedStorageWithItsGuestsAndNoGuestAlone() throws IOException {
        rename();

        assertContains("storage fast is not defined", restore(VM).toString());
        assertEquals(DISKS.replace("fast", "quick"), bench.text(VM));
        assertEquals(List.of(), restore(""));
        assertEquals(original, bench.tree());
    }

    @Test
    void shouldKeepTheNewNameEverywhereIfOneGuestMust() throws IOException {
        rename();
        bench.save("ben@pve", CT, "lock: backup\n" + bench.text(CT));
        Map<String, String> renamed = bench.tree();

        assertContains("ct 104 still uses storage quick", restore("").toString());
        bench.carryOut(
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(sinceStart()), SelectionPlan.Retry.NONE).plan()));

        assertEquals(renamed, bench.tree());
    }

    @Test
    void shouldNotTakeAMoveToAnotherStorageForARenaming() throws IOException {
        bench.save(STORAGES, FAST.replace("fast", "big").replace("ssd", "hdd"));
        bench.save(CT, bench.text(CT).replace("fast", "big"));
        Map<String, String> moved = bench.tree();

        assertContains("ct 104 still uses storage big", restore("").toString());
        assertEquals(moved, bench.tree());
    }

    private void rename() throws IOException {
        for (String path : List.of(STORAGES, VM, CT)) {
            sed(path, "fast", "quick");
        }
    }

    private long sed(String path, String old, String next) throws IOException {
        return bench.save(
                new Author(0, 0, ++pid, "sed"), path, bench.text(path).replace(old, next));
    }

    private ChangeFilter sinceStart() {
        return new ChangeFilter(
                Optional.of(Moment.after(start)), Optional.empty(), Optional.empty(), _ -> true);
    }

    /** Restores the original version of a path, and returns the troubles. */
    private List<String> restore(String path) throws IOException {
        RestorationPlan plan = bench.restoration(path, start, false);
        return plan.actions().stream().flatMap(action -> plan.carryOut(action).stream()).toList();
    }
}
