package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** History and undo across the upgrade from Proxmox VE 8.4 to 9.2. ~ ends a line. */
@Tag("slow")
class ProxmoxUpgradeTest {
    private static final String STORAGES = "storage.cfg";
    private static final String JOBS = "jobs.cfg";
    private static final String USERS = "user.cfg";
    private static final String GROUPS = "ha/groups.cfg";
    private static final String RESOURCES = "ha/resources.cfg";
    private static final String DUMPS = "dir: dumps~ path /d~";
    private static final String ISOS = "dir: isos~ path /i~";
    private static final String GLUSTER = "glusterfs: gl~ volume v~ server a~";
    private static final String NIGHT = "vzdump: night~ schedule 03:00~";
    private static final String WEEK = "vzdump: week~ schedule sun~";
    private static final String POLICY = " notification-policy failure~";
    private static final String ROLE = "role:Ops:VM.Audit,VM.Monitor:~";
    private static final String BEN = "user:ben@pve:1:0::::::~";
    private static final String RESOURCE = "vm: 100~ state started~";
    private static final Author HA = new Author(0, Author.NO_LOGIN, 7, "pve-ha-crm");

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.install(new ProxmoxRelease(8, 4));
        byAnna("nodes/a/qemu-server/100.conf", "name: web~");
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldNotBlameASaveForTheStorageThatProxmoxDropsWithIt() throws IOException {
        byAnna(STORAGES, DUMPS + "~" + GLUSTER);
        upgrade();

        long save = byBob(STORAGES, DUMPS + " disable~");

        assertEquals(
                List.of(
                        "storage dumps: disable set to 1",
                        "storage gl: dropped by Proxmox (retired in version 9)"),
                bench.newestWords());
        assertEquals(List.of("storage dumps: disable 1 -> default (0)"), bench.preview(save));
    }

    @Test
    void shouldUndoTheCreationOfAJobThatHasLostARetiredSetting() throws IOException {
        byAnna(JOBS, WEEK);
        long created = byAnna(JOBS, NIGHT + POLICY + "~" + WEEK);
        upgrade();

        byBob(JOBS, NIGHT + "~" + WEEK + " enabled 0~");

        assertEquals(
                List.of(
                        "job week: enabled set to 0",
                        "job night: notification-policy dropped by Proxmox (retired in version 9)"),
                bench.newestWords());
        assertEquals(List.of("job night: is removed"), bench.preview(created));
    }

    @Test
    void shouldLeaveARoleToItsAuthorWhenItLosesARetiredPrivilege() throws IOException {
        long created = byAnna(USERS, ROLE);
        upgrade();

        byBob(USERS, BEN + "role:Ops:VM.Audit:~");

        assertEquals("anna@pve", bench.blame(USERS).get("role Ops privileges"));
        assertEquals(List.of("role Ops: is removed"), bench.preview(created));
    }

    @Test
    void shouldAssumeNoCleanupInAChangeOfUnknownOrigin() throws IOException {
        long created = byAnna(USERS, ROLE);

        long save = bench.saveOfUnknownOrigin(USERS, lines(BEN + "role:Ops:VM.Audit:~"));

        assertNotEquals("anna@pve", bench.blame(USERS).get("role Ops privileges"));
        assertContains("in change " + bench.label(save), bench.refusal(created));
    }

    @Test
    void shouldNameTheEditAndNotTheCleanupAsWhatStandsInTheWay() throws IOException {
        long role = byAnna(USERS, ROLE);
        long roleEdit = byAnna(USERS, "role:Ops:VM.Audit,VM.Backup,VM.Monitor:~");
        byAnna(STORAGES, ISOS);
        long storage = byAnna(STORAGES, DUMPS + "~" + ISOS);
        long storageEdit = byAnna(STORAGES, DUMPS + " maxfiles 3~~" + ISOS);
        byBob(STORAGES, DUMPS + " prune-backups keep-last=3~~" + ISOS + " disable~");
        upgrade();
        byBob(USERS, BEN + "role:Ops:VM.Audit,VM.Backup:~");

        assertContains("by anna@pve in change " + bench.label(roleEdit), bench.refusal(role));
        assertContains("by anna@pve in change " + bench.label(storageEdit), bench.refusal(storage));
    }

    @Test
    void shouldTellTheConversionOfMaxfilesFromTheRequestThatCausedIt() throws IOException {
        byAnna(STORAGES, DUMPS + "~" + GLUSTER);
        long set = byAnna(STORAGES, DUMPS + " maxfiles 3~~" + GLUSTER);

        long save = byBob(STORAGES, DUMPS + " prune-backups keep-last=3~");

        assertEquals(
                List.of(
                        "storage dumps: maxfiles converted to prune-backups by Proxmox",
                        "storage gl: removed"),
                bench.newestWords());
        assertEquals("anna@pve", bench.blame(STORAGES).get("storage dumps prune-backups"));
        assertEquals(List.of("storage gl: comes back"), bench.preview(save));
        assertContains("has retired maxfiles); use prune-backups", bench.refusal(set));
    }

    @Test
    void shouldLeaveARequestForARetiredSettingToItsAuthor() throws IOException {
        byAnna(JOBS, NIGHT + POLICY + "~" + WEEK + POLICY);

        byBob(JOBS, NIGHT + "~" + WEEK + POLICY);

        assertEquals(
                List.of("job night: notification-policy removed (was failure)"),
                bench.newestWords());
    }

    @Test
    void shouldRefuseTheUndoOfWhatLivesOnAsAnHaRule() throws IOException {
        long created = byAnna(GROUPS, "group: near~ nodes a~");
        long edited = byAnna(GROUPS, "group: near~ nodes a,b~");
        byAnna(RESOURCES, RESOURCE);
        long assigned = byAnna(RESOURCES, RESOURCE + " group near~");
        long tuned = byAnna(RESOURCES, RESOURCE + " group near~ max_restart 3~");
        upgrade();

        bench.save(HA, "ha/rules.cfg", lines("node-affinity: near~ nodes a,b~ resources vm:100~"));
        bench.save(HA, RESOURCES, lines(RESOURCE + " max_restart 3~"));
        assertEquals(
                List.of("ha 100: group dropped by Proxmox (retired in version 9)"),
                bench.newestWords());
        bench.save(HA, GROUPS, "");

        for (long change : List.of(created, edited, assigned)) {
            assertContains("has retired HA groups); use HA rules", bench.refusal(change));
        }
        assertEquals(List.of("ha 100: max_restart 3 -> default"), bench.preview(tuned));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                USERS + ";" + BEN + ROLE + ";" + BEN + "; role Ops; VM.Monitor",
                USERS + ";" + ROLE + "; role:Ops:VM.Audit:~; role Ops; VM.Monitor",
                STORAGES + ";" + ISOS + "~" + GLUSTER + ";" + ISOS + "; storage gl; GlusterFS",
                STORAGES + ";" + DUMPS + " maxfiles 3~;" + DUMPS + "; storage dumps; maxfiles",
                JOBS + ";" + NIGHT + POLICY + ";" + NIGHT + "; job night; the notification policy",
                GROUPS + "; group: near~ nodes a~; ''; ha-group near; HA groups"
            })
    void shouldBringBackWhatIsRetiredOnlyByForce(
            String path, String before, String after, String object, String retired)
            throws IOException {
        long earlier = byAnna(path, before);
        long removed = byBob(path, after);
        assertEquals(List.of(), bench.plan(undo -> undo.of(removed)).findings());

        upgrade();

        String finding = object + ": Proxmox VE 9 has retired " + retired;
        assertContains(finding, bench.refusal(removed));
        assertContains(finding, bench.plan(true, undo -> undo.of(removed)).findings().getFirst());
        assertContains(
                finding, bench.restoration(path, earlier, false).retiredFindings().getFirst());
    }

    private void upgrade() {
        bench.install(new ProxmoxRelease(9, 2));
    }

    private long byAnna(String path, String text) throws IOException {
        return bench.save("anna@pve", path, lines(text));
    }

    private long byBob(String path, String text) throws IOException {
        return bench.save("bob@pve", path, lines(text));
    }

    private static String lines(String text) {
        return text.replace("~ ", "\n\t").replace('~', '\n');
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
