package org.jpmxcfs.fuse.machine.libc;

import com.kenai.jffi.Library;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jnr.constants.platform.Errno;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import jnr.ffi.Runtime;
import jnr.ffi.annotations.In;
import jnr.ffi.types.ssize_t;

/** Functions of the C library. Any thread may call them. */
public final class Libc {
    /** Facility of daemons for {@link #openSyslog}, as in {@code <syslog.h>}. */
    public static final int FACILITY_DAEMON = 3 << 3;

    private static final int LOG_PID = 1;
    private static final int SIGHUP = 1;
    private static final int SIGINT = 2;
    private static final long SIG_IGN = 1;
    private static final int SIGURG = 23; // unused elsewhere, and ignored by default
    private static final int MNT_DETACH = 2;
    private static final int MADV_NOHUGEPAGE = 15;
    static final int AT_FDCWD = -100;
    private static final int RENAME_EXCHANGE = 2;
    private static final int O_RDWR = 2;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_DGRAM_CLOEXEC = SOCK_DGRAM | 02000000;
    private static final int SOCK_STREAM_NONBLOCK_CLOEXEC = 1 | 04000 | 02000000;
    private static final int MSG_DONTWAIT_NOSIGNAL = 0x40 | 0x4000;
    private static final int MSGHDR_BYTES = 56; // struct msghdr, and its members
    private static final int MSG_NAMELEN_OFFSET = 8;
    private static final int MSG_IOV_OFFSET = 16;
    private static final int MSG_IOVLEN_OFFSET = 24;
    private static final int MSG_CONTROL_OFFSET = 32;
    private static final int MSG_CONTROLLEN_OFFSET = 40;
    private static final int IOVEC_BYTES = 16;
    private static final int CMSG_HEADER_BYTES = 16; // struct cmsghdr, and its members
    private static final int CMSG_BYTES = 24; // with one descriptor, aligned
    private static final int CMSG_LEVEL_OFFSET = 8;
    private static final int CMSG_TYPE_OFFSET = 12;
    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = 17;
    private static final int UCRED_INTS = 3; // struct ucred: process, user and group
    private static final int SCM_RIGHTS = 1;
    private static final int SUN_PATH_OFFSET = 2; // of sun_path in struct sockaddr_un
    private static final int SUN_PATH_BYTES_MAX = 107;
    private static final int ADDRINFO_BYTES = 48; // struct addrinfo, and its members
    private static final int AI_SOCKTYPE_OFFSET = 8;
    private static final int AI_ADDRLEN_OFFSET = 16;
    private static final int AI_ADDR_OFFSET = 24;
    private static final int AI_NEXT_OFFSET = 40;
    private static final int NI_NUMERICHOST = 1;
    private static final int ADDRESS_TEXT_BYTES = 128;
    private static final int GROUP_ID_OFFSET = 16; // of gr_gid in struct group, behind two pointers

    /** The functions by their C signatures; jnr-ffi needs pointers and integers. */
    public interface Functions {
        void openlog(Pointer ident, int option, int facility);

        /** The format is always {@code %s}. */
        void syslog(int priority, String format, String text);

        int umount2(String target, int flags);

        int open(String path, int flags);

        int fcntl(int descriptor, int command, int argument);

        int dup2(int from, int to);

        int close(int descriptor);

        int socket(int domain, int type, int protocol);

        int connect(int socket, Pointer address, int addressBytes);

        int getsockopt(int socket, int level, int name, int[] value, int[] valueBytes);

        @ssize_t
        long read(int descriptor, Pointer buffer, long count);

        int poll(int[] descriptors, long count, int timeoutMillis);

        int fanotify_init(int flags, int eventFlags);

        int fanotify_mark(int descriptor, int flags, long mask, int directory, @In byte[] path);

        int name_to_handle_at(
                int directory, @In byte[] path, Pointer handle, int[] mount, int flags);

        @ssize_t
        long sendmsg(int socket, Pointer message, int flags);

        Pointer signal(int signal, Pointer handler);

        int siginterrupt(int signal, int interrupts);

        int gettid();

        int malloc_trim(long keptBytes);

        int mlockall(int flags);

        int munlock(long address, long bytes);

        int munlockall();

        int madvise(long address, long bytes, int advice);

        int mincore(long address, long bytes, byte[] pages);

        int getpagesize();

        int getrlimit(int resource, long[] limits);

        int setrlimit(int resource, long[] limits);

        int getpid();

        int tgkill(int process, int thread, int signal);

        int renameat2(int fromDirectory, String from, int toDirectory, String to, int flags);

        int chdir(String path);

        void _exit(int status);

        Pointer getgrnam(String name);

        Pointer getpwuid(int uid);

        int getaddrinfo(String node, String service, Pointer hints, Pointer result);

        void freeaddrinfo(Pointer list);

        int getnameinfo(
                Pointer address,
                int addressBytes,
                Pointer host,
                int hostBytes,
                Pointer service,
                int serviceBytes,
                int flags);
    }

    static final Functions FUNCTIONS = LibraryLoader.create(Functions.class).load("libc.so.6");
    static final Runtime RUNTIME = Runtime.getRuntime(FUNCTIONS);

    // openlog(3) keeps the pointer, so the memory must live as long as the process.
    private static Pointer syslogIdent;

    private static boolean isInterruptible; // whether SIGURG has a handler

    private Libc() {}

    /** Names this process in the system log. */
    public static synchronized void openSyslog(String ident, int facility) {
        byte[] text = (ident + "\0").getBytes(StandardCharsets.UTF_8);
        syslogIdent = Memory.allocateDirect(RUNTIME, text.length);
        syslogIdent.put(0, text, 0, text.length);
        FUNCTIONS.openlog(syslogIdent, LOG_PID, facility);
    }

    /** Writes one line to the system log; the severity is 0 (emergency) to 7 (debug). */
    public static void syslog(int severity, String line) {
        FUNCTIONS.syslog(severity, "%s", line);
    }

    /** The id of the group with this name; empty if there is none. */
    public static synchronized OptionalInt groupId(String name) {
        Pointer group = FUNCTIONS.getgrnam(name);
        return group == null ? OptionalInt.empty() : OptionalInt.of(group.getInt(GROUP_ID_OFFSET));
    }

    /** The name of the user with this id; empty if there is none. */
    public static synchronized Optional<String> userName(int uid) {
        Pointer user = FUNCTIONS.getpwuid(uid);
        return user == null ? Optional.empty() : Optional.of(user.getPointer(0).getString(0));
    }

    /**
     * Resolves a host to addresses in the system's order. Java would put those of IPv4 first, and
     * getent(1) maps them to IPv6 while no interface has an IPv4 address, as during a boot.
     */
    public static List<String> addresses(String host) {
        Pointer hints = Memory.allocateDirect(RUNTIME, ADDRINFO_BYTES, true);
        hints.putInt(AI_SOCKTYPE_OFFSET, SOCK_DGRAM); // else each is named for all types
        Pointer result = Memory.allocateDirect(RUNTIME, Long.BYTES, true);
        List<String> addresses = new ArrayList<>();
        if (FUNCTIONS.getaddrinfo(host, null, hints, result) != 0) {
            return addresses;
        }
        Pointer list = result.getPointer(0);
        Pointer text = Memory.allocateDirect(RUNTIME, ADDRESS_TEXT_BYTES, true);
        for (Pointer entry = list; entry != null; entry = entry.getPointer(AI_NEXT_OFFSET)) {
            Pointer address = entry.getPointer(AI_ADDR_OFFSET);
            int bytes = entry.getInt(AI_ADDRLEN_OFFSET);
            if (FUNCTIONS.getnameinfo(
                            address, bytes, text, ADDRESS_TEXT_BYTES, null, 0, NI_NUMERICHOST)
                    == 0) {
                addresses.add(text.getString(0));
            }
        }
        FUNCTIONS.freeaddrinfo(list);
        return addresses;
    }

    /** Exchanges the names of two directories at one instant; ZFS before 2.2 cannot. */
    public static boolean exchange(Path one, Path other) {
        return FUNCTIONS.renameat2(
                        AT_FDCWD, one.toString(), AT_FDCWD, other.toString(), RENAME_EXCHANGE)
                == 0;
    }

    /** Unmounts a file system, lazily even while it is in use; returns null, or the error. */
    public static Errno unmount(String target, boolean lazy) {
        int result = FUNCTIONS.umount2(target, lazy ? MNT_DETACH : 0);
        return result == 0 ? null : Errno.valueOf(RUNTIME.getLastError());
    }

    /**
     * Sends a datagram to a Unix socket without waiting, and returns whether it was sent. The JDK
     * has no such sockets. The path of an abstract one begins with {@code @}.
     */
    public static boolean sendDatagram(String socket, String text) {
        return sendDatagram(socket, text, OptionalInt.empty());
    }

    /** Sends a datagram, and with it a descriptor, of which the receiver gets a copy. */
    public static boolean sendDatagram(String socket, String text, OptionalInt passed) {
        byte[] path = socket.getBytes(StandardCharsets.UTF_8);
        if (path.length == 0 || path.length > SUN_PATH_BYTES_MAX) {
            return false;
        }
        if (path[0] == '@') {
            path[0] = 0;
        }
        int descriptor = FUNCTIONS.socket(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
        if (descriptor < 0) {
            return false;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        long sent =
                FUNCTIONS.sendmsg(descriptor, message(path, bytes, passed), MSG_DONTWAIT_NOSIGNAL);
        FUNCTIONS.close(descriptor);
        return sent == bytes.length;
    }

    /** A struct msghdr, followed by all that it points to. */
    private static Pointer message(byte[] path, byte[] text, OptionalInt passed) {
        int control = MSGHDR_BYTES + IOVEC_BYTES;
        int address = control + CMSG_BYTES;
        int content = address + SUN_PATH_OFFSET + path.length;
        Pointer message = Memory.allocateDirect(RUNTIME, content + text.length, true);
        long start = message.address();
        message.putLong(0, start + address);
        message.putInt(MSG_NAMELEN_OFFSET, SUN_PATH_OFFSET + path.length);
        message.putLong(MSG_IOV_OFFSET, start + MSGHDR_BYTES);
        message.putLong(MSG_IOVLEN_OFFSET, 1);
        message.putLong(MSGHDR_BYTES, start + content);
        message.putLong(MSGHDR_BYTES + Long.BYTES, text.length);
        if (passed.isPresent()) {
            message.putLong(MSG_CONTROL_OFFSET, start + control);
            message.putLong(MSG_CONTROLLEN_OFFSET, CMSG_BYTES);
            message.putLong(control, CMSG_HEADER_BYTES + Integer.BYTES);
            message.putInt(control + CMSG_LEVEL_OFFSET, SOL_SOCKET);
            message.putInt(control + CMSG_TYPE_OFFSET, SCM_RIGHTS);
            message.putInt(control + CMSG_HEADER_BYTES, passed.getAsInt());
        }
        message.putShort(address, (short) AF_UNIX);
        message.put(address + SUN_PATH_OFFSET, path, 0, path.length);
        message.put(content, text, 0, text.length);
        return message;
    }

    /**
     * The id of the process that listens at a Unix socket; it need not answer. Empty if there is
     * none, this user may not connect, its backlog is full, or it is in another PID namespace.
     */
    public static OptionalInt listenerOf(Path socket) {
        byte[] path = socket.toString().getBytes(StandardCharsets.UTF_8);
        int addressBytes = SUN_PATH_OFFSET + path.length;
        Pointer address = Memory.allocateDirect(RUNTIME, addressBytes);
        address.putShort(0, (short) AF_UNIX);
        address.put(SUN_PATH_OFFSET, path, 0, path.length);
        int descriptor = FUNCTIONS.socket(AF_UNIX, SOCK_STREAM_NONBLOCK_CLOEXEC, 0);
        if (descriptor < 0) {
            return OptionalInt.empty();
        }
        int[] peer = new int[UCRED_INTS];
        if (FUNCTIONS.connect(descriptor, address, addressBytes) == 0) {
            int[] peerBytes = {UCRED_INTS * Integer.BYTES};
            FUNCTIONS.getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, peer, peerBytes);
        }
        FUNCTIONS.close(descriptor);
        return peer[0] > 0 ? OptionalInt.of(peer[0]) : OptionalInt.empty();
    }

    /** The id of the calling thread, for {@link #awaitEnd}. */
    public static int threadId() {
        return FUNCTIONS.gettid();
    }

    /**
     * Waits until threads of this process have ended that may wait in a system call. Signals end
     * the calls with EINTR; they are repeated, as one may come before a call.
     *
     * @param waiting the ids of those that wait now
     * @return whether they have ended in time
     */
    public static boolean awaitEnd(
            CountDownLatch ended, Supplier<List<Integer>> waiting, long nanosMax)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!ended.await(1, TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - startNanos >= nanosMax) {
                return false;
            }
            waiting.get().forEach(Libc::interrupt);
        }
        return true;
    }

    private static synchronized void interrupt(int thread) {
        if (!isInterruptible) {
            // Any function will do that changes nothing. Java would have to be entered for its own.
            long handler =
                    Library.getCachedInstance("libc.so.6", Library.LAZY).getSymbolAddress("abs");
            FUNCTIONS.signal(SIGURG, Pointer.wrap(RUNTIME, handler));
            FUNCTIONS.siginterrupt(SIGURG, 1);
            isInterruptible = true;
        }
        FUNCTIONS.tgkill(FUNCTIONS.getpid(), thread, SIGURG);
    }

    /** Lets a mapping take memory page by page, also on a host that always uses huge pages. */
    public static void avoidHugePages(long address, long bytes) {
        FUNCTIONS.madvise(address, bytes, MADV_NOHUGEPAGE); // fails if the kernel has none
    }

    /** Lets this process and its future children survive Ctrl-C and the loss of the terminal. */
    public static void ignoreTerminalSignals() {
        FUNCTIONS.signal(SIGHUP, Pointer.wrap(RUNTIME, SIG_IGN));
        FUNCTIONS.signal(SIGINT, Pointer.wrap(RUNTIME, SIG_IGN));
    }

    /** Lets no program inherit a descriptor that this process has inherited. */
    public static void keepFromChildren(int descriptor) {
        FUNCTIONS.fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    }

    /** Waits until a pipe or socket has lost its reader, or a time has passed; returns which. */
    public static boolean awaitHangUp(int descriptor, int timeoutMillis) {
        int[] request = {descriptor, 0}; // struct pollfd: without events, only errors are reported
        return FUNCTIONS.poll(request, 1, timeoutMillis) > 0;
    }

    /** Closes a descriptor, which releases its lock. */
    public static void close(int descriptor) {
        FUNCTIONS.close(descriptor);
    }

    /**
     * Ends this process at once; everything must have been stored. Java's own exit waits up to 300
     * ms for threads in the kernel, and up to 10 s for the compiler.
     */
    public static void exit(int status) {
        FUNCTIONS._exit(status);
    }

    /**
     * Detaches this process from its parent. Standard streams become /dev/null, and the working
     * directory becomes the root.
     */
    public static void detach() {
        FUNCTIONS.chdir("/");
        int nothing = FUNCTIONS.open("/dev/null", O_RDWR);
        for (int descriptor = 0; nothing >= 0 && descriptor <= 2; descriptor++) {
            FUNCTIONS.dup2(nothing, descriptor);
        }
        if (nothing > 2) {
            FUNCTIONS.close(nothing);
        }
    }
}
