package org.jpmxcfs.fuse.data;

import java.time.Duration;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.transport.Durability;

/**
 * The settings of journal and database.
 *
 * @param syncWindow how long a change of a frequently rewritten file may wait for its sync; zero if
 *     only locks and the status of HA may wait
 * @param flushDelay how long a change may be in the journal alone while others follow it
 */
public record StorageSettings(
        Durability durability,
        History history,
        Duration syncWindow,
        Duration flushDelay,
        WriteMethod writeMethod) {
    public static final StorageSettings DEFAULT =
            new StorageSettings(
                    Durability.BATCH,
                    History.DEFAULT,
                    Duration.ZERO,
                    Duration.ofMinutes(1),
                    WriteMethod.AUTO);
}
