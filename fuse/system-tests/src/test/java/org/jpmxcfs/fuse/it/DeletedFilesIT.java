package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The content of the data directory is deleted while the daemon runs. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeletedFilesIT {
    @AutoClose private Daemon daemon;

    @BeforeEach
    void mount() throws IOException {
        daemon = Daemon.of(DeletedFilesIT.class);
        daemon.start();
        put("before.cfg", "x");
    }

    @Test
    void shouldServeTheWholeTreeAfterAnyEnd() throws Exception {
        // when
        daemon.deleteData("*");
        put("after.cfg", "y");
        Until.holds("noticed", () -> mended().contains("no change is lost"));
        put("later.cfg", "z");
        syncMount();

        // then
        daemon.kill();
        daemon.start();
        assertEquals("xyz", get("before.cfg") + get("after.cfg") + get("later.cfg"));

        // when
        daemon.deleteData("");
        daemon.umount();

        // then
        daemon.requireIntact();
        assertEquals("", daemon.tryStart().requireSuccess().err());
        assertEquals("xyz", get("before.cfg") + get("after.cfg") + get("later.cfg"));
    }

    @Test
    void shouldEndWhenAnotherDaemonHasTheDirectory() throws Exception {
        // given: the first does not notice the deletion before the second has begun
        ProcessHandle first = daemon.process();
        shell("kill -STOP " + first.pid());
        shell("rm -r " + ShellWord.of(daemon.data()));
        Path elsewhere = Files.createDirectory(daemon.beside("elsewhere"));
        daemon.run(
                        "mount",
                        elsewhere.toString(),
                        "--data-dir=" + daemon.data(),
                        "--run-dir=" + daemon.beside("run2"),
                        "--node=node1",
                        "--local",
                        "--no-ipc")
                .requireSuccess();

        // when
        Files.writeString(elsewhere.resolve("theirs.cfg"), "t");
        shell("kill -CONT " + first.pid());
        Workplace.awaitEnd(first);

        // then
        assertFalse(daemon.isMounted());
        assertTrue(Files.exists(elsewhere.resolve("theirs.cfg")));
        daemon.run("umount", elsewhere.toString()).requireSuccess();
        daemon.requireIntact();
        daemon.start();
        assertEquals("t", get("theirs.cfg"));
        assertFalse(Files.exists(daemon.mount("before.cfg")));
    }

    // --- helpers --------------------------------------------------------------------------------

    private String mended() throws IOException {
        return daemon.status().database().mended();
    }

    private void syncMount() {
        CommandRun.of("sync", daemon.mount("later.cfg").toString()).requireSuccess();
    }

    private static void shell(String command) {
        CommandRun.of("sh", "-c", command).requireSuccess();
    }

    private void put(String name, String text) throws IOException {
        Files.writeString(daemon.mount(name), text);
    }

    private String get(String name) throws IOException {
        return Files.readString(daemon.mount(name));
    }
}
