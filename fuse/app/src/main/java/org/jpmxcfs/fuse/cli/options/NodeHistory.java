package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ViewProgress;

/** Finds the history for a command, whether its node runs or not. */
public final class NodeHistory {
    /** For the help of an argument that names a guest or a path. */
    public static final String FORMS =
            "The id or name of a guest; or a file or directory, such as storage.cfg"
                    + " or /etc/pve/storage.cfg";

    private NodeHistory() {}

    /** That of the process which hosts the command, else one for this process. */
    public static HistoryService of(DataDirectory data) {
        Optional<HostedRun> hosted = HostedRun.current();
        if (hosted.isPresent()) {
            hosted.get().requireOwn(data);
            return hosted.get().history();
        }
        return HistoryService.ofCommand(data, () -> daemonOf(data));
    }

    /** Runs a query, and closes the line that shows its progress. */
    public static <T> T read(
            DataDirectory data, ProgressLine progress, HistoryService.Query<T> query)
            throws IOException {
        try (progress) {
            return of(data).read(progress, query);
        }
    }

    /** The same moment, with the number of a change in place of its name. */
    public static Moment resolve(DataDirectory data, ProgressLine progress, Moment moment)
            throws IOException {
        return moment.asName().isEmpty()
                ? moment
                : read(data, progress, history -> history.resolve(moment));
    }

    /** The daemon of a data directory, if it answers and can keep the view. */
    private static Optional<HistoryView.Daemon> daemonOf(DataDirectory data) {
        Optional<Path> point = DataDirLock.mountPoint(data);
        if (point.isEmpty()) {
            return Optional.empty();
        }
        try {
            LiveMount mount = LiveMount.at(point.get());
            NodeStatus status = mount.status();
            NodeStatus.HistoryProcess process = status.historyProcess();
            boolean hasFailed =
                    process != null && process.processId() == 0 && !process.trouble().isEmpty();
            boolean hasView =
                    status.journal() != null
                            && status.journal().viewTrouble() != null
                            && Files.isSameFile(mount.data().path(), data.path());
            return hasView && !hasFailed ? Optional.of(() -> update(mount)) : Optional.empty();
        } catch (IOException deadOrHung) {
            return Optional.empty();
        }
    }

    /** Each try waits some seconds, and the daemon ends a process that never gets ready. */
    private static ViewProgress update(LiveMount mount) throws IOException {
        while (true) {
            try {
                return mount.ask(new Request.UpdateView());
            } catch (StartingException starting) {
                // Ask again.
            }
        }
    }
}
