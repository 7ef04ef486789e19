package org.jpmxcfs.transport.netty;

import java.util.concurrent.TimeUnit;

/**
 * Settings for tests: those of a node would take long, or take a slow machine for a network that
 * has failed.
 */
final class Times {
    private static final LinkSettings USUAL = LinkSettings.defaults();
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private Times() {}

    /** Suffers as much silence as a slow machine may cause. */
    static LinkSettings patient() {
        return patient(PATIENCE_NANOS);
    }

    /** The same; the node with the higher id dials, too, after so long without a connection. */
    static LinkSettings patient(long patienceNanos) {
        return settings(USUAL.pingNanos(), SLOW_NANOS, patienceNanos, USUAL.strandedNanos());
    }

    /** Patient, but both nodes dial at once. */
    static LinkSettings eager() {
        return patient(1);
    }

    /** Open to nodes that it does not know when no member was linked for half a second. */
    static LinkSettings stranded() {
        long soon = TimeUnit.MILLISECONDS.toNanos(500);
        return settings(USUAL.pingNanos(), SLOW_NANOS, PATIENCE_NANOS, soon);
    }

    /** Asks each 50 ms for a sign of life, and gives up after so many milliseconds. */
    static LinkSettings impatient(long silenceMillis) {
        long ping = TimeUnit.MILLISECONDS.toNanos(50);
        long silence = TimeUnit.MILLISECONDS.toNanos(silenceMillis);
        return settings(ping, silence, PATIENCE_NANOS, USUAL.strandedNanos());
    }

    /** Patient, except that each step of a handshake has so many milliseconds, on both sides. */
    static LinkSettings hasty(long handshakeMillis) {
        long limit = TimeUnit.MILLISECONDS.toNanos(handshakeMillis);
        return new LinkSettings(
                USUAL.pingNanos(), SLOW_NANOS, limit, limit, SLOW_NANOS, SLOW_NANOS, 1 << 20);
    }

    private static LinkSettings settings(
            long pingNanos, long silenceNanos, long patienceNanos, long strandedNanos) {
        return new LinkSettings(
                pingNanos,
                silenceNanos,
                SLOW_NANOS,
                SLOW_NANOS,
                patienceNanos,
                strandedNanos,
                1 << 20);
    }
}
