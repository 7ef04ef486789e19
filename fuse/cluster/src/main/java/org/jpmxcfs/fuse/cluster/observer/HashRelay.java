package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.audit.AuditTrail;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries an observer's hashes through pmxcfs, on the thread of the audit trail. A failure is no
 * fault of that trail: {@code health} reports a pmxcfs that is stopped, and the next round repeats
 * the copy.
 *
 * @param entries those of the observer
 * @param pmxcfs not shared with another thread
 * @param others the names of the other nodes
 */
public record HashRelay(
        StatusEntries entries, ReportStore pmxcfs, Supplier<Collection<String>> others)
        implements AuditTrail.Relay {
    private static final Logger LOG = LoggerFactory.getLogger(HashRelay.class);
    private static final byte[] NONE = {};

    @Override
    public void fetch(List<String> keys) {
        Collection<String> nodes = others.get();
        entries.nodes().forEach(entries::forget);
        if (nodes.isEmpty()) {
            return;
        }
        try {
            for (String key : keys) {
                for (Map.Entry<String, byte[]> report : pmxcfs.read(key, nodes).entrySet()) {
                    entries.receive(Names.ofText(report.getKey()), key, report.getValue());
                }
            }
        } catch (IOException e) {
            LOG.debug("the hashes of the other nodes cannot be read", e);
        }
    }

    @Override
    public void send(String key) {
        try {
            if (!others.get().isEmpty()) {
                pmxcfs.publish(key, entries.get("", key).orElse(NONE));
            }
        } catch (IOException e) {
            LOG.debug("the newest hash cannot be sent to the other nodes", e);
        }
    }
}
