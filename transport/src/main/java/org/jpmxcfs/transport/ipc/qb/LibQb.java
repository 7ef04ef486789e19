package org.jpmxcfs.transport.ipc.qb;

import jnr.ffi.Pointer;
import jnr.ffi.annotations.Delegate;
import jnr.ffi.types.intptr_t;
import jnr.ffi.types.size_t;
import jnr.ffi.types.ssize_t;

/**
 * The functions of libqb 2 that a server needs; see {@code qbloop.h} and {@code qbipcs.h}. All but
 * {@link #qb_loop_create} belong to the one thread that runs the loop. Addresses that libqb only
 * hands back are {@code long}. A result below 0 is a negated errno, a null one a lack of memory.
 */
public interface LibQb {
    String SONAME = "libqb.so.100";

    int IPC_SHARED_MEMORY = 1; // QB_IPC_SHM: rings in shared memory
    int PRIORITY_HIGH = 2; // QB_LOOP_HIGH
    int RATE_FAST = 0; // QB_IPCS_RATE_FAST: requests have the highest priority in the loop
    int POLLIN = 1;

    Pointer qb_loop_create();

    void qb_loop_run(Pointer loop);

    /** Makes the loop end after the callback that is running. */
    void qb_loop_stop(Pointer loop);

    void qb_loop_destroy(Pointer loop);

    int qb_loop_job_add(
            Pointer loop, int priority, @intptr_t long context, @intptr_t long function);

    int qb_loop_poll_add(
            Pointer loop,
            int priority,
            int fd,
            int events,
            @intptr_t long context,
            @intptr_t long function);

    int qb_loop_poll_mod(
            Pointer loop,
            int priority,
            int fd,
            int events,
            @intptr_t long context,
            @intptr_t long function);

    int qb_loop_poll_del(Pointer loop, int fd);

    Pointer qb_ipcs_create(String name, int serviceId, int type, Pointer handlers);

    void qb_ipcs_poll_handlers_set(Pointer service, Pointer handlers);

    void qb_ipcs_request_rate_limit(Pointer service, int rate);

    int qb_ipcs_run(Pointer service);

    void qb_ipcs_destroy(Pointer service);

    @ssize_t
    long qb_ipcs_response_sendv(@intptr_t long connection, Pointer pieces, @size_t long pieceCount);

    void qb_ipcs_disconnect(@intptr_t long connection);

    /** Largest message on a connection, in bytes. */
    int qb_ipcs_connection_get_buffer_size(@intptr_t long connection);

    /** Fills a structure of 64 bytes whose first field is the client's process id. */
    int qb_ipcs_connection_stats_get(@intptr_t long connection, Pointer stats, int clear);

    /** Decides about a new connection; 0 accepts it. */
    interface ConnectionAccept {
        @Delegate
        int call(@intptr_t long connection, int uid, int gid);
    }

    /** Called for a connection that is established, or freed. */
    interface ConnectionEvent {
        @Delegate
        void call(@intptr_t long connection);
    }

    /** Given a message, which lies in memory that the client can write to. */
    interface MessageProcess {
        @Delegate
        int call(@intptr_t long connection, Pointer message, @size_t long size);
    }

    /** The service's way to {@link LibQb#qb_loop_job_add}. */
    interface JobAdd {
        @Delegate
        int call(int priority, @intptr_t long context, @intptr_t long function);
    }

    /** The service's way to {@link LibQb#qb_loop_poll_add} and {@link LibQb#qb_loop_poll_mod}. */
    interface DispatchAdd {
        @Delegate
        int call(int priority, int fd, int events, @intptr_t long context, @intptr_t long function);
    }

    /** The service's way to {@link LibQb#qb_loop_poll_del}. */
    interface DispatchDelete {
        @Delegate
        int call(int fd);
    }

    /** Called when a file descriptor is ready; 0 keeps watching it. */
    interface Ready {
        @Delegate
        int call(int fd, int events, @intptr_t long context);
    }
}
