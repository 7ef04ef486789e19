package org.jpmxcfs.fuse.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The demo for the user who runs the tests. It needs no namespaces, and so no root. */
class DemoIT {
    @TempDir private Path directory;

    @Test
    @Tag("short")
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "for root, ManualIT runs the demo as another user")
    void shouldReplicateWithoutRoot() throws IOException {
        Prerequisites.require(Files.isWritable(Path.of("/dev/fuse")), "/dev/fuse");
        Prerequisites.requireProgram("fusermount", "fuse3");
        Prerequisites.requireLibrary("libfuse.so.2", "libfuse2");
        try {
            demo();

            Files.writeString(directory.resolve("node1/hello"), "one");

            Path copy = directory.resolve("node3/hello");
            Until.holds(
                    "node3 has it",
                    () -> Files.exists(copy) && Files.readString(copy).equals("one"));
        } finally {
            demo("--stop");
        }
    }

    private void demo(String... options) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Daemon.installLauncher().toString(),
                                "cluster",
                                "demo",
                                directory.toString()));
        command.addAll(List.of(options));
        CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
    }
}
