package org.jpmxcfs.transport.corosync.cpg;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import jnr.ffi.Pointer;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.libc.LibC;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of one connection to Corosync: waits for events and lets the library call back. A
 * callback that fails ends the connection, because its effect is uncertain.
 *
 * <p>A caller, which is a thread that waits for an event, can handle events itself, one caller at a
 * time: that saves a wake-up. The connection's thread finishes the events that are there, wakes the
 * caller as soon as the awaited one is among them, and then waits until the caller has left.
 */
final class Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    static final long STACK_BYTES = 16 << 20;

    private static final long CALLER_STACK_BYTES_MIN = 1792 << 10; // Corosync's libraries use 1 MiB
    private static final long STOP_MILLIS = 5_000;
    private static final int ONE_NONBLOCKING = 4;

    private final IntUnaryOperator dispatch;
    private final Runnable drained;
    private final Runnable finish;
    private final Consumer<String> lost;
    private final Thread thread;
    private final EpollSelector selector;
    private final Pointer event = EpollSelector.event(); // the thread's
    private final Pointer callersEvent = EpollSelector.event();
    private final ReentrantLock callers = new ReentrantLock(); // held by the present one
    private volatile BooleanSupplier isCallerDone; // null without a caller
    private volatile Throwable failure; // thrown by a callback
    private volatile boolean isStopping;

    /**
     * Creates the thread of a connection, which calls all of these functions.
     *
     * @param fd readable when there is an event
     * @param dispatch lets the library call back, as {@code xxx_dispatch} does
     * @param drained called after each series of events, before any thread waits for the next
     * @param finish closes the connection
     * @param lost called after {@code finish} if the connection has ended unexpectedly
     */
    Dispatcher(
            LibC libc,
            String name,
            int fd,
            IntUnaryOperator dispatch,
            Runnable drained,
            Runnable finish,
            Consumer<String> lost)
            throws CorosyncCallException {
        this.dispatch = dispatch;
        this.drained = drained;
        this.finish = finish;
        this.lost = lost;
        this.selector = new EpollSelector(libc, fd);
        this.thread = DaemonThreads.create(name, STACK_BYTES, this::run);
    }

    /** Begins; callbacks may come before this returns. */
    void start() {
        thread.start();
    }

    /** Ends the connection; returns when it is closed, or after 5 s. */
    void stop() {
        isStopping = true;
        selector.wake();
        if (callers.isHeldByCurrentThread() || Thread.currentThread() == thread) {
            return; // it ends when the callback returns
        }
        if (!DaemonThreads.join(thread, STOP_MILLIS)) {
            LOG.warn("{} did not stop within {} ms", thread.getName(), STOP_MILLIS);
        }
    }

    /** Runs a callback: nothing that it throws reaches C. */
    void guarded(Runnable callback) {
        if (failure != null || isStopping) {
            return;
        }
        try {
            callback.run();
        } catch (Throwable thrown) {
            failure = thrown;
            LOG.error(
                    "{}: closing the connection to Corosync after an unexpected error",
                    thread.getName(),
                    thrown);
        }
    }

    /**
     * Handles events on the calling thread until the awaited one is handled, or none arrives for so
     * long. Returns at once if another caller does so already, or the thread's stack is too small.
     *
     * @param isDone whether the awaited event was handled; called by any thread
     */
    void dispatchUntil(BooleanSupplier isDone, int millisMax) {
        if (!DaemonThreads.hasStack(CALLER_STACK_BYTES_MIN) || !callers.tryLock()) {
            return;
        }
        try {
            isCallerDone = isDone;
            while (!isDone.getAsBoolean() && !isEnding() && dispatchSome(isDone, millisMax)) {}
        } finally {
            isCallerDone = null;
            callers.unlock();
            if (isEnding()) {
                selector.wake(); // the connection's thread, whose wake-up the caller may have had
            }
        }
    }

    private boolean isEnding() {
        return isStopping || failure != null;
    }

    /** Handles a series of events on a caller's thread. Returns whether it may wait for more. */
    private boolean dispatchSome(BooleanSupplier isDone, int millisMax) {
        int which = selector.await(callersEvent, millisMax);
        if (which == EpollSelector.WAKE_UP) {
            selector.clearWakeUps();
            return true;
        }
        if (which == EpollSelector.NOTHING) {
            return false;
        }
        int code;
        do {
            code = dispatch.applyAsInt(ONE_NONBLOCKING);
        } while (code == ResultCode.OK && !isEnding() && !isDone.getAsBoolean());
        guarded(drained);
        selector.rearm(EpollSelector.CONNECTION);
        return code == ResultCode.OK || ResultCode.isTemporary(code);
    }

    private void run() {
        String reason = null;
        try {
            reason = loop();
        } catch (Throwable thrown) {
            LOG.error(
                    "{}: closing the connection to Corosync after an unexpected error",
                    thread.getName(),
                    thrown);
            reason = thrown.toString();
        } finally {
            selector.wake(); // a caller, which then leaves
            callers.lock(); // for ever
            finish.run();
            selector.close();
        }
        if (reason != null && !isStopping) {
            lost.accept(reason);
        }
    }

    /** Returns why the connection has ended. */
    private String loop() {
        int which = EpollSelector.CONNECTION; // events may have come before
        while (!isStopping) {
            boolean isEvent = which == EpollSelector.CONNECTION;
            int code = isEvent ? dispatchAll() : ResultCode.TRY_AGAIN;
            if (failure != null) {
                return failure.toString();
            }
            if (!ResultCode.isTemporary(code)) {
                return isStopping ? null : ResultCode.text(code);
            }
            if (isEvent) {
                selector.rearm(EpollSelector.CONNECTION);
            }
            if (callers.isLocked()) {
                selector.wake(); // the caller may wait for a wake-up that came here
                callers.lock();
                callers.unlock();
            }
            which = selector.await(event, -1);
            if (which == EpollSelector.WAKE_UP) {
                selector.clearWakeUps();
            }
        }
        return null;
    }

    private int dispatchAll() {
        int code;
        do {
            code = dispatch.applyAsInt(ONE_NONBLOCKING);
            wakeCallerIfDone();
        } while (code == ResultCode.OK && !isEnding());
        guarded(drained);
        wakeCallerIfDone();
        return code;
    }

    private void wakeCallerIfDone() {
        BooleanSupplier isDone = isCallerDone;
        if (isDone != null && isDone.getAsBoolean()) {
            selector.wake();
        }
    }
}
