package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.ops.Caller;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.virtual.VirtualFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.materializer.tree.TreeListeners;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.Sequencer;

/**
 * A tree in memory that is mounted, and is changed also by others than the mount's clients. The
 * process that holds it must not touch the mount.
 */
final class ServedTree implements AutoCloseable {
    private static final int GROUP = 0;
    private static final int NODE = 1;
    private static final int CHANGES_HELD = 256; // before they count as stored

    private final Order order = new Order();
    private final KernelVersion kernel;
    private KernelMounting settings;
    private volatile KernelMount mount;
    private final FakeStore store = new FakeStore();
    private final Tree tree = // guarded by order for changes
            new TreeLoader().load(store, new LockTable(System::nanoTime), Long.MAX_VALUE);
    private final TreeListeners listeners = // the mounts, which are notified after a delay
            new TreeLoader()
                    .load(store, new LockTable(System::nanoTime), Long.MAX_VALUE)
                    .listeners();
    private final AtomicReference<Interruption> interruption = new AtomicReference<>();
    private volatile CountDownLatch news = new CountDownLatch(0);
    private byte[] computed = "computed\n".getBytes();

    /** Serves what the settings say. */
    interface Mounting {
        KernelMount mount(KernelMounting settings) throws IOException;
    }

    /**
     * Serves an empty tree.
     *
     * @param changes those that the mount says it shows
     * @param notes directory for what the next process needs if this one is killed
     * @param kernel as which the next process takes the mount over
     */
    ServedTree(ChangeScope changes, Optional<Path> notes, KernelVersion kernel, Mounting mounting)
            throws IOException {
        this.kernel = kernel;
        settings =
                new KernelMounting(
                        new Interrupted(),
                        order,
                        GROUP,
                        changes,
                        listeners,
                        notes,
                        Optional.empty());
        tree.listeners().add(delayed());
        mount = mounting.mount(settings);
    }

    /**
     * Stops serving the mount and then goes on, as two processes do.
     *
     * @param meanwhile what happens while no process serves it
     */
    void handOver(Runnable meanwhile) throws IOException, InterruptedException {
        takeOver(mount.pass().orElseThrow(), meanwhile);
    }

    /**
     * Takes over the mount as the next process does after this one was killed: all that it has in
     * memory is lost, and what it has received gets no answer.
     */
    void kill(Runnable meanwhile) throws IOException, InterruptedException {
        byte[] passed = mount.passedIfKilled().orElseThrow();
        mount.pass();
        MissedChanges missed = new MissedChanges(tree.listeners());
        settings = settings(settings.ownerGid(), Optional.of(missed));
        takeOver(passed, meanwhile);
        missed.end();
    }

    /** Lets a member of a cluster find out what became of earlier requests, or not. */
    void decide(boolean isDecided) {
        order.isDecided = isDecided;
    }

    private void takeOver(byte[] passed, Runnable meanwhile) throws IOException {
        meanwhile.run();
        mount = settings.takeOver(mount.descriptor(), passed, kernel);
    }

    /** Lets another group own everything from the next process on. */
    void setGroup(int group) {
        settings = settings(group, settings.missed());
    }

    private KernelMounting settings(int group, Optional<MissedChanges> missed) {
        return new KernelMounting(
                settings.operations(),
                order,
                group,
                settings.changes(),
                listeners,
                settings.notes(),
                missed);
    }

    /** Lets the next change of this name have no answer, though it is made. */
    void loseAnswer(String name) {
        order.lostName = name;
    }

    /** Numbers the changes from now on, as a single node does with those that share a write. */
    void shareWrites() {
        order.isSharingWrites = true;
    }

    /** Mounts an empty tree, which says that it shows these changes. */
    static ServedTree mount(Path mountPoint, ChangeScope changes) throws IOException {
        return mount(mountPoint, changes, KernelVersion.RUNNING);
    }

    /** Mounts an empty tree as on another kernel. */
    static ServedTree mount(Path mountPoint, ChangeScope changes, KernelVersion kernel)
            throws IOException {
        return new ServedTree(
                changes, Optional.empty(), kernel, settings -> settings.mount(mountPoint, kernel));
    }

    /**
     * Delays all notifications of the mount until the latch is released. Readers see the changes.
     */
    CountDownLatch holdNews() {
        news = new CountDownLatch(1);
        return news;
    }

    /** Adds a listener, which is notified after the mount. */
    void listen(TreeListener listener) {
        listeners.add(listener);
    }

    /** What the mounts are notified of, once that is not held. */
    private TreeListener delayed() {
        return (TreeListener)
                Proxy.newProxyInstance(
                        TreeListener.class.getClassLoader(),
                        new Class<?>[] {TreeListener.class},
                        (proxy, method, arguments) -> {
                            news.await();
                            listeners.forEach(listener -> notify(listener, method, arguments));
                            return null;
                        });
    }

    private static void notify(TreeListener listener, Method method, Object[] arguments) {
        try {
            method.invoke(listener, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Something that happens right before an operation. */
    private record Interruption(BiPredicate<String, Location> before, Mutation change) {}

    /**
     * Makes a change as another node, right before the kernel next receives the result of a lookup.
     */
    void changeBeforeLookup(String directory, String name, Mutation change) {
        long inode = tree.find(Location.of(directory)).inode();
        Location named = new Location(inode, name);
        interruption.set(new Interruption((operation, at) -> named.equals(at), change));
    }

    /** Lets no content be read any more, as from a damaged database. */
    void damageContents() {
        interruption.set(
                new Interruption(
                        (operation, at) -> {
                            if (operation.equals("content")) {
                                throw new IllegalStateException("damaged");
                            }
                            return false;
                        },
                        null));
    }

    /** Makes a change, as another node, right before a client next gets a file that it opens. */
    void changeBeforeOpen(Mutation change) {
        interruption.set(new Interruption((operation, at) -> operation.equals("open"), change));
    }

    /** Operations on the tree that something may happen right before. */
    private final class Interrupted extends TreeOperations {
        Interrupted() {
            super(
                    () -> tree,
                    order,
                    Authors.NONE,
                    new VirtualFiles(List.of(new Computed())),
                    "node1",
                    GROUP,
                    ChmodPolicy.STRICT);
        }

        private void interrupt(String operation, Location at) {
            Interruption next = interruption.get();
            if (next != null
                    && next.before.test(operation, at)
                    && interruption.compareAndSet(next, null)) {
                change(next.change);
            }
        }

        @Override
        public int status(Location at, FileStatus into) {
            interrupt("status", at);
            return super.status(at, into);
        }

        @Override
        public long open(Caller caller, Location at, int flags) {
            interrupt("open", at);
            return super.open(caller, at, flags);
        }

        @Override
        public Content content(Location at) {
            interrupt("content", at);
            return super.content(at);
        }
    }

    /** Keeps clients that make a directory of this name waiting until it is let go. */
    CountDownLatch hold(String name) {
        order.heldName = name;
        order.held = new CountDownLatch(1);
        return order.held;
    }

    /** Waits until a client is kept waiting. */
    void awaitHeld() {
        Until.holds("a client is kept waiting", () -> order.isHolding);
    }

    /** A change as another node makes it; readers see it when this returns. */
    Outcome change(Mutation mutation) {
        return order.submit(mutation);
    }

    /** Loses or wins the majority. */
    void setQuorate(boolean isQuorate) {
        order.isQuorate = isQuorate;
        order.quorumListener.run();
    }

    /** Sets the content of the computed file. */
    void setComputed(String text) {
        computed = text.getBytes();
    }

    /** Whether the kernel was notified of all changes that an answer waits for. */
    boolean isTold() {
        return mount.notifier.areNodesUpToDate();
    }

    /** Waits until the kernel knows of all changes. */
    void awaitTold() {
        long deadline = System.nanoTime() + CommandRun.LIMIT.toNanos();
        while (!isTold()) { // a longer pause would hide a notice that is sent too late
            assertTrue(System.nanoTime() - deadline < 0, "a notice is still not sent");
            LockSupport.parkNanos(1000);
        }
    }

    Tree tree() {
        return tree;
    }

    KernelMount served() {
        return mount;
    }

    @Override
    public void close() {
        mount.close();
    }

    /** A file that is computed when it is opened. */
    private final class Computed implements VirtualFile {
        @Override
        public String name() {
            return ".computed";
        }

        @Override
        public byte[] content() {
            return computed;
        }
    }

    /** One change after the other. */
    private final class Order implements Sequencer {
        private volatile boolean isQuorate = true;
        private volatile String heldName;
        private volatile CountDownLatch held;
        private volatile boolean isHolding;
        private volatile String lostName;
        private volatile boolean isDecided = true;
        private volatile boolean isSharingWrites;
        private volatile ChangeWatch watch = ChangeWatch.NONE;
        private volatile Runnable quorumListener;

        @Override
        public Outcome submit(Mutation mutation, Author by) {
            if (mutation instanceof Mutation.MakeDirectory made
                    && made.at().path().equals(heldName)) {
                isHolding = true;
                try {
                    held.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            Outcome outcome = order(mutation);
            if (mutation instanceof Mutation.MakeDirectory made
                    && made.at().path().equals(lostName)) {
                lostName = null;
                isHolding = true;
                LockSupport.park();
            }
            return outcome;
        }

        /** Each engine gives an append its offset. */
        private Mutation withOffset(Mutation request) {
            if (!(request instanceof Mutation.Write write) || !write.isAppend()) {
                return request;
            }
            Attributes file = tree.find(write.at());
            return file == null ? write : new Mutation.Write(write.at(), file.size(), write.data());
        }

        private synchronized Outcome order(Mutation request) {
            if (!isQuorate) {
                return Outcome.refused(Refusal.NO_QUORUM);
            }
            Mutation mutation = withOffset(request);
            long index = tree.appliedIndex() + 1;
            if (index % CHANGES_HELD == 0) {
                Changes changes = tree.drainChanges();
                store.store(changes);
                tree.flushed(changes);
            }
            if (isSharingWrites) {
                long number = Long.MAX_VALUE / 2 + index;
                watch.waits().begins(mutation, number);
                return tree.apply(
                        new Entry(index, 1, NODE, number, System.currentTimeMillis(), mutation));
            }
            boolean isShared = settings != null && settings.changes().isShared();
            if (isShared) {
                watch.submits(mutation).accept(index);
            } else {
                watch.begins(mutation);
            }
            long now = System.currentTimeMillis();
            Outcome outcome =
                    tree.apply(new Entry(index, 1, NODE, isShared ? index : 0, now, mutation));
            if (!isShared) {
                watch.ended(outcome);
            }
            return outcome;
        }

        @Override
        public synchronized CompletableFuture<Set<Long>> carriedOut(Set<Long> requests) {
            CompletableFuture<Set<Long>> found = new CompletableFuture<>();
            if (isDecided) {
                found.complete(
                        requests.stream()
                                .filter(request -> tree.ledger().isDone(NODE, request))
                                .collect(Collectors.toSet()));
            }
            return found;
        }

        @Override
        public void watchChanges(ChangeWatch next) {
            watch = next;
        }

        @Override
        public boolean isQuorate() {
            return isQuorate;
        }

        @Override
        public void onQuorumChange(Runnable listener) {
            quorumListener = listener;
        }

        @Override
        public boolean isWaiting() {
            return true;
        }
    }
}
