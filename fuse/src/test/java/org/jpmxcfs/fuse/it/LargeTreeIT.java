package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.jpmxcfs.fuse.proxmox.check.FindingsFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The view of the history and the check must not use up the heap of a daemon, which would end the
 * mount.
 */
class LargeTreeIT {
    private static final int GUESTS = 100;

    /** Makes each guest a megabyte large. The next start takes them over in one transfer. */
    private static final String ENLARGE =
            """
            UPDATE tree SET data = CAST(printf('cores: 1\nargs: %.1000000c\n', 'x') AS BLOB)
            WHERE name LIKE '%.conf'""";

    @AutoClose private Daemon daemon;

    @Test
    void shouldKeepTheViewOfALargeTransferInAProcessThatMayBeKilled() throws IOException {
        // given
        daemon = Daemon.of(LargeTreeIT.class);
        daemon.start();
        Files.createDirectories(daemon.mount("nodes/node1/qemu-server"));
        for (int id = 100; id < 100 + GUESTS; id++) {
            Files.writeString(daemon.mount("qemu-server/" + id + ".conf"), "cores: 1\n");
        }
        daemon.umount();
        CommandRun.of("sqlite3", daemon.data("config.db").toString(), ENLARGE).requireSuccess();

        // when
        daemon.start();
        ProcessHandle process = daemon.process();
        CommandRun transferred = daemon.runOnData("blame", "100");

        // then
        assertTrue(transferred.out().contains("xxx"), transferred::err);
        List<ProcessHandle> children = viewProcesses(process);
        assertEquals(1, children.size());
        assertTrue(Files.readString(daemon.mount(FindingsFile.NAME)).contains("not-checked"));

        // when
        children.get(0).destroyForcibly();
        Files.writeString(daemon.mount("qemu-server/100.conf"), "cores: 2\n");
        CommandRun changed = daemon.runOnData("history", "100", "--setting=cores");

        // then
        assertTrue(changed.out().contains("cores 1 -> 2"), changed::toString);
        assertTrue(process.isAlive());
        assertEquals(1, viewProcesses(process).size());
    }

    private static List<ProcessHandle> viewProcesses(ProcessHandle daemon) {
        return daemon.children()
                .filter(child -> child.info().commandLine().orElse("").contains("ViewProcess"))
                .toList();
    }
}
