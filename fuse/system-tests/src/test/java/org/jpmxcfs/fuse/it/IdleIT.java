package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a daemon and its history process do while nobody wants anything. */
@LongTest(Subject.MOUNT)
class IdleIT {
    /** A timer of Java makes 4, and two checks of files 2; other threads wake up once a minute. */
    static final int WAKE_UPS_MAX = 10;

    @AutoClose private Daemon daemon;

    @BeforeEach
    void start() throws IOException {
        daemon = Daemon.of(IdleIT.class);
        daemon.start();
    }

    @Test
    void shouldSleepOnceWhatChangedIsStored() throws IOException {
        Files.writeString(daemon.mount("file"), "content");

        WakeUps.awaitAtMost(WAKE_UPS_MAX, List.of(daemon.process(), daemon.historyProcess()));
    }
}
