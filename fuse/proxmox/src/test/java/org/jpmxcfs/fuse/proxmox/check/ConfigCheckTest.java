package org.jpmxcfs.fuse.proxmox.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.ProxmoxCluster;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Finding;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class ConfigCheckTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String OTHER = "nodes/a/qemu-server/101.conf";

    private static SortedMap<String, byte[]> files(Map<String, String> changes) throws Exception {
        Map<String, String> texts = ProxmoxCluster.files();
        texts.merge("jobs.cfg", "\nvzdump: rest\n\tall 1\n", String::concat);
        texts.put(
                "ha/resources.cfg",
                texts.get("ha/resources.cfg")
                        .replaceAll("(?m)^(vm|ct): .*", "$0\n\tstate ignored"));
        texts.putAll(changes);
        SortedMap<String, byte[]> files = new TreeMap<>();
        texts.forEach((path, text) -> files.put(path, text.getBytes()));
        return files;
    }

    private static List<String> lines(Map<String, String> changes) throws Exception {
        return ConfigCheck.of(files(changes), "berlin").stream()
                .map(fault -> fault.finding().line())
                .toList();
    }

    @Test
    void shouldFindNothingInAHealthyCluster() throws Exception {
        assertEquals(List.of(), lines(Map.of()));
    }

    @Test
    void shouldFindWhatDoesNotExist() throws Exception {
        assertEquals(
                List.of(
                        "storage.cfg, line 2: Proxmox ignores it: it is neither a section nor an indented property",
                        "ha/resources.cfg, 9999: names guest 9999, which does not exist",
                        "ha/resources.cfg, 9999: names group north, which does not exist",
                        "jobs.cfg, daily: names guest 9998, which does not exist",
                        "jobs.cfg, daily: names storage tape, which does not exist",
                        "nodes/berlin/qemu-server/7001.conf, line 1: names storage gone, which does not exist",
                        "hint: jobs.cfg: no backup job covers 59 guests: 7002, 7003, 7004, 7005, 7006, 7007, 7008, 7009, 7010, 7011 and more"),
                lines(
                        Map.of(
                                "ha/resources.cfg",
                                "vm: 9999\n\tgroup north\n",
                                "ha/rules.cfg",
                                "",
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
    void shouldFindAUidThatTwoGuestsHaveButNotOneThatIsParked() throws Exception {
        String meta = "meta: rtime=1,uid=aaaaabbbbbcccccddddd\n";

        assertEquals(
                List.of("guests 7001, 7009: have the same uid aaaaabbbbbcccccddddd"),
                lines(
                        Map.of(
                                "nodes/berlin/qemu-server/7001.conf",
                                meta,
                                "nodes/berlin/qemu-server/7002.conf",
                                "[PENDING]\n" + meta,
                                "nodes/berlin/lxc/7009.conf",
                                meta)));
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
    void shouldQuoteTheNameOfANodeInItsAdvice() throws Exception {
        assertEquals(
                List.of(
                        "nodes/no such;x: is no member of the cluster; if it is gone permanently, run 'jpmxcfs node remove no\\ such\\;x'"),
                lines(Map.of("nodes/no such;x/config", "")));
    }

    @Test
    void shouldFindNodesAndRulesThatDoNotFit() throws Exception {
        String conf = ProxmoxCluster.files().get("corosync.conf");
        assertEquals(
                List.of(
                        "firewall/cluster.fw, line 2: Proxmox ignores it: ports need a protocol that has them, such as -p tcp",
                        "firewall/cluster.fw, line 3: Proxmox ignores it: there is no group Web; names of groups are in lower case",
                        "corosync.conf: expected_votes is 3, and the nodes have 8",
                        "nodes/rostock: is no member of the cluster; if it is gone permanently, run 'jpmxcfs node remove rostock'"),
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
    void shouldGiveTheGuestsOrTheExistingPathOfEachFinding(@TempDir Path directory)
            throws Exception {
        try (StoppedNode node =
                StoppedNode.open(new DataDirectory(directory), System.err::println)) {
            // given
            for (String guest : List.of("100", "101")) {
                String path = "nodes/a/qemu-server/" + guest + ".conf";
                node.files().makeDirectoriesAbove(path);
                node.files().replace(path, Names.toBytes("net0: virtio=BC:24:11:00:00:01\n"));
            }
            node.files().replace("storage.cfg", Names.toBytes("dir: aa\n\tnodes gone\n"));

            // when
            JsonNode json = StatusJson.parse(new TreeCheck(node::tree, "a").json());

            // then
            assertEquals(
                    List.of(
                            "storage.cfg, aa: [] storage.cfg",
                            "guests 100, 101: [100,101] none",
                            "jobs.cfg: [] none"),
                    json.get("findings")
                            .valueStream()
                            .map(it ->
                                    "%s: %s %s"
                                            .formatted(
                                                    it.get("place").asString(),
                                                    it.get("guests"),
                                                    it.path("path").asString("none")))
                            .toList());
        }
    }

    @Test
    void shouldGiveTheFindingsOfThePresentTreeAsJson(@TempDir Path directory) throws Exception {
        try (StoppedNode node =
                StoppedNode.open(new DataDirectory(directory), System.err::println)) {
            // given
            TreeCheck check = new TreeCheck(node::tree, "a");
            byte[] first = check.json();

            // when
            node.files().replace("storage.cfg", "dir: aa\n\tnodes gone\n".getBytes());
            Findings findings = StatusJson.read(check.json(), Findings.class);

            // then
            assertEquals(List.of(), StatusJson.read(first, Findings.class).findings());
            assertEquals(
                    List.of("storage.cfg, aa: names node gone, which does not exist"),
                    findings.findings().stream().map(Finding::line).toList());
        }
    }

    @Test
    void shouldReadUsersWithStrayCharacters() throws Exception {
        String users = "::\nacl:1:/:!:PVEAdmin:\n" + ProxmoxCluster.files().get("user.cfg");

        assertEquals(
                List.of(
                        "user.cfg, line 1: Proxmox ignores it: it is no user, token, group, pool, role or acl",
                        "user.cfg, line 2: names user !, which does not exist"),
                lines(Map.of("user.cfg", users)));
    }

    @Test
    void shouldNotTakeAGroupForThePoolOfTheSameName() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        files.put("nodes/a/lxc/100.conf", "memory: 512\n".getBytes());
        files.put("user.cfg", "pool:web::100::\ngroup:web:root@pam::\n".getBytes());
        files.put("jobs.cfg", "vzdump: daily\n\tpool web\n".getBytes());

        assertEquals(List.of(), ConfigCheck.of(files, "a"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    '# the vzdump jobs of this cluster'                 | 100, 101
                    0 1 * * * root vzdump 100 --mode snapshot           | 101
                    0 1 * * * root #vzdump 100                          | 100, 101
                    0 1 * * * root vzdump --all 1 --exclude 100         | 100
                    0 1 * * * root vzdump --pool web --quiet 1          | 100
                    0 1 * * * root vzdump --all --node b                | 100, 101
                    """)
    void shouldCountTheJobsOfCronAndNotItsComments(String line, String unsaved) {
        List<String> found =
                found(
                        FindingCode.NO_BACKUP,
                        Map.of(
                                GUEST,
                                "",
                                OTHER,
                                "",
                                "user.cfg",
                                "pool:web::101::\n",
                                "vzdump.cron",
                                line + "\n"));

        assertEquals(
                List.of(unsaved), found.stream().map(it -> it.replaceAll(".*: ", "")).toList());
    }

    @Test
    void shouldFindTokensRolesAndDirectoriesThatAreGone() {
        String users =
                """
                user:anna@pve:1:0::::::
                token:anna@pve!ci:0:1::
                pool:all/web::::
                role:Own:VM.Audit:
                acl:1:/pool/all:anna@pve!ci,anna@pve!old:Own,PVEAuditor,Gone:
                """;

        assertEquals(
                List.of(
                        "user.cfg, line 5: names token anna@pve!old, which does not exist",
                        "user.cfg, line 5: names role Gone, which does not exist",
                        GUEST + ", line 1: names mapping share, which does not exist"),
                found(
                        FindingCode.DANGLING_REFERENCE,
                        Map.of("user.cfg", users, GUEST, "virtiofs0: share,cache=always\n")));
    }

    @Test
    void shouldFindMoreVcpusThanTheNextStartHasCores() {
        List<String> finding = List.of(GUEST + ": vcpus exceeds its cores, so it cannot start");
        Map<String, List<String>> findings =
                Map.of(
                        "vcpus: 2\n",
                        finding,
                        "cores: 2\nsockets: 2\nvcpus: 4\n",
                        List.of(),
                        "cores: 4\nvcpus: 4\n\n[PENDING]\ndelete: cores\n",
                        finding,
                        "vcpus: 2\n\n[PENDING]\ncores: 2\n\n[old]\nvcpus: 9\n",
                        List.of());

        findings.forEach((text, expected) ->
                assertEquals(
                        expected,
                        found(FindingCode.CONFLICTING_SETTINGS, Map.of(GUEST, text)),
                        text));
    }

    @Test
    void shouldFindOneVolumeInTwoSlots() {
        String disks =
                """
                scsi0: fast:vm-100-disk-0
                scsi1: fast:vm-100-disk-0,ssd=1
                scsi2: fast:vm-100-disk-1
                unused0: fast:vm-100-disk-1
                """;

        assertEquals(
                List.of(GUEST + ": scsi0 and scsi1 have the same disk fast:vm-100-disk-0"),
                found(FindingCode.DUPLICATE_DISK, Map.of(GUEST, disks)));
    }

    @Test
    void shouldFindDisksThatAGuestCannotHaveForItself() {
        String disk =
                "scsi0: /dev/disk/by-id/ata-X1,size=1T\nscsi1: /dev/disk/by-id/wwn-2,shared=1\n";
        Map<String, String> texts =
                Map.of(
                        GUEST,
                        disk,
                        OTHER,
                        disk + "scsi2: fast:vm-101-disk-0\n",
                        "storage.cfg",
                        "lvm: fast\n\tnodes b\n");

        assertEquals(
                List.of("guests 100, 101: have the same disk /dev/disk/by-id/ata-X1"),
                found(FindingCode.DUPLICATE_DISK, texts));
        assertEquals(
                List.of(OTHER + ": uses storage fast, which its node does not have"),
                found(FindingCode.STORAGE_NOT_ON_NODE, texts));
    }

    @Test
    void shouldFindGuestsUnderAnotherNameOnASingleNode() {
        assertEquals(
                List.of(
                        "nodes/old: has 1 guest, and this node, a, is in no cluster: move the files into its directory"),
                found(
                        FindingCode.GUESTS_OF_OTHER_NODE,
                        Map.of(GUEST, "", "nodes/old/lxc/7.conf", "")));
    }

    @Test
    void shouldFindNothingInANewClusterWithoutProxmox() throws Exception {
        SortedMap<String, byte[]> files = files(Map.of());
        files.keySet().retainAll(List.of(CorosyncConf.PATH));

        assertEquals(List.of(), ConfigCheck.of(files, "berlin"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    scsi0: lvm:vm-100-disk-0              |                 | scsi0 is on the local storage lvm, and is not replicated
                    scsi0: zfs:vm-100-disk-0              |                 |
                    scsi0: zfs:vm-100-disk-0,replicate=0  |                 | scsi0 is on the local storage zfs, and is not replicated
                    scsi0: nas:100/vm-100-disk-0.raw      |                 |
                    unused0: lvm:vm-100-disk-0            |                 |
                    ide2: lvm:vm-100-cloudinit,media=cdrom |                |
                    mp0: /srv/data,mp=/data               |                 | mp0 is a path of its node, without shared=1
                    mp0: /srv/data,mp=/data,shared=1      |                 |
                    hostpci0: 0000:01:00.0                |                 | hostpci0 is passed through without a mapping
                    hostpci0: mapping=everywhere          |                 |
                    hostpci0: mapping=here                |                 | hostpci0 has a mapping for no other node
                    usb0: spice                           |                 |
                    serial0: /dev/ttyS0                   |                 | serial0 is a port of its node
                    usb0: host=1-2                        | state ignored   |
                    usb0: host=1-2                        | group pinned    |
                    """)
    void shouldFindAGuestThatHaCannotMove(String line, String property, String reason)
            throws Exception {
        Map<String, String> texts =
                Map.of(
                        CorosyncConf.PATH,
                        ProxmoxCluster.files().get(CorosyncConf.PATH),
                        GUEST,
                        line + "\n\n[old]\nusb1: host=1-3\n",
                        "ha/resources.cfg",
                        "vm: 100\n\t" + (property == null ? "state started" : property) + "\n",
                        "ha/groups.cfg",
                        "group: pinned\n\tnodes a\n\trestricted 1\n",
                        "storage.cfg",
                        "lvm: lvm\n\nzfspool: zfs\n\nnfs: nas\n",
                        "replication.cfg",
                        "local: 100-0\n\ttarget b\n",
                        "mapping/pci.cfg",
                        "here\n\tmap id=1:2,node=a\n\neverywhere\n\tmap node=a\n\tmap node=b\n");

        List<String> found = new ArrayList<>(found(FindingCode.HA_LOCAL_DISK, texts));
        found.addAll(found(FindingCode.HA_LOCAL_DEVICE, texts));

        assertEquals(
                reason == null ? List.of() : List.of("guest 100: HA cannot move it: " + reason),
                found);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ha/rules.cfg    | node-affinity: r;resources vm:100;nodes a;strict 1           | 0
                    ha/rules.cfg    | node-affinity: r;resources vm:100;nodes a                    | 1
                    ha/rules.cfg    | node-affinity: r;resources vm:100;nodes a,b;strict 1         | 1
                    ha/rules.cfg    | node-affinity: r;resources vm:101;nodes a;strict 1           | 1
                    ha/rules.cfg    | node-affinity: r;resources vm:100;nodes a;strict 1;disable 1 | 1
                    ha/groups.cfg   | group: own;nodes a                                           | 1
                    replication.cfg | local: 100-0;target b;disable 1                              | 1
                    replication.cfg | local: 1000-0;target b                                       | 1
                    """)
    void shouldExcuseALocalDiskOnlyByARuleOrJobThatIsInEffect(
            String path, String section, int count) throws Exception {
        Map<String, String> texts =
                Map.of(
                        CorosyncConf.PATH,
                        ProxmoxCluster.files().get(CorosyncConf.PATH),
                        GUEST,
                        "scsi0: zfs:vm-100-disk-0\n",
                        "ha/resources.cfg",
                        "vm: 100\n\tgroup own\n",
                        "storage.cfg",
                        "zfspool: zfs\n",
                        path,
                        section.replace(";", "\n\t") + "\n");

        assertEquals(count, found(FindingCode.HA_LOCAL_DISK, texts).size());
    }

    @Test
    void shouldShowWhatAFixChangesAndKeepWhatStillServes(@TempDir Path tree) throws Exception {
        Map<String, String> texts =
                Map.of(
                        "nodes/pve-3/lxc/100.conf", "",
                        "jobs.cfg", "vzdump: daily\n\tvmid 100,200\n",
                        "user.cfg", "acl:1:/vms/200:root@pam:PVEAdmin:\n",
                        "ha/fence.cfg", "connect d node=pve-3 port=1\n",
                        "vzdump.cron", "# 0 1 * * * root vzdump 300\n",
                        "notifications.cfg",
                                """
                                matcher: by-prefix
                                \tmatch-field regex:hostname=^pve

                                matcher: errors-or-gone
                                \tmatch-field exact:hostname=gone
                                \tmatch-severity error
                                \tmode any

                                matcher: only-gone
                                \tmatch-field regex:hostname=^gone$
                                \tmode any

                                matcher: all-but-gone
                                \tinvert-match true
                                \tmatch-field exact:hostname=gone
                                """);
        for (Map.Entry<String, String> file : texts.entrySet()) {
            Files.createDirectories(tree.resolve(file.getKey()).getParent());
            Files.writeString(tree.resolve(file.getKey()), file.getValue());
        }

        List<FileEdit> fixes = ConfigCheck.fixes(new MountedFiles(tree));

        assertEquals(
                """
                jobs.cfg: without guest 200
                jobs.cfg:     vzdump: daily
                jobs.cfg:   -     vmid 100,200
                jobs.cfg:   +     vmid 100
                notifications.cfg: without only-gone
                notifications.cfg:     matcher: errors-or-gone
                notifications.cfg:   -     match-field exact:hostname=gone
                notifications.cfg:   - matcher: only-gone
                notifications.cfg:   -     match-field regex:hostname=^gone$
                notifications.cfg:   -     mode any
                """
                        .lines()
                        .toList(),
                fixes.stream().flatMap(FileEdit::text).toList());
        assertEquals(
                List.of("hint: user.cfg, line 1: names guest 200, which does not exist"),
                found(FindingCode.PERMISSION_WITHOUT_GUEST, texts));
        assertTrue(
                References.without(new MountedFiles(tree), List.of("gone")).stream()
                        .flatMap(FileEdit::text)
                        .anyMatch(
                                line -> line.contains("keeps the inverted matcher all-but-gone")));
    }

    @Test
    void shouldNotTakeAFindingForNewWhoseLineHasMoved() {
        String rules = "[RULES]\nIN DROP -dport 1\n";
        SortedMap<String, byte[]> before = contents(Map.of("firewall/cluster.fw", rules));
        SortedMap<String, byte[]> after =
                contents(Map.of("firewall/cluster.fw", "# ours\n" + rules + "IN DROP -dport 2\n"));

        assertEquals(
                List.of("firewall/cluster.fw, line 4"),
                ConfigCheck.addedBy(before, after).stream().map(ConfigFault::place).toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    name: b;nodeid: 2                 | two_node: 1       |
                    name: a;nodeid: 2                 |                   | two nodes have the same name
                    name: b;nodeid: 1                 |                   | two nodes have the same id
                    name: b;nodeid: 2;quorum_votes: 3 | expected_votes: 4 |
                    name: b;nodeid: 2;quorum_votes: 3 | expected_votes: 2 | expected_votes is 2, and the nodes have 4
                    name: b;nodeid: 2;ring0_addr: 10.0.0.3;};node {;name: c;nodeid: 3 | two_node: 1 | two_node is set, and the cluster has 3 nodes
                    name: b;nodeid: 2;};node {;name: c;nodeid: 3 | provider: x;#two_node: 1;# expected_votes: 2 |
                    name: b;nodeid: 2;#quorum_votes: 3 | expected_votes: 2 |
                    name: b;nodeid: 2                 | expected_votes: 3;device {;votes: 1;} |
                    name: b;nodeid: 2                 | expected_votes: 3;#device {;#} | expected_votes is 3, and the nodes have 2
                    """)
    void shouldFindWhereCorosyncConfContradictsItself(String second, String quorum, String text) {
        String conf =
                "totem {;cluster_name: c;};nodelist {;node {;name: a;nodeid: 1;ring0_addr: 10.0.0.1;};"
                        + "node {;%s;ring0_addr: 10.0.0.2;};};quorum {;%s;};"
                                .formatted(second, quorum == null ? "" : quorum);

        assertEquals(
                text == null ? List.of() : List.of("corosync.conf: " + text),
                found(
                        FindingCode.COROSYNC_CONF,
                        Map.of(CorosyncConf.PATH, conf.replace(';', '\n'))));
    }

    @Test
    void shouldFindACorosyncConfThatCannotBeRead() {
        assertEquals(
                1, found(FindingCode.COROSYNC_CONF, Map.of(CorosyncConf.PATH, "totem {\n")).size());
    }

    @Test
    void shouldFindMembersUnderWhoseNamesProxmoxHasNotRun() throws Exception {
        Map<String, String> texts = new TreeMap<>(ProxmoxCluster.files());
        texts.keySet().removeIf(path -> path.startsWith("nodes/essen/"));

        assertEquals(
                List.of(
                        "hint: corosync.conf: essen has no files in nodes/: Proxmox has not run under this name"),
                found(FindingCode.MEMBER_WITHOUT_DIRECTORY, texts));
    }

    @Test
    void shouldFindAZoneAndAControllerWhoseFabricIsGone() {
        Map<String, String> texts =
                Map.of(
                        "sdn/fabrics.cfg", "ospf_fabric: kept\n\tarea 0\n",
                        "sdn/zones.cfg", "vxlan: one\n\tfabric kept\n\nvxlan: two\n\tfabric gone\n",
                        "sdn/controllers.cfg", "evpn: bgp\n\tasn 65000\n\tfabric gone\n");

        List<String> found = found(FindingCode.DANGLING_REFERENCE, texts);

        assertEquals(2, found.size(), found.toString());
        assertTrue(
                found.stream()
                        .allMatch(it -> it.contains("names fabric gone, which does not exist")),
                found.toString());
    }

    @Test
    void shouldFindAMissingNodeOfAControllerAndAMissingSecondaryController() {
        Map<String, String> texts =
                Map.of(
                        "sdn/zones.cfg",
                        "evpn: one\n\tsecondary-controllers kept\n\tsecondary-controllers gone\n",
                        "sdn/controllers.cfg",
                        "evpn: kept\n\tasn 65000\n\tnodes lost\n");

        List<String> found = found(FindingCode.DANGLING_REFERENCE, texts);

        assertEquals(2, found.size(), found.toString());
        assertTrue(found.toString().contains("names controller gone"), found.toString());
        assertTrue(found.toString().contains("names node lost"), found.toString());
    }

    @Test
    void shouldKnowAnExternalNodeOfAFabricAndThePoolAboveANestedOne() {
        Map<String, String> texts =
                Map.of(
                        "sdn/fabrics.cfg", "wireguard_node: mesh_far\n\trole external\n",
                        "user.cfg", "pool:all/web::::\n",
                        "jobs.cfg", "vzdump: one\n\tpool all\n\nvzdump: two\n\tpool all/web\n");

        assertEquals(List.of(), found(FindingCode.DANGLING_REFERENCE, texts));
    }

    @ParameterizedTest
    @CsvSource({
        "storage tape, storage.cfg, ha/groups.cfg",
        "pool web, user.cfg, storage.cfg",
        "node b, nodes/b/config, nodes/bb/config",
        "vmid 7, nodes/b/lxc/7.conf, nodes/b/lxc/17.conf",
        "vmid 7, nodes/b/qemu-server/7.conf, copies/7.conf",
    })
    void shouldNameTheFilesThatCouldDefineWhatIsMissing(String line, String source, String other) {
        ConfigFault fault =
                ConfigCheck.of(contents(Map.of("jobs.cfg", "vzdump: j\n\t" + line + "\n")), "a")
                        .get(0);

        assertTrue(fault.dependsOn().test(source));
        assertFalse(fault.dependsOn().test(other));
    }

    @Test
    void shouldTellDanglingReferencesApartByGuestAndSectionButNotByNodeOrLine() {
        String disk = "scsi0: gone:vm-100-disk-0\n";
        SortedMap<String, byte[]> before =
                contents(Map.of(GUEST, disk, "jobs.cfg", "vzdump: one\n\tstorage tape\n\tall 1\n"));
        SortedMap<String, byte[]> after =
                contents(
                        Map.of(
                                GUEST.replace("/a/", "/b/"),
                                "cores: 2\n" + disk,
                                "jobs.cfg",
                                "vzdump: two\n\tstorage tape\n\tall 1\n"));
        SortedMap<String, byte[]> ofAnother = new TreeMap<>(before);
        ofAnother.put(OTHER, ofAnother.remove(GUEST));

        assertEquals(
                List.of("jobs.cfg, two"),
                ConfigCheck.addedBy(before, after).stream().map(ConfigFault::place).toList());
        assertEquals(
                List.of(OTHER + ", line 1"),
                ConfigCheck.addedBy(before, ofAnother).stream().map(ConfigFault::place).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "vzdump: j;all 1, 0",
        "vzdump: j;all 1;enabled 0, 1",
        "realm-sync: j;all 1, 1",
        "vzdump: j;pool short, 1"
    })
    void shouldCountOnlyBackupJobsThatAreEnabled(String job, int count) {
        Map<String, String> texts =
                Map.of(
                        GUEST,
                        "",
                        "user.cfg",
                        "pool\npool:short:\n",
                        "jobs.cfg",
                        job.replace(";", "\n\t") + "\n");

        assertEquals(count, found(FindingCode.NO_BACKUP, texts).size());
    }

    @Test
    void shouldListTenGuestsWithoutABackupAndDependOnNoOtherFile() {
        Map<String, String> texts = new TreeMap<>();
        for (int id = 100; id < 110; id++) {
            texts.put("nodes/a/lxc/" + id + ".conf", "cores: 1\n");
        }

        ConfigFault fault = ConfigCheck.of(contents(texts), "a").get(0);

        assertTrue(fault.text().endsWith("108, 109"), fault.text());
        assertFalse(fault.dependsOn().test("storage.cfg"));
    }

    @Test
    void shouldNeitherReadNorCheckSecrets(@TempDir Path tree) throws IOException {
        Files.writeString(Files.createDirectory(tree.resolve("priv")).resolve("token.cfg"), "x\n");
        Files.writeString(tree.resolve("storage.cfg"), "dir: aa\n\tnodes gone\n");
        MountedFiles files = new MountedFiles(tree);

        assertEquals(Set.of("storage.cfg"), ConfigCheck.read(files).keySet());
        assertEquals(
                List.of("storage.cfg, aa"),
                IncrementalCheck.of(files, "a").faults().stream().map(ConfigFault::place).toList());
    }

    @Test
    void shouldReadListsOfThousandsOfItems() throws Exception {
        int count = 10_000;
        Map<String, String> files =
                Map.of(
                        "vzdump.cron",
                                "0 3 * * 6 root vzdump"
                                        + " 7001".repeat(count)
                                        + " 9999"
                                        + " ".repeat(10 * count)
                                        + "--quiet 1\n",
                        "nodes/berlin/qemu-server/7001.conf",
                                "scsi0: "
                                        + "a=1,".repeat(count)
                                        + "file=gone:x\nvirtiofs0: "
                                        + "a=1,".repeat(count)
                                        + "share\n",
                        "nodes/berlin/host.fw",
                                "[OPTIONS]\nnf_conntrack_helpers: "
                                        + "ftp,".repeat(count)
                                        + "sip\n");

        assertEquals(
                List.of(
                        "vzdump.cron, line 1: names guest 9999, which does not exist",
                        "nodes/berlin/qemu-server/7001.conf, line 1: names storage gone, which does not exist"),
                lines(files));
    }

    private static SortedMap<String, byte[]> contents(Map<String, String> texts) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        texts.forEach((path, text) -> files.put(path, Names.toBytes(text)));
        return files;
    }

    /** The findings of one kind on the node a. Each is found in its own files alone, too. */
    private static List<String> found(FindingCode code, Map<String, String> texts) {
        List<String> lines = new ArrayList<>();
        for (ConfigFault fault : ConfigCheck.of(contents(texts), "a")) {
            SortedMap<String, byte[]> own = contents(texts);
            own.keySet().removeIf(fault.dependsOn().negate());
            assertTrue(
                    ConfigCheck.of(own, "a").stream()
                            .anyMatch(it -> it.identity().equals(fault.identity())),
                    fault::identity);
            if (fault.code() == code) {
                lines.add(fault.finding().line());
            }
        }
        return lines;
    }

    private static String after(FileEdit edit, Path tree) throws IOException {
        return new String(edit.merge().of(new MountedFiles(tree).read(edit.path())));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "images; 0; 1",
                "vm-vol; 0; 1",
                "ct-vol,vm-vol; 0; 0",
                "rootdir,vm-state; 1; 0",
                "iso; 1; 1",
                "image,rotodir; 1; 1",
                "iso,all-volumes; 0; 0"
            })
    void shouldKnowWhichContentTypesAllowDisks(String content, int ofVm, int ofContainer) {
        String storage = "nvmeof: san\n\tcontent " + content + "\n";
        Map<String, String> vm = Map.of("storage.cfg", storage, GUEST, "scsi0: san:nvme-1\n");
        Map<String, String> container =
                Map.of("storage.cfg", storage, "nodes/a/lxc/100.conf", "rootfs: san:nvme-1\n");

        assertEquals(ofVm, found(FindingCode.STORAGE_WITHOUT_DISKS, vm).size());
        assertEquals(ofContainer, found(FindingCode.STORAGE_WITHOUT_DISKS, container).size());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "dir; positive; a; 0",
                "dir; negative; c; 1",
                "dir; negative; b,c; 0",
                "nvmeof; negative; c; 0"
            })
    void shouldExpectAGuestToMoveUnlessARuleLeavesOneNode(
            String type, String affinity, String nodes, int count) {
        String node = "  node {\n    name: %s\n    nodeid: %d\n  }\n";
        Map<String, String> files =
                Map.of(
                        CorosyncConf.PATH,
                        "nodelist {\n"
                                + node.formatted("a", 1)
                                + node.formatted("b", 2)
                                + node.formatted("c", 3)
                                + "}\n",
                        "storage.cfg",
                        type + ": disks\n\tcontent vm-vol\n",
                        GUEST,
                        "scsi0: disks:vm-100-disk-0\n",
                        "ha/resources.cfg",
                        "vm: 100\n",
                        "ha/rules.cfg",
                        "node-affinity: r\n\taffinity %s\n\tnodes %s\n\tresources vm:100\n\tstrict 1\n"
                                .formatted(affinity, nodes));

        assertEquals(count, found(FindingCode.HA_LOCAL_DISK, files).size());
    }

    @Test
    void shouldNotTakeANegativeNodeRuleForOneThatKeepsGuestsApart() {
        String rules =
                "resource-affinity: together\n\taffinity positive\n\tresources vm:100,vm:101\n\n"
                        + "%s-affinity: away\n\taffinity negative\n\tresources vm:100,vm:101\n";
        FindingCode code = FindingCode.CONFLICTING_SETTINGS;

        assertEquals(List.of(), found(code, Map.of("ha/rules.cfg", rules.formatted("node"))));
        assertEquals(1, found(code, Map.of("ha/rules.cfg", rules.formatted("resource"))).size());
    }

    @Test
    void shouldHintAtFirewallLinesThatOnlyANewerProxmoxRefuses() {
        String text =
                """
                [OPTIONS]
                protection_synflood_rate: 1000000
                protection_synflood_burst: 1000001
                [RULES]
                IN ACCEPT -p icmp -dport 0
                IN ACCEPT -p icmp -dport 03
                """;

        assertEquals(
                List.of(
                        "hint: nodes/a/host.fw, line 3: it is invalid from Proxmox VE 9.3 on: protection_synflood_burst ends at 1000000",
                        "hint: nodes/a/host.fw, line 6: it is invalid from Proxmox VE 9.3 on: a type of ICMP has no leading zero"),
                found(FindingCode.OUTDATED_FIREWALL_LINE, Map.of("nodes/a/host.fw", text)));
    }

    @ParameterizedTest
    @CsvSource({
        "user.cfg, usr:anna@pve:1:0:, quota:anna@pve:5:",
        "firewall/cluster.fw, [RUELS], [NAT out]|to 10.0.0.1",
        "firewall/cluster.fw, [OPTIONS]|enabel: 1, [OPTIONS]|geo-block: a b",
        "firewall/cluster.fw, [RULES]|OTU ACCEPT, [RULES]|NAT ACCEPT",
        "firewall/cluster.fw, [RULES]|IN ACCEPT -s 10.0.0.1, [RULES]|IN ACCEPT -country de",
        "firewall/cluster.fw, [RULES]|IN HTPPS(ACCEPT), [RULES]|IN WireGuard(ACCEPT)"
    })
    void shouldTellATypoFromWhatANewerProxmoxMayKnow(String path, String typo, String newer) {
        assertEquals(
                1, ConfigCheck.of(contents(Map.of(path, typo.replace('|', '\n'))), "a").size());
        assertEquals(
                List.of(), ConfigCheck.of(contents(Map.of(path, newer.replace('|', '\n'))), "a"));
    }
}
