package org.jpmxcfs.transport.ipc.qb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class StaleRingsTest {
    private static final String GONE = "qb-" + Integer.MAX_VALUE; // no process has that id

    @TempDir Path memory;

    @Test
    void shouldRemoveRingsOfTheServiceWhenServerIsGone() throws IOException {
        // given
        Path stale = rings(GONE + "-200-7-abCD12", "pve2");
        Path used = rings("qb-" + ProcessHandle.current().pid() + "-200-7-abCD12", "pve2");
        Path ofOther = rings(GONE + "-200-8-abCD12", "cmap");
        Path mixed = rings(GONE + "-200-9-abCD12", "pve2");
        Files.createFile(mixed.resolve("something-else"));
        Path link = Files.createSymbolicLink(memory.resolve(GONE + "-1-1-abcdef"), ofOther);
        // when
        StaleRings.remove(memory, "pve2");
        // then
        assertFalse(Files.exists(stale));
        assertTrue(Files.exists(used.resolve("qb-request-pve2-data")));
        assertTrue(Files.exists(ofOther.resolve("qb-request-cmap-data")));
        assertTrue(Files.exists(mixed.resolve("qb-request-pve2-data")));
        assertTrue(Files.isSymbolicLink(link));
    }

    @Test
    void shouldDoNothingWhenThereIsNoSharedMemory() {
        StaleRings.remove(memory.resolve("missing"), "pve2");
        assertFalse(Files.exists(memory.resolve("missing")));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldNeitherOpenAFifoNorFollowALink() throws Exception {
        // given
        Path fifo = memory.resolve(GONE + "-1-1-fifo");
        assertEquals(0, new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor());
        Path used = rings("elsewhere", "pve2");
        Files.createSymbolicLink(memory.resolve(GONE + "-1-1-link"), used);

        // when
        StaleRings.remove(memory, "pve2");

        // then
        assertTrue(Files.exists(used.resolve("qb-request-pve2-data")));
    }

    private Path rings(String directory, String service) throws IOException {
        Path rings = Files.createDirectory(memory.resolve(directory));
        for (String kind : new String[] {"request", "response", "event"}) {
            Files.createFile(rings.resolve("qb-" + kind + "-" + service + "-header"));
            Files.createFile(rings.resolve("qb-" + kind + "-" + service + "-data"));
        }
        return rings;
    }
}
