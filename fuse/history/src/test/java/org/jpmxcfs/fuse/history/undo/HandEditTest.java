package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reverse of an edit by hand is an edit of the file, unless the edit has had effects. */
@Tag("slow")
class HandEditTest {

    private static final String VM = "nodes/a/qemu-server/103.conf";
    private static final String MISSPELT = "nodes/aa/qemu-server/103.conf";
    private static final String ON_B = "nodes/b/qemu-server/103.conf";
    private static final String SETTINGS =
            """
            memory: 1024
            parent: weekly
            scsi0: fast:vm-103-disk-0,size=8G
            unused0: fast:vm-103-disk-1
            vmgenid: 11111111-2222-3333-4444-555555555555
            """;
    private static final String SECTIONS =
            """

            [PENDING]
            memory: 2048

            [special:cloudinit]
            name: old

            [weekly]
            memory: 1024
            scsi0: fast:vm-103-disk-0,size=8G
            snaptime: 1
            """;
    private static final String ORIGINAL = SETTINGS + SECTIONS;
    private static final String STOPPED = "{\"status\":\"stopped\"}";
    private static final String RUNS_SINCE_BEFORE = "{\"status\":\"running\",\"uptime\":86400}";
    private static final String JUST_STARTED = "{\"status\":\"running\",\"uptime\":0}";

    private UndoBench bench;
    private Path requests;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        requests = directory.resolve("requests");
        bench.save("storage.cfg", "zfspool: fast\n\tpool tank\n\tcontent images,rootdir\n");
        start = bench.save(VM, ORIGINAL);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @ParameterizedTest(name = "{0} -> {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    (?s).*                 | ''
                    (?s)parent.*?\\n(.*?)\\n\\[.* | $1
                    ^memory                | memroy
                    ^memory: 1024          | memory: 512
                    ^                      | template: 1~
                    size=8G                | size=80G
                    11111111               | 99999999
                    parent: weekly         | parent: daily
                    snaptime: 1            | snaptime: 2
                    \\z                    | ~[deleted]~memory: 512~snaptime: 0~
                    ^                      | scsi1: fsat:vm-103-disk-2~
                    ^                      | unused1: fast:vm-103-disk-2~
                    unused0.*\\n           | ''
                    """)
    void shouldBringTheFileBackAsItWas(String pattern, String replacement) throws IOException {
        answer(STOPPED);
        String edited = ORIGINAL.replaceFirst(pattern, replacement.replace('~', '\n'));

        long undo = bench.undo(bench.edit(VM, edited));
        assertEquals(ORIGINAL, bench.text(VM));

        start = undo;
        bench.edit(VM, edited);
        assertEquals(List.of(), restore());
        assertEquals(ORIGINAL, bench.text(VM));
        assertFalse(Files.exists(requests));
    }

    @Test
    void shouldKeepALaterChangeAndAdviseToCheckTheSnapshots() throws IOException {
        long emptied = bench.edit(VM, "");
        bench.save(VM, "cores: 4\n");

        UndoPlan plan = bench.plan(undo -> undo.of(emptied));
        bench.carryOut(plan);

        assertEquals(
                List.of(
                        "vm 103: only the configuration of the snapshots is restored; check that the disks still have these snapshots"),
                plan.notes());
        assertEquals(
                ("cores: 4\n" + ORIGINAL).lines().sorted().toList(),
                bench.text(VM).lines().sorted().toList());
    }

    @Test
    void shouldNotBringBackTheMistakesThatASaveOfProxmoxHasDropped() throws IOException {
        bench.save(VM, "cores: 2\nonboot: 1\n");
        long typos = bench.edit(VM, "cores: 2\nhostpci1: nonsense\nonbot: 1\n");
        long saved = bench.save(VM, "cores: 4\n");
        assertEquals(
                List.of("vm 103 (on a): cores 4 -> 2", "vm 103 (on a): hostpci1 set to nonsense"),
                bench.preview(saved));

        bench.undo(typos);
        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(saved)));

        assertEquals("cores: 2\nonboot: 1\n", bench.text(VM));
        assertContains("onbot is not restored", report.preview().notes().toString());
    }

    @Test
    void shouldSayThatTheVolumeOfAnAddedLineStays() throws IOException {
        long edit = bench.edit(VM, "scsi1: fast:vm-103-disk-2\n" + ORIGINAL);

        assertContains(
                "fast:vm-103-disk-2 is removed; no data is deleted",
                bench.plan(undo -> undo.of(edit)).notes().toString());
    }

    @Test
    void shouldWriteAJobThatAnEditHasMadeUnreadable() throws IOException {
        answer(STOPPED);
        String job = "vzdump: j\n\tschedule daily\n\tvmid 103\n";
        bench.save("jobs.cfg", job);

        bench.undo(bench.edit("jobs.cfg", job.replace("\tschedule daily\n", "")));

        assertEquals(job, bench.text("jobs.cfg"));
        assertFalse(Files.exists(requests));
    }

    @Test
    void shouldNotBringBackATypoInAStorageWithALaterEdit() throws IOException {
        String storage = bench.text("storage.cfg");
        bench.edit("storage.cfg", storage + "\tsprase 1\n");

        bench.undo(bench.save("storage.cfg", storage + "\tblocksize 16k\n"));

        assertEquals(storage, bench.text("storage.cfg"));
    }

    /** The second name is one typo from {@code port}, but a save of Proxmox has kept it. */
    @ParameterizedTest
    @CsvSource({"preferlocal, false", "ports, true"})
    void shouldBringBackASettingOfAPlugin(String name, boolean wasKept) throws IOException {
        String storages = bench.text("storage.cfg") + "\ndrbd: replicated\n\tcontent images\n";
        String line = "\t" + name + " 1\n";
        bench.edit("storage.cfg", storages + line);
        if (wasKept) {
            bench.save("storage.cfg", storages + line + "\tshared 1\n");
        }

        bench.undo(bench.save("storage.cfg", storages + "\tdisable 1\n"));

        assertContains(line, bench.text("storage.cfg"));
    }

    @Test
    void shouldNotBringBackALineOfAnyOfManyUndoneEdits() throws IOException {
        Map<String, Long> saves = new TreeMap<>();
        for (int id = 201; id <= 204; id++) {
            String path = "nodes/a/qemu-server/" + id + ".conf";
            bench.save(path, "cores: 1\nmemory: 512\n");
            bench.edit(path, "cores: 1\nhostpci1: nonsense\nmemory: 64\n");
            saves.put(path, bench.save(path, "cores: 2\nmemory: 64\n"));
        }
        bench.undoAll(
                new ChangeFilter(
                        Optional.of(Moment.after(start)),
                        Optional.empty(),
                        Optional.of("sed"),
                        _ -> true));

        for (Map.Entry<String, Long> save : saves.entrySet()) {
            bench.undo(save.getValue());
            assertEquals("cores: 1\nmemory: 512\n", bench.text(save.getKey()));
        }
    }

    @Test
    void shouldNotBringBackASnapshotThatAScriptDeletedThroughProxmox() throws IOException {
        Author script = new Author(0, 0, 77, "prune-snaps");
        bench.saveAsProxmoxDoes(
                script, VM, "lock: snapshot-delete\n" + ORIGINAL + "snapstate: delete\n");
        long deleted =
                bench.saveAsProxmoxDoes(script, VM, ORIGINAL.replaceFirst("(?s)\n\\[weekly.*", ""));

        assertContains(
                "the snapshot weekly of vm 103 was deleted, so its disk contents are gone",
                bench.refusal(deleted));
    }

    @Test
    void shouldNotBringBackANumberThatProxmoxCannotParse() throws IOException {
        bench.edit(VM, "cores: 2\nmemory: 2G\n");

        bench.undo(bench.save(VM, "cores: 4\n"));

        assertEquals("cores: 2\n", bench.text(VM));
    }

    @Test
    void shouldUndoThatUndo() throws IOException {
        bench.undo(bench.undo(bench.edit(VM, "memory: 512\n")));

        assertEquals("memory: 512\n", bench.text(VM));
    }

    @Test
    void shouldNotBringBackASnapshotThatProxmoxHasDeletedOrWhoseVolumeIsGone() throws IOException {
        String without =
                ORIGINAL.replaceFirst("(?s)\n\\[weekly.*", "").replace("parent: weekly\n", "");
        long edit = bench.edit(VM, without.replace("1024", "512"));
        bench.task("anna@pve", "qmrestore 103", files -> files.replace(VM, Names.toBytes(without)));
        assertContains("its disk contents are gone", bench.refusal(edit));

        start = bench.edit(VM, ORIGINAL);
        long deleted = bench.save(VM, without);
        assertContains("are gone", bench.refusal(deleted));
        assertContains(
                "its disk contents are gone",
                bench.restoration(VM, start, false).notes().toString());
    }

    @ParameterizedTest
    @CsvSource({"(?s)\\n\\[weekly.*, ''", "size=8G, size=80G", "^, template: 1~"})
    void shouldSayWhatIsUnknownAndAcceptForce(String pattern, String replacement)
            throws IOException {
        long change =
                bench.saveOfUnknownOrigin(
                        VM, ORIGINAL.replaceFirst(pattern, replacement.replace('~', '\n')));

        String refusal = bench.refusal(change);
        UndoPlan forced = bench.plan(true, undo -> undo.of(change));
        bench.carryOut(forced);

        assertContains("it is unknown whether Proxmox made the change", refusal);
        assertContains("'jpmxcfs undo %s --force'".formatted(bench.label(change)), refusal);
        assertContains("it is unknown", forced.findings().toString());
        assertEquals(ORIGINAL, bench.text(VM));
    }

    @Test
    void shouldFailARestoreThatLeavesOutASnapshotInDoubt() throws IOException {
        bench.saveOfUnknownOrigin(VM, ORIGINAL.replaceFirst("(?s)\n\\[weekly.*", ""));

        assertContains("it is unknown", bench.restoration(VM, start, false).notes().toString());
        assertContains("snapshot cannot be restored", restore().toString());
    }

    @Test
    void shouldUseTheApiOnlyForAGuestThatRunsWithTheEdit() throws IOException {
        long edit = bench.edit(VM, "cores: 9\n" + ORIGINAL);

        answer(RUNS_SINCE_BEFORE);
        UndoPlan direct = bench.plan(undo -> undo.of(edit));
        answer(JUST_STARTED);
        UndoPlan sent = bench.plan(undo -> undo.of(edit));

        assertTrue(direct.files().steps().getFirst().update().isEmpty());
        assertEquals(
                List.of(
                        "vm 103: the configuration file is written directly, without Proxmox's API"),
                direct.notes());
        assertTrue(sent.files().steps().getFirst().update().isPresent());
        assertEquals(List.of(), sent.notes());
    }

    @ParameterizedTest
    @CsvSource({
        "echo unknown option; exit 2, true",
        "exit 0, true",
        "echo hotplug problem; exit 2, false"
    })
    void shouldWriteWhatTheApiCannotExpress(String answer, boolean isWritten) throws IOException {
        long typo = bench.edit(VM, "memroy: 512\n" + ORIGINAL);
        bench.answerByScript(
                "[ $1 = get ] && echo '%s' && exit; %s".formatted(JUST_STARTED, answer));

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(typo)));

        assertEquals(isWritten, report.done());
        assertEquals(isWritten, bench.text(VM).equals(ORIGINAL));
        assertEquals(isWritten, report.remarks().toString().contains("at its next start"));
    }

    @Test
    void shouldMoveAFileBackFromADirectoryThatIsNoNode() throws IOException {
        answer(JUST_STARTED);
        bench.files().makeDirectoriesAbove(MISSPELT);
        long moved = bench.byHand(files -> files.move(VM, MISSPELT));

        assertContains("moves back to a", bench.preview(moved).toString());
        bench.undo(moved);
        assertEquals(ORIGINAL, bench.text(VM));
        assertContains("undo of " + bench.label(moved), bench.newestWords().toString());

        bench.byHand(files -> files.move(VM, MISSPELT));
        bench.edit(MISSPELT, "");
        assertEquals(List.of(), restore());
        assertEquals(ORIGINAL, bench.text(VM));
        assertEquals("(missing)", bench.text(MISSPELT));
    }

    @Test
    void shouldTakeAMoveWithoutAnAuthorForAnEditOnlyIfItWentToNoNode() throws IOException {
        answer(STOPPED);
        bench.files().makeDirectoriesAbove(MISSPELT);
        bench.undo(bench.withoutAuthor(files -> files.move(VM, MISSPELT)));
        assertEquals(ORIGINAL, bench.text(VM));

        long moved = bench.withoutAuthor(files -> files.move(VM, ON_B));
        assertContains("it is unknown whether Proxmox made the change", bench.refusal(moved));
    }

    @Test
    void shouldNotMoveAGuestAwayFromAMemberWithoutAskingTheApi() throws IOException {
        bench.save(
                "corosync.conf",
                "nodelist {\n  node {\n    name: b\n    nodeid: 2\n    ring0_addr: 192.0.2.2\n  }\n}\ntotem {\n  cluster_name: c\n  config_version: 1\n}\n");
        long moved = bench.byHand(files -> files.move(VM, ON_B));

        assertContains("the guest may be running there", bench.refusal(moved));
        restore();
        assertEquals(ORIGINAL, bench.text(ON_B));
    }

    @Test
    void shouldNameTheNodeOnWhichAWrongMoveCanBeUndone() throws IOException {
        bench.edit(VM, "memory: 512\n"); // no local disk speaks against a migration
        long moved = bench.byHand(files -> files.move(VM, ON_B));

        answer("no answer from b");
        String refusal = bench.refusal(moved);
        answer(STOPPED);
        bench.undo(moved);

        assertContains(
                "'jpmxcfs undo %s' on b moves the file back".formatted(bench.label(moved)),
                refusal);
        assertFalse(refusal.contains("migrate"), refusal);
        assertEquals("memory: 512\n", bench.text(VM));
    }

    @Test
    void shouldRestoreARescuedGuestOnItsNewNode() throws IOException {
        answer(STOPPED);
        bench.byHand(files -> files.move(VM, ON_B));
        bench.edit(ON_B, "onboot: 1\n" + ORIGINAL);

        assertEquals(List.of(), restore());

        assertEquals(ORIGINAL, bench.text(ON_B));
        assertEquals("(missing)", bench.text(VM));
    }

    @Test
    void shouldNotMoveTheFileOfAGuestThatRunsOnItsNewNode() throws IOException {
        long moved = bench.byHand(files -> files.move(VM, ON_B));

        answer(JUST_STARTED);
        assertContains("the guest may be running there", bench.refusal(moved));
        restore();
        assertEquals(ORIGINAL, bench.text(ON_B));

        answer(STOPPED);
        UndoPlan plan = bench.plan(undo -> undo.of(moved));
        answer(JUST_STARTED);
        assertContains("is running", bench.carryOut(plan).trouble());

        answer(STOPPED);
        bench.undo(moved);
        assertEquals(ORIGINAL, bench.text(VM));
    }

    /** Proxmox knows the nodes a and b, answers this on a guest, and rejects all requests. */
    private void answer(String status) throws IOException {
        bench.answerByScript(
                """
                case "$*" in
                get*/cluster/status*) echo '[{"name":"a","local":1},{"name":"b","local":0}]';;
                get*/status/current*) echo '%s';;
                get*) exit 1;;
                *) touch '%s'; exit 2;;
                esac\
                """
                        .formatted(status, requests));
    }

    /** Restores the original version, and returns the troubles. */
    private List<String> restore() throws IOException {
        RestorationPlan plan = bench.restoration(VM, start, false);
        return plan.actions().stream().flatMap(action -> plan.carryOut(action).stream()).toList();
    }
}
