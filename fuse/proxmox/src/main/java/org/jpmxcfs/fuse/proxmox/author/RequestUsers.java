package org.jpmxcfs.fuse.proxmox.author;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.proxmox.author.RequestMatching.Match;
import org.jpmxcfs.fuse.proxmox.author.RequestMatching.Step;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the users for whom workers of Proxmox's API change files on this machine, by pveproxy's
 * access log. A request is logged when it has ended, so its user becomes a {@link LateAuthor}. The
 * log is read only for some seconds after such a change. Any thread may use this.
 */
public final class RequestUsers implements AutoCloseable {
    public static final Path ACCESS_LOG = Path.of("/var/log/pveproxy/access.log");

    private static final Logger LOG = LoggerFactory.getLogger(RequestUsers.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** An observer notices a change within this time, unless it stalls. */
    private static final long NOTICE_MILLIS = 100;

    /** A longer time between two reads of the log is a stall of this process. */
    private static final long STALL_MILLIS = 300;

    /** For so long after a stall, a change that is noticed may have been made during it. */
    private static final long CATCH_UP_MILLIS = 1_000;

    private final AccessLog log;
    private final String node;
    private final Supplier<Tree> tree;
    private final InstantSource clock;
    private final BiConsumer<LogMessage, Author> out;
    private RequestMatching matching = new RequestMatching(); // guarded by this, as the log
    private long markSeconds; // of the last mark; guarded by this
    private long readMillis; // of the last read of the log, 0 while idle; guarded by this
    private Stall stall = new Stall(0, 0); // the last one; guarded by this
    private final BackgroundTask task =
            new BackgroundTask("request-users", LOOK_NANOS, this::look, RequestUsers::report);

    /** A moment of the access log, and of the clock in seconds since 1970. */
    public record Mark(long requestCount, long seconds) {}

    private record Stall(long startMillis, long endMillis) {
        /** The earliest time of a change that is noticed now, if nothing else has delayed it. */
        long earliest(long nowMillis) {
            return Math.abs(nowMillis - endMillis) < CATCH_UP_MILLIS ? startMillis : nowMillis;
        }
    }

    /**
     * Looks for no user before {@link #start}.
     *
     * @param out adds an entry to the journal
     */
    public RequestUsers(
            Path accessLog,
            String node,
            Supplier<Tree> tree,
            InstantSource clock,
            BiConsumer<LogMessage, Author> out) {
        this.log = new AccessLog(accessLog);
        this.node = node;
        this.tree = tree;
        this.clock = clock;
        this.out = out;
    }

    public void start() {
        task.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** The present moment. Take it before the worker has the answer to its change. */
    public synchronized Mark mark() {
        try {
            read();
        } catch (IOException reportedByTheTask) {
            // The user stays unknown.
        }
        task.wake();
        markSeconds = clock.millis() / 1000;
        return new Mark(matching.requestCount(), markSeconds);
    }

    /** A moment just before a change that was noticed now. Its request may have ended already. */
    public synchronized Mark markAfterwards() {
        long seconds = mark().seconds;
        long earliest = stall.earliest(clock.millis()) - NOTICE_MILLIS;
        return new Mark(matching.requestCountBefore(earliest), seconds);
    }

    /**
     * Corrects a mark by the time of its change. If the change was noticed in a later second, any
     * request since the start of its own may have ended after it.
     */
    public synchronized Mark backdated(Mark noticed, long seconds) {
        long count =
                seconds < noticed.seconds
                        ? matching.requestCountBefore(seconds * 1000)
                        : noticed.requestCount;
        return new Mark(Math.min(count, noticed.requestCount), seconds);
    }

    private void read() throws IOException {
        long now = clock.millis();
        if (readMillis != 0 && now - readMillis > STALL_MILLIS) {
            stall = new Stall(stall.earliest(readMillis), now);
        }
        readMillis = now;
        log.next().forEach(request -> matching.add(request, clock.millis()));
    }

    /**
     * A worker has made a change, which the tree has now.
     *
     * @param path of the file; for a rename, either of its two
     * @param afterIndex an entry before that of the change
     */
    public synchronized void changed(
            Author by, Mutation mutation, String path, long afterIndex, Mark mark) {
        String file = AtomicWrites.targetOf(path);
        boolean isCreation = mutation instanceof Mutation.Create;
        String source = mutation instanceof Mutation.Rename rename ? rename.from().path() : path;
        boolean continues = !isCreation && AtomicWrites.isTemporary(source);
        boolean isNew = isCreation && tree.get().find(file) == null;
        long last = tree.get().appliedIndex();
        ApiPaths.of(file, isNew)
                .map(
                        subject ->
                                new Step(
                                        by,
                                        file,
                                        subject,
                                        continues,
                                        afterIndex + 1,
                                        last,
                                        mark.seconds,
                                        mark.requestCount))
                .ifPresent(matching::add);
    }

    /** Passes on the users that have become certain; returns when to look again. */
    long look() throws IOException {
        List<Match> matches;
        boolean isIdle;
        synchronized (this) {
            isIdle = Math.abs(clock.millis() / 1000 - markSeconds) > RequestMatching.KEPT_SECONDS;
            if (isIdle) {
                matching = new RequestMatching();
                log.close();
                readMillis = 0;
            } else {
                read();
            }
            matches = matching.decide(clock.millis());
        }
        for (Match match : matches) {
            Author by = match.by();
            out.accept(LateAuthor.message(match.firstIndex(), match.lastIndex(), node, by), by);
        }
        return isIdle ? BackgroundTask.UNTIL_WOKEN : LOOK_NANOS;
    }

    private static void report(String reason, Exception failure) {
        LOG.warn("the history does not name the users of Proxmox's API: {}", reason, failure);
    }

    @Override
    public void close() throws IOException {
        task.close();
        synchronized (this) {
            log.close();
        }
    }
}
