package org.jpmxcfs.fuse.machine.systemd;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the service's state to systemd, see sd_notify(3). Does nothing in a process that systemd
 * did not start.
 */
public final class ServiceNotice {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNotice.class);
    private static final String SOCKET_VARIABLE = "NOTIFY_SOCKET";
    private static final String KEPT_NAME = "mount";
    private static final int FIRST_KEPT = 3;

    private ServiceNotice() {}

    /** The mount answers. */
    public static void ready(String status) {
        send("READY=1\nSTATUS=" + status + "\n");
    }

    /** The start or stop is delayed, and may take this long from now on. */
    public static void extendTimeout(String reason, Duration limit) {
        send(
                "EXTEND_TIMEOUT_USEC="
                        + TimeUnit.MICROSECONDS.convert(limit)
                        + "\nSTATUS="
                        + reason
                        + "\n");
    }

    /** The daemon begins to stop. */
    public static void stopping() {
        send("STOPPING=1\nSTATUS=storing everything\n");
    }

    /** Whether systemd waits for {@link #ready}, and with it all units that come after this one. */
    public static boolean isAwaited() {
        return System.getenv(SOCKET_VARIABLE) != null;
    }

    /**
     * Whether this process belongs to {@link ServiceUnit#NAME}. A daemon of another unit, or one
     * that a program of another service has started, may run beside it.
     */
    public static boolean isService() {
        return isOf(ServiceUnit.NAME);
    }

    static boolean isOf(String unit) {
        return isAwaited() && ServiceUnit.runs(unit, ProcessHandle.current().pid());
    }

    /**
     * Lets systemd keep a descriptor for the next process of the service. It closes it if the
     * service is stopped, and does not watch it: each request would wake systemd.
     */
    public static boolean keep(int descriptor) {
        return send("FDSTORE=1\nFDPOLL=0\nFDNAME=" + KEPT_NAME + "\n", OptionalInt.of(descriptor));
    }

    /** Lets systemd close its copy of the descriptor. */
    public static void discardKept() {
        send("FDSTOREREMOVE=1\nFDNAME=" + KEPT_NAME + "\n");
    }

    /** The descriptor that systemd has kept for this process, see sd_listen_fds(3). */
    public static OptionalInt kept() {
        boolean isKept =
                Long.toString(ProcessHandle.current().pid()).equals(System.getenv("LISTEN_PID"))
                        && KEPT_NAME.equals(System.getenv("LISTEN_FDNAMES"));
        return isKept ? OptionalInt.of(FIRST_KEPT) : OptionalInt.empty();
    }

    private static void send(String message) {
        send(message, OptionalInt.empty());
    }

    private static boolean send(String message, OptionalInt descriptor) {
        String socket = System.getenv(SOCKET_VARIABLE);
        if (socket == null || socket.isEmpty()) {
            return false;
        }
        boolean isSent = Libc.sendDatagram(socket, message, descriptor);
        if (!isSent) {
            LOG.warn("systemd cannot be told of the state: {} takes no message", socket);
        }
        return isSent;
    }
}
