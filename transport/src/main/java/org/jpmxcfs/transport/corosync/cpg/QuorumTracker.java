package org.jpmxcfs.transport.corosync.cpg;

import static org.jpmxcfs.transport.corosync.cpg.CorosyncCallException.check;

import java.util.ArrayList;
import java.util.List;
import jnr.ffi.Pointer;
import org.jpmxcfs.transport.libc.Native;

/**
 * Follows Corosync's quorum. Without a quorum provider Corosync reports quorum to every part of a
 * divided cluster, which counts as no quorum here. Any thread may close it.
 */
public final class QuorumTracker implements AutoCloseable {
    /** Receives changes of the quorum, on the thread of its connection. */
    public interface Listener {
        /**
         * The quorum or the nodes are as follows; called once at the start, and then at each
         * change.
         *
         * @param ring number of the membership, which grows with each
         * @param nodeIds the nodes that Corosync reaches, this one included
         */
        void changed(boolean isQuorate, long ring, List<Integer> nodeIds);

        /** The connection has ended without {@link #close}: the quorum is unknown. */
        void lost(String reason);
    }

    private final Listener listener;
    // Referenced here because libquorum holds only its address, for the life of the connection.
    private final LibQuorum.Notify notify = this::changed;
    private final Pointer callbacks =
            Native.pointers(Native.function(LibQuorum.Notify.class, notify));
    private final boolean hasProvider;
    private final Dispatcher dispatcher;

    /** Starts to follow the quorum; the listener gets the present state at once. */
    public QuorumTracker(Corosync corosync, Listener listener) throws CorosyncCallException {
        this.listener = listener;
        LibQuorum quorum = corosync.quorum();
        long[] opened = new long[1];
        int[] value = new int[1];
        check("quorum_initialize", quorum.quorum_initialize(opened, callbacks, value));
        long handle = opened[0];
        hasProvider = value[0] == LibQuorum.PROVIDED;
        try {
            check("quorum_fd_get", quorum.quorum_fd_get(handle, value));
            check(
                    "quorum_trackstart",
                    quorum.quorum_trackstart(handle, LibQuorum.TRACK_CURRENT_AND_CHANGES));
            dispatcher =
                    new Dispatcher(
                            corosync.libc(),
                            "quorum",
                            value[0],
                            types -> quorum.quorum_dispatch(handle, types),
                            () -> {},
                            () -> quorum.quorum_finalize(handle),
                            listener::lost);
        } catch (CorosyncCallException e) {
            quorum.quorum_finalize(handle);
            throw e;
        }
        dispatcher.start();
    }

    public boolean hasProvider() {
        return hasProvider;
    }

    /** Closes the connection within 5 s. The listener is not called any more. */
    @Override
    public void close() {
        dispatcher.stop();
    }

    private void changed(long connection, int isQuorate, long ring, int count, Pointer nodes) {
        dispatcher.guarded(() -> {
            List<Integer> nodeIds = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                nodeIds.add(nodes.getInt((long) i * Integer.BYTES));
            }
            listener.changed(hasProvider && isQuorate != 0, ring, List.copyOf(nodeIds));
        });
    }
}
