package org.jpmxcfs.fuse.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.NeedsRoot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoDirectoryTest {
    @TempDir private Path directory;

    @Test
    @NeedsRoot
    void shouldNotTakeAnotherUsersLinkToADemoForADemo() throws IOException {
        DemoDirectory own = new DemoDirectory(directory.resolve("own"));
        Files.createDirectories(own.runDir());
        DemoDirectory linked = new DemoDirectory(directory);

        Files.createSymbolicLink(linked.runDir(), own.runDir());
        Files.setAttribute(linked.runDir(), "unix:uid", 54_321, LinkOption.NOFOLLOW_LINKS);

        assertEquals(Optional.of(own), DemoDirectory.ofMount(own.mountPoint("node1")));
        assertEquals(Optional.empty(), DemoDirectory.ofMount(linked.mountPoint("node1")));
    }
}
