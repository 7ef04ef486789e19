package org.jpmxcfs.fuse.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProgramRunTest {
    @Test
    void shouldWaitBeyondTheLimitWhileTheWorkAdvances() throws IOException {
        ProgramRun run = ProgramRun.of(List.of("sh", "-c", "sleep 2; echo done"), 1, () -> true);

        assertEquals(new ProgramRun(0, "done"), run);
    }

    @Test
    void shouldGiveUpOnceTheWorkHasStopped() {
        AtomicBoolean hasAdvanced = new AtomicBoolean(true);

        IOException late =
                assertThrows(
                        IOException.class,
                        () ->
                                ProgramRun.of(
                                        List.of("sleep", "600"),
                                        1,
                                        () -> hasAdvanced.getAndSet(false)));

        assertEquals("sleep 600: not done after 1 s", late.getMessage());
    }
}
