package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.SequencedFiles;
import org.jpmxcfs.fuse.history.RestorationTarget;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.http.metrics.ChangeTimes;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.ProgressListener;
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
        Supplier<ChangeTimes> changes,
        View view,
        Supplier<Optional<ProxmoxApi>> proxmox) {
    /** Opens the view of objects and settings, which the caller closes. */
    @FunctionalInterface
    public interface View {
        HistoryView open(ProgressListener progress) throws IOException;
    }

    /** The tree for one request that writes the past back. */
    RestorationTarget target(Author by) {
        return new RestorationTarget(files.by(by), proxmox.get());
    }

    NodeStatus status() {
        try {
            return handlers.ask(new Request.Status());
        } catch (IOException impossible) { // it is in memory
            throw new UncheckedIOException(impossible);
        }
    }
}
