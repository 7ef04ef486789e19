package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.Plural;

/**
 * When this node was last backed up, for monitoring. The record exists where backups are made
 * regularly; deleting it ends the warnings.
 *
 * @param sinceTime when the first of them was tried, in seconds since 1970
 * @param goodTime when the last good one was made; null for none yet
 * @param warnAfterSeconds age from which on monitoring warns
 * @param machine random name of this machine, by which it knows its own archives; null if it has
 *     made only exports
 * @param sharedDirectory where another machine keeps archives under the same node name; null for
 *     none
 */
public record BackupRecord(
        long sinceTime,
        Long goodTime,
        long warnAfterSeconds,
        String machine,
        String sharedDirectory) {
    public static final Path OF_SYSTEM = Path.of("/var/lib/jpmxcfs/backup.json");

    private static final Duration EXPORT_AGE_MAX = Duration.ofDays(2);

    /** Reads the record; empty if there is none or this user may not read it. */
    public static Optional<BackupRecord> read(Path file) {
        try {
            return Optional.of(StatusJson.read(Files.readAllBytes(file), BackupRecord.class));
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    public static BackupRecord begin(Path file, Instant now, Duration warnAfter)
            throws IOException {
        long seconds = now.getEpochSecond();
        BackupRecord before = read(file).orElse(new BackupRecord(seconds, null, 0, null, null));
        BackupRecord record =
                new BackupRecord(
                        Math.min(seconds, before.sinceTime),
                        before.goodTime,
                        warnAfter.toSeconds(),
                        before.machine == null
                                ? UUID.randomUUID().toString().substring(0, 8)
                                : before.machine,
                        before.sharedDirectory);
        write(file, record);
        return record;
    }

    /**
     * Begins a daily export. Empty if the record is that of {@code node backup}, whose failures a
     * good export must not hide. Only the first call writes, so a full disk stops no later export.
     */
    public static Optional<BackupRecord> beginExport(Path file, Instant now) throws IOException {
        Optional<BackupRecord> before = read(file);
        if (before.isPresent()) {
            return before.filter(record -> record.machine == null);
        }
        BackupRecord first =
                new BackupRecord(
                        now.getEpochSecond(), null, EXPORT_AGE_MAX.toSeconds(), null, null);
        write(file, first);
        return Optional.of(first);
    }

    /** The backup that began at this time is good; {@code shared} may be null. */
    public void end(Path file, Instant begun, String shared) throws IOException {
        write(
                file,
                new BackupRecord(
                        sinceTime, begun.getEpochSecond(), warnAfterSeconds, machine, shared));
    }

    private static void write(Path file, BackupRecord record) throws IOException {
        Files.createDirectories(file.getParent());
        DurableFiles.replace(file, StatusJson.bytes(record));
    }

    /** A warning in one line if the last good backup is too old, or its age is unknown. */
    public Optional<String> warning(long nowSeconds) {
        long seconds = nowSeconds - (goodTime == null ? sinceTime : goodTime);
        if (Math.abs(seconds) <= warnAfterSeconds) {
            return Optional.empty();
        }
        if (seconds < 0) {
            return Optional.of(
                    "the last backup of this node is dated in the future: run 'jpmxcfs node backup' again, with the right time");
        }
        long hours = Duration.ofSeconds(seconds).toHours();
        return Optional.of(
                goodTime == null
                        ? "no backup of this node has succeeded for " + Plural.of(hours, "hour")
                        : "the last good backup of this node is %s old"
                                .formatted(Plural.of(hours, "hour")));
    }
}
