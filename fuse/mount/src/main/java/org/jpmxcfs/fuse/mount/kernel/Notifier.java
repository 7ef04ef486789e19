package org.jpmxcfs.fuse.mount.kernel;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.mount.kernel.protocol.Notice;
import org.jpmxcfs.log.util.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the kernel of changes. A notice about a node waits in the kernel while pages of it are
 * read, so a thread that answers requests must not send it. A queue with a thread of its own does,
 * and also sends the answers that must follow notices.
 *
 * <p>Names are only invalidated all at once, which waits for nobody. A notice about a single name
 * would wait for each client that is changing its directory, whose answer may be queued behind it.
 */
final class Notifier {
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final int STACK_BYTES = 1 << 18;
    private static final long RETRY_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final int TRIES_AT_ONCE = 20;

    // Longer than a client waits for any answer.
    private static final long STOP_MILLIS_MAX = 11_000;

    // For a thread that waits for a task. It does not count as unfinished.
    private static final Runnable WAKE_UP = () -> {};

    private final FuseDevice device;
    private volatile Predicate<KnownNode> isForgotten = node -> !node.isKnown();
    private final NativeBuffer epochMessage = NativeBuffer.allocate(Notice.BYTES_MAX);
    private final int epochSize = new Notice(epochMessage.bytes()).epochEnded();
    private final Queue nodes = new Queue("fuse-nodes");

    // Names that clients of this mount are changing, with the number of changes in progress. The
    // kernel knows about these changes. Guarded by this, as is the next.
    private final Map<Name, Integer> changing = new HashMap<>();
    // Of these, the names that were removed or replaced meanwhile, and how often.
    private final Map<Name, Integer> lost = new HashMap<>();

    /**
     * Runs tasks on a thread of its own, in order. Its length is limited because each record of
     * something cached causes one notice.
     */
    private static final class Queue {
        final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        private final AtomicLong unfinished = new AtomicLong();
        private final Thread thread;
        private volatile boolean isStopped;

        // Used by tasks of this queue only.
        private final NativeBuffer message = NativeBuffer.allocate(Notice.BYTES_MAX);
        private final Notice notice = new Notice(message.bytes());

        Queue(String name) {
            thread = DaemonThreads.create(name, STACK_BYTES, this::run);
            thread.start();
        }

        void add(Runnable task) {
            unfinished.incrementAndGet();
            tasks.add(task);
        }

        boolean isIdle() {
            return unfinished.get() == 0;
        }

        /** Begins no further task. Returns whether the present one has ended in time. */
        boolean stop() throws InterruptedException {
            isStopped = true;
            tasks.add(WAKE_UP);
            thread.join(STOP_MILLIS_MAX);
            return !thread.isAlive();
        }

        private void run() {
            try {
                while (!isStopped) {
                    Runnable task = tasks.take();
                    if (task != WAKE_UP) {
                        run(task);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void run(Runnable task) {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("the kernel may not have been notified of a change", e);
            } finally {
                unfinished.decrementAndGet();
            }
        }
    }

    /** Sends an answer. */
    private record Answer(FuseDevice device, byte[] bytes) implements Runnable {
        @Override
        public void run() {
            device.send(bytes);
        }
    }

    /** Sends notices through {@code device}. */
    Notifier(FuseDevice device) {
        this.device = device;
    }

    /**
     * Sets what decides about nodes that the kernel does not find. If it has not forgotten a node,
     * an answer that introduces it is on its way, and the notice is repeated.
     */
    void onNotFound(Predicate<KnownNode> isForgotten) {
        this.isForgotten = isForgotten;
    }

    /** Notes that a client of this mount begins to change a name. */
    synchronized void ownChangeBegins(Name name) {
        changing.merge(name, 1, Integer::sum);
    }

    /**
     * Notes that the change is finished or was refused.
     *
     * @return whether another node had changed the name before, so that the kernel changes
     *     something else than this node did
     */
    synchronized boolean ownChangeEnds(Name name) {
        changing.computeIfPresent(name, (key, count) -> count > 1 ? count - 1 : null);
        Integer losses = changing.containsKey(name) ? lost.get(name) : lost.remove(name);
        return losses != null && losses > 1;
    }

    /** Whether a client of this mount is changing the name. */
    synchronized boolean isOwnChange(Name name) {
        return changing.containsKey(name);
    }

    /**
     * Notes that a name was removed or replaced. Returns whether a client of this mount is changing
     * it.
     */
    synchronized boolean noteLoss(Name name) {
        if (!changing.containsKey(name)) {
            return false;
        }
        lost.merge(name, 1, Integer::sum);
        return true;
    }

    /** Invalidates the attributes and the content of a node. */
    void invalidate(KnownNode node) {
        if (node.requestNotice()) {
            nodes.add(() -> begin(node));
        }
    }

    /** Invalidates all names at once, on a kernel that has epochs. */
    void invalidateNames() {
        device.notify(epochMessage, epochSize);
    }

    /** Lets the kernel repeat the requests that another process has received and not answered. */
    void repeatUnanswered() {
        NativeBuffer message = NativeBuffer.allocate(Notice.BYTES_MAX);
        device.notify(message, new Notice(message.bytes()).unansweredWanted());
        message.free();
    }

    /** Evicts a node that has no name any more and that no client has open. */
    void evict(KnownNode node) {
        invalidate(node);
        nodes.add(() -> device.notify(nodes.message, nodes.notice.nodeGone(node.id)));
    }

    /** Sends an answer after all present notices about nodes. */
    void answerAfterNodes(byte[] answer) {
        device.unanswered().answerWaits();
        nodes.add(new Answer(device, answer));
    }

    /** Whether the kernel was notified of all changes of nodes. */
    boolean areNodesUpToDate() {
        return nodes.isIdle();
    }

    /**
     * Sends nothing more. Requests must still be answered: a notice may be waiting in the kernel
     * for a client that waits for its answer, and this process could not end then, not even if
     * killed.
     *
     * @return whether no notice waits in the kernel
     */
    boolean stop() {
        try {
            return nodes.stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The answers that still wait for notices; only after {@link #stop}. */
    List<byte[]> waitingAnswers() {
        return nodes.tasks.stream()
                .filter(Answer.class::isInstance)
                .map(task -> ((Answer) task).bytes)
                .toList();
    }

    private void begin(KnownNode node) {
        node.beginNotice();
        node.uncache(KnownNode.ATTRIBUTES | KnownNode.PAGES);
        send(node);
    }

    // The answer that introduces a node may still be on its way. The kernel then does not find the
    // node, and would cache the outdated answer for ever, so the notice is repeated.
    private void send(KnownNode node) {
        for (int i = 0; i < TRIES_AT_ONCE; i++) {
            boolean isFound = device.notify(nodes.message, nodes.notice.nodeChanged(node.id));
            if (isFound || isForgotten.test(node)) {
                return;
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
        nodes.add(() -> send(node));
    }
}
