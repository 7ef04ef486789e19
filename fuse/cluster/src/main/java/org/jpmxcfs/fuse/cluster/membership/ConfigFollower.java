package org.jpmxcfs.fuse.cluster.membership;

import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows corosync.conf in the tree of a member. A subclass decides whether its engine can use a
 * version of the file, and copies it to the machine.
 */
public abstract class ConfigFollower implements TreeListener {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFollower.class);

    private static final String ABSENT =
            "corosync.conf is not in the tree: see 'jpmxcfs history corosync.conf', and restore it with 'jpmxcfs restore corosync.conf --at=CHANGE'";

    private final Supplier<Tree> tree;
    private final Executor executor;

    /** The executor runs what follows from a change, one task at a time. */
    protected ConfigFollower(Supplier<Tree> tree, Executor executor) {
        this.tree = tree;
        this.executor = executor;
    }

    /**
     * Takes the file, which is not empty, or refuses it.
     *
     * @param writer node that has changed it; null if it may be unchanged
     */
    protected abstract void take(byte[] content, Integer writer);

    /** There is no file, for this reason; empty if the tree has nothing at all yet. */
    protected abstract void missing(String why);

    public final void follow() {
        follow(null);
    }

    private void follow(Integer writer) {
        try {
            Tree now = tree.get();
            Content file = now.content(Location.of(CorosyncConf.PATH));
            if (file == null) {
                missing(now.nodeCount() > 1 ? ABSENT : "");
            } else if (file.size() > 0) { // otherwise it is about to be written
                take(file.toBytes(), writer);
            }
        } catch (RuntimeException e) { // a listener that throws is removed
            LOG.error("the change of corosync.conf could not be applied; save the file again", e);
        }
    }

    @Override
    public final void named(Attributes entry) {
        changed(entry);
    }

    @Override
    public final void changed(Attributes entry) {
        if (isFile(entry)) {
            executor.execute(() -> follow(entry.writer()));
        }
    }

    @Override
    public final void unnamed(Attributes entry) {
        // Most often another file takes its place, which is reported as named.
        if (isFile(entry) && tree.get().find(CorosyncConf.PATH) == null) {
            executor.execute(this::follow);
        }
    }

    private static boolean isFile(Attributes entry) {
        return entry.parent() == 0 && entry.name().equals(CorosyncConf.PATH);
    }

    @Override
    public final void replaced() {
        executor.execute(this::follow);
    }
}
