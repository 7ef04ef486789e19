package org.jpmxcfs.transport.raft.node;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which other members are online: this node has a link to them, and they say that they take
 * changes. A link alone proves little: it stays up when a member has lost the leader or its disk is
 * full, and Proxmox's HA recovers guests only from a node that is offline.
 *
 * <p>The loop thread reports events; any thread may ask.
 */
public final class Presence {
    private final Set<Integer> linked = ConcurrentHashMap.newKeySet();
    private final Set<Integer> quorate = ConcurrentHashMap.newKeySet();

    public void linkChanged(int member, boolean isUp) {
        set(linked, member, isUp);
    }

    /** A member has announced whether it takes changes. */
    public void announced(int member, boolean isQuorate) {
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

    private static void set(Set<Integer> members, int member, boolean isIncluded) {
        if (isIncluded) {
            members.add(member);
        } else {
            members.remove(member);
        }
    }
}
