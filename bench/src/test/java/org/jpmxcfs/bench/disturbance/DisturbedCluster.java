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
import org.jpmxcfs.fuse.it.corosync.CorosyncNode;
import org.jpmxcfs.fuse.it.corosync.GroupNode;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/** The nodes of either program, with jumbo frames and a disk each. */
final class DisturbedCluster implements AutoCloseable {
    static final int JUMBO_MTU = 9000;

    static final String IPC_SERVICE = "pve2";

    /** The program and its engine. */
    enum Engine {
        PMXCFS,
        RAFT,
        COROSYNC
    }

    /**
     * How a cluster is set up.
     *
     * @param name differs between clusters that run at the same time
     * @param diskLoad if present, the daemons serve IPC, and are ready for a {@link BusyDisk}
     */
    private record Setup(
            String name,
            Engine engine,
            LoopDisk.Kind fileSystem,
            Optional<BusyHost.Load> diskLoad) {
        static Setup plain(Engine engine) {
            return new Setup("Disturbed" + engine, engine, LoopDisk.Kind.EXT4, Optional.empty());
        }

        boolean isForDiskLoads() {
            return diskLoad.isPresent();
        }

        LoopDisk diskUnder(Path data) throws IOException {
            return LoopDisk.under(
                    data, fileSystem, isForDiskLoads() ? LOADED_DISK_BYTES : DISK_BYTES);
        }
    }

    private static final long DISK_BYTES = 1L << 30;

    /** Holds a backup of 45 minutes. */
    private static final long LOADED_DISK_BYTES = 12L << 30;

    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:ThreadPriorityPolicy=0";

    private final Closeable fixture;
    private final Optional<Cluster> raft;
    private final List<DisturbedNode> nodes;
    private final SlowDisks disks;

    private DisturbedCluster(
            Setup setup, Closeable fixture, Optional<Cluster> raft, List<DisturbedNode> stopped)
            throws IOException {
        this.fixture = fixture;
        this.raft = raft;
        nodes = List.copyOf(stopped);
        disks = new SlowDisks(nodes.stream().map(DisturbedNode::disk).toList());
        for (DisturbedNode node : nodes) {
            node.host().setMtu(JUMBO_MTU);
            if (setup.isForDiskLoads()) {
                BusyDisk.prepare(node, setup.engine(), setup.diskLoad().orElseThrow());
            }
            node.start();
        }
    }

    static DisturbedCluster of(Engine engine, int nodeCount) throws Exception {
        return of(Setup.plain(engine), nodeCount);
    }

    /**
     * Several of these can run, but only one may start at a time: a new mount namespace would keep
     * the disks of another cluster mounted while {@link SlowDisks} mounts them again.
     */
    static DisturbedCluster forDiskLoads(
            String name, Engine engine, int nodeCount, LoopDisk.Kind fileSystem, BusyHost.Load load)
            throws Exception {
        return of(new Setup(name, engine, fileSystem, Optional.of(load)), nodeCount);
    }

    private static DisturbedCluster of(Setup setup, int nodeCount) throws Exception {
        return switch (setup.engine()) {
            case PMXCFS -> onCorosync(setup, nodeCount, 0);
            case COROSYNC -> onCorosync(setup, nodeCount, nodeCount);
            case RAFT ->
                    setup.isForDiskLoads()
                            ? onRaft(setup, nodeCount, JAVA_OPTIONS, "--ipc-service=" + IPC_SERVICE)
                            : onRaft(setup, nodeCount, JAVA_OPTIONS);
        };
    }

    static DisturbedCluster forOperator(int nodeCount) throws Exception {
        String javaOptions = JAVA_OPTIONS + " " + ClusterOperator.javaOptions();
        return onRaft(
                Setup.plain(Engine.RAFT), nodeCount, javaOptions, ClusterOperator.MOUNT_OPTION);
    }

    private static DisturbedCluster onRaft(
            Setup setup, int nodeCount, String javaOptions, String... options) throws Exception {
        Cluster raft = Cluster.of(setup.name(), nodeCount, javaOptions, options);
        List<DisturbedNode> nodes = new ArrayList<>();
        for (Member member : raft.members()) {
            member.stop();
            nodes.add(new RaftMember(member, setup));
        }
        return new DisturbedCluster(setup, raft::close, Optional.of(raft), nodes);
    }

    private static DisturbedCluster onCorosync(Setup setup, int nodeCount, int ownCount)
            throws IOException {
        MixedCluster peers =
                MixedCluster.of(
                        setup.name(),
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
            GroupNode daemon = peers.nodes().get(id - 1);
            daemon.stop();
            if (setup.isForDiskLoads() && daemon instanceof CorosyncNode own) {
                own.serveIpc(IPC_SERVICE);
            }
            nodes.add(new CorosyncMember(peers, id, setup));
        }
        return new DisturbedCluster(setup, peers::close, Optional.empty(), nodes);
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

        RaftMember(Member member, Setup setup) throws IOException {
            super(member.host(), setup.diskUnder(member.daemon().data()));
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

        CorosyncMember(MixedCluster peers, int id, Setup setup) throws IOException {
            super(peers.lan().host(id), setup.diskUnder(peers.lan().root(id).resolve("data")));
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
