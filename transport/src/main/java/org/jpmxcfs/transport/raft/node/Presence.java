package org.jpmxcfs.transport.raft.node;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.transport.raft.core.RaftSettings;

/**
 * Tracks which other members are online. A member is online exactly if this node has a link to it
 * and it has announced that it accepts changes.
 *
 * <p>A link alone proves little, because it stays up when a member has lost the leader or its disk
 * is full. The difference matters, since Proxmox's HA recovers guests only from a node that is
 * offline.
 *
 * <p>The loop thread reports the events, and any thread may query. A query takes no lock, so it may
 * see only part of a concurrent event.
 */
public final class Presence {
    /**
     * How long a member is presumed online after its link has gone down. This is the lease minus
     * the 2 s of silence that have already passed when a link is given up.
     */
    private static final long UNLINKED_NANOS_MAX =
            RaftSettings.LEASE_NANOS - TimeUnit.SECONDS.toNanos(2);

    private final LongSupplier nanoClock;
    private final Set<Integer> linked = ConcurrentHashMap.newKeySet();

    /** The members whose last announcement said that they accept changes. */
    private final Set<Integer> quorate = ConcurrentHashMap.newKeySet();

    /**
     * By member, the time of its last announcement or of the loss of its link, whichever is later.
     */
    private final Map<Integer, Long> contactNanos = new ConcurrentHashMap<>();

    public Presence() {
        this(System::nanoTime);
    }

    public Presence(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    public void linkChanged(int member, boolean isUp) {
        if (linked.contains(member)) {
            contactNanos.put(member, nanoClock.getAsLong());
        }
        set(linked, member, isUp);
    }

    /** A member has announced whether it takes changes. */
    public void announced(int member, boolean isQuorate) {
        contactNanos.put(member, nanoClock.getAsLong());
        set(quorate, member, isQuorate);
    }

    /** A member has restarted: what it announced before no longer counts. */
    public void restarted(int member) {
        quorate.remove(member);
    }

    public boolean hasLinks() {
        return !linked.isEmpty();
    }

    public boolean isOnline(int member) {
        return linked.contains(member) && quorate.contains(member);
    }

    /**
     * Whether a member is online, or only silent for less than the lease. This is what Proxmox is
     * told, which must not notice a short stall.
     */
    public boolean isPresumedOnline(int member) {
        return quorate.contains(member)
                && (linked.contains(member)
                        || nanoClock.getAsLong() - contactNanos.get(member) < UNLINKED_NANOS_MAX);
    }

    private static void set(Set<Integer> members, int member, boolean isIncluded) {
        if (isIncluded) {
            members.add(member);
        } else {
            members.remove(member);
        }
    }
}
