package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;

/**
 * A Corosync cluster as one node sees it.
 *
 * @param verifiedIndex how many comparisons of all trees have ended since the start
 * @param overwrittenChanges how many changes of each node, by its name, a merge has removed in the
 *     last day
 * @param ring number of the present membership; 0 before the first
 * @param nodeLossMillis how long the loss of a node stops all changes; null if unknown
 */
@JsonPropertyOrder({"engine", "name", "configVersion", "quorate", "role", "trouble"})
public record CorosyncStatus(
        String name,
        long configVersion,
        boolean quorate,
        String role,
        String trouble,
        long verifiedIndex,
        @JsonUnwrapped Verification verification,
        @JsonUnwrapped Synchronisation synchronisation,
        @JsonInclude(Include.NON_EMPTY) Map<String, Long> overwrittenChanges,
        long ring,
        @Measured(Unit.MILLIS) Long nodeLossMillis,
        @JsonInclude(Include.NON_EMPTY) String fencingRisk)
        implements OrderStatus.Cluster {
    static final String ENGINE = "corosync";

    public CorosyncStatus {
        verification = verification == null ? Verification.NONE : verification;
        synchronisation = synchronisation == null ? Synchronisation.NONE : synchronisation;
        overwrittenChanges = overwrittenChanges == null ? Map.of() : overwrittenChanges;
        fencingRisk = fencingRisk == null ? "" : fencingRisk;
    }

    /**
     * The newest comparison of all trees.
     *
     * @param verificationTime its end, in seconds since 1970
     * @param leftDuringVerification names of the nodes that left meanwhile; their trees may differ
     */
    public record Verification(
            Boolean verificationEqual,
            @Measured(Unit.EPOCH_SECONDS) Long verificationTime,
            @JsonInclude(Include.NON_EMPTY) List<String> leftDuringVerification) {
        /** Before the first one. */
        public static final Verification NONE = new Verification(null, null, List.of());

        public Verification {
            leftDuringVerification =
                    leftDuringVerification == null
                            ? List.of()
                            : List.copyOf(leftDuringVerification);
        }
    }

    /**
     * The newest synchronisation of the trees, which follows each change of members.
     *
     * @param synchronisedTo id of the node whose tree all have taken
     * @param rowsPut rows that this node has taken from it
     * @param synchronisationTime in seconds since 1970
     */
    public record Synchronisation(
            Integer synchronisedMembers,
            Long synchronisedTo,
            Integer rowsPut,
            Integer rowsRemoved,
            @Measured(Unit.EPOCH_SECONDS) Long synchronisationTime) {
        /** Before the first one. */
        public static final Synchronisation NONE =
                new Synchronisation(null, null, null, null, null);
    }

    @JsonProperty
    String engine() {
        return ENGINE;
    }
}
