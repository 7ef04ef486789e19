package org.jpmxcfs.fuse.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ObservedMountTest {
    @Test
    void shouldEndAReadThatGetsNoAnswer(@TempDir Path point) throws IOException {
        // given a file whose reader waits in the kernel
        Path pipe = point.resolve("user.cfg");
        assertEquals(0, ProgramRun.of(List.of("mkfifo", pipe.toString())).status());
        ObservedMount mount = new ObservedMount(point, Duration.ofMillis(10));

        // when
        UserException silent = assertThrows(UserException.class, () -> mount.read("user.cfg"));
        Files.write(pipe, new byte[0]); // releases the reader

        // then
        assertTrue(
                silent.getMessage().startsWith(pipe + ": pmxcfs has not answered"),
                silent.getMessage());
    }

    @Test
    void shouldNotLimitTheReadsAfterAWrite(@TempDir Path point) throws IOException {
        ObservedMount mount = new ObservedMount(point, Duration.ZERO);

        mount.replace("user.cfg", new byte[1]);

        assertEquals(List.of("user.cfg"), mount.list(""));
    }
}
