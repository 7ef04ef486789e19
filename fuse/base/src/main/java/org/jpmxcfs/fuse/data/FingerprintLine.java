package org.jpmxcfs.fuse.data;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The stored line of a {@link DatabaseFingerprint}: {@code open} or {@code closed}, the other four
 * components, and a checksum of those five words. Older versions write no checksum.
 *
 * @param isClosed whether the database was closed cleanly
 * @param journal the journal that continues the database
 * @param appliedIndex an entry that the database held at least
 * @param mtimeNanos the time of the closed file; 0 for an open one
 * @param size the size of the closed file; 0 for an open one
 */
record FingerprintLine(
        boolean isClosed, UUID journal, long appliedIndex, long mtimeNanos, long size) {
    private static final String CLOSED = "closed";
    private static final Pattern FORM =
            Pattern.compile(
                    "(?<words>(?<state>\\w+) (?<journal>[0-9a-f-]{36}) (?<index>\\d{1,18})"
                            + " (?<mtime>-?\\d+) (?<size>-?\\d+))(?: (?<checksum>\\w+))?");

    /** The line of a database that is in use. */
    static FingerprintLine open(UUID journal, long appliedIndex) {
        return new FingerprintLine(false, journal, appliedIndex, 0, 0);
    }

    /** Empty if the text is damaged. */
    static Optional<FingerprintLine> parse(String text) {
        Matcher line = FORM.matcher(text.strip());
        if (!line.matches()) {
            return Optional.empty();
        }
        String checksum = line.group("checksum");
        if (checksum != null && !checksum.equals(checksumOf(line.group("words")))) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new FingerprintLine(
                            line.group("state").equals(CLOSED),
                            UUID.fromString(line.group("journal")),
                            Long.parseLong(line.group("index")),
                            Long.parseLong(line.group("mtime")),
                            Long.parseLong(line.group("size"))));
        } catch (IllegalArgumentException damagedWithoutChecksum) {
            return Optional.empty();
        }
    }

    /** The content of the file. */
    String text() {
        String state = isClosed ? CLOSED : "open";
        String words = state + " " + journal + " " + appliedIndex + " " + mtimeNanos + " " + size;
        return words + " " + checksumOf(words) + "\n";
    }

    /** A flipped digit of the entry would make a database that lags look like an older copy. */
    private static String checksumOf(String words) {
        CRC32C crc = new CRC32C();
        crc.update(words.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(crc.getValue());
    }
}
