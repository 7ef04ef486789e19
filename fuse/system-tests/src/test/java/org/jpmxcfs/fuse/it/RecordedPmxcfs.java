package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.CommandRun;

/**
 * Stands in for pmxcfs with the bytes that pmxcfs 9.1.6 wrote to the log of its database, and with
 * copies of its mount. {@code observed-commits/record.sh} has the steps.
 */
public final class RecordedPmxcfs {
    private static final String RECORDING = "src/test/resources/observed-commits/recording.tar.gz";

    private final Path recording;
    private final Path wal;

    /** Unpacks the recording into a new directory, and creates the database. */
    public RecordedPmxcfs(Path directory, Path database) throws IOException {
        recording = Files.createDirectory(directory);
        CommandRun.of("tar", "-xf", RECORDING, "-C", recording.toString()).requireSuccess();
        Files.copy(recording.resolve("config.db"), database);
        wal = Files.createFile(database.resolveSibling(database.getFileName() + "-wal"));
    }

    /** Gives the log the commits up to the end of a step, and no later ones. */
    public void commitUpTo(String step) throws IOException {
        int size =
                Integer.parseInt(Files.readString(recording.resolve(step + "/wal-size")).strip());
        byte[] all = Files.readAllBytes(recording.resolve("config.db-wal"));
        try (RandomAccessFile log = new RandomAccessFile(wal.toFile(), "rw")) {
            int keptSize = (int) Math.min(size, log.length());
            log.setLength(keptSize);
            log.seek(keptSize);
            log.write(all, keptSize, size - keptSize);
        }
    }

    /** The copy of the mount at the end of a step. */
    public Path mountAt(String step) {
        return recording.resolve(step + "/mount");
    }
}
