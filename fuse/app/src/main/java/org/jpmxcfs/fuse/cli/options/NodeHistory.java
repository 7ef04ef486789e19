package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ViewProgress;

/** Finds the history for a command, whether its node runs or not. */
public final class NodeHistory {
    /** For the help of an argument that names a guest, another object or a path. */
    public static final String FORMS =
            "A guest's id, name or uid; or a file or directory, such as storage.cfg"
                    + " or /etc/pve/storage.cfg";

    private NodeHistory() {}

    /** That of the process which hosts the command, else one for this process. */
    public static HistoryService of(DataDirectory data) {
        Optional<HostedRun> hosted = HostedRun.current();
        if (hosted.isPresent()) {
            hosted.get().requireOwn(data);
            return hosted.get().history();
        }
        AskedDaemon daemon = new AskedDaemon(data);
        return HistoryService.ofCommand(data, daemon::viewKeeper, daemon::status);
    }

    /** Runs a query, and closes the line that shows its progress. */
    public static <T> T read(
            DataDirectory data, ProgressLine progress, HistoryService.Query<T> query)
            throws IOException {
        try (progress) {
            return of(data).read(progress, query);
        }
    }

    /** Says which meaning of its word a command that reads has chosen, if there are several. */
    public static void noteChoice(Meanings meanings, HistoryReader history, Consumer<String> note) {
        meanings.note(_ -> true)
                .ifPresent(sentence -> {
                    if (history.progress() instanceof ProgressLine line) {
                        line.clear();
                    }
                    note.accept(sentence);
                });
    }

    /** The same moment, with the number of a change in place of its name. */
    public static Moment resolve(DataDirectory data, ProgressLine progress, Moment moment)
            throws IOException {
        return moment.asName().isEmpty()
                ? moment
                : read(data, progress, history -> history.resolve(moment));
    }

    /** The daemon of a data directory, as a command in a process of its own finds it. */
    private static final class AskedDaemon {
        private final DataDirectory data;
        private volatile boolean isSilent; // so that a command waits for a hung daemon only once

        AskedDaemon(DataDirectory data) {
            this.data = data;
        }

        Optional<NodeStatus> status() {
            return isSilent ? Optional.empty() : ask().map(LiveMount::status);
        }

        /** Empty unless it answers and can keep the view. */
        Optional<HistoryView.Daemon> viewKeeper() {
            return ask().filter(mount -> keepsView(mount.status()))
                    .map(mount -> () -> update(mount));
        }

        private Optional<LiveMount> ask() {
            isSilent = false;
            Optional<Path> point = DataDirLock.mountPoint(data);
            if (point.isEmpty()) {
                return Optional.empty();
            }
            try {
                LiveMount mount = LiveMount.at(point.get());
                boolean isOwn = Files.isSameFile(mount.data().path(), data.path());
                return isOwn ? Optional.of(mount) : Optional.empty();
            } catch (IOException deadOrHung) {
                isSilent = true;
                return Optional.empty();
            }
        }
    }

    private static boolean keepsView(NodeStatus status) {
        NodeStatus.HistoryProcess process = status.historyProcess();
        boolean hasFailed =
                process != null && process.processId() == 0 && !process.trouble().isEmpty();
        return !hasFailed && status.journal() != null && status.journal().viewTrouble() != null;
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
