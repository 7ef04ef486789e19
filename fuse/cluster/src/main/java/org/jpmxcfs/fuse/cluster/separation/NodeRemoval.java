package org.jpmxcfs.fuse.cluster.separation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * Removes a node that is off, or separated, from the tree of the others. It works through the
 * mount; an interrupted removal is simply run again.
 */
public record NodeRemoval(
        String node,
        SharedFiles tree,
        boolean isMember,
        List<GuestPath> guests,
        List<String> lines,
        List<Obstacle> obstacles) {
    /** Plans the removal; a node that is still at work is refused. */
    public static NodeRemoval of(String node, String self, SharedFiles tree, OrderStatus order)
            throws IOException {
        if (node.equals(self)) {
            throw new UserException(
                    "%s is this node: to take it out of its cluster, run 'jpmxcfs node separate'"
                            .formatted(node));
        }
        Optional<byte[]> conf = tree.read(CorosyncConf.PATH);
        List<ConfiguredCluster.Node> nodes =
                conf.isEmpty() ? List.of() : ConfiguredCluster.read(conf.get()).nodes();
        Optional<ConfiguredCluster.Node> configured =
                nodes.stream().filter(other -> other.name().equals(node)).findFirst();
        boolean isMember = configured.isPresent();
        boolean isNamed = false; // also a witness or standby, which has no files in the tree
        String fault = ""; // what Corosync knows and this program does not, such as several votes
        try {
            isNamed = conf.isPresent() && CorosyncConf.parse(conf.get()).member(node).isPresent();
        } catch (CorosyncException e) {
            fault = e.getMessage();
        }
        if (isNamed && !isMember) {
            throw new UserException(
                    "%s has no files in this tree: to take it out of the cluster, run 'jpmxcfs cluster remove %s'"
                            .formatted(node, ShellWord.of(node)));
        }
        for (OrderStatus.Member other : order.members()) {
            if (other.isLinked() && other.name().equals(node)) {
                throw new UserException(
                        "%s is online: run 'jpmxcfs node separate' there, or switch it off permanently"
                                .formatted(node));
            }
            // A node that gets another name runs under the earlier one until its next start.
            if (other.isLinked()
                    && isMember
                    && other.id() == Integer.toUnsignedLong(configured.get().id())) {
                throw new UserException(
                        "%s is online as %s: run 'jpmxcfs node rename %s %s' there, or switch it off permanently"
                                .formatted(
                                        node,
                                        other.name(),
                                        ShellWord.of(other.name()),
                                        ShellWord.of(node)));
            }
        }
        List<GuestPath> guests = GuestIds.on(Names.ofText(node), tree);
        List<String> lines = new ArrayList<>();
        if (isMember) {
            lines.add(CorosyncConf.PATH + ": without " + node);
        }
        References.without(tree, List.of(Names.ofText(node))).stream()
                .flatMap(FileEdit::text)
                .forEach(lines::add);
        Obstacles obstacles = new Obstacles(tree);
        obstacles.addManaged(guests);
        if (isMember && order.cluster() != null && order.cluster().isCorosync()) {
            obstacles.addQuorumDevice();
            if (!fault.isEmpty()) {
                obstacles.add(
                        "%s: run 'pvecm delnode %s', and then this again"
                                .formatted(fault, ShellWord.of(node)));
            }
        }
        return new NodeRemoval(node, tree, isMember, guests, lines, obstacles.list());
    }

    public void run(KeptFiles replaced) throws IOException {
        if (isMember) {
            replaced.copy(CorosyncConf.PATH, tree.read(CorosyncConf.PATH).orElseThrow());
            new MembershipFile(tree).remove(node);
        }
        // HA may have moved guests away since the plan was made.
        FileEdit.carryOut(
                References.without(tree, List.of(Names.ofText(node))), tree, true, replaced);
    }
}
