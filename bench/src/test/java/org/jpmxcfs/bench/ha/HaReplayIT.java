package org.jpmxcfs.bench.ha;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.Daemon;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mount answers each recorded call of Proxmox's HA as pmxcfs did. */
class HaReplayIT {
    @ParameterizedTest
    @CsvSource({"REST, 10", "MIGRATION, 30", "RECOVERY, 0"})
    void shouldAnswerEachCallAsRecorded(HaRecording recording, int guestsOfNode3)
            throws IOException {
        try (Daemon daemon = Daemon.of(HaReplayIT.class)) {
            // given
            daemon.start();
            recording.setUp(_ -> daemon.mount());

            // when
            for (RecordedCall call : recording.calls()) {
                assertDoesNotThrow(() -> call.replay(daemon.mount()), call::toString);
            }

            // then
            try (Stream<Path> guests = Files.list(daemon.mount("nodes/node3/qemu-server"))) {
                assertEquals(guestsOfNode3, guests.count());
            }
        }
    }
}
