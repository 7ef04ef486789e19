package org.jpmxcfs.fuse.it.corosync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;

/**
 * Nodes of one Corosync cluster, the first of which run this program and the others pmxcfs. A node
 * can change from one to the other: both work on the same database.
 */
public final class MixedCluster implements AutoCloseable {
    private static final String MEMBERS = ".members";

    private final CorosyncLan lan;
    private final List<CorosyncNode> owns = new ArrayList<>();
    private final List<PeerDaemon> peers = new ArrayList<>();
    private final List<GroupNode> nodes = new ArrayList<>(); // those that serve

    private MixedCluster(CorosyncLan lan) {
        this.lan = lan;
    }

    /**
     * A cluster of pmxcfs alone, whose daemons all run; null where no program of it is named. It is
     * in a network of its own, beside the one of the test.
     */
    public static MixedCluster ofPeers(int count) throws IOException {
        return PeerDaemon.isNamed()
                ? of(MixedCluster.class, count, 0, CorosyncLan.Transport.UDPU)
                : null;
    }

    /** A cluster whose daemons all run. */
    public static MixedCluster of(Class<?> test, int count, int ownCount) throws IOException {
        return of(test, count, ownCount, CorosyncLan.Transport.UDPU);
    }

    /** A cluster whose daemons all run, with these settings of Corosync. */
    public static MixedCluster of(
            Class<?> test, int count, int ownCount, CorosyncLan.Transport transport)
            throws IOException {
        return of(Workplace.nameOf(test), count, ownCount, transport);
    }

    /** The same in the {@link Workplace} with this name. */
    public static MixedCluster of(
            String name, int count, int ownCount, CorosyncLan.Transport transport)
            throws IOException {
        MixedCluster cluster = new MixedCluster(CorosyncLan.of(name, count, 0, transport));
        try {
            for (int id = 1; id <= count; id++) {
                CorosyncDaemon corosync = cluster.lan.daemon(id);
                cluster.owns.add(new CorosyncNode(corosync, cluster.lan.root(id)));
                cluster.peers.add(new PeerDaemon(corosync, cluster.lan.root(id)));
                GroupNode node =
                        id <= ownCount ? cluster.owns.get(id - 1) : cluster.peers.get(id - 1);
                cluster.nodes.add(node);
                node.start();
            }
            cluster.awaitWhole();
            if (ownCount > 0) { // the lowest node writes it, which pmxcfs 9.1 does not
                cluster.nodes.forEach(GroupNode::awaitClusterId);
            }
            return cluster;
        } catch (IOException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** The nodes by their ids, the first of which is 1. */
    public List<GroupNode> nodes() {
        return List.copyOf(nodes);
    }

    /** A path on the mount of the first node. */
    public Path path(String path) {
        return nodes.get(0).path(path);
    }

    /** The daemon of a node, and its Corosync. */
    public List<ProcessHandle> processes(int id) throws IOException {
        return List.of(nodes.get(id - 1).process(), lan.daemon(id).process());
    }

    public CorosyncLan lan() {
        return lan;
    }

    /** Stops the daemon of a node and starts the other program there, or the same one again. */
    void replace(int id, boolean toOwn) throws IOException {
        nodes.get(id - 1).stop();
        nodes.set(id - 1, toOwn ? owns.get(id - 1) : peers.get(id - 1));
        nodes.get(id - 1).start();
        awaitWhole();
    }

    /** Returns when all daemons see each other and take changes. */
    public void awaitWhole() {
        for (GroupNode node : nodes) {
            Until.holds("all take part", () -> isWhole(node));
        }
    }

    /** Returns when all show the same tree; nothing may change it meanwhile. */
    public void awaitEqual(String what) {
        awaitWhole();
        Until.holds(
                "same tree on all, " + what,
                () ->
                        nodes.stream().map(n -> RandomChanges.tree(n.path(""))).distinct().count()
                                == 1);
    }

    /** Has all trees compared, contents included, by this program where it takes part. */
    public void requireVerified() throws IOException {
        for (GroupNode node : nodes) {
            if (node instanceof CorosyncNode own) {
                Until.holds("alike", () -> own.clusterStatus("--verify").status() == 0);
                return;
            }
        }
    }

    private boolean isWhole(GroupNode node) throws IOException {
        String members = Files.readString(node.path(MEMBERS));
        long online = members.lines().filter(line -> line.contains("\"online\": 1")).count();
        boolean isReady = !(node instanceof CorosyncNode own) || own.isReady();
        return online == nodes.size() && members.contains("\"quorate\": 1") && isReady;
    }

    /** Ends all processes, also if the test's timeout has interrupted it or a node cannot close. */
    @Override
    public void close() throws IOException {
        boolean isInterrupted = Thread.interrupted(); // each wait would fail at once
        try (lan) {
            closeAll(nodes.iterator());
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void closeAll(Iterator<GroupNode> open) throws IOException {
        if (open.hasNext()) {
            GroupNode node = open.next();
            try (node) {
                closeAll(open);
            }
        }
    }
}
