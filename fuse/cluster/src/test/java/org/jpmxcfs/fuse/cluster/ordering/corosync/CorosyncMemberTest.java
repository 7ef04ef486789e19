package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CorosyncMemberTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the lowest of all,          2, 234, 234, 234,  true",
        "the lowest of a majority,   3, 34,  34,  234,  true",
        "the only node,              1, 1,   1,   1,    true",
        "not the lowest,             3, 234, 234, 234,  false",
        "not synchronised,           2, '',  234, 234,  false",
        "a daemon has not joined,    2, 23,  234, 234,  false",
        "half of the nodes,          1, 12,  12,  1234, false",
        "a removed node is no vote,  1, 19,  19,  123,  false",
        "no configuration is known,  1, 1,   1,   '',   false"
    })
    void shouldWriteTheClusterIdByTheRuleOfPmxcfs(
            String when, int self, String group, String present, String nodes, boolean writes) {
        assertEquals(
                writes,
                CorosyncMember.writesClusterId(
                        self, ids(group), Set.copyOf(ids(present)), ids(nodes)),
                when);
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().map(digit -> digit - '0').boxed().toList();
    }
}
