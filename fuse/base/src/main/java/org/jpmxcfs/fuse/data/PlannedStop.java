package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.util.FileTree;

/**
 * The stop of an observer for a reboot or a restart. The observer leaves a note for its next start,
 * whose gap then raises no alarm if it is short, and no setting was written.
 */
public final class PlannedStop {
    /** The reason in the transfers that end such a gap. It is stored, so it must not change. */
    public static final String REASON = "changed during a reboot or restart";

    private static final int SIGNS_MAX = 5;

    /** As long as the observer's unit allows for a start. */
    private static final Duration UNOBSERVED_MAX = Duration.ofMinutes(5);

    private PlannedStop() {}

    /**
     * The reason for such a gap. With a sign of a change that was taken back, it does not begin
     * with {@link #REASON}, and so the gap is an ordinary one.
     */
    public static String reasonWith(List<String> signs) {
        if (signs.isEmpty()) {
            return REASON;
        }
        String text =
                "changed and taken back during a reboot or restart: "
                        + signs.stream().limit(SIGNS_MAX).collect(Collectors.joining(", "))
                        + (signs.size() > SIGNS_MAX ? ", ..." : "");
        return text.substring(0, Math.min(text.length(), Limits.LOG_TEXT_BYTES_MAX));
    }

    /** Leaves the note. If a power failure loses it, the next gap is an ordinary one. */
    public static void note(DataDirectory data, Instant now) throws IOException {
        Path note = data.plannedStopNote();
        Files.deleteIfExists(note);
        Files.setLastModifiedTime(Files.createFile(note, FileTree.OWNER_FILE), FileTime.from(now));
    }

    /**
     * Deletes the note. Returns whether there was one, and pmxcfs has not run long since then.
     *
     * @param databaseWritten the modification time of pmxcfs's database. A stop of pmxcfs writes
     *     that file, so the time reveals a run between the note and the present run.
     */
    public static boolean take(
            DataDirectory data, Instant databaseWritten, Instant pmxcfsStart, Instant now)
            throws IOException {
        Instant stop;
        try {
            stop = Files.getLastModifiedTime(data.plannedStopNote()).toInstant();
        } catch (NoSuchFileException none) {
            return false;
        }
        Files.delete(data.plannedStopNote());
        boolean hasRunBetween =
                databaseWritten.isAfter(stop.plus(UNOBSERVED_MAX))
                        && databaseWritten.isBefore(pmxcfsStart);
        Instant unobservedSince = hasRunBetween || stop.isAfter(pmxcfsStart) ? stop : pmxcfsStart;
        return Duration.between(unobservedSince, now).abs().compareTo(UNOBSERVED_MAX) <= 0;
    }
}
