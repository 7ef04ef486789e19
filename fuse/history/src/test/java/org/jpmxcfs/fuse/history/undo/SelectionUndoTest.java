package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Pem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The undo of all changes of a token, as after a run of Terraform. */
@Tag("slow")
class SelectionUndoTest {
    private static final String TOKEN = "ci@pve!tf";
    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String DISK = "nas:103/vm-103-disk-0.raw";
    private static final String RESIZED = "cores: 4\nscsi0: " + DISK + ",size=8G\n";
    private static final String DISKLESS = "cores: 4\nmemory: 8\n";
    private static final String STORAGES = "nfs: nas\n\tcontent images\n";
    private static final String USERS = "user:ben@pve:1:0::::::\n";
    private static final ChangeFilter OF_TOKEN =
            new ChangeFilter(Optional.empty(), Optional.empty(), Optional.of(TOKEN), _ -> true);

    private UndoBench bench;
    private int pid = 50;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save("storage.cfg", STORAGES);
        bench.save("user.cfg", USERS);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldKeepACloneThatHasDisksAsTheUndoOfAllChangesDoes() throws IOException {
        provision(RESIZED);
        bench.answerByApi("{\"status\":\"stopped\"}");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertTrue(plan.isEmpty());
        assertEquals(5, plan.skipped().size());
        assertContains(
                "vm 103 is new, and has disks; 'qm destroy 103'", plan.skipped().get(4).reason());
    }

    @Test
    void shouldHaveNothingLeftToDoAfterwards() throws IOException {
        Map<String, String> before = bench.tree();
        provision(DISKLESS);

        bench.carryOut(
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan()));
        UndoPlan again =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertEquals(before, bench.tree());
        assertTrue(again.isEmpty());
        assertEquals(List.of(), again.skipped());
    }

    @Test
    void shouldLeaveARunningCloneItsFirewallAndPermissions() throws IOException {
        provision(DISKLESS);
        bench.answerByApi("{\"status\":\"running\"}");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertTrue(plan.isEmpty());
        assertEquals(5, plan.skipped().size());
        assertContains("vm 103 is running", plan.skipped().get(4).reason());
    }

    @Test
    void shouldKeepACloneThatSomebodyElseHasChanged() throws IOException {
        provision(DISKLESS);
        bench.save("ben@pve", GUEST, DISKLESS + "name: kept\n");

        bench.carryOut(
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan()));

        assertContains("name: kept", bench.text(GUEST));
    }

    @Test
    void shouldKeepACloneThatSomebodyElseHasPutUnderHaUnlessForced() throws IOException {
        provision(DISKLESS);
        bench.save("ben@pve", "ha/resources.cfg", "vm: 103\n\tstate stopped\n");
        bench.save(TOKEN, "datacenter.cfg", "keyboard: fr\n");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());
        UndoPlan forced =
                bench.plan(
                        true,
                        undo ->
                                undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE)
                                        .plan());

        assertEquals(
                List.of("datacenter.cfg"),
                plan.files().actions().stream().map(RestorationPlan.Action::path).toList());
        assertContains("ha 103 uses vm 103", plan.skipped().get(4).reason());
        assertEquals(List.of(), plan.findings());
        assertEquals("(missing)", wanted(forced, GUEST));
        assertFalse(forced.findings().isEmpty());
    }

    @Test
    void shouldLeaveOutARevokedToken() throws IOException {
        bench.save("priv/token.cfg", "ben@pve!leak made-up\n");
        bench.save(TOKEN, "priv/token.cfg", "");
        bench.save(TOKEN, "datacenter.cfg", "keyboard: fr\n");

        UndoReport report =
                bench.carryOut(
                        bench.plan(undo ->
                                undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE)
                                        .plan()));

        assertEquals(List.of("datacenter.cfg"), report.written());
        assertContains("token ben@pve!leak", report.skipped().getFirst().reason());
    }

    @Test
    void shouldLeaveOutARemovedRealmWithItsKey() throws IOException {
        bench.save("domains.cfg", "openid: sso\n\tclient-key made-up\n");
        bench.save(TOKEN, "domains.cfg", "");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertTrue(plan.isEmpty());
        assertContains(
                "realm sso: the undo restores its earlier secret in client-key",
                plan.skipped().getFirst().reason());
    }

    @Test
    void shouldBringBackADestroyedGuestWithItsLastPasswordAndNameIt() throws IOException {
        bench.save(GUEST, "cipassword: made-up-1\n");
        long replaced = bench.save(TOKEN, GUEST, "cipassword: made-up-2\n");
        bench.task(TOKEN, "qmdestroy 103", files -> files.delete(GUEST));

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertEquals("cipassword: made-up-2\n", wanted(plan, GUEST));
        assertEquals(
                List.of("vm 103: the undo restores its earlier secret in cipassword"),
                plan.notes());
        assertEquals(
                List.of(replaced),
                plan.skipped().stream().map(skipped -> skipped.change().number()).toList());
    }

    @Test
    void shouldNotCallAValueUndoneWhileItsUndoIsPending() throws IOException {
        bench.save(GUEST, "cores: 1\n");
        long first = bench.save(TOKEN, GUEST, "cores: 2\n");
        long last = bench.save(TOKEN, GUEST, "cores: 3\n");
        String request = new UndoRange(first, last, Optional.empty(), false).request();
        bench.save(
                new Author(0, Author.NO_LOGIN, 7, "jpmxcfs", "root", request),
                GUEST,
                "cores: 3\n\n[PENDING]\ncores: 1\n");
        String reason =
                "jpmxcfs finds no way to revert cores of vm 103, which still has the value from this change; another value is pending until the guest restarts";

        UndoPlan again =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertContains(reason, bench.refusal(last));
        assertEquals(
                List.of(reason), again.skipped().stream().map(UndoPlan.Skipped::reason).toList());
    }

    @Test
    void shouldHaveNothingLeftToDoIfTheFirstValueWasAlsoALaterOne() throws IOException {
        bench.save(GUEST, "cores: 1\n");
        for (int cores : List.of(2, 1, 3)) {
            bench.save(TOKEN, GUEST, "cores: " + cores + "\n");
        }

        bench.carryOut(
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan()));
        UndoPlan again =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertEquals("cores: 1\n", bench.text(GUEST));
        assertTrue(again.isEmpty());
        assertEquals(List.of(), again.skipped());
    }

    @Test
    void shouldLeaveOnlyTheStorageThatALaterGuestUses() throws IOException {
        for (int id = 110; id < 117; id++) {
            String guest = GUEST.replace("103", Integer.toString(id));
            bench.save(guest, "cores: 1\n");
            bench.save(TOKEN, guest, "cores: 2\n");
            if (id == 112) {
                bench.save(TOKEN, "storage.cfg", STORAGES + "\nnfs: new\n\tcontent images\n");
            }
        }
        bench.save(GUEST, "scsi0: new:103/vm-103-disk-0.raw\n");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertEquals(7, plan.changes().size());
        assertEquals(7, plan.files().actions().size());
        assertEquals(1, plan.skipped().size());
        assertEquals(List.of(), plan.findings());
    }

    @Test
    void shouldNotBringBackAUserWithoutItsPassword() throws IOException {
        bench.save("priv/shadow.cfg", "ben:made-up:\n");
        bench.save(byHand(TOKEN), "priv/shadow.cfg", "");
        bench.save(byHand(TOKEN), "user.cfg", "");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertTrue(plan.isEmpty());
        assertContains(
                "user ben@pve and its secret can only be restored together",
                plan.skipped().getFirst().reason());
    }

    @Test
    void shouldKeepARenamedStorageWithAllItsGuests() throws IOException {
        String storages = "nfs: nas\n\tcontent images,iso\n";
        String drive = "ide2: nas:iso/a.iso,media=cdrom\n";
        bench.save("storage.cfg", storages);
        bench.save(GUEST, drive);
        bench.save(TOKEN, "storage.cfg", storages.replace("nas", "san"));
        bench.save(TOKEN, GUEST, drive.replace("nas", "san"));
        assertEquals(
                2,
                bench.plan(undo ->
                                undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan())
                        .changes()
                        .size());
        bench.save(GUEST.replace("103", "104"), "scsi0: san:104/vm-104-disk-0.raw\n");

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertTrue(plan.isEmpty());
        assertEquals(2, plan.skipped().size());
    }

    @Test
    void shouldLeaveACertificateWithItsKey() throws IOException {
        install("anna@pve");
        long certificate = install(TOKEN);

        UndoPlan plan =
                bench.plan(
                        true,
                        undo ->
                                undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE)
                                        .plan());

        assertTrue(plan.isEmpty());
        assertContains(
                "pveproxy-ssl.key can only be reverted together",
                plan.skipped().getFirst().reason());
        assertContains("the certificate would not match its key", bench.refusal(certificate));
    }

    @Test
    void shouldBringBackTheCertificateOfThePresentKey() throws IOException {
        install("anna@pve");
        bench.save(byHand(TOKEN), "nodes/a/pveproxy-ssl.pem", Pem.of(authority().certificate()));

        UndoPlan plan =
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan());

        assertEquals(1, plan.files().actions().size());
        assertEquals(List.of(), plan.findings());
    }

    @Test
    void shouldSayIfNothingMatches() throws IOException {
        assertEquals(
                List.of(UndoPlan.NO_MATCH),
                bench.plan(undo ->
                                undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan())
                        .notes());
        bench.save(TOKEN, "datacenter.cfg", "keyboard: fr\n");
        bench.carryOut(
                bench.plan(undo ->
                        undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan()));

        assertEquals(
                List.of(),
                bench.plan(undo ->
                                undo.ofAll(wholeChanges(OF_TOKEN), SelectionPlan.Retry.NONE).plan())
                        .notes());
    }

    @Test
    void shouldNotGiveAJobASecondWayToSelectGuests() throws IOException {
        String job = "vzdump: nightly\n\tschedule daily\n\t%s\n";
        bench.save("jobs.cfg", job.formatted("all 1"));
        long second = bench.save("jobs.cfg", job.formatted("vmid 103"));
        bench.save("jobs.cfg", job.formatted("pool p1"));

        assertContains("has both all and pool", bench.refusal(second));
    }

    private long install(String user) throws IOException {
        Authority pair = authority();
        bench.save(byHand(user), "nodes/a/pveproxy-ssl.key", Pem.of(pair.key()));
        return bench.save(byHand(user), "nodes/a/pveproxy-ssl.pem", Pem.of(pair.certificate()));
    }

    private Author byHand(String user) {
        return new Author(0, Author.NO_LOGIN, ++pid, "cp", user, "");
    }

    private static Authority authority() {
        return Authority.create("test", new SecureRandom(), InstantSource.system());
    }

    private void provision(String configuration) throws IOException {
        String smaller = configuration.replace("cores: 4", "cores: 1");
        task("qmclone 100", smaller.replace('8', '1'));
        task("resize 103", smaller);
        task("qmconfig 103", configuration);
        bench.save(TOKEN, "firewall/103.fw", "[OPTIONS]\nenable: 1\n");
        bench.save(TOKEN, "user.cfg", USERS + "acl:1:/vms/103:ben@pve:PVEVMUser:\n");
    }

    private void task(String task, String configuration) throws IOException {
        bench.task(TOKEN, task, files -> files.replace(GUEST, Names.toBytes(configuration)));
    }

    private static String wanted(UndoPlan plan, String path) {
        return plan.files().actions().stream()
                .filter(action -> action.path().equals(path))
                .findFirst()
                .orElseThrow()
                .wanted()
                .map(Names::ofBytes)
                .orElse("(missing)");
    }
}
