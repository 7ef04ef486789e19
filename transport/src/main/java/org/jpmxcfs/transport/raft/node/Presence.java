package org.jpmxcfs.transport.raft.node;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.transport.raft.core.RaftSettings;

/**
 * Which other members are online: this node has a link to them, and they say that they take
 * changes. A link alone proves little: it stays up when a member has lost the leader or its disk is
 * full, and Proxmox's HA recovers guests only from a node that is offline.
 *
 * <p>The loop thread reports events; any thread may ask.
 */
public final class Presence {
    /** The lease, less the 2 s of silence after which a link is given up. */
    private static final long UNLINKED_NANOS_MAX =
            RaftSettings.LEASE_NANOS - TimeUnit.SECONDS.toNanos(2);

    private final LongSupplier nanoClock;
    private final long startNanos;
    private final Set<Integer> linked = ConcurrentHashMap.newKeySet();
    private final Set<Integer> quorate = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> contactNanos = new ConcurrentHashMap<>(); // the last one

    public Presence() {
        this(System::nanoTime);
    }

    public Presence(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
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
                && (linked.contains(member) || silentNanos(member) < UNLINKED_NANOS_MAX);
    }

    /**
     * Whether a member may claim quorum, as far as this node's own link to it shows. That is wrong
     * for one that reaches only the leader, so it is for use where the leader cannot be asked.
     */
    public boolean mayHaveQuorum(int member) {
        return linked.contains(member)
                ? quorate.contains(member)
                : silentNanos(member) < RaftSettings.LEASE_NANOS;
    }

    private long silentNanos(int member) {
        return nanoClock.getAsLong() - contactNanos.getOrDefault(member, startNanos);
    }

    private static void set(Set<Integer> members, int member, boolean isIncluded) {
        if (isIncluded) {
            members.add(member);
        } else {
            members.remove(member);
        }
    }
}
