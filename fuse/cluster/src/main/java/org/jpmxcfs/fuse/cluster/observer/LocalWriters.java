package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.machine.libc.DirectoryEvents;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The processes of this machine that change the mount of pmxcfs, as the kernel reports them.
 *
 * <p>An event follows its transaction once the process runs again, which takes long on a busy
 * machine. So a transaction waits for an event that no earlier one has used. Where the events of
 * two processes fit, neither is named.
 */
final class LocalWriters implements DirectoryEvents.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalWriters.class);

    /** No event comes for what pmxcfs does by itself, or for a change that was merged. */
    private static final long EVENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** So soon, the id of a process that has ended is not used again. */
    private static final long ENDED_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final int PATHS_MAX = 16 << 10;

    private final PmxcfsCalls pmxcfs;
    private final Supplier<Tree> tree;
    private final Processes processes = new Processes();
    private final Map<String, List<Event>> events = new HashMap<>(); // by path; guarded by this
    private final Map<Integer, Event> newest = new HashMap<>(); // by process; guarded by this
    private final Map<String, NewDirectory> newDirectories = new HashMap<>(); // guarded by this
    private long lostNanos = System.nanoTime(); // up to then events are missing; guarded by this
    private volatile DirectoryEvents source; // null while the kernel names no processes
    private volatile boolean lacksWatches; // pmxcfs hung when a directory was to be watched
    private String refusal = ""; // why it last refused

    private record NewDirectory(Author maker, long watchedNanos) {}

    private static final class Event {
        private final int process;
        private final Author writer;
        private final long nanos = System.nanoTime();
        private int unusedCount;

        Event(int process, Author writer, int count) {
            this.process = process;
            this.writer = writer;
            this.unusedCount = count;
        }
    }

    LocalWriters(PmxcfsCalls pmxcfs, Supplier<Tree> tree) {
        this.pmxcfs = pmxcfs;
        this.tree = tree;
    }

    /** Watches the present mount, which is another one after each start of pmxcfs. */
    void followMount() {
        try {
            if (source == null || !pmxcfs.brief(source::isWatching)) {
                closeSource();
                if (!pmxcfs.brief(pmxcfs::readState).isReadable()) {
                    return;
                }
                source = pmxcfs.brief(() -> DirectoryEvents.of(pmxcfs.mountPoint(), this));
                refusal = "";
                watchDirectories();
            } else if (lacksWatches) {
                watchDirectories();
            }
        } catch (PmxcfsCalls.NoAnswerException hung) {
            // The next call tries again.
        } catch (IOException e) {
            if (!refusal.equals(e.getMessage())) {
                refusal = e.getMessage();
                LOG.warn("the history does not name logins and programs: {}", refusal);
            }
        }
    }

    /** Watches all directories of the tree. */
    void watchDirectories() {
        lacksWatches = false;
        Tree now = tree.get();
        now.entries().stream()
                .filter(Attributes::isDirectory)
                .map(directory -> now.pathOf(directory.inode()))
                .forEach(this::watch);
    }

    /** Watches a directory that was just made. What was done in it meanwhile has no events. */
    void watchNew(String directory, Author maker) {
        watch(directory);
        synchronized (this) {
            newDirectories.put(directory, new NewDirectory(maker, System.nanoTime()));
        }
    }

    /** Who has made the directory of a path, if the change may have come before it was watched. */
    private synchronized Optional<Author> makerOfUnwatched(String path, Arrival arrival) {
        String directory = path.substring(0, Math.max(0, path.lastIndexOf('/')));
        return Optional.ofNullable(newDirectories.get(directory))
                .filter(made -> made.watchedNanos - arrival.afterNanos() > 0)
                .map(NewDirectory::maker);
    }

    /** Watches a directory, unless it is one of the locks, which come and go all the time. */
    private void watch(String directory) {
        DirectoryEvents watching = source;
        if (watching != null && directory != null && !isOfLocks(directory)) {
            try {
                pmxcfs.lengthy(() -> watching.watch(directory));
            } catch (IOException hung) {
                lacksWatches = true;
            }
        }
    }

    private static boolean isOfLocks(String path) {
        return (path + '/').startsWith(TreePaths.LOCKS + '/');
    }

    @Override
    public void changed(int process, String path, int countMin) {
        if (process != ProcessHandle.current().pid()) {
            add(process, processes.of(process, path), path, countMin);
        }
    }

    /** Notes some changes of a process, whose author is unknown if it had ended. */
    synchronized void add(int process, Author writer, String path, int count) {
        Event last = newest.get(process);
        boolean isRemembered =
                !writer.isKnown()
                        && last != null
                        && System.nanoTime() - last.nanos < ENDED_NANOS_MAX;
        Event event = new Event(process, isRemembered ? last.writer : writer, count);
        if (events.size() >= PATHS_MAX) { // nobody takes them while the disk is full
            events.clear();
            newest.clear();
            overflowed();
        }
        newest.put(process, event);
        events.computeIfAbsent(path, _ -> new ArrayList<>()).add(event);
        notifyAll();
    }

    @Override
    public synchronized void overflowed() {
        lostNanos = System.nanoTime();
    }

    /** Waits up to some milliseconds for the event of a change; returns whether it is still due. */
    @SuppressWarnings("WaitNotInLoop") // the caller asks again until this returns false
    synchronized boolean isAwaited(String path, Arrival arrival, long millis)
            throws InterruptedException {
        if (source == null
                || makerOfUnwatched(path, arrival).isPresent()
                || isOfLocks(path)
                || arrival.isOlderThan(EVENT_NANOS_MAX)
                || hasUnused(path, arrival)) {
            return false;
        }
        wait(millis);
        return true;
    }

    private boolean hasUnused(String path, Arrival arrival) {
        return fitting(path, arrival).stream().anyMatch(event -> event.unusedCount > 0);
    }

    private List<Event> fitting(String path, Arrival arrival) {
        return events.getOrDefault(path, List.of()).stream()
                .filter(event -> event.nanos - arrival.afterNanos() >= 0)
                .toList();
    }

    /** The process that has made a change, if that is certain. Call it once for each change. */
    synchronized Optional<Author> take(String path, Arrival arrival) {
        List<Event> fitting = fitting(path, arrival);
        boolean isComplete = hasUnused(path, arrival) || arrival.isOlderThan(EVENT_NANOS_MAX);
        Optional<Event> used = fitting.stream().filter(event -> event.unusedCount > 0).findFirst();
        used.ifPresent(event -> event.unusedCount--);
        boolean isCertain =
                isComplete
                        && lostNanos - arrival.afterNanos() < 0
                        && fitting.stream().map(event -> event.process).distinct().count() == 1;
        return used.or(() -> fitting.stream().findFirst())
                .map(event -> event.writer)
                .filter(writer -> isCertain && writer.isKnown());
    }

    /** The maker of a new directory, if a temporary file in it is named after that process. */
    Optional<Author> ofFirstSave(String path, Arrival arrival) {
        return makerOfUnwatched(path, arrival)
                .filter(maker -> maker.isKnown() && path.endsWith(".tmp." + maker.pid()));
    }

    /** All changes that were made before this time have been taken. */
    synchronized void forgetBefore(long nanos) {
        events.values().forEach(ofPath -> ofPath.removeIf(event -> event.nanos - nanos < 0));
        events.values().removeIf(List::isEmpty);
        newDirectories.values().removeIf(made -> made.watchedNanos - nanos < 0);
        newest.values().removeIf(event -> nanos - event.nanos > ENDED_NANOS_MAX);
    }

    private void closeSource() {
        if (source != null) {
            source.close();
            source = null;
        }
    }

    @Override
    public void close() {
        closeSource();
        processes.close();
    }
}
