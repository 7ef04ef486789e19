package org.jpmxcfs.fuse.history.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MarkRulesTest {
    private static final String GUEST = ClusterStory.vm("node1", 100);

    @AutoClose private ClusterStory story;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
    }

    /** A tilde ends a line of the file. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '$',
            textBlock =
                    """
                    user.cfg $ '' $ acl:1:/:b@pve:PVEAuditor: $ grant
                    user.cfg $ acl:1:/:b@pve:PVEAuditor: $ '' $ removal
                    user.cfg $ '' $ acl:1:/:b@pve:NoAccess: $ removal
                    user.cfg $ acl:1:/:b@pve:NoAccess: $ '' $ grant
                    user.cfg $ acl:1:/:b@pve:Administrator: $ acl:0:/:b@pve:Administrator: $ removal
                    user.cfg $ acl:0:/:b@pve:Administrator: $ acl:1:/:b@pve:Administrator: $ grant
                    user.cfg $ acl:1:/:b@pve:NoAccess: $ acl:0:/:b@pve:NoAccess: $ grant
                    user.cfg $ user:b@pve:1:0::::::~acl:1:/:b@pve:NoAccess: $ '' $ removal
                    user.cfg $ group:g:a@pve:: $ group:g:b@pve:: $ grant removal
                    user.cfg $ '' $ role:R:Sys.Modify: $ ''
                    user.cfg $ token:b@pve!t:0:1:: $ token:b@pve!t:0:0:: $ protection
                    user.cfg $ token:b@pve!t:0:0:: $ token:b@pve!t:0:1:: $ ''
                    user.cfg $ token:b@pve!t:0:1:: $ '' $ removal
                    user.cfg $ '' $ token:b@pve!t:0:0:: $ grant
                    user.cfg $ '' $ token:b@pve!t:0:1:: $ ''
                    user.cfg $ token:b@pve!t:4000000000:1:: $ token:b@pve!t:0:1:: $ grant
                    user.cfg $ '' $ user:b@pve:1:0:::::: $ ''
                    user.cfg $ user:b@pve:0:0:::::: $ user:b@pve:1:0:::::: $ grant
                    user.cfg $ user:b@pve:1:0:::::: $ user:b@pve:0:0:::::: $ ''
                    user.cfg $ user:b@pve:1:9:::::: $ user:b@pve:1:4000000000:::::: $ grant
                    user.cfg $ user:b@pve:1:4000000000:::::: $ user:b@pve:1:4000000009:::::: $ ''
                    domains.cfg $ pve: pve $ pve: pve~~openid: sso~\tautocreate 1 $ protection
                    domains.cfg $ ldap: l~\tserver1 a $ ldap: l~\tserver1 b $ protection
                    domains.cfg $ ldap: l~\tserver1 a $ ldap: l~\tserver1 a~\tport 636 $ ''
                    jobs.cfg $ vzdump: j~\tvmid 100,101 $ vzdump: j~\tvmid 100 $ protection
                    jobs.cfg $ vzdump: j~\tvmid 100 $ vzdump: j~\tvmid 100,101 $ ''
                    jobs.cfg $ vzdump: j~\tvmid 100 $ vzdump: j~\tall 1 $ ''
                    jobs.cfg $ vzdump: j~\tall 1 $ vzdump: j~\tall 1~\texclude 100 $ protection
                    jobs.cfg $ vzdump: j~\tall 1 $ vzdump: j~\tvmid 100 $ protection
                    jobs.cfg $ vzdump: j~\tprune-backups keep-daily=14 $ vzdump: j~\tprune-backups keep-last=1 $ protection
                    jobs.cfg $ vzdump: j~\tprune-backups keep-last=2 $ vzdump: j~\tprune-backups keep-last=10 $ ''
                    storage.cfg $ dir: s $ dir: s~\tprune-backups keep-last=3 $ protection
                    storage.cfg $ dir: s~\tprune-backups keep-last=3 $ dir: s~\tprune-backups keep-all=1 $ ''
                    domains.cfg $ pve: pve~\ttfa type=oath $ pve: pve $ protection
                    domains.cfg $ pve: pve $ pve: pve~\ttfa type=oath $ ''
                    priv/tfa.cfg $ {"users":{"b@pve":{"totp":[{"id":"a"}]}}} $ {"users":{}} $ protection secret
                    priv/pve-root-ca.key $ old $ new $ secret
                    pve-root-ca.pem $ old $ new $ ''
                    priv/tfa.cfg $ {"users":{}} $ {"users":{"b@pve":{"totp":[{"id":"a"}]}}} $ secret
                    jobs.cfg $ vzdump: j~\tall 1 $ vzdump: j~\tall 1~\tenabled 0 $ protection
                    jobs.cfg $ vzdump: j~\tenabled 1 $ vzdump: j $ ''
                    jobs.cfg $ '' $ vzdump: j~\tenabled 0 $ ''
                    jobs.cfg $ vzdump: j~\tall 1 $ '' $ removal protection
                    storage.cfg $ dir: s~\tpath /s $ '' $ removal
                    sdn/vnets.cfg $ vnet: v~\tzone z $ '' $ ''
                    user.cfg $ group:g::: $ '' $ ''
                    user.cfg $ group:g:b@pve:: $ '' $ removal
                    replication.cfg $ local: 100-0 $ local: 100-0~\tdisable $ protection
                    notifications.cfg $ sendmail: m $ sendmail: m~\tdisable true $ protection
                    GUEST $ cores: 1~protection: yes $ cores: 1 $ protection
                    GUEST $ cores: 1 $ cores: 1~protection: 0 $ ''
                    GUEST $ net0: e1000,firewall=1 $ net0: e1000 $ protection
                    GUEST $ cores: 1~net0: e1000,firewall=1 $ cores: 1 $ ''
                    GUEST $ scsi0: a:vm-100-disk-0 $ scsi0: a:vm-100-disk-0,backup=no $ protection
                    datacenter.cfg $ token-policy: require-expiry=1 $ keyboard: de $ protection
                    datacenter.cfg $ keyboard: de $ token-policy: require-expiry=1 $ ''
                    GUEST $ cipassword: a $ cipassword: b $ secret
                    firewall/cluster.fw $ [OPTIONS]~enable: 1 $ [OPTIONS]~enable: 0 $ protection
                    firewall/cluster.fw $ [OPTIONS]~enable: 1 $ '' $ protection
                    firewall/cluster.fw $ [OPTIONS]~enable: 0 $ [OPTIONS]~enable: 1 $ ''
                    firewall/cluster.fw $ [OPTIONS] $ [OPTIONS]~policy_in: accept $ protection
                    firewall/cluster.fw $ [ALIASES]~enable 10.0.0.1 $ [ALIASES] $ ''
                    nodes/node1/host.fw $ [OPTIONS] $ [OPTIONS]~enable: 0 $ protection
                    nodes/node1/host.fw $ [OPTIONS]~enable: 1 $ [OPTIONS] $ ''
                    firewall/100.fw $ [RULES]~IN DROP -p tcp $ [RULES] $ protection
                    firewall/100.fw $ [RULES]~IN SSH(REJECT) $ [RULES]~|IN SSH(REJECT) $ protection
                    firewall/100.fw $ [RULES]~IN DROP $ [RULES]~IN DROP -log info # why $ ''
                    firewall/100.fw $ [RULES]~|IN DROP~IN ACCEPT $ [RULES] $ ''
                    firewall/cluster.fw $ [group a]~IN DROP $ [group b]~IN DROP $ ''
                    """)
    @Tag("slow")
    void shouldFollowTheEffectOfAnEdit(String file, String before, String after, String marks)
            throws IOException {
        String path = file.equals("GUEST") ? GUEST : file;
        story.later(ClusterStory.VIM).save(path, before.replace('~', '\n') + "\n");
        story.later(ClusterStory.VIM).save(path, after.replace('~', '\n') + "\n");

        assertEquals(marks, marksOfLastChange());
    }

    @Test
    void shouldSeeOnlyARemovalInWhatGoesWithADestroyedGuest() throws IOException {
        story.save(GUEST, "cores: 1\n")
                .save("firewall/100.fw", "[OPTIONS]\nenable: 1\n[RULES]\nIN DROP\n")
                .save("jobs.cfg", "vzdump: j\n\tvmid 100\n")
                .save("user.cfg", "acl:1:/vms/100:b@pve:NoAccess:\n");

        story.later(story.task("alice@pve", "qmdestroy 100"))
                .save("user.cfg", "\n")
                .delete("firewall/100.fw")
                .save("jobs.cfg", "\n")
                .delete(GUEST);

        assertEquals("removal", marksOfLastChange());
    }

    @Test
    void shouldSeeNoWeakerJobInTheDestructionOfOneOfItsGuests() throws IOException {
        story.save(GUEST, "cores: 1\n").save("jobs.cfg", "vzdump: j\n\tvmid 100,101\n");

        story.later(story.task("alice@pve", "qmdestroy 100"))
                .save("jobs.cfg", "vzdump: j\n\tvmid 101\n")
                .delete(GUEST);

        assertEquals("removal", marksOfLastChange());
    }

    @Test
    void shouldNotMarkTheFirstState() throws IOException {
        story.makeBase();
        story.cutOff().save("user.cfg", "acl:1:/:b@pve:Administrator:\n").takeOver();

        assertEquals("", marksOfLastChange());
    }

    private String marksOfLastChange() throws IOException {
        try (HistoryView view = story.view()) {
            ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
            Change last = view.newest(all, 1).getFirst();
            assertEquals(story.lastIndex(), last.head().number());
            return new MarkRules(last)
                    .all().stream().map(ChangeMark::label).collect(Collectors.joining(" "));
        }
    }
}
