package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import jnr.ffi.LibraryLoader;
import jnr.ffi.annotations.In;
import jnr.ffi.annotations.Out;
import jnr.ffi.types.size_t;
import jnr.ffi.types.ssize_t;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.RequestThreads;
import org.jpmxcfs.fuse.mount.kernel.KernelCache.NameCaching;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.TreeListener;

/**
 * The kernel's end of a mount: it sends requests through a socket, and receives answers and
 * notices. Each request is answered on the calling thread. Time passes only when a test says so.
 */
final class FakeKernel implements AutoCloseable {
    private static final long SETS_MODE_OWNER_MTIME = 1 | 2 | 32;
    private static final int ATTRIBUTES_MTIME_AT = 64;
    private static final int AF_UNIX = 1;
    private static final int SOCK_SEQPACKET = 5; // each message stays whole, as with /dev/fuse
    static final int MSG_DONTWAIT = 0x40;
    private static final int MESSAGE_BYTES_MAX = 1 << 13;
    private static final int TEXT_BYTES_MAX = 100;
    private static final int UID_OFFSET = 24;
    private static final int O_WRONLY = 1;
    private static final int O_CREAT = 0100;
    private static final int O_TRUNC = 01000;
    private static final int RENAME_NOREPLACE = 1;
    private static final int NODE_CHANGED = 2;
    private static final int NODE_GONE = 9;
    private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** The functions by their C signatures. */
    public interface Sockets {
        /** See socketpair(2). */
        int socketpair(int domain, int type, int protocol, @Out int[] ends);

        /** See send(2). */
        @ssize_t
        long send(int socket, @In byte[] message, @size_t long size, int flags);

        /** See recv(2). */
        @ssize_t
        long recv(int socket, @Out byte[] message, @size_t long size, int flags);

        /** See close(2). */
        int close(int socket);
    }

    static final Sockets SOCKETS = LibraryLoader.create(Sockets.class).load("libc.so.6");

    private final AtomicLong nanos = new AtomicLong();
    private final int socket;
    private final FuseDevice device;
    private final Notifier notifier;
    private final ServedTree tree;
    private final KernelMount.Receiver receiver;
    private final Set<Long> invalidated = new HashSet<>();
    private final Set<Long> evicted = new HashSet<>();
    private long requests;
    private int uid;

    /** Mounts an empty tree, which says that it shows these changes. */
    FakeKernel(ChangeScope changes) throws IOException {
        int[] ends = new int[2];
        if (SOCKETS.socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends) != 0) {
            throw new IOException("no pair of sockets");
        }
        socket = ends[0];
        device = new FuseDevice(ends[1]);
        notifier = new Notifier(device);
        tree = serve(changes, device, notifier, nanos::get);
        receiver = tree.served().new Receiver();
    }

    /** Serves an empty tree on a device, without threads that receive its requests. */
    static ServedTree serve(
            ChangeScope changes, FuseDevice device, Notifier notifier, LongSupplier nanoClock)
            throws IOException {
        return new ServedTree(
                changes,
                Optional.empty(),
                KernelVersion.RUNNING,
                settings -> {
                    KernelCache cache =
                            new KernelCache(
                                    settings.operations(),
                                    NameCaching.PRESENT,
                                    notifier,
                                    nanoClock,
                                    KillNotes.none());
                    settings.tree().add(cache);
                    settings.sequencer().onQuorumChange(cache::modesChanged);
                    RequestThreads none = new RequestThreads(Path.of("/"), false);
                    return new KernelMount(settings, device, null, null, none, notifier, cache);
                });
    }

    /** Lets time pass. */
    void pass(long millis) {
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Makes a change as another node. */
    void change(Mutation mutation) {
        Outcome outcome = tree.change(mutation);
        if (outcome.refusal() != null) {
            throw new IllegalStateException(mutation + ": " + outcome);
        }
    }

    /** Makes a change whose thread loses the processor before it notifies the mount. */
    Thread changeAndStall(Mutation mutation, long millis) {
        CountDownLatch stall = tree.holdNews();
        Thread changing = new Thread(() -> change(mutation));
        changing.start();
        Until.holds("readers see the change", () -> changing.getState() == Thread.State.WAITING);
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(stall::countDown);
        return changing;
    }

    /**
     * Lets a transfer lose the processor after it has reported a displaced file, before readers see
     * the next state. The result is completed at that moment.
     */
    CompletableFuture<Void> stallAfterDisplacement(long millis) {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        tree.listen(
                new TreeListener() {
                    @Override
                    public void displaced(Attributes file, Supplier<Content> content) {
                        reported.complete(null);
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
                    }
                });
        return reported;
    }

    /** Invalidates the attributes of all nodes, as a new majority does. */
    void changeModes() {
        tree.setQuorate(true);
    }

    /** Looks up a name in the root. Returns the id of its node, or a negative error number. */
    long lookUp(String name) {
        return lookUp(TreeOperations.ROOT, name);
    }

    /** Looks up a name in a directory. Returns the id of its node, or a negative error number. */
    long lookUp(long directory, String name) {
        return firstNumber(request(Opcode.LOOKUP, directory, new long[0], name));
    }

    /** Lists the root with attributes. Returns the id of the node of its first name, or 0. */
    long firstListed() {
        int entryBytes = 160; // with a name of up to 8 bytes; "." and ".." come first
        long handle = firstNumber(request(Opcode.OPENDIR, TreeOperations.ROOT, new long[1]));
        long[] range = {handle, 0, 3 * entryBytes, 0, 0};
        return request(Opcode.READDIRPLUS, TreeOperations.ROOT, range)
                .getLong(Reply.HEADER_BYTES + 2 * entryBytes);
    }

    /** Makes the next requests as this user. */
    void actAs(int user) {
        uid = user;
    }

    /** Opens the root, and reads its first names. Returns the handle. */
    long beginListing() {
        long handle = firstNumber(request(Opcode.OPENDIR, TreeOperations.ROOT, new long[1]));
        listFrom(handle, 0);
        return handle;
    }

    /** The next part of a listing of the root, with its names among other bytes. */
    String listFrom(long handle, long offset) {
        long[] range = {handle, offset, TEXT_BYTES_MAX, 0, 0};
        ByteBuffer answer = request(Opcode.READDIR, TreeOperations.ROOT, range);
        return text(answer.position(Reply.HEADER_BYTES));
    }

    /** Forgets lookups of a node. */
    void forget(long node, long count) {
        send(Opcode.FORGET, node, new long[] {count});
    }

    /** Renames in the root. Returns 0 or a negative error number. */
    int rename(String from, String to) {
        long[] newDirectory = {TreeOperations.ROOT};
        return error(request(Opcode.RENAME, TreeOperations.ROOT, newDirectory, from, to));
    }

    /** Renames in the root unless the new name exists. Returns 0 or a negative error number. */
    int renameWithoutReplacing(String from, String to) {
        long[] newDirectoryAndFlags = {TreeOperations.ROOT, RENAME_NOREPLACE};
        return error(request(Opcode.RENAME2, TreeOperations.ROOT, newDirectoryAndFlags, from, to));
    }

    /**
     * Creates a file in the root and opens it, as {@code >} does where the kernel knows of no such
     * file. Returns its size, or a negative error number.
     */
    long create(String name) {
        long[] flags = {O_WRONLY | O_CREAT | O_TRUNC, 0};
        ByteBuffer created = request(Opcode.CREATE, TreeOperations.ROOT, flags, name);
        int error = error(created);
        return error == 0 ? created.getLong(Reply.HEADER_BYTES + 6 * Long.BYTES) : error;
    }

    /** Requests the attributes of a node. Returns 0 or a negative error number. */
    int getAttributes(long node) {
        return error(request(Opcode.GETATTR, node, new long[2]));
    }

    /** Sets mode, owner and modification time; returns the time in the answer, or an error. */
    long setAttributes(long node, long mtime) {
        long[] fields = new long[11];
        fields[0] = SETS_MODE_OWNER_MTIME;
        fields[5] = mtime;
        fields[8] = 0640L << 32;
        ByteBuffer answer = request(Opcode.SETATTR, node, fields);
        return error(answer) != 0 ? error(answer) : answer.getLong(ATTRIBUTES_MTIME_AT);
    }

    /** How long the kernel may keep the attributes of a name in the root, in seconds. */
    long statusSeconds(String name) {
        ByteBuffer entry = request(Opcode.LOOKUP, TreeOperations.ROOT, new long[0], name);
        return entry.getLong(Reply.HEADER_BYTES + 3 * Long.BYTES);
    }

    /** Opens a file to read it. Returns the handle, or a negative error number. */
    long open(long node) {
        return firstNumber(request(Opcode.OPEN, node, new long[1]));
    }

    /** Reads an open file. */
    String read(long node, long handle) {
        ByteBuffer answer =
                request(Opcode.READ, node, new long[] {handle, 0, TEXT_BYTES_MAX, 0, 0});
        return text(answer.position(Reply.HEADER_BYTES));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    /** Closes an open file. */
    void release(long node, long handle) {
        request(Opcode.RELEASE, node, new long[] {handle, 0, 0});
    }

    /** Waits for all notices. Returns the nodes that were invalidated since the last call. */
    Set<Long> invalidated() {
        long end = System.nanoTime() + WAIT_NANOS_MAX;
        while (!tree.isTold()) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("a notice is still not sent");
            }
            LockSupport.parkNanos(1000);
        }
        return invalidatedSoFar();
    }

    /** Returns the nodes that were invalidated since the last call, without waiting for more. */
    Set<Long> invalidatedSoFar() {
        while (receive() != null) {
            // only notices are left
        }
        Set<Long> nodes = Set.copyOf(invalidated);
        invalidated.clear();
        return nodes;
    }

    /** Waits for all notices. Returns the nodes that were evicted so far. */
    Set<Long> evicted() {
        invalidated();
        return evicted;
    }

    private static long firstNumber(ByteBuffer answer) {
        int error = error(answer);
        return error == 0 ? answer.getLong(Reply.HEADER_BYTES) : error;
    }

    private static int error(ByteBuffer answer) {
        return answer.getInt(4);
    }

    private ByteBuffer request(Opcode opcode, long node, long[] numbers, String... names) {
        send(opcode, node, numbers, names);
        long end = System.nanoTime() + WAIT_NANOS_MAX;
        while (System.nanoTime() < end) {
            ByteBuffer answer = receive();
            if (answer != null) {
                return answer;
            }
            LockSupport.parkNanos(1000);
        }
        throw new IllegalStateException(opcode + " is not answered");
    }

    private void send(Opcode opcode, long node, long[] numbers, String... names) {
        ByteBuffer message = message(opcode, ++requests, node, numbers, names);
        message.putInt(UID_OFFSET, uid);
        send(Arrays.copyOf(message.array(), message.limit()));
    }

    private void send(byte[] message) {
        SOCKETS.send(socket, message, message.length, 0);
        receiver.answer(receiver.receive());
    }

    /** A request as the kernel writes it. */
    static ByteBuffer message(
            Opcode opcode, long unique, long node, long[] numbers, String... names) {
        ByteBuffer message = ByteBuffer.allocate(MESSAGE_BYTES_MAX).order(ByteOrder.nativeOrder());
        message.putInt(0).putInt(opcode.number).putLong(unique).putLong(node);
        message.position(FuseRequest.HEADER_BYTES);
        for (long number : numbers) {
            message.putLong(number);
        }
        for (String name : names) {
            message.put(name.getBytes(StandardCharsets.UTF_8)).put((byte) 0);
        }
        return message.putInt(0, message.position()).flip();
    }

    /** Sends any bytes as a request. Returns the beginning of the answer, if there is one. */
    Optional<ByteBuffer> exchange(byte[] message) {
        send(message);
        tree.awaitTold();
        return Optional.ofNullable(receive());
    }

    /** Returns the next answer after recording the notices before it; null if there is none yet. */
    private ByteBuffer receive() {
        byte[] message = new byte[MESSAGE_BYTES_MAX];
        while (true) {
            int size = (int) SOCKETS.recv(socket, message, message.length, MSG_DONTWAIT);
            if (size <= 0) {
                return null;
            }
            ByteBuffer received = ByteBuffer.wrap(message, 0, size).order(ByteOrder.nativeOrder());
            if (received.getLong(8) != 0) {
                return received;
            }
            switch (received.getInt(4)) {
                case NODE_CHANGED -> invalidated.add(received.getLong(16));
                case NODE_GONE -> evicted.add(received.getLong(32));
                default -> {} // names
            }
        }
    }

    @Override
    public void close() {
        invalidated();
        notifier.stop(); // so that no thread uses the device any more
        receiver.close();
        device.close();
        SOCKETS.close(device.descriptor()); // which the device keeps taken
        SOCKETS.close(socket);
    }
}
