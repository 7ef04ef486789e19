package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.libc.DirectoryEvents;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.DiskNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an observer learns from the kernel, and that it holds nothing for that. */
class DirectoryEventsIT implements DirectoryEvents.Listener {
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final Map<String, Integer> counts = new ConcurrentHashMap<>(); // by path
    private Path point;

    @BeforeEach
    void start() throws IOException {
        point = Workplace.fresh(DirectoryEventsIT.class);
        run("mount", "-t", "tmpfs", "tmpfs", point.toString());
    }

    @AfterEach
    void stop() {
        if (point != null) {
            MountPoints.detach(point);
        }
    }

    private static void run(String... command) {
        CommandRun.of(CommandRun.LIMIT, List.of(command)).requireSuccess();
    }

    @Override
    public void changed(int process, String path, int countMin) {
        resumed.join();
        if (process == ProcessHandle.current().pid()) {
            counts.merge(path, countMin, Integer::sum);
        }
    }

    @Override
    public void overflowed() {
        counts.clear();
    }

    @Test
    void shouldWatchADirectoryWhoseNameIsNotUtf8() throws IOException {
        Path directory = Files.createDirectory(point.resolve(DiskNames.toPath("caf\u00e9")));
        resumed.complete(null);
        try (DirectoryEvents events = DirectoryEvents.of(point, this)) {
            assertTrue(events.watch("caf\u00e9"));

            Files.createDirectory(directory.resolve("a"));

            Until.holds("the event", () -> counts.containsKey("caf\u00e9/a"));
        }
    }

    @Test
    void shouldReportEachKindOfChangeAndLetTheMountGoWhileEventsWait() throws IOException {
        Files.createDirectory(point.resolve("dir"));
        try (DirectoryEvents events = DirectoryEvents.of(point, this)) {
            try {
                // given an observer that is held up
                assertTrue(events.watch("dir"));
                assertTrue(events.isWatching());

                // when
                Path temporary = Files.createFile(point.resolve("dir/a.tmp"));
                Files.write(temporary, new byte[1], StandardOpenOption.APPEND);
                Files.delete(Files.move(temporary, point.resolve("dir/a")));
                Files.createDirectory(point.resolve("other"));

                // then
                run("umount", point.toString());
                run("mount", "-t", "tmpfs", "tmpfs", point.toString());
                assertFalse(events.isWatching());
            } finally {
                resumed.complete(null);
            }
            Until.holds("the last event", () -> counts.containsKey("other"));
            assertEquals(Map.of("dir/a.tmp", 3, "dir/a", 1, "other", 1), counts);
        }
    }
}
