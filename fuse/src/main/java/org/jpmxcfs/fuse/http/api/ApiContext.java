package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.SequencedFiles;
import org.jpmxcfs.fuse.http.metrics.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The parts of a node that the web interface uses. {@code log} returns the newest lines first, at
 * most so many.
 */
public record ApiContext(
        String nodeName,
        DataDirectory data,
        Supplier<Tree> tree,
        SequencedFiles files,
        IntFunction<List<LogLine>> log,
        Handlers handlers,
        Supplier<byte[]> findings,
        Supplier<ChangeTimes> changes) {
    NodeStatus status() {
        try {
            return handlers.ask(new Request.Status());
        } catch (IOException impossible) { // it is in memory
            throw new UncheckedIOException(impossible);
        }
    }
}
