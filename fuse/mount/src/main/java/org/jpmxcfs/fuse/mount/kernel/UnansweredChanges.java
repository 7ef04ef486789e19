package org.jpmxcfs.fuse.mount.kernel;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;

/**
 * The requests without an answer that change the tree. If this process is killed, the kernel
 * repeats them to the next one, which must not make the changes again.
 *
 * <p>Each thread has a slot with its request and the mark of its change, which is written before
 * the change can be stored. On a node without a cluster, that is the version of the tree that the
 * change makes: it was made if the tree has reached it, and the mark is erased if it is refused. On
 * a member of a cluster, and for a change that may share its write with others, it is the number
 * under which the change was submitted. The slots are in a mapped file, which a killed process
 * leaves as they were.
 */
final class UnansweredChanges {
    private static final int SLOTS_MAX = 4096; // threads, and answers that wait
    private static final int SLOT_BYTES = 2 * Long.BYTES;
    private static final int MARK = Long.BYTES; // offset in a slot
    private static final long NONE = 0;
    static final long MADE = 1; // the mark of a change that is certain

    /** Marks the number of a request that the kernel repeats. */
    private static final long REPEATED = Long.MIN_VALUE;

    private final ByteBuffer slots;
    private final Map<Long, Long> undecided; // marks of another process by request
    private final Set<Long> made = ConcurrentHashMap.newKeySet(); // requests to that process
    private final Deque<Integer> free = new ArrayDeque<>(); // guarded by this
    private final ThreadLocal<Integer> own = new ThreadLocal<>();
    private final Map<Long, Integer> waiting = new ConcurrentHashMap<>(); // slots by request

    private UnansweredChanges(ByteBuffer slots, Map<Long, Long> noted) {
        this.slots = slots.order(ByteOrder.nativeOrder());
        this.undecided = new ConcurrentHashMap<>(noted);
        for (int i = 0; i < SLOTS_MAX; i++) {
            free.add(i * SLOT_BYTES);
        }
        noted.forEach(this::keep);
    }

    /** For a mount that ends with this process. */
    static UnansweredChanges forgotten() {
        return new UnansweredChanges(ByteBuffer.allocate(SLOTS_MAX * SLOT_BYTES), Map.of());
    }

    /** Begins a file for this process, with what another one has noted there. */
    static UnansweredChanges in(Path file) throws IOException {
        Map<Long, Long> noted = Files.exists(file) ? read(file) : Map.of();
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        // Takes the room. A mapped page that finds none later would be an error of the process.
        DurableFiles.replace(fresh, new byte[SLOTS_MAX * SLOT_BYTES], FileTree.OWNER_FILE);
        try (FileChannel channel = FileChannel.open(fresh, READ, WRITE)) {
            ByteBuffer slots =
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, SLOTS_MAX * SLOT_BYTES);
            UnansweredChanges changes = new UnansweredChanges(slots, noted);
            DurableFiles.move(fresh, file);
            return changes;
        }
    }

    private static Map<Long, Long> read(Path file) throws IOException {
        ByteBuffer slots = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        Map<Long, Long> noted = new HashMap<>();
        while (slots.remaining() >= SLOT_BYTES) {
            long request = slots.getLong();
            long mark = slots.getLong();
            if (mark != NONE) {
                noted.put(request, mark);
            }
        }
        return noted;
    }

    /** The marks of changes that another process has begun. */
    Set<Long> undecided() {
        return Set.copyOf(undecided.values());
    }

    /** Learns which of the {@link #undecided} marks are those of changes that were made. */
    void decide(Set<Long> marksMade) {
        undecided.forEach((request, mark) -> {
            Integer slot = waiting.get(request);
            if (mark == MADE || marksMade.contains(mark)) {
                made.add(request);
                if (slot != null) {
                    slots.putLong(slot + MARK, MADE);
                }
            } else {
                answered(request);
            }
        });
        undecided.clear();
    }

    /** Whether it is unknown if another process has made the change of a request. */
    boolean isInDoubt(long unique) {
        return unique < 0 && undecided.containsKey(unique & ~REPEATED);
    }

    /**
     * Notes the request that this thread is about to answer.
     *
     * @return whether its change was made by another process
     */
    boolean received(long unique) {
        Integer slot = own.get();
        if (slot == null) {
            slot = take();
            own.set(slot);
        }
        long request = unique & ~REPEATED;
        boolean isMade = unique < 0 && made.contains(request);
        write(slot, request, isMade ? MADE : NONE);
        return isMade;
    }

    /** A change by this thread is about to be stored, and makes this version of the tree. */
    void begins(long version) {
        Integer slot = own.get();
        if (slot != null) {
            slots.putLong(slot + MARK, version);
            VarHandle.releaseFence();
        }
    }

    /** The change of this thread was refused. */
    void refused() {
        begins(NONE);
    }

    /** This thread submits a change that another one stores. Returns what notes its number. */
    LongConsumer submits() {
        Integer slot = own.get();
        if (slot == null) {
            return number -> {};
        }
        long request = slots.getLong(slot);
        return number -> {
            if (slots.getLong(slot) == request) { // else this thread has given up
                slots.putLong(slot + MARK, number);
                VarHandle.releaseFence();
            }
        };
    }

    /** The answer to this thread's request is sent later, and the thread receives others. */
    void answerWaits() {
        Integer slot = own.get();
        if (slot != null && slots.getLong(slot + MARK) != NONE) {
            keep(slots.getLong(slot), slots.getLong(slot + MARK));
            slots.putLong(slot + MARK, NONE);
        }
    }

    private void keep(long request, long mark) {
        waiting.computeIfAbsent(
                request,
                id -> {
                    int slot = take();
                    write(slot, id, mark);
                    return slot;
                });
    }

    /** The kernel has the answer. */
    void answered(long unique) {
        long request = unique & ~REPEATED;
        Integer slot = own.get();
        if (slot != null && slots.getLong(slot) == request) {
            slots.putLong(slot + MARK, NONE);
        }
        Integer kept = waiting.isEmpty() ? null : waiting.remove(request);
        if (kept != null) {
            release(kept);
        }
    }

    /** This thread receives no more requests. */
    void ended() {
        Integer slot = own.get();
        if (slot != null) {
            own.remove();
            release(slot);
        }
    }

    // The mark is written last, and erased first, so that it never belongs to another request.
    private void write(int slot, long request, long mark) {
        slots.putLong(slot + MARK, NONE);
        VarHandle.releaseFence();
        slots.putLong(slot, request);
        VarHandle.releaseFence();
        slots.putLong(slot + MARK, mark);
    }

    private synchronized int take() {
        return free.remove();
    }

    private synchronized void release(int slot) {
        slots.putLong(slot + MARK, NONE);
        free.push(slot);
    }
}
