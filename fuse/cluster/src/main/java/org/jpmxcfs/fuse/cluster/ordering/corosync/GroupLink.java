package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jpmxcfs.transport.corosync.cpg.Corosync;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.jpmxcfs.transport.corosync.cpg.CpgGroup;
import org.jpmxcfs.transport.corosync.sync.ReplicatedGroup;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.GroupMember;

/**
 * The membership of this process in one group, across successive connections. A dropped connection
 * delivers nothing any more, and its unsent messages are discarded. Guarded by the lock of its
 * driver, but for the methods of the engine's thread, which take it themselves.
 */
class GroupLink {
    private static final long SEND_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Collected messages are processed at this size, even if more have arrived. */
    private static final int COLLECTED_BYTES_MAX = 1 << 20;

    private record Incoming(GroupMember sender, byte[] message) {}

    private record Outgoing(Stream<byte[]> source, Iterator<byte[]> messages, long token) {}

    private final String name;
    private final GroupDriver<?> driver;
    private final ArrayDeque<Outgoing> outbox = new ArrayDeque<>();
    private final List<CpgGroup> dropped = new ArrayList<>();
    private boolean isConnectWanted = true;
    private long connectAtNanos = System.nanoTime();
    private CpgGroup connection; // null while there is none
    private byte[] next; // of the first of the outbox; null until it is made
    private long generation; // of the connection whose events count
    private long waitsSinceNanos; // the first of the outbox, once Corosync was too busy for it
    private boolean isBusy; // Corosync did not accept the first of the outbox
    volatile int nodeId; // 0 until Corosync was reached for the first time

    GroupLink(GroupDriver<?> driver, String name) {
        this.name = name;
        this.driver = driver;
    }

    // The engine's thread calls these, without the lock.

    void connectIfDue(Corosync corosync) throws CorosyncCallException {
        long mine;
        synchronized (driver) {
            if (!isConnectWanted || System.nanoTime() - connectAtNanos < 0) {
                return;
            }
            if (!driver.canJoin()) {
                connectAfter(RETRY_NANOS);
                return;
            }
            isConnectWanted = false;
            mine = ++generation;
        }
        try {
            connect(corosync, mine);
        } catch (CorosyncCallException e) {
            synchronized (driver) {
                drop();
                connectAfter(RETRY_NANOS);
            }
            throw e;
        }
    }

    private void connect(Corosync corosync, long mine) throws CorosyncCallException {
        CpgGroup opened = new CpgGroup(corosync, name, new Events(mine));
        synchronized (driver) {
            connection = opened;
            nodeId = opened.self().nodeId();
            driver.process(group -> group.join(opened.self()));
        }
        opened.join();
    }

    /** Whether no connection is to be made. */
    boolean isSettled() {
        synchronized (driver) {
            return !isConnectWanted;
        }
    }

    /**
     * Sends waiting messages.
     *
     * @return whether something still waits
     */
    boolean sendWaiting() {
        synchronized (driver) {
            flush();
            return !outbox.isEmpty();
        }
    }

    void close() {
        synchronized (driver) {
            drop();
        }
        closeDropped();
    }

    /** Closes the connections that were given up, which takes a while. */
    void closeDropped() {
        List<CpgGroup> closing;
        synchronized (driver) {
            closing = List.copyOf(dropped);
            dropped.clear();
        }
        closing.forEach(CpgGroup::close);
    }

    /** Handles events on the calling thread, which waits for one. Any thread, without the lock. */
    void dispatchUntil(BooleanSupplier isDone) {
        CpgGroup present;
        synchronized (driver) {
            present = connection;
        }
        if (present != null) {
            present.dispatchUntil(isDone);
        }
    }

    /**
     * Sends messages, behind all before. They are made one by one, as Corosync takes them, and the
     * stream is closed when no more of it is needed.
     *
     * @param token of the caller whose change this is; 0 for none
     */
    void send(Stream<byte[]> messages, long token) {
        outbox.add(new Outgoing(messages, messages.iterator(), token));
        if (connection == null) {
            discardOutbox();
        } else {
            flush();
        }
    }

    private void flush() {
        try {
            while (connection != null && prepareNext() && connection.send(next)) {
                next = null;
                isBusy = false;
            }
        } catch (CorosyncCallException gone) {
            return; // the connection reports its end separately
        }
        if (connection != null && !outbox.isEmpty()) {
            handleBusy();
        }
    }

    private boolean prepareNext() {
        while (next == null && !outbox.isEmpty()) {
            Iterator<byte[]> messages = outbox.peek().messages;
            if (messages.hasNext()) {
                next = messages.next();
            } else {
                outbox.remove().source.close();
            }
        }
        return next != null;
    }

    /** Retries soon. A message that has waited for too long fails. */
    private void handleBusy() {
        long now = System.nanoTime();
        if (!isBusy) {
            isBusy = true;
            waitsSinceNanos = now;
            driver.wake.run();
        } else if (now - waitsSinceNanos > SEND_NANOS_MAX) {
            isBusy = false;
            next = null;
            Outgoing failed = outbox.remove();
            failed.source.close();
            driver.process(group -> group.sendFailed(failed.token));
        }
    }

    private void discardOutbox() {
        next = null;
        outbox.forEach(each -> each.source.close());
        outbox.clear();
    }

    /** Gives the connection up; the engine's thread closes it. */
    void drop() {
        generation++;
        discardOutbox();
        isBusy = false;
        if (connection != null) {
            dropped.add(connection);
            connection = null;
        }
        driver.wake.run();
    }

    /** Lets the engine's thread connect again after this pause. */
    void connectAfter(long pauseNanos) {
        isConnectWanted = true;
        connectAtNanos = System.nanoTime() + pauseNanos;
        driver.wake.run();
    }

    /**
     * Events of one connection; ignored once it has been replaced. Consecutive ordinary messages
     * that have arrived together are one input, so that one write can store their changes.
     */
    final class Events implements CpgGroup.Listener {
        private final long mine;

        // By the dispatching thread, which does not take the driver's lock to collect.
        private final List<Incoming> collected = new ArrayList<>();
        private int collectedBytes;

        Events(long mine) {
            this.mine = mine;
        }

        @Override
        public void delivered(GroupMember sender, byte[] message) {
            if (!Envelope.isNormal(message)) {
                inOrder(() -> driver.process(group -> group.receive(sender, message)));
                return;
            }
            collected.add(new Incoming(sender, message));
            collectedBytes += message.length;
            if (collectedBytes >= COLLECTED_BYTES_MAX) {
                drained();
            }
        }

        @Override
        public void drained() {
            if (collected.isEmpty()) {
                return;
            }
            List<Incoming> all = List.copyOf(collected);
            collected.clear();
            collectedBytes = 0;
            ifCurrent(() -> driver.process(group -> receive(all, group)));
        }

        private static void receive(List<Incoming> all, ReplicatedGroup<?> group) {
            all.forEach(each -> group.receive(each.sender, each.message));
        }

        @Override
        public void changed(
                List<GroupMember> members, List<GroupMember> joined, List<GroupMember> left) {
            inOrder(() -> {
                driver.membersChanged(members);
                driver.process(group -> group.changeMembers(members, joined));
            });
        }

        @Override
        public void ringFormed(long number, boolean isChange) {
            inOrder(() -> driver.process(group -> group.formRing(number, isChange)));
        }

        @Override
        public void lost(String reason) {
            inOrder(() -> {
                drop();
                driver.lost(reason);
                connectAfter(0);
            });
        }

        /** Handles an event after the messages that were collected before it. */
        private void inOrder(Runnable event) {
            drained();
            ifCurrent(event);
        }

        private void ifCurrent(Runnable event) {
            synchronized (driver) {
                if (generation == mine) {
                    event.run();
                }
            }
        }
    }
}
