package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of corosync.conf on this machine, outside the mount, where Corosync and Proxmox's tools
 * look for it: it must be readable before anything is mounted.
 */
public record HostConfig(Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(HostConfig.class);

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
            return new Comparison(
                    false, 0, 0, "the cluster's corosync.conf was not applied: " + e.getMessage());
        }
        byte[] present = present();
        long hostVersion = versionOf(present);
        String refusal = Arrays.equals(wanted, present) ? "" : refusal(treeVersion, hostVersion);
        boolean isOutdated = refusal.isEmpty() && replace(wanted);
        return new Comparison(isOutdated, treeVersion, hostVersion, refusal);
    }

    /**
     * Replaces the copy atomically if its content differs, whatever its version; returns whether it
     * did. A machine without Corosync has no directory for it. A file that may be of another
     * cluster is first kept under a dated name; if that fails, the file stays.
     */
    public boolean replace(byte[] content) throws IOException {
        byte[] present = present();
        if (!hasDirectory() || Arrays.equals(content, present)) {
            return false;
        }
        if (present.length > 0 && !isSuccessor(content, present)) {
            Path kept = DatedCopy.nameOf(file, Instant.now());
            DurableFiles.replace(kept, present, FileTree.OWNER_FILE); // it may hold a key
            LOG.warn("{} may belong to another cluster: it is backed up as {}", file, kept);
        }
        DurableFiles.replace(file, content);
        return true;
    }

    /** Two clusters may have one name, so the version and a node must also fit. */
    private static boolean isSuccessor(byte[] content, byte[] present) {
        try {
            ConfiguredCluster next = ConfiguredCluster.read(content);
            ConfiguredCluster last = ConfiguredCluster.read(present);
            return next.name().equals(last.name())
                    && next.version() >= last.version()
                    && next.nodes().stream().anyMatch(node -> hasNode(last, node));
        } catch (CorosyncException unreadable) {
            return false;
        }
    }

    /** A node keeps its id when it gets another name or address. */
    private static boolean hasNode(ConfiguredCluster cluster, ConfiguredCluster.Node node) {
        return cluster.nodes().stream()
                .filter(known -> known.id() == node.id())
                .anyMatch(known ->
                        known.name().equals(node.name()) || known.address().equals(node.address()));
    }

    private boolean hasDirectory() {
        return Files.isDirectory(file.toAbsolutePath().getParent());
    }

    private String refusal(long treeVersion, long hostVersion) {
        if (treeVersion == 0) {
            return "the cluster's corosync.conf has no config_version, and was not applied; add one to its section 'totem'";
        }
        if (treeVersion < hostVersion) {
            return "the cluster's corosync.conf was not applied: its config_version %d is lower than %d in %s; raise config_version above that number"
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
