package org.jpmxcfs.fuse.status;

/**
 * The state that a member announces to the others: within a second after a change. Unknown values
 * are null.
 *
 * @param role its role in the term, in lower case: {@code leader}, {@code follower} or a candidate
 * @param term newest term that it knows
 * @param lastIndex newest entry of its journal
 * @param committedIndex newest entry that it knows to be committed
 * @param appliedIndex newest entry that its tree contains
 * @param trusted whether its acknowledgements count; false after a power failure until it has
 *     caught up
 * @param divergent whether its tree was found to differ from that of the majority
 * @param certificateEndTime expiry of its certificate, in seconds since 1970
 * @param mutationVersion newest form of mutations that it reads
 * @param timeMillis its clock at this report, in milliseconds since 1970
 * @param version version of its program
 * @param runsAs the name that it was started with
 * @param doubt why it is not trusted: {@link #POWER_FAILURE} or {@link #OLDER_DATA}; otherwise null
 * @param wentOnWithout the members that may have had newer changes, but did not come back in time
 *     after its power failure; normally null
 * @param quorate whether it takes changes; null also if it is away
 * @param trouble the fault of its own for which it takes none; otherwise null
 * @param restartsChecksum always true. The last release restarts an unknown checksum of the tree
 *     only if all members send this
 * @param membersMax the most members that its program supports. The last release admits the 33rd
 *     voter only if all members send this
 */
public record MemberReport(
        String role,
        Long term,
        Long lastIndex,
        Long committedIndex,
        Long appliedIndex,
        Boolean trusted,
        Boolean divergent,
        @Measured(Unit.EPOCH_SECONDS) Long certificateEndTime,
        Integer mutationVersion,
        @Measured(Unit.EPOCH_MILLIS) Long timeMillis,
        String version,
        String runsAs,
        String doubt,
        String wentOnWithout,
        Boolean quorate,
        String trouble,
        Boolean restartsChecksum,
        Integer membersMax) {
    /** Changes may be missing that were not synced when its machine lost power. */
    public static final String POWER_FAILURE = "power failure";

    /** Any change may be missing: its data was repaired, is an older copy, or is not there yet. */
    public static final String OLDER_DATA = "older data";

    public static final MemberReport NONE =
            new MemberReport(
                    null, null, null, null, null, null, null, null, null, null, null, null, null,
                    null, null, null, null, null);

    /** The same of a member that is away: what it was says nothing of what it is. */
    public MemberReport ofAbsent() {
        return new MemberReport(
                role == null ? null : "",
                term,
                lastIndex,
                committedIndex,
                appliedIndex,
                trusted,
                divergent,
                certificateEndTime,
                mutationVersion,
                timeMillis,
                version,
                runsAs,
                doubt,
                wentOnWithout,
                null,
                null,
                restartsChecksum,
                membersMax);
    }
}
