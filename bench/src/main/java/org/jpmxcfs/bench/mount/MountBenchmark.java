package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jpmxcfs.bench.Scratch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Measures a mount beside a FUSE server that does nothing, and a directory in memory, which costs
 * only the client's system calls.
 */
@Command(
        name = "mount",
        description = {
            "Measure a mount with pauses between calls, beside pmxcfs, whose program JPMXCFS_PEER names.",
            "Then without pauses, also beside a FUSE server that does nothing, and a directory in memory."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run mount Perl --rounds=15"})
public final class MountBenchmark implements Callable<Integer> {
    @Mixin private BuiltProgram program;
    @Mixin private PacedCalls paced;
    @Mixin private MountComparison comparison = new MountComparison(5, 8, 2_000);

    @Parameters(
            arity = "0..1",
            paramLabel = "WORD",
            description = "Only operations with this word in their names.")
    private String word = "";

    public static void main(String[] args) {
        System.exit(new CommandLine(new MountBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try (Scratch disk = Scratch.make("mount");
                Scratch memory = Scratch.inMemory();
                Daemon daemon = program.start(disk.directory(), List.of());
                Daemon floor = Daemon.floor(disk.directory());
                Peer peer = Peer.startIfNamed(disk.directory().resolve("peer"))) {
            measurePaced(daemon, peer);
            List<String> mounts =
                    new ArrayList<>(
                            List.of(
                                    "jpmxcfs=" + daemon.mountPoint(),
                                    "floor=" + floor.mountPoint()));
            if (peer != null) {
                mounts.add("pmxcfs=" + peer.mountPoint());
            }
            mounts.add("memory=" + memory.directory());
            comparison.run(word, mounts);
        }
        return 0;
    }

    /** On all processors, as on a real node. The peer may be null. */
    private void measurePaced(Daemon daemon, Peer peer) throws IOException, InterruptedException {
        List<Process> processes = new ArrayList<>(List.of(daemon.process()));
        // The peer's mount is reached through a process; so is this one, that paths cost the same.
        List<Path> mounts =
                new ArrayList<>(List.of(Path.of("/proc/self/root" + daemon.mountPoint())));
        if (peer != null) {
            processes.add(peer.process());
            mounts.add(peer.mountPoint());
        }
        pin(processes, "0-" + (Runtime.getRuntime().availableProcessors() - 1));
        paced.run(mounts);
        pin(processes, "0");
        System.out.println();
    }

    private static void pin(List<Process> processes, String processors)
            throws IOException, InterruptedException {
        for (Process process : processes) {
            for (ProcessHandle one :
                    Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList()) {
                // It fails for a thread that ends meanwhile.
                new ProcessBuilder("taskset", "-apc", processors, Long.toString(one.pid()))
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start()
                        .waitFor();
            }
        }
    }
}
