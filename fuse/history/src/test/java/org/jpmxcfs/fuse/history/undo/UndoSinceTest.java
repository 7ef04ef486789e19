package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.HaQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The undo of all changes since a moment, and of several listed ones. */
@Tag("slow")
class UndoSinceTest {
    private static final String WEB = "nodes/a/qemu-server/100.conf";
    private static final String DB = "nodes/a/qemu-server/101.conf";
    private static final String NEW = "nodes/a/qemu-server/102.conf";
    private static final String DISK = "scsi0: nas:100/vm-100-disk-0.raw,size=8G\n";
    private static final String BEN = "user:ben@pve:1:0::::::\n";
    private static final String EVE = "user:eve@pve:1:0::::::\n";
    private static final String PASSWORDS = "priv/shadow.cfg";
    private static final String RULES = "[RULES]\n\nIN DROP\n\n";

    private UndoBench bench;
    private long start;
    private Map<String, String> before;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save("storage.cfg", "nfs: nas\n\tcontent images\n");
        bench.save("user.cfg", BEN);
        bench.save(PASSWORDS, "ben:$5$first:\n");
        bench.save(WEB, "memory: 512\n" + DISK);
        bench.save(DB, "memory: 512\n");
        startHere();
    }

    private void startHere() throws IOException {
        start = bench.lastIndex();
        before = bench.tree();
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldTakeBackTheChangesOfAllUsersAsOneChangeThatCanBeUndone() throws IOException {
        bench.save("anna@pve", WEB, "memory: 1024\n" + DISK);
        bench.save("ben@pve", WEB, "memory: 2048\n" + DISK);
        bench.edit(DB, "memory: 64\n");
        bench.saveOfUnknownOrigin("firewall/cluster.fw", RULES);
        Map<String, String> after = bench.tree();
        int count = bench.changes().size();

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(), report.skipped());
        assertEquals(before, bench.tree());
        assertEquals(count + 1, bench.changes().size());
        bench.undo(bench.changes().get(count).head().number());
        assertEquals(after, bench.tree());
    }

    @Test
    void shouldLeaveRequestsToHaAndTakeBackTheRest() throws IOException {
        bench.save(DB, "memory: 1024\n");
        bench.save(NEW, "memory: 64\n");
        Author tool = new Author(0, 0, 77, "ha-manager");
        long request = bench.saveAsProxmoxDoes(tool, HaQueue.PATH, "stop vm:101 0\n");
        bench.saveAsProxmoxDoes(tool, HaQueue.PATH, "stop vm:101 0\nstop vm:102 0\n");
        before.put(HaQueue.PATH, bench.text(HaQueue.PATH));

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(), report.skipped());
        assertEquals(before, bench.tree());
        assertTrue(report.toString().contains("requests to HA are not reverted"), report::toString);
        for (Subject subject :
                List.of(Subject.OfPath.EVERYTHING, new Subject.OfPath(HaQueue.PATH))) {
            RefusedException refused =
                    assertThrows(
                            RefusedException.class,
                            () -> bench.plan(undo -> undo.of(request, subject)));
            assertTrue(refused.getMessage().contains("requests to HA"), refused::getMessage);
        }
    }

    @Test
    void shouldTakeBackTheUndoOfAnOlderChange() throws IOException {
        long older = bench.save(DB, "memory: 1024\n");
        startHere();
        bench.undo(older);

        bench.undoAllAfter(start);

        assertEquals(before, bench.tree());
    }

    @Test
    void shouldNameAChangeThatASkippedRestoreKeepsFromBeingUndone() throws IOException {
        bench.save(NEW, "scsi0: nas:102/vm-102-disk-0.raw,size=8G\n");
        long moment = bench.save(DB, "memory: 1024\n");
        bench.save(DB, "memory: 2048\n");
        long edit = bench.save(DB, "memory: 4096\n");
        bench.save(NEW, "cores: 2\n" + bench.text(NEW));
        bench.carryOut(bench.restoration(Subject.OfPath.EVERYTHING, moment, false));

        UndoReport report = bench.undoAllAfter(start);

        assertTrue(report.skipped().stream().anyMatch(it -> it.number() == edit), report::toString);
    }

    @Test
    void shouldFindNothingToDoOrToSkipWhenItIsRepeated() throws IOException {
        bench.save("priv/token.cfg", "ben@pve!ci made-up\n");
        bench.save(DB, "memory: 1024\n");
        bench.undoAllAfter(start);

        UndoReport again = bench.undoAllAfter(start);

        assertEquals(before, bench.tree());
        assertEquals(List.of(), again.written());
        assertEquals(List.of(), again.skipped());
    }

    @Test
    void shouldKeepANewGuestThatHasDisksWithItsFirewall() throws IOException {
        long creation = bench.save(NEW, "scsi0: nas:102/vm-102-disk-0.raw,size=8G\n");
        bench.save("firewall/102.fw", RULES);
        bench.save(DB, "memory: 1024\n");

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(DB), report.written());
        assertEquals(creation, report.skipped().get(1).number());
        assertEquals(
                "vm 102 is new, and has disks; 'qm destroy 102' on a removes the stopped guest with its disks",
                report.skipped().get(1).reason());
    }

    @Test
    void shouldRemoveACopyOfAConfigurationWhoseDisksAreAnotherGuests() throws IOException {
        bench.edit(NEW, bench.text(WEB));

        assertEquals(List.of(), bench.undoAllAfter(start).skipped());
        assertEquals(before, bench.tree());
    }

    @Test
    void shouldRevertTheSettingsOfAMigratedGuestOnItsPresentNode() throws IOException {
        String moved = "nodes/b/qemu-server/101.conf";
        bench.save(DB, "memory: 1024\n");
        bench.task("anna@pve", "qmigrate 101", files -> files.move(DB, moved));

        UndoReport report = bench.undoAllAfter(start);

        assertEquals("memory: 512\n", bench.text(moved));
        assertContains("was migrated to b", report.skipped().getFirst().reason());
    }

    @Test
    void shouldKeepAValueThatWasPendingThenAndWasAppliedSince() throws IOException {
        bench.save(DB, "memory: 512\n\n[PENDING]\nmemory: 1024\n");
        startHere();
        bench.task(
                "anna@pve",
                "qmstart 101",
                files -> files.replace(DB, Names.toBytes("memory: 1024\n")));

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(), report.written());
        assertEquals(List.of(), report.skipped());
    }

    @Test
    void shouldKeepTheDirectoriesOfANodeThatHasJoined() throws IOException {
        bench.byHand(files -> files.makeDirectoriesAbove("nodes/c/qemu-server/x"));
        bench.save(DB, "memory: 1024\n");

        assertEquals(List.of(DB), bench.undoAllAfter(start).written());
    }

    @Test
    void shouldBringADeletedUserBackWithThePasswordAndSaySo() throws IOException {
        deleteBen();

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(before, bench.tree());
        assertContains(
                "user ben@pve: the undo restores its earlier password",
                report.preview().notes().toString());
    }

    @Test
    void shouldLeaveADeletedUserWithAPasswordOutOfTheUndoOfOneUsersChanges() throws IOException {
        deleteBen();
        ChangeFilter ofAnna =
                new ChangeFilter(
                        Optional.of(Moment.after(start)),
                        Optional.empty(),
                        Optional.of("anna@pve"),
                        _ -> true);

        UndoReport report = bench.undoAll(ofAnna);

        assertEquals(List.of(), report.written());
        assertContains("revoked secret", report.skipped().getFirst().reason());
    }

    private void deleteBen() throws IOException {
        bench.task(
                "anna@pve",
                "deluser",
                files -> {
                    files.replace(PASSWORDS, new byte[0]);
                    files.replace("user.cfg", new byte[0]);
                });
    }

    @Test
    void shouldKeepAChangedPasswordAndARevokedTokenOfAUserWhoStays() throws IOException {
        bench.save("priv/token.cfg", "ben@pve!ci made-up\n");
        startHere();
        bench.save(PASSWORDS, "ben:$5$second:\n");
        bench.save("priv/token.cfg", "");

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(), report.written());
        assertEquals(2, report.skipped().size());
    }

    @Test
    void shouldRemoveANewUserWhoHasChangedThePassword() throws IOException {
        bench.task(
                "anna@pve",
                "adduser",
                files -> {
                    files.replace(PASSWORDS, Names.toBytes("ben:$5$first:\neve:$5$one:\n"));
                    files.replace("user.cfg", Names.toBytes(BEN + EVE));
                });
        bench.save("eve@pve", PASSWORDS, "ben:$5$first:\neve:$5$two:\n");

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(), report.skipped());
        assertEquals(List.of(), report.preview().notes());
        assertEquals(before, bench.tree());
    }

    @Test
    void shouldKeepTheNewestPasswordOfANewUserWhoStays() throws IOException {
        long creation = bench.save("user.cfg", BEN + EVE);
        bench.save(PASSWORDS, "ben:$5$first:\neve:$5$one:\n");
        long second = bench.save(PASSWORDS, "ben:$5$first:\neve:$5$two:\n");
        bench.save("user.cfg", BEN + EVE + "acl:1:/:eve@pve:PVEAuditor:\n");

        UndoReport report = bench.undoAll(listing(creation, second));

        assertEquals(List.of(), report.written());
        assertEquals(2, report.skipped().size());
    }

    @Test
    void shouldTakeBackOnlyTheListedChanges() throws IOException {
        long first = bench.save(DB, "memory: 1024\n");
        bench.save("datacenter.cfg", "keyboard: fr\n");
        long third = bench.save(DB, "memory: 2048\n");

        UndoReport report = bench.undoAll(listing(first, third));

        assertEquals(List.of(DB), report.written());
        assertEquals("memory: 512\n", bench.text(DB));
    }

    @Test
    void shouldSkipAListedChangeOnWhichAnUnlistedOneDepends() throws IOException {
        long first = bench.save(DB, "memory: 1024\n");
        long second = bench.save("datacenter.cfg", "keyboard: fr\n");
        bench.save(DB, "memory: 2048\n");

        UndoReport report = bench.undoAll(listing(first, second));

        assertEquals(List.of("datacenter.cfg"), report.written());
        assertContains("memory of vm 101 was changed again", report.skipped().getFirst().reason());
    }

    private static UndoSelection listing(Long... numbers) {
        return new UndoSelection(ChangeFilter.ALL, Subject.OfPath.EVERYTHING, Set.of(numbers));
    }

    @Test
    void shouldTakeBackAllFourPartsOfAGuestAndNothingOfAnother() throws IOException {
        String ofDb = "acl:1:/vms/101:ben@pve:PVEVMAdmin:\n";
        bench.save(WEB, "memory: 1024\n" + DISK);
        bench.save(DB, "memory: 1024\n");
        bench.save("firewall/100.fw", RULES);
        bench.edit("ha/resources.cfg", "vm: 100\n\tstate started\n\nvm: 101\n\tstate started\n");
        bench.edit("user.cfg", BEN + "acl:1:/vms/100:ben@pve:PVEVMAdmin:\n" + ofDb);

        UndoReport report =
                bench.undoAll(
                        new UndoSelection(
                                ChangeFilter.after(start, _ -> true), bench.guest(100), Set.of()));

        assertEquals(List.of(), report.skipped());
        assertEquals(before.get(WEB), bench.text(WEB));
        assertEquals("(missing)", bench.text("firewall/100.fw"));
        assertEquals("vm: 101\n\tstate started", bench.text("ha/resources.cfg").strip());
        assertEquals(BEN + ofDb, bench.text("user.cfg"));
        assertEquals("memory: 1024\n", bench.text(DB));
    }

    @Test
    void shouldTakeBackOnlyWhatWasDoneBelowAPath() throws IOException {
        bench.byHand(files -> {
            files.replace("firewall/cluster.fw", Names.toBytes(RULES));
            files.replace("datacenter.cfg", Names.toBytes("keyboard: fr\n"));
        });

        UndoReport report =
                bench.undoAll(
                        new UndoSelection(
                                ChangeFilter.after(start, _ -> true),
                                new Subject.OfPath("firewall"),
                                Set.of()));

        assertEquals(List.of("firewall/cluster.fw"), report.written());
    }

    @Test
    void shouldRemoveANamedNewUserFromItsGroup() throws IOException {
        bench.save("user.cfg", BEN + "group:ops:ben@pve::\n");
        startHere();
        bench.save("user.cfg", BEN + EVE + "group:ops:ben@pve,eve@pve::\n");
        Subject eve =
                bench.read(it -> it.meanings("eve@pve", "eve@pve", OptionalLong.empty()).chosen());

        bench.undoAll(new UndoSelection(ChangeFilter.after(start, _ -> true), eve, Set.of()));

        assertEquals(before, bench.tree());
    }
}
