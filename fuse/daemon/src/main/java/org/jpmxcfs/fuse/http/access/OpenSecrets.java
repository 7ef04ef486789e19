package org.jpmxcfs.fuse.http.access;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.model.Author;

/**
 * Secrets that are accepted for some time, each with what it stands for. Only their hashes are
 * kept. Any thread.
 */
public final class OpenSecrets<T> {
    /** How long the code of a login link is valid. */
    public static final Duration CODE_VALID = Duration.ofMinutes(5);

    private static final int CODES_MAX = 16;
    private static final int HASH_LENGTH = 64;

    private final int countMax;
    private final long validNanos;
    private final LongSupplier nanoClock;
    private final Map<String, Open<T>> byHash =
            new LinkedHashMap<>(); // oldest first; guarded by this

    private record Open<T>(T value, long madeNanos) {}

    /** Starts without any. With {@code countMax} of them, a new one replaces the oldest. */
    public OpenSecrets(int countMax, Duration valid, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.countMax = countMax;
        validNanos = valid.toNanos();
    }

    /** For the codes of login links, each with the user that has requested it. */
    public static OpenSecrets<Author> ofCodes() {
        return ofCodes(System::nanoTime);
    }

    static OpenSecrets<Author> ofCodes(LongSupplier nanoClock) {
        return new OpenSecrets<>(CODES_MAX, CODE_VALID, nanoClock);
    }

    /** Accepts a secret with this {@link Secret#hash}. Returns false if that is malformed. */
    public synchronized boolean add(String hash, T value) {
        if (hash.length() != HASH_LENGTH) {
            return false;
        }
        byHash.values().removeIf(open -> !isValid(open));
        if (byHash.size() == countMax) {
            byHash.remove(byHash.keySet().iterator().next());
        }
        byHash.put(hash, new Open<>(value, nanoClock.getAsLong()));
        return true;
    }

    /** What a secret stands for; empty if it is unknown or has expired. */
    public synchronized Optional<T> find(String secret) {
        return Optional.ofNullable(byHash.get(Secret.hash(secret)))
                .filter(this::isValid)
                .map(Open::value);
    }

    /** The same, for the last time. */
    public synchronized Optional<T> remove(String secret) {
        Optional<T> found = find(secret);
        byHash.remove(Secret.hash(secret));
        return found;
    }

    private boolean isValid(Open<T> open) {
        return nanoClock.getAsLong() - open.madeNanos < validNanos;
    }
}
