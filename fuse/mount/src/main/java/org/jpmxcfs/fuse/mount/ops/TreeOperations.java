package org.jpmxcfs.fuse.mount.ops;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.files.ComputedInodes;
import org.jpmxcfs.fuse.files.NodeLinks;
import org.jpmxcfs.fuse.files.Permissions;
import org.jpmxcfs.fuse.mount.virtual.VirtualFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.ByteSink;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.Sequencer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File operations on the tree of this node: reads use its views, and changes go through the
 * sequencer. A {@link Location} addresses an entry by path or by inode. Each operation returns 0 or
 * a count, or the negative error number. Any thread may call them. See 'What the mount shows' in
 * docs/internals/mount.md.
 */
public class TreeOperations {
    /** The reported inode of the root. */
    public static final long ROOT = 1;

    /** The open(2) flags for writing: O_WRONLY and O_RDWR. */
    public static final int O_WRITING = 03;

    /** The open(2) flag by which each write goes to the end of the file. */
    public static final int O_APPEND = 02000;

    // For writes that return only when the data is on stable storage; O_SYNC includes it.
    private static final int O_DSYNC = 010000;

    private static final Logger LOG = LoggerFactory.getLogger(TreeOperations.class);

    private static final Location LOCKS = Location.of(TreePaths.LOCKS);
    private static final int LAG_SECONDS_MAX = 5; // a request may have waited in a queue
    private static final long APPEND_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final int ROOT_UID = 0;
    private static final int UNCHANGED = -1;

    private final Supplier<Tree> trees;
    private final Sequencer sequencer;
    private final Authors authors;
    private final VirtualFiles virtualFiles;
    private final Map<String, String> links; // at the root, with their targets
    private final Map<Long, String> computedNames = new HashMap<>(); // by inode
    private final int ownerGid;
    private final ChmodPolicy chmodPolicy;
    private final long appendNanosMax;
    private final WaitingWrites waitingWrites = new WaitingWrites(WaitingWrites.WAIT_MAX);
    private final WaitingSyncs syncs;
    private volatile Runnable beforeWait = () -> {};
    private volatile Runnable beforeAppend = () -> {};
    private volatile boolean isClusterIdRemovable;

    /**
     * Serves the present tree and changes it through {@code sequencer}.
     *
     * @param trees provides the present tree, once for each operation
     * @param nodeName the node whose directories the links at the root lead to
     * @param authors determines the author of a change
     */
    public TreeOperations(
            Supplier<Tree> trees,
            Sequencer sequencer,
            Authors authors,
            VirtualFiles virtualFiles,
            String nodeName,
            int ownerGid,
            ChmodPolicy chmodPolicy) {
        this(
                trees,
                sequencer,
                authors,
                virtualFiles,
                nodeName,
                ownerGid,
                chmodPolicy,
                APPEND_NANOS_MAX);
    }

    /** The same with another limit for the time in which a refused append is repeated. */
    TreeOperations(
            Supplier<Tree> trees,
            Sequencer sequencer,
            Authors authors,
            VirtualFiles virtualFiles,
            String nodeName,
            int ownerGid,
            ChmodPolicy chmodPolicy,
            long appendNanosMax) {
        this.appendNanosMax = appendNanosMax;
        this.trees = trees;
        this.sequencer = sequencer;
        this.syncs = new WaitingSyncs(sequencer, () -> beforeWait.run(), System::nanoTime);
        this.authors = authors;
        this.virtualFiles = virtualFiles;
        links = NodeLinks.of(nodeName);
        virtualFiles.all().forEach(file -> addComputed(file.name()));
        links.keySet().forEach(this::addComputed);
        this.ownerGid = ownerGid;
        this.chmodPolicy = chmodPolicy;
    }

    /** Whether this node knows that its tree is out of date, though it has quorum. */
    public boolean isBehind() {
        return sequencer.isBehind();
    }

    /**
     * Lets a client's read wait while this node is behind. What shows the state of the node stays
     * readable: the links with their quorum bit, and most computed files. The other operations do
     * not wait by themselves, because the thread that applies entries calls them, too.
     */
    public void awaitCurrent(Location at) {
        if (!isBehind()) {
            return;
        }
        VirtualFile file = virtualFile(at);
        if (file == null ? linkTarget(at) == null : file.showsTree()) {
            beforeWait.run();
            sequencer.awaitCurrent();
        }
    }

    /** The same before {@link #status}. Commands find a mount by its root and computed files. */
    public void awaitCurrentStatus(Location at) {
        boolean isRoot = at.base() == 0 && at.path().isEmpty();
        if (isBehind() && !isRoot && !isReserved(at)) {
            awaitCurrent(at);
        }
    }

    /** stat(2) without following links. */
    public int status(Location at, FileStatus into) {
        boolean quorate = sequencer.isQuorate();
        if (at.base() == 0) {
            String target = links.get(at.path());
            if (target != null) {
                int bits = Permissions.quorumBits(0755, quorate);
                long inode = computedInode(at.path());
                into.set(inode, FileModes.LINK | bits, 1, target.length(), 0, 0);
                return 0;
            }
            VirtualFile file = virtualFiles.find(at.path());
            if (file != null) {
                beforeContent(file);
                int bits = Permissions.quorumBits(file.permissions(), quorate);
                long inode = computedInode(file.name());
                into.set(inode, FileModes.FILE | bits, 1, file.content().length, 0, 0);
                return 0;
            }
        }
        Tree tree = trees.get();
        Attributes entry = tree.find(at);
        if (entry == null) {
            return errnoOfAbsent(tree, at);
        }
        String path = tree.pathOf(at);
        if (path == null) {
            return -Errnos.ENOENT; // it was removed a moment ago
        }
        if (entry.isDirectory()) {
            int mode = FileModes.DIRECTORY | Permissions.ofDirectory(path, quorate);
            boolean isRoot = entry.inode() == 0;
            // The time of the root changes with every change of the tree; like pmxcfs, report none.
            into.set(reportedInode(entry.inode()), mode, 2, 0, 0, isRoot ? 0 : entry.mtime());
        } else {
            int mode = FileModes.FILE | Permissions.ofFile(path, quorate);
            into.set(
                    reportedInode(entry.inode()),
                    mode,
                    1,
                    entry.size(),
                    blocks(entry.size()),
                    entry.mtime());
        }
        return 0;
    }

    /** Target of the link at a location, or null if there is no link. */
    public String linkTarget(Location at) {
        return at.base() == 0 ? links.get(at.path()) : null;
    }

    /**
     * Lists a directory: itself as {@code .}, its parent as {@code ..}, its entries in the tree,
     * and for the root also links and virtual files.
     */
    public int list(Location at, List<DirectoryEntry> into) {
        Tree tree = trees.get();
        Attributes directory = tree.find(at);
        if (directory == null) {
            return errnoOfAbsent(tree, at);
        }
        if (!directory.isDirectory()) {
            return -Errnos.ENOTDIR;
        }
        into.add(new DirectoryEntry(".", reportedInode(directory.inode()), FileModes.DIRECTORY));
        into.add(new DirectoryEntry("..", reportedInode(directory.parent()), FileModes.DIRECTORY));
        if (directory.inode() == 0) {
            listVirtual(into);
        }
        for (Attributes entry : tree.list(directory.inode())) {
            int type = entry.isDirectory() ? FileModes.DIRECTORY : FileModes.FILE;
            into.add(new DirectoryEntry(entry.name(), reportedInode(entry.inode()), type));
        }
        return 0;
    }

    /**
     * Opens a file. Returns a handle for {@link #read} and {@link #release}, or 0 if none is
     * needed. Opening a file of the tree for writing fails at once if changes would be refused,
     * because the mode does not stop root.
     */
    public long open(Caller caller, Location at, int flags) {
        syncs.answered(caller);
        VirtualFile file = virtualFile(at);
        if (file != null) {
            beforeContent(file);
            return virtualFiles.open(file, caller.uid() == ROOT_UID);
        }
        boolean isAllowed =
                (flags & O_WRITING) == 0 || (sequencer.acceptsChanges() && !isClusterId(at));
        return isAllowed ? 0 : -Errnos.EACCES;
    }

    public void release(long handle) {
        if (handle != 0) {
            virtualFiles.release(handle);
        }
    }

    /**
     * Reads a range of a file.
     *
     * @param handle result of {@link #open}
     * @return the number of bytes that the sink received; 0 at the end of the file
     */
    public int read(Location at, long handle, long offset, int length, ByteSink sink) {
        VirtualFile file = virtualFile(at);
        if (file != null) {
            byte[] content = virtualFiles.content(file, handle);
            return content == null ? -Errnos.ESTALE : copy(content, offset, length, sink);
        }
        Tree tree = trees.get();
        Attributes entry = tree.find(at);
        if (entry == null) {
            return errnoOfAbsent(tree, at);
        }
        if (entry.isDirectory()) {
            return -Errnos.EISDIR;
        }
        if (tree.isEvicted(entry.inode())) {
            beforeWait.run();
        }
        Content content = tree.content(entry.inode());
        return content == null ? errnoOfAbsent(tree, at) : content.forRange(offset, length, sink);
    }

    /**
     * Runs {@code write} once the engine has room for so many bytes. A binding copies the data of a
     * request to the heap only there.
     *
     * @param flags of the descriptor; with O_SYNC or O_DSYNC, the bytes are on stable storage on
     *     return. Other writes get the room meanwhile
     */
    public int admit(Caller caller, Location at, int flags, long bytes, IntSupplier write) {
        return (flags & O_DSYNC) == 0 || virtualFile(at) != null
                ? admit(bytes, write)
                : syncs.afterWrite(caller, () -> admit(bytes, write));
    }

    private int admit(long bytes, IntSupplier write) {
        return waitingWrites.run((int) Math.min(bytes, Limits.FILE_BYTES_MAX), beforeWait, write);
    }

    /** Refuses the writes that wait to be admitted, which would delay the end of the mount. */
    public void refuseWaitingWrites() {
        waitingWrites.refuseAll();
    }

    /**
     * Writes into a file, within {@link #admit(Caller, Location, int, long, IntSupplier)}.
     *
     * @param flags of the descriptor; with O_APPEND the offset is ignored: the kernel may not know
     *     the end yet
     */
    public int write(Caller caller, Location at, long offset, byte[] data, int flags) {
        VirtualFile file = virtualFile(at);
        if (file != null) {
            Author by = authorOf(caller, at);
            beforeWait.run(); // a command to the daemon may wait for the disk or for other nodes
            return writeVirtual(file, data, by);
        }
        return (flags & O_APPEND) == 0
                ? writeAt(caller, at, offset, data)
                : submit(caller, at, new Mutation.Write(at, Mutation.Write.AT_END, data));
    }

    private int writeAt(Caller caller, Location at, long offset, byte[] data) {
        // All bytes are written or none, as in pmxcfs. The offset can be close to Long.MAX_VALUE.
        if (offset > Limits.FILE_BYTES_MAX - data.length) {
            return data.length == 0 ? 0 : -Errnos.EFBIG;
        }
        return submit(caller, at, new Mutation.Write(at, offset, data));
    }

    /** Truncates a file, or pads it with zeros. */
    public int truncate(Caller caller, Location at, long size) {
        VirtualFile file = virtualFile(at);
        if (file != null) {
            return file.isWritable() ? 0 : -Errnos.EIO;
        }
        // On Corosync, growth may be sent as zeros.
        return linkTarget(at) != null
                ? -Errnos.EACCES
                : admit(size, () -> submit(caller, at, new Mutation.Truncate(at, size)));
    }

    /** Creates an empty file. */
    public int create(Caller caller, Location at) {
        return isReserved(at) ? -Errnos.EEXIST : submit(caller, at, new Mutation.Create(at));
    }

    public int makeDirectory(Caller caller, Location at) {
        if (isReserved(at)) {
            return -Errnos.EEXIST;
        }
        int result = submit(caller, at, new Mutation.MakeDirectory(at));
        if (result == 0 && isLock(at)) {
            authors.locked(caller.pid(), trees.get().pathOf(at));
        }
        return result;
    }

    /** Removes a file or an empty directory. */
    public int remove(Caller caller, Location at) {
        if (isReserved(at)) {
            return -Errnos.EACCES;
        }
        int result = submit(caller, at, new Mutation.Delete(at));
        boolean isGone = result == 0 || result == -Errnos.ENOENT;
        if (isGone && isLock(at)) {
            authors.unlocked(caller.pid(), trees.get().pathOf(at));
        }
        return result;
    }

    /** Renames an entry. It may replace a file or an empty directory. */
    public int rename(Caller caller, Location from, Location to) {
        return isReserved(from) || isReserved(to) || (isClusterId(from) && !isClusterIdRemovable)
                ? -Errnos.EACCES
                : submit(caller, to, new Mutation.Rename(from, to));
    }

    /**
     * Sets the modification time, taken modulo 2^32. On a lock, 0 requests an unlock, which
     * succeeds only if the lock is older than 120 s. See 'Locks' in docs/internals/mount.md.
     */
    public int setMtime(Caller caller, Location at, long seconds) {
        if (isReserved(at)) {
            return -Errnos.EACCES;
        }
        long mtime = renewal(at, seconds & Limits.U32_MAX);
        int result = submit(caller, at, new Mutation.SetMtime(at, mtime));
        // The sequencer may have turned this into an unlock; pmxcfs then reports that the lock is
        // gone.
        boolean isUnlocked = result == 0 && mtime == 0 && trees.get().find(at) == null;
        return isUnlocked ? -Errnos.ENOENT : result;
    }

    /**
     * The time to set, which must not be older than that of a new lock. The kernel's "now" and
     * time(2) lag behind the clock by some milliseconds. Just after a full second, both are older
     * than a lock that was created in this second, on this or another node.
     */
    private long renewal(Location at, long mtime) {
        Tree tree = trees.get();
        Attributes lock = tree.find(at);
        boolean lags =
                lock != null
                        && lock.mtime() == mtime + 1
                        && Math.abs(lock.mtime() - System.currentTimeMillis() / 1000)
                                <= LAG_SECONDS_MAX
                        && isLock(at);
        return lags ? lock.mtime() : mtime;
    }

    /** Accepts the fixed mode of the path and refuses all others. */
    public int chmod(Location at, int permissions) {
        Tree tree = trees.get();
        int found = checkExists(tree, at);
        if (found < 0) {
            return found;
        }
        if (linkTarget(at) != null) {
            return resultOfOtherMode();
        }
        return permissions == Permissions.settable(tree.pathOf(at)) ? 0 : resultOfOtherMode();
    }

    /** Accepts root and the group of the mount, or -1 for unchanged, and refuses all others. */
    public int chown(Location at, int uid, int gid) {
        int found = checkExists(trees.get(), at);
        if (found < 0) {
            return found;
        }
        boolean isAllowed =
                (uid == UNCHANGED || uid == ROOT_UID) && (gid == UNCHANGED || gid == ownerGid);
        return isAllowed ? 0 : resultOfOtherMode();
    }

    /** The result of a chmod or chown to another mode or owner. */
    private int resultOfOtherMode() {
        return chmodPolicy == ChmodPolicy.IGNORE ? 0 : -Errnos.EPERM;
    }

    public WaitingSyncs syncs() {
        return syncs;
    }

    public TreeUsage usage() {
        Tree tree = trees.get();
        long blocks = blocks(Limits.TREE_BYTES_MAX);
        long entries = Limits.TREE_NODES_MAX;
        return new TreeUsage(
                blocks, blocks - blocks(tree.totalBytes()), entries, entries - tree.nodeCount());
    }

    /** Sets what a thread does before it waits for the disk or for other nodes. */
    public void onWait(Runnable action) {
        beforeWait = action;
    }

    /** Sets what runs in place of that before a change that waits only if the disk stalls. */
    public void onAppend(Runnable action) {
        beforeAppend = action;
    }

    /**
     * Lets clients remove {@code cluster-id} or move it away, as forced local mode does. That is
     * how a separated or cloned node gets an id of its own.
     */
    public void allowRemovalOfClusterId() {
        isClusterIdRemovable = true;
    }

    /** The location of the entry with this inode, whether or not it still exists. */
    public Location at(long inode) {
        String computed = ComputedInodes.includes(inode) ? computedNames.get(inode) : null;
        return computed == null ? Location.of(inode == ROOT ? 0 : inode) : Location.of(computed);
    }

    /** The location of a name in the directory with this inode. */
    public Location at(long directory, String name) {
        return new Location(directory == ROOT ? 0 : directory, name);
    }

    /** The inodes of all computed files and links, also of those that are not listed. */
    public Set<Long> computed() {
        return computedNames.keySet();
    }

    /** The version of the tree, which each change increments. */
    public long version() {
        return trees.get().version();
    }

    /** The present content of a file in the tree; null if there is no such file. */
    public Content content(Location at) {
        Tree tree = trees.get();
        if (isEvicted(tree, at)) {
            beforeWait.run();
        }
        return tree.content(at);
    }

    /**
     * Whether the entries of a directory must never be cached. This applies to locks, by which
     * clients learn what other nodes do.
     */
    public boolean isNeverCached(long directory) {
        Attributes locks = trees.get().find(LOCKS);
        return locks != null && locks.inode() == directory;
    }

    /** Makes a change that a client asks for. */
    private int submit(Caller caller, Location at, Mutation mutation) {
        if (caller.hasChanged()) {
            return confirm(mutation);
        }
        if (isClusterId(at) && !isAllowedOnClusterId(mutation)) {
            return -Errnos.EACCES; // clients may only read that file
        }
        return mutation instanceof Mutation.Write write && write.isAppend()
                ? append(caller, write)
                : Errnos.result(order(caller, at, mutation));
    }

    /**
     * Answers a request whose change the previous daemon made before it was killed. Made again, an
     * append would be doubled, and a creation would fail. That daemon may not have synced it.
     */
    private int confirm(Mutation made) {
        beforeWait.run();
        int synced = Errnos.result(sequencer.makeDurable());
        return synced == 0 && made instanceof Mutation.Write write ? write.data().length : synced;
    }

    /**
     * Repeats an append until the leader can give it an offset. It cannot while an earlier change
     * of the file is not applied there, and answers FORBIDDEN. If the leader's tree lacks the file,
     * the append keeps its offset beyond the limit, and the answer is FILE_TOO_LARGE.
     */
    private int append(Caller caller, Mutation.Write append) {
        long endNanos = System.nanoTime() + appendNanosMax;
        do {
            Outcome outcome = order(caller, append.at(), append);
            if (outcome.refusal() == Refusal.FILE_TOO_LARGE) {
                Tree tree = trees.get(); // has all changes before the refusal
                Attributes file = tree.find(append.at());
                if (file == null) {
                    return errnoOfAbsent(tree, append.at());
                }
                if (file.size() + append.data().length > Limits.FILE_BYTES_MAX) {
                    return -Errnos.EFBIG;
                }
            } else if (outcome.refusal() != Refusal.FORBIDDEN) {
                return Errnos.result(outcome);
            }
        } while (System.nanoTime() - endNanos < 0);
        return -Errnos.EBUSY;
    }

    /** Passes a change to the sequencer under the name of its author, and waits for the outcome. */
    private Outcome order(Caller caller, Location at, Mutation mutation) {
        if (!sequencer.acceptsChanges()) {
            return Outcome.refused(Refusal.NO_QUORUM);
        }
        Author author = authorOf(caller, at);
        // A partial change reads the present content first.
        if (sequencer.isWaiting() || isEvicted(trees.get(), at)) {
            beforeWait.run();
        } else {
            beforeAppend.run();
        }
        String ofWorker = author.isApiWorker() ? trees.get().pathOf(at) : null;
        long afterIndex = trees.get().appliedIndex();
        Outcome outcome = sequencer.submit(mutation, author);
        syncs.answered(caller);
        if (ofWorker != null && outcome.isDone()) {
            authors.workerChanged(author, mutation, ofWorker, afterIndex);
        }
        LOG.debug("{}: {}", mutation, outcome);
        return outcome;
    }

    private boolean isClusterId(Location at) {
        return ClusterIdFile.isAt(at, trees.get());
    }

    private boolean isAllowedOnClusterId(Mutation mutation) {
        Attributes entry =
                mutation instanceof Mutation.Delete ? trees.get().find(mutation.at()) : null;
        return entry != null && (entry.isDirectory() || isClusterIdRemovable);
    }

    private static boolean isEvicted(Tree tree, Location at) {
        Attributes found = tree.find(at);
        return found != null && tree.isEvicted(found.inode());
    }

    private Author authorOf(Caller caller, Location at) {
        return authors.of(caller.uid(), caller.pid(), () -> trees.get().pathOf(at));
    }

    private boolean isLock(Location at) {
        String path = trees.get().pathOf(at);
        return path != null && path.startsWith(TreePaths.LOCKS + "/");
    }

    /** Returns 0 if the entry exists, otherwise the negative error number. */
    private int checkExists(Tree tree, Location at) {
        return isReserved(at) || tree.find(at) != null ? 0 : errnoOfAbsent(tree, at);
    }

    /** The negative error number for an entry that does not exist. */
    private static int errnoOfAbsent(Tree tree, Location at) {
        return -Errnos.of(tree.whyAbsent(at));
    }

    private boolean isReserved(Location at) {
        return at.base() == 0
                && (links.containsKey(at.path()) || virtualFiles.find(at.path()) != null);
    }

    private VirtualFile virtualFile(Location at) {
        return at.base() == 0 ? virtualFiles.find(at.path()) : null;
    }

    private void beforeContent(VirtualFile file) {
        if (file.isSlow()) {
            beforeWait.run();
        }
    }

    private void listVirtual(List<DirectoryEntry> into) {
        for (VirtualFile file : virtualFiles.all()) {
            if (file.isListed()) {
                into.add(
                        new DirectoryEntry(
                                file.name(), computedInode(file.name()), FileModes.FILE));
            }
        }
        for (String link : links.keySet()) {
            into.add(new DirectoryEntry(link, computedInode(link), FileModes.LINK));
        }
    }

    private void addComputed(String name) {
        computedNames.put(computedInode(name), name);
    }

    // It depends on the name alone, so that it is the same in each version and with all options.
    private static long computedInode(String name) {
        return ComputedInodes.FIRST + Integer.toUnsignedLong(name.hashCode());
    }

    private static int writeVirtual(VirtualFile file, byte[] data, Author by) {
        int accepted = file.isWritable() ? file.write(data, by) : -1;
        return accepted < 0 ? -Errnos.EIO : accepted;
    }

    private static int copy(byte[] content, long offset, int length, ByteSink sink) {
        if (offset >= content.length) {
            return 0;
        }
        int count = (int) Math.min(length, content.length - offset);
        sink.put(content, (int) offset, count);
        return count;
    }

    private static long blocks(long bytes) {
        return (bytes + TreeUsage.BLOCK_BYTES - 1) / TreeUsage.BLOCK_BYTES;
    }

    // The root has inode 0 in the tree, where the others start at 2.
    private static long reportedInode(long inode) {
        return inode == 0 ? ROOT : inode;
    }
}
