package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.mount.kernel.KernelMounting;
import picocli.CommandLine.Option;

/** The program under measurement, at the place where {@code bench/run} has built it. */
final class BuiltProgram {
    private static final List<String> ALONE = List.of("--node=bench", "--local");

    @Option(
            names = "--app",
            required = true,
            description = "Directory of the built jpmxcfs: fuse/target/jpmxcfs.")
    private Path directory;

    /** The program in a directory, for callers without a command line. */
    static BuiltProgram in(Path directory) {
        BuiltProgram program = new BuiltProgram();
        program.directory = directory;
        return program;
    }

    String launcher() {
        return directory.resolve("bin/jpmxcfs").toString();
    }

    /**
     * Starts a daemon as the service does, on processor 0, without a cluster and without the
     * interface for Proxmox's tools. Its files are in {@code place}, its data in {@code data}
     * there.
     */
    Daemon start(Path place, List<String> options) throws IOException {
        List<String> all = Stream.concat(ALONE.stream(), options.stream()).toList();
        return start(List.of("taskset", "-c", "0"), place, all);
    }

    private Daemon start(List<String> prefix, Path place, List<String> options) throws IOException {
        Path mountPoint = Files.createDirectories(place.resolve("mount"));
        Path log = place.resolve("log");
        // The service writes its notes to /run, which is in memory.
        Scratch run = Scratch.inMemory();
        List<String> command = new ArrayList<>(List.of(serviceStart().toString()));
        command.addAll(prefix);
        command.addAll(
                List.of(
                        launcher(),
                        "mount",
                        mountPoint.toString(),
                        "--data-dir=" + place.resolve("data"),
                        "--run-dir=" + run.directory(),
                        "--no-ipc",
                        "--foreground"));
        command.addAll(options);
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Daemon daemon = new Daemon(process, mountPoint, Optional.of(run));
        daemon.awaitMount(log);
        if (!isService(daemon, run.directory())) {
            daemon.close();
            throw new IOException("the service's code is not active:\n" + Files.readString(log));
        }
        return daemon;
    }

    /** The script in the module whose {@code target} directory holds this class. */
    private static Path serviceStart() {
        URL classes = BuiltProgram.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(classes.toString()))
                .getParent()
                .resolveSibling("service/start.pl");
    }

    /** Only the service has notes, from its first answer on. On an older kernel it has none. */
    private static boolean isService(Daemon daemon, Path runDir) {
        return Files.exists(daemon.mountPoint().resolve(MountPoints.STATUS_FILE))
                && ServiceUnit.runs(ServiceUnit.NAME, daemon.process().pid())
                && !KernelMounting.lacksNotes(runDir.resolve("jpmxcfs"));
    }

    /** Starts such a daemon on all processors, as a service does. */
    Daemon startUnpinned(Path place) throws IOException {
        return start(List.of(), place, ALONE);
    }

    /** The same for a member of a cluster, whose data directory is prepared. */
    Daemon startMember(Path place, String name) throws IOException {
        return start(List.of(), place, List.of("--node=" + name));
    }
}
