package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.DatedCopy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartFilesTest {
    @TempDir private Path temp;

    @Test
    void shouldReadTheSmallFilesOfTheDataAndStateDirectories() throws IOException {
        Set<Path> files =
                Set.of(
                        write("data/.lockfile", 25),
                        write("data/journal/.began-empty", 36),
                        write("data/journal/.audit/chain", 192),
                        write("data/cluster/listen", 20),
                        write("state/raft-cluster", 5));

        assertEquals(files, Set.copyOf(read()));
    }

    @Test
    void shouldSkipWhatIsLargeOrNoCurrentFileOfTheNode() throws Exception {
        // given
        Path large = write("data/config.db", StartFiles.FILE_BYTES_MAX + 1);
        Files.write(DatedCopy.nameOf(large, Instant.EPOCH), new byte[1]);
        write("data/journal/20270104-1543.cq4.gz", 100);
        Files.createSymbolicLink(temp.resolve("data/link"), write("data/stray/file", 1));
        Process fifos =
                new ProcessBuilder("mkfifo", "data/fifo", "state").directory(temp.toFile()).start();
        assertEquals(0, fifos.waitFor());

        // when, then
        assertEquals(List.of(), read());
    }

    @Test
    void shouldReadOnlySomeOfManyFiles() throws IOException {
        for (int i = 0; i <= StartFiles.FILES_MAX; i++) {
            write("state/file" + i, 1);
        }

        assertEquals(StartFiles.FILES_MAX, read().size());
    }

    @Test
    void shouldKeepThePosixLocksOfTheProcess() throws IOException {
        Path database = write("data/config.db", 4096);
        try (FileChannel channel = FileChannel.open(database, StandardOpenOption.WRITE)) {
            assertTrue(channel.lock().isValid());

            assertEquals(List.of(database), read());

            String lock =
                    ".* POSIX .* %d \\S+:%s .*"
                            .formatted(
                                    ProcessHandle.current().pid(),
                                    Files.getAttribute(database, "unix:ino"));
            List<String> locks = Files.readAllLines(Path.of("/proc/locks"));
            assertTrue(locks.stream().anyMatch(line -> line.matches(lock)), locks::toString);
        }
    }

    private List<Path> read() {
        return StartFiles.readIntoCache(
                new DataDirectory(temp.resolve("data")), temp.resolve("state"));
    }

    private Path write(String name, int size) throws IOException {
        Path file = temp.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.write(file, new byte[size]);
    }
}
