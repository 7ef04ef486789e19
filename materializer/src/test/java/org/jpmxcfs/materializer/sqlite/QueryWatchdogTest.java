package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QueryWatchdogTest {
    private static final Duration LIMIT = Duration.ofMillis(500);

    @Test
    void shouldCountTheWorkOfADelivery() throws IOException {
        try (QueryWatchdog watchdog = QueryWatchdog.start(LIMIT, _ -> {})) {
            watchdog.deliver(() -> {
                long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
                while (watchdog.violation().isEmpty()) { // no pause, as only work counts
                    assertTrue(System.nanoTime() - deadline < 0, "the work is not counted");
                }
                return true;
            });

            assertTrue(watchdog.violation().orElseThrow().contains("raise --timeout"));
        }
    }

    /** The delivery waits until a second watchdog, which counts all time, has given up. */
    @Test
    void shouldNotCountTheWaitOfADelivery() throws IOException {
        CompletableFuture<String> givenUp =
                new CompletableFuture<String>().orTimeout(10, TimeUnit.MINUTES);
        try (QueryWatchdog counting = QueryWatchdog.start(LIMIT, givenUp::complete);
                QueryWatchdog waiting = QueryWatchdog.start(LIMIT, _ -> {})) {
            waiting.deliver(() -> givenUp.join().isEmpty());

            assertEquals(Optional.of(givenUp.join()), counting.violation());
            assertEquals(Optional.empty(), waiting.violation());
        }
    }
}
