package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.history.change.ChangeHead;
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

/** Which later changes depend on a change, and how they go with it. In a content, ~ ends a line. */
@Tag("slow")
class DependenceTest {
    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String FIREWALL = "firewall/cluster.fw";
    private static final String USERS = "user.cfg";
    private static final String BEN = "user:ben@pve:1:0::::::~";
    private static final String NAS = "nfs: nas~\tcontent images~";
    private static final String DISK = "scsi0: nas:103/vm-103-disk-0.raw";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.files().makeDirectory("sdn");
        save(GUEST, "cores: 1");
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    [IPSET staff]~192.0.2.1 | [IPSET staff]~198.51.100.0/24 | IN ACCEPT -source +dc/staff
                    [ALIASES]~Home 192.0.2.1 | [ALIASES]~home 198.51.100.0/24 | IN ACCEPT -source dc/Home
                    [group site]~IN DROP | [group site]~IN ACCEPT | GROUP site
                    """)
    void shouldNotPutARuleOntoALaterObjectOfItsName(String old, String later, String rule)
            throws IOException {
        save(FIREWALL, old + "~[RULES]~" + rule);
        long deleted = save(FIREWALL, old + "~[RULES]");
        long removed = save(FIREWALL, "[RULES]");
        long created = save(FIREWALL, later + "~[RULES]");

        assertContains("is now a different object", bench.refusal(deleted));
        assertFalse(bench.plan(true, undo -> undo.of(deleted)).findings().isEmpty());
        cascade(deleted, created, removed);

        assertContains(rule, bench.text(FIREWALL));
        assertContains(old.split("~", -1)[1], bench.text(FIREWALL));
    }

    @ParameterizedTest
    @ValueSource(strings = {"disable", "setting-of-tomorrow 1"})
    void shouldNotAlterAStorageUnderALaterDisk(String setting) throws IOException {
        save("storage.cfg", NAS + "\t" + setting);
        long enabled = save("storage.cfg", NAS);
        long added = save(GUEST, "cores: 1~" + DISK);

        assertContains("vm 103 uses storage nas", bench.refusal(enabled));
        DependentChangesException refused = refusal(enabled);
        assertEquals(List.of(added), numbers(refused.dependents()));
        assertEquals(
                "'jpmxcfs undo %s --force' undoes only this change".formatted(bench.label(enabled)),
                refused.remedy());
        assertEquals(List.of(enabled), numbers(refused.offer().orElseThrow().changes()));

        save(GUEST, "cores: 1");
        bench.undo(enabled);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldNotTakeAUseThatWasBroughtBackForALaterOne(boolean isEditLast, boolean isRestored)
            throws IOException {
        // given
        save("storage.cfg", NAS + "\tserver old");
        long used = save(GUEST, "cores: 1~" + DISK);
        long edited = isEditLast ? 0 : save("storage.cfg", NAS + "\tserver new");
        long deleted = bench.byHand(files -> files.delete(GUEST));
        edited = isEditLast ? save("storage.cfg", NAS + "\tserver new") : edited;
        if (isRestored) {
            bench.carryOut(bench.restoration(bench.guest(103), used, false));
        } else {
            bench.undo(deleted);
        }

        // when
        bench.undo(edited);

        // then
        assertContains(DISK, bench.text(GUEST));
        assertContains("server old", bench.text("storage.cfg"));
    }

    @Test
    void shouldBlameTheChangeThatBeganAUseWhichAnUndoBroughtBack() throws IOException {
        save("storage.cfg", NAS + "\tserver old");
        long edited = save("storage.cfg", NAS + "\tserver new");
        long added = save(GUEST, "cores: 1~" + DISK);
        bench.undo(bench.byHand(files -> files.delete(GUEST)));

        assertEquals(List.of(added), numbers(refusal(edited).dependents()));
    }

    @Test
    void shouldTakeAUseThatAnUndoBeganForALaterOne() throws IOException {
        save("storage.cfg", NAS + "\tserver old");
        long edited = save("storage.cfg", NAS + "\tserver new");
        long detached = bench.undo(save(GUEST, "cores: 1~" + DISK));

        assertContains("unused0: nas:", bench.text(GUEST));
        assertEquals(detached, refusal(edited).dependents().getFirst().number());
    }

    @Test
    void shouldNotRemoveAnObjectUnderAUseOfItsPredecessor() throws IOException {
        save("storage.cfg", NAS);
        save(GUEST, "cores: 1~setting-of-tomorrow: nas");
        long dropped = save(GUEST, "cores: 1");
        save("storage.cfg", "");
        long created = save("storage.cfg", NAS);
        bench.carryOut(bench.plan(true, undo -> undo.of(dropped)));

        assertContains("vm 103 uses storage nas", bench.refusal(created));
    }

    @Test
    void shouldNotRemoveAnHaResourceThatADisabledRuleNames() throws IOException {
        long created = save("ha/resources.cfg", "vm: 103~\tstate ignored");
        save(USERS, "pool:web::103::");
        long named =
                save("ha/rules.cfg", "node-affinity: h~\tdisable~\tnodes a~\tresources vm:103");

        cascade(created, named);
    }

    @Test
    void shouldNotUndoAPartOfTheCreationOfATokenThatWentWithItsUser() throws IOException {
        save(USERS, BEN);
        long created =
                bench.task(
                        "anna@pve",
                        "token",
                        files -> {
                            files.replace(USERS, bytes(BEN + "token:ben@pve!ci:0:1::"));
                            files.replace("priv/token.cfg", bytes("ben@pve!ci made-up"));
                        });
        long removed = save(USERS, "");

        cascade(created, removed);

        assertEquals(BEN.replace("~", ""), bench.text(USERS).strip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"group:ops:::", "pool:ops::::", "role:Ops:VM.Audit:"})
    void shouldTellAnObjectFromALaterOneOfItsName(String object) throws IOException {
        save(USERS, BEN);
        long created = save(USERS, BEN + object);
        long removed = save(USERS, BEN);
        long again = save(USERS, BEN + object);

        assertEquals(List.of(again, removed), numbers(refusal(created).dependents()));
        assertEquals(List.of(again), numbers(refusal(removed).dependents()));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    storage.cfg | nfs: nas~\tcontent images~\tprune-backups keep-daily=30 \
                        | nfs: nas~\tcontent images~\tprune-backups keep-last=1 | GUEST | scsi0: nas:103/vm-103-disk-0.raw | vm 103
                    storage.cfg | nfs: nas~\tcontent backup | nfs: nas~\tcontent backup~\tbwlimit default=1 \
                        | jobs.cfg | vzdump: j~\tall 1~\tstorage nas | job j
                    sdn/zones.cfg | simple: z~\tmtu 1500 | simple: z~\tmtu 150 | sdn/vnets.cfg | vnet: lan~\tzone z | vnet lan
                    firewall/cluster.fw | [ALIASES]~ab 192.0.2.1 | [ALIASES]~ab 192.0.2.9 \
                        | firewall/103.fw | [RULES]~IN DROP -source dc/ab | guest-firewall 103
                    """)
    void shouldOnlyNameTheLaterUsersOfAnObjectThatStaysUsable(
            String path, String before, String after, String laterPath, String later, String user)
            throws IOException {
        save(path, before);
        long edit = save(path, after);
        save(laterPath, later);
        Map<String, String> expected = bench.tree();
        expected.put(path, before.replace('~', '\n') + "\n");

        UndoPlan plan = bench.plan(undo -> undo.of(edit));

        assertContains("is now used by " + user, plan.notes().toString());
        assertTrue(bench.carryOut(plan).done());
        expected.forEach(
                (file, text) -> assertEquals(text, assertDoesNotThrow(() -> bench.text(file))));
    }

    @Test
    void shouldNotOfferToDetachADiskForTheSakeOfAnEdit() throws IOException {
        save("storage.cfg", NAS);
        long edit = save(GUEST, "cores: 2");
        long later = save(GUEST, "cores: 4~" + DISK);

        DependentChangesException refused = refusal(edit);

        assertTrue(refused.offer().isEmpty());
        assertEquals(
                "'jpmxcfs undo %s --setting=cores' reverts the conflicting settings of the later change first"
                        .formatted(bench.label(later)),
                refused.remedy());
        bench.carryOut(
                bench.plan(
                        new UndoOptions(false).withSettings(List.of("cores")),
                        undo -> undo.of(later)));
        bench.undo(edit);
        assertEquals("cores: 1\n" + DISK + "\n", bench.text(GUEST));
    }

    @Test
    void shouldOfferToPutADiskBackOnItsBusAndKeepUnrelatedEdits() throws IOException {
        save("storage.cfg", NAS);
        String other = DISK.replace("scsi0", "virtio0");
        save(GUEST, "boot: order=scsi0~cores: 1~" + DISK);
        long detached = save(GUEST, "cores: 1~" + DISK.replace("scsi0", "unused0"));
        long attached = save(GUEST, "cores: 1~" + other);
        save(GUEST, "cores: 2~" + other);
        assertContains("in another slot, by anna@pve", bench.refusal(detached));
        assertContains("in change " + bench.label(attached), bench.refusal(detached));
        long boots = save(GUEST, "boot: order=virtio0~cores: 2~" + other);
        save(GUEST, "boot: order=virtio0~cores: 2~" + other + "~~[PENDING]~delete: cores");

        assertContains(" while the guest is stopped", refusal(detached).remedy());
        cascade(detached, boots, attached);

        for (String line : List.of("boot: order=scsi0", "cores: 2", DISK, "delete: cores")) {
            assertContains(line, bench.text(GUEST));
        }
    }

    @Test
    void shouldNotOfferAFirstStepAfterWhichTheUndoIsStillRefused() throws IOException {
        save("storage.cfg", NAS);
        long edit = save(GUEST, "cores: 2~memory: 512");
        save(GUEST, "cores: 2~memory: 1024~" + DISK);
        save(GUEST, "cores: 4~memory: 1024~" + DISK);

        assertFalse(bench.refusal(edit).contains("jpmxcfs undo"), bench.refusal(edit));
    }

    @Test
    void shouldNotOfferToDetachAnotherDiskThanThatOfTheChange() throws IOException {
        save("storage.cfg", NAS);
        long added = save(GUEST, "cores: 2~" + DISK);
        save(GUEST, "cores: 4~" + DISK + "~scsi1: nas:103/vm-103-disk-1.raw");

        assertTrue(refusal(added).offer().isEmpty());
    }

    @Test
    void shouldNotOfferToDeleteAFileThatCameBackAfterARename() throws IOException {
        String edited = "[OPTIONS]~enable: 1~policy_in: ACCEPT";
        save(FIREWALL, "[OPTIONS]~enable: 1");
        long edit = save(FIREWALL, edited);
        bench.byHand(files -> files.move(FIREWALL, FIREWALL + ".old"));
        save(FIREWALL, edited);

        assertFalse(bench.refusal(edit).contains("--cascade"), bench.refusal(edit));
        assertTrue(refusal(edit).offer().isEmpty());
        bench.carryOut(cascading(false, edit));
        assertEquals("(missing)", bench.text(FIREWALL));
    }

    @Test
    void shouldBlameTheCreationOfAnObjectThatExistsAgain() throws IOException {
        save(USERS, BEN + "group:dev::old:");
        long removed = save(USERS, BEN);
        long created = save(USERS, BEN + "group:dev:::");
        long joined = save(USERS, BEN + "group:dev:ben@pve::");

        assertContains("in change " + bench.label(created), bench.refusal(removed));
        cascade(removed, joined, created);
    }

    @Test
    void shouldNotOfferToRemoveAGuestForTheSakeOfAStorage() throws IOException {
        save("storage.cfg", "");
        long created = save("storage.cfg", NAS);
        save("nodes/a/qemu-server/104.conf", "scsi0: nas:104/vm-104-disk-0.raw");

        DependentChangesException refused = refusal(created);

        assertTrue(refused.offer().isEmpty());
        assertFalse(refused.remedy().contains("--cascade"), refused.remedy());
    }

    @Test
    void shouldNotOfferToRemoveAUserForTheSakeOfAnEdit() throws IOException {
        save(USERS, BEN);
        long edit = save(USERS, BEN.replace(":1:0:", ":1:5:"));
        save(USERS, BEN.replace(":1:0:", ":1:9:") + "user:eve@pve:1:0::::::");

        String remedy = refusal(edit).remedy();

        assertFalse(remedy.contains("--cascade") || remedy.contains("restore"), remedy);
    }

    @Test
    void shouldNotBringBackAnObjectWhoseNameWasRemovedAgain() throws IOException {
        save("storage.cfg", NAS);
        long first = save("storage.cfg", "");
        long created = save("storage.cfg", NAS);
        long second = save("storage.cfg", "");

        cascade(first, second, created);
    }

    @Test
    void shouldBlameTheChangeThatRemovedAnObjectWithoutSettings() throws IOException {
        save(USERS, BEN + "group:ops:ben@pve::");
        long left = save(USERS, BEN + "group:ops:::");
        long removed = save(USERS, BEN);

        assertEquals(List.of(removed), numbers(refusal(left).dependents()));
    }

    @Test
    void shouldTellWhichOfTwoRemovedObjectsAnUndoHasBroughtBack() throws IOException {
        save(USERS, BEN + "group:ops:::~acl:1:/:@ops:Administrator:");
        long revoked = save(USERS, BEN + "group:ops:::");
        long first = save(USERS, BEN);
        save(USERS, BEN + "group:ops:::");
        long undo = bench.undo(save(USERS, BEN));
        assertContains("group ops is now a different", bench.refusal(revoked));

        bench.undo(undo);
        bench.undo(first);

        bench.undo(revoked);
    }

    @ParameterizedTest(name = "{2}, then {4}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    GUEST | cores: 1 | cores: 2 | jobs.cfg | vzdump: j~\tvmid 103
                    GUEST | memory: 104 | memory: 512 | nodes/a/qemu-server/104.conf | cores: 1
                    GUEST | name: web~tags: web | name: db | user.cfg | pool:web::::
                    GUEST | net0: e1000,tag=7 | cores: 1 | user.cfg | pool:tag::::
                    user.cfg | '' | pool:ops:::: | user.cfg | pool:ops::::~group:ops:::
                    GUEST | bios: ovmf | cores: 1 | user.cfg | role:OVMF:VM.Audit:
                    user.cfg | '' | pool:ben:::: | user.cfg | user:ben@pve:1:0::::::~pool:ben::::
                    user.cfg | user:ben@pve:0:0:::::: | user:ben@pve:1:0:::::: \
                        | user.cfg | user:ben@pve:1:0::::::~acl:1:/:ben@pve:PVEAuditor:
                    sdn/vnets.cfg | '' | vnet: lan | GUEST | #on lan~net0: e1000,bridge=lan-2
                    storage.cfg | nfs: nas~\tcontent images,iso | nfs: nas~\tcontent images \
                        | GUEST | scsi0: nas:103/vm-103-disk-0.raw
                    firewall/103.fw | '' | [ALIASES]~a 192.0.2.1 \
                        | firewall/cluster.fw | [ALIASES]~a 192.0.2.2~[RULES]~IN DROP -source a
                    """)
    void shouldUndoDespiteAnIndependentChange(
            String path, String before, String after, String laterPath, String later)
            throws IOException {
        save(path, before);
        long change = save(path, after);
        save(laterPath, later);

        bench.undo(change);
    }

    @Test
    void shouldTakeBackTheDependentsOfDependentsAndNothingElse() throws IOException {
        save("sdn/vnets.cfg", "");
        save("sdn/zones.cfg", "");
        Map<String, String> before = bench.tree();
        long zone = save("sdn/zones.cfg", "simple: z");
        long vnet = save("sdn/vnets.cfg", "vnet: lan~\tzone z");
        long card = save(GUEST, "cores: 1~net0: e1000,bridge=lan");
        save(GUEST, "cores: 2~net0: e1000,bridge=lan");

        assertContains(
                "'jpmxcfs undo %s --cascade' undoes this change together with %s, %s"
                        .formatted(bench.label(zone), bench.label(card), bench.label(vnet)),
                bench.refusal(zone));
        cascade(zone, card, vnet);

        assertEquals("cores: 2\n", bench.text(GUEST));
        assertEquals(before.get("sdn/zones.cfg"), bench.text("sdn/zones.cfg"));
    }

    @Test
    void shouldNotAdviseAnUndoThatIsRefused() throws IOException {
        save("storage.cfg", NAS);
        String other = "nodes/a/qemu-server/104.conf";
        String disk = "scsi0: nas:104/vm-104-disk-0.raw,size=";
        long created = save(other, disk + "1G");
        bench.task("anna@pve", "resize 104", files -> files.replace(other, bytes(disk + "2G")));

        DependentChangesException refused = refusal(created);

        assertTrue(refused.offer().isEmpty());
        assertFalse(refused.remedy().contains("jpmxcfs undo"), refused.remedy());
    }

    @Test
    void shouldSayWhatBlocksACascadeAndForceOnlyThat() throws IOException {
        save("storage.cfg", "");
        long created = save("storage.cfg", NAS);
        long added = save(GUEST, "cores: 1~" + DISK);

        RefusedException refused =
                assertThrows(RefusedException.class, () -> cascading(false, created));
        UndoPlan forced = cascading(true, created);

        // The detached disk stays on the storage.
        assertContains(
                "with " + bench.label(added) + ": the undo would cause a problem",
                refused.reason());
        assertEquals(List.of(added, created), numbers(forced.changes()));
        assertContains("names storage nas", forced.findings().toString());
    }

    @Test
    void shouldCascadeFromOneSettingToWholeChanges() throws IOException {
        long both = save(GUEST, "cores: 2~memory: 512");
        long later = save(GUEST, "cores: 4~memory: 512~onboot: 1");
        UndoOptions options = new UndoOptions(false).withSettings(List.of("cores"));

        DependentChangesException refused =
                assertThrows(
                        DependentChangesException.class,
                        () -> bench.plan(options, undo -> undo.of(both)));
        bench.carryOut(refused.offer().orElseThrow());

        assertEquals(List.of(later), numbers(refused.dependents()));

        assertContains(" --setting=cores --cascade' undoes both", refused.remedy());
        assertEquals("cores: 1\nmemory: 512\n", bench.text(GUEST));
    }

    @Test
    void shouldNotExchangeAGuestForAnEarlierOneInACascade() throws IOException {
        save(USERS, BEN + "acl:1:/vms/103:ben@pve:PVEAuditor:");
        long revoked = save(USERS, BEN);
        bench.task("anna@pve", "qmdestroy 103", files -> files.delete(GUEST));
        save(GUEST, "name: other");

        assertTrue(refusal(revoked).offer().isEmpty());
        assertContains(
                "would replace vm 103",
                assertThrows(RefusedException.class, () -> cascading(true, revoked)).reason());
    }

    @Test
    void shouldNotCascadeBeyondItsLimit() throws IOException {
        long first = save(GUEST, "cores: 1~memory: 512");
        for (int i = 0; i <= Dependence.DEPENDENTS_MAX; i++) {
            save(GUEST, "cores: 1~memory: " + (1024 + i));
        }

        assertContains(
                "more than 100 later changes depend on this change",
                assertThrows(RefusedException.class, () -> cascading(false, first)).reason());
    }

    @Test
    void shouldRefuseAFindingThatOnlyResemblesAnEarlierOne() throws IOException {
        save("nodes/a/qemu-server/104.conf", "net0: virtio=BC:24:11:00:00:01");
        save(GUEST, "net0: virtio=BC:24:11:00:00:01");
        long fixed = save(GUEST, "cores: 1");
        save("nodes/a/qemu-server/104.conf", "cores: 1");
        save("nodes/a/qemu-server/105.conf", "net0: virtio=BC:24:11:00:00:01");

        assertContains("the undo would cause a problem", bench.refusal(fixed));
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ha/groups.cfg | group: pref~\tnodes a:2,gone | '' | node gone
                    storage.cfg | '' | nfs: nas~\tcontent images | storage nas
                    GUEST | cores: 1~vcpus: 2 | cores: 2~vcpus: 2 | vcpus exceeds
                    """)
    void shouldGoBackToAFindingThatWasThereBefore(
            String path, String before, String after, String finding) throws IOException {
        save("nodes/a/qemu-server/104.conf", "scsi0: nas:104/vm-104-disk-0.raw");
        save(path, before);
        long change = save(path, after);

        UndoPlan plan = bench.plan(undo -> undo.of(change));

        assertEquals(List.of(), plan.findings());
        assertContains(
                "the undo also restores a problem that existed before the change",
                plan.notes().toString());
        assertContains(finding, plan.notes().toString());
    }

    /** Takes back a change with its dependents, which must be these, newest first. */
    private void cascade(long change, Long... dependents) throws IOException {
        DependentChangesException refused = refusal(change);
        assertEquals(List.of(dependents), numbers(refused.dependents()), refused.getMessage());
        assertTrue(bench.carryOut(refused.offer().orElseThrow()).done());
    }

    private UndoPlan cascading(boolean isForced, long change) throws IOException {
        return bench.plan(new UndoOptions(isForced).withCascade(true), undo -> undo.of(change));
    }

    private DependentChangesException refusal(long change) {
        return assertThrows(
                DependentChangesException.class, () -> bench.plan(undo -> undo.of(change)));
    }

    private static List<Long> numbers(List<ChangeHead> changes) {
        return changes.stream().map(ChangeHead::number).toList();
    }

    private long save(String path, String content) throws IOException {
        return bench.save(path.replace("GUEST", GUEST), content.replace('~', '\n') + "\n");
    }

    private static byte[] bytes(String content) {
        return Names.toBytes(content.replace('~', '\n') + "\n");
    }
}
