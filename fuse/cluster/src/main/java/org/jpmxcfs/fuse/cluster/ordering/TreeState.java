package org.jpmxcfs.fuse.cluster.ordering;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.ReplicatedState;

/** The tree as the state machine of an engine, on a single node or in a cluster. */
public class TreeState implements ReplicatedState {
    private final Materializer materializer;

    public TreeState(Materializer materializer) {
        this.materializer = materializer;
    }

    // Reads from the database only for a partial change of a file that was not read recently.
    @Override
    public Outcome apply(Entry entry) {
        return materializer.apply(entry);
    }

    @Override
    public long appliedIndex() {
        return materializer.tree().appliedIndex();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Locations become paths from the root, and an append gets its offset. A modification time
     * of 0 asks to unlock: if the lock has not changed for more than 120 s by this node's clock,
     * the request becomes an unlock of exactly that state; otherwise it stays as it is. SPEC,
     * section "Locks".
     *
     * <p>An election does not restart that time. A renewal that a new leader has not applied yet is
     * ordered before the unlock and changes the state, so the unlock is refused.
     */
    @Override
    public Mutation decide(Mutation asked) {
        return decide(materializer.tree(), asked);
    }

    /** What {@link #decide(Mutation)} orders if the state is this tree. */
    public static Mutation decide(Tree tree, Mutation asked) {
        Mutation request = asked.relocated(at -> byPath(tree, at));
        if (request instanceof Mutation.SetMtime set && set.mtime() == 0) {
            return Optional.ofNullable(tree.find(set.at()))
                    .filter(Attributes::isDirectory)
                    .flatMap(tree.locks()::expired)
                    .<Mutation>map(checksum -> new Mutation.Unlock(set.at(), checksum))
                    .orElse(request);
        }
        if (request instanceof Mutation.Write write && write.isAppend()) {
            Attributes file = tree.find(write.at());
            return file == null ? write : new Mutation.Write(write.at(), file.size(), write.data());
        }
        return request;
    }

    /**
     * The path from the root, so that the history does not depend on how a caller has addressed a
     * file. A location below an inode that does not exist stays, and is refused when it is applied.
     */
    private static Location byPath(Tree tree, Location at) {
        String path = at.base() == 0 ? null : tree.pathOf(at);
        return path != null && Location.isNormal(path) ? Location.of(path) : at;
    }

    boolean isOfCluster() {
        return materializer.tree().find(CorosyncConf.PATH) != null;
    }

    @Override
    public boolean isDone(int nodeId, long requestId) {
        return materializer.tree().ledger().isDone(nodeId, requestId);
    }

    @Override
    public long newestRequestId(int nodeId) {
        return materializer.tree().ledger().newestRequestId(nodeId);
    }

    @Override
    public long totalBytes() {
        return materializer.tree().totalBytes();
    }

    @Override
    public long copyTo(Path file) throws IOException {
        return materializer.copyTo(file);
    }

    @Override
    public void install(Path file, long index) throws IOException {
        materializer.install(file, index);
    }
}
