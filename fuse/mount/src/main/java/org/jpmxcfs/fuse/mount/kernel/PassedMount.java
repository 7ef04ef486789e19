package org.jpmxcfs.fuse.mount.kernel;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.machine.MountPoints.OwnMount;
import org.jpmxcfs.fuse.mount.kernel.KernelCache.NameCaching;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.MalformedJsonException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * What the kernel knows of a mount, as one process leaves it to the next that serves it. The kernel
 * neither negotiates nor opens anything again.
 *
 * @param point where it is mounted
 * @param mountId see {@link OwnMount#id}; null if it is unknown
 * @param agreed the result of INIT
 * @param names which names the kernel may have cached
 * @param isMember whether it shows the tree of a cluster
 * @param isKilled whether the process was killed, so that nothing is known of what follows
 * @param nodes the nodes that it knows
 * @param answers that clients get once the kernel was notified of the changes before them
 */
record PassedMount(
        String point,
        String mountId,
        Negotiation agreed,
        NameCaching names,
        boolean isMember,
        boolean isKilled,
        List<Node> nodes,
        List<byte[]> answers) {
    private static final JsonMapper JSON =
            JsonDefaults.builder()
                    .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .changeDefaultVisibility(
                            visible -> visible.withIsGetterVisibility(Visibility.NONE))
                    .build();

    /**
     * A node that the kernel knows.
     *
     * @param nameKey see {@link KnownNode#nameKey}
     * @param opens how often clients have it open
     * @param name that the kernel may have cached; null if there is none
     * @param left what clients that have it open see if it is not in the tree any more; else null
     */
    record Node(
            long id,
            long inode,
            long nameKey,
            long lookups,
            int opens,
            Name name,
            RemovedNode left) {
        /** A node that a killed process has served, so that its lookups are unknown. */
        static Node uncounted(long id, long inode, long nameKey, RemovedNode left) {
            return new Node(id, inode, nameKey, KnownNode.UNCOUNTED, 0, null, left);
        }

        byte[] toBytes() {
            return JSON.writeValueAsBytes(this);
        }

        static Node of(byte[] bytes) throws IOException {
            try {
                return JSON.readValue(bytes, Node.class);
            } catch (JacksonException damaged) {
                throw new MalformedJsonException(damaged);
            }
        }
    }

    PassedMount with(List<Node> known) {
        return new PassedMount(point, mountId, agreed, names, isMember, isKilled, known, answers);
    }

    OwnMount own() {
        return new OwnMount(Path.of(point), Optional.ofNullable(mountId));
    }

    byte[] toBytes() {
        return JSON.writeValueAsBytes(this);
    }

    /**
     * Reads what {@link #toBytes} wrote.
     *
     * @throws IOException if another version wrote it, or it is damaged
     */
    static PassedMount of(byte[] bytes) throws IOException {
        try {
            return JSON.readValue(bytes, PassedMount.class);
        } catch (JacksonException other) {
            // Its message may quote bytes that systemd's journal does not show.
            throw new IOException(
                    "the saved state of the mount is damaged, or was written by another version of jpmxcfs",
                    other);
        }
    }
}
