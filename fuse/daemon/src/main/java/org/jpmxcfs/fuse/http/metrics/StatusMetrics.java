package org.jpmxcfs.fuse.http.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;

/** The status of a node as metrics. All of their names begin with {@code jpmxcfs_}. */
final class StatusMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final MetricSnapshots.Builder all = MetricSnapshots.builder();

    static MetricSnapshots of(NodeStatus status) {
        StatusMetrics metrics = new StatusMetrics();
        metrics.add(status.order(), Boolean.TRUE.equals(status.quorate()));
        metrics.add(status.journal());
        metrics.add(status.database());
        metrics.add(status.tree(), status.ipc());
        metrics.gauge(
                "trial_pending",
                "Whether changes will be undone unless they are confirmed: 1 or 0.",
                status.trial() == null ? 0 : 1);
        if (status.baseline() != null) {
            List<String> differing = status.baseline().differing();
            metrics.gauge(
                    "baseline_differing_files",
                    "Files that differ from the directory of --baseline.",
                    differing == null ? Double.NaN : differing.size());
        }
        return metrics.all.build();
    }

    private void add(OrderStatus order, boolean isQuorate) {
        int count = Math.max(1, order.members().size());
        Long term = order.cluster() instanceof RaftStatus raft ? raft.term() : null;
        gauge("quorate", "Whether changes are accepted now: 1 or 0.", isQuorate ? 1 : 0);
        gauge("members", "Nodes that are online, this one included.", order.onlineCount());
        gauge("configured_members", "Nodes of the cluster, online or not.", count);
        gauge("term", "Term of the leader that this node follows.", term == null ? 0 : term);
        if (order.cluster() instanceof RaftStatus raft) {
            gauge(
                    "quorum_losses_last_day",
                    "How often this node lost its quorum in the last 24 hours, since its start.",
                    raft.quorumLossesLastDay());
        }
        gauge(
                "elections_last_day",
                "New Raft leaders in the last 24 hours, since the start of this node.",
                order.cluster() instanceof RaftStatus raft ? raft.electionsLastDay() : 0);
    }

    private void add(NodeStatus.Journal journal) {
        long unsynced = Math.max(0, journal.lastIndex() - journal.syncedIndex());
        double age = known(journal.ageSeconds());
        gauge("journal_first_index", "Oldest entry of the journal.", journal.firstIndex());
        gauge("journal_last_index", "Newest entry of the journal.", journal.lastIndex());
        gauge("sync_window_entries", "Entries that a power failure would lose now.", unsynced);
        gauge("journal_bytes", "Disk space of the journal.", known(journal.diskBytes()));
        gauge("journal_age_seconds", "Age of the oldest entry of the journal.", age);
        written("journal", "to the journal", journal.writtenBytes());
    }

    private void add(NodeStatus.Database database) {
        gauge(
                "view_lag_seconds",
                "Age of the oldest change that is not in the database yet.",
                database.lagMillis() / MILLIS_PER_SECOND);
        gauge(
                "view_pending_bytes",
                "Bytes that wait to be stored in the database.",
                database.pendingBytes());
        gauge("view_flushed_index", "Last entry that the database holds.", database.flushedIndex());
        written("database", "to config.db and the log beside it", database.writtenBytes());
        counter(
                "flush_failures",
                "Transactions of the database that failed; each is tried again.",
                count(database.failedFlushes(), Labels.EMPTY));
    }

    private void add(NodeStatus.Tree tree, NodeStatus.Ipc ipc) {
        gauge("view_applied_index", "Last entry that readers see.", tree.appliedIndex());
        gauge("tree_entries", "Files and directories, the root included.", tree.entries());
        gauge("tree_bytes", "Size of all files.", tree.contentBytes());
        counter(
                "ipc_requests",
                "Requests of local clients, by whether they were answered or refused.",
                count(ipc.answered(), Labels.of("outcome", "answered")),
                count(ipc.refused(), Labels.of("outcome", "refused")));
    }

    private void written(String part, String where, long bytes) {
        counter(
                part + "_written_bytes",
                "Bytes put on the disk since the start, " + where + ".",
                count(bytes, Labels.EMPTY));
    }

    private void gauge(String name, String help, double value) {
        all.metricSnapshot(
                GaugeSnapshot.builder()
                        .name("jpmxcfs_" + name)
                        .help(help)
                        .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
                        .build());
    }

    /** A counter; {@code _total} is appended to its name on output. */
    private void counter(String name, String help, CounterDataPointSnapshot... points) {
        MetricMetadata metadata = new MetricMetadata("jpmxcfs_" + name, help);
        all.metricSnapshot(new CounterSnapshot(metadata, List.of(points)));
    }

    private static CounterDataPointSnapshot count(long value, Labels labels) {
        return CounterDataPointSnapshot.builder().value(value).labels(labels).build();
    }

    private static double known(Long value) {
        return value == null ? Double.NaN : value;
    }
}
