package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.guestUndo;
import static org.jpmxcfs.fuse.tab.TabAsks.wholeUndo;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.undo.reversal.RequestPlanner.Call;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.JournalFollower;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TabPlanTest {
    private static final String AUDIT =
            "Sys.Audit,Pool.Audit,Datastore.Audit,SDN.Audit,Mapping.Audit";
    private static final TabUser AUDITOR =
            user("a@pve", "/=Sys.Audit /*=" + AUDIT + " /vms/0=VM.Audit /vms/100=VM.Audit");
    private static final TabUser OWNER = user("carol@pve", "/*= /vms/100=VM.Audit");
    private static final String BOB = "user:bob@pve:1:0::::::\n";
    private static final String FIREWALL = "firewall/100.fw";

    private TabStory history;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
        history.save("a@pve", WEB, "name: web\n");
        history.save("a@pve", "firewall/cluster.fw", "[group web]\n");
    }

    @AfterEach
    void close() throws IOException {
        history.close();
    }

    /** Proxmox VE 9.2 has accepted each of these forms of request. A tilde is a line feed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    user.cfg; acl:0:/:bob@pve:NoAccess:; acl:1:/:bob@pve:PVEAdmin:; \
                        set /access/acl path=/ propagate=0 roles=NoAccess users=bob@pve, set /access/acl delete=1 path=/ roles=PVEAdmin users=bob@pve
                    user.cfg; pool:p::100::~acl:1:/pool/p:bob@pve:PVEAdmin:; ''; \
                        create /pools poolid=p, set /pools poolid=p vms=100, set /access/acl path=/pool/p propagate=1 roles=PVEAdmin users=bob@pve
                    user.cfg; pool:p::100::~pool:q::::; pool:p::::~pool:q::100::; \
                        set /pools delete=1 poolid=q vms=100, set /pools poolid=p vms=100
                    user.cfg; pool:p::::vnet/z/v:; pool:p::::vnet/z/v:~acl:1:/:bob@pve:PVEAdmin:; \
                        set /access/acl delete=1 path=/ roles=PVEAdmin users=bob@pve
                    user.cfg; pool:p:::::; pool:p::::vnet/z/v:; set /pools delete=1 network=vnet/z/v poolid=p
                    multipath.cfg; wwid: 36a~ alias a; wwid: 36a~ alias b; set /cluster/multipath/wwid/36a alias=a digest=FILE
                    multipath.cfg; wwid: 36a~ alias a; ''; create /cluster/multipath/wwid alias=a wwid=36a
                    user.cfg; ''; pool:p::::; delete /pools poolid=p
                    user.cfg; group:g:bob@pve::~group:h:bob@pve::; group:g:bob@pve::; \
                        create /access/groups groupid=h, set /access/users/bob@pve groups=g,h
                    user.cfg; role:R:VM.Audit:; role:R:Sys.Modify,VM.Audit:; set /access/roles/R privs=VM.Audit
                    user.cfg; token:bob@pve!ci:0:1::; token:bob@pve!ci:0:0:x:; set /access/users/bob@pve/token/ci comment= privsep=1
                    datacenter.cfg; keyboard: de; language: en; set /cluster/options delete=language keyboard=de
                    firewall/100.fw; [RULES]~IN DROP; [RULES]~IN SSH(ACCEPT) -i net0~IN DROP; delete ./rules/0
                    firewall/100.fw; [RULES]~IN DROP~IN SSH(ACCEPT) # a; [RULES]~IN DROP; \
                        create ./rules action=ACCEPT comment=a enable=0 macro=SSH type=in, set ./rules/0 moveto=2, set ./rules/1 action=ACCEPT comment=a enable=1 macro=SSH type=in
                    firewall/100.fw; [RULES]~GROUP web; [RULES]; create ./rules action=web enable=1 type=group
                    mapping/usb.cfg; key~ map id=abcd:0001,node=node1; key~ description a~ map id=abcd:0001,node=node1; \
                        set /cluster/mapping/usb/key delete=description digest=FILE map=id=abcd:0001,node=node1
                    firewall/100.fw; [RULES]~IN DROP; [RULES]~|IN DROP -p tcp; set ./rules/0 action=DROP delete=proto enable=1 type=in
                    firewall/100.fw; [RULES]~IN DROP~IN ACCEPT~IN REJECT; [RULES]~IN ACCEPT~IN REJECT~IN DROP; set ./rules/2 moveto=0
                    firewall/100.fw; [OPTIONS]~enable: 1; [OPTIONS]~enable: 0; set ./options enable=1
                    firewall/100.fw; [ALIASES]~a 10.0.0.1 # b; [ALIASES]; create ./aliases cidr=10.0.0.1 comment=b name=a
                    firewall/100.fw; [IPSET lan]; [IPSET lan]~!10.0.0.0/8; delete ./ipset/lan/10.0.0.0/8
                    storage.cfg; dir: aa~ content iso; dir: aa~ content iso~ disable; set /storage/aa delete=disable digest=FILE
                    ha/resources.cfg; vm: 100; vm: 100~ state stopped; set /cluster/ha/resources/vm:100 delete=state digest=FILE
                    ha/rules.cfg; node-affinity: r; node-affinity: r~ strict 1; \
                        set /cluster/ha/rules/r delete=strict digest=FILE type=node-affinity
                    ha/rules.cfg; node-affinity: r; node-affinity: s; \
                        delete /cluster/ha/rules/s, create /cluster/ha/rules rule=r type=node-affinity
                    sdn/zones.cfg; simple: z; simple: z~ mtu 9000; set /cluster/sdn/zones/z delete=mtu digest=FILE
                    jobs.cfg; vzdump: j~ notes-template a~ storage local; vzdump: j~ notes-template b~ storage local; \
                        set /cluster/backup/j notes-template=a storage=local
                    """)
    void shouldPlanRequestsThatCanBeSetBack(String path, String before, String after, String sent)
            throws IOException {
        TabPlan plan = planOf(path, before, after);

        String digest = ProxmoxApi.digest(history.tab().tree().read(path).orElseThrow());
        assertEquals(
                sent.replace("FILE", digest),
                text(plan.steps().stream().map(TabPlan.Step::call).toList()));
        assertTrue(plan.steps().stream().noneMatch(step -> step.back().isEmpty()));
        assertEquals("", plan.reason());
    }

    @Test
    void shouldSayThatSdnHasToBeApplied() throws IOException {
        TabPlan plan = planOf("sdn/zones.cfg", "simple: z", "simple: z~ mtu 9000");

        assertEquals(List.of(SdnObjects.APPLY_NOTE), plan.notes());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    user.cfg; acl:1:/pool/p:bob@pve:PVEAdmin:; pool:p::::~acl:1:/pool/p:bob@pve:PVEAdmin:; also remove the permissions
                    user.cfg; user:eve@pve:1:0::::::; ''; this user cannot be created safely
                    user.cfg; pool:1st::::; ''; cannot create a pool whose id does not begin with a letter
                    jobs.cfg; vzdump: 1st; ''; cannot create a job whose id does not begin with a letter
                    jobs.cfg; vzdump: j~ protected 1; vzdump: j; protected only together with storage
                    storage.cfg; dir: aa~ path /a; dir: aa~ path /b; path cannot be reverted safely
                    storage.cfg; # mine~dir: aa; # mine~dir: aa~ disable; storage.cfg contains, now or after the undo, a comment
                    datacenter.cfg; http_proxy: http://a:SECRET@b; keyboard: de; the setting http_proxy holds a secret
                    datacenter.cfg; new-option: SECRET; keyboard: de; the setting new-option is unknown
                    firewall/100.fw; [RULES]~IN DROP~OUT DROP; [RULES]~IN ACCEPT~OUT ACCEPT; several edits of a firewall
                    firewall/100.fw; [OPTIONS]~enable: 1; [OPTIONS]~enable: 0~[RULES]~IN DROP; several edits of a firewall
                    firewall/100.fw; [RULES]~IN DROP -source dc/gone; [RULES]~IN DROP -source dc/gone~OUT DROP; would ignore or misread
                    nodes/node1/qemu-server/100.conf; name: a; name: b; VM 100 (b), which has to be undone separately
                    priv/storage/nas.pw; ''; ''; the password of Storage nas
                    priv/storage/nas.enc; a; b; a key or secret (Storage nas)
                    priv/shadow.cfg; bob:SECRET:; bob:SECRET2:; the password of User bob@pve
                    nodes/node1/pve-ssl.pem; a; b; pve-ssl.pem, but no setting
                    """)
    void shouldGiveTheReasonAndTheCommandWhereItHasNoRequests(
            String path, String before, String after, String reason) throws IOException {
        TabPlan plan = planOf(path, before, after);

        assertEquals(List.of(), plan.steps());
        assertTrue(plan.reason().contains(reason), plan::reason);
        assertTrue(plan.command().matches("jpmxcfs undo [a-z]{8}"), plan.command());
        assertFalse(plan.undone() || plan.toString().contains("SECRET"), plan::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "storage.cfg, dir: aa, dir: aa~ disable, Disabled: Yes -> default (No)",
        "storage.cfg, dir: aa, dir: aa~ nodes node1, Node: node1 -> default (all)",
        "firewall/100.fw, [OPTIONS], [OPTIONS]~enable: 0, Enabled: No -> default (No)",
        "jobs.cfg, vzdump: j~ enabled 0, vzdump: j, Enabled: default (Yes) -> No"
    })
    void shouldPreviewTheDefaultOfAnAbsentSetting(
            String path, String before, String after, String words) throws IOException {
        TabChanges.Setting shown =
                planOf(path, before, after).objects().getFirst().settings().getFirst();

        String now = Objects.requireNonNullElse(shown.shownBefore(), shown.before());
        assertEquals(words, "%s: %s -> %s".formatted(shown.label(), now, shown.shownAfter()));
        assertFalse(shown.byItems());
    }

    private TabPlan planOf(String path, String before, String after) throws IOException {
        String head = path.equals("user.cfg") ? BOB : "";
        history.save("a@pve", path, head + before.replace('~', '\n') + "\n");
        long change = history.save("a@pve", path, head + after.replace('~', '\n') + "\n\n");
        TabUser reader = user("a@pve", "/=Sys.Audit,Sys.Syslog /*=" + AUDIT + " /vms/100=VM.Audit");
        return history.tab().plan(wholeUndo(reader, change));
    }

    @Test
    void shouldPlanForAFirewallAlthoughAnotherHasAStaleRule() throws IOException {
        history.save("a@pve", "firewall/cluster.fw", "[RULES]\nIN DROP -source dc/renamed\n");
        long change = history.save("a@pve", FIREWALL, "[RULES]\nIN DROP\n");

        assertEquals(1, history.tab().plan(wholeUndo(OWNER, change)).steps().size());
    }

    /** The versions are before the change, after it, after a later one, and after its undo. */
    @ParameterizedTest
    @CsvSource({
        "b a, a, c a, c b a, true",
        "a b c, a c, d a c, d a b c, true",
        "a, b a, c b a, c a, true",
        "a b, b a, c b a, c a b, true",
        "a b c, a c, d a c, d b a c, false"
    })
    void shouldCallAChangeOfRulesUndoneInSpiteOfLaterOnes(
            String before, String after, String later, String now, boolean isUndone)
            throws IOException {
        history.save("a@pve", FIREWALL, rules(before));
        long change = history.save("a@pve", FIREWALL, rules(after));
        history.save("a@pve", FIREWALL, rules(later));
        history.save("a@pve", FIREWALL, rules(now));

        if (isUndone) {
            assertTrue(history.tab().plan(wholeUndo(OWNER, change)).undone());
        } else {
            assertTrue(refusal(OWNER, change).reason().contains("cannot be undone"));
        }
    }

    @Test
    void shouldAskTheDaemonOnceForAllFilesOfAPlan() throws IOException {
        history.save("a@pve", ClusterStory.vm("node1", 101), "name: db\n");
        long edit = history.save("a@pve", WEB, "name: www\n");
        history.save("a@pve", "user.cfg", BOB);
        long grant = history.save("a@pve", "user.cfg", BOB + "acl:1:/:bob@pve:NoAccess:\n");
        Tree tree =
                new JournalFollower(history.story().data, history.story()::lastIndex).caughtUp();
        AtomicInteger roundTrips = new AtomicInteger();
        HistoryTab tab =
                history.tabOn(
                        new SequencedFiles(
                                () -> {
                                    roundTrips.incrementAndGet();
                                    return tree;
                                },
                                null));

        assertEquals(1, tab.plan(wholeUndo(AUDITOR, grant)).steps().size());
        assertEquals(1, tab.undo(guestUndo(AUDITOR, 100, edit, List.of())).requests().size());
        assertEquals(2, roundTrips.get());
    }

    @Test
    void shouldRevokeAGrantWithoutThePrivilegeThatProxmoxDroppedAtItsSave() throws IOException {
        history.save("a@pve", "user.cfg", BOB + "role:Old:VM.Audit,VM.Monitor:\n");
        String saved = BOB + "role:Old:VM.Audit:\n";
        long change = history.save("a@pve", "user.cfg", saved + "acl:1:/:bob@pve:NoAccess:\n");

        TabPlan plan = history.tab().plan(wholeUndo(AUDITOR, change));
        history.save("a@pve", "user.cfg", saved);

        assertEquals(
                "set /access/acl delete=1 path=/ roles=NoAccess users=bob@pve",
                text(plan.steps().stream().map(TabPlan.Step::call).toList()));
        assertEquals(1, plan.objects().size());
        assertTrue(history.tab().plan(wholeUndo(AUDITOR, change)).undone());
    }

    private static String rules(String names) {
        return "[RULES]\n" + names.replaceAll("(\\w) ?", "IN DROP # $1\n");
    }

    @Test
    void shouldCallAChangeOfAListUndoneInSpiteOfLaterItems() throws IOException {
        history.save("a@pve", "user.cfg", "role:R:VM.Audit,VM.Backup:\n");
        long change = history.save("a@pve", "user.cfg", "role:R:VM.Audit:\n");
        history.save("a@pve", "user.cfg", "role:R:VM.Audit,VM.Clone:\n");
        history.save("a@pve", "user.cfg", "role:R:VM.Audit,VM.Backup,VM.Clone:\n");

        assertTrue(history.tab().plan(wholeUndo(AUDITOR, change)).undone());
    }

    @Test
    void shouldKeepOneNoteForAUserFromTheAnnouncementToItsEnd() throws IOException {
        long change = history.save("a@pve", FIREWALL, "[RULES]\nIN DROP\n");
        HistoryTab tab = history.tab();
        String path = UndoNote.pathForTab(OWNER.name());
        TabPlan preview = tab.plan(wholeUndo(OWNER, change));
        assertEquals(Optional.empty(), tab.tree().read(path));

        assertEquals(preview, tab.plan(new TabRequests.PlanWholeUndo(OWNER, 0, change, true)));

        UndoNote note =
                StatusJson.find(tab.tree().read(path).orElseThrow(), UndoNote.class).orElseThrow();
        assertEquals(OWNER.name(), note.user());
        assertEquals(preview.command(), "jpmxcfs undo " + note.undone());
        assertTrue(note.paths().contains(FIREWALL), note::toString);

        tab.endUndo(new TabRequests.EndUndo(OWNER.name()));
        assertEquals(Optional.empty(), tab.tree().read(path));
    }

    @Test
    void shouldSayForEachRequestWhichRulesItExpectsAndWhatSetsItBack() throws IOException {
        history.save("a@pve", FIREWALL, "[RULES]\nIN DROP\n|OUT DROP\n");
        long change = history.save("a@pve", FIREWALL, "[RULES]\nIN DROP\n");
        Map<String, String> in = Map.of("type", "in", "action", "DROP", "enable", "1");
        Map<String, String> out = Map.of("type", "out", "action", "DROP", "enable", "0");

        List<TabPlan.Step> steps = history.tab().plan(wholeUndo(OWNER, change)).steps();

        assertEquals(
                List.of(List.of(in), List.of(out, in)),
                steps.stream().map(step -> step.call().rules()).toList());
        assertEquals(
                List.of("delete ./rules/0", "set ./rules/0 moveto=2"),
                steps.stream().map(step -> text(step.back())).toList());
        assertEquals(List.of(in, out), steps.get(1).back().getFirst().rules());
    }

    @Test
    void shouldCallAChangeUndoneWhoseFileProxmoxHasLeftEmpty() throws IOException {
        long change = history.save("a@pve", FIREWALL, "[RULES]\nIN DROP\n");
        history.save("a@pve", FIREWALL, "");

        assertTrue(history.tab().plan(wholeUndo(OWNER, change)).undone());
    }

    @Test
    void shouldCallARemovalUndoneOnlyIfTheObjectIsBackAsItWas() throws IOException {
        history.save("a@pve", "user.cfg", BOB + "role:R:VM.Audit:\n");
        long change = history.save("a@pve", "user.cfg", BOB);
        history.save("a@pve", "user.cfg", BOB + "role:R:Sys.Audit:\n");
        String refusal = refusal(AUDITOR, change).reason();
        history.save("a@pve", "user.cfg", BOB + "role:R:VM.Audit:\n");

        assertTrue(refusal.contains("role R was created again"), refusal);
        assertTrue(history.tab().plan(wholeUndo(AUDITOR, change)).undone());
    }

    @Test
    void shouldPlanNothingForTheFirewallOfAnEarlierGuest() throws IOException {
        long change = history.save("a@pve", FIREWALL, "[RULES]\nIN DROP\n");
        history.story().later(ClusterStory.VIM).delete(WEB);
        history.save("a@pve", WEB, "name: new\n");

        assertEquals("there is no change " + change, refusal(OWNER, change).reason());
        assertTrue(refusal(AUDITOR, change).reason().contains("vm 100 is now a different guest"));
    }

    @Test
    void shouldNameNoHiddenObjectInAPlanOrARefusal() throws IOException {
        TabUser ofPool =
                user("c@pve", "/=Sys.Audit /*= /pool/p=Pool.Audit /access/groups/g=Sys.Audit");
        String secret = "user:SECRET@pve:1:0::::::\n";
        history.save("a@pve", "user.cfg", secret + "group:g:::\n");
        long pool = history.save("a@pve", "user.cfg", secret + "group:g:::\npool:p::::\n");
        history.save("a@pve", "jobs.cfg", "vzdump: SECRET\n\tpool p\n\tschedule daily\n");
        long both =
                history.save(
                        "a@pve", "user.cfg", secret + "group:g::a:\npool:p::::\npool:SECRET::::\n");

        assertTrue(refusal(AUDITOR, pool).getMessage().contains("SECRET"));
        assertFalse(refusal(ofPool, pool).getMessage().contains("SECRET"));
        assertEquals(2, history.tab().plan(wholeUndo(AUDITOR, both)).steps().size());
        assertFalse(history.tab().plan(wholeUndo(ofPool, both)).toString().contains("SECRET"));
    }

    @Test
    void shouldSayWhatHappenedToAGuest() throws IOException {
        ClusterStory story = history.story();
        String moved = ClusterStory.vm("node2", 100);
        history.save("a@pve", WEB, "cipassword: SECRET\n");
        long migration =
                story.later(story.task("a@pve", "qmigrate 100")).move(WEB, moved).lastIndex();
        String whilePresent = history.tab().plan(wholeUndo(AUDITOR, migration)).reason();
        long destruction =
                story.later(story.task("a@pve", "qmdestroy 100")).delete(moved).lastIndex();

        assertEquals("VM 100 (web) was migrated, which is not an edit of settings", whilePresent);
        assertEquals(
                "VM 100 (web) was destroyed later",
                history.tab().plan(wholeUndo(AUDITOR, migration)).reason());
        assertEquals(
                "it destroyed VM 100 (web), and the tab cannot restore a guest",
                history.tab().plan(wholeUndo(AUDITOR, destruction)).reason());
        assertEquals("there is no change " + migration, refusal(OWNER, migration).reason());
    }

    @Test
    void shouldSayThatTheContentIsRedacted() throws IOException {
        long change = history.save("a@pve", WEB, Names.ofBytes(RemovedContent.ofSize(80)));

        String reason = history.tab().plan(wholeUndo(OWNER, change)).reason();

        assertTrue(reason.endsWith(" is redacted or unreadable"), reason);
    }

    @ParameterizedTest
    @CsvSource({
        "priv/shadow.cfg, bob:x:",
        "user.cfg, pool:p::::",
        "nodes/node1/qemu-server/101.conf, name: db",
        "notes.txt, a"
    })
    void shouldGiveTheSameReasonWhateverIsHidden(String path, String line) throws IOException {
        ClusterStory story = history.story();
        story.later(story.task("a@pve", "qmconfig 100"))
                .save(FIREWALL, "[RULES]\nIN DROP\n")
                .save(path, line + "\n");

        assertEquals(
                "it also changed something that you have no permission to see",
                history.tab().plan(wholeUndo(OWNER, story.lastIndex())).reason());
    }

    private RefusedException refusal(TabUser user, long change) {
        return assertThrows(
                RefusedException.class, () -> history.tab().plan(wholeUndo(user, change)));
    }

    private static String text(List<Call> calls) {
        return calls.stream()
                .map(call -> String.join(" ", call.request().arguments()).replace(" --", " "))
                .collect(Collectors.joining(", "))
                .replace("/nodes/node1/qemu/100/firewall", ".");
    }
}
