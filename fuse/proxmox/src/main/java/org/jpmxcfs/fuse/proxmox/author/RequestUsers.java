package org.jpmxcfs.fuse.proxmox.author;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.proxmox.SecretFile;
import org.jpmxcfs.fuse.proxmox.author.RequestMatching.Match;
import org.jpmxcfs.fuse.proxmox.author.RequestMatching.Step;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.ClusterLog;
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

    /** The user of a change is named within this time, or never. A failed request takes longest. */
    public static final Duration NAMED_WITHIN =
            Duration.ofSeconds(RequestMatching.DECIDED_SECONDS_MAX);

    /** The time between two reads of the log. */
    public static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final AccessLog log;
    private final String node;
    private final Supplier<Tree> tree;
    private final Supplier<List<MemberList.Member>> members;
    private final InstantSource clock;
    private final BiConsumer<LogMessage, Author> out;
    private final RequestMatching matching = new RequestMatching(); // guarded by this, as the log
    private long changeMillis; // when the last change was reported; guarded by this
    private Mark caughtUp = new Mark(0, Long.MAX_VALUE); // of an observer; guarded by this
    private final BackgroundTask task =
            new BackgroundTask("request-users", LOOK_NANOS, this::look, RequestUsers::report);

    /** A moment of the access log, and of the clock. */
    public record Mark(long requestCount, long millis) {}

    /**
     * Looks for no user before {@link #start}.
     *
     * @param members of the cluster, with the addresses from which they forward requests
     * @param out adds an entry to the journal
     */
    public RequestUsers(
            Path accessLog,
            String node,
            Supplier<Tree> tree,
            Supplier<List<MemberList.Member>> members,
            InstantSource clock,
            BiConsumer<LogMessage, Author> out) {
        this.log = new AccessLog(accessLog);
        this.node = node;
        this.tree = tree;
        this.members = members;
        this.clock = clock;
        this.out = out;
    }

    public void start() {
        task.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** Whether a recent change makes it read the log. */
    public synchronized boolean isLooking() {
        return Math.abs(clock.millis() - changeMillis) / 1000 <= RequestMatching.KEPT_SECONDS;
    }

    /** The present moment. */
    public synchronized Mark mark() {
        try {
            if (isLooking()) {
                read();
            }
        } catch (IOException reportedByTheTask) {
            // The user stays unknown.
        }
        return new Mark(matching.requestCount(), clock.millis());
    }

    private void read() throws IOException {
        log.next().forEach(request -> matching.add(request, clock.millis()));
    }

    /**
     * A worker has made a change, which the tree has now. It still waits for the answer.
     *
     * @param path of the file; for a rename, either of its two
     * @param afterIndex an entry before that of the change
     */
    public synchronized void changed(Author by, Mutation mutation, String path, long afterIndex) {
        changeMillis = clock.millis();
        add(by, mutation, path, afterIndex, changeMillis / 1000, mark());
    }

    /**
     * An observer has found a change, which is the last entry of the tree now. Its request may have
     * ended, but not before the observer has last {@linkplain #caughtUp caught up}.
     *
     * @param seconds when it was made
     */
    public synchronized void observed(Author by, Mutation mutation, String path, long seconds) {
        changeMillis = clock.millis();
        add(by, mutation, path, tree.get().appliedIndex() - 1, seconds, caughtUp);
    }

    /** An observer has reported all changes that were made before a moment. */
    public synchronized void caughtUp(Mark mark) {
        caughtUp = mark;
    }

    private void add(
            Author by, Mutation mutation, String path, long afterIndex, long seconds, Mark before) {
        task.wake();
        String file = AtomicWrites.targetOf(path);
        boolean isCreation = mutation instanceof Mutation.Create;
        String source = mutation instanceof Mutation.Rename rename ? rename.from().path() : path;
        boolean continues = !isCreation && AtomicWrites.isTemporary(source);
        boolean isNew = isCreation && tree.get().find(file) == null;
        long last = tree.get().appliedIndex();
        ApiPaths.of(file, isNew)
                .map(subject ->
                        new Step(
                                by,
                                file,
                                subject,
                                continues,
                                afterIndex + 1,
                                last,
                                seconds,
                                before,
                                changeMillis))
                .ifPresent(matching::add);
        // Only before the rename does the tree have both versions.
        if (file.equals(SecretFile.PASSWORDS.path())
                && continues
                && mutation instanceof Mutation.Write) {
            matching.looksLikeRehash(
                    by.pid(), LoginRehash.userBetween(content(file), content(path)).orElse(""));
        }
    }

    private byte[] content(String path) {
        Content content = tree.get().content(Location.of(path));
        return content == null ? new byte[0] : content.toBytes();
    }

    private boolean hasLogin(int worker, String user, long fromSeconds, long toSeconds) {
        return tree.get().clusterLog().newest(ClusterLog.LINES_MAX).stream()
                .filter(line -> line.pid() == worker && line.node().equals(node))
                .filter(line ->
                        fromSeconds <= line.timeSeconds() && line.timeSeconds() <= toSeconds)
                .flatMap(line -> LoggedAction.of(line).stream())
                .anyMatch(new LoggedAction.Login(user)::equals);
    }

    /** Passes on the users that have become certain; returns when to look again. */
    long look() throws IOException {
        List<Match> matches;
        boolean isIdle;
        synchronized (this) {
            isIdle = !isLooking();
            if (isIdle) {
                matching.clear();
                log.close();
            } else {
                read();
            }
            matching.findLogins(this::hasLogin);
            matches = matching.decide(clock.millis(), Math.min(clock.millis(), caughtUp.millis));
        }
        for (Match match : matches) {
            Author by = match.by();
            LateAuthor late = new LateAuthor(match.firstIndex(), match.lastIndex(), 0, by);
            out.accept(late.from(clientAt(match.client())).message(node), by);
        }
        return isIdle ? BackgroundTask.UNTIL_WOKEN : LOOK_NANOS;
    }

    /** Proxmox forwards a request to the node of its guest, whose log then lacks the client. */
    private String clientAt(String address) {
        if (address.isEmpty()) {
            return address;
        }
        return members.get().stream()
                .filter(member -> address.equalsIgnoreCase(member.address()))
                .filter(member -> !Names.ofText(member.name()).equals(node))
                .findFirst()
                .map(member -> LateAuthor.via(member.name()))
                .orElse(address);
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
