package org.jpmxcfs.transport.corosync.cpg;

import static org.jpmxcfs.transport.corosync.cpg.CorosyncCallException.check;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import jnr.ffi.Pointer;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.libc.Native;

/**
 * This process in one closed process group. A group that was left is never joined again by the same
 * connection: Corosync refuses that permanently, so a new one is opened. Methods may be called by
 * any thread, {@link #join} not by the group's own.
 */
public final class CpgGroup implements AutoCloseable {
    private static final int CALLER_MILLIS_MAX = 20; // without an event
    private static final int NAME_BYTES_MAX = 128;
    private static final int ADDRESS_BYTES = 12;

    /** PROCESSOR_COUNT_MAX: cpg_membership_get takes no size, and can write so many addresses. */
    private static final int MEMBERS_MAX = 384;

    private static final int REASON_AT = 8;
    private static final int FLAGS_AT = 4 * Long.BYTES;
    private static final int BUFFER_BYTES = 192 << 10;
    private static final Duration JOIN_WITHIN = Duration.ofSeconds(10);

    /**
     * Receives the events of a group, in the one order that all members see. Called by the thread
     * of the group, which must not be blocked; an exception ends the connection.
     */
    public interface Listener {
        /** A member, possibly this one, has sent a message. The listener may keep the array. */
        default void delivered(GroupMember sender, byte[] message) {}

        default void changed(
                List<GroupMember> members, List<GroupMember> joined, List<GroupMember> left) {}

        /**
         * Corosync has announced a ring of nodes, and all changes of the members that it knows of.
         *
         * @param number rises by 4 with each ring that is formed, also with those that end before
         *     they are announced
         * @param isChange whether nodes have come or gone with it, not only processes
         */
        default void ringFormed(long number, boolean isChange) {}

        /** The events that had arrived are handled. A listener that collects them acts now. */
        default void drained() {}

        /** The connection has ended without {@link #close}; no event follows. */
        default void lost(String reason) {}
    }

    private final LibCpg cpg;
    private final Pointer name;
    private final Listener listener;
    // Referenced here because libcpg holds only their addresses, for the life of the connection.
    private final LibCpg.Deliver deliver = this::deliver;
    private final LibCpg.Change change = this::change;
    private final LibCpg.Ring ring = this::ringFormed;
    private final Pointer model;
    private final long handle;
    private final int nodeId;
    private final Dispatcher dispatcher;
    private boolean haveNodesChanged; // since the last ring; by the dispatching thread
    private final Object sending = new Object();
    private final Pointer piece = Native.bytes(2 * Long.BYTES); // guarded by sending
    private final Pointer buffer = Native.bytes(BUFFER_BYTES); // guarded by sending
    private boolean isOpen = true; // guarded by sending

    /** Connects without joining. */
    public CpgGroup(Corosync corosync, String name, Listener listener)
            throws CorosyncCallException {
        this.cpg = corosync.cpg();
        this.name = nameStructure(name);
        this.listener = listener;
        this.model =
                Native.pointers(
                        null,
                        Native.function(LibCpg.Deliver.class, deliver),
                        Native.function(LibCpg.Change.class, change),
                        Native.function(LibCpg.Ring.class, ring),
                        null);
        model.putInt(0, LibCpg.MODEL);
        model.putInt(FLAGS_AT, LibCpg.WITH_PRESENT_RING);
        long[] opened = new long[1];
        check("cpg_model_initialize", cpg.cpg_model_initialize(opened, LibCpg.MODEL, model, null));
        handle = opened[0];
        try {
            int[] value = new int[1];
            check("cpg_local_get", cpg.cpg_local_get(handle, value));
            nodeId = value[0];
            check("cpg_fd_get", cpg.cpg_fd_get(handle, value));
            dispatcher =
                    new Dispatcher(
                            corosync.libc(),
                            "cpg " + name,
                            value[0],
                            types -> cpg.cpg_dispatch(handle, types),
                            listener::drained,
                            this::finish,
                            listener::lost);
        } catch (CorosyncCallException e) {
            cpg.cpg_finalize(handle);
            throw e;
        }
        dispatcher.start();
    }

    /**
     * Joins a group that has no messages: its other members see this process for as long as it runs
     * and Corosync reaches it.
     */
    public static CpgGroup enter(String name) throws CorosyncCallException {
        CpgGroup group = new CpgGroup(Corosync.load(), name, new Listener() {});
        try {
            group.join();
            return group;
        } catch (CorosyncCallException e) {
            group.close();
            throw e;
        }
    }

    /** The present members of a group, without joining it. */
    public static List<GroupMember> members(String name) throws CorosyncCallException {
        try (CpgGroup visitor = new CpgGroup(Corosync.load(), name, new Listener() {})) {
            Pointer addresses = Native.bytes(MEMBERS_MAX * ADDRESS_BYTES);
            int[] count = new int[1];
            check(
                    "cpg_membership_get",
                    visitor.cpg.cpg_membership_get(visitor.handle, visitor.name, addresses, count));
            return list(addresses, count[0]);
        }
    }

    public GroupMember self() {
        return new GroupMember(nodeId, (int) ProcessHandle.current().pid());
    }

    /**
     * Requests to join; the listener is notified afterwards. Retries for 10 s while Corosync is
     * busy.
     */
    public void join() throws CorosyncCallException {
        int code = Polling.until(JOIN_WITHIN, this::tryToJoin, got -> !ResultCode.isTemporary(got));
        check("cpg_join", code);
    }

    /**
     * Sends to all members, this one included. Several callers send one after the other.
     *
     * @return false when Corosync is too busy: the same call may succeed a moment later
     */
    public boolean send(byte[] message) throws CorosyncCallException {
        synchronized (sending) {
            if (!isOpen) {
                throw new CorosyncCallException("cpg_mcast_joined: the connection is closed");
            }
            // In one piece: only such a message may be larger than what fits at once.
            Pointer memory = message.length <= BUFFER_BYTES ? buffer : Native.bytes(message.length);
            memory.put(0, message, 0, message.length);
            piece.putPointer(0, memory);
            piece.putLong(Long.BYTES, message.length);
            int code = cpg.cpg_mcast_joined(handle, LibCpg.AGREED, piece, 1);
            if (ResultCode.isTemporary(code)) {
                return false;
            }
            check("cpg_mcast_joined", code);
            return true;
        }
    }

    /**
     * Handles events on the calling thread, which waits for one of them. May return before {@code
     * isDone}.
     *
     * @param isDone whether the awaited event was handled; called by any thread
     */
    public void dispatchUntil(BooleanSupplier isDone) {
        dispatcher.dispatchUntil(isDone, CALLER_MILLIS_MAX);
    }

    public boolean isOpen() {
        synchronized (sending) {
            return isOpen;
        }
    }

    /** Leaves and closes the connection within 5 s. The listener is not called any more. */
    @Override
    public void close() {
        dispatcher.stop();
    }

    private int tryToJoin() {
        synchronized (sending) {
            return isOpen ? cpg.cpg_join(handle, name) : ResultCode.BAD_HANDLE;
        }
    }

    private void deliver(
            long connection, Pointer group, int sender, int pid, Pointer message, long size) {
        dispatcher.guarded(() -> {
            byte[] copy = new byte[(int) size];
            message.get(0, copy, 0, copy.length);
            listener.delivered(new GroupMember(sender, pid), copy);
        });
    }

    private void change(
            long connection,
            Pointer group,
            Pointer members,
            long memberCount,
            Pointer left,
            long leftCount,
            Pointer joined,
            long joinedCount) {
        dispatcher.guarded(() -> {
            haveNodesChanged |= isOfNodes(joined, joinedCount) || isOfNodes(left, leftCount);
            listener.changed(
                    list(members, memberCount), list(joined, joinedCount), list(left, leftCount));
        });
    }

    private static boolean isOfNodes(Pointer addresses, long count) {
        for (int i = 0; i < count; i++) {
            int reason = addresses.getInt((long) i * ADDRESS_BYTES + REASON_AT);
            if (reason == LibCpg.NODE_DOWN || reason == LibCpg.NODE_UP) {
                return true;
            }
        }
        return false;
    }

    private void ringFormed(
            long connection, long ringNode, long number, int nodeCount, Pointer nodes) {
        dispatcher.guarded(() -> {
            boolean isChange = haveNodesChanged;
            haveNodesChanged = false;
            listener.ringFormed(number, isChange);
        });
    }

    private static List<GroupMember> list(Pointer addresses, long count) {
        List<GroupMember> list = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long at = (long) i * ADDRESS_BYTES;
            list.add(new GroupMember(addresses.getInt(at), addresses.getInt(at + Integer.BYTES)));
        }
        return List.copyOf(list);
    }

    private static Pointer nameStructure(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        if (bytes.length >= NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the name of the Corosync process group is too long: " + name);
        }
        Pointer structure = Native.bytes(Integer.BYTES + NAME_BYTES_MAX);
        structure.putInt(0, bytes.length + 1);
        structure.put(Integer.BYTES, bytes, 0, bytes.length);
        return structure;
    }

    private void finish() {
        synchronized (sending) {
            isOpen = false;
            cpg.cpg_leave(handle, name);
            cpg.cpg_finalize(handle);
        }
    }
}
