package org.jpmxcfs.materializer.tree;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.util.Sha256;

/**
 * Decides when a lock, a directory below {@code priv/lock}, has expired. A lock expires if this
 * node has seen no change of it for {@link #LIFETIME_NANOS} by its own clock. A client asks to
 * remove a lock by setting its modification time to 0, and only an expired lock is removed. The
 * removal is an entry of the journal; the times here are not replicated.
 *
 * <p>The writer reports changes. Any thread may ask. SPEC "Locks".
 */
public final class LockTable {
    /** How long a lock is valid without a renewal: 120 seconds. */
    public static final long LIFETIME_NANOS = 120_000_000_000L;

    private final LongSupplier nanoClock;
    private final Map<Long, Sighting> byInode = new ConcurrentHashMap<>();

    private record Sighting(Attributes state, long sinceNanos) {}

    public LockTable(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** The checksum to unlock with, if the lock has been in this state for more than 120 s. */
    public Optional<byte[]> expired(Attributes lock) {
        long now = nanoClock.getAsLong();
        Sighting sighting = byInode.get(lock.inode());
        boolean expired =
                sighting != null
                        && sighting.state.equals(lock)
                        && now - sighting.sinceNanos > LIFETIME_NANOS;
        return expired ? Optional.of(checksum(lock)) : Optional.empty();
    }

    /**
     * SHA-256 over the attributes of a lock directory, which identifies one state of the lock.
     * Renewing a lock changes it, so an unlock that names the old one has no effect.
     */
    public static byte[] checksum(Attributes lock) {
        return Sha256.of(lock.toBytes());
    }

    /** Restarts the timeout of every lock, for a node that begins to decide about them. */
    public void reset() {
        long now = nanoClock.getAsLong();
        byInode.replaceAll((inode, sighting) -> new Sighting(sighting.state, now));
    }

    public int size() {
        return byInode.size();
    }

    /** Starts the timeout of a lock that was taken, renewed or loaded. */
    void arm(Attributes lock) {
        byInode.put(lock.inode(), new Sighting(lock, nanoClock.getAsLong()));
    }

    void drop(long inode) {
        byInode.remove(inode);
    }

    /** Forgets all locks, and returns a table that has them. */
    LockTable drain() {
        LockTable before = new LockTable(nanoClock);
        before.byInode.putAll(byInode);
        byInode.clear();
        return before;
    }

    /** Gives each lock that a state transfer has left unchanged its age from before. */
    void keepAges(LockTable before) {
        byInode.replaceAll((inode, now) -> {
            Sighting earlier = before.byInode.get(inode);
            return earlier != null && earlier.state.equals(now.state) ? earlier : now;
        });
    }
}
