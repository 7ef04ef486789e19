package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.machine.ProgramRun;

/** The program systemctl(1), for one system. */
public record Systemctl(Path root) {
    private static final Path ROOT = Path.of("/");
    private static final Path RUNNING = Path.of("/run/systemd/system");

    // HA waits for its workers, such as a migration, without a limit.
    private static final long STOP_SECONDS_MAX = 3_600;

    /** Whether systemd runs this system, so that services can be started now. */
    public boolean isRunning() {
        return root.equals(ROOT) && Files.isDirectory(RUNNING);
    }

    /** Runs one command; it gets 120 s, and a stop an hour. */
    public ProgramRun run(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("systemctl"));
        if (!root.equals(ROOT)) {
            command.add("--root=" + root);
        }
        command.addAll(List.of(arguments));
        return arguments[0].equals("stop")
                ? ProgramRun.of(command, STOP_SECONDS_MAX)
                : ProgramRun.of(command);
    }
}
