package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.cluster.stopped.StoppedNode;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.MountedFiles;
import org.jpmxcfs.fuse.proxmox.ConfigCheck.Finding;
import org.jpmxcfs.fuse.proxmox.ConfigCheck.Findings;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCheckTest {
    private static SortedMap<String, byte[]> files(Map<String, String> changes) throws Exception {
        Map<String, String> texts = ProxmoxCluster.files();
        texts.putAll(changes);
        SortedMap<String, byte[]> files = new TreeMap<>();
        texts.forEach((path, text) -> files.put(path, text.getBytes()));
        return files;
    }

    private static List<String> lines(Map<String, String> changes) throws Exception {
        return ConfigCheck.of(files(changes)).stream().map(Finding::line).toList();
    }

    @Test
    void shouldFindNothingInAHealthyCluster() throws Exception {
        assertEquals(List.of(), lines(Map.of()));
    }

    @Test
    void shouldFindWhatDoesNotExist() throws Exception {
        assertEquals(
                List.of(
                        "ha/resources.cfg, 9999: names guest 9999, which does not exist",
                        "ha/resources.cfg, 9999: names group north, which does not exist",
                        "jobs.cfg, daily: names guest 9998, which does not exist",
                        "jobs.cfg, daily: names storage tape, which does not exist",
                        "storage.cfg: line 2, is neither a section nor a property: correct it, then try this again",
                        "nodes/berlin/qemu-server/7001.conf, line 1: names storage gone, which does not exist",
                        "hint: jobs.cfg: no backup job covers 59 guests: 7002, 7003, 7004, 7005, 7006, 7007, 7008, 7009, 7010, 7011 and more"),
                lines(
                        Map.of(
                                "ha/resources.cfg",
                                "vm: 9999\n\tgroup north\n",
                                "jobs.cfg",
                                "vzdump: daily\n\tvmid 7001,9998\n\tstorage tape\n",
                                "vzdump.cron",
                                "",
                                "storage.cfg",
                                "dir: backups\n<<< x\n\ndir: local-lvm\n\ndir: scratch\n",
                                "nodes/berlin/qemu-server/7001.conf",
                                "scsi0: gone:vm-7001-disk-0\n")));
    }

    @Test
    void shouldFindWhatIsThereTwice() throws Exception {
        String guest =
                "net0: virtio=BC:24:11:00:00:01\nscsi0: local-lvm:vm-7001-disk-0\n"
                        + "smbios1: uuid=11111111-2222-4333-8444-555555555555\n";

        assertEquals(
                List.of(
                        "guests 7001, 7009: have the same UUID 11111111-2222-4333-8444-555555555555",
                        "guests 7001, 7009: have the same disk local-lvm:vm-7001-disk-0 on berlin",
                        "guests 7001, 7009: have the same network card bc:24:11:00:00:01"),
                lines(
                        Map.of(
                                "nodes/berlin/qemu-server/7001.conf",
                                guest,
                                "nodes/berlin/lxc/7009.conf",
                                guest)));
    }

    @Test
    void shouldFindNodesAndRulesThatDoNotFit() throws Exception {
        String conf = ProxmoxCluster.files().get("corosync.conf");
        assertEquals(
                List.of(
                        "corosync.conf: expected_votes is 3, and the nodes have 8",
                        "nodes/rostock: is no member of the cluster; if it is gone for good, run 'jpmxcfs node remove rostock'",
                        "firewall/cluster.fw, line 2: Proxmox ignores it: ports need a protocol that has them, such as -p tcp",
                        "firewall/cluster.fw, line 3: Proxmox ignores it: there is no group Web; names of groups are in lower case"),
                lines(
                        Map.of(
                                "corosync.conf",
                                conf.replace("quorum {", "quorum {\n  expected_votes: 3"),
                                "nodes/rostock/host.fw",
                                "",
                                "firewall/cluster.fw",
                                "[RULES]\nIN ACCEPT -dport 22\nGROUP Web\n[group Web]\n")));
    }

    @Test
    void shouldFindAWitnessThatIsAGuest() throws Exception {
        String present = ProxmoxCluster.files().get(CorosyncConf.PATH);
        Member witness = new Member(99, "pi", "10.0.0.9", 5410, true, Member.Kind.WITNESS);
        CorosyncConf conf = CorosyncConf.parse(present.getBytes()).withNode(witness);

        assertEquals(
                List.of(
                        "guest 7001: seems to be the witness pi, which would be gone with its node: move that to a machine outside the cluster"),
                lines(
                        Map.of(
                                CorosyncConf.PATH,
                                new String(conf.toBytes()),
                                "nodes/berlin/qemu-server/7001.conf",
                                "ipconfig0: ip=10.0.0.9/24\n")));
    }

    @Test
    void shouldRemoveWhatHasNoPurpose(@TempDir Path tree) throws Exception {
        // given
        for (Map.Entry<String, byte[]> file :
                files(
                                Map.of(
                                        "ha/resources.cfg", "vm: 9999\n\nvm: 7001\n",
                                        "storage.cfg",
                                                "dir: local-lvm\n\tnodes rostock\n\ndir: scratch\n"))
                        .entrySet()) {
            Files.createDirectories(tree.resolve(file.getKey()).getParent());
            Files.write(tree.resolve(file.getKey()), file.getValue());
        }

        // when
        List<FileEdit> fixes = ConfigCheck.fixes(new MountedFiles(tree));

        // then a storage is not removed without its administrator
        assertEquals(List.of("ha/resources.cfg"), fixes.stream().map(FileEdit::path).toList());
        assertEquals("vm: 7001\n", after(fixes.get(0), tree));
    }

    @Test
    void shouldCheckATreeAgainOnlyAfterAChange(@TempDir Path directory) throws Exception {
        try (StoppedNode node =
                StoppedNode.open(new DataDirectory(directory), System.err::println)) {
            // given
            FindingsFile file = new FindingsFile(node::tree);
            byte[] first = file.content();
            byte[] second = file.content();

            // when
            node.files().replace("storage.cfg", "dir: a\n\tnodes gone\n".getBytes());
            Findings findings = StatusJson.read(file.content(), Findings.class);

            // then
            assertSame(first, second);
            assertEquals(List.of(), StatusJson.read(first, Findings.class).findings());
            assertEquals(
                    List.of("storage.cfg, a: names node gone, which does not exist"),
                    findings.findings().stream().map(Finding::line).toList());
        }
    }

    @Test
    void shouldReadUsersWithStrayCharacters() throws Exception {
        String users = "::\nacl:1:/:!:PVEAdmin:\n" + ProxmoxCluster.files().get("user.cfg");

        assertEquals(
                List.of("user.cfg, line 2: names user !, which does not exist"),
                lines(Map.of("user.cfg", users)));
    }

    @Test
    void shouldNotTakeAGroupForThePoolOfTheSameName() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        files.put("nodes/a/lxc/100.conf", "memory: 512\n".getBytes());
        files.put("user.cfg", "pool:web::100::\ngroup:web:root@pam::\n".getBytes());
        files.put("jobs.cfg", "vzdump: daily\n\tpool web\n".getBytes());

        assertEquals(List.of(), ConfigCheck.of(files));
    }

    private static String after(FileEdit edit, Path tree) throws IOException {
        return new String(edit.merge().of(new MountedFiles(tree).read(edit.path())));
    }
}
