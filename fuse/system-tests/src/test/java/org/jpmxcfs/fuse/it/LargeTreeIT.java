package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The history process reads the largest tree within its heap. */
@LongTest(Subject.STORAGE)
class LargeTreeIT {
    private static final int GUESTS = 100;

    /** Makes each guest a megabyte large. The next start takes them over in one transfer. */
    private static final String ENLARGE =
            """
            UPDATE tree SET data = CAST(printf('cores: 1\nargs: %.1000000c\n', 'x') AS BLOB)
            WHERE name LIKE '%.conf'\
            """;

    @AutoClose private Daemon daemon;

    @Test
    void shouldKeepTheViewOfALargeTransferAndCheckIt() throws IOException {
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
        ProcessHandle history = daemon.historyProcess();
        CommandRun transferred = daemon.runOnData("blame", "100");

        // then
        assertTrue(transferred.out().contains("xxx"), transferred::err);
        Path findings = daemon.mount(MountPoints.CHECK_FILE);
        Until.holds("a check", () -> !Files.readString(findings).contains("not-checked"));
        assertEquals(history.pid(), daemon.historyProcess().pid());
    }
}
