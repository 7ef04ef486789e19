package org.jpmxcfs.bench.mount;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
            "Measure a whole mount beside a FUSE server that does nothing, and a directory in memory.",
            "Beside them pmxcfs, whose program JPMXCFS_PEER names."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run mount Perl --rounds=15"})
public final class MountBenchmark implements Callable<Integer> {
    @Mixin private BuiltProgram program;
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
                Scratch memory =
                        new Scratch(Files.createTempDirectory(Path.of("/dev/shm"), "jpmxcfs-"));
                Daemon daemon = program.start(disk.directory(), List.of());
                Daemon floor = Daemon.floor(disk.directory());
                Peer peer = Peer.startIfNamed(disk.directory().resolve("peer"))) {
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
}
