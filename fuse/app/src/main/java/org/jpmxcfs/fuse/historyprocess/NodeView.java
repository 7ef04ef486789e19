package org.jpmxcfs.fuse.historyprocess;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.proxmox.check.TreeCheck;

/**
 * A node as a command inside its history process sees it.
 *
 * @param place where commands look for its tree
 * @param hasMount whether it has mounted the tree there
 * @param files the present tree, only for reading
 * @param catchUp lets an observer record what pmxcfs has changed until now; false if that fails
 */
public record NodeView(
        Path place,
        boolean hasMount,
        DataDirectory data,
        BooleanSupplier catchUp,
        Supplier<SharedFiles> files,
        TreeCheck findings,
        HistoryService history,
        Handlers handlers) {
    /** Makes the handler that runs commands in the history process. */
    @FunctionalInterface
    public interface Host {
        Handlers.Handler<Request.Run, Request.Output> of(NodeView node);
    }
}
