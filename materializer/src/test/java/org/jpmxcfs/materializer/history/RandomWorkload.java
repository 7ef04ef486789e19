package org.jpmxcfs.materializer.history;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * The entries of a small cluster, addressed by inode as a mount does, or by path as Corosync does.
 */
public final class RandomWorkload {
    private static final int GUEST_COUNT = 12;

    private final Random random;
    private final boolean isByInode;
    private final List<Entry> entries = new ArrayList<>();
    private final Tree tree = emptyTree();
    private int origin = 1;

    private RandomWorkload(Random random) {
        this.random = random;
        this.isByInode = random.nextLong() % 2 == 0; // the first boolean is the same for near seeds
    }

    public static List<Entry> entries(Random random, int countMin) {
        RandomWorkload workload = new RandomWorkload(random);
        for (String path :
                List.of(
                        "priv",
                        "priv/lock",
                        "nodes",
                        "nodes/n1",
                        "nodes/n2",
                        "nodes/n1/lxc",
                        "nodes/n2/lxc")) {
            workload.add(new Mutation.MakeDirectory(workload.named(path)));
        }
        while (workload.entries.size() < countMin) {
            workload.act();
        }
        return workload.entries;
    }

    public static Tree emptyTree() {
        return new TreeLoader().load(_ -> new byte[0], new LockTable(() -> 0), Long.MAX_VALUE);
    }

    private void act() {
        origin = 1 + random.nextInt(2);
        int id = 100 + random.nextInt(GUEST_COUNT);
        int node = tree.find(guest(2, id)) == null ? 1 : 2;
        String guest = guest(node, id);
        int percent = random.nextInt(100);
        if (percent < 30) {
            save("nodes/n" + origin + "/lrm_status");
        } else if (percent < 60) {
            useLock("priv/lock/ha_agent_" + origin);
        } else if (percent < 70) {
            writeInPlace("notes" + random.nextInt(3));
        } else if (percent < 74) {
            add(new Mutation.LogMessage(6, 1, "n1", "root@pam", "test", "text"));
        } else if (percent < 92 || tree.find(guest) == null) {
            add(new Mutation.MakeDirectory(named("priv/lock/config")));
            save(guest);
            add(new Mutation.Delete(named("priv/lock/config")));
        } else if (percent < 96) {
            add(new Mutation.Rename(named(guest), named(guest(3 - node, id))));
        } else if (percent < 98) {
            add(new Mutation.Delete(named(guest)));
        } else if (percent < 99) {
            add(new Mutation.Delete(named("nodes"))); // refused
        } else {
            saveByTransfer(guest);
        }
    }

    private static String guest(int node, int id) {
        return "nodes/n%d/lxc/%d.conf".formatted(node, id);
    }

    private void save(String path) {
        String temporary = path + ".tmp." + random.nextInt(3);
        add(new Mutation.Create(named(temporary)));
        add(new Mutation.Write(opened(temporary), 0, text()));
        add(new Mutation.Rename(named(temporary), named(path)));
    }

    private void writeInPlace(String path) {
        if (tree.find(path) == null) {
            add(new Mutation.Create(named(path)));
        } else if (random.nextInt(3) == 0) {
            add(new Mutation.Truncate(opened(path), 0));
        }
        add(new Mutation.Write(opened(path), tree.find(path).size(), text()));
    }

    private void useLock(String path) {
        Attributes lock = tree.find(path);
        int percent = random.nextInt(100);
        if (lock == null) {
            add(new Mutation.MakeDirectory(named(path)));
        } else if (percent < 2) {
            add(new Mutation.Delete(named(path)));
        } else if (percent < 3) {
            add(new Mutation.Unlock(named(path), LockTable.checksum(lock)));
        } else {
            add(new Mutation.SetMtime(opened(path), nextMillis() / 1_000));
        }
    }

    private void saveByTransfer(String path) {
        Tree other = emptyTree();
        entries.forEach(other::apply);
        Location at = Location.of(path);
        for (Mutation step :
                List.of(
                        new Mutation.Delete(at),
                        new Mutation.Create(at),
                        new Mutation.Write(at, 0, text()))) {
            other.apply(new Entry(other.appliedIndex() + 1, 1, 2, 0, nextMillis(), step));
        }
        TreeDifference.of(tree, other)
                .forEachPart(
                        new Transfer.Begun(Transfer.Source.NODE, 2, other.version(), ""),
                        part -> append(0, part));
    }

    private byte[] text() {
        return ("memory: " + entries.size() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    private Location named(String path) {
        int slash = path.lastIndexOf('/');
        return isByInode && slash > 0
                ? new Location(
                        tree.find(path.substring(0, slash)).inode(), path.substring(slash + 1))
                : Location.of(path);
    }

    private Location opened(String path) {
        return isByInode ? Location.of(tree.find(path).inode()) : Location.of(path);
    }

    private long nextMillis() {
        return 1_000_000 + 700L * entries.size();
    }

    private void add(Mutation mutation) {
        long requestId = entries.size() + 1L;
        append(requestId, mutation);
        if (random.nextInt(100) == 0) {
            append(requestId, mutation);
        }
    }

    private void append(long requestId, Mutation mutation) {
        Entry entry = new Entry(entries.size() + 1L, 1, origin, requestId, nextMillis(), mutation);
        entries.add(entry);
        tree.apply(entry);
    }
}
