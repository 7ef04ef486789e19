package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.MountPoints.OwnMount;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.Mount;
import org.jpmxcfs.fuse.mount.RequestThreads;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.BoundedCache;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.transport.Sequencer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mounted file system that serves {@code /dev/fuse} itself. The kernel caches what {@link
 * KernelCache} allows, which must be notified of each change as a {@link TreeListener}.
 */
public final class KernelMount implements Mount {
    private static final Logger LOG = LoggerFactory.getLogger(KernelMount.class);

    // A thread that waits for Corosync also handles its events, and Corosync's libraries use 1 MiB
    // of stack. The size stays below 2 MiB, which the kernel might back by a huge page.
    private static final int STACK_BYTES = 1920 << 10;

    private static final long DECISION_SECONDS_MAX = 5; // an election and a change fit in

    private static final int SIGNALS_BYTES_MAX = 512 << 10; // more requests than can wait

    private final KernelMounting settings;
    private final TreeOperations operations;
    private final ChangeScope changes;
    final FuseDevice device;
    private final OwnMount own;
    private final Negotiation agreed;
    private final RequestThreads threads;
    final Notifier notifier;
    final KernelCache cache;
    private final NodeRequests nodes;
    private final FileRequests files;
    private final DirectoryRequests directories;

    // The newest requests whose clients have received a signal. The notice can overtake its
    // request on another thread, or come after the answer.
    private final BoundedCache<Long, Boolean> signalled = new BoundedCache<>(SIGNALS_BYTES_MAX);

    // Of the changes that a killed process has left unanswered.
    private CompletableFuture<Void> decision = CompletableFuture.completedFuture(null);

    /** Serves an attached device whose protocol is negotiated, from {@link #serve} on. */
    KernelMount(
            KernelMounting settings,
            FuseDevice device,
            OwnMount own,
            Negotiation agreed,
            RequestThreads threads,
            Notifier notifier,
            KernelCache cache) {
        this.settings = settings;
        this.operations = settings.operations();
        this.changes = settings.changes();
        this.device = device;
        this.own = own;
        this.agreed = agreed;
        this.threads = threads;
        this.notifier = notifier;
        this.cache = cache;
        nodes = new NodeRequests(operations, cache, notifier, changes);
        files = new FileRequests(operations, cache, nodes);
        directories = new DirectoryRequests(operations, cache, nodes);
        operations.onWait(threads::passTurn);
        operations.onAppend(threads::passTurnIfStalled);
    }

    /** Begins to serve a new mount. */
    void serve() {
        followChanges();
        threads.start(STACK_BYTES, Receiver::new);
    }

    private void followChanges() {
        settings.tree().add(cache);
        settings.sequencer().onQuorumChange(cache::modesChanged);
        if (cache.isOutliving()) {
            settings.sequencer().watchChanges(new Watch());
        }
    }

    /**
     * Begins to serve a mount of another process.
     *
     * @param last what {@link #pass} returned there
     */
    void takeOver(PassedMount last) {
        cache.restore(last);
        followChanges();
        cache.catchUp(last.nodes());
        // Also after a handover: that process may not have received all that was repeated to it.
        UnansweredChanges unanswered = device.unanswered();
        decision =
                carriedOut(unanswered.undecided())
                        .orTimeout(DECISION_SECONDS_MAX, TimeUnit.SECONDS)
                        .thenAccept(unanswered::decide);
        if (last.isKilled()) {
            settings.missed().ifPresent(cache::catchUp);
            notifier.repeatUnanswered(); // before this process receives any
        }
        cache.invalidateAll();
        last.answers().forEach(notifier::answerAfterNodes);
        threads.start(STACK_BYTES, Receiver::new);
    }

    /**
     * Whether the last process may have made the change of a request. Waits until that is known. A
     * member of a cluster without a majority does not find out in time.
     */
    private boolean isInDoubt(long unique) {
        if (!device.unanswered().isInDoubt(unique)) {
            return false;
        }
        threads.passTurn();
        try {
            decision.join();
        } catch (CompletionException late) {
            LOG.warn("it is unknown whether a change was made, as there is no quorum");
        }
        return device.unanswered().isInDoubt(unique);
    }

    private CompletableFuture<Set<Long>> carriedOut(Set<Long> marks) {
        if (changes.isShared() && !marks.isEmpty()) {
            return settings.sequencer().carriedOut(marks);
        }
        long version = operations.version();
        Set<Long> reached =
                marks.stream().filter(mark -> mark <= version).collect(Collectors.toSet());
        if (reached.size() == marks.size()) {
            return CompletableFuture.completedFuture(reached);
        }
        // The others may be the numbers of changes that shared a write.
        return settings.sequencer()
                .carriedOut(marks)
                .thenApply(done ->
                        Stream.concat(reached.stream(), done.stream()).collect(Collectors.toSet()));
    }

    /**
     * Stops serving, so that another process can take the mount over. Clients wait meanwhile, as
     * long as any process has the device open.
     *
     * @return what {@link KernelMounting#takeOver} needs; empty if a client would be left without
     *     an answer, so that the mount has to be closed
     */
    public Optional<byte[]> pass() throws IOException, InterruptedException {
        if (!notifier.stop() || !finishRequests()) {
            return Optional.empty();
        }
        return Optional.of(passed(false, cache.passedNodes(), notifier.waitingAnswers()));
    }

    private boolean finishRequests() throws InterruptedException {
        operations.refuseWaitingWrites();
        return threads.finish();
    }

    private byte[] passed(boolean isKilled, List<PassedMount.Node> known, List<byte[]> answers)
            throws IOException {
        return new PassedMount(
                        own.path().toString(),
                        own.id().orElse(null),
                        agreed,
                        cache.names,
                        changes.isShared(),
                        isKilled,
                        known,
                        answers)
                .toBytes();
    }

    /**
     * What {@link KernelMounting#takeOver} needs if this process is killed; empty if the mount ends
     * then.
     */
    public Optional<byte[]> passedIfKilled() throws IOException {
        return cache.isOutliving()
                ? Optional.of(passed(true, List.of(), List.of()))
                : Optional.empty();
    }

    /** Notes each change before it is stored, in case this process is killed. */
    private final class Watch implements Sequencer.ChangeWatch {
        @Override
        public void begins(Mutation mutation) {
            noteRemoval(mutation);
            device.unanswered().begins(operations.version() + 1);
        }

        private void noteRemoval(Mutation mutation) {
            if (mutation instanceof Mutation.Delete delete) {
                cache.note(delete.at());
            } else if (mutation instanceof Mutation.Rename rename) {
                cache.note(rename.to());
            }
        }

        @Override
        public void ended(Outcome outcome) {
            if (!outcome.isDone()) {
                device.unanswered().refused();
            }
        }

        @Override
        public Sequencer.WaitingWatch waits() {
            threads.passTurn(); // so that further changes can join the same write
            LongConsumer mark = device.unanswered().submits();
            return new Sequencer.WaitingWatch() {
                @Override
                public void begins(Mutation mutation, long number) {
                    noteRemoval(mutation);
                    mark.accept(number);
                }

                @Override
                public void made() {
                    mark.accept(UnansweredChanges.MADE);
                }
            };
        }

        @Override
        public LongConsumer submits(Mutation mutation) {
            return device.unanswered().submits();
        }
    }

    /** Whether it is still at its mount point. */
    public boolean isAttached() {
        return own.isThere();
    }

    /** The descriptor of the device. */
    public int descriptor() {
        return device.descriptor();
    }

    /** Receives and answers the requests of one thread. */
    final class Receiver implements RequestThreads.Receiver {
        private final RequestContext context = new RequestContext(settings.ownerGid());

        @Override
        public int receive() {
            return device.receive(context.in);
        }

        @Override
        public void answer(int size) {
            int answerSize = KernelMount.this.answer(context, size);
            if (answerSize == 0) {
                return;
            }
            // A client whose change is confirmed must also see earlier changes of others, and all
            // clients must see this one.
            if (context.request.isChange() && !notifier.areNodesUpToDate()) {
                notifier.answerAfterNodes(context.keepAnswer(answerSize));
            } else {
                device.send(context.out, answerSize);
            }
        }

        @Override
        public void close() {
            device.unanswered().ended();
            context.free();
        }
    }

    /**
     * Answers a request. The kernel always gets an answer, even after an internal error, because
     * the client would otherwise wait for ever.
     *
     * @return the size of the answer to send; 0 if there is none
     */
    private int answer(RequestContext context, int size) {
        FuseRequest request = context.request;
        switch (request.decode(size)) {
            case NOTHING -> {
                return 0;
            }
            case UNKNOWN -> {
                return context.reply.refuse(request.unique(), Errnos.ENOSYS);
            }
            case MALFORMED -> {
                LOG.warn("refused a malformed request of {} bytes", size);
                return context.reply.refuse(request.unique(), Errnos.EINVAL);
            }
            case REQUEST -> context.reply.begin();
        }
        int result;
        try {
            boolean isInDoubt = isInDoubt(request.unique());
            context.hasChanged = device.unanswered().received(request.unique());
            result = isInDoubt ? -Errnos.ETIMEDOUT : handle(context);
        } catch (RuntimeException | Error e) {
            LOG.error("{} failed with EIO", request.opcode(), e);
            result = request.opcode().isUnanswered() ? RequestContext.NO_ANSWER : -Errnos.EIO;
        }
        if (result == RequestContext.NO_ANSWER) {
            return 0;
        }
        return result == 0
                ? context.reply.finish(request.unique())
                : context.reply.refuse(request.unique(), -result);
    }

    /** Returns 0 if the answer is in the reply, a negative error number, or NO_ANSWER. */
    private int handle(RequestContext context) {
        if (operations.isBehind()) {
            awaitCurrent(context.request);
        }
        return switch (context.request.opcode()) {
            case LOOKUP -> nodes.lookup(context);
            case FORGET -> nodes.forget(context);
            case BATCH_FORGET -> nodes.forgetAll(context);
            case GETATTR -> nodes.getAttributes(context);
            case SETATTR -> nodes.setAttributes(context);
            case READLINK -> nodes.readLink(context);
            case MKNOD -> nodes.makeFile(context);
            case MKDIR -> nodes.makeDirectory(context);
            case UNLINK, RMDIR -> nodes.remove(context);
            case RENAME -> nodes.rename(context, 0);
            case RENAME2 -> nodes.rename(context, context.request.renameFlags());
            case STATFS -> nodes.usage(context);
            case OPEN -> files.open(context);
            case CREATE -> files.create(context);
            case READ -> files.read(context);
            case WRITE -> files.write(context);
            case RELEASE -> files.release(context);
            case FSYNC, SYNCFS -> operations.syncs().ofFile(context.caller(), signal(context));
            case FSYNCDIR -> operations.syncs().ofDirectory(context.caller(), signal(context));
            case OPENDIR -> directories.open(context);
            case READDIR, READDIRPLUS -> directories.read(context);
            case RELEASEDIR -> directories.release(context);
            case INTERRUPT -> noteSignal(context.request);
            case DESTROY -> RequestContext.NO_ANSWER;
            case INIT, FLUSH -> -Errnos.ENOSYS;
        };
    }

    private int noteSignal(FuseRequest request) {
        signalled.put(request.interrupted(), true, 0);
        return RequestContext.NO_ANSWER;
    }

    /** Tells whether the client of a request has received a signal. */
    private BooleanSupplier signal(RequestContext context) {
        long unique = context.request.unique();
        return () -> signalled.get(unique) != null;
    }

    private void awaitCurrent(FuseRequest request) {
        long inode = cache.known.inode(request.node());
        switch (request.opcode()) {
            case LOOKUP -> operations.awaitCurrentStatus(operations.at(inode, request.name()));
            case GETATTR -> operations.awaitCurrentStatus(operations.at(inode));
            case OPEN, READ, READDIR, READDIRPLUS -> operations.awaitCurrent(operations.at(inode));
            default -> {} // a change waits for its own entry
        }
    }

    @Override
    public void awaitGone() throws InterruptedException {
        threads.awaitEnd();
    }

    /** {@inheritDoc} Files and directories that are still open fail with an error then. */
    @Override
    public void close() {
        own.detach(threads.areWithoutMount()); // first, so that no new client can come
        try {
            boolean isFinished = notifier.stop() & finishRequests();
            notifier.waitingAnswers().forEach(device::send);
            if (isFinished) {
                device.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        settings.tree().remove(cache);
    }
}
