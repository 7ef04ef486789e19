package org.jpmxcfs.log;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A text with one piece repeated thousands of times, for a {@link FuzzTarget}. That shows a regular
 * expression that overflows the stack, which a search by coverage is never led to.
 */
public final class Stretched {
    private static final int ONE_IN = 32; // each takes as long as many short texts
    private static final int PIECE_BYTES_MAX = 6;
    private static final int REPEATS = 3_000;

    private Stretched() {}

    /** Empty for most texts; always the same for the same text. */
    public static Optional<byte[]> of(byte[] text) {
        SplittableRandom random = new SplittableRandom(Arrays.hashCode(text));
        if (text.length == 0 || random.nextInt(ONE_IN) != 0) {
            return Optional.empty();
        }
        int from = random.nextInt(text.length);
        int count = 1 + random.nextInt(Math.min(PIECE_BYTES_MAX, text.length - from));
        ByteArrayOutputStream stretched = new ByteArrayOutputStream();
        stretched.write(text, 0, from);
        for (int i = 0; i < REPEATS; i++) {
            stretched.write(text, from, count);
        }
        stretched.write(text, from, text.length - from);
        return Optional.of(stretched.toByteArray());
    }
}
