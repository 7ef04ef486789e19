package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * The copy of corosync.conf on this machine, outside the mount, where Corosync and Proxmox's tools
 * look for it: it must be readable before anything is mounted.
 */
public record HostConfig(Path file) {
    /**
     * How the tree's corosync.conf compares with the copy, before that is replaced.
     *
     * @param treeVersion {@code config_version} of the tree's file; 0 when it has none
     * @param refusal why the tree's file is not taken, in one line; empty when it is
     */
    public record Comparison(
            boolean isOutdated, long treeVersion, long hostVersion, String refusal) {}

    /**
     * Compares the copy with the tree's file by their {@code config_version}, as pmxcfs does, and
     * replaces an outdated copy. The tree's file is taken unless it has no version, or the copy's
     * version is higher. For a node of a Corosync cluster: at each start before Corosync reads the
     * copy, and after each change of the tree's file.
     */
    public Comparison update(byte[] wanted) throws IOException {
        long treeVersion;
        try {
            treeVersion = ConfiguredCluster.read(wanted).version();
        } catch (CorosyncException e) {
            return new Comparison(false, 0, 0, "not taken from the tree: " + e.getMessage());
        }
        byte[] present = present();
        long hostVersion = versionOf(present);
        String refusal = Arrays.equals(wanted, present) ? "" : refusal(treeVersion, hostVersion);
        boolean isOutdated = refusal.isEmpty() && replace(wanted);
        return new Comparison(isOutdated, treeVersion, hostVersion, refusal);
    }

    /**
     * Replaces the copy atomically if its content differs, whatever its version; returns whether it
     * did. A machine without Corosync has no directory for it.
     */
    public boolean replace(byte[] content) throws IOException {
        if (!hasDirectory() || Arrays.equals(content, present())) {
            return false;
        }
        DurableFiles.replace(file, content);
        return true;
    }

    private boolean hasDirectory() {
        return Files.isDirectory(file.toAbsolutePath().getParent());
    }

    private String refusal(long treeVersion, long hostVersion) {
        if (treeVersion == 0) {
            return "corosync.conf of the tree has no config_version: not taken; add one to its section 'totem'";
        }
        if (treeVersion < hostVersion) {
            return "corosync.conf of the tree has config_version %d, which is older than %d in %s: not taken; raise the number above that"
                    .formatted(treeVersion, hostVersion, file);
        }
        return hasDirectory()
                ? ""
                : "%s cannot be written: its directory is missing; install Corosync"
                        .formatted(file);
    }

    /** The content of the copy; empty if there is none. */
    public byte[] present() throws IOException {
        return Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
    }

    private static long versionOf(byte[] content) {
        try {
            return ConfiguredCluster.read(content).version();
        } catch (CorosyncException unreadable) {
            return 0; // Corosync does not start with it
        }
    }
}
