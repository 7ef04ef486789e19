package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.cluster.Writes;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What one node does, whoever speaks with the kernel for it; {@link MountIT} has the rest. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeIT {
    private static final int MEBIBYTE = 1 << 20;
    private static final int TREE_MEBIBYTES = 128;

    @AutoClose private Daemon daemon;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(NodeIT.class);
    }

    @Test
    void shouldLogEachChangeWhileDebuggingIsSwitchedOn() throws Exception {
        // given
        daemon.startInForeground();
        Path debug = daemon.mount(".debug");
        assertEquals("0\n", Files.readString(debug));

        // when
        Files.createFile(daemon.mount("quiet"));
        Files.writeString(debug, "1\n");
        String on = Files.readString(debug);
        Files.createFile(daemon.mount("told"));
        Files.writeString(debug, "0\n");
        Files.createFile(daemon.mount("quiet-again"));

        // then
        assertEquals("1\n", on);
        assertEquals("0\n", Files.readString(debug));
        assertEquals(0, daemon.terminate());
        String log = daemon.foregroundErr();
        assertTrue(log.contains("told"), log);
        assertFalse(log.contains("quiet"), log);
    }

    @Test
    void shouldFollowJournalAndClusterLogWhileTheDaemonRuns() throws Exception {
        // given: a database that would not be written soon by itself
        daemon.start("--flush-delay=1h");
        Path entries = daemon.beside("entries");
        Path lines = daemon.beside("lines");
        Process tail = daemon.startOnData(entries, "journal", "tail", "-f");
        Process log = daemon.startOnData(lines, "log", "-f", "--json");

        try {
            // when
            Until.holds("the first entry is shown", () -> holds(entries, "starting cluster log"));
            Until.holds("the first line is shown", () -> holds(lines, "starting cluster log"));
            Files.writeString(daemon.mount("followed"), "content");
            Until.holds("the new entry is shown", () -> holds(entries, "followed"));
            daemon.umount();
            daemon.deleteData("config.db*");
            daemon.start("--flush-delay=1h");

            // then
            Until.holds("the line of the second start is shown", () -> countOfLines(lines) == 2);
            daemon.runOnData("log", "--add=new disk").requireSuccess();
            Until.holds("the added line is shown", () -> holds(lines, "new disk"));
            assertEquals(3, countOfLines(lines));
            Files.delete(daemon.mount("followed"));
            Until.holds("the entry after that is shown", () -> holds(entries, "delete"));
            assertTrue(tail.isAlive() && log.isAlive());
        } finally {
            tail.destroyForcibly();
            log.destroyForcibly();
        }
    }

    @Test
    void shouldRefuseMoreThanTheTreeMayHoldAndLoseNothing() throws Exception {
        // given
        daemon.start();
        byte[] content = new byte[MEBIBYTE];
        for (int i = 0; i < TREE_MEBIBYTES; i++) {
            content[0] = (byte) i;
            int size = MEBIBYTE - (i == 0 ? (int) Files.size(daemon.mount("cluster-id")) : 0);
            Writes.replace(
                    Files.createFile(daemon.mount("file-" + i)), Arrays.copyOf(content, size));
        }

        // when
        IOException full =
                assertThrows(
                        IOException.class,
                        () -> Files.writeString(daemon.mount("more"), "does not fit"));

        // then
        assertTrue(full.getMessage().contains("No space left"), full::toString);
        assertEquals(0, Files.size(daemon.mount("more")));
        Files.delete(daemon.mount("file-0"));
        Files.writeString(daemon.mount("more"), "fits now");
        daemon.umount();
        daemon.requireIntact();
        daemon.start();
        assertEquals("fits now", Files.readString(daemon.mount("more")));
        for (int i = 1; i < TREE_MEBIBYTES; i++) {
            content[0] = (byte) i;
            Path file = daemon.mount("file-" + i);
            assertTrue(Arrays.equals(content, Files.readAllBytes(file)), file::toString);
        }
    }

    private static boolean holds(Path file, String text) throws IOException {
        return Files.readString(file).contains(text);
    }

    private static long countOfLines(Path file) throws IOException {
        return Files.readString(file).lines().count();
    }
}
