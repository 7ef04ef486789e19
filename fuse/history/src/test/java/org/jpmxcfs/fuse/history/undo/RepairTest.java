package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an undo brings back works again, or the undo says that it does not. ~ ends a line. */
@Tag("slow")
class RepairTest {

    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String FIREWALL = "firewall/cluster.fw";
    private static final String USERS = "user.cfg";
    private static final String BEN = "user:ben@pve:1:0::::::~";
    private static final String EVE = "user:eve@pve:1:0::::::~";
    private static final String TOKEN = "token:ben@pve!ci:0:1::~";
    private static final String GRANT = "acl:1:/vms/103:ben@pve!ci:PVEAuditor:~";
    private static final String CARD = "net0: virtio=BC:24:11:00:00:01~";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        save(GUEST, CARD);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @ParameterizedTest
    @CsvSource({"[IPSET banned]~192.0.2.1, +dc/banned", "[ALIASES]~bad 192.0.2.1, dc/bad"})
    void shouldPutASectionAboveTheRuleThatUsesIt(String section, String name) throws IOException {
        String options = "[OPTIONS]~enable: 1~~";
        String rules = "# inbound~[RULES]~IN DROP -source " + name + "~";
        save(FIREWALL, options + section + "~~" + rules);
        long deleted = save(FIREWALL, options + rules);
        save(FIREWALL, options + rules + "IN ACCEPT -p tcp~");

        bench.undo(deleted);

        assertEquals(
                lines(options + section + "~~" + rules + "IN ACCEPT -p tcp~"),
                bench.text(FIREWALL));
    }

    @Test
    void shouldBringBackARuleWithItsSetAndAlias() throws IOException {
        save(
                FIREWALL,
                "[ALIASES]~home 192.0.2.1~~[IPSET web]~dc/home~~[RULES]~IN DROP -source +dc/web~");
        long overwritten = bench.edit(FIREWALL, "[RULES]\nIN ACCEPT -p udp\n");
        save(FIREWALL, "[OPTIONS]~enable: 1~~[RULES]~IN ACCEPT -p udp~");

        bench.undo(overwritten);

        assertEquals(
                lines(
                        "[OPTIONS]~enable: 1~~[ALIASES]~home 192.0.2.1~~[IPSET web]~dc/home~~[RULES]~IN DROP -source +dc/web~"),
                bench.text(FIREWALL));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    token:ben@pve!ci:0:1::~ | user:ben@pve:1:0::::::~ | acl:1:/vms:ben@pve!ci:PVEAuditor:~
                    role:Ops:VM.Audit:~     | user:ben@pve:1:0::::::~ | acl:1:/vms:ben@pve:Ops:~
                    user:ben@pve:1:0::::::~ | '' | token:ben@pve!ci:0:1::~acl:1:/vms:ben@pve!ci:PVEAuditor:~
                    """)
    void shouldBringBackWhatALaterSaveHasDroppedAndKeepTheRestOfIt(
            String object, String others, String dangling) throws IOException {
        save(USERS, others + object + dangling);
        long removed = save(USERS, others + dangling);
        save(USERS, others + EVE);

        bench.undo(removed);

        assertEquals(sorted(lines(others + EVE + object + dangling)), sorted(bench.text(USERS)));
    }

    @Test
    void shouldNotShowTheBlankFilesThatCameWithTheDeletionOfAUser() throws IOException {
        save(USERS, BEN + EVE);
        long deleted =
                bench.task(
                        "anna@pve",
                        "user",
                        files -> {
                            files.replace("priv/shadow.cfg", new byte[0]);
                            files.replace("priv/tfa.cfg", Names.toBytes("{\"users\":{}}"));
                            files.replace(USERS, Names.toBytes(lines(EVE)));
                        });

        assertEquals(List.of("user ben@pve: comes back"), bench.preview(deleted));
    }

    @Test
    void shouldUndoALaterSaveWithoutWhatItHasDropped() throws IOException {
        save(USERS, BEN + TOKEN + "role:Old:VM.Audit,VM.Monitor:~" + GRANT);
        long removed = save(USERS, BEN + "role:Old:VM.Audit,VM.Monitor:~" + GRANT);
        long saved = save(USERS, BEN + EVE + "role:Old:VM.Audit:~");

        assertEquals(List.of("user eve@pve: is removed"), bench.preview(saved));
        bench.undo(saved);
        bench.undo(removed);

        assertEquals(
                sorted(lines(BEN + TOKEN + "role:Old:VM.Audit:~" + GRANT)),
                sorted(bench.text(USERS)));
    }

    @Test
    void shouldNotBringBackAPermissionThatAnEditorHasRemoved() throws IOException {
        save(USERS, BEN + TOKEN + GRANT);
        long removed = save(USERS, BEN + GRANT);
        bench.edit(USERS, lines(BEN));

        bench.undo(removed);

        assertEquals(sorted(lines(BEN + TOKEN)), sorted(bench.text(USERS)));
    }

    @Test
    void shouldNotGiveADroppedPermissionToALaterGuest() throws IOException {
        save(USERS, BEN + TOKEN + GRANT);
        long removed = save(USERS, BEN + GRANT);
        save(USERS, BEN + EVE);
        bench.task("anna@pve", "qmdestroy 103", files -> files.delete(GUEST));
        save(GUEST, "name: other~");

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(removed)));

        assertContains(
                "because vm 103 has since been removed", report.preview().notes().toString());
        assertEquals(sorted(lines(BEN + EVE + TOKEN)), sorted(bench.text(USERS)));
    }

    @Test
    void shouldRemoveALineThatIsNoSettingDespiteALaterEdit() throws IOException {
        String other = "~dir: b~\tcontent iso~\tpath /b~";
        save("storage.cfg", "dir: a~\tpath /a~" + other);
        long edit = bench.edit("storage.cfg", lines("oops~~dir: a~\tpath /x~" + other));
        save("storage.cfg", "oops~~dir: a~\tpath /x~" + other + "\tshared 1~");

        bench.undo(edit);

        assertEquals(lines("dir: a~\tpath /a~" + other + "\tshared 1~"), bench.text("storage.cfg"));
    }

    @Test
    void shouldNotBeDoneIfAFindingOfTheChangeRemains() throws IOException {
        String rule = "[RULES]~IN DROP -source +dc/web~";
        save(FIREWALL, "[IPSET web]~192.0.2.1~~" + rule);
        long reordered = bench.edit(FIREWALL, lines(rule + "~[IPSET web]~192.0.2.2~"));
        save(FIREWALL, rule + "IN ACCEPT~~[IPSET web]~192.0.2.2~");

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(reordered)));

        assertFalse(report.done());
        assertEquals(List.of(FIREWALL), report.written());
        assertContains("dc/web", report.remaining().toString());
        assertEquals(
                report.remaining().size(),
                bench.plan(undo -> undo.of(reordered)).remaining().size());
    }

    @Test
    void shouldNotCountAFindingOfAnotherChange() throws IOException {
        save(FIREWALL, "[RULES]~IN DROP -source +dc/earlier~");
        long edit = save(FIREWALL, "[OPTIONS]~enable: 1~~[RULES]~IN DROP -source +dc/earlier~");
        save(
                FIREWALL,
                "[OPTIONS]~enable: 1~~[RULES]~IN DROP -source +dc/earlier~IN DROP -source +dc/later~");

        assertEquals(List.of(), bench.plan(undo -> undo.of(edit)).remaining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "meta: uid=0d1f3c52-7a44-4b6e-9c08-5e2b1a6f7d93~"})
    void shouldGiveARestoredGuestAllButItsOwnFiles(String uid) throws IOException {
        long destroyed = destroyWithPoolAndJob(uid);
        bench.task(
                "anna@pve",
                "qmrestore 103",
                files -> {
                    files.replace(GUEST, Names.toBytes(lines("cores: 2~" + uid + CARD)));
                    files.replace("firewall/103.fw", Names.toBytes("[RULES]\nIN ACCEPT\n"));
                });

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(destroyed)));

        assertTrue(report.done());
        assertEquals(List.of("jobs.cfg", USERS), report.written().stream().sorted().toList());
        assertContains("pool:shop::103::", bench.text(USERS));
        assertContains(
                "has since been restored from its backup", report.preview().notes().toString());
        assertFalse(
                report.preview().notes().toString().contains("secret"),
                report.preview().notes().toString());
    }

    @Test
    void shouldNeedForceForABackupWithAnotherIdentity() throws IOException {
        long destroyed = destroyWithPoolAndJob("");
        bench.task(
                "anna@pve",
                "qmrestore 103",
                files -> files.replace(GUEST, Names.toBytes(lines(CARD.replace("01", "02")))));

        assertContains(
                "'jpmxcfs undo %s --force'".formatted(bench.label(destroyed)),
                bench.refusal(destroyed));
        bench.carryOut(bench.plan(true, undo -> undo.of(destroyed)));
        assertContains("vmid 103", bench.text("jobs.cfg"));
    }

    @Test
    void shouldNotCallAGuestBackIfAnotherBackupHasItsId() throws IOException {
        long removed = bench.byHand(files -> files.delete(GUEST));
        bench.task(
                "anna@pve",
                "qmrestore 103",
                files -> files.replace(GUEST, Names.toBytes("name: other\n")));

        assertContains("vm 103 exists again", bench.refusal(removed));
    }

    @Test
    void shouldGiveNothingToANewGuestWithTheSameAddress() throws IOException {
        long destroyed = destroyWithPoolAndJob("");
        bench.task(
                "anna@pve",
                "qmcreate 103",
                files -> files.replace(GUEST, Names.toBytes(lines(CARD))));

        RefusedException refused =
                assertThrows(
                        RefusedException.class, () -> bench.plan(true, undo -> undo.of(destroyed)));

        assertContains("is now a different guest", refused.reason());
    }

    @Test
    void shouldSayInOneSentenceThatARollbackHasChangedOnlyData() throws IOException {
        String file = "parent: s1~vmgenid: %s-2222-3333-4444-555555555555~~[s1]~snaptime: 1~";
        save(GUEST, file.formatted("11111111"));
        long rollback =
                bench.task(
                        "anna@pve",
                        "qmrollback 103",
                        files ->
                                files.replace(
                                        GUEST, Names.toBytes(lines(file.formatted("99999999")))));

        assertTrue(
                bench.refusal(rollback)
                        .endsWith(
                                ": the change replaced the data on the disks, and there is no setting to revert; only a backup can restore the earlier data"));
    }

    private long destroyWithPoolAndJob(String uid) throws IOException {
        save(GUEST, "cipassword: made-up~" + uid + CARD);
        save(USERS, BEN + "pool:shop::103::~acl:1:/vms/103:ben@pve:PVEAuditor:~");
        save("jobs.cfg", "vzdump: j~\tvmid 103~");
        save("firewall/103.fw", "[RULES]~IN DROP~");
        return bench.task(
                "anna@pve",
                "qmdestroy 103",
                files -> {
                    files.replace(USERS, Names.toBytes(lines(BEN + "pool:shop::::~")));
                    files.replace("jobs.cfg", new byte[0]);
                    files.delete("firewall/103.fw");
                    files.delete(GUEST);
                });
    }

    private long save(String path, String content) throws IOException {
        return bench.save(path, lines(content));
    }

    private static String lines(String content) {
        return content.replace('~', '\n');
    }

    private static List<String> sorted(String text) {
        return text.lines().filter(line -> !line.isBlank()).sorted().toList();
    }
}
