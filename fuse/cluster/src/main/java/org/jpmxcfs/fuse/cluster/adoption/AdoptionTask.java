package org.jpmxcfs.fuse.cluster.adoption;

import java.io.IOException;
import java.time.Duration;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeRecord.Adoption;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out an {@link Adoption} in the daemon, or only ends it if there are no guests, as soon as
 * the daemon has the tree of the cluster that the node has joined.
 */
public record AdoptionTask(DataDirectory data, String node, SharedFiles files) {
    private static final Logger LOG = LoggerFactory.getLogger(AdoptionTask.class);
    private static final long LOOK_AGAIN_NANOS = Duration.ofMillis(200).toNanos();
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

    /** The task, which is not started yet. It ends at once if there is nothing to do. */
    public static BackgroundTask of(DataDirectory data, String node, SharedFiles files) {
        return new AdoptionTask(data, node, files).retrying(RETRY_AFTER);
    }

    BackgroundTask retrying(Duration retryAfter) {
        return new BackgroundTask("adoption", retryAfter.toNanos(), this::look, this::report);
    }

    private long look() throws IOException {
        Adoption adoption = NodeRecord.of(data).adoption();
        if (adoption == null) {
            return BackgroundTask.END; // 'node adopt' was faster
        }
        if (!isMember()) {
            return LOOK_AGAIN_NANOS;
        }
        if (adoption.hasGuests() && !bring(adoption)) {
            LOG.warn(Adoption.PENDING); // the record stays, so that 'health' warns
            return BackgroundTask.END;
        }
        NodeRecord.change(data, now -> now.withAdoption(null));
        if (adoption.hasGuests()) {
            LOG.info("the guests of this node are in the cluster");
        }
        return BackgroundTask.END;
    }

    private void report(String reason, Exception failure) {
        LOG.warn(
                "the guests of this node are not in the cluster yet: {}; if they are not wanted there, {}",
                reason,
                Adoption.DISMISSAL);
    }

    /** Whether this node has the tree of a cluster that it belongs to. */
    private boolean isMember() throws IOException {
        return files.read(CorosyncConf.PATH).flatMap(conf -> Conf.of(conf).parsed()).stream()
                .flatMap(cluster -> cluster.nodes().stream())
                .anyMatch(member -> member.name().equals(Names.toText(node)));
    }

    /** Returns whether all guests have their ids and are on this node then. */
    private boolean bring(Adoption adoption) throws IOException {
        try (FormerTree former = FormerTree.in(data.path().resolve(adoption.from()))) {
            AdoptionPlan plan =
                    AdoptionPlan.of(
                            former.tree(), node, adoption.renumbering(), adoption.skipped(), files);
            if (!plan.taken().isEmpty()) {
                return false;
            }
            plan.carryOut(edit -> LOG.info("{}: {}", edit.path(), String.join(", ", edit.lines())));
            plan.warnings().forEach(LOG::warn);
            return plan.guests().stream().allMatch(one -> one.path().equals(one.guest().path()));
        }
    }
}
