package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.FaultPlace;
import org.jpmxcfs.fuse.proxmox.check.FindingCode;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Undos that would give a wrong result, and what they say instead. */
@Tag("slow")
class UndoRefusalTest {
    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String OTHER = "nodes/a/qemu-server/104.conf";
    private static final String DISK = "nas:103/vm-103-disk-0.raw";
    private static final String STORAGES =
            "nfs: nas\n\tcontent images\n\nnfs: fast\n\tcontent images\n";
    private static final String USERS = "user:ben@pve:1:0::::::\n";

    private UndoBench bench;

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
    void shouldTellAFindingAboutAnotherUserFromOneAboutTheChange() throws IOException {
        bench.save("user.cfg", USERS + "acl:1:/storage:ben@pve:PVEAuditor:\n");
        List<Change> changes = bench.changes();
        ChangedFile grant =
                changes.stream()
                        .flatMap(change -> change.files().stream())
                        .filter(file -> file.objects().toString().contains("PVEAuditor"))
                        .findAny()
                        .orElseThrow();

        assertTrue(NewFindings.concerns(missingUser("ben@pve"), grant));
        assertFalse(NewFindings.concerns(missingUser("eva@pve"), grant));
    }

    private static ConfigFault missingUser(String name) {
        String text = "names user %s, which does not exist".formatted(name);
        return new ConfigFault(
                FindingCode.DANGLING_REFERENCE,
                FaultPlace.of("user.cfg", "line 2"),
                text,
                name,
                _ -> true);
    }

    @Test
    void shouldNameTheCommandThatMovesADiskBack() throws IOException {
        bench.save(GUEST, "scsi0: " + DISK + "\n");
        long moved =
                task("qmmove 103", "scsi0: fast:103/vm-103-disk-0.raw\nunused0: " + DISK + "\n");

        assertContains(
                "'qm disk move 103 scsi0 nas' on a moves the disk back", bench.refusal(moved));
    }

    @Test
    void shouldKeepAValueThatALaterRestoreHasChosenAgain() throws IOException {
        bench.save(GUEST, "cores: 1\nmemory: 512\n");
        long edited = bench.save(GUEST, "cores: 1\nmemory: 768\n");
        task("qmrestore 103", "cores: 2\nmemory: 768\n");

        assertContains("memory of vm 103 was set again", bench.refusal(edited));
    }

    @Test
    void shouldJudgeAllGuestsOfALargeChange() throws IOException {
        long start = bench.save(GUEST, "scsi0: " + DISK + ",size=1G\n");
        long large =
                bench.task(
                        "ben@pve",
                        "script",
                        files -> {
                            for (int id = 200; id < 500; id++) {
                                files.replace(
                                        GUEST.replace("103", "" + id), Names.toBytes("cores: 1\n"));
                            }
                            files.replace(GUEST, Names.toBytes("scsi0: " + DISK + ",size=2G\n"));
                        });
        ChangeFilter since = ChangeFilter.after(start, _ -> true);

        assertContains("a disk cannot shrink", bench.refusal(large));
        assertContains(
                "a disk cannot shrink",
                bench.plan(undo -> undo.ofAll(wholeChanges(since), SelectionPlan.Retry.NONE).plan())
                        .skipped()
                        .getFirst()
                        .reason());
    }

    @Test
    void shouldRefuseAReassignmentForBothGuests() throws IOException {
        bench.save(GUEST, "cores: 1\nscsi1: " + DISK + "\n");
        bench.save(OTHER, "cores: 1\n");
        long given =
                bench.task(
                        "anna@pve",
                        "qmmove 103-scsi1>104-scsi2",
                        files -> {
                            files.replace(GUEST, Names.toBytes("cores: 1\n"));
                            files.replace(
                                    OTHER,
                                    Names.toBytes("cores: 1\nscsi2: nas:104/vm-104-disk-0.raw\n"));
                        });

        assertContains(
                "'qm disk move 104 scsi2 --target-vmid 103 --target-disk scsi1'",
                bench.refusal(given));
    }

    @ParameterizedTest
    @CsvSource({"qmrollback 103, the snapshot", "qmrestore 103, the backup"})
    void shouldSayThatReplacedDataStay(String task, String source) throws IOException {
        bench.save(GUEST, "cores: 4\n");
        long replaced = task(task, "cores: 2\n");

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(replaced)));

        assertEquals("cores: 4\n", bench.text(GUEST));
        assertContains(
                "its disks keep the data from " + source, report.preview().notes().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"qmrollback 103", "qmrestore 103"})
    void shouldKeepAPendingValueThatTheReplacedSettingsAlsoHave(String task) throws IOException {
        bench.save(GUEST, "cores: 4\n\n[PENDING]\nsockets: 2\n");

        bench.undo(task(task, "cores: 2\nsockets: 2\n"));

        assertEquals("cores: 4\nsockets: 2\n", bench.text(GUEST));
    }

    @Test
    void shouldWriteTheRecordOfSdnOnlyIfItIsNamed() throws IOException {
        String path = "sdn/.running-config";
        bench.files().makeDirectory("sdn");
        bench.save(path, "{\"version\":1}");
        long applied = bench.save(path, "{\"version\":2}");

        assertContains("undo the changes of zones", bench.refusal(applied));
        assertFalse(bench.refusal(applied).contains("'"), "it offers no command");
        assertFalse(bench.plan(undo -> undo.of(applied, new Subject.OfPath(path))).isEmpty());
    }

    @Test
    void shouldNotCallAChangeUndoneThatIsInEffect() throws IOException {
        bench.save(GUEST, "cores: 2\n");
        long listed = bench.save(GUEST, "cores: 2\nunused0: " + DISK + "\n");
        assertContains(DISK + " is kept as an unused disk", bench.refusal(listed));
        long locked = bench.save(GUEST, "cores: 2\nlock: backup\nunused0: " + DISK + "\n");

        assertContains("its internal metadata of vm 103", bench.refusal(locked));
    }

    @Test
    void shouldNameWhatDependsOnAStorageAndRemoveItOnlyIfForced() throws IOException {
        long created = bench.save("storage.cfg", STORAGES + "\nnfs: new\n\tcontent images\n");
        bench.save(GUEST, "scsi0: new:103/vm-103-disk-0.raw\n");

        assertContains("vm 103 uses storage new", bench.refusal(created));
        UndoReport forced = bench.carryOut(bench.plan(true, undo -> undo.of(created)));
        assertContains(
                "103.conf, line 1: names storage new", forced.preview().findings().toString());
        assertEquals(STORAGES, bench.text("storage.cfg"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    firewall/cluster.fw | [ALIASES]~ | [ALIASES]~evil 192.0.2.0/24 \
                        | [ALIASES]~evil 192.0.2.0/24~[RULES]~IN DROP -source dc/evil | evil
                    user.cfg | user:ben@pve:1:0:::::: | user:ben@pve:1:0::::::~user:guy@pam:1:0:::::: \
                        | user:ben@pve:1:0::::::~user:guy@pam:1:0::::::~acl:1:/:guy@pam:Administrator: \
                        | names user guy@pam
                    user.cfg | pool:a::103::~pool:b:::: | pool:a::::~pool:b:::: \
                        | pool:a::::~pool:b::103:: | guest 103 is in several pools
                    user.cfg | pool:a:::: | pool:a::::~pool:b:::: | pool:a::::~pool:b::::~pool:b/c:::: \
                        | pool b/c uses pool b
                    nodes/a/qemu-server/103.conf | cores: 2 | cores: 8 | cores: 8~sockets: 2~vcpus: 5 \
                        | vcpus exceeds its cores
                    jobs.cfg | vzdump: j~\tvmid 103,104 | vzdump: j~\tvmid 104 | vzdump: j~\tall 1 \
                        | has both all and vmid
                    domains.cfg | ad: corp~\tdefault 1~~pve: pve~~pam: pam \
                        | ad: corp~~pve: pve~\tdefault 1~~pam: pam \
                        | ad: corp~~pve: pve~~pam: pam~\tdefault 1 | several realms are the default
                    """)
    void shouldRefuseWhatALaterChangeDependsOnOrExcludes(
            String path, String before, String after, String later, String finding)
            throws IOException {
        bench.save(GUEST, "cores: 1\n");
        bench.save(OTHER, "cores: 1\n");
        bench.save(path, before.replace('~', '\n') + "\n");
        long change = bench.save(path, after.replace('~', '\n') + "\n");
        assertFalse(bench.plan(undo -> undo.of(change)).isEmpty());

        bench.save(path, later.replace('~', '\n') + "\n");

        assertContains("--force", bench.refusal(change));
        assertContains(finding, forcedFindings(change));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n[PENDING]\n"})
    void shouldNotReactivateAMacAddressOfASnapshotThatAnotherGuestUses(String section)
            throws IOException {
        String card = "net0: virtio=BC:24:11:00:00:01\n";
        String snapshot = "\n[s1]\n" + card + "snaptime: 1\n";
        bench.save(GUEST, "cores: 1\n" + card + snapshot);
        long removed = bench.save(GUEST, "cores: 1\n" + snapshot);
        assertFalse(bench.plan(undo -> undo.of(removed)).isEmpty());

        bench.save(OTHER, "cores: 1\n" + section + card);

        assertContains(
                "vm 104 already uses the same MAC address bc:24:11:00:00:01",
                bench.refusal(removed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "vnet: old\n\n"})
    void shouldNotRemoveAVnetThatAGuestIsConnectedTo(String others) throws IOException {
        bench.files().makeDirectory("sdn");
        if (!others.isEmpty()) {
            bench.save("sdn/vnets.cfg", others);
        }
        long created = bench.save("sdn/vnets.cfg", others + "vnet: lan\n");
        bench.save(OTHER, "net0: virtio=BC:24:11:00:00:02,bridge=lan2\n");
        assertFalse(bench.plan(undo -> undo.of(created)).isEmpty());

        bench.save(GUEST, "net0: virtio=BC:24:11:00:00:01,bridge=lan\n");

        assertContains("vm 103 uses vnet lan", bench.refusal(created));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"12 2 - 3", "12 2 32 3", "213 23 2 24"})
    void shouldNotTakeANewRuleForTheEditedNeighbourOfOneThatReturns(String versions)
            throws IOException {
        assertContains("was set again", bench.refusal(saveRules(versions).get(1)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"12 2 3, 13", "12 2 - 2 3, 13", "213 23 3 43, 413"})
    void shouldReturnARuleWhosePlaceIsCertain(String versions, String result) throws IOException {
        bench.undo(saveRules(versions).get(1));

        assertEquals(result, bench.text("firewall/cluster.fw").replaceAll("\\D", ""));
    }

    /** Saves a firewall once for each word, with a rule for each digit. Returns the changes. */
    private List<Long> saveRules(String versions) throws IOException {
        List<Long> changes = new ArrayList<>();
        for (String ports : versions.split(" ", -1)) {
            String rules = ports.replace("-", "").replaceAll("\\d", "IN DROP -p tcp -dport $0\n");
            changes.add(bench.save("firewall/cluster.fw", "[RULES]\n" + rules));
        }
        return changes;
    }

    @Test
    void shouldNotRemoveARealmThatHasUsers() throws IOException {
        long created = bench.save("domains.cfg", "ldap: corp\n\npve: pve\n");
        assertFalse(bench.plan(undo -> undo.of(created)).isEmpty());

        bench.save("user.cfg", USERS + "user:joe@corp:1:0::::::\n");

        assertContains("user joe@corp uses realm corp", bench.refusal(created));
    }

    @Test
    void shouldNotChangeTheIpamOfAZoneThatHasSubnets() throws IOException {
        bench.files().makeDirectory("sdn");
        bench.save("sdn/zones.cfg", "simple: z\n");
        long chosen = bench.save("sdn/zones.cfg", "simple: z\n\tipam pve\n");
        assertFalse(bench.plan(undo -> undo.of(chosen)).isEmpty());

        bench.save("sdn/subnets.cfg", "subnet: z-10.1.0.0-24\n");

        assertContains("subnet z-10.1.0.0-24 uses zone z", bench.refusal(chosen));
    }

    @Test
    void shouldNotRemoveACpuModelThatAGuestUses() throws IOException {
        bench.files().makeDirectory("virtual-guest");
        long created = bench.save("virtual-guest/cpu-models.conf", "cpu-model: own\n");
        bench.save(GUEST, "cpu: custom-own\n");

        assertContains("vm 103 uses cpu-model own", bench.refusal(created));
    }

    @Test
    void shouldNameASecretThatReturnsInAFileWithoutSettings() throws IOException {
        String conf = "[client]\nrgw_password = %s\n\n[global]\nosd_pool_default_size = %d\n";
        bench.save("ceph.conf", conf.formatted("Leaked", 3));
        long replaced = bench.save("ceph.conf", conf.formatted("Fresh", 3));
        long resized = bench.save("ceph.conf", conf.formatted("Fresh", 2));

        assertEquals(
                List.of(), bench.carryOut(bench.plan(undo -> undo.of(resized))).preview().notes());
        assertEquals(
                List.of(
                        "file ceph.conf: the undo would restore a line that contains an earlier secret"),
                bench.carryOut(bench.plan(undo -> undo.of(replaced))).preview().notes());
    }

    @Test
    void shouldNameWhatHoldsOnToANewGuest() throws IOException {
        String base = "nas:103/base-103-disk-0.qcow2";
        long created = bench.save(GUEST, "protection: 1\nscsi0: " + base + "\ntemplate: 1\n");
        bench.save(OTHER, "scsi0: " + base + "/104/vm-104-disk-0.qcow2\n");
        bench.save("firewall/103.fw", "[OPTIONS]\nenable: 1\n");
        bench.save("user.cfg", USERS + "acl:1:/vms/103:ben@pve:PVEVMAdmin:\n");

        String refusal = bench.refusal(created) + forcedFindings(created);

        for (String part :
                List.of(
                        "is protected",
                        "vm 104: this guest is a linked clone",
                        "firewall/103.fw",
                        "user.cfg",
                        "--force")) {
            assertContains(part, refusal);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "user.cfg | acl:1:/vms/103:root@pam:PVEVMAdmin: | ''",
                "user.cfg | pool:web::103:: | pool:web::::",
                "jobs.cfg | vzdump: j~\tall 1~\texclude 103 | vzdump: j~\tall 1",
                "jobs.cfg | vzdump: j~\tvmid 104 | vzdump: j~\tvmid 103,104",
                "ha/resources.cfg | vm: 103~\tstate started | ''",
                "firewall/103.fw | [OPTIONS]~enable: 0 | [OPTIONS]~enable: 1"
            })
    void shouldNotTakeTheNextGuestWithAnIdForTheOneThatWasMeant(
            String path, String before, String after) throws IOException {
        bench.save(OTHER, "name: other\n");
        bench.save(GUEST, "name: old\n");
        bench.save(path, before.replace('~', '\n') + "\n");
        long change = bench.save(path, after.replace('~', '\n') + "\n");
        assertFalse(bench.plan(undo -> undo.of(change)).isEmpty());

        bench.task("anna@pve", "qmdestroy 103", files -> files.delete(GUEST));
        task("qmcreate 103", "name: new\n");

        assertContains("vm 103 is now a different guest", bench.refusal(change));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    user:zed@pve:1:0:::::: | acl:1:/:zed@pve:Administrator: | '' | user zed@pve
                    user:zed@pve:1:0:::::: | group:ops:zed@pve:: | group:ops::: | user zed@pve
                    user:zed@pve:1:0:::::: | token:zed@pve!ci:0:0:: | '' | user zed@pve
                    token:ben@pve!ci:0:1:: | acl:1:/:ben@pve!ci:Administrator: | '' | token ben@pve!ci
                    group:ops::: | acl:1:/:@ops:Administrator: | '' | group ops
                    group:ops::: | acl:1:/access/groups/ops:ben@pve:Administrator: | '' | group ops
                    role:Own:VM.Audit: | acl:1:/:ben@pve:Own: | '' | role Own
                    pool:web:::: | acl:1:/pool/web:ben@pve:Administrator: | '' | pool web
                    """)
    void shouldNotGiveOldRightsToWhatHasReusedAName(
            String object, String before, String after, String name) throws IOException {
        String with = USERS + object + "\n";
        bench.save("user.cfg", with + before + "\n");
        long revoked = bench.save("user.cfg", with + after + "\n");
        long removed = bench.save("user.cfg", USERS + after + "\n");
        bench.carryOut(bench.plan(undo -> undo.of(removed)));
        assertFalse(bench.plan(undo -> undo.of(revoked)).isEmpty());

        bench.save("user.cfg", USERS + after + "\n");
        bench.save("user.cfg", with + after + "\n");

        assertContains(name + " is now a different", bench.refusal(revoked));
    }

    @Test
    void shouldNotBringBackTheRuleOfAGuestThatIsGone() throws IOException {
        String path = "firewall/103.fw";
        bench.save(GUEST, "name: old\n");
        bench.save(path, "[RULES]\nIN ACCEPT -dport 22\n");
        long deleted = bench.save(path, "");
        bench.task(
                "anna@pve",
                "qmdestroy 103",
                files -> {
                    files.delete(path);
                    files.delete(GUEST);
                });

        assertContains("vm 103 was removed", bench.refusal(deleted));
        assertContains(
                "this firewall file would have no guest, and would apply to any future guest",
                forcedFindings(deleted));
    }

    @Test
    void shouldNameEachSecretThatComesBackAndNoneThatGoes() throws IOException {
        bench.save("priv/shadow.cfg", "ben:$5$made-up-1:\n");
        long password = bench.save("priv/shadow.cfg", "ben:$5$made-up-2:\n");
        long issued = bench.save("priv/token.cfg", "ben@pve!a made-up-3\n");
        assertEquals(List.of(), bench.plan(undo -> undo.of(issued)).notes());
        long revoked = bench.save("priv/token.cfg", "");
        bench.save(GUEST, "cipassword: made-up-4\n");
        long setting = bench.save(GUEST, "cipassword: made-up-5\n");

        List<String> notes = new ArrayList<>();
        for (long number : List.of(password, revoked, setting)) {
            notes.addAll(bench.plan(undo -> undo.of(number)).notes());
        }

        assertEquals(
                List.of(
                        "user ben@pve: the undo restores its earlier password",
                        "token ben@pve!a: the undo restores its earlier secret",
                        "vm 103: the undo restores its earlier secret in cipassword"),
                notes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    domains.cfg | openid: sso~\tclient-key made-up | '' | realm sso | client-key
                    storage.cfg | nfs: nas~\tnas_password made-up | '' | storage nas | nas_password
                    status.cfg | opentelemetry: o~\totel-headers made-up | '' | metric-server o | otel-headers
                    GUEST | cipassword: made-up~~[s1]~cipassword: made-up~snaptime: 1 | | vm 103 | cipassword
                    GUEST | cores: 1~~[PENDING]~cipassword: made-up | cores: 1 | vm 103 | cipassword
                    GUEST | cipassword: made-up~cores: 1~~[PENDING]~delete: cipassword | cores: 1 | vm 103 | cipassword
                    """)
    void shouldNameASecretThatWentWithSomethingElse(
            String file, String before, String after, String owner, String setting)
            throws IOException {
        String path = file.replace("GUEST", GUEST);
        bench.save(path, before.replace('~', '\n') + "\n");
        long removed =
                after == null
                        ? bench.task("anna@pve", "qmdestroy 103", files -> files.delete(path))
                        : bench.save(path, after + "\n");

        assertEquals(
                List.of("%s: the undo restores its earlier secret in %s".formatted(owner, setting)),
                bench.plan(undo -> undo.of(removed)).notes());
    }

    private String forcedFindings(long change) throws IOException {
        return bench.plan(true, undo -> undo.of(change)).findings().toString();
    }

    private long task(String task, String configuration) throws IOException {
        return bench.task(
                "anna@pve", task, files -> files.replace(GUEST, Names.toBytes(configuration)));
    }
}
