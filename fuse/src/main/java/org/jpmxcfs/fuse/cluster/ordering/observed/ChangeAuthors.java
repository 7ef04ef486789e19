package org.jpmxcfs.fuse.cluster.ordering.observed;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.MountPoints.OwnMount;
import org.jpmxcfs.fuse.machine.libc.WriteEvents;
import org.jpmxcfs.fuse.mount.author.Processes;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The authors of the changes of pmxcfs. On this machine the kernel names the process that closes a
 * changed file. Proxmox's services write the user that they work for to the cluster log, also those
 * of other nodes. Where two authors are possible, none is named.
 */
final class ChangeAuthors implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeAuthors.class);

    /** A change is committed before its file is closed, mostly less than a millisecond. */
    private static final long CLOSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long WAIT_MILLIS = 5;

    /** A service logs what it is going to do, and then does it. */
    private static final long LOG_SECONDS_MAX = 10;

    private static final Pattern GUEST =
            Pattern.compile("nodes/[^/]+/(?:qemu-server|lxc)/([0-9]+)\\.conf(?:\\.tmp\\..*)?");
    private static final Pattern LOGGED =
            Pattern.compile(
                    "[a-z ]{1,40} (?:VM|CT|LXC|container) ([0-9]+)(?:[ :].*)?"
                            + "|starting task UPID:(?:[^:]*:){5}([0-9]+):.*");

    private final Path mountPoint;
    private final Supplier<Tree> tree;
    private final String nodeName;
    private final PeerLog log;
    private final Processes processes = new Processes();
    private final Map<String, Closed> closed = new HashMap<>(); // by path; guarded by this
    private String awaited = ""; // the last file for whose event the reader has waited
    private long awaitedNanos; // since when
    private NodeNames names; // as of the corosync.conf below
    private Attributes namesOf; // null if there is none
    private OwnMount mount; // as last seen
    private volatile WriteEvents events; // null if the kernel names no processes

    /** The processes that have closed a file since its changes were read. */
    private static final class Closed {
        private final Set<Author> authors = new HashSet<>();
        private boolean isOld; // all changes before it are read at the end of this pass
    }

    ChangeAuthors(Path mountPoint, Supplier<Tree> tree, String nodeName, PeerLog log) {
        this.mountPoint = mountPoint;
        this.tree = tree;
        this.nodeName = nodeName;
        this.log = log;
        this.mount = new OwnMount(mountPoint, Optional.of(""));
    }

    /**
     * Notices the processes that use the present mount, which is another one after each start of
     * pmxcfs. Where that is not possible, the history names the node alone.
     */
    void followMount() {
        if (mount.isThere()) {
            return;
        }
        mount = OwnMount.at(mountPoint);
        closeEvents();
        try {
            if (MountPoints.isMounted(mountPoint)) {
                events = WriteEvents.of(mountPoint, this::written);
            }
        } catch (IOException e) {
            LOG.warn("the history does not name users and programs: {}", e.getMessage());
        }
    }

    private void closeEvents() {
        if (events != null) {
            events.close();
            events = null;
        }
    }

    private void written(int process, Path file) {
        if (process != ProcessHandle.current().pid()) {
            String path = Names.ofText(mountPoint.relativize(file).toString());
            Author author = processes.of(process, path);
            long now = System.currentTimeMillis() / 1000;
            Author by = author.apiUser().isEmpty() ? withUser(author, nodeName, now, path) : author;
            expect(path, by);
            // The kernel gives the present name. That of a file which replaces another one has
            // been this until a moment ago.
            expect(path + ".tmp." + process, by);
        }
    }

    synchronized void expect(String path, Author by) {
        Closed file = closed.computeIfAbsent(path, first -> new Closed());
        file.authors.add(by);
        file.isOld = false;
        awaited = path.equals(awaited) ? "" : awaited;
        notifyAll();
    }

    /** All changes are read that were made before this. */
    synchronized void passBegins() {
        closed.values().forEach(file -> file.isOld = true);
    }

    synchronized void passEnds() {
        closed.values().removeIf(file -> file.isOld);
    }

    /**
     * Waits some milliseconds for the close of a file, which names its author; false when a longer
     * wait is of no use.
     */
    synchronized boolean isAwaited(int node, String path) {
        if (events == null || closed.containsKey(path) || !nameOf(node).equals(nodeName)) {
            return false;
        }
        if (!path.equals(awaited)) {
            awaited = path;
            awaitedNanos = System.nanoTime();
        }
        if (System.nanoTime() - awaitedNanos > CLOSE_NANOS_MAX) {
            return false; // it is kept open: its next changes do not wait either
        }
        try {
            wait(WAIT_MILLIS);
            return !closed.containsKey(path);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * The author of a change, as far as it is certain.
     *
     * @param node id of the node that has made the change
     * @param seconds its clock then, since 1970
     * @param path of the file
     */
    synchronized Author of(int node, long seconds, String path) {
        String name = nameOf(node);
        Closed file = name.equals(nodeName) ? closed.get(path) : null;
        if (file == null) { // by another node, or no file was written, as by a deletion
            return withUser(Author.UNKNOWN, name, seconds, path);
        }
        return file.authors.size() == 1 ? file.authors.iterator().next() : Author.UNKNOWN;
    }

    private String nameOf(int node) {
        if (node == 0) {
            return nodeName;
        }
        Attributes conf = tree.get().find(CorosyncConf.PATH);
        if (names == null || !Objects.equals(conf, namesOf)) {
            names = NodeNames.of(tree.get());
            namesOf = conf;
        }
        return names.of(node);
    }

    /** The author with the API's user that the cluster log names for this change of a guest. */
    private Author withUser(Author author, String node, long seconds, String path) {
        Matcher guest = GUEST.matcher(path);
        if (!guest.matches()) {
            return author;
        }
        Map<String, String> requests = new HashMap<>(); // by user
        for (PeerLog.Line line : log.newest()) {
            LogMessage said = line.message();
            Matcher logged = LOGGED.matcher(Names.toText(said.text()));
            long age = seconds - line.seconds();
            boolean isOfProcess = author.pid() == 0 || author.pid() == said.pid();
            if (isOfProcess
                    && age >= -1
                    && age <= LOG_SECONDS_MAX
                    && said.node().equals(node)
                    && logged.matches()
                    && (guest.group(1).equals(logged.group(1))
                            || guest.group(1).equals(logged.group(2)))) {
                requests.putIfAbsent(said.user(), said.text());
            }
        }
        if (requests.size() != 1) {
            return author;
        }
        String user = requests.keySet().iterator().next();
        return author.workingFor(user, requests.get(user));
    }

    @Override
    public void close() {
        closeEvents();
        processes.close();
    }
}
