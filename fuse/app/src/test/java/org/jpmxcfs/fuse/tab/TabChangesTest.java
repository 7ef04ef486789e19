package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.jpmxcfs.fuse.tab.TabAsks.plainQuery;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.jpmxcfs.fuse.tab.TabStory.ofGuest;
import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.jpmxcfs.fuse.tab.TabStory.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TabChangesTest {
    private static final String ALL_GUESTS = "/vms/0=VM.Audit /vms/100=VM.Audit /vms/101=VM.Audit";
    private static final TabUser ADMIN =
            user("root@pam", "/=Sys.Audit,Sys.Syslog /nodes/node1=Sys.Audit " + ALL_GUESTS);
    private static final TabUser OWNER = user("carol@pve", "/vms/100=VM.Audit");
    private static final TabQuery ALL = ofGuest(0);

    private TabStory history;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
    }

    @AfterEach
    void close() throws IOException {
        history.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /=                                                  | ''
                    /vms/100=VM.Audit                                   | guest-firewall 100 web, vm 100 web
                    /vms/100=VM.Console                                 | ''
                    /vms/100=VM.Audit /vms/101=VM.Audit                 | guest-firewall 100 web, vm 100 web, vm 101 db
                    /vms/0=VM.Audit /vms/100=VM.Audit /vms/101=         | guest-firewall 100 web, vm 100 web
                    /vms/0=VM.Audit /vms/100=VM.Audit /vms/101=VM.Audit | guest-firewall 100 web, vm 100 web, vm 101 db, vm 102 gone
                    /vms/102=VM.Audit                                   | ''
                    /nodes/node1=Sys.Audit                              | node-firewall node1
                    /nodes/node2=Sys.Audit                              | ''
                    /=Sys.Syslog                                        | ''
                    /=Sys.Audit                                         | datacenter, firewall, node node1
                    """)
    void shouldShowEachUserWhatProxmoxLetsThatUserRead(String privileges, String objects)
            throws IOException {
        fillDatacenter();

        List<Row> rows = rows(user("carol@pve", privileges), ALL);

        assertEquals(
                objects,
                rows.stream()
                        .map(Row::object)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", ")));
    }

    @Test
    void shouldShowNoSecretAndNothingUnlistedEvenToRoot() throws IOException {
        fillDatacenter();
        String secrets = "cipassword: SECRET\nnew-option: SECRET\n";
        history.save("a@pve", WEB, secrets + "\n[PENDING]\n" + secrets + "\n[s1]\n" + secrets);
        history.save("a@pve", "nodes/node1/lxc/200.conf", "lxc.environment.runtime: A=SECRET\n");

        String shown = rows(ADMIN, ALL).toString();

        assertTrue(shown.contains("name=new-option, before=null, after=**********"), shown);
        assertTrue(shown.contains("http://me:**********@proxy"), shown);
        assertFalse(shown.contains("SECRET"), shown);
    }

    @ParameterizedTest
    @CsvSource({
        "carol@pve, /=, 'another user, another user, carol@pve!ci, carol@pve'",
        "carol@pve!ci, /=, 'another user, another user, carol@pve!ci, another user'",
        "carol@pve, /nodes/node1=Sys.Audit, 'bob@pve, another user, carol@pve!ci, carol@pve'",
        "carol@pve, /=Sys.Syslog, 'bob@pve, bob@pve, carol@pve!ci, carol@pve'"
    })
    void shouldNameOthersOnlyAsProxmoxDoes(String name, String privileges, String users)
            throws IOException {
        history.save("carol@pve", WEB, "cores: 1\n");
        history.save("carol@pve!ci", WEB, "cores: 2\n");
        history.save("bob@pve", WEB, "cores: 3\n");
        ClusterStory story = history.story();
        story.later(story.task("bob@pve", "qmconfig 100")).save(WEB, "cores: 4\n");

        List<Row> rows = rows(user(name, "/vms/100=VM.Audit " + privileges), ofGuest(100));

        assertEquals(users, rows.stream().map(Row::user).collect(Collectors.joining(", ")));
    }

    @Test
    void shouldShowTheAddressOnlyToWhoMayReadTheLog() throws IOException {
        ClusterStory story = history.story();
        long first = story.lastIndex() + 1;
        Author bob = ClusterStory.worker("bob@pve", "PUT /nodes/node1/qemu/100/config");
        story.later(bob.withoutApiUser()).save(WEB, "cores: 1\n");
        LateAuthor late = new LateAuthor(first, story.lastIndex(), 0, bob).from("192.0.2.9");
        story.by(bob).add(late.message("node1"));

        assertEquals("192.0.2.9", rows(ADMIN, ofGuest(100)).getFirst().client());
        assertEquals("", rows(OWNER, ofGuest(100)).getFirst().client());
    }

    @Test
    void shouldNotTellAHiddenNameByTheFilter() throws IOException {
        history.save("bob@pve", WEB, "cores: 1\n");
        TabQuery byBob = plainQuery(100, "", "BOB", "", 0, 0, 0, false, 0);

        assertEquals(1, rows(ADMIN, byBob).size());
        assertEquals(List.of(), rows(OWNER, byBob));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60_000})
    void shouldShowNothingOfAnEarlierGuestWithTheSameId(long pauseMillis) throws IOException {
        history.save("bob@pve", WEB, "name: EARLIER\nargs: EARLIER\n");
        history.save("bob@pve", "firewall/100.fw", "[RULES]\nIN ACCEPT # EARLIER\n");
        history.story()
                .later(ClusterStory.VIM)
                .delete(WEB)
                .delete("firewall/100.fw")
                .after(pauseMillis)
                .save(WEB, "name: new\n")
                .save("firewall/100.fw", "[RULES]\nIN DROP\n");

        for (TabQuery query : List.of(ofGuest(100), ALL)) {
            String shown = rows(OWNER, query).toString();

            assertTrue(shown.contains("after=new") && shown.contains("IN DROP"), shown);
            assertFalse(shown.contains("EARLIER"), shown);
        }
    }

    @Test
    void shouldShowNothingOfTheGuestWhoseFirewallWasRenamed() throws IOException {
        history.save("bob@pve", WEB, "name: web\n");
        history.save("bob@pve", ClusterStory.vm("node1", 101), "name: db\n");
        history.save("bob@pve", "firewall/101.fw", "[RULES]\nIN DROP\n");
        history.story().later(ClusterStory.VIM).move("firewall/101.fw", "firewall/100.fw");

        for (TabQuery query : List.of(ofGuest(100), ALL)) {
            assertEquals(
                    List.of("guest-firewall 100 web", "vm 100 web"),
                    rows(OWNER, query).stream().map(Row::object).toList());
        }
    }

    @Test
    void shouldFollowAGuestThroughSnapshotsAndNodes() throws IOException {
        String moved = ClusterStory.vm("node2", 100);
        history.save("a@pve", WEB, "cores: 1\n");
        history.save("a@pve", WEB, "cores: 2\n");
        history.save("a@pve", WEB, "cores: 2\nparent: s1\n\n[s1]\ncores: 2\n");
        history.story().later(ClusterStory.worker("a@pve", "")).move(WEB, moved);

        List<Row> rows = rows(OWNER, ofGuest(100));

        assertEquals(
                List.of("migrated", "snapshot taken", "changed", "created"),
                rows.stream().map(Row::action).toList());
        assertEquals(
                List.of(Setting.plain("node", "node1", "node2")), written(rows.get(0).settings()));
        assertEquals(
                List.of(Setting.plain("snapshot", null, "s1")), written(rows.get(1).settings()));
        assertEquals(List.of(Setting.plain("cores", "1", "2")), written(rows.get(2).settings()));
        assertEquals(List.of(0L, 0L, 100L, 0L), rows.stream().map(Row::guest).toList());
    }

    @Test
    void shouldSelectByNodeSettingTimeAndDestruction() throws IOException {
        fillDatacenter();
        history.save("a@pve", WEB, "name: web\nmemory: 512\ncores: 2\n");
        long time = rows(ADMIN, ALL).getFirst().time();
        history.save("a@pve", "datacenter.cfg", "keyboard: de\n");

        List<Row> ofNode = rows(ADMIN, plainQuery(0, "node2", "", "", 0, 0, 0, false, 0));
        List<Row> ofSetting = rows(ADMIN, plainQuery(0, "", "", "mem", 0, 0, 0, false, 0));
        List<Row> ofTime = rows(ADMIN, plainQuery(0, "", "", "", time, time, 0, false, 0));
        List<Row> destroyed = rows(ADMIN, plainQuery(0, "", "", "", 0, 0, 0, true, 0));

        assertEquals(List.of("vm 101 db"), ofNode.stream().map(Row::object).toList());
        assertEquals(
                List.of(List.of(Setting.plain("memory", null, "512"))),
                ofSetting.stream().map(row -> written(row.settings())).toList());
        assertEquals(List.of(time), ofTime.stream().map(Row::time).toList());
        assertEquals(List.of("vm 102 gone"), destroyed.stream().map(Row::object).toList());
    }

    @Test
    void shouldGiveEachChangeOnceOverAllPages() throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (int cores = 1; cores <= 130; cores++) {
            numbers.add(0, history.save("a@pve", WEB, "cores: " + cores + "\n"));
        }
        HistoryTab tab = history.tab();

        List<Long> paged = new ArrayList<>();
        long before = 0;
        do {
            TabChanges page =
                    tab.changes(
                            listing(OWNER, plainQuery(100, "", "", "", 0, 0, before, false, 60)));
            assertTrue(page.changes().size() <= 60);
            page.changes().forEach(row -> paged.add(row.number()));
            before = page.older();
        } while (before != 0);

        assertEquals(numbers, paged);
    }

    @Test
    void shouldGiveFindingsOnlyToWhoMayReadAllThatTheyName() throws IOException {
        Findings none = new Findings(List.of());
        String rest =
                " /=Sys.Audit /access=Sys.Audit /storage=Datastore.Audit /sdn=SDN.Audit"
                        + " /*=Pool.Audit,Mapping.Audit";

        assertEquals(none, HistoryTab.findings(user("a@pve", ALL_GUESTS + rest), () -> none));
        for (String lacking :
                List.of(
                        "/vms/101",
                        "/nodes/node2",
                        "/access",
                        "/access/groups/ops",
                        "/storage",
                        "/storage/nas",
                        "/pool/web",
                        "/mapping/pci/gpu",
                        "/sdn",
                        "/sdn/zones/dmz")) {
            TabUser user = user("a@pve", ALL_GUESTS + rest + " " + lacking + "=");
            assertThrows(RefusedException.class, () -> HistoryTab.findings(user, () -> none));
        }
    }

    @Test
    void shouldUseTheWordsAndNamesOfTheHistory() throws IOException {
        String net = "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=";
        history.save("a@pve", WEB, "memory: 512\n" + net + "20\n");
        history.save("a@pve", WEB, "memory: 512\n" + net + "30\n");
        history.save("a@pve", WEB, "memory: 512\n" + net + "30\n\n[PENDING]\nmemory: 1024\n");

        List<Row> rows = rows(OWNER, ofGuest(100));

        assertEquals(
                List.of("memory 512 -> 1024 (pending)", "net0 tag 20 -> 30", "created on node1"),
                rows.stream().map(Row::summary).toList());
        try (HistoryView view = history.story().view()) {
            Row row = rows.get(1);
            assertEquals(view.change(row.number()).orElseThrow().head().label(), row.changeName());
        }
    }

    @Test
    void shouldNotCallEditsByOtherProgramsOperations() throws IOException {
        String moved = ClusterStory.vm("node2", 100);
        history.save("a@pve", WEB, "cores: 1\n");
        history.story().later(ClusterStory.VIM).move(WEB, moved);
        history.story().later(ClusterStory.VIM).delete(moved);
        history.save("a@pve", "ceph.conf", "[global]\n");

        assertEquals(
                List.of(
                        "created: created",
                        "removed: file deleted",
                        "changed: file moved node1 -> node2",
                        "created: created on node1"),
                rows(ADMIN, ALL).stream().map(row -> row.action() + ": " + row.summary()).toList());
    }

    @Test
    void shouldMaskAnUnlistedValueThatAPendingChangeReplaces() throws IOException {
        history.save("a@pve", WEB, "new-option: SECRET\n");
        history.save("a@pve", WEB, "new-option: SECRET\n\n[PENDING]\nnew-option: 2\n");

        assertEquals("new-option changed (pending)", rows(ADMIN, ALL).getFirst().summary());
    }

    @Test
    void shouldNameTheSourceOfACloneOnlyToItsAuditors() throws IOException {
        ClusterStory story = history.story();
        story.later(story.task("bob@pve", "qmclone 101")).save(WEB, "name: copy\n");

        assertEquals("cloned from 101 on node1", rows(ADMIN, ofGuest(100)).getFirst().summary());
        assertEquals(
                "cloned from ********** on node1", rows(OWNER, ofGuest(100)).getFirst().summary());
    }

    @Test
    void shouldTellAChangedPasswordOnlyToWhoReadsTheLogAndTheUser() throws IOException {
        history.save("a@pve", "priv/shadow.cfg", "ann:SECRET:\nbob:SECRET:\n");
        TabUser ofAnn = new TabUser("c@pve", ADMIN.privileges(), Set.of("ann@pve"));

        assertEquals(
                List.of("user ann@pve: password set"),
                rows(ofAnn, ALL).stream().map(row -> row.object() + ": " + row.summary()).toList());
        assertEquals(List.of(), rows(user("c@pve", "/*=Sys.Audit"), ALL));
    }

    @Test
    void shouldShowARemovedVnetOnlyToWhoAuditsAllZones() throws IOException {
        history.save("a@pve", "sdn/vnets.cfg", "vnet: v1\n\tzone dmz\n");
        history.save("a@pve", "sdn/vnets.cfg", "");

        assertEquals(2, rows(user("c@pve", "/*=SDN.Audit"), ALL).size());
        assertEquals(List.of(), rows(user("c@pve", "/*=SDN.Audit /sdn/zones/dmz/*="), ALL));
    }

    @ParameterizedTest
    @CsvSource({
        "mapping/usb.cfg, 'key|\tdescription ', /mapping/usb/key=Mapping.Use, usb-mapping key: description changed",
        "notifications.cfg, 'smtp: m|\tserver ', /mapping/notifications=Mapping.Audit, notification m: server a -> b",
        "status.cfg, 'graphite: g|\tserver ', /=Sys.Audit, metric-server g: server a -> b",
        "priv/notifications.cfg, 'smtp: m|\tpassword ', /mapping/notifications=Mapping.Audit, notification m: secret changed",
        "nodes/node1/pveproxy-ssl.pem, '', /nodes/node1=Sys.Audit, file nodes/node1/pveproxy-ssl.pem: certificate changed",
        "priv/authorized_keys, 'ssh-rsa a|ssh-rsa ', '/=Sys.Audit,Sys.Syslog', file priv/authorized_keys: SSH key added"
    })
    void shouldSayInWordsWhatChangedOnlyToWhoMayReadIt(
            String path, String text, String privilege, String words) throws IOException {
        history.save("a@pve", path, text.replace('|', '\n') + "a\n");
        history.save("a@pve", path, text.replace('|', '\n') + "b\n");
        String others =
                "/=Sys.Syslog /*=Sys.Audit /mapping/usb/other=Mapping.Audit /nodes/node2=Sys.Audit";

        Row row = rows(user("c@pve", others + " " + privilege), ALL).getFirst();

        assertEquals(words, row.object() + ": " + row.summary());
        assertEquals(List.of(), rows(user("c@pve", others), ALL));
    }

    @Test
    void shouldListTheFirstSshKey() throws IOException {
        history.save("a@pve", "priv/authorized_keys", "ssh-rsa a\n");

        assertEquals("SSH key added", rows(ADMIN, ALL).getFirst().summary());
    }

    @Test
    void shouldListEachSecondFactorAndNoLogin() throws IOException {
        String totp = "{'id':'a','created':1,'entry':{'totp':'SECRET','last-count':%d}}";
        for (String factors :
                List.of(
                        totp.formatted(1),
                        totp.formatted(2),
                        totp.formatted(2) + ",{'id':'b'}",
                        "{'id':'b'}")) {
            history.save(
                    "a@pve",
                    "priv/tfa.cfg",
                    ("{'users':{'ann@pve':{'totp':[" + factors + "]}}}").replace('\'', '"'));
        }

        assertEquals(
                List.of("second factor removed", "second factor added", "second factor added"),
                rows(user("c@pve", "/=Sys.Syslog /*=Sys.Audit"), ALL).stream()
                        .map(Row::summary)
                        .toList());
    }

    @Test
    void shouldListThePermissionsOnAGuestInItsTabSinceItsCreation() throws IOException {
        String grant = "acl:1:/vms/%d:%s@pve:PVEAuditor:\n";
        String earlier = grant.formatted(100, "earlier");
        history.save("a@pve", "user.cfg", earlier);
        history.save("a@pve", WEB, "name: web\n");
        history.save(
                "a@pve",
                "user.cfg",
                earlier + grant.formatted(100, "bob") + grant.formatted(1000, "bob"));

        assertEquals(
                List.of("permission /vms/100 bob@pve", "vm 100 web"),
                rows(user("c@pve", "/*=Sys.Audit /vms/100=VM.Audit"), ofGuest(100)).stream()
                        .map(Row::object)
                        .toList());
        assertEquals(1, rows(OWNER, ofGuest(100)).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"sdn/fabrics.cfg", "sdn/route-maps.cfg", "sdn/prefix-lists.cfg"})
    void shouldNameAFileOfRoutingOnlyToWhoAuditsAllOfSdn(String path) throws IOException {
        history.save("a@pve", path, "list: SECRET\n\taction permit\n");
        String auditor = "/=Sys.Audit /*=SDN.Audit";

        List<Row> rows = rows(user("c@pve", auditor), ALL);

        assertEquals(List.of("file " + path), rows.stream().map(Row::object).toList());
        assertFalse(rows.toString().contains("SECRET"), rows::toString);
        for (String less :
                List.of(
                        "/=Sys.Audit",
                        "/=Sys.Audit /*=Sys.Audit /sdn=SDN.Audit /sdn/*=",
                        auditor + " /" + path.replace(".cfg", "/uplink="))) {
            assertEquals(List.of(), rows(user("c@pve", less), ALL), less);
        }
    }

    @Test
    void shouldShowMultipathOnlyToWhoAuditsTheDatacenter() throws IOException {
        history.save("a@pve", "multipath.cfg", "wwid: 36a\n\tno-path-retry queue\n");
        history.save("a@pve", "multipath-overrides.conf", "defaults {\n}\n");

        List<Row> rows = rows(user("c@pve", "/=Sys.Audit"), ALL);

        assertEquals(
                List.of("file multipath-overrides.conf", "multipath 36a"),
                rows.stream().map(Row::object).toList());
        assertTrue(
                written(rows.get(1).settings())
                        .contains(Setting.plain("no-path-retry", null, "queue")));
        assertEquals(List.of(), rows(user("c@pve", "/=Sys.Syslog"), ALL));
    }

    @Test
    void shouldListWhatProxmoxGeneratesOnlyWhenItIsEdited() throws IOException {
        String guest = "cores: 1\nmeta: ctime=1\nvmgenid: ";
        history.save("a@pve", WEB, guest + "1-1\n");
        history.save("a@pve", WEB, guest + "2-2\n");
        history.story().later(ClusterStory.worker("a@pve", "")).delete(WEB);

        assertEquals(
                List.of("destroyed [cores, node]", "changed [vmgenid]", "created [cores, node]"),
                rows(ADMIN, ALL).stream()
                        .map(row ->
                                row.action()
                                        + " "
                                        + row.settings().stream()
                                                .map(Setting::name)
                                                .sorted()
                                                .toList())
                        .toList());
    }

    @Test
    void shouldBlameEachPresentSettingWithoutSecretsOrHiddenNames() throws IOException {
        String secrets = "cipassword: SECRET\nnew-option: SECRET\n";
        history.save("carol@pve", "firewall/100.fw", "[RULES]\nIN DROP\n"); // of an earlier guest
        history.save("bob@pve", WEB, secrets + "cores: 1\n");
        history.save("carol@pve", WEB, secrets + "cores: 2\nparent: s1\n\n[s1]\ncores: 1\n");

        assertEquals(
                List.of(
                        "cipassword|**********|another user",
                        "cores|2|carol@pve",
                        "new-option|**********|another user",
                        "node|node1|another user",
                        "firewall rules|IN DROP|"),
                history.tab().blame(OWNER, 100).settings().stream()
                        .map(line -> String.join("|", line.name(), line.value(), line.user()))
                        .toList());
        assertThrows(RefusedException.class, () -> history.tab().blame(user("d@pve", "/="), 100));
    }

    /** What nobody may see has the word SECRET. */
    private void fillDatacenter() throws IOException {
        String firewall = "[OPTIONS]\nenable: 1\n";
        history.save("a@pve", WEB, "name: web\n");
        history.save("a@pve", "firewall/100.fw", firewall);
        history.save("a@pve", ClusterStory.vm("node2", 101), "name: db\n");
        history.save("a@pve", ClusterStory.vm("node1", 102), "name: gone\n");
        history.story().later(ClusterStory.VIM).delete(ClusterStory.vm("node1", 102));
        history.save("a@pve", "nodes/node1/host.fw", firewall);
        history.save("a@pve", "nodes/node1/config", "wakeonlan: 00:11:22:33:44:55\n");
        history.save("a@pve", "firewall/cluster.fw", firewall);
        history.save("a@pve", "datacenter.cfg", "http_proxy: http://me:SECRET@proxy\n");
        history.save("a@pve", "storage.cfg", "dir: SECRET\n\tpath /SECRET\n");
        history.save("a@pve", "user.cfg", "user:SECRET@pve:1:0::::::\n");
        history.save("a@pve", "priv/storage/SECRET.pw", "SECRET\n");
        history.save("a@pve", "SECRET.cfg", "SECRET\n");
    }

    private List<Row> rows(TabUser user, TabQuery query) throws IOException {
        return history.tab().changes(listing(user, query)).changes();
    }
}
