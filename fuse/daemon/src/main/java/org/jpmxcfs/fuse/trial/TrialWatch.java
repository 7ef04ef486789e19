package org.jpmxcfs.fuse.trial;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.trial.TrialFiles.Found;
import org.jpmxcfs.fuse.trial.TrialFiles.Stage;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster's trial in the daemon of each node, and undoes it when its time is over. Each
 * node measures the time itself from when it sees the trial begin, so their clocks may differ. A
 * node that starts during the trial has only its clock, which may be wrong until a time server
 * corrects it. So it waits a minute before it undoes anything.
 */
public final class TrialWatch implements TreeListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TrialWatch.class);

    /** The program that the history names as the author of an undo. */
    private static final String PROGRAM = "jpmxcfs-undo";

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A time server may correct the clock within this time. */
    private static final long CORRECTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    // An election takes some seconds; a configuration that cuts the nodes off does not pass.
    private static final long WITHOUT_QUORUM_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Cluster cluster;
    private final SequencedFiles files;
    private final Trials.History history;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Trials trials;
    private final BackgroundTask task =
            new BackgroundTask(
                    "trial",
                    RETRY_NANOS,
                    this::look,
                    (reason, failure) ->
                            LOG.warn("the trial cannot be continued, trying again: {}", reason));
    private volatile boolean isLive; // a trial that is new to this node begins at this moment
    private volatile Followed followed; // null while no trial is pending; set by the thread

    public interface Cluster {
        boolean isQuorate();

        /** Makes this node use a {@code corosync.conf} in the place of the tree's. */
        void useConfig(byte[] corosyncConf) throws IOException;

        /** Whether Corosync on this node has a newer {@code corosync.conf} than the tree. */
        boolean usesOtherConfig();

        void warn(String line);
    }

    /** A pending trial. Except for the final fields it belongs to the thread. */
    private static final class Followed {
        private final Trial trial;
        private final SavedFiles saved;
        private long endNanos;
        private boolean isByClock; // the end; false if this node saw the beginning
        private boolean hasWarned;
        private Long withoutQuorumNanos; // since when, after the end; null while there is quorum
        private boolean usesPreviousConfig;

        Followed(Trial trial, SavedFiles saved, long endNanos, boolean isByClock) {
            this.trial = trial;
            this.saved = saved;
            this.endNanos = endNanos;
            this.isByClock = isByClock;
        }
    }

    public TrialWatch(Cluster cluster, SequencedFiles files, Trials.History history) {
        this(cluster, files, history, InstantSource.system(), System::nanoTime);
    }

    TrialWatch(
            Cluster cluster,
            SequencedFiles files,
            Trials.History history,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.cluster = cluster;
        this.files = files;
        this.history = history;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.trials = new Trials(files, history, clock);
    }

    /** Begins with a trial that was begun before this node was started. */
    public void start() {
        task.start();
    }

    @Override
    public void close() {
        task.close();
    }

    // --- what happens to the tree ---------------------------------------------------------------

    @Override
    public void named(Attributes node) {
        if (TrialFiles.isRecord(node.name())) {
            isLive = true;
            task.wake();
        }
    }

    @Override
    public void unnamed(Attributes node) {
        named(node);
    }

    @Override
    public void replaced() {
        isLive = false;
        task.wake();
    }

    // --- the thread -----------------------------------------------------------------------------

    long look() throws IOException {
        Optional<Found> found = trials.records().find();
        if (found.isEmpty() || found.get().stage().isLast()) {
            forget(found.map(Found::stage).orElse(Stage.CONFIRMED));
            return BackgroundTask.UNTIL_WOKEN;
        }
        try {
            follow(found.get().trial());
        } catch (UserException savedAreMissing) {
            if (trials.records().find().equals(found)) {
                throw savedAreMissing;
            }
            return 0; // it has ended meanwhile, which deletes them
        }
        return advance(found.get().stage());
    }

    private void follow(Trial trial) throws IOException {
        if (followed != null && followed.trial.id().equals(trial.id())) {
            return;
        }
        forget(Stage.CONFIRMED); // how the one before has ended is not known here
        boolean isByClock = !isLive;
        long left =
                isByClock
                        ? Math.max(CORRECTION_NANOS, leftByClock(trial))
                        : TimeUnit.SECONDS.toNanos(trial.seconds());
        followed =
                new Followed(
                        trial,
                        trials.records().saved(trial),
                        nanoTime.getAsLong() + left,
                        isByClock);
    }

    private long leftByClock(Trial trial) {
        long length = TimeUnit.SECONDS.toMillis(trial.seconds());
        long left = trial.startMillis() + length - clock.millis();
        return TimeUnit.MILLISECONDS.toNanos(Math.max(0, Math.min(length, left)));
    }

    private void forget(Stage end) throws IOException {
        Followed last = followed;
        if (end == Stage.CONFIRMED && last != null && last.usesPreviousConfig) {
            // The others have kept what this node has undone for itself.
            Optional<byte[]> conf = trials.config();
            if (conf.isPresent()) {
                cluster.useConfig(conf.get());
            }
        }
        followed = null;
    }

    /** Does what is due, and returns after how many nanoseconds something else is. */
    private long advance(Stage stage) throws IOException {
        Followed now = followed;
        long left = now.endNanos - nanoTime.getAsLong();
        if (left <= 0 && now.isByClock) {
            now.isByClock = false;
            left = leftByClock(now.trial);
            now.endNanos = nanoTime.getAsLong() + left;
        }
        if (stage != Stage.PENDING || left <= 0) {
            end(now);
            return RETRY_NANOS;
        }
        if (left > WARNING_NANOS) {
            return left - WARNING_NANOS;
        }
        if (!now.hasWarned && now.trial.seconds() > seconds(WARNING_NANOS)) {
            now.hasWarned = true;
            warn(now, left);
        }
        return left;
    }

    private void warn(Followed now, long leftNanos) throws IOException {
        List<String> changed = changed(now);
        String line =
                "the trial of %s ends in %d s, and then reverts everybody's edits of these files, unless 'jpmxcfs confirm' keeps them: %s"
                        .formatted(
                                now.trial.user(), seconds(leftNanos), String.join(", ", changed));
        if (!changed.isEmpty()) {
            LOG.warn(line);
            if (trials.isFirstWarning()) {
                cluster.warn(line);
            }
        }
    }

    /** The files that would be restored now, as text. */
    private List<String> changed(Followed now) throws IOException {
        return trials.changed(now.trial, now.saved).stream().map(Names::toText).toList();
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    private void end(Followed now) throws IOException {
        if (!cluster.isQuorate()) {
            reachOthers(now);
            return;
        }
        now.withoutQuorumNanos = null;
        Author by =
                new Author(
                        DaemonUser.CURRENT.uid(),
                        now.trial.person(),
                        (int) ProcessHandle.current().pid(),
                        PROGRAM);
        // Corosync has gone back to the saved members if the new ones had no quorum.
        Optional<Trial> undone =
                new Trials(files.by(by), history, clock, cluster.usesOtherConfig())
                        .undoOnly(now.trial);
        for (String line : undone.map(Trial::outcomeLines).orElse(List.of())) {
            LOG.info(line);
            cluster.warn(line);
        }
    }

    /** Returns to the previous corosync.conf if the new one has cut this node off. */
    private void reachOthers(Followed now) throws IOException {
        long time = nanoTime.getAsLong();
        if (now.withoutQuorumNanos == null) {
            now.withoutQuorumNanos = time;
        }
        if (now.usesPreviousConfig || time - now.withoutQuorumNanos < WITHOUT_QUORUM_NANOS) {
            return;
        }
        Optional<byte[]> previous = trials.previousConfig(now.saved);
        if (previous.isPresent()) {
            LOG.warn("no quorum at the end of the trial: back to the previous corosync.conf");
            cluster.useConfig(previous.get());
            now.usesPreviousConfig = true;
        }
    }

    // --- status ---------------------------------------------------------------------------------

    public record Pending(Trial trial, Duration left, List<String> changed) {}

    /** The pending trial, if there is one. Any thread; one at a time holds files in memory. */
    public synchronized Optional<Pending> pending() {
        Followed now = followed;
        if (now == null) {
            return Optional.empty();
        }
        Duration left = Duration.ofNanos(Math.max(0, now.endNanos - nanoTime.getAsLong()));
        try {
            return Optional.of(new Pending(now.trial, left, changed(now)));
        } catch (IOException unreadable) {
            return Optional.of(new Pending(now.trial, left, List.of()));
        }
    }
}
