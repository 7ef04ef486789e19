package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.fuse.testing.Until;

/**
 * Gives some disks a speed, or their flushes a duration. The server is a process of its own: a
 * process that is killed while it waits for a disk that it serves itself would never end. The last
 * process of a mount namespace waits for all its disks, so a shell outlives the server.
 */
final class SlowDisks implements AutoCloseable {
    private final Writer commands;

    /** Remounts the disks, which must not be in use; they are numbered from 1. */
    SlowDisks(List<LoopDisk> disks) throws IOException {
        Path mount = Files.createDirectory(disks.getFirst().image().resolveSibling("slow-disks"));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "setsid",
                                "nice",
                                "--adjustment=-15", // a disk does not wait for a processor
                                "sh",
                                "-c",
                                "\"$0\" \"$@\"; exit",
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-Xmx48m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--class-path=" + System.getProperty("java.class.path"),
                                SlowDiskServer.class.getName(),
                                mount.toString()));
        disks.forEach(disk -> command.add(disk.image().toString()));
        ProcessBuilder server =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // Without the variable and in a session of its own, it outlasts the clean-up of bench/run.
        server.environment().remove("TMPDIR");
        commands = server.start().outputWriter(StandardCharsets.UTF_8);
        Until.holds("the disks are served", () -> Files.exists(mount.resolve("1")));
        for (int i = 0; i < disks.size(); i++) {
            disks.get(i).remountFrom(mount.resolve(String.valueOf(i + 1)));
        }
    }

    void setFlushMillis(int disk, int millis) throws IOException {
        send(disk + " flush " + millis);
    }

    /** At any speed but 0, which is unlimited, a seek or a flush takes 8 ms. */
    void setSpeed(int disk, int megabytesPerSecond) throws IOException {
        send(disk + " speed " + megabytesPerSecond);
    }

    private synchronized void send(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
    }

    @Override
    public void close() throws IOException {
        commands.close();
    }
}
