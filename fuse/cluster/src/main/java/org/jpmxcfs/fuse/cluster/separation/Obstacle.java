package org.jpmxcfs.fuse.cluster.separation;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.log.util.UserException;

/**
 * A reason not to change the membership or the name of a node, with the remedy.
 *
 * @param risk what the administrator may accept to go on nevertheless; empty if there is no way
 */
public record Obstacle(Optional<Risk> risk, String text) {
    public enum Risk {
        /** Two clusters use one storage. */
        SHARED_STORAGE,
        /** HA of the other cluster may start a guest that runs elsewhere. */
        HA_GUESTS,
        /** The votes of a quorum device no longer fit the number of nodes. */
        QDEVICE,
        /** The other nodes have no majority afterwards. */
        QUORUM_LOSS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Refuses with the first obstacle that is not accepted. */
    public static void requireAccepted(List<Obstacle> obstacles, Set<Risk> accepted)
            throws UserException {
        for (Obstacle obstacle : obstacles) {
            if (obstacle.risk().filter(accepted::contains).isEmpty()) {
                throw new UserException(
                        obstacle.text()
                                + obstacle.risk()
                                        .map(risk -> ", or accept it with --accept=" + risk)
                                        .orElse(""));
            }
        }
    }
}
