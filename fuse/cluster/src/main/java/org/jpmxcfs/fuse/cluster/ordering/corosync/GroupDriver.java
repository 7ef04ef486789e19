package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.transport.corosync.sync.ReplicatedGroup;
import org.jpmxcfs.transport.corosync.sync.StepTime;
import org.jpmxcfs.transport.corosync.wire.GroupMember;

/**
 * Processes the inputs of one group one at a time, on the threads that bring them. Inputs that
 * arrive during processing are queued and handled by the processing thread. So a submitting thread
 * sends by itself, without a hand-over to another thread. The driver's own lock guards the group
 * and its connection.
 *
 * @param <G> the group
 */
abstract class GroupDriver<G extends ReplicatedGroup<?>> {
    final G group; // guarded by this
    final GroupLink link;
    final Runnable wake;
    private final ArrayDeque<Consumer<? super G>> inputs = new ArrayDeque<>(); // guarded by this
    private final ArrayDeque<Consumer<? super G>> followUps = new ArrayDeque<>(); // the same
    private boolean isProcessing; // guarded by this

    /**
     * A driver without a connection.
     *
     * @param wake lets the engine's thread look at this group soon; called with the lock held
     */
    GroupDriver(G group, String groupName, Runnable wake) {
        this.group = group;
        this.link = newLink(groupName);
        this.wake = wake;
    }

    /** Overridden by the simulation, which has no Corosync. */
    GroupLink newLink(String groupName) {
        return new GroupLink(this, groupName);
    }

    /** Carries one input out, with the lock held. */
    abstract void step(Consumer<? super G> input, StepTime now);

    /** Corosync has reported these members. Called with the lock held. */
    void membersChanged(List<GroupMember> members) {}

    /** Corosync has ended. Called with the lock held. */
    abstract void lost(String reason);

    /** Whether this node can take part now. Called with the lock held. */
    boolean canJoin() {
        return true;
    }

    /** Time has passed. Returns whether something waits to be sent. */
    boolean tick() {
        process(group -> group.tick());
        return link.sendWaiting();
    }

    /** Processes an input, or queues it for the thread that is processing another one. */
    final synchronized void process(Consumer<? super G> input) {
        inputs.add(input);
        if (!isProcessing) {
            isProcessing = true;
            try {
                while (!inputs.isEmpty() || !followUps.isEmpty()) {
                    while (!followUps.isEmpty()) {
                        inputs.addFirst(followUps.removeLast());
                    }
                    long seconds = System.currentTimeMillis() / 1000;
                    step(inputs.remove(), new StepTime(System.nanoTime(), seconds));
                }
            } finally {
                isProcessing = false;
            }
        }
    }

    /**
     * Queues an input before all that wait, but behind those that the same step has queued here.
     * Called by a step.
     */
    final void processNext(Consumer<? super G> input) {
        followUps.add(input);
    }
}
