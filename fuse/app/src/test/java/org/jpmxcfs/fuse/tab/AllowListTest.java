package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.guestUndo;
import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.jpmxcfs.fuse.tab.TabAsks.wholeUndo;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the tab hides of single changes. The tests share one history, and only read it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AllowListTest {
    private static final String DB = ClusterStory.vm("node1", 101);
    private static final String NOT_RECORDING = "the history on node1 is not up to date: ";
    private static final String FIREWALL = "firewall/103.fw";
    private static final String ALL_GUESTS =
            "/vms/0=VM.Audit /vms/100=VM.Audit /vms/101=VM.Audit /vms/103=VM.Audit";
    private static final String EVERYTHING =
            ALL_GUESTS
                    + " /=Sys.Audit /*=Sys.Audit,Datastore.Audit,SDN.Audit,Pool.Audit,Mapping.Audit";
    private static final TabUser OWNER = user("carol@pve", "/vms/100=VM.Audit");
    private static final TabUser AUDITOR = user("carol@pve", EVERYTHING);

    private final Map<String, Long> numbers = new HashMap<>();
    private TabStory history;
    private HistoryView view;

    @BeforeAll
    void write(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
        ClusterStory story = history.story();
        String unreadable = Names.ofBytes(RemovedContent.ofSize(80));
        for (String path :
                List.of(
                        "sdn/.running-config",
                        "mapping/pci.cfg",
                        "status.cfg",
                        "storage.cfg",
                        "nodes/node1/qemu-server/102.conf")) {
            save(path, path, unreadable);
        }
        save("subnet", "sdn/subnets.cfg", "subnet: z-10.0.0.0-24\n\tvnet v\n");
        save("vnet", "sdn/vnets.cfg", "vnet: v\n\tzone z\n");
        save("web", WEB, "cores: 1\n");
        save("db", DB, "cores: 1\nscsi1: nas:vm-101-disk-1,size=8G\n");
        story.later(story.task("bob@pve", "qmmove 101-scsi1>100-scsi0"))
                .save(DB, "cores: 1\n")
                .save(WEB, "cores: 1\nscsi0: nas:vm-100-disk-0,size=8G\n");
        note("disk");
        story.later(story.task("bob@pve", "qmconfig 101"))
                .edit(DB, "cores: 1", "cores: 2")
                .edit(WEB, "cores: 1", "cores: 2");
        note("both");
        save("pending", WEB, story.files().get(WEB) + "\n[PENDING]\nmemory: 512\n");
        story.later(ClusterStory.worker("bob@pve", "")).edit(WEB, "\n[PENDING]\n", "");
        save("key", DB, "cores: 2\nargs: -x password=SECRET\n");
        save("note", WEB, "#password: SECRET\n" + story.files().get(WEB));
        story.later(ClusterStory.worker("bob@pve", "")).edit(WEB, "#password: SECRET\n", "");
        note("note");

        save("draft", "SECRET.txt", "[global]\n");
        story.later(ClusterStory.VIM).move("SECRET.txt", "ceph.conf");
        note("moved");
        save("104", ClusterStory.vm("node1", 104), "cores: 1\n");
        story.later(ClusterStory.VIM).move(ClusterStory.vm("node1", 104), "SECRET.conf");
        note("aside");

        save("103", ClusterStory.vm("node1", 103), "cores: 1\n");
        save("earlier firewall", FIREWALL, "[RULES]\nIN DROP\n");
        story.later(ClusterStory.VIM).delete(ClusterStory.vm("node1", 103));
        save("103", ClusterStory.vm("node1", 103), "cores: 2\n");
        save("firewall", FIREWALL, "[RULES]\nIN DROP\nIN ACCEPT\n");

        save("left over", "firewall/105.fw", "[OPTIONS]\nenable: 1\n");
        story.later(story.task("bob@pve", "qmcreate 105"))
                .delete("firewall/105.fw")
                .save(ClusterStory.vm("node1", 105), "cores: 1\n")
                .save("firewall/105.fw", "[OPTIONS]\ndhcp: 1\n");
        note("replaced");

        save("users", "user.cfg", "group:g:::\npool:p::::\n");
        save("group", "user.cfg", "group:g::a:\npool:p::::\n");
        save("pool", "user.cfg", "group:g::a:\npool:p:a:::\n");
        save("options", "datacenter.cfg", "keyboard: de\n");
        save("proxy", "datacenter.cfg", "http_proxy: http://me:SECRET@proxy\nkeyboard: de\n");
        save("text", "notes.txt", "a\n");

        long first = story.lastIndex() + 1;
        StringBuilder mappings = new StringBuilder();
        for (int i = 0; i <= 100; i++) {
            mappings.append("m%d\n\tdescription a\n\n".formatted(i));
        }
        story.later(ClusterStory.worker("", "")).save("mapping/usb.cfg", mappings.toString());
        note("large");
        story.name(first, story.lastIndex(), "bob@pve", "192.0.2.9");
        view = story.view();
    }

    @AfterAll
    void close() throws IOException {
        view.close();
        history.close();
    }

    @ParameterizedTest
    @CsvSource({
        "sdn/.running-config, /sdn=SDN.Audit, /=Sys.Audit /*= /sdn/zones=SDN.Audit",
        "mapping/pci.cfg, /*=Mapping.Audit, /=Sys.Audit /*=Mapping.Audit /mapping/pci/gpu=",
        "status.cfg, /=Sys.Audit, /=Sys.Syslog /*=Sys.Audit",
        "storage.cfg, '" + EVERYTHING + "', '" + EVERYTHING + " /storage/nas='",
        "nodes/node1/qemu-server/102.conf, /vms/102=VM.Audit, /vms/100=VM.Audit",
        "vnet, /sdn/zones/z/v=SDN.Audit, /sdn/zones/z=SDN.Audit",
        "subnet, /sdn/zones/z/v=SDN.Allocate, /sdn/zones/z/w=SDN.Allocate"
    })
    void shouldShowAChangeOnlyWithItsPrivileges(String name, String enough, String tooLittle)
            throws IOException {
        assertEquals(1, allowed(user("c@pve", enough)).objectsOf(change(name)).size());
        assertEquals(List.of(), allowed(user("c@pve", tooLittle)).objectsOf(change(name)));
    }

    @ParameterizedTest
    @CsvSource({
        "/vms/100=VM.Audit, vm **********, vm 100",
        "/vms/101=VM.Audit, vm 101, vm **********"
    })
    void shouldMaskTheOtherGuestOfAReassignedDisk(String privilege, String from, String to)
            throws IOException {
        List<String> guests =
                allowed(user("c@pve", privilege)).objectsOf(change("disk")).stream()
                        .flatMap(object -> object.events().stream())
                        .filter(Event.DiskReassigned.class::isInstance)
                        .map(Event.DiskReassigned.class::cast)
                        .flatMap(disk -> Stream.of(disk.source(), disk.target()))
                        .map(ObjectKey::toString)
                        .toList();

        assertEquals(List.of(from, to), guests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"moved", "aside"})
    void shouldNotNameTheOtherPathOfAMovedFile(String name) throws IOException {
        List<Row> rows = rows(AUDITOR, name, "");

        assertFalse(rows.isEmpty());
        assertFalse(rows.toString().contains("SECRET"), rows::toString);
    }

    @Test
    void shouldShowARequestOnlyToWhoReadsTheLogAndAllItsObjects() throws IOException {
        assertTrue(showsRequest("/=Sys.Syslog " + ALL_GUESTS));
        assertFalse(showsRequest(ALL_GUESTS));
        assertFalse(showsRequest("/=Sys.Syslog /vms/100=VM.Audit"));
    }

    private boolean showsRequest(String privileges) throws IOException {
        AllowList allowed = allowed(user("c@pve", privileges));
        return allowed.showsRequestOf(change("both"), allowed.objectsOf(change("both")));
    }

    @ParameterizedTest
    @CsvSource({
        "bob@pve, /vms/101=VM.Audit, true",
        "carol@pve, /vms/101=VM.Audit /nodes/node1=Sys.Audit, true",
        "carol@pve, /vms/101=VM.Audit, false",
        "bob@pve, /vms/100=VM.Audit, false"
    })
    void shouldNameATaskOnlyIfProxmoxListsItAndItsGuest(
            String name, String privileges, boolean isNamed) throws IOException {
        assertEquals(
                Optional.of("qmconfig 101").filter(_ -> isNamed),
                allowed(user(name, privileges))
                        .task(change("both").head())
                        .map(task -> task.type() + " " + task.id()));
    }

    @Test
    void shouldUndoAsAWholeOnlyWhatIsShownAsAWhole() throws IOException {
        assertTrue(allowed(AUDITOR).showsAllOf(change("both")));
        assertFalse(allowed(OWNER).showsAllOf(change("both")));
        assertFalse(allowed(AUDITOR).showsAllOf(change("status.cfg")));
        assertFalse(allowed(AUDITOR).showsAllOf(change("key")));
    }

    @Test
    void shouldHideUserAndAddressInTheSearchAndInTheRowThatCountsTheRest() throws IOException {
        TabUser ofLog = user("c@pve", "/=Sys.Syslog /*=Mapping.Audit");
        Row rest = rows(ofLog, "large", "192.0.2.9").get(100);
        String hidden = rows(AUDITOR, "large", "").get(100).toString();

        assertEquals(
                List.of("and 1 more", "bob@pve", "192.0.2.9"),
                List.of(rest.object(), rest.user(), rest.client()));
        assertFalse(hidden.contains("bob@pve") || hidden.contains("192.0.2.9"), hidden);
        assertEquals(List.of(), rows(AUDITOR, "large", "192.0.2.9"));
    }

    @Test
    void shouldNotNameAnEarlierGuestsSettingThatACreationHasRemoved() throws IOException {
        String shown = rows(user("c@pve", "/vms/105=VM.Audit"), "replaced", "").toString();

        assertTrue(shown.contains("dhcp") && !shown.contains("name=enable"), shown);
    }

    @Test
    void shouldHideWhoAppliedAPendingValue() throws IOException {
        TabBlame blame =
                TabBlame.of("node1", view, view.guests().withId(100).getFirst(), allowed(OWNER));

        assertEquals(
                List.of(AllowList.ANOTHER_USER),
                blame.settings().stream()
                        .map(TabBlame.Line::appliedBy)
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    @Test
    void shouldNotAnswerWhileTheObserverHasLostTrack() throws IOException {
        HistoryTab tab = history.tabOn(history.tab().tree(), Optional.of("the disk is full"), true);

        RefusedException refused =
                assertThrows(RefusedException.class, () -> tab.blame(OWNER, 100));

        assertEquals(NOT_RECORDING + "the disk is full", refused.getMessage());
        assertThrows(
                RefusedException.class, () -> tab.changes(listing(OWNER, TabStory.ofGuest(100))));
        assertEquals(List.of(), tab.periods());
    }

    @Test
    void shouldWarnWithTheRowsOfANodeWithoutQuorum() throws IOException {
        TabChanges before = history.tab().changes(listing(OWNER, TabStory.ofGuest(100)));

        TabChanges page = withoutQuorum().changes(listing(OWNER, TabStory.ofGuest(100)));

        assertEquals(NOT_RECORDING + "no quorum", page.warning());
        assertEquals(List.of(page.warning(), TabStory.NOTE), page.notes());
        assertEquals("", before.warning());
        assertFalse(page.changes().isEmpty());
        assertEquals(before.changes(), page.changes());
    }

    @Test
    void shouldGiveAUserWithoutPrivilegesNothingWithoutQuorum() throws IOException {
        HistoryTab tab = withoutQuorum();
        TabUser nobody = user("eve@pve", "/=");

        List<Row> rows = tab.changes(listing(nobody, TabStory.ofGuest(0))).changes();

        assertEquals(List.of(), rows.stream().filter(row -> row.number() != 0).toList());
        assertThrows(
                RefusedException.class, () -> tab.changes(listing(nobody, TabStory.ofGuest(100))));
        assertThrows(RefusedException.class, () -> tab.blame(nobody, 100));
    }

    @Test
    void shouldPlanNoUndoWithoutQuorum() throws IOException {
        HistoryTab tab = withoutQuorum();

        RefusedException ofGuest =
                assertThrows(
                        RefusedException.class,
                        () -> tab.undo(guestUndo(OWNER, 100, numbers.get("both"), List.of())));
        RefusedException ofPool =
                assertThrows(
                        RefusedException.class,
                        () -> tab.plan(wholeUndo(AUDITOR, numbers.get("pool"))));

        assertEquals(NOT_RECORDING + "no quorum", ofGuest.reason());
        assertEquals(NOT_RECORDING + "no quorum", ofPool.reason());
    }

    private HistoryTab withoutQuorum() throws IOException {
        return history.tabOn(history.tab().tree(), Optional.of("no quorum"), false);
    }

    @Test
    void shouldPlanNoRequestForAnotherGuestOrWithASecret() throws IOException {
        HistoryTab tab = history.tab();

        TabUndo secret = tab.undo(guestUndo(OWNER, 100, numbers.get("note"), List.of()));
        TabUndo part = tab.undo(guestUndo(OWNER, 100, numbers.get("both"), List.of()));

        assertEquals(1, secret.forRoot().size());
        assertFalse(secret.toString().contains("SECRET"), secret::toString);
        assertEquals(List.of(Map.of("cores", "1")), part.requests());
    }

    @Test
    void shouldPlanNothingForAChangeThatIsHiddenWhollyOrInPart() throws IOException {
        HistoryTab tab = history.tab();

        RefusedException hidden =
                assertThrows(
                        RefusedException.class,
                        () -> tab.plan(wholeUndo(OWNER, numbers.get("pool"))));

        assertEquals("there is no change " + numbers.get("pool"), hidden.reason());
        assertTrue(
                tab.plan(wholeUndo(OWNER, numbers.get("both")))
                        .reason()
                        .endsWith("undone separately"));
    }

    /** The planner may edit more than the change did, as if it had planned for another change. */
    @Test
    void shouldSendNoPlanThatGoesBeyondWhatTheUserSees() throws IOException {
        TabUser ofGroup = user("c@pve", "/access/groups/g=Sys.Audit");
        HistoryTab tab = history.tab();

        List<String> reasons =
                tab.history()
                        .read(
                                tab.workMax(),
                                reader -> {
                                    RestorationTarget now = RestorationTarget.of(tab.tree());
                                    return List.of(
                                            reason(reader, now, AUDITOR, "pool", "pool"),
                                            reason(reader, now, ofGroup, "group", "pool"),
                                            reason(reader, now, AUDITOR, "group", "pool"),
                                            reason(reader, now, AUDITOR, "group", "text"),
                                            reason(reader, now, AUDITOR, "proxy", "proxy"),
                                            reason(reader, now, AUDITOR, "firewall", "firewall"),
                                            reason(
                                                    reader,
                                                    now,
                                                    AUDITOR,
                                                    "earlier firewall",
                                                    "firewall"));
                                });

        String other = "the undo would also edit an object that is not part of this change";
        assertEquals(
                List.of(
                        "",
                        "the undo would edit an object that you have no permission to see",
                        other,
                        other,
                        "the setting http_proxy holds a secret",
                        "",
                        "the guest of this firewall no longer exists"),
                reasons);
    }

    private String reason(
            HistoryReader reader, RestorationTarget now, TabUser user, String shown, String planned)
            throws IOException {
        UndoPlan plan =
                reader.planUndo(now, new UndoOptions(true), undo -> undo.of(numbers.get(planned)));
        return TabPlan.of("node1", change(shown), plan, allowed(user), view.guests()).reason();
    }

    private void save(String name, String path, String text) throws IOException {
        numbers.put(name, history.save("bob@pve", path, text));
    }

    private void note(String name) {
        numbers.put(name, history.story().lastIndex());
    }

    private Change change(String name) throws IOException {
        return view.change(numbers.get(name)).orElseThrow();
    }

    private AllowList allowed(TabUser user) {
        return new AllowList(user, view, "node1");
    }

    private List<Row> rows(TabUser user, String name, String search) throws IOException {
        TabQuery query = new TabQuery(0, "", "", "", 0, 0, 0, false, 0, search, List.of(), false);
        return new TabRows(user, allowed(user), view, query).of(change(name));
    }
}
