package org.jpmxcfs.fuse.node;

import java.nio.file.Path;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.KeptPast;

/**
 * A node as a command inside its daemon sees it.
 *
 * @param place where commands look for its tree
 * @param hasMount whether it has mounted the tree there
 * @param files the tree, only for reading
 */
public record NodeView(
        Path place,
        boolean hasMount,
        DataDirectory data,
        SharedFiles files,
        KeptPast past,
        Handlers handlers) {
    /** Makes the handler that runs commands in the daemon of a node. */
    @FunctionalInterface
    public interface Host {
        Handlers.Handler<Request.Run, Request.Output> of(NodeView node);
    }
}
