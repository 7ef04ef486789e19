package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.guestUndo;
import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a row gives its reader: words, emphasis, details, links, and the needs of its undo. */
@Tag("slow")
class TabReadingTest {
    private static final String KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";

    /** From {@code ssh-keygen -l}. */
    private static final String FINGERPRINT = "SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU";

    private static final TabUser ADMIN =
            user(
                    "root@pam",
                    "/=Sys.Audit,Sys.Syslog /*=Sys.Audit,Pool.Audit,Datastore.Audit"
                            + " /nodes/node1=Sys.Audit /vms/0=VM.Audit /vms/100=VM.Audit");

    private TabStory history;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
    }

    @AfterEach
    void close() throws IOException {
        history.close();
    }

    /** A tilde ends a line of the file. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '$',
            textBlock =
                    """
                    WEB $ name: web~memory: 512 $ name: web~memory: 2048 $ VM 100 (web): Memory: 512 MiB -> 2 GiB $ ''
                    WEB $ onboot: 0 $ onboot: 1 $ VM 100: Start at boot: No -> Yes $ ''
                    WEB $ net0: e1000=BC:24:11:00:00:01,tag=2 $ net0: e1000=BC:24:11:00:00:01,tag=3 $ VM 100: Network Device (net0): tag 2 -> 3 $ ''
                    WEB $ name: a~onboot: 1 $ name: a $ VM 100 (a): Start at boot: Yes -> default (No) $ ''
                    WEB $ name: a~cores: 2 $ name: a $ VM 100 (a): Cores: 2 -> default $ ''
                    WEB $ net0: e1000=BC:24:11:00:00:01,firewall=1 $ net0: e1000=BC:24:11:00:00:01 $ VM 100: Network Device (net0): firewall 1 -> default (0) $ protection
                    WEB $ ide2: local:iso/a.iso,media=cdrom,size=1M $ ide2: none,media=cdrom $ VM 100: CD/DVD Drive (ide2): local:iso/a.iso -> none $ ''
                    firewall/100.fw $ [OPTIONS] $ [OPTIONS]~enable: 1 $ Firewall of 100: Enabled $ ''
                    nodes/node1/host.fw $ [OPTIONS]~enable: 0 $ [OPTIONS] $ Firewall of node1: Enabled: No -> default (Yes) $ ''
                    storage.cfg $ dir: s~\tnodes a $ dir: s $ Storage s: Node: a -> default (all) $ ''
                    WEB $ tags: a $ tags: b;c $ VM 100: Tag added: b, c; Tag removed: a $ ''
                    WEB $ cipassword: a $ cipassword: b $ VM 100: Cloud-Init password changed $ secret
                    WEB $ new-option: a $ new-option: b $ VM 100: new-option changed $ ''
                    firewall/100.fw $ [RULES] $ [RULES]~IN ACCEPT -p tcp -dport 22 -log nolog # a -p b $ Firewall of 100: Rule added: in ACCEPT, Protocol tcp, D.Port 22 # a -p b $ ''
                    firewall/cluster.fw $ [RULES]~IN SSH(ACCEPT) $ [RULES]~|IN SSH(ACCEPT) $ Datacenter Firewall: Rule disabled: in ACCEPT, Macro SSH $ ''
                    firewall/cluster.fw $ [ALIASES]~memory 10.0.0.1 $ [ALIASES]~memory 10.0.0.2 $ Datacenter Firewall: Alias memory 10.0.0.1 -> 10.0.0.2 $ ''
                    ha/resources.cfg $ vm: 110~\tstate started $ vm: 110~\tstate stopped $ HA Resource 110: Request State: started -> stopped $ ''
                    jobs.cfg $ vzdump: j~\tcomment a $ vzdump: j~\tcomment N%C3%A4chtlich %2541 $ Job j: Comment: a -> Nächtlich %41 $ ''
                    storage.cfg $ dir: s~\tcontent iso $ dir: s~\tcontent iso,images $ Storage s: Content added: Disk image $ ''
                    storage.cfg $ dir: s~\tpath /s $ dir: s~\tpath /s~\tdisable $ Storage s: Disabled $ ''
                    storage.cfg $ dir: s~\tpath /s $ '' $ Storage s: Removed $ removal
                    user.cfg $ pool:p::100:: $ pool:p::100,101:: $ Pool p: Guest added: 101 $ ''
                    user.cfg $ user:b@pve:1:0:::::: $ user:b@pve:0:0:::::: $ User b@pve: Disabled $ ''
                    user.cfg $ group:g::: $ group:g:b@pve:: $ Group g: Member added: b@pve $ grant
                    user.cfg $ role:R:VM.Audit: $ role:R:VM.Audit,Sys.Modify: $ Role R: Privilege added: Sys.Modify $ grant
                    user.cfg $ '' $ acl:1:/:@ops:Administrator: $ Permission on /: Role Administrator granted to group ops $ grant
                    user.cfg $ acl:1:/vms:b@pve:NoAccess: $ '' $ Permission on /vms: Role NoAccess revoked from b@pve $ grant
                    datacenter.cfg $ http_proxy: http://a $ http_proxy: http://b $ Datacenter Options: HTTP proxy: http://a -> http://b $ ''
                    priv/shadow.cfg $ b:x: $ b:y: $ User b@pve: Password changed $ secret
                    """)
    void shouldUseTheWordsOfProxmoxAndMarkWhatMatters(
            String file, String before, String after, String words, String emphasis)
            throws IOException {
        String path = file.equals("WEB") ? WEB : file;
        history.save("a@pve", path, before.replace('~', '\n') + "\n");
        history.save("a@pve", path, after.replace('~', '\n') + "\n");

        TabChanges.Display shown = rows(ADMIN, "").getFirst().display();

        assertEquals(words, shown.title() + ": " + shown.description());
        assertEquals(emphasis, shown.emphasis());
        assertEquals(
                shown, rows(ADMIN, words.replace(": ", " ")).getFirst().display(), "by search");
    }

    @ParameterizedTest
    @CsvSource({"jobs.cfg, vzdump: j", "ha/rules.cfg, node-affinity: r", "domains.cfg, ldap: l"})
    void shouldDecodeACommentAlsoAtTheShell(String path, String header) throws IOException {
        history.save("a@pve", path, header + "\n\tcomment a\n");
        history.save("a@pve", path, header + "\n\tcomment N%C3%A4chtlich\n");
        String data = "--data-dir=" + history.story().data.path();

        Row row = rows(ADMIN, "nächtlich").getFirst();

        assertEquals("comment a -> Nächtlich", row.summary());
        assertEquals("Nächtlich", row.settings().getFirst().shownAfter());
        assertTrue(CommandRun.of("blame", path, data).out().contains("Nächtlich"));
    }

    @Test
    void shouldNameAnSshKeyAndKeepItsCommentOnTheNode() throws IOException {
        String path = "priv/authorized_keys";
        long added = history.save("a@pve", path, KEY + " eve@laptop\n");
        history.save("a@pve", path, "command=\"ssh-rsa AAAA x\" " + KEY + " eve@laptop\n");
        history.save("a@pve", path, "");

        String key = ": eve@laptop (" + FINGERPRINT + ")";
        assertEquals(
                List.of("SSH key removed" + key, "SSH key changed" + key, "SSH key added" + key),
                rows(ADMIN, "").stream().map(Row::summary).toList());
        try (HistoryView view = history.story().view()) {
            Change forSyslog = view.change(added).orElseThrow().withHarmlessValues();
            assertEquals(
                    "SSH key added: " + FINGERPRINT, ChangeWords.of(forSyslog).getFirst().what());
        }
    }

    @Test
    void shouldNameANewKeyOfCloudInit() throws IOException {
        String old = "sshkeys: ssh-rsa%20AAAAB3Nz%20old%0A";
        history.save("a@pve", WEB, old + "\n");
        history.save("a@pve", WEB, old + KEY.replace(" ", "%20") + "%20eve%40laptop%0A\n");

        Row row = rows(ADMIN, "").getFirst();

        assertEquals(
                "SSH key added: eve@laptop (" + FINGERPRINT + ")", row.display().description());
        assertEquals("", row.settings().getFirst().shownBefore());
    }

    @Test
    void shouldShowADefaultOnlyWhileItsGuestExists() throws IOException {
        history.save("a@pve", WEB, "cores: 1\nonboot: 1\n");
        long edit = history.save("a@pve", WEB, "cores: 1\n");
        TabUndo preview = history.tab().undo(guestUndo(ADMIN, 100, edit, List.of()));
        history.story().later(ClusterStory.VIM).delete(WEB);

        List<Row> rows = rows(ADMIN, "");

        assertEquals(
                List.of(
                        new Setting(
                                "onboot",
                                null,
                                "1",
                                false,
                                "Start at boot",
                                "default (No)",
                                "Yes")),
                preview.settings());
        assertEquals(
                List.of(
                        new Setting(
                                "onboot",
                                "1",
                                null,
                                false,
                                "Start at boot",
                                "Yes",
                                "default (No)")),
                rows.get(1).settings());
        assertEquals(List.of(rows.get(1)), rows(ADMIN, "default"));
        String data = "--data-dir=" + history.story().data.path();
        String atShell = CommandRun.of("history", "--setting=cores", data).out();
        assertTrue(atShell.contains("cores removed (was 1)"), atShell);
    }

    @Test
    void shouldBlameInTheSameWords() throws IOException {
        history.save("a@pve", WEB, "memory: 2048\n");
        history.save("a@pve", "firewall/100.fw", "[RULES]\nIN DROP -p udp\n");

        assertEquals(
                List.of("Memory: 2 GiB", "Node: node1", "firewall Rule: in DROP, Protocol udp"),
                history.tab().blame(ADMIN, 100).settings().stream()
                        .map(line -> line.label() + ": " + line.shownValue())
                        .toList());
    }

    @Test
    void shouldGiveOneRowToANewUserAndItsPassword() throws IOException {
        history.save("a@pve", "user.cfg", "user:root@pam:1:0::::::\n");
        history.story()
                .later(ClusterStory.worker("a@pve", "POST /access/users"))
                .save("priv/shadow.cfg", "dave:SECRET:\n")
                .save("user.cfg", "user:root@pam:1:0::::::\nuser:dave@pve:1:0::::::\n");

        assertEquals(
                List.of("created: Created, password set"),
                rows(ADMIN, "dave").stream()
                        .map(row -> row.action() + ": " + row.display().description())
                        .toList());
    }

    @Test
    void shouldFindTextThatIsCutOffInTheRow() throws IOException {
        history.save("a@pve", WEB, "cores: 1\n");
        history.save("a@pve", WEB, "#" + "word ".repeat(500) + "needle\ncores: 1\n");

        List<Row> rows = rows(ADMIN, "needle");

        assertEquals(1, rows.size());
        Setting notes = rows.getFirst().settings().getFirst();
        assertTrue(notes.after().matches("(word ){400}\\.{3} \\[\\p{XDigit}{8}]"), notes.after());
    }

    @Test
    void shouldShowARequestWithoutValuesOnlyToWhoReadsTheLog() throws IOException {
        ClusterStory story = history.story();
        story.later(ClusterStory.worker("bob@pve", "update VM 100: -cipassword SECRET"));
        story.save(WEB, "cores: 1\n");
        long first = story.lastIndex() + 1;
        Author bob = ClusterStory.worker("bob@pve", "PUT /nodes/node1/qemu/100/config");
        story.later(bob.withoutApiUser()).save(WEB, "cores: 2\n");
        LateAuthor late = new LateAuthor(first, story.lastIndex(), 0, bob);
        story.view().close(); // the user arrives after the change was recorded
        story.by(bob).add(late.message("node1"));

        assertEquals(
                List.of("PUT /nodes/node1/qemu/100/config", "update VM 100"),
                rows(ADMIN, "").stream().map(Row::request).toList());
        assertEquals(
                List.of("", ""),
                rows(user("c@pve", "/vms/100=VM.Audit"), "").stream().map(Row::request).toList());
    }

    @Test
    void shouldHideARequestThatNamesAHiddenObject() throws IOException {
        history.save("a@pve", "user.cfg", "role:R:VM.Audit:\npool:HIDDEN::::\n");
        history.story()
                .later(ClusterStory.worker("a@pve", "DELETE /pools/HIDDEN"))
                .save("user.cfg", "role:R:Sys.Audit:\n");

        List<Row> rows = rows(user("c@pve", "/=Sys.Syslog /*="), "");

        assertEquals("role R", rows.getFirst().object());
        assertFalse(rows.toString().contains("HIDDEN"), rows::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "bob@pve, /=, qmcreate 100, true",
        "carol@pve, /nodes/node1=Sys.Audit, qmcreate 100, true",
        "carol@pve, /=Sys.Syslog, qmcreate 100, false",
        "carol@pve, /nodes/node1=Sys.Audit, qmclone 101, false"
    })
    void shouldNameATaskOnlyToWhoMayReadItsLog(
            String name, String privileges, String title, boolean isShown) throws IOException {
        ClusterStory story = history.story();
        story.later(story.task("bob@pve", title)).save(WEB, "cores: 1\n");

        TabChanges.Task task =
                rows(user(name, privileges + " /vms/100=VM.Audit"), "").getFirst().task();

        assertEquals(isShown ? title : null, task == null ? null : task.type() + " " + task.id());
    }

    @Test
    void shouldNotLinkToALaterGuestWithTheSameId() throws IOException {
        history.save("a@pve", WEB, "name: earlier\n");
        history.story().later(ClusterStory.worker("a@pve", "")).delete(WEB);
        history.save("a@pve", WEB, "name: later\n");

        assertEquals(
                Arrays.asList("100", null, null),
                rows(ADMIN, "").stream().map(row -> row.display().link()).toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '$',
            textBlock =
                    """
                    WEB $ cores: 1 $ cores: 2~memory: 8 $ cores /vms/100 [VM.Config.CPU]; memory /vms/100 [VM.Config.Memory]
                    WEB $ cores: 1 $ cores: 1~ide2: none,media=cdrom $ ide2 /vms/100 [VM.Config.Disk, VM.Config.CDROM]
                    WEB $ ciuser: a $ ciuser: b~nameserver: ::1 $ ciuser /vms/100 [VM.Config.Cloudinit]; nameserver /vms/100 [VM.Config.Cloudinit, VM.Config.Network]
                    nodes/node1/lxc/200.conf $ tty: 1 $ tty: 2 $ tty /vms/200 [VM.Config.Options]
                    user.cfg $ '' $ acl:1:/sdn/zones/z:b@pve:PVESDNUser: $ /sdn/zones/z [Permissions.Modify, SDN.Allocate]
                    user.cfg $ '' $ acl:1:/pool/p:b@pve:PVEAuditor: $ /pool/p [Permissions.Modify, Pool.Allocate]
                    user.cfg $ pool:p::1::~pool:q:::: $ pool:p::::~pool:q::1:: $ /pool/p [Pool.Allocate]; /pool/q [Pool.Allocate]
                    firewall/100.fw $ [RULES] $ [RULES]~IN DROP $ /vms/100 [VM.Config.Network]
                    priv/shadow.cfg $ b:x: $ b:y: $ ''
                    """)
    void shouldSayWhatAnUndoNeeds(String file, String before, String after, String needs)
            throws IOException {
        String path = file.equals("WEB") ? WEB : file;
        history.save("a@pve", path, before.replace('~', '\n') + "\n");
        history.save("a@pve", path, after.replace('~', '\n') + "\n");

        assertEquals(
                needs,
                rows(ADMIN, "").getFirst().needs().stream()
                        .map(it -> (it.setting() + " " + it.path() + " " + it.privileges()).strip())
                        .collect(Collectors.joining("; ")));
    }

    @Test
    void shouldTellTheStartApartFromAnOutageInTheTabAndAtTheShell() throws IOException {
        ClusterStory story = history.story();
        story.save(WEB, "cores: 1\n").makeBase();
        story.dropHistory();
        story.later(ClusterStory.VIM).save(WEB, "cores: 2\n");
        story.later(ClusterStory.VIM).cutOff().save("a", "").delete("a").takeOver();

        List<Row> rows = rows(ADMIN, "");
        List<String> lines =
                CommandRun.of("history", "--data-dir=" + story.data.path()).out().lines().toList();

        assertEquals(
                List.of("Gap", "VM 100", "Start of the history"),
                rows.stream().map(row -> row.display().title()).toList());
        assertTrue(rows.getFirst().gapEnd() >= rows.getFirst().time());
        assertNull(rows.getFirst().display().link());
        assertEquals(4, lines.size(), lines::toString);
        assertTrue(lines.get(2).startsWith("Changes were deleted up to "), lines::toString);
        assertTrue(lines.get(3).startsWith("Changes were not recorded from "), lines::toString);
    }

    @Test
    void shouldBeginTheRowOfAnUndoWithWhatItChanged() throws IOException {
        history.save("alice@pve", WEB, "cores: 1\n");
        long edit = history.save("alice@pve", WEB, "cores: 2\n");
        history.story()
                .later(ClusterStory.worker("bob@pve", "undo " + edit))
                .save(WEB, "cores: 1\n");

        List<Row> rows = rows(ADMIN, "");

        String undone = rows.get(1).changeName();
        assertEquals("Cores: 2 -> 1 (undo of " + undone + ")", rows.get(0).display().description());
        assertEquals(List.of(undone), rows.get(0).display().mentions());
        assertEquals("undo of " + undone + ": cores 2 -> 1", rows.get(0).summary());
    }

    private List<Row> rows(TabUser user, String search) throws IOException {
        TabQuery query = new TabQuery(0, "", "", "", 0, 0, 0, false, 0, search, List.of(), false);
        return history.tab().changes(listing(user, query)).changes();
    }
}
