package org.jpmxcfs.fuse.past;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Optional;

/**
 * Compares Java's time zone with that of the C library, which {@code date} and the system log use.
 * Java reads some values of {@code TZ} in another way, and has a table of zones of its own.
 */
public final class ZoneCheck {
    private ZoneCheck() {}

    /** The warning for this process; empty if the zones agree, or the launcher gave no offsets. */
    public static Optional<String> warning() {
        return Optional.ofNullable(System.getProperty("jpmxcfs.offsets"))
                .flatMap(offsets -> warning(offsets, ZoneId.systemDefault()));
    }

    /**
     * The warning for a zone.
     *
     * @param offsets of the C library, each behind its time: {@code
     *     1790000000+0200,1780000000+0100,}
     */
    static Optional<String> warning(String offsets, ZoneId zone) {
        for (String sample : offsets.split(",", 0)) {
            int signAt = sample.length() - "+0000".length();
            Instant time = Instant.ofEpochSecond(Long.parseLong(sample.substring(0, signAt)));
            OffsetDateTime own = OffsetDateTime.ofInstant(time, zone);
            String system = sample.substring(signAt);
            int minutes = own.getOffset().getTotalSeconds() / 60;
            // As HHMM, because TZ may give an offset that Java cannot represent.
            if (minutes / 60 * 100 + minutes % 60 != Integer.parseInt(system)) {
                return Optional.of(
                        "times differ from those of 'date': on %tF, Java's zone has the offset %<tz, and the system's has %s; set TZ to a name such as Europe/Berlin, or update Java"
                                .formatted(own, system));
            }
        }
        return Optional.empty();
    }
}
