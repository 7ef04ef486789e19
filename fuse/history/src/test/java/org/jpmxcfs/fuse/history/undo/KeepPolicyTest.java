package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way of going back keeps the same things. */
@Tag("slow")
class KeepPolicyTest {
    private static final String OLD = "nodes/a/qemu-server/100.conf";
    private static final String NEW = "nodes/a/qemu-server/102.conf";
    private static final String NEW_DISK = "scsi0: nas:102/vm-102-disk-0.raw,size=8G\n";
    private static final String NAS = "nfs: nas\n\tcontent images,backup\n";
    private static final String PBS = "\npbs: vault\n\tcontent backup\n";
    private static final String KEY = "priv/storage/vault.enc";
    private static final String BEN = "user:ben@pve:1:0::::::\n";
    private static final String JOB = "vzdump: night\n\tschedule 21:00\n\tstorage nas\n\tvmid %s\n";
    private static final String OPTIONS = "datacenter.cfg";

    enum Way {
        UNDO,
        UNDO_BY_USER,
        RESTORE
    }

    private UndoBench bench;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        for (String path : List.of("priv/storage", "priv/zfs")) {
            bench.files().makeDirectoriesAbove(path + "/x");
        }
        bench.save("storage.cfg", NAS);
        bench.save(OLD, "memory: 512\n");
        bench.save("user.cfg", BEN);
        start = bench.save(OPTIONS, "keyboard: de\n");
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    /** Goes back to the start, and returns the preview. */
    private PlanReport goBack(Way way) throws IOException {
        if (way == Way.RESTORE) {
            Restoration restoration = bench.restoration(Subject.OfPath.EVERYTHING, start, false);
            PlanReport preview = restoration.preview();
            assertEquals(Map.of(), bench.carryOut(restoration));
            return preview;
        }
        Optional<String> user = Optional.of("anna@pve").filter(_ -> way == Way.UNDO_BY_USER);
        return bench.undoAll(
                        new ChangeFilter(
                                Optional.of(Moment.after(start)),
                                Optional.empty(),
                                user,
                                _ -> true))
                .preview();
    }

    /** An edit by hand, by the user whose changes are selected. */
    private long write(String path, String text) throws IOException {
        int pid = (int) bench.lastIndex() + 5_000;
        return bench.save(new Author(0, Author.NO_LOGIN, pid, "cp", "anna@pve", ""), path, text);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepNewFilesThatCannotBeMadeAgain(Way way) throws IOException {
        List<String> files =
                List.of(
                        "ceph.conf",
                        "hook.sh",
                        "notes.cfg",
                        "priv/ceph.mon.keyring",
                        KEY,
                        "priv/zfs/id_rsa");
        for (String path : files) {
            write(path, "first of " + path + "\n");
        }
        write(OPTIONS, "keyboard: fr\n");

        PlanReport report = goBack(way);

        assertEquals(files, report.kept());
        assertContains(
                "'jpmxcfs restore hook.sh --at=entry:%d --exact' removes it".formatted(start),
                report.keptReasons().get("hook.sh"));
        for (String path : files) {
            assertEquals("first of " + path + "\n", bench.text(path));
        }
        assertEquals("keyboard: de\n", bench.text(OPTIONS));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRemoveNewUsersPasswordsTokensAndSshKeys(Way way) throws IOException {
        start = write("priv/authorized_keys", "ssh-ed25519 AAAA root\n");
        Map<String, String> before = bench.tree();
        write("user.cfg", BEN + "user:eve@pve:1:0::::::\n");
        write("priv/shadow.cfg", "eve:$5$made-up:\n");
        write("priv/token.cfg", "ben@pve!ci made-up\n");
        write("priv/authorized_keys", "ssh-ed25519 AAAA root\nssh-ed25519 BBBB eve\n");
        write("storage.cfg", NAS + PBS);
        write("priv/storage/vault.pw", "made-up\n");

        assertEquals(List.of(), goBack(way).kept());
        assertEquals(before, bench.tree());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepANewKeyWithTheSettingOfItsStorage(Way way) throws IOException {
        start = bench.save("storage.cfg", NAS + PBS);
        write(KEY, "made-up\n");
        write("storage.cfg", NAS + PBS + "\tencryption-key ab:cd\n\tdisable\n");

        goBack(way);

        assertEquals(NAS + PBS + "\tencryption-key ab:cd\n", bench.text("storage.cfg"));
        assertEquals("made-up\n", bench.text(KEY));
    }

    @Test
    void shouldNotListAChangeAsUndoneOfWhichAllIsKept() throws IOException {
        start = bench.save("storage.cfg", NAS + PBS);
        write(KEY, "made-up\n");
        write("storage.cfg", NAS + PBS + "\tencryption-key ab:cd\n");

        assertEquals(List.of(), bench.undoAllAfter(start).changes());
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotReplaceTheKeyOfNewerBackupsByAnOlderOne(Way way) throws IOException {
        start = write(KEY, "first\n");
        write(KEY, "second\n");

        goBack(way);

        assertEquals("second\n", bench.text(KEY));
        bench.carryOut(bench.restoration(new Subject.OfPath(KEY), start, false));
        assertEquals("first\n", bench.text(KEY));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNDO", "RESTORE"})
    void shouldGiveARenamedFileItsFormerName(Way way) throws IOException {
        start = write("ceph.conf", "[global]\n");
        Map<String, String> before = bench.tree();
        bench.byHand(files -> files.move("ceph.conf", "ceph.old"));

        goBack(way);

        assertEquals(before, bench.tree());
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveANewGuestItsPlaceInAnOlderPoolAndBackupJob(Way way) throws IOException {
        bench.save("user.cfg", BEN + "pool:shop::100::\n");
        start = bench.save("jobs.cfg", JOB.formatted("100"));
        bench.save(NEW, NEW_DISK);
        bench.save("user.cfg", BEN + "pool:shop::100,102::\n");
        bench.save("jobs.cfg", JOB.formatted("100,102"));
        Map<String, String> expected = bench.tree();
        bench.save("jobs.cfg", JOB.formatted("100,102").replace("21:00", "09:00"));

        goBack(way);

        assertEquals(expected, bench.tree());
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveANewGuestItsNewPoolBackupJobAndStorages(Way way) throws IOException {
        bench.save("storage.cfg", NAS + PBS + "\ndir: fast\n\tcontent images\n");
        write("priv/storage/vault.pw", "made-up\n");
        bench.save(NEW, NEW_DISK.replace("nas", "fast"));
        bench.save("user.cfg", BEN + "pool:shop::::\npool:shop/db::102::\n");
        bench.save(
                "jobs.cfg", "vzdump: night\n\tschedule 21:00\n\tpool shop/db\n\tstorage vault\n");
        Map<String, String> expected = bench.tree();
        bench.save(OPTIONS, "keyboard: fr\n");

        goBack(way);

        assertEquals(expected, bench.tree());
    }

    @Test
    void shouldTakeOlderGuestsOutOfANewBackupJobThatStays() throws IOException {
        bench.save(NEW, NEW_DISK);
        bench.save("jobs.cfg", JOB.formatted("100,102"));

        assertContains("job night is left as it is", goBack(Way.RESTORE).notes().toString());
        assertEquals(JOB.formatted("102").strip(), bench.text("jobs.cfg").strip());
    }

    @Test
    void shouldKeepTheFirewallOfANewGuestInTheUndoOfADirectory() throws IOException {
        bench.save(NEW, NEW_DISK);
        bench.save("firewall/102.fw", "[RULES]\n\nIN DROP\n");
        bench.save("firewall/100.fw", "[RULES]\n\nIN DROP\n");

        UndoReport report =
                bench.undoAll(
                        new UndoSelection(
                                ChangeFilter.after(start, _ -> true),
                                new Subject.OfPath("firewall"),
                                Set.of()));

        assertEquals(List.of("firewall/100.fw"), report.written());
        assertEquals(1, report.changes().size());
        assertContains("guest 102 is new and stays", report.skipped().getFirst().reason());
    }

    @Test
    void shouldRemoveAKeyByTheIdOfItsOwnChangeOrByItsPathButNotWithItsStorage() throws IOException {
        long storage =
                bench.task(
                        "anna@pve",
                        "create storage",
                        files -> {
                            files.replace(KEY, Names.toBytes("made-up\n"));
                            files.replace("storage.cfg", Names.toBytes(NAS + PBS));
                        });
        long hook = write("hook.sh", "true\n");

        bench.undo(storage);
        bench.undo(hook);

        assertEquals(NAS, bench.text("storage.cfg"));
        assertEquals("made-up\n", bench.text(KEY));
        assertEquals("(missing)", bench.text("hook.sh"));
        bench.carryOut(bench.plan(undo -> undo.of(storage, new Subject.OfPath(KEY))));
        assertEquals("(missing)", bench.text(KEY));
    }

    @Test
    void shouldRemoveNoGuestWithDisksAsAMereDependent() throws IOException {
        long storage = bench.save("storage.cfg", NAS + "\ndir: fast\n\tcontent images\n");
        bench.save(NEW, NEW_DISK.replace("nas", "fast"));
        UndoOptions cascade = new UndoOptions(false).withCascade(true);

        RefusedException refusal =
                assertThrows(
                        RefusedException.class,
                        () -> bench.plan(cascade, undo -> undo.of(storage)));

        assertContains("vm 102 is new, and has disks", refusal.getMessage());
    }

    @Test
    void shouldPruneOnlyTheNamedOnesOfWhatCannotBeMadeAgain() throws IOException {
        SortedMap<String, byte[]> pruned = new TreeMap<>();
        for (String path : List.of("ceph.conf", "hook.sh", "named.sh", NEW, "jobs.cfg")) {
            write(path, path.equals(NEW) ? NEW_DISK : "# " + path + "\n");
            pruned.put(path, null);
        }

        RestorationPlan plan =
                RestorationPlan.of(
                        pruned,
                        RestorationTarget.of(bench.files()),
                        KeepPolicy.ofApply(Set.of("named.sh", "nodes/a/qemu-server")),
                        true);

        assertEquals(
                List.of("jobs.cfg", "named.sh"),
                plan.actions().stream().map(Action::path).toList());
        assertContains("'--only=hook.sh' removes it", plan.kept().get("hook.sh"));
        assertContains("vm 102 is not in the directory, and has disks", plan.kept().get(NEW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"priv/pve-root-ca.key.tmp.225", OLD + ".tmp.7", ".user.cfg.swp"})
    void shouldRestoreNoTemporaryFile(String path) throws IOException {
        start = write(path, "half\n");
        bench.byHand(files -> files.delete(path));

        assertEquals(List.of(), goBack(Way.RESTORE).items());
    }

    @Test
    void shouldNameTheRestoreAndWhatItWouldAdd() throws IOException {
        start = bench.save("priv/shadow.cfg", "ben:$5$first:\n");
        bench.save("priv/shadow.cfg", "ben:$5$second:\n");
        bench.save(OPTIONS, "keyboard: fr\n");

        assertEquals(
                List.of(
                        "'jpmxcfs restore / --at=entry:%d' would also restore priv/shadow.cfg"
                                .formatted(start)),
                goBack(Way.UNDO).notes());
    }

    @Test
    void shouldChangeNothingAndNameTheRestoreAfterAllFilesWereDeleted() throws IOException {
        start = bench.save("priv/shadow.cfg", "ben:$5$first:\n");
        Map<String, String> before = bench.tree();
        for (String path : before.keySet()) {
            bench.byHand(files -> files.delete(path));
        }

        RefusedException refusal = assertThrows(RefusedException.class, () -> goBack(Way.UNDO));

        assertContains(
                "'jpmxcfs restore / --at=entry:%d' restores".formatted(start),
                refusal.getMessage());
        goBack(Way.RESTORE);
        assertEquals(before, bench.tree());
    }

    @Test
    void shouldBringDeletedFilesBackIfItCanBringAllOfThemBack() throws IOException {
        Map<String, String> before = bench.tree();
        for (String path : before.keySet()) {
            bench.byHand(files -> files.delete(path));
        }

        goBack(Way.UNDO);

        assertEquals(before, bench.tree());
    }

    @Test
    void shouldGoOnAfterSecondFactorsWereDeletedToEndALockOut() throws IOException {
        start = bench.save("priv/tfa.cfg", "{\"users\":{\"ben@pve\":{}}}");
        bench.byHand(files -> files.delete("priv/tfa.cfg"));
        bench.byHand(files -> files.delete(OPTIONS));
        bench.save(OPTIONS, "keyboard: fr\n");

        goBack(Way.UNDO);

        assertEquals("keyboard: de\n", bench.text(OPTIONS));
        assertEquals("(missing)", bench.text("priv/tfa.cfg"));
    }

    @Test
    void shouldKeepThePasswordOfAStorageThatIsNotRestored() throws IOException {
        bench.save("storage.cfg", NAS + PBS);
        write("priv/storage/vault.pw", "made-up\n");

        RestorationPlan plan = bench.restoration("priv", start, false);

        assertEquals(List.of(), plan.actions());
        assertEquals(Set.of("priv/storage/vault.pw"), plan.kept().keySet());
    }

    @Test
    void shouldMoveAGuestThatADirectoryHasOnAnotherNode() throws IOException {
        bench.save(NEW, NEW_DISK);
        SortedMap<String, byte[]> wanted = new TreeMap<>();
        wanted.put(NEW, null);
        wanted.put(NEW.replace("/a/", "/b/"), Names.toBytes(NEW_DISK));

        RestorationPlan plan =
                RestorationPlan.of(
                        wanted,
                        RestorationTarget.of(bench.files()),
                        KeepPolicy.ofApply(Set.of()),
                        true);

        assertEquals(
                List.copyOf(wanted.keySet()), plan.actions().stream().map(Action::path).toList());
    }
}
