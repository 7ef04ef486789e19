package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Identifies the boot of the machine: a power failure changes it, a crash does not. */
public final class BootId {
    /** Linux's file with the id. */
    public static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    /** The id of the present run, 36 ASCII characters. */
    public static String read() throws IOException {
        return read(FILE);
    }

    public static String read(Path file) throws IOException {
        return Files.readString(file).strip();
    }
}
