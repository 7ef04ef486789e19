package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.cluster.membership.ConfigFollower;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.membership.HostConfig.Comparison;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.NodeLoss;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes every Corosync of the cluster run the tree's corosync.conf. Each node copies the file to
 * its machine while it applies the change, so all copies exist when the node that made the change
 * triggers a reload a second later. A late member is found by the version that its Corosync
 * reports, and all reload again.
 */
final class ConfigReload extends ConfigFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigReload.class);

    static final int RELOADS_MAX = 5;

    private static final long COPIED_MILLIS = 1_000;
    private static final long FIRST_PAUSE_MILLIS = 2_000; // each further one is twice as long
    private static final long ALL_PAUSES_MILLIS = FIRST_PAUSE_MILLIS * ((1 << RELOADS_MAX) - 1);

    /** A QDevice or a synchronisation can prolong the pause after the loss of a node. */
    private static final long LOSS_MARGIN_MILLIS = 60_000;

    /** Makes Corosync of all members read their copies; may take a second. */
    @FunctionalInterface
    interface Reload {
        void run() throws CorosyncCallException;
    }

    private final HostConfig copy;
    private final IntSupplier nodeId;
    private final Supplier<Map<String, Long>> versions;
    private final Reload reload;
    private final ObjLongConsumer<Runnable> scheduler;
    private volatile Attempt last; // null before the first
    private volatile NodeLoss nodeLoss; // with the newest valid file; null before the first

    /**
     * Reloads nothing before {@link #follow}, which must come before changes are applied.
     *
     * @param copy where Corosync of this machine reads it
     * @param nodeId id of this node
     * @param versions config_version that the Corosync of each present member runs, by the name of
     *     its node; empty while Corosync of this machine is not reached
     * @param scheduler runs tasks after so many milliseconds, one at a time
     */
    ConfigReload(
            HostConfig copy,
            Supplier<Tree> tree,
            IntSupplier nodeId,
            Supplier<Map<String, Long>> versions,
            Reload reload,
            ObjLongConsumer<Runnable> scheduler) {
        super(tree, Runnable::run); // a change is copied before it is answered
        this.copy = copy;
        this.nodeId = nodeId;
        this.versions = versions;
        this.reload = reload;
        this.scheduler = scheduler;
    }

    /** What the loss of a node means with the newest valid file; empty before there is one. */
    Optional<NodeLoss> nodeLoss() {
        return Optional.ofNullable(nodeLoss);
    }

    /** The longest time for which a working Corosync delivers nothing, with that file. */
    long pauseNanosMax() {
        long lossMillis = nodeLoss().map(NodeLoss::blockedMillis).orElse(0L);
        return TimeUnit.MILLISECONDS.toNanos(lossMillis + LOSS_MARGIN_MILLIS);
    }

    /**
     * Why not every Corosync runs the tree's file, in one line; empty while all is well. A member
     * may be late while reloads are still tried.
     */
    String trouble() {
        Attempt attempt = last;
        if (attempt == null || !attempt.isOver) {
            return "";
        }
        List<String> outdated = attempt.outdatedNodes();
        return !attempt.refusal.isEmpty() || outdated.isEmpty()
                ? attempt.refusal
                : "Corosync on %s uses a corosync.conf older than config_version %d: copy %s there, then run 'systemctl restart corosync' there, because a reload does not apply changed addresses"
                        .formatted(
                                String.join(", ", outdated),
                                attempt.comparison.treeVersion(),
                                copy.file());
    }

    /** Updates the copy. The node that has changed the file reloads it for all. */
    @Override
    protected void take(byte[] content, Integer writer) {
        boolean isOthersChange = writer != null && writer != nodeId.getAsInt();
        try {
            Comparison comparison = copy.update(content);
            if (comparison.isOutdated()) {
                LOG.info(
                        "{} was updated from the tree, config_version {}",
                        copy.file(),
                        comparison.treeVersion());
            }
            if (comparison.isOutdated() && comparison.treeVersion() == comparison.hostVersion()) {
                LOG.warn(
                        "corosync.conf was changed without a higher config_version, so it is unknown which members use the new file: increase config_version with each change");
            }
            if (comparison.refusal().isEmpty()) {
                nodeLoss = NodeLoss.of(content);
            }
            if (comparison.isOutdated() || isOther(comparison)) {
                begin(new Attempt(comparison, isOthersChange ? 0 : RELOADS_MAX));
            }
        } catch (IOException e) {
            begin(
                    refused(
                            "cannot update %s from the cluster's corosync.conf: %s"
                                    .formatted(copy.file(), e)));
        }
    }

    /** A synchronisation, or a new time of the file, must not end a running attempt. */
    private boolean isOther(Comparison now) {
        return last == null || !last.comparison.refusal().equals(now.refusal());
    }

    @Override
    protected void missing(String why) {
        if (!why.isEmpty()) {
            begin(refused(why));
        }
    }

    private Attempt refused(String why) {
        return new Attempt(new Comparison(false, 0, 0, why), 0);
    }

    private void begin(Attempt attempt) {
        last = attempt;
        boolean isWaiting = attempt.reloadsLeft == 0 && attempt.comparison.refusal().isEmpty();
        scheduler.accept(attempt::run, isWaiting ? ALL_PAUSES_MILLIS : COPIED_MILLIS);
    }

    /** What follows one change of the file; a later change ends it. By the scheduler's thread. */
    private final class Attempt {
        private final Comparison comparison;
        private int reloadsLeft; // none if another node has changed the file, and reloads it
        private boolean isUnread; // the copy has changed, maybe without a higher version
        private volatile boolean isOver;
        private volatile String refusal = "";

        Attempt(Comparison comparison, int reloadCount) {
            this.comparison = comparison;
            reloadsLeft = reloadCount;
            isUnread = comparison.isOutdated();
        }

        void run() {
            if (this != last) {
                return;
            }
            if (!comparison.refusal().isEmpty()) {
                fail(comparison.refusal());
            } else if (versions.get().isEmpty()) {
                // Corosync reads its copy when it starts.
                scheduler.accept(this::run, COPIED_MILLIS);
            } else if (reloadsLeft > 0 && (isUnread || !outdatedNodes().isEmpty())) {
                isUnread = false;
                if (reload()) {
                    long pause = FIRST_PAUSE_MILLIS << (RELOADS_MAX - reloadsLeft);
                    reloadsLeft--;
                    scheduler.accept(this::run, pause);
                }
            } else {
                isOver = true;
                if (!trouble().isEmpty()) {
                    LOG.warn(trouble());
                }
            }
        }

        private List<String> outdatedNodes() {
            return versions.get().entrySet().stream()
                    .filter(member -> member.getValue() < comparison.treeVersion())
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
        }

        /** Reloads, and returns whether further attempts make sense. */
        private boolean reload() {
            try {
                reload.run();
                LOG.info(
                        "Corosync has read config_version {} of corosync.conf",
                        comparison.treeVersion());
                return true;
            } catch (CorosyncCallException e) {
                if (e.isInvalidParameter()) {
                    fail(
                            "Corosync refuses %s with config_version %d as invalid: correct the cluster's corosync.conf (in /etc/pve), and increase its config_version; 'journalctl -u corosync' names the setting"
                                    .formatted(copy.file(), comparison.treeVersion()));
                    return false;
                }
                LOG.warn("corosync.conf has not been reloaded yet: {}", e.getMessage());
                return true;
            }
        }

        private void fail(String why) {
            refusal = why;
            isOver = true;
            LOG.error(why);
        }
    }
}
