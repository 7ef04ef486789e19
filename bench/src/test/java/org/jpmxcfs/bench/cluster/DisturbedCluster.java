package org.jpmxcfs.bench.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.corosync.CorosyncLan;
import org.jpmxcfs.fuse.it.corosync.GroupNode;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;

/** Three nodes of either program, with jumbo frames and a disk each that can be frozen. */
final class DisturbedCluster implements AutoCloseable {
    static final int JUMBO_MTU = 9000;

    private static final int NODES = 3;
    private static final long DISK_BYTES = 1L << 30;

    record Node(Lan.Host host, Path mount, LoopDisk disk, List<ProcessHandle> processes) {
        /**
         * For its saves. One that waits blocks lookups in its directory, so this is not the root.
         */
        Path directory() {
            return mount.resolve("node" + host.number());
        }

        void signal(String name) {
            processes.forEach(process -> Member.signal(process, name));
        }
    }

    private final List<Node> nodes = new ArrayList<>();
    private final Closeable cluster;
    private final Callable<Lan.Host> leader; // waits until the cluster is whole

    private DisturbedCluster(Closeable cluster, Callable<Lan.Host> leader) {
        this.cluster = cluster;
        this.leader = leader;
    }

    static DisturbedCluster ofRaft() throws Exception {
        Cluster raft = Cluster.of(DisturbedCluster.class, NODES, "-XX:TieredStopAtLevel=1");
        DisturbedCluster made = new DisturbedCluster(raft::close, () -> raft.awaitLeader().host());
        raft.members().forEach(member -> member.host().setMtu(JUMBO_MTU));
        for (Member member : raft.members()) {
            member.stop();
            LoopDisk disk = LoopDisk.under(member.daemon().data(), DISK_BYTES);
            member.start();
            List<ProcessHandle> processes = List.of(member.daemon().process());
            made.nodes.add(new Node(member.host(), member.path(""), disk, processes));
        }
        return made;
    }

    /** The first node stands in for the leader, which pmxcfs does not have. */
    static DisturbedCluster ofPmxcfs() throws IOException {
        MixedCluster peers =
                MixedCluster.of(
                        DisturbanceBenchmark.class,
                        NODES,
                        0,
                        CorosyncLan.Transport.KNET_PROXMOX_TOKEN);
        DisturbedCluster made =
                new DisturbedCluster(
                        peers::close,
                        () -> {
                            peers.awaitWhole();
                            return peers.lan().host(1);
                        });
        for (int id = 1; id <= NODES; id++) {
            GroupNode node = peers.nodes().get(id - 1);
            Lan.Host host = peers.lan().host(id);
            host.setMtu(JUMBO_MTU);
            node.stop();
            LoopDisk disk = LoopDisk.under(peers.lan().root(id).resolve("data"), DISK_BYTES);
            node.start();
            made.nodes.add(new Node(host, node.path(""), disk, peers.processes(id)));
        }
        return made;
    }

    /** Waits until all nodes take changes, and returns them with the leader first. */
    List<Node> awaitWhole() throws Exception {
        List<Node> ordered = new ArrayList<>(nodes);
        Collections.rotate(ordered, 1 - leader.call().number());
        return ordered;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
