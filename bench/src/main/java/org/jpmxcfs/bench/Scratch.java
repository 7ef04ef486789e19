package org.jpmxcfs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.util.FileTree;

/**
 * A temporary directory for one measurement, which is deleted with its content. {@code
 * -Dbench.dir=DIR} places it on the disk that is to be measured.
 */
public record Scratch(Path directory) implements AutoCloseable {
    public static Scratch make(String measurement) throws IOException {
        Path place = Path.of(System.getProperty("bench.dir", System.getProperty("java.io.tmpdir")));
        return new Scratch(Files.createTempDirectory(place, "jpmxcfs-" + measurement + "-bench"));
    }

    /** A directory in a tmpfs. */
    public static Scratch inMemory() throws IOException {
        return new Scratch(Files.createTempDirectory(Path.of("/dev/shm"), "jpmxcfs-"));
    }

    /** Nothing may be mounted there any more. */
    @Override
    public void close() throws IOException {
        FileTree.delete(directory);
    }
}
