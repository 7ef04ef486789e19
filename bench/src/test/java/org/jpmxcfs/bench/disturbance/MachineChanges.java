package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Notes changes of this machine, which {@code bench/leave-nothing.sh} undoes after any end. */
final class MachineChanges {
    private static final Path DIRECTORY = Path.of(System.getProperty("java.io.tmpdir"));

    private MachineChanges() {}

    /** A name that no other run has. */
    static String runName() {
        return DIRECTORY.getFileName().toString();
    }

    /** Call this before the change. The shell commands run in reverse order, and may fail. */
    static void undoBy(String command) throws IOException {
        Files.writeString(
                DIRECTORY.resolve("undo"),
                command + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
