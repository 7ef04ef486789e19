package org.jpmxcfs.fuse.it.crash;

import java.util.Locale;

/** The nodes of a {@link CrashMachine}, with their paths there. All crash at the same moment. */
public enum TestNode {
    /** The machine's own node, which procedures test. The others are its peers in a cluster. */
    NODE1("/etc/pve", "/var/lib/pve-cluster", 5410),
    NODE2("/run/node2", "/var/lib/node2", 5411),
    NODE3("/run/node3", "/var/lib/node3", 5412),

    /** The observer of the machine, which runs in place of the other nodes. */
    OBSERVER("/etc/pve", "/var/lib/jpmxcfs/observed", 0);

    private final String mountPoint;
    private final String dataDir;
    private final int port;

    TestNode(String mountPoint, String dataDir, int port) {
        this.mountPoint = mountPoint;
        this.dataDir = dataDir;
        this.port = port;
    }

    public String nodeName() {
        return (this == OBSERVER ? NODE1 : this).name().toLowerCase(Locale.ROOT);
    }

    public String mountPoint() {
        return mountPoint;
    }

    public String dataDir() {
        return dataDir;
    }

    public String portOption() {
        return "--port=" + port;
    }

    public String dataDirOption() {
        return "--data-dir=" + dataDir;
    }
}
