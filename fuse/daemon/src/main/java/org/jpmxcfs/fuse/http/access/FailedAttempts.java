package org.jpmxcfs.fuse.http.access;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Counts failed login attempts by origin. After too many, the origin has to wait. Any thread. */
public final class FailedAttempts {
    /** The failures that are allowed within a minute. */
    public static final int FAILURES_MAX = 10;

    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int PLACES_MAX = 4_096;
    // The part of an IPv6 address that identifies a customer.
    private static final int NETWORK_BYTES = 8;

    private final LongSupplier nanoClock;
    private final Map<InetAddress, Count> places = new LinkedHashMap<>(); // guarded by this

    private record Count(long sinceNanos, int failures) {}

    public FailedAttempts(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    public synchronized boolean isTooMany(InetAddress from) {
        Count count = places.get(origin(from));
        return count != null && !isOver(count) && count.failures >= FAILURES_MAX;
    }

    public synchronized void failed(InetAddress from) {
        InetAddress place = origin(from);
        places.computeIfPresent(place, (known, count) -> isOver(count) ? null : count);
        places.merge(
                place,
                new Count(nanoClock.getAsLong(), 1),
                (count, one) -> new Count(count.sinceNanos, count.failures + 1));
        if (places.size() > PLACES_MAX) {
            places.remove(places.keySet().iterator().next());
        }
    }

    private boolean isOver(Count count) {
        return nanoClock.getAsLong() - count.sinceNanos > WINDOW_NANOS;
    }

    /** The address of a client, without the part that it can choose itself in its network. */
    public static InetAddress origin(InetAddress from) {
        byte[] address = from.getAddress();
        if (address.length <= NETWORK_BYTES) {
            return from;
        }
        try {
            return InetAddress.getByAddress(
                    Arrays.copyOf(Arrays.copyOf(address, NETWORK_BYTES), address.length));
        } catch (java.net.UnknownHostException impossible) {
            throw new IllegalStateException("an address has 4 or 16 bytes", impossible);
        }
    }
}
