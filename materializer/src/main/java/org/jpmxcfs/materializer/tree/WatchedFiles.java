package org.jpmxcfs.materializer.tree;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;

/**
 * Counts changes of the files that Proxmox's tools cache. The tools compare the counts in {@code
 * .version} to decide when to read a file again. The writer counts; any thread reads.
 */
public final class WatchedFiles {
    private static final List<String> PATHS =
            List.of(
                    "corosync.conf",
                    "corosync.conf.new",
                    "cluster-id",
                    "storage.cfg",
                    "user.cfg",
                    "domains.cfg",
                    "notifications.cfg",
                    "priv/notifications.cfg",
                    "priv/shadow.cfg",
                    "priv/acme/plugins.cfg",
                    "priv/tfa.cfg",
                    "priv/token.cfg",
                    "priv/wg-keys.cfg",
                    "datacenter.cfg",
                    "vzdump.cron",
                    "vzdump.conf",
                    "jobs.cfg",
                    "ha/crm_commands",
                    "ha/manager_status",
                    "ha/resources.cfg",
                    "ha/rules.cfg",
                    "ha/groups.cfg",
                    "ha/fence.cfg",
                    "status.cfg",
                    "replication.cfg",
                    "ceph.conf",
                    "sdn/vnets.cfg",
                    "sdn/zones.cfg",
                    "sdn/controllers.cfg",
                    "sdn/subnets.cfg",
                    "sdn/ipams.cfg",
                    "sdn/mac-cache.json",
                    "sdn/pve-ipam-state.json",
                    "sdn/dns.cfg",
                    "sdn/fabrics.cfg",
                    "sdn/route-maps.cfg",
                    "sdn/prefix-lists.cfg",
                    "sdn/.running-config",
                    "virtual-guest/cpu-models.conf",
                    "virtual-guest/profiles.cfg",
                    "virtual-guest/used-guest-ids",
                    "firewall/cluster.fw",
                    "mapping/directory.cfg",
                    "mapping/pci.cfg",
                    "mapping/usb.cfg",
                    "multipath.cfg",
                    "multipath-overrides.conf");

    private static final Map<String, Integer> NUMBERS =
            PATHS.stream().collect(Collectors.toMap(path -> path, PATHS::indexOf));

    private final AtomicLongArray changes = new AtomicLongArray(PATHS.size());
    private volatile long version; // changed by the writer only

    /** Sets all counts to 1, as after a start. */
    WatchedFiles() {
        for (int i = 0; i < PATHS.size(); i++) {
            changes.set(i, 1);
        }
    }

    /** Continues from other counts, each incremented, because everything may have changed. */
    WatchedFiles(WatchedFiles before) {
        for (int i = 0; i < PATHS.size(); i++) {
            changes.set(i, before.changes.get(i) + 1);
        }
        version = before.version + 1;
    }

    /** The watched paths, in the order of {@code .version}. */
    public static List<String> paths() {
        return PATHS;
    }

    /**
     * Counts the changes of all watched paths. Read it before the counts, which then are at least
     * as new.
     */
    public long version() {
        return version;
    }

    /** The number of changes of each watched path, in the order of {@code .version}. */
    public Map<String, Long> counts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (int i = 0; i < PATHS.size(); i++) {
            counts.put(PATHS.get(i), changes.get(i));
        }
        return counts;
    }

    /** Index of a path in {@link #paths()}, or -1. */
    static int numberOf(String path) {
        return NUMBERS.getOrDefault(path, -1);
    }

    void changed(PathRole role) {
        if (role.watched() >= 0) {
            changes.lazySet(role.watched(), changes.getPlain(role.watched()) + 1);
            version = version + 1;
        }
    }

    void allChanged() {
        for (int i = 0; i < PATHS.size(); i++) {
            changes.lazySet(i, changes.getPlain(i) + 1);
        }
        version = version + 1;
    }
}
