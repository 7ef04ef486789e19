package org.jpmxcfs.transport.corosync.conf;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;

/** {@code corosync.conf}. An input is read by each of its readers, and edited in each way. */
public final class CorosyncConfTarget implements FuzzTarget {
    private static final String NAME = "added";
    private static final String ADDRESS = "192.0.2.99";

    @Override
    public List<byte[]> seeds() throws CorosyncException {
        CorosyncConf one = CorosyncConf.fresh("home", new Member(1, "a", "192.0.2.1", 5410, true));
        CorosyncConf more =
                one.withNode(new Member(2, "b", "fd00::2", 6000, true))
                        .withNode(
                                new Member(1000, "w", "w.example", 5410, true, Member.Kind.WITNESS))
                        .withFurtherAddresses("b", List.of("192.0.2.2"));
        String tuned =
                Names.ofBytes(more.toBytes())
                        .replace("secauth: on", "# by hand\r\n\ttoken:9000\nconsensus : 100")
                        .replace("linknumber: 1", "linknumber: 1\nknet_link_priority: 9")
                        .replace("provider:", "two_node: 1\nexpected_votes: 2\ndevice {\n}\nx:");
        return List.of(one.toBytes(), more.toBytes(), Names.toBytes(tuned));
    }

    @Override
    public boolean accepts(byte[] input) throws CorosyncException {
        byte[] next = ConfigVersion.successor(input, Names.toBytes("config_version: 7\n"));
        assertTrue(ConfigVersion.isSameBesides(input, next));
        CorosyncConf conf;
        try {
            ConfiguredCluster.read(input);
            ConfiguredCluster.votes(input);
            assertTrue(NodeLoss.of(input).blockedMillis() > 0);
            conf = CorosyncConf.parse(input);
        } catch (CorosyncException refused) {
            return false;
        }
        assertArrayEquals(input, conf.toBytes());
        assertEquals(conf.configVersion(), ConfiguredCluster.read(input).version());
        conf.withoutEffect();
        Member last = conf.members().getLast();
        conf.links().seenFrom(last.id());
        for (Member.Kind kind : Member.Kind.values()) {
            int id = (int) conf.nextNodeId(Set.of(), kind);
            Member added = new Member(id, NAME, ADDRESS, 1, kind != Member.Kind.STANDBY, kind);
            edit(conf, () -> conf.withNode(added).withoutNode(NAME), conf.members());
        }
        edit(
                conf,
                () -> conf.withName(last.name(), NAME).withName(NAME, last.name()),
                conf.members());
        edit(
                conf,
                () -> conf.withoutNode(last.name()),
                conf.members().subList(0, conf.members().size() - 1));
        int first = conf.links().of(last.id()).stream().mapToInt(at -> at.link()).min().orElse(0);
        edit(
                conf,
                () -> conf.withAddresses(Map.of(last.name(), Map.of(first + 1, ADDRESS))),
                conf.members());
        return true;
    }

    private interface Edit {
        CorosyncConf apply() throws CorosyncException;
    }

    /** An edit is refused, or gives a later version with these members. */
    private static void edit(CorosyncConf conf, Edit edit, List<Member> expected)
            throws CorosyncException {
        byte[] written;
        try {
            written = edit.apply().toBytes();
        } catch (CorosyncException refused) {
            return;
        }
        CorosyncConf read = CorosyncConf.parse(written);
        assertEquals(expected, read.members());
        assertTrue(read.configVersion() > conf.configVersion());
    }
}
