package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/** Finds where corosync.conf contradicts itself, or the nodes and guests of the tree. */
final class ClusterCheck {
    private static final String CONF = CorosyncConf.PATH;

    private final ConfigFiles files;
    private final List<ConfigFault> faults = new ArrayList<>();

    private ClusterCheck(ConfigFiles files) {
        this.files = files;
    }

    static List<ConfigFault> of(ConfigFiles files, GuestContext context, String ownNode) {
        ClusterCheck check = new ClusterCheck(files);
        Optional<byte[]> content = files.content(CONF);
        if (content.isEmpty()) {
            check.checkSingleNode(ownNode);
            return check.faults;
        }
        Conf conf = Conf.of(content.get());
        if (conf.parsed().isEmpty()) {
            check.addOfConf(conf.fault());
        } else {
            List<ConfiguredCluster.Node> nodes = conf.parsed().get().nodes();
            check.checkNodes(nodes);
            check.checkVotes(content.get(), nodes.size());
            check.checkDirectories();
            context.witnesses().forEach(check::checkWitness);
        }
        return check.faults;
    }

    private void add(FindingCode code, FaultPlace place, String text, Predicate<String> sources) {
        faults.add(
                new ConfigFault(code, place, text, place.text() + text, sources.or(CONF::equals)));
    }

    private void addOfConf(String text) {
        add(FindingCode.COROSYNC_CONF, FaultPlace.of(CONF), text, CONF::equals);
    }

    /** They remain there when a machine gets another name, and Proxmox cannot start them. */
    private void checkSingleNode(String ownNode) {
        Map<String, Integer> counts = new TreeMap<>();
        files.guests().forEach(guest -> counts.merge(guest.path().node(), 1, Integer::sum));
        counts.remove(ownNode);
        counts.forEach((node, count) ->
                faults.add(
                        new ConfigFault(
                                FindingCode.GUESTS_OF_OTHER_NODE,
                                FaultPlace.of(GuestPath.NODES + node),
                                "has %s, and this node, %s, is in no cluster: move the files into its directory"
                                        .formatted(
                                                Plural.of(count, "guest"),
                                                ProxmoxText.printable(ownNode)),
                                node,
                                ConfigFiles.node(node).or(CONF::equals))));
    }

    private void checkNodes(List<ConfiguredCluster.Node> nodes) {
        long idCount = nodes.stream().map(ConfiguredCluster.Node::id).distinct().count();
        if (files.members().size() < nodes.size()) {
            addOfConf("two nodes have the same name");
        }
        if (idCount < nodes.size()) {
            addOfConf("two nodes have the same id");
        }
    }

    private void checkVotes(byte[] content, int nodeCount) {
        try {
            ConfiguredCluster.Votes votes = ConfiguredCluster.votes(content);
            if (votes.expected() != 0 && votes.expected() != votes.total() && !votes.hasDevice()) {
                addOfConf(
                        "expected_votes is %d, and the nodes have %d"
                                .formatted(votes.expected(), votes.total()));
            }
            if (votes.isTwoNode() && nodeCount != 2) {
                addOfConf("two_node is set, and the cluster has " + Plural.of(nodeCount, "node"));
            }
        } catch (CorosyncException unreadable) {
            addOfConf(unreadable.getMessage());
        }
    }

    private void checkDirectories() {
        Set<String> members = files.members();
        if (files.nodeDirectories().isEmpty()) {
            return; // Proxmox makes them, and it has not run here
        }
        for (String node : files.nodeDirectories()) {
            if (!members.remove(node)) {
                add(
                        FindingCode.NODE_NOT_MEMBER,
                        FaultPlace.of(GuestPath.NODES + node),
                        "is no member of the cluster; if it is gone permanently, run 'jpmxcfs node remove %s'"
                                .formatted(ShellWord.ofTree(node)),
                        ConfigFiles.node(node));
            }
        }
        for (String node : members) {
            add(
                    FindingCode.MEMBER_WITHOUT_DIRECTORY,
                    FaultPlace.of(CONF),
                    "%s has no files in nodes/: Proxmox has not run under this name"
                            .formatted(ProxmoxText.printable(node)),
                    path -> path.startsWith(GuestPath.NODES));
        }
    }

    /** A witness that is a guest goes with the node that it is to replace. */
    private void checkWitness(Member witness) {
        for (GuestFacts guest : files.guests()) {
            if (guest.name().equals(witness.name())
                    || guest.addresses().contains(witness.address())) {
                add(
                        FindingCode.WITNESS_IS_GUEST,
                        FaultPlace.ofGuests(List.of(guest.id())),
                        "seems to be the witness %s, which would be gone with its node: move that to a machine outside the cluster"
                                .formatted(witness.name()),
                        ConfigFiles.file(guest.path().toString()));
            }
        }
    }
}
