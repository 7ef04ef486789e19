package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.proxmox.SdnModel.APPLIED;
import static org.jpmxcfs.fuse.proxmox.SdnModel.IN_POOL;
import static org.jpmxcfs.fuse.proxmox.SdnModel.USERS;
import static org.jpmxcfs.fuse.proxmox.SdnModel.VNETS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.SdnModel;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An object of SDN goes back with its permissions and pool entries. */
@Tag("slow")
class SdnUndoTest {
    private static final Set<String> IN_ZA = Set.of("za/vault NoAccess", "za/vault pool");
    private static final Set<String> IN_ZB = Set.of("zb/vault NoAccess", "zb/vault pool");

    enum Way {
        UNDO_SINCE,
        RESTORE_TREE,
        RESTORE_SDN
    }

    @FunctionalInterface
    private interface Request {
        void on(SdnModel sdn) throws IOException;
    }

    private UndoBench bench;
    private SdnModel sdn;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        sdn = new SdnModel(bench.files());
        start = send(SdnModel::begin);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldBringBackADeletedVnetWithWhatTheApplyHasDropped() throws IOException {
        long deletion = send(it -> it.delete("vault"));
        send(SdnModel::apply);
        String cause = "(vnet vault was removed in change " + bench.label(deletion) + ")";
        assertEquals(
                List.of(
                        "pool lab: network dropped by Proxmox " + cause,
                        "permission /sdn/zones/za/vault carl@pve: NoAccess dropped by Proxmox "
                                + cause),
                bench.newestWords().stream().filter(line -> !line.startsWith("sdn")).toList());
        bench.answerByScript("exit 1"); // the API would refuse a network that is not applied

        UndoPlan plan = bench.plan(undo -> undo.of(deletion));

        assertEquals(List.of(SdnObjects.APPLY_NOTE), plan.notes());
        assertEquals(List.of(USERS, VNETS), bench.carryOut(plan).written());
        assertEquals(IN_ZA, sdn.entries());
        send(SdnModel::apply);
        assertEquals(IN_ZA, sdn.entries());
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void shouldBringBackADeletedVnetInEachWay(Way way) throws IOException {
        send(it -> it.delete("vault"));
        send(SdnModel::apply);

        List<String> notes = goBack(way, start);

        assertEquals(IN_ZA, sdn.entries());
        assertTrue(notes.contains(SdnObjects.APPLY_NOTE), notes::toString);
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void shouldKeepAMovedVnetBarredBeforeAndAfterTheNextApply(Way way) throws IOException {
        send(it -> it.place("vault", "zb"));
        send(SdnModel::apply);

        goBack(way, start);

        assertEquals(IN_ZB, sdn.entries());
        send(SdnModel::apply);
        assertEquals(IN_ZA, sdn.entries());
    }

    @ParameterizedTest
    @EnumSource(names = {"UNDO_SINCE", "RESTORE_TREE"})
    void shouldLeaveTheZonesToAProxmoxWhoseApplyMovesNothing(Way way) throws IOException {
        bench.install(new ProxmoxRelease(9, 2));
        send(it -> it.toggle("vault", "NoAccess"));
        send(it -> it.place("vault", "zb"));
        send(it -> it.write(APPLIED, it.text(APPLIED).replace("za", "zb")));

        goBack(way, start);

        assertEquals(IN_ZA, sdn.entries());
    }

    @Test
    void shouldGoBackPastADeletionAndANewVnetOfTheSameName() throws IOException {
        send(it -> it.delete("vault"));
        send(it -> it.toggle("vault", "PVESDNUser"));
        send(SdnModel::apply);
        send(it -> it.place("vault", "za"));

        goBack(Way.UNDO_SINCE, start);

        assertEquals(IN_ZA, sdn.entries());
    }

    @Test
    void shouldPutTheEntriesIntoTheZoneInWhichAVnetReturns() throws IOException {
        long move = send(it -> it.place("vault", "zb"));
        long deletion = send(it -> it.delete("vault"));
        send(SdnModel::apply);

        bench.undo(deletion);
        assertEquals(IN_ZB, sdn.entries());

        bench.undo(move);
        assertEquals(IN_ZA, sdn.entries());
    }

    @Test
    void shouldUndoEditsOfPermissionsThatAnApplyHasMovedSince() throws IOException {
        long revocation = send(it -> it.toggle("vault", "NoAccess"));
        long grant = send(it -> it.toggle("vault", "PVESDNUser"));
        send(it -> it.place("vault", "zb"));
        send(SdnModel::apply);

        bench.undo(revocation);
        bench.undo(grant);

        assertEquals(IN_ZB, sdn.entries());
    }

    @Test
    void shouldNotGiveEffectToAGrantThatNamedAWrongZone() throws IOException {
        String wrong = "acl:1:/sdn/zones/zb/vault:carl@pve:PVESDNAdmin:\n";
        long before = bench.save(USERS, bench.text(USERS) + wrong);
        bench.save(USERS, bench.text(USERS).replace(wrong, ""));

        goBack(Way.UNDO_SINCE, before);

        assertTrue(bench.text(USERS).contains(wrong), bench.text(USERS));
    }

    @ParameterizedTest
    @CsvSource({
        "zones, simple: zb, zones/zb",
        "controllers, evpn: ctl, controllers/ctl",
        "fabrics, ospf_fabric: fab, fabrics/fab",
        "route-maps, route-map-entry: out_10, route-maps/out",
        "prefix-lists, prefix-list: own, prefix-lists/own"
    })
    void shouldBringBackThePermissionsOfEachType(String type, String header, String place)
            throws IOException {
        String path = "sdn/" + type + ".cfg";
        String others = type.equals("zones") ? "simple: za\n\n" : "";
        String users = bench.text(USERS);
        String grant = "acl:1:/sdn/" + place + ":carl@pve:PVESDNAdmin:\n";
        bench.save(path, others + header + "\n\tmtu 1500\n");
        bench.save(USERS, users + grant);
        long deletion = bench.save(path, others);
        send(it -> {
            it.write(USERS, users);
            it.write(APPLIED, it.text(APPLIED) + "\n");
        });

        bench.undo(deletion);

        assertEquals(users + grant, bench.text(USERS));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNDO_SINCE", "RESTORE_SDN"})
    void shouldNotRestoreThePermissionOfARemovedUser(Way way) throws IOException {
        long deletion = send(it -> it.delete("vault"));
        send(SdnModel::apply);
        bench.save(USERS, bench.text(USERS).replaceFirst("user:carl.*\n", ""));

        if (way == Way.RESTORE_SDN) {
            goBack(way, start);
        } else {
            bench.undo(deletion);
        }

        assertEquals(Set.of("za/vault pool"), sdn.entries());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRestoreTheLastEntriesOfAVnetIfOnlySdnIsNamed(boolean dropsEntries)
            throws IOException {
        send(it -> it.toggle("vault", "NoAccess"));
        long open = send(it -> it.toggle("vault", "PVESDNUser"));
        send(it -> it.toggle("vault", "PVESDNUser"));
        send(it -> it.toggle("vault", "NoAccess"));
        send(it -> it.delete("vault"));
        send(dropsEntries ? SdnModel::apply : it -> it.write(APPLIED, "{}"));

        goBack(Way.RESTORE_SDN, open);

        assertEquals(IN_ZA, sdn.entries());
    }

    @Test
    void shouldNotTakeARevocationForTheWorkOfAnApply() throws IOException {
        long deletion = send(it -> it.delete("vault"));
        send(it -> it.toggle("vault", IN_POOL));
        send(SdnModel::apply);

        bench.undo(deletion);

        assertEquals(Set.of("za/vault NoAccess"), sdn.entries());
    }

    @Test
    void shouldRefuseAnApplyAloneButLeaveItInASelection() throws IOException {
        long move = send(it -> it.place("vault", "zb"));
        long apply = send(SdnModel::apply);
        long deletion = send(it -> it.delete("vault"));
        send(SdnModel::apply);

        assertEquals(List.of(UndoPlan.ONLY_STATE), goBack(Way.UNDO_SINCE, deletion));
        bench.undo(deletion);
        assertTrue(bench.refusal(apply).endsWith("then apply SDN again"), bench.refusal(apply));
        bench.undo(move);
    }

    @Test
    void shouldReturnDroppedEntriesToAVnetThatWasCreatedAgainIfTheFileIsNamed() throws IOException {
        send(it -> it.delete("vault"));
        long apply = send(SdnModel::apply);
        send(it -> it.place("vault", "za"));

        bench.carryOut(bench.plan(true, undo -> undo.of(apply, new Subject.OfPath(USERS))));

        assertEquals(IN_ZA, sdn.entries());
    }

    @Test
    void shouldNotAdviseToRestoreTheAppliedConfiguration() throws IOException {
        send(it -> it.place("vault", "zb"));
        send(SdnModel::apply);

        assertFalse(bench.restoration("", start, false).kept().get(APPLIED).contains("restore"));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNDO_SINCE", "RESTORE_TREE"})
    void shouldEndAsBeforeAfterAnyRequestsAndAnApply(Way way) throws IOException {
        Random random = TestSeed.random();
        for (int round = 0; round < 20; round++) {
            long before = send(SdnModel::apply);
            Map<String, String> vnets = sdn.applied();
            Set<String> entries = sdn.entries();
            for (int step = 0; step < 8; step++) {
                sendAny(random);
            }

            goBack(way, before);
            send(SdnModel::apply);

            assertEquals(vnets, sdn.applied(), bench.story());
            assertEquals(entries, sdn.entries(), bench.story());
            assertEquals(List.of(), ConfigCheck.of(ConfigCheck.read(bench.files()), "a"));
            sendAny(random);
        }
    }

    private void sendAny(Random random) throws IOException {
        String vnet = random.nextBoolean() ? "vault" : "dmz";
        int choice = random.nextInt(7);
        if (choice < 2) {
            send(SdnModel::apply);
        } else if (choice < 4 && sdn.applied().containsKey(vnet)) {
            String role = List.of("NoAccess", "PVESDNUser", IN_POOL).get(random.nextInt(3));
            send(it -> it.toggle(vnet, role));
        } else if (choice == 4 && sdn.pending().containsKey(vnet)) {
            send(it -> it.delete(vnet));
        } else {
            boolean isInZa = Optional.ofNullable(sdn.pending().get(vnet)).equals(Optional.of("za"));
            send(it -> it.place(vnet, isInZa ? "zb" : "za"));
        }
    }

    private long send(Request request) throws IOException {
        return bench.task("anna@pve", "sdn", files -> request.on(new SdnModel(files)));
    }

    /** Returns the notes. */
    private List<String> goBack(Way way, long index) throws IOException {
        if (way == Way.UNDO_SINCE) {
            UndoReport report = bench.undoAllAfter(index);
            assertEquals(List.of(), report.skipped(), bench.story());
            return report.preview().notes();
        }
        Subject subject = new Subject.OfPath(way == Way.RESTORE_SDN ? "sdn" : "");
        Restoration restoration = bench.restoration(subject, index, false);
        assertEquals(Map.of(), bench.carryOut(restoration));
        return restoration.files().notes();
    }
}
