package org.jpmxcfs.fuse.cluster.ordering;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.audit.AuditTrail;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.qb.StatusClient;

/** Where the reports of all nodes are: in the status entries of the cluster. One thread. */
public interface ReportStore {
    /** The key of the report that names the users of a node's changes. */
    String AUTHORS_KEY = StatusEntries.OWN_PREFIX + "authors";

    /** The keys that the package of the History tab sets; see its {@code Daemon.pm}. */
    String PERIODS_KEY = "kv/jpmxcfs-periods";

    String HISTORY_KEY = "kv/jpmxcfs-history";

    /** The reports with a key of those of these nodes that have one, by name. */
    Map<String, byte[]> read(String key, Collection<String> nodes) throws IOException;

    /** Replaces a report of this node on all nodes. */
    void publish(String key, byte[] report) throws IOException;

    /** Tells the History tabs to ask other nodes, as this one is about to stop. */
    void withdrawPeriods() throws IOException;

    /** Gives this node's announcement for the History tabs a new time; false if it has none. */
    boolean renewAnnouncement(Instant now) throws IOException;

    private static byte[] announcementAt(Instant time) {
        return Names.toBytes(time.getEpochSecond() + "\0");
    }

    /** The entries of this daemon. */
    record OfDaemon(StatusEntries entries) implements ReportStore {
        @Override
        public Map<String, byte[]> read(String key, Collection<String> nodes) {
            Map<String, byte[]> reports = new HashMap<>();
            for (String node : nodes) {
                entries.get(Names.ofText(node), key).ifPresent(report -> reports.put(node, report));
            }
            return reports;
        }

        @Override
        public void publish(String key, byte[] report) throws IOException {
            if (entries.set(key, report).isPresent()) {
                throw new IOException(
                        "this node has reached the limit of status entries that it can share with the cluster");
            }
        }

        @Override
        public void withdrawPeriods() {
            entries.set(PERIODS_KEY, new byte[0]);
        }

        @Override
        public boolean renewAnnouncement(Instant now) {
            return entries.get("", HISTORY_KEY).isPresent()
                    && entries.set(HISTORY_KEY, announcementAt(now)).isEmpty();
        }
    }

    /** The entries of the pmxcfs of this machine. No connection to it stays open. */
    final class OfPmxcfs implements ReportStore {
        /** The name of pmxcfs's IPC service. */
        public static final String SERVICE = "pve2";

        private final PmxcfsCalls pmxcfs;
        private StatusClient client; // null until it is needed: a single node loads no library

        public OfPmxcfs(PmxcfsCalls pmxcfs) {
            this.pmxcfs = pmxcfs;
        }

        @Override
        public Map<String, byte[]> read(String key, Collection<String> nodes) throws IOException {
            Map<String, byte[]> reports = new HashMap<>();
            try (StatusClient.Connection connection = connect()) {
                for (String node : nodes) {
                    connection
                            .get(Names.ofText(node), key)
                            .ifPresent(report -> reports.put(node, report));
                }
            }
            return reports;
        }

        @Override
        public void publish(String key, byte[] report) throws IOException {
            try (StatusClient.Connection connection = connect()) {
                connection.set(key, report);
            }
        }

        @Override
        public void withdrawPeriods() throws IOException {
            remove(List.of(PERIODS_KEY));
        }

        @Override
        public boolean renewAnnouncement(Instant now) throws IOException {
            try (StatusClient.Connection connection = connect()) {
                boolean isAnnounced = connection.get("", HISTORY_KEY).isPresent();
                if (isAnnounced) {
                    connection.set(HISTORY_KEY, announcementAt(now));
                }
                return isAnnounced;
            }
        }

        /** Removes all that an observer has announced, so that no node misses it. */
        public void withdrawAll() throws IOException {
            remove(List.of(PERIODS_KEY, HISTORY_KEY, AUTHORS_KEY, AuditTrail.OBSERVER_KEY));
        }

        private void remove(List<String> keys) throws IOException {
            try (StatusClient.Connection connection = connect()) {
                for (String key : keys) {
                    connection.set(key, new byte[0]);
                }
            }
        }

        private StatusClient.Connection connect() throws IOException {
            if (client == null) {
                client = new StatusClient(SERVICE);
            }
            return pmxcfs.connect(client);
        }
    }
}
