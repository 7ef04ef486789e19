package org.jpmxcfs.bench.disturbance;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.corosync.CorosyncDaemon;
import org.jpmxcfs.fuse.it.corosync.CorosyncLan;
import org.jpmxcfs.fuse.it.corosync.GroupNode;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/** The nodes of either program, with jumbo frames and a disk each. */
final class DisturbedCluster implements AutoCloseable {
    static final int JUMBO_MTU = 9000;

    private static final long DISK_BYTES = 1L << 30;
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:ThreadPriorityPolicy=0";

    private final Closeable fixture;
    private final Optional<Cluster> raft;
    private final List<DisturbedNode> nodes;
    private final SlowDisks disks;

    private DisturbedCluster(Closeable fixture, Optional<Cluster> raft, List<DisturbedNode> stopped)
            throws IOException {
        this.fixture = fixture;
        this.raft = raft;
        nodes = List.copyOf(stopped);
        disks = new SlowDisks(nodes.stream().map(DisturbedNode::disk).toList());
        for (DisturbedNode node : nodes) {
            node.host().setMtu(JUMBO_MTU);
            node.start();
        }
    }

    static DisturbedCluster ofRaft(int nodeCount) throws Exception {
        return of(Cluster.of(DisturbedCluster.class, nodeCount, JAVA_OPTIONS));
    }

    static DisturbedCluster forOperator(int nodeCount) throws Exception {
        String javaOptions = JAVA_OPTIONS + " " + ClusterOperator.javaOptions();
        return of(
                Cluster.of(
                        DisturbedCluster.class,
                        nodeCount,
                        javaOptions,
                        ClusterOperator.MOUNT_OPTION));
    }

    private static DisturbedCluster of(Cluster raft) throws Exception {
        List<DisturbedNode> nodes = new ArrayList<>();
        for (Member member : raft.members()) {
            member.stop();
            nodes.add(new RaftMember(member));
        }
        return new DisturbedCluster(raft::close, Optional.of(raft), nodes);
    }

    static DisturbedCluster ofPmxcfs(int nodeCount) throws IOException {
        return onCorosync(nodeCount, 0);
    }

    /** Nodes of jpmxcfs with Corosync as their engine. */
    static DisturbedCluster ofCorosync(int nodeCount) throws IOException {
        return onCorosync(nodeCount, nodeCount);
    }

    private static DisturbedCluster onCorosync(int nodeCount, int ownCount) throws IOException {
        MixedCluster peers =
                MixedCluster.of(
                        DisturbanceBenchmark.class,
                        nodeCount,
                        ownCount,
                        CorosyncLan.Transport.KNET_PROXMOX_TOKEN);
        if (!isRealTime(peers.processes(1).get(1))) {
            peers.close();
            throw new IOException(
                    "Corosync did not get the real-time priority that a fair comparison needs; run this where 'chrt -r 1 true' succeeds");
        }
        List<DisturbedNode> nodes = new ArrayList<>();
        for (int id = 1; id <= nodeCount; id++) {
            peers.nodes().get(id - 1).stop();
            nodes.add(new CorosyncMember(peers, id));
        }
        return new DisturbedCluster(peers::close, Optional.empty(), nodes);
    }

    private static boolean isRealTime(ProcessHandle process) {
        return CommandRun.of("chrt", "--pid", String.valueOf(process.pid()))
                .out()
                .contains("SCHED_RR");
    }

    List<DisturbedNode> nodes() {
        return nodes;
    }

    /** The node so many places further on, where the first follows the last. */
    DisturbedNode after(DisturbedNode node, int places) {
        return nodes.get((node.number() - 1 + places) % nodes.size());
    }

    /** The members behind {@link #nodes}; not for pmxcfs. */
    Cluster raft() {
        return raft.orElseThrow();
    }

    SlowDisks disks() {
        return disks;
    }

    @Override
    public void close() throws IOException {
        try (disks) {
            fixture.close();
        }
    }

    private static final class RaftMember extends DisturbedNode {
        private final Member member;

        RaftMember(Member member) throws IOException {
            super(member.host(), LoopDisk.under(member.daemon().data(), DISK_BYTES));
            this.member = member;
        }

        @Override
        Path path(String path) {
            return member.path(path);
        }

        @Override
        List<ProcessHandle> processes() throws IOException {
            return List.of(member.daemon().process());
        }

        @Override
        void startDaemon() throws IOException {
            member.start();
        }

        @Override
        void startThrough(List<String> wrapper) {
            member.daemon().startThrough(wrapper);
        }

        @Override
        void stopDaemon() throws Exception {
            member.stop();
        }

        @Override
        void killProcesses() throws IOException {
            member.daemon().kill();
        }
    }

    private static final class CorosyncMember extends DisturbedNode {
        private static final String NODE_ID = "runtime.votequorum.this_node_id";

        private final MixedCluster peers;
        private final GroupNode daemon;

        CorosyncMember(MixedCluster peers, int id) throws IOException {
            super(
                    peers.lan().host(id),
                    LoopDisk.under(peers.lan().root(id).resolve("data"), DISK_BYTES));
            this.peers = peers;
            daemon = peers.nodes().get(id - 1);
        }

        @Override
        Path path(String path) {
            return daemon.path(path);
        }

        @Override
        List<ProcessHandle> processes() throws IOException {
            return peers.processes(number());
        }

        @Override
        void startDaemon() throws IOException {
            CorosyncDaemon corosync = daemon.corosync();
            if (!corosync.isRunning()) {
                corosync.start();
                // As systemd does; pmxcfs would try again only after some seconds.
                Until.holds("Corosync answers", () -> corosync.value(NODE_ID).isPresent());
            }
            daemon.start();
        }

        @Override
        void startThrough(List<String> wrapper) {
            daemon.startThrough(wrapper);
        }

        @Override
        void stopDaemon() throws IOException {
            daemon.stop();
        }

        @Override
        void killProcesses() throws IOException {
            daemon.corosync().kill();
            daemon.kill();
        }
    }
}
