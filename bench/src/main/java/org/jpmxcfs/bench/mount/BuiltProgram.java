package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The program under measurement, at the place where {@code bench/run} has built it. */
final class BuiltProgram {
    @Option(
            names = "--app",
            required = true,
            description = "Directory of the built jpmxcfs: fuse/target/jpmxcfs.")
    private Path directory;

    String launcher() {
        return directory.resolve("bin/jpmxcfs").toString();
    }

    /**
     * Starts a daemon without a cluster and without the interface for Proxmox's tools, on processor
     * 0. All its files are in {@code place}, its data in {@code data} there.
     */
    Daemon start(Path place, List<String> options) throws IOException {
        return start(List.of("taskset", "-c", "0"), place, options);
    }

    private Daemon start(List<String> prefix, Path place, List<String> options) throws IOException {
        Path mountPoint = Files.createDirectories(place.resolve("mount"));
        Path log = place.resolve("log");
        List<String> command = new ArrayList<>(prefix);
        command.addAll(
                List.of(
                        launcher(),
                        "mount",
                        mountPoint.toString(),
                        "--data-dir=" + place.resolve("data"),
                        "--run-dir=" + place.resolve("run"),
                        "--node=bench",
                        "--local",
                        "--no-ipc",
                        "--foreground"));
        command.addAll(options);
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Daemon daemon = new Daemon(process, mountPoint);
        daemon.awaitMount(log);
        return daemon;
    }

    /** Starts such a daemon on all processors, as a service does. */
    Daemon startUnpinned(Path place) throws IOException {
        return start(List.of(), place, List.of());
    }
}
