package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartTimeoutTest {
    private final List<Duration> extensions = new ArrayList<>();

    @Test
    void shouldRenewBeforeTheTimeoutEndsWhileARestartWaitsForTheDisk() {
        RestartTimeout timeout = new RestartTimeout(() -> true, () -> true, extensions::add);

        long pauseNanos = timeout.renew();
        timeout.renew();

        assertEquals(2, extensions.size());
        assertTrue(pauseNanos > 0 && pauseNanos < extensions.getFirst().toNanos());
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void shouldLeaveOtherHangsAndStopsLimited(boolean isWaitingForDisk, boolean isRestarting) {
        new RestartTimeout(() -> isWaitingForDisk, () -> isRestarting, extensions::add).renew();

        assertEquals(List.of(), extensions);
    }
}
