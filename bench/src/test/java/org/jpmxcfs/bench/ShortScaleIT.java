package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jpmxcfs.bench.mount.ScaleBenchmark;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Runs {@code bench/run scale} in a short form. */
class ShortScaleIT {
    static final Path APP = Path.of("..", "fuse", "target", "jpmxcfs").toAbsolutePath().normalize();

    @BeforeAll
    static void prepareMounting() throws IOException {
        boolean canMount = Files.isWritable(Path.of("/dev/fuse"));
        assertFalse(System.getenv("CI") != null && !canMount, "/dev/fuse is needed here");
        assumeTrue(canMount, "/dev/fuse is missing or not writable: run as root");
        putLauncher();
    }

    @Test
    void shouldCostNoMoreAmongTenTimesAsManyGuests() {
        int status =
                new CommandLine(new ScaleBenchmark())
                        .execute(
                                "--app=" + APP,
                                "--growth-max=2.5",
                                "--line-prefix=" + ShortBenchmarksIT.PREFIX,
                                "1000",
                                "10000");

        assertEquals(0, status);
    }

    /** Puts the launcher beside the built application, in one step, as others may start it. */
    private static void putLauncher() throws IOException {
        Path bin = Files.createDirectories(APP.resolve("bin"));
        Path fresh = Files.createTempFile(bin, "jpmxcfs", ".fresh");
        Files.copy(
                Path.of("..", "fuse", "bin", "jpmxcfs"),
                fresh,
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(fresh, bin.resolve("jpmxcfs"), StandardCopyOption.ATOMIC_MOVE);
    }
}
