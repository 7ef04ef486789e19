package org.jpmxcfs.fuse.cluster.simulation;

import java.util.random.RandomGenerator;

/** The time that one kind of I/O takes on one node, or in one direction of a link. */
final class Latency {
    private final Simulation simulation;
    private final RandomGenerator random;
    private final long healthyNanosMax;
    private long slowNanosMin;
    private long slowNanosMax;
    private long stalledUntilNanos;

    Latency(Simulation simulation, RandomGenerator random, long healthyNanosMax) {
        this.simulation = simulation;
        this.random = random;
        this.healthyNanosMax = healthyNanosMax;
    }

    /** The duration of an operation that begins now; never 0. */
    long draw() {
        long slowNanos = slowNanosMax == 0 ? 0 : random.nextLong(slowNanosMin, slowNanosMax + 1);
        long stalledNanos = Math.max(0, stalledUntilNanos - simulation.now());
        return 1 + random.nextLong(healthyNanosMax) + slowNanos + stalledNanos;
    }

    boolean isHealthy() {
        return slowNanosMax == 0 && stalledUntilNanos <= simulation.now();
    }

    /** Each operation takes so much longer from here on. */
    void slowDown(long nanosMin, long nanosMax) {
        slowNanosMin = nanosMin;
        slowNanosMax = nanosMax;
    }

    /** A slow phase within a bound: all operations take that long, or each another time. */
    void slowDownUpTo(long nanosMax) {
        slowDown(random.nextBoolean() ? nanosMax : 0, nanosMax);
    }

    /** No operation that begins in this time ends in it. */
    void stall(long nanos) {
        stalledUntilNanos = simulation.now() + nanos;
    }

    /** Operations under way still take their time. */
    void heal() {
        slowDown(0, 0);
        stall(0);
    }
}
