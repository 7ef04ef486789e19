package org.jpmxcfs.fuse.proxmox.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One file in a small tree without findings. In a content, | ends a line and > indents one. */
class SettingsCheckTest {
    private static final Map<String, String> TREE =
            Map.of(
                    "nodes/a/qemu-server/100.conf",
                    "scsi0: nas:vm-100-disk-0|ide2: cd:iso/x.iso,media=cdrom|",
                    "nodes/a/qemu-server/101.conf",
                    "cores: 1|",
                    "storage.cfg",
                    "nfs: nas||nfs: cd|>content iso|",
                    "ha/resources.cfg",
                    "vm: 100||vm: 101|",
                    "sdn/zones.cfg",
                    "simple: z|>ipam pve||simple: y|",
                    "sdn/controllers.cfg",
                    "evpn: c|",
                    "sdn/pve-ipam-state.json",
                    "{\"zones\":{\"z\":{\"subnets\":{\"10.1.0.0/24\":{}}}}}");

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    jobs.cfg; vzdump: j|>all 1|>vmid 100|; j: has both all and vmid, so Proxmox does not run it: remove one
                    jobs.cfg; vzdump: j|>exclude 101|>vmid 100|; j: has both exclude and vmid, so Proxmox does not run it: remove one
                    user.cfg; pool:p::100::|pool:q::100,101::|; p and q: guest 100 is in several pools
                    user.cfg; acl:1:/:root@pam:NoAcces:|; line 1: Proxmox ignores the role NoAcces: did you mean NoAccess?
                    domains.cfg; pam: pam|>default 1||pve: pve|>default|; pam and pve: several realms are the default
                    ha/rules.cfg; node-affinity: r|>nodes a:1,a:9|; r: has node a twice
                    ha/rules.cfg; node-affinity: r|>affinity negative|>nodes a|; r: avoids all nodes, so HA ignores it
                    ha/rules.cfg; node-affinity: r|>resources vm:100||node-affinity: s|>resources vm:100|; r and s: vm:100 is in several node affinity rules
                    ha/rules.cfg; resource-affinity: r|>affinity positive|>resources vm:100,vm:101||resource-affinity: s|>affinity negative|>resources vm:101,vm:100|; r and s: keep the same guests together and apart, so HA ignores both
                    mapping/usb.cfg; key|>map node=a,id=1:1|>map node=a,id=1:2|; key: has node a twice
                    replication.cfg; local: 100-0|>target a||local: 100-1|>target a|; 100-0 and 100-1: several jobs replicate 100 to a
                    sdn/vnets.cfg; vnet: v|>zone z|>tag 5||vnet: w|>zone z|>tag 5|; v and w: several VNets have tag 5 of z
                    sdn/subnets.cfg; subnet: z-10.2.0.0-24|; z-10.2.0.0-24: has no entry in the IPAM, so guests get no address from it: remove its section, and create it in Proxmox
                    sdn/zones.cfg; evpn: z|>vrf-vxlan 7||evpn: y|>vrf-vxlan 7|; y and z: several zones have vrf-vxlan 7
                    sdn/zones.cfg; evpn: z|>controller gone|; z: names controller gone, which does not exist
                    sdn/zones.cfg; simple: z|>ipam gone|; z: names ipam gone, which does not exist
                    sdn/zones.cfg; simple: z|>reversedns gone|; z: names dns server gone, which does not exist
                    nodes/a/qemu-server/101.conf; cpu: hidden=1,cputype=custom-gone|; line 1: names cpu model gone, which does not exist
                    jobs.cfg; vzdump: j|>storage cd|; j: uses storage cd, whose content lacks backup, so it fails
                    notifications.cfg; matcher: m|>target gone|; m: names target gone, which does not exist
                    """)
    void shouldFindWhatTheApiWouldRefuse(String path, String content, String finding) {
        assertEquals(List.of(path + ", " + finding), findings(Map.of(path, content)));
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    jobs.cfg; vzdump: j|>all 0|>vmid 100||vzdump: k|>all 1|>exclude 100|
                    user.cfg; role:Old:VM.Monitor:|role:Later:VM.Hibernate,Tape.Audit:|acl:1:/:root@pam:PVETapeAdmin:|
                    domains.cfg; pam: pam|>default 0||pve: pve|>default 1|
                    ha/rules.cfg; node-affinity: r|>resources vm:100||node-affinity: s|>disable 1|>resources vm:100|
                    ha/rules.cfg; node-affinity: r|>affinity negative|>disable 1|>nodes a|
                    mapping/pci.cfg; gpu|>map node=a,id=1:1|>map node=a,id=1:2|
                    sdn/vnets.cfg; vnet: v|>zone z|>tag 5||vnet: w|>zone y|>tag 5|
                    sdn/subnets.cfg; subnet: z-10.1.0.0-24||subnet: y-10.2.0.0-24|
                    sdn/zones.cfg; evpn: z|>controller c|>ipam pve|
                    nodes/a/qemu-server/101.conf; cpu: host|
                    jobs.cfg; vzdump: j|>enabled 0|>storage cd||vzdump: k|>storage nas|
                    notifications.cfg; matcher: m|>target mail-to-root|>target g||gotify: g|
                    """)
    void shouldAcceptWhatTheApiWrites(String path, String content) {
        assertEquals(List.of(), findings(Map.of(path, content)));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    storage.cfg; nfs: nas|>content iso,rootdir||nfs: cd|; nodes/a/qemu-server/100.conf: uses storage nas, whose content has neither images nor vm-vol, so it cannot start
                    ha/resources.cfg; vm: 101|; ha/rules.cfg, r: names guest 100, which is no resource of HA
                    """)
    void shouldFindWhatAnotherFileStillNeeds(String path, String content, String finding) {
        assertEquals(
                List.of(finding),
                findings(
                        Map.of(
                                path,
                                content,
                                "ha/rules.cfg",
                                "node-affinity: r|>resources vm:100|")));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    b;
                    b,a; avoids all nodes, so HA ignores it
                    b:2; is negative and has priorities, so HA ignores it
                    """)
    void shouldCompareANegativeRuleWithTheMembers(String nodes, String finding) {
        Map<String, String> cluster =
                Map.of(
                        "corosync.conf",
                        "nodelist {|node {|name: a|nodeid: 1|}|node {|name: b|nodeid: 2|}|}|",
                        "nodes/b/config",
                        "",
                        "ha/rules.cfg",
                        "node-affinity: r|>affinity negative|>nodes " + nodes + "|");

        assertEquals(
                finding == null ? List.of() : List.of("ha/rules.cfg, r: " + finding),
                findings(cluster));
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    vnet: v|>zone z|>vlanaware 1|; sdn/subnets.cfg, z-10.1.0.0-24: belongs to vnet v, which is VLAN aware
                    vnet: v|>zone y|; sdn/subnets.cfg, z-10.1.0.0-24: belongs to vnet v, which is in another zone
                    vnet: v|>zone z|>tag 5||vnet: w|>zone y|>tag 5|; sdn/vnets.cfg, v and w: several VNets have VXLAN id 5
                    """)
    void shouldFindVnetsThatDoNotFitTheirZonesOrSubnets(String vnets, String finding) {
        Map<String, String> sdn =
                Map.of(
                        "sdn/zones.cfg", "vxlan: z||evpn: y|",
                        "sdn/vnets.cfg", vnets,
                        "sdn/subnets.cfg", "subnet: z-10.1.0.0-24|>vnet v|");

        assertEquals(List.of(finding), findings(sdn));
    }

    private static List<String> findings(Map<String, String> changes) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (Map<String, String> texts : List.of(TREE, changes)) {
            texts.forEach((path, text) ->
                    files.put(path, Names.toBytes(text.replace('|', '\n').replace('>', '\t'))));
        }
        return ConfigCheck.of(files, "a").stream()
                .map(ConfigFault::finding)
                .filter(finding -> !finding.hint())
                .map(ConfigCheck.Finding::line)
                .toList();
    }
}
