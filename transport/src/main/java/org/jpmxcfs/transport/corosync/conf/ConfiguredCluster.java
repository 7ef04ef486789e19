package org.jpmxcfs.transport.corosync.conf;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Names;

/**
 * A Corosync cluster as Corosync's own configuration describes it. A key that is missing, repeated,
 * unknown or has an unexpected value never makes the configuration unreadable, unlike in {@link
 * CorosyncConf}, which is for clusters of this program's own.
 *
 * @param name the cluster's name; empty when it has none
 * @param version {@code config_version}; 0 when it has none
 * @param nodes as the source orders them
 */
public record ConfiguredCluster(String name, long version, List<Node> nodes) {
    public static final ConfiguredCluster UNKNOWN = new ConfiguredCluster("", 0, List.of());

    /**
     * A node.
     *
     * @param id 0 when it has none
     * @param name its name, or its address when it has no name
     * @param address of its first link; empty when it has none
     */
    public record Node(int id, String name, String address) {
        /** Calls a node without a name by its address, as pmxcfs does. */
        public Node {
            name = name.isEmpty() ? address : name;
        }
    }

    public ConfiguredCluster {
        nodes = List.copyOf(nodes);
    }

    public static ConfiguredCluster read(byte[] content) throws CorosyncException {
        Section file = Section.read(content);
        List<Node> nodes = new ArrayList<>();
        for (Section list : file.all(CorosyncConf.NODE_LIST)) {
            for (Section section : list.all(CorosyncConf.NODE)) {
                List<Section> node = List.of(section);
                long id = Section.last(node, "nodeid").number();
                nodes.add(
                        new Node(
                                id <= Limits.U32_MAX ? (int) id : 0,
                                text(node, "name"),
                                text(node, "ring0_addr")));
            }
        }
        List<Section> totem = file.all("totem");
        return new ConfiguredCluster(
                text(totem, "cluster_name"), Section.last(totem, "config_version").number(), nodes);
    }

    /**
     * What decides on quorum.
     *
     * @param total the votes of all nodes
     * @param expected {@code expected_votes}; 0 when it is not set
     */
    public record Votes(long total, long expected, boolean isTwoNode, boolean hasDevice) {}

    public static Votes votes(byte[] content) throws CorosyncException {
        Section file = Section.read(content);
        long total =
                file.all(CorosyncConf.NODE_LIST).stream()
                        .flatMap(list -> list.all(CorosyncConf.NODE).stream())
                        .map(node -> Section.last(List.of(node), "quorum_votes"))
                        .mapToLong(votes -> votes.isNumber() ? votes.number() : 1)
                        .sum();
        List<Section> quorum = file.all("quorum");
        return new Votes(
                total,
                Section.last(quorum, "expected_votes").number(),
                Section.last(quorum, "two_node").number() == 1,
                quorum.stream().anyMatch(section -> !section.all("device").isEmpty()));
    }

    /** The name of a node; empty when it is not configured. */
    public String nameOf(int nodeId) {
        return nodes.stream()
                .filter(node -> node.id() == nodeId)
                .map(Node::name)
                .findFirst()
                .orElse("");
    }

    private static String text(List<Section> sections, String key) {
        return Names.toText(Section.last(sections, key).value());
    }
}
