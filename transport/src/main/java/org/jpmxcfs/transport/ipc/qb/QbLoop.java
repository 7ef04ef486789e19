package org.jpmxcfs.transport.ipc.qb;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import jnr.ffi.Pointer;
import org.jpmxcfs.transport.libc.LibC;
import org.jpmxcfs.transport.libc.Native;
import org.jpmxcfs.transport.libc.WakeUp;

/**
 * An event loop of libqb that takes tasks. Made, run and freed by one thread; only {@link #later}
 * and {@link #askToStop} are for others.
 *
 * <p>libqb keeps bare addresses of the functions in here, so every delegate is held in a field: the
 * garbage collector would otherwise free it under libqb, and the service would fall silent.
 */
final class QbLoop {
    private final LibQb qb;
    private final Pointer loop;
    private final WakeUp wakeUp;
    private final LibQb.Ready wake;
    private final LibQb.JobAdd jobAdd;
    private final LibQb.DispatchAdd dispatchAdd;
    private final LibQb.DispatchAdd dispatchModify;
    private final LibQb.DispatchDelete dispatchDelete;
    private final Pointer pollHandlers;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    QbLoop(LibQb qb, LibC libc) throws IOException {
        this.qb = qb;
        wakeUp = new WakeUp(libc);
        loop = qb.qb_loop_create();
        if (loop == null || wakeUp.fd() < 0) {
            wakeUp.close();
            throw new IOException("IPC: no event loop: out of memory, or too many open files");
        }
        wake = (fd, events, context) -> runTasks();
        // libqb's poll handlers carry no loop argument, hence closures over this one.
        jobAdd = (p, context, f) -> qb.qb_loop_job_add(loop, p, context, f);
        dispatchAdd =
                (p, fd, events, context, f) -> qb.qb_loop_poll_add(loop, p, fd, events, context, f);
        dispatchModify =
                (p, fd, events, context, f) -> qb.qb_loop_poll_mod(loop, p, fd, events, context, f);
        dispatchDelete = fd -> qb.qb_loop_poll_del(loop, fd);
        pollHandlers =
                Native.pointers(
                        Native.function(LibQb.JobAdd.class, jobAdd),
                        Native.function(LibQb.DispatchAdd.class, dispatchAdd),
                        Native.function(LibQb.DispatchAdd.class, dispatchModify),
                        Native.function(LibQb.DispatchDelete.class, dispatchDelete));
        long function = Native.function(LibQb.Ready.class, wake).address();
        qb.qb_loop_poll_add(loop, LibQb.PRIORITY_HIGH, wakeUp.fd(), LibQb.POLLIN, 0, function);
    }

    /** The structure {@code qb_ipcs_poll_handlers} of this loop; lives as long as the loop. */
    Pointer handlers() {
        return pollHandlers;
    }

    void run() {
        qb.qb_loop_run(loop);
    }

    void free() {
        qb.qb_loop_destroy(loop);
        wakeUp.close();
    }

    /** Runs a task on the loop's thread, outside of any callback of a connection. */
    void later(Runnable task) {
        tasks.add(task);
        wakeUp.wake();
    }

    /** Lets the loop end soon. {@code qb_loop_stop} alone does not wake a loop that waits. */
    void askToStop() {
        later(() -> qb.qb_loop_stop(loop));
    }

    private int runTasks() {
        wakeUp.clear();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return 0;
    }
}
