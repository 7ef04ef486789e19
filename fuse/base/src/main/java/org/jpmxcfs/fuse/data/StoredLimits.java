package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.DurableFiles;

/** The limits of the history that are in force in a data directory, until an option sets others. */
public final class StoredLimits {
    /** Stands for limits that cannot be read. They may have been any, so these delete nothing. */
    private static final History UNKNOWN = new History(Duration.ofDays(36_500), 999_999L << 30);

    /** The age in minutes, and the size in bytes. */
    private static final Pattern LINE = Pattern.compile("([1-9]\\d{0,11}) ([1-9]\\d{6,17})\n");

    private StoredLimits() {}

    /** The default limits if none were ever set. */
    public static History of(DataDirectory data) {
        try {
            Matcher line = LINE.matcher(Files.readString(data.historyLimits()));
            return line.matches()
                    ? new History(
                            Duration.ofMinutes(Long.parseLong(line.group(1))),
                            Long.parseLong(line.group(2)))
                    : UNKNOWN;
        } catch (NoSuchFileException neverSet) {
            return History.DEFAULT;
        } catch (IOException | IllegalArgumentException damaged) {
            return UNKNOWN;
        }
    }

    /** Whether a limit is missing, because the file was damaged and no option names that limit. */
    public static boolean isUnknown(History limits) {
        return limits.named() != History.Named.BOTH
                && (limits.age().equals(UNKNOWN.age()) || limits.bytes() == UNKNOWN.bytes());
    }

    /** Stores the limits, unless the file has them. */
    public static void store(History limits, DataDirectory data) throws IOException {
        String line = line(limits);
        if (line.equals(line(History.DEFAULT))) {
            Files.deleteIfExists(data.historyLimits());
        } else if (!line.equals(line(of(data)))) {
            DurableFiles.replace(data.historyLimits(), line.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static String line(History limits) {
        return limits.age().toMinutes() + " " + limits.bytes() + "\n";
    }
}
