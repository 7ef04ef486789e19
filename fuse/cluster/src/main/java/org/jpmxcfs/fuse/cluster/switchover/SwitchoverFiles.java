package org.jpmxcfs.fuse.cluster.switchover;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * The files in the tree by which nodes agree on another engine. The request is the decision once it
 * is renamed to {@link Tree#SEAL}.
 */
public final class SwitchoverFiles {
    /** The request. While it exists, the cluster may decide at any moment. */
    public static final String REQUEST = TreePaths.OWN + "/switchover-request";

    /** Corosync's process group of the nodes that use the program's own engine. */
    public static final String OWN_ENGINE_GROUP = "jpmxcfs_own_engine";

    private static final String ANSWER = TreePaths.OWN + "/switchover.";

    private final SharedFiles files;

    public SwitchoverFiles(SharedFiles files) {
        this.files = files;
    }

    /** The size of a majority of the nodes in a tree's corosync.conf; 0 if it is unreadable. */
    public static int majorityOf(Tree tree) {
        try {
            byte[] conf = tree.content(Location.of(CorosyncConf.PATH)).toBytes();
            return ConfiguredCluster.read(conf).nodes().size() / 2 + 1;
        } catch (CorosyncException | RuntimeException unreadable) {
            return 0;
        }
    }

    public Optional<SwitchoverRequest> request() throws IOException {
        return read(REQUEST, SwitchoverRequest.class);
    }

    /** The request that was decided and is not carried out yet. */
    public Optional<SwitchoverRequest> decision() throws IOException {
        return read(Tree.SEAL, SwitchoverRequest.class);
    }

    /** The answer of a node to a request; empty if it has not answered. */
    public Optional<NodeReadiness> answer(SwitchoverRequest request, String node)
            throws IOException {
        return read(ANSWER + node, NodeReadiness.class)
                .filter(answer -> answer.id().equals(request.id()));
    }

    public void answer(String node, NodeReadiness readiness) throws IOException {
        files.replace(ANSWER + node, StatusJson.bytes(readiness));
    }

    void ask(SwitchoverRequest request) throws IOException {
        files.replace(REQUEST, StatusJson.bytes(request));
    }

    /** Decides, by one entry in the order of the present engine. */
    boolean decide() throws IOException {
        return files.move(REQUEST, Tree.SEAL);
    }

    public void cancel() throws IOException {
        files.delete(REQUEST);
    }

    public void removeAnswer(String node) throws IOException {
        files.delete(ANSWER + node);
    }

    private <T extends Record> Optional<T> read(String path, Class<T> type) throws IOException {
        Optional<byte[]> content = files.read(path);
        return content.isPresent()
                ? Optional.of(StatusJson.read(content.get(), type))
                : Optional.empty();
    }
}
