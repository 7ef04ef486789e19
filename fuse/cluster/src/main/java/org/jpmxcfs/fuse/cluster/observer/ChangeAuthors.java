package org.jpmxcfs.fuse.cluster.observer;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClusterNodes;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.HaState;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The authors of the changes of pmxcfs. On this machine the kernel names the process; for other
 * nodes there is only the cluster log. Where two authors are possible, none is named.
 */
final class ChangeAuthors implements AutoCloseable {
    /** A task is logged when it is running already, and the log has its own way to this node. */
    private static final long LOG_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /**
     * pmxcfs answers a new corosync.conf only after a pause of a second and a reload of Corosync.
     */
    private static final long RELOAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(9);

    private static final long EVENT_WAIT_MILLIS = 5;
    private static final long LOG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final Pattern TEMPORARY = Pattern.compile(".+\\.tmp\\.([0-9]{1,9})");
    private static final Author HA_MANAGER = new Author(0, Author.NO_LOGIN, 0, "pve-ha-crm");

    private final Supplier<Tree> tree;
    private final ClusterNodes nodes;
    private final PeerLog log;
    private final RequestUsers requests;
    private final LocalWriters writers;
    private final Map<String, Author> submitted = new ConcurrentHashMap<>(); // by path
    private volatile int ownId;

    /**
     * A change that the tree does not have yet.
     *
     * @param node id of the node that has made it
     * @param seconds its clock then, since 1970
     * @param path of the file; for a rename, the former one
     */
    record Change(int node, long seconds, String path, Mutation mutation, Arrival arrival) {}

    ChangeAuthors(
            PmxcfsCalls pmxcfs,
            Supplier<Tree> tree,
            ClusterNodes nodes,
            PeerLog log,
            RequestUsers requests) {
        this.requests = requests;
        this.tree = tree;
        this.nodes = nodes;
        this.log = log;
        this.writers = new LocalWriters(pmxcfs, tree);
    }

    RequestUsers requests() {
        return requests;
    }

    LocalWriters writers() {
        return writers;
    }

    /** This process changes a file for somebody, until {@link #submitted} is called. */
    void submitting(String path, Author by) {
        submitted.put(path, by);
    }

    void submitted(String path) {
        submitted.remove(path);
    }

    /** Waits some milliseconds for what names an author; false when that is of no use any more. */
    boolean isAwaited(Change change) {
        try {
            if (isLocal(change)) {
                return !submitted.containsKey(change.path)
                        && writers.isAwaited(
                                change.path, answered(change, tree.get()), EVENT_WAIT_MILLIS);
            }
            if (guestOf(change) == null
                    || change.arrival.isOlderThan(LOG_NANOS_MAX)
                    || logged(change).isPresent()) {
                return false;
            }
            LockSupport.parkNanos(LOG_WAIT_NANOS);
            log.refresh();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Who has made a change, as far as it is certain. Call it once for each change. */
    Author of(Change change) {
        Optional<Author> process =
                isLocal(change)
                        ? writers.take(change.path, answered(change, tree.get()))
                                .or(() -> writers.ofFirstSave(change.path, change.arrival))
                        : Optional.empty();
        if (process.isPresent()) {
            return withUser(process.get(), change);
        }
        return Optional.ofNullable(submitted.get(change.path))
                .filter(own -> isLocal(change))
                .or(() -> logged(change))
                .or(() -> recovery(change))
                .orElse(Author.UNKNOWN);
    }

    /** The period in which pmxcfs answers the writer. The kernel reports the change only then. */
    static Arrival answered(Change change, Tree tree) {
        String written =
                change.mutation instanceof Mutation.Rename rename
                        ? tree.pathOf(rename.to())
                        : change.path;
        long delayNanos = CorosyncConf.PATH.equals(written) ? RELOAD_NANOS_MAX : 0;
        return new Arrival(change.arrival.afterNanos(), change.arrival.readNanos() + delayNanos);
    }

    /** The tree has a change now, as its last entry. */
    void applied(Change change, Author writer) {
        if (change.mutation instanceof Mutation.MakeDirectory) {
            writers.watchNew(change.path, writer);
        }
        if (isLocal(change) && writer.isApiWorker()) {
            ownId = change.node;
            requests.observed(writer, change.mutation, change.path, change.seconds);
        }
    }

    /** The logged tasks of any node that began to destroy a guest after a time in seconds. */
    List<String> destructionsAfter(long seconds) {
        return LoggedUsers.destructionsAfter(log.asOf(System.nanoTime()), seconds);
    }

    /** The id of this node in the last change by one of its workers. */
    int ownId() {
        return ownId;
    }

    private Author withUser(Author process, Change change) {
        GuestPath guest = guestOf(change);
        Optional<Author> logged = Optional.empty();
        if (process.awaitsUser() && guest != null) {
            logged = users(change).ofEdit(process.pid(), Long.toString(guest.id()));
        } else if (process.isTask() && process.apiUser().isEmpty()) { // it had lost its title
            logged = users(change).ofTask(process.pid());
        }
        return logged.map(by -> process.workingFor(by.apiUser(), by.apiRequest())).orElse(process);
    }

    /** The author according to the cluster log alone. */
    private Optional<Author> logged(Change change) {
        if (BackgroundPaths.isEphemeral(change.path)) {
            return Optional.empty();
        }
        GuestPath guest = guestOf(change);
        Matcher temporary = TEMPORARY.matcher(change.path);
        if (temporary.matches()) {
            return saver(change, Integer.parseInt(temporary.group(1)), guest);
        }
        if (change.mutation instanceof Mutation.Delete) {
            Matcher firewall = FirewallFile.OF_GUEST.matcher(change.path);
            if (firewall.matches()) {
                return users(change).ofDeletion(firewall.group(1));
            }
            if (guest != null) {
                return users(change).ofDeletion(Long.toString(guest.id()));
            }
        }
        return guest != null && isMove(change, guest)
                ? users(change).ofMove(Long.toString(guest.id()))
                : Optional.empty();
    }

    private Optional<Author> saver(Change change, int pid, GuestPath guest) {
        LoggedUsers users = users(change);
        Optional<Author> task = users.ofTask(pid);
        if (task.isPresent() || guest == null) {
            return task;
        }
        String id = Long.toString(guest.id());
        boolean isNew = tree.get().find(guest.toString()) == null;
        return isNew ? users.ofCreation(pid, id) : users.ofEdit(pid, id);
    }

    /** HA, if its manager takes a guest away from a node that it has fenced. */
    private Optional<Author> recovery(Change change) {
        GuestPath guest = guestOf(change);
        Attributes status = tree.get().find(HaState.PATH);
        if (guest == null || status == null || status.isDirectory() || !isMove(change, guest)) {
            return Optional.empty();
        }
        byte[] state = tree.get().content(status.inode()).toBytes();
        return HaState.isRecovering(state, nodes.nameOf(change.node), guest)
                ? Optional.of(HA_MANAGER)
                : Optional.empty();
    }

    private boolean isMove(Change change, GuestPath guest) {
        if (!(change.mutation instanceof Mutation.Rename rename)) {
            return false;
        }
        GuestPath to = GuestPath.parse(Objects.toString(tree.get().pathOf(rename.to()), ""));
        return to != null && to.id() == guest.id() && !to.node().equals(guest.node());
    }

    private static GuestPath guestOf(Change change) {
        return GuestPath.parse(AtomicWrites.targetOf(change.path));
    }

    private LoggedUsers users(Change change) {
        return new LoggedUsers(
                log.asOf(change.arrival.readNanos()), nodes.nameOf(change.node), change.seconds);
    }

    private boolean isLocal(Change change) {
        return nodes.isOwn(change.node);
    }

    @Override
    public void close() {
        writers.close();
    }
}
