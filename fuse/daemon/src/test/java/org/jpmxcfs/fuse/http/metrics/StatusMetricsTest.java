package org.jpmxcfs.fuse.http.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.junit.jupiter.api.Test;

class StatusMetricsTest {
    @Test
    void shouldRenderEachFigureOnceUnderItsName() throws Exception {
        // given
        NodeStatus status =
                new NodeStatus(
                        null,
                        null,
                        true,
                        "",
                        new NodeStatus.Tree(1, 12, 3, 4, 5, "6", ""),
                        new NodeStatus.Journal(
                                2, 12, 10, 0, 0, 0, 0, 4096L, null, 0L, 60L, null, 8192, null, "",
                                "", "", "", "", ""),
                        new NodeStatus.Database(11, 1500, 3, true, 4, 5, 6, null, "", "", ""),
                        new NodeStatus.Ipc("s", 21, 22, null),
                        null,
                        new NodeStatus.Baseline("/root/pve", List.of("storage.cfg"), ""),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        new OrderStatus(
                                OrderStatus.Mode.RAFT,
                                new RaftStatus(
                                        "home", 1, true, "a", "leader", 9, "", 0, "", "x", 7, 8),
                                List.of(
                                        OrderStatus.Member.of(
                                                "a", 1, "", true, true, null, null))));
        PrometheusRegistry registry = new PrometheusRegistry();
        registry.register((MultiCollector) () -> StatusMetrics.of(status));

        // when
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create()
                .write(bytes, registry.scrape(), EscapingScheme.UNDERSCORE_ESCAPING);

        // then
        List<String> values =
                bytes.toString(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .toList();
        assertEquals(
                List.of(
                        "jpmxcfs_baseline_differing_files 1.0",
                        "jpmxcfs_configured_members 1.0",
                        "jpmxcfs_database_written_bytes_total 6.0",
                        "jpmxcfs_elections_last_day 8.0",
                        "jpmxcfs_flush_failures_total 5.0",
                        "jpmxcfs_ipc_requests_total{outcome=\"answered\"} 21.0",
                        "jpmxcfs_ipc_requests_total{outcome=\"refused\"} 22.0",
                        "jpmxcfs_journal_age_seconds NaN",
                        "jpmxcfs_journal_bytes 4096.0",
                        "jpmxcfs_journal_first_index 2.0",
                        "jpmxcfs_journal_last_index 12.0",
                        "jpmxcfs_journal_written_bytes_total 8192.0",
                        "jpmxcfs_members 1.0",
                        "jpmxcfs_quorate 1.0",
                        "jpmxcfs_quorum_losses_last_day 7.0",
                        "jpmxcfs_sync_window_entries 2.0",
                        "jpmxcfs_term 9.0",
                        "jpmxcfs_tree_bytes 4.0",
                        "jpmxcfs_tree_entries 3.0",
                        "jpmxcfs_trial_pending 0.0",
                        "jpmxcfs_view_applied_index 12.0",
                        "jpmxcfs_view_flushed_index 11.0",
                        "jpmxcfs_view_lag_seconds 1.5",
                        "jpmxcfs_view_pending_bytes 3.0"),
                values);
    }
}
