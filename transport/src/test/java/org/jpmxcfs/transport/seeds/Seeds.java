package org.jpmxcfs.transport.seeds;

import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/** Plays seeds in a test. A failure names its seed in the message, which every report shows. */
public final class Seeds {
    private Seeds() {}

    /** Plays {@code count} seeds from {@code first} on, on all processors. */
    public static void play(long first, long count, LongConsumer play) {
        // A parallel stream passes on what another thread throws without its message.
        Optional<AssertionError> failure =
                LongStream.range(first, first + count)
                        .parallel()
                        .mapToObj(seed -> failureOf(seed, play))
                        .flatMap(Optional::stream)
                        .findAny();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static Optional<AssertionError> failureOf(long seed, LongConsumer play) {
        try {
            play.accept(seed);
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            return Optional.of(new AssertionError("seed " + seed + " fails: " + e.getMessage(), e));
        }
    }
}
