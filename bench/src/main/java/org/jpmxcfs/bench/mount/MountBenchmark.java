package org.jpmxcfs.bench.mount;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jpmxcfs.bench.Scratch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures a mount beside a directory in memory, which costs only the client's system calls. */
@Command(
        name = "mount",
        description = "Measure a whole mount beside a directory in memory.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run mount --rounds=3"})
public final class MountBenchmark implements Callable<Integer> {
    @Mixin private BuiltProgram program;
    @Mixin private MountComparison comparison = new MountComparison(3, 2, 2_000);

    public static void main(String[] args) {
        System.exit(new CommandLine(new MountBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try (Scratch disk = Scratch.make("mount");
                Scratch memory =
                        new Scratch(Files.createTempDirectory(Path.of("/dev/shm"), "jpmxcfs-"));
                Daemon daemon = program.start(disk.directory(), List.of())) {
            comparison.run(
                    "", List.of("jpmxcfs=" + daemon.mountPoint(), "memory=" + memory.directory()));
        }
        return 0;
    }
}
