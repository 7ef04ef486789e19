package org.jpmxcfs.transport.raft.node;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.transport.Durability;

/**
 * The settings of a member.
 *
 * @param directory existing directory for incoming and outgoing snapshots
 * @param durability what must be synced before this node acknowledges an entry
 * @param submitNanos longest time that a caller waits for its outcome
 */
public record ClusterConfig(int self, Path directory, Durability durability, long submitNanos) {
    /** Callers wait for 30 s at most; the end of the quorum ends their wait before. */
    public static ClusterConfig of(int self, Path directory, Durability durability) {
        return new ClusterConfig(self, directory, durability, TimeUnit.SECONDS.toNanos(30));
    }
}
