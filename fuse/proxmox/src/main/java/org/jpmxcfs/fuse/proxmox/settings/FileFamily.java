package org.jpmxcfs.fuse.proxmox.settings;

import java.util.regex.Pattern;

/**
 * Proxmox's files of configuration, for what cannot be said by the {@link ObjectKind kinds} in
 * them.
 */
public enum FileFamily {
    /** Whoever audits the datacenter may read them. They have no objects that the tab shows. */
    DATACENTER(
            "(corosync|ceph|multipath-overrides|vzdump|virtual-guest/cpu-models)\\.conf|vzdump\\.cron"),
    /** Each of their entries may have its own permissions below {@code /sdn}. */
    ROUTING("sdn/(fabrics|route-maps|prefix-lists)\\.cfg"),
    /** Their objects have their permissions below {@code /mapping}. */
    MAPPINGS("(notifications|mapping/[a-z]+)\\.cfg"),
    /** Proxmox shows them object by object. */
    BY_OBJECT("(storage|user|domains|sdn/[a-z]+)\\.cfg"),
    /** They have no objects, and no counter in {@code .version}. */
    UNWATCHED(
            "(ceph|priv/(acme|ceph|import|ldap|metricserver|realm|storage|zfs))/.+"
                    + "|priv/[^/]+\\.keyring|multipath-overrides\\.conf");

    private final Pattern paths;

    FileFamily(String paths) {
        this.paths = Pattern.compile(paths);
    }

    public boolean has(String path) {
        return paths.matcher(path).matches();
    }
}
