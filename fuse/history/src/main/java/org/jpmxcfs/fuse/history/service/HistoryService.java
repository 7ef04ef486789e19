package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.JournalFollower;
import org.jpmxcfs.fuse.history.view.ViewKeeper;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * The history of one node: the owner of its view and of the only cached reader of its journal.
 *
 * <p>The command line, the web UI, the tab, syslog and mail ask it through a {@link HistoryReader},
 * and only render the answers. A running node has one {@link Resident}; a command in a process of
 * its own has one {@linkplain #ofCommand that caches nothing}. Any thread may use it.
 */
public abstract sealed class HistoryService {
    /** Questions that are answered from one state of the view. */
    @FunctionalInterface
    public interface Query<T> {
        T of(HistoryReader history) throws IOException;
    }

    /** A {@link Query} without a result. */
    @FunctionalInterface
    public interface Visit {
        void to(HistoryReader history) throws IOException;
    }

    /** Carries a refusal past code that handles I/O errors. */
    private static final class Timeout extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Timeout(HistoryUnavailableException refusal) {
            super(refusal);
        }
    }

    /** Ends a query after a time limit, and a wait for the view early enough to say so. */
    private record Deadline(Duration limit, long startNanos) implements ProgressListener {
        @Override
        public void advance(long done, long all) {
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                throw new Timeout(
                        new HistoryUnavailableException(
                                "the answer would take longer than %d s; ask for less"
                                        .formatted(limit.toSeconds())));
            }
        }

        @Override
        public void waitFor(Supplier<String> text) {
            if (System.nanoTime() - startNanos > limit.toNanos() / 3 * 2) {
                throw new Timeout(new HistoryUnavailableException.Behind(text.get()));
            }
        }
    }

    private final DataDirectory data;
    private final RecordingCheck recording;

    private HistoryService(DataDirectory data, Supplier<Optional<NodeStatus>> status) {
        this.data = data;
        this.recording = new RecordingCheck(data, status);
    }

    /**
     * The history of a running node, not started yet.
     *
     * @param appliedIndex all entries up to it are final
     * @param hasLastingChangeAfter whether more than locks and the status of HA services has
     *     changed after an entry
     * @param status asks the daemon; see {@link RecordingCheck}
     */
    public static Resident resident(
            DataDirectory data,
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter,
            Supplier<Optional<NodeStatus>> status) {
        return new Resident(data, appliedIndex, hasLastingChangeAfter, status);
    }

    /**
     * The history for a command in a process of its own.
     *
     * @param daemon finds the process that maintains the view. Without one, the command does.
     * @param status asks the daemon; see {@link RecordingCheck}
     */
    public static HistoryService ofCommand(
            DataDirectory data,
            Supplier<Optional<HistoryView.Daemon>> daemon,
            Supplier<Optional<NodeStatus>> status) {
        return new OfCommand(data, daemon, status);
    }

    public final RecordingCheck recording() {
        return recording;
    }

    public final DataDirectory data() {
        return data;
    }

    /**
     * Runs a query. If that finds the view damaged, the view is rebuilt and the query runs again,
     * unless it has already passed changes on.
     */
    public final <T> T read(ProgressListener progress, Query<T> query) throws IOException {
        for (boolean isRetry = false; ; isRetry = true) {
            try (HistoryReader history = new HistoryReader(this, progress)) {
                try {
                    return query.of(history);
                } catch (IOException failure) {
                    if (!history.isViewDamaged()) {
                        throw failure;
                    }
                    if (isRetry || history.hasStreamed()) {
                        throw new HistoryUnavailableException(
                                "%s is damaged, and is rebuilt from the journal; try again, and check the disk if this repeats"
                                        .formatted(data.view()));
                    }
                }
            }
        }
    }

    /** Runs a query for a client that does not wait longer than a limit. */
    public final <T> T read(Duration limit, Query<T> query) throws IOException {
        try {
            return read(new Deadline(limit, System.nanoTime()), query);
        } catch (Timeout late) {
            throw (HistoryUnavailableException) late.getCause();
        }
    }

    /** Runs a query without a result. */
    public final void visit(ProgressListener progress, Visit visit) throws IOException {
        read(
                progress,
                history -> {
                    visit.to(history);
                    return history;
                });
    }

    /** The view with all changes that are final now. The caller closes it. */
    abstract HistoryView openView(ProgressListener progress) throws IOException;

    /** Empty if each reader opens the journal by itself. */
    abstract Optional<HistoryCache> cache();

    /** The history of a running node. It keeps the view up to date. */
    public static final class Resident extends HistoryService implements AutoCloseable {
        private final JournalFollower follower;
        private final ViewKeeper keeper;
        private final HistoryCache cache;

        private Resident(
                DataDirectory data,
                LongSupplier appliedIndex,
                LongPredicate hasLastingChangeAfter,
                Supplier<Optional<NodeStatus>> status) {
            super(data, status);
            follower = new JournalFollower(data, appliedIndex);
            keeper = new ViewKeeper(data, follower, appliedIndex, hasLastingChangeAfter);
            cache = new HistoryCache(data, appliedIndex, HistoryCache.Limits.DEFAULT);
        }

        public void start() {
            keeper.start();
            cache.start();
        }

        /** Advances the view for a command, which polls until it has caught up. */
        public ViewProgress updateView() throws UserException {
            return keeper.update(ProgressListener.NONE);
        }

        /** The present tree. */
        public JournalFollower tree() {
            return follower;
        }

        /** The entries that the view shows by lines, because the code has failed on them. */
        public long defectCount() {
            return keeper.defectCount();
        }

        /** Why the view does not follow the journal; empty if it does. */
        public String viewTrouble() {
            return keeper.trouble();
        }

        @Override
        HistoryView openView(ProgressListener progress) throws IOException {
            try {
                return keeper.open(progress);
            } catch (UserException failed) {
                throw new HistoryUnavailableException(failed);
            }
        }

        @Override
        Optional<HistoryCache> cache() {
            return Optional.of(cache);
        }

        @Override
        public void close() {
            cache.close();
            keeper.close();
        }
    }

    private static final class OfCommand extends HistoryService {
        private final Supplier<Optional<HistoryView.Daemon>> daemon;

        OfCommand(
                DataDirectory data,
                Supplier<Optional<HistoryView.Daemon>> daemon,
                Supplier<Optional<NodeStatus>> status) {
            super(data, status);
            this.daemon = daemon;
        }

        @Override
        HistoryView openView(ProgressListener progress) throws IOException {
            Optional<HistoryView.Daemon> running = daemon.get();
            if (running.isEmpty()) {
                return HistoryView.ofStopped(data(), progress);
            }
            try {
                return HistoryView.of(data(), running.get(), progress);
            } catch (IOException unusable) {
                // The stored view is left to its writer, and 'health' says what is wrong.
                return HistoryView.temporary(data(), progress);
            }
        }

        @Override
        Optional<HistoryCache> cache() {
            return Optional.empty();
        }
    }
}
