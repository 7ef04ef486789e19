package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Opens the view of objects and settings for a command, whether its node runs or not. */
public final class ViewAccess {
    /** For the help of an argument that {@link #subject} reads. */
    public static final String FORMS =
            "The id or name of a guest; or a file or directory, by its path in the tree, such as"
                    + " storage.cfg, or below a mount point";

    private ViewAccess() {}

    /** The view that the daemon keeps, else the stored one, else one that is built for now. */
    public static HistoryView open(DataDirectory data, ProgressListener progress)
            throws IOException {
        Optional<LiveMount> daemon = keeperOf(data);
        if (daemon.isEmpty()) {
            return HistoryView.ofStopped(data, progress);
        }
        try {
            return HistoryView.of(data, () -> daemon.get().ask(new Request.UpdateView()), progress);
        } catch (IOException unavailable) {
            return HistoryView.temporary(data, progress); // 'health' says why
        }
    }

    /** The daemon of a data directory, if it answers and is of a version that keeps the view. */
    private static Optional<LiveMount> keeperOf(DataDirectory data) {
        Optional<Path> point = DataDirLock.mountPoint(data);
        try {
            LiveMount mount = point.isEmpty() ? null : LiveMount.at(point.get());
            boolean isKeeper =
                    mount != null
                            && mount.status().journal() != null
                            && mount.status().journal().viewTrouble() != null
                            && Files.isSameFile(mount.data().path(), data.path());
            return isKeeper ? Optional.of(mount) : Optional.empty();
        } catch (IOException deadOrHung) {
            return Optional.empty();
        }
    }

    /**
     * What an argument stands for; see {@link GuestFinder#subject}. The view is opened only if the
     * argument can name a guest.
     */
    public static Subject subject(
            DataDirectory data, String word, OptionalLong index, ProgressListener progress)
            throws IOException {
        String path = TreePath.of(word).name();
        if (!GuestFinder.mayName(word)) {
            return new Subject.OfPath(path);
        }
        try (HistoryView view = open(data, progress)) {
            return view.guests().subject(word, path, index);
        }
    }
}
