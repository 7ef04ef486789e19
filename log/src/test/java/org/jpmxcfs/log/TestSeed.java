package org.jpmxcfs.log;

import java.util.Random;

/**
 * The one seed of all random tests. It is the same in each run, unless {@code -Dseed=N} sets it. It
 * is printed at its first use, so that a failure can be repeated.
 */
public final class TestSeed {
    private static final long SEED = Long.getLong("seed", 1);

    static {
        System.out.println("random tests use -Dseed=" + SEED);
    }

    private TestSeed() {}

    public static long get() {
        return SEED;
    }

    /** A new generator, which gives the same numbers whichever tests ran before. */
    public static Random random() {
        return new Random(SEED);
    }
}
