package org.jpmxcfs.fuse.cluster.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcomes are those of pve-firewall 6.0.4 for the same files, seen between three hosts. */
final class PortCheckTest {
    private static final String ON = "[OPTIONS]\n\nenable: 1\n";
    private static final String LINES =
            "'IN ACCEPT -source 203.0.113.1,203.0.113.2,203.0.113.3 -p tcp -dport 5410 -log nolog'";

    private final Map<String, byte[]> files = new HashMap<>();
    private final List<Member> members =
            List.of(member(1, "203.0.113.1"), member(2, "203.0.113.2"), member(3, "203.0.113.3"));

    private LinkTable links = LinkTable.EMPTY;

    private static Member member(int id, String address) {
        return new Member(id, "node" + id, address, 5410, true);
    }

    private String risk(String clusterFw) {
        files.put("firewall/cluster.fw", Names.toBytes(clusterFw));
        return riskOn(1);
    }

    @Test
    void shouldReadTheRulesAgainOnlyAfterAChange() {
        files.put("firewall/cluster.fw", Names.toBytes(ON));
        String first = riskOn(1);
        String second = riskOn(1);

        files.remove("firewall/cluster.fw");

        assertTrue(first.contains("stops new connections"), first);
        assertSame(first, second);
        assertEquals("", riskOn(1));
    }

    @Test
    void shouldNameTheRulesForALinkThatTheFirewallStops() {
        // given rules for the first network only
        String rules = ON + "[RULES]\nIN ACCEPT -source 203.0.113.0/24 -p tcp -dport 5410\n";
        assertEquals("", risk(rules));

        // when
        Map<Integer, List<LinkAddress>> both = new HashMap<>();
        for (Member member : members) {
            LinkAddress second = new LinkAddress(1, "198.51.100." + member.id(), 5410);
            both.put(member.id(), List.of(LinkAddress.of(member), second));
        }
        links = new LinkTable(both);

        // then
        String risk = risk(rules);
        assertTrue(risk.contains("between node1 and node2, node3"), risk);
        assertTrue(risk.contains("198.51.100.2"), risk);
    }

    private String riskOn(int node) {
        return risk(members.get(node - 1), members);
    }

    private String risk(Member self, List<Member> all) {
        return PortRules.risk(path -> Optional.ofNullable(files.get(path)), self, all, links);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[OPTIONS]\nenable: 0\npolicy_in: DROP\n",
                ON + "policy_in: ACCEPT\n",
                ON + "[RULES]\nIN ACCEPT -source 203.0.113.0/24 -p tcp -dport 5410 -log nolog\n",
                ON + "[RULES]\nIN ACCEPT -p tcp -dport 5400:5420 # a range\n",
                ON + "[RULES]\nIN SSH(DROP)\nIN ACCEPT -source 203.0.113.1-203.0.113.3\n",
                ON
                        + "[RULES]\nIN DROP -p udp\n|IN DROP\nIN ACCEPT -p tcp -dport 22,5410\nIN DROP\n",
                ON + "[aliases]\nLan 203.0.113.0/29\n[RULES]\nIN ACCEPT -source lan -p tcp\n",
                ON
                        + "[IPSET nodes] # members\n\n203.0.113.0/24\n!203.0.113.9\n\n"
                        + "[RULES]\nIN ACCEPT -source +dc/nodes -p tcp -dport 5410\n",
                ON
                        + "[RULES]\nGROUP cluster\n[group cluster]\n"
                        + "IN ACCEPT -source 203.0.113.0/24 -p tcp -dport 5410\n",
                // what is off or open in other words
                "[OPTIONS]\nenable: 1 # on\n",
                "[OPTIONS]\nenable: 1700000000\n",
                "\u00ef\u00bb\u00bf[OPTIONS]\nenable: 1\n",
                ON + "policy_in: accept\n",
                ON + "[RULES]\nIN ACCEPT -p tcp -dport 5410 -sport 1024:65535\n",
                ON
                        + "[RULES]\nGROUP closed -i vmbr9\nIN ACCEPT -p tcp -dport 5410\n"
                        + "[group closed]\nIN DROP -p tcp\n",
                ON
                        + "[IPSET Nodes]\n!203.0.0.0/8\n203.0.113.0/24\n"
                        + "[RULES]\nIN ACCEPT -source +nodes -p tcp -dport 5410\n",
            })
    void membersReachEachOther(String clusterFw) {
        assertEquals("", risk(clusterFw));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ON,
                ON + "[RULES]\n|IN ACCEPT -p tcp -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -p udp -dport 5410\nIN SSH(ACCEPT)\n",
                ON + "[RULES]\nIN DROP -source 203.0.113.0/24\nIN ACCEPT -p tcp -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -source 198.51.100.0/24 -p tcp -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -source +nodes -p tcp -dport 5410\n",
                ON
                        + "[IPSET nodes]\n203.0.113.0/24\n!203.0.113.3\n"
                        + "[RULES]\nIN ACCEPT -source +nodes -p tcp -dport 5410\n",
                "[OPTIONS]\nENABLE: 1\n",
                // rules that Proxmox ignores
                ON + "[RULES]\nIN ACCEPT -source 203.0.113.0/24 -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -p  tcp -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -p tcp -dport 5410 -comment x\n",
                ON + "[RULES]\nIN accept -p tcp -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -p TCP -dport 5410\n",
                ON + "[RULES]\nIN ACCEPT -p tcp -dport 1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,5410\n",
                ON + "[RULES]\nIN ACCEPT -source 203.0.113.1-203.0.113.9,192.0.2.1 -p tcp\n",
                ON + "[RULES]\nIN ACCEPT -source 203.0.113.0/24,2001:db8::/64 -p tcp\n",
                ON + "[RULES]\nIN ACCEPT -source 203.0.113.1/24 -p tcp\n",
                ON + "[RULES] # ours\nIN ACCEPT -p tcp -dport 5410\n",
                ON + "[ALIASES]\nlan  203.0.113.0/24\n[RULES]\nIN ACCEPT -source lan -p tcp\n",
                ON
                        + "[ALIASES]\nlan 203.0.113.0/24\n"
                        + "[RULES]\nIN ACCEPT -source lan,192.0.2.0/24 -p tcp\n",
                ON + "[RULES]\nGROUP Cluster\n[group Cluster]\n" + "IN ACCEPT -p tcp -dport 5410\n",
                ON
                        + "[IPSET Nodes]\n203.0.113.0/24\n"
                        + "[RULES]\nIN ACCEPT -source +Nodes -p tcp -dport 5410\n",
            })
    void membersAreStopped(String clusterFw) {
        String risk = risk(clusterFw);

        assertTrue(risk.endsWith(LINES + " at the top of [RULES] in firewall/cluster.fw"), risk);
    }

    @Test
    void aBlacklistComesBeforeAllRules() {
        String risk =
                risk(
                        ON
                                + "[IPSET blacklist]\n203.0.113.2\n"
                                + "[RULES]\nIN ACCEPT -p tcp -dport 5410\n");

        assertTrue(risk.contains("from node2 to node1"), risk);
        assertTrue(risk.contains("take that address out of [IPSET blacklist]"), risk);
    }

    @Test
    void rulesOfAHostComeFirst() {
        files.put("nodes/node2/host.fw", Names.toBytes("[RULES]\nIN DROP -p tcp -dport 5410\n"));

        assertEquals("", risk(ON + "[RULES]\nIN ACCEPT -p tcp -dport 5410\n"));
        assertTrue(riskOn(2).contains("between node2 and node1, node3,"), riskOn(2));
        assertTrue(riskOn(2).endsWith("in nodes/node2/host.fw"), riskOn(2));
    }

    @Test
    void aHostWithoutFirewallIsOpen() {
        files.put("nodes/node1/host.fw", Names.toBytes("[OPTIONS]\nenable: 0"));

        assertEquals("", risk(ON));
        assertNotEquals("", riskOn(2));
    }

    @Test
    void outgoingConnectionsNeedARuleIfThePolicyDropsThem() {
        String in = ON + "policy_out: DROP\n[RULES]\nIN ACCEPT -p tcp -dport 5410\n";

        assertTrue(risk(in).contains("add 'OUT ACCEPT -dest 203.0.113.1,"), risk(in));
        assertEquals("", risk(in + "OUT ACCEPT -dest 203.0.113.0/24 -p tcp -dport 5410\n"));
    }

    @Test
    void anIp6ClusterIsChecked() {
        List<Member> six = List.of(member(1, "2001:db8::1"), member(2, "2001:db8::2"));
        files.put("firewall/cluster.fw", Names.toBytes(ON));

        String risk = risk(six.get(0), six);

        assertTrue(risk.contains("-source 2001:db8:0:0:0:0:0:1,2001:db8:0:0:0:0:0:2 -p"), risk);
    }
}
