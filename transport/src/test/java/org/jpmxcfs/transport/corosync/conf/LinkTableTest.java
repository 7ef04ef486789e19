package org.jpmxcfs.transport.corosync.conf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The links of a corosync.conf. */
class LinkTableTest {
    private static final String FILE =
            """
            nodelist {
              node {
                name: a
                nodeid: 1
                ring0_addr: 10.0.0.1
                ring2_addr: 10.2.0.1
              }
              node {
                name: b
                nodeid: 2
                ring0_addr: 10.0.0.2
                ring2_addr: 10.2.0.2
              }
            }
            totem {
              cluster_name: lab
              config_version: 4
              interface {
                linknumber: 0
              }
              interface {
                linknumber: 2
              }
            }
            """;

    private static CorosyncConf parse(String text) throws CorosyncException {
        return CorosyncConf.parse(Names.toBytes(text));
    }

    private static String hosts(List<LinkAddress> addresses) {
        return String.join(" ", addresses.stream().map(LinkAddress::host).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, 10.0.0.2 10.2.0.2",
        "2, 1, 10.0.0.2 10.2.0.2",
        "2, 20, 10.2.0.2 10.0.0.2",
        "0, 0, 10.2.0.2 10.0.0.2"
    })
    void shouldOrderLinksByPriorityAndThenByNumber(int link, int priority, String expected)
            throws CorosyncException {
        String number = "linknumber: " + link;
        String text = FILE.replace(number, number + "\nknet_link_priority: " + priority);

        assertEquals(expected, hosts(parse(text).links().of(2)));
    }

    @Test
    void shouldTakeAClusterWithoutLinkZero() throws CorosyncException {
        CorosyncConf conf =
                parse(FILE.replaceAll(" *ring0_addr.*\n", ""))
                        .withNode(new Member(3, "c", "10.2.0.3", 5410, true));

        assertEquals("10.2.0.1", conf.members().getFirst().address());
        assertEquals(List.of(new LinkAddress(2, "10.2.0.3", 5410)), conf.links().of(3));
    }

    @Test
    void shouldLookForOthersOnlyOnTheLinksThatAMemberHas() throws CorosyncException {
        Member witness = new Member(3, "pi", "10.0.0.3", 5410, true, Member.Kind.WITNESS);
        LinkTable links = parse(FILE).withNode(witness).links();

        assertEquals("10.0.0.1", hosts(links.seenFrom(3).get(1)));
        assertEquals("10.0.0.1 10.2.0.1", hosts(links.seenFrom(2).get(1)));
    }

    @Test
    void shouldGiveANewNodeTheLinkNumbersOfTheCluster() throws CorosyncException {
        CorosyncConf conf =
                parse(FILE)
                        .withNode(new Member(3, "c", "10.0.0.3", 5410, true))
                        .withFurtherAddresses("c", List.of("10.2.0.3"));

        assertEquals(new LinkAddress(2, "10.2.0.3", 5410), conf.links().of(3).get(1));
        assertEquals(5, conf.configVersion());
    }

    @Test
    void shouldChangeAndAddLinksAndKeepAllOtherLines() throws CorosyncException {
        CorosyncConf next =
                parse(FILE)
                        .withAddresses(
                                Map.of(
                                        "a", Map.of(2, "10.9.0.1", 3, "10.3.0.1"),
                                        "b", Map.of(3, "10.3.0.2")));

        String expected =
                FILE.replace("10.2.0.1", "10.9.0.1\n    ring3_addr: 10.3.0.1")
                        .replace("10.2.0.2", "10.2.0.2\n    ring3_addr: 10.3.0.2")
                        .replace("version: 4", "version: 5")
                        .replace("number: 2", "number: 2\n  }\n  interface {\n    linknumber: 3");
        assertEquals(expected, Names.ofBytes(next.toBytes()));
    }

    @ParameterizedTest
    @CsvSource({"2, 10.2.0.2, in use", "8, 10.8.0.1, at most 8 links", "1, a b, neither"})
    void shouldRefuseAnAddress(int link, String address, String reason) throws CorosyncException {
        CorosyncConf conf = parse(FILE);

        String message =
                assertThrows(
                                CorosyncException.class,
                                () -> conf.withAddresses(Map.of("a", Map.of(link, address))))
                        .getMessage();

        assertTrue(message.contains(reason), message);
    }
}
