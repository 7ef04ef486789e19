package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;

/**
 * A model of the kernel's cache of names and attributes in the root directory, for several clients.
 * Each request is handled on the thread of its client; no permission to cache ever expires.
 *
 * <p>As in Linux, a notice discards the attributes in answers that are under way, and an epoch the
 * names. But a notice does not find a node that such an answer is about to introduce.
 */
final class CachingKernel extends FuseDevice {
    /** The size of a file that does not exist. */
    static final long MISSING = -1;

    private static final int NODE_CHANGED = 2;
    private static final int EPOCH_ENDED = 8;
    private static final int NODE_GONE = 9;
    private static final int SETS_SIZE = 8;

    // Offsets in answers.
    private static final int NODE = Reply.HEADER_BYTES;
    private static final int NAME_SECONDS = NODE + 16;
    private static final int STATUS_SECONDS = NODE + 24;
    private static final int ENTRY_SIZE = NODE + 48;
    private static final int ATTRIBUTES_SIZE = NODE + 24;

    private static final ThreadLocal<ByteBuffer> SENT = new ThreadLocal<>();
    private KernelMount mount;
    private boolean areNoticesSlow;

    // Guarded by this.
    private final Map<Long, CompletableFuture<ByteBuffer>> waiting = new HashMap<>();
    private final Map<Long, Inode> inodes = new HashMap<>();
    private final Map<String, Dentry> names = new HashMap<>();
    private long clock; // orders requests, notices and epochs
    private long epochBegin;

    private static final class Inode {
        long lookups;
        long version; // when the attributes were last stored or invalidated
        Long size; // null if not cached
    }

    private record Dentry(long node, long asked) {}

    private record Answer(long asked, ByteBuffer bytes) {
        int error() {
            return bytes.getInt(4);
        }
    }

    CachingKernel() {
        super(-1);
    }

    void attach(KernelMount served) {
        mount = served;
    }

    /** Lets each notice wait, as one does while pages of its file are read. */
    void slowDownNotices() {
        areNoticesSlow = true;
    }

    // --- system calls ---------------------------------------------------------------------------

    /** The size that stat(2) gives. */
    long size(String name) {
        while (true) {
            long node = walk(name);
            if (node == MISSING) {
                return MISSING;
            }
            Long cached = cachedSize(node);
            if (cached != null) {
                return cached;
            }
            Answer answer = request(Opcode.GETATTR, node, new long[2]);
            if (answer.error() == 0) {
                return storeAttributes(node, answer);
            }
            assertEquals(-Errnos.ESTALE, answer.error());
            dropName(name);
        }
    }

    void truncate(String name, long size) {
        long node = walk(name);
        long[] attributes = new long[11];
        attributes[0] = SETS_SIZE;
        attributes[2] = size;
        assertEquals(0, request(Opcode.SETATTR, node, attributes).error());
        invalidate(node);
    }

    void makeDirectory(String name) {
        assertEquals(0, request(Opcode.MKDIR, TreeOperations.ROOT, new long[1], name).error());
    }

    /** The kernel moves its own name if the answer is success. */
    void rename(String from, String to) {
        long node = walk(from);
        long[] newDirectory = {TreeOperations.ROOT};
        if (node != MISSING
                && request(Opcode.RENAME, TreeOperations.ROOT, newDirectory, from, to).error()
                        == 0) {
            synchronized (this) {
                Dentry moved = names.remove(from);
                names.compute(to, (_, _) -> moved);
                invalidate(node);
            }
        }
    }

    /** Evicts all nodes, as when memory is short. */
    void dropCaches() {
        Map<Long, Inode> dropped;
        synchronized (this) {
            dropped = new HashMap<>(inodes);
            inodes.clear();
            names.clear();
        }
        dropped.forEach((node, inode) ->
                handle(FakeKernel.message(Opcode.FORGET, 0, node, new long[] {inode.lookups})));
    }

    // --- the cache ------------------------------------------------------------------------------

    private long walk(String name) {
        synchronized (this) {
            Dentry cached = names.get(name);
            if (cached != null && cached.asked > epochBegin) {
                return cached.node;
            }
        }
        Answer answer = request(Opcode.LOOKUP, TreeOperations.ROOT, new long[0], name);
        if (answer.error() == 0) {
            return storeEntry(name, answer);
        }
        assertEquals(-Errnos.ENOENT, answer.error());
        return MISSING;
    }

    private synchronized long storeEntry(String name, Answer answer) {
        long node = answer.bytes.getLong(NODE);
        inodes.computeIfAbsent(node, _ -> new Inode()).lookups++;
        store(node, answer, STATUS_SECONDS, ENTRY_SIZE);
        boolean isCached = answer.bytes.getLong(NAME_SECONDS) > 0;
        names.put(name, new Dentry(node, isCached ? answer.asked : 0));
        return node;
    }

    private synchronized long storeAttributes(long node, Answer answer) {
        store(node, answer, Reply.HEADER_BYTES, ATTRIBUTES_SIZE);
        return answer.bytes.getLong(ATTRIBUTES_SIZE);
    }

    private void store(long node, Answer answer, int secondsOffset, int sizeOffset) {
        Inode inode = inodes.get(node);
        if (inode != null && inode.version < answer.asked) {
            inode.version = ++clock;
            boolean isCached = answer.bytes.getLong(secondsOffset) > 0;
            inode.size = isCached ? answer.bytes.getLong(sizeOffset) : null;
        }
    }

    private synchronized Long cachedSize(long node) {
        return inodes.containsKey(node) ? inodes.get(node).size : null;
    }

    private synchronized void dropName(String name) {
        names.remove(name);
    }

    private synchronized boolean invalidate(long node) {
        Inode inode = inodes.get(node);
        if (inode != null) {
            inode.version = ++clock;
            inode.size = null;
        }
        return inode != null;
    }

    // --- the device -----------------------------------------------------------------------------

    private Answer request(Opcode opcode, long node, long[] numbers, String... texts) {
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        long unique;
        synchronized (this) {
            unique = ++clock;
            waiting.put(unique, answer);
        }
        handle(FakeKernel.message(opcode, unique, node, numbers, texts));
        return new Answer(unique, answer.join());
    }

    private void handle(ByteBuffer message) {
        SENT.set(message);
        try (KernelMount.Receiver receiver = mount.new Receiver()) {
            receiver.answer(receiver.receive());
        }
    }

    @Override
    int receive(NativeBuffer in) {
        return in.bytes().put(SENT.get()).position();
    }

    @Override
    synchronized void send(NativeBuffer out, int count) {
        ByteBuffer answer = copy(out, count);
        waiting.remove(answer.getLong(8)).complete(answer);
    }

    @Override
    boolean notify(NativeBuffer message, int count) {
        if (areNoticesSlow) {
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        return heed(copy(message, count));
    }

    private synchronized boolean heed(ByteBuffer notice) {
        switch (notice.getInt(4)) {
            case NODE_CHANGED -> {
                return invalidate(notice.getLong(16));
            }
            case EPOCH_ENDED -> epochBegin = ++clock;
            case NODE_GONE -> names.values().removeIf(name -> name.node == notice.getLong(32));
            default -> throw new AssertionError("notice " + notice.getInt(4));
        }
        return true;
    }

    private static ByteBuffer copy(NativeBuffer message, int count) {
        return ByteBuffer.allocate(count)
                .order(ByteOrder.nativeOrder())
                .put(message.bytes().limit(count));
    }
}
