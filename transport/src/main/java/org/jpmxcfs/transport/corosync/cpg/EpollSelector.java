package org.jpmxcfs.transport.corosync.cpg;

import jnr.ffi.Platform;
import jnr.ffi.Pointer;
import org.jpmxcfs.transport.libc.LibC;
import org.jpmxcfs.transport.libc.Native;
import org.jpmxcfs.transport.libc.WakeUp;

/**
 * Lets several threads wait for events of a connection, or for a wake-up. Each event wakes one of
 * them, the last one to wait, and its source reports nothing further until it is {@link #rearm}ed.
 */
final class EpollSelector {
    static final int NOTHING = -1;

    static final int CONNECTION = 0;

    static final int WAKE_UP = 1;

    private static final int EPOLL_CLOEXEC = 02000000;
    private static final int EPOLL_CTL_ADD = 1;
    private static final int EPOLL_CTL_MOD = 3;
    private static final int EPOLLIN_ONESHOT = 1 | 1 << 30;
    private static final int EVENT_BYTES = 16;
    private static final int DATA_AT =
            Platform.getNativePlatform().getCPU() == Platform.CPU.X86_64 ? 4 : 8;

    private final LibC libc;
    private final int epoll;
    private final WakeUp wakeUp;
    private final int[] descriptors;
    private final Pointer[] events = {event(), event()}; // awaited, for each descriptor

    EpollSelector(LibC libc, int fd) throws CorosyncCallException {
        this.libc = libc;
        wakeUp = new WakeUp(libc);
        epoll = libc.epoll_create1(EPOLL_CLOEXEC);
        descriptors = new int[] {fd, wakeUp.fd()};
        for (int i = 0; i < descriptors.length; i++) {
            events[i].putInt(0, EPOLLIN_ONESHOT);
            events[i].putInt(DATA_AT, i);
            if (libc.epoll_ctl(epoll, EPOLL_CTL_ADD, descriptors[i], events[i]) != 0) {
                close();
                throw new CorosyncCallException(
                        "cannot watch the connection to Corosync with epoll: the process has too many open files");
            }
        }
    }

    /** Memory for an event; each thread that waits needs its own. */
    static Pointer event() {
        return Native.bytes(EVENT_BYTES);
    }

    /** Waits for an event, at most this long; without a limit if that is -1. */
    int await(Pointer event, int millisMax) {
        return libc.epoll_wait(epoll, event, 1, millisMax) == 1 ? event.getInt(DATA_AT) : NOTHING;
    }

    /** Lets a source report events again, also one that is already there. */
    void rearm(int which) {
        libc.epoll_ctl(epoll, EPOLL_CTL_MOD, descriptors[which], events[which]);
    }

    void wake() {
        wakeUp.wake();
    }

    void clearWakeUps() {
        wakeUp.clear();
        rearm(WAKE_UP);
    }

    /** Closes the selector; no thread may wait any more. */
    void close() {
        wakeUp.close();
        libc.close(epoll);
    }
}
