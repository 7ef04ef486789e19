package org.jpmxcfs.fuse.history.service;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.log.util.Plural;

/**
 * A moment on which a command may write; see {@link MomentResolver}.
 *
 * @param index the entry after which the subject was as at that moment
 * @param time as it was given, or that of the entry
 * @param now when it was resolved, in the zone for people
 */
public record CertainMoment(long index, Instant time, ZonedDateTime now, List<String> warnings) {
    /** Such as {@code back to 2027-01-08 09:00 (6 h ago): 7 changes by 3 users}. */
    public String understood(List<ChangeHead> changes) {
        long userCount = changes.stream().map(ChangeHead::author).distinct().count();
        return "back to %s: %s"
                .formatted(
                        words(),
                        changes.isEmpty()
                                ? "no change"
                                : Plural.of(changes.size(), "change")
                                        + " by "
                                        + Plural.of(userCount, "user"));
    }

    /** Such as {@code 2027-01-08 09:00 (6 h ago)}. */
    public String words() {
        long ageSeconds = Math.max(0, Duration.between(time, now).toSeconds());
        return "%tF %<tR (%s ago)"
                .formatted(time.atZone(now.getZone()), DurationText.format(ageSeconds));
    }
}
