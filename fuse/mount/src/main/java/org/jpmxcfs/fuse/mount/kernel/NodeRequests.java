package org.jpmxcfs.fuse.mount.kernel;

import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Caller;
import org.jpmxcfs.fuse.mount.ops.DirectoryEntry;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.FileModes;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.materializer.tree.NodeType;

/** Answers requests about nodes and their names. */
final class NodeRequests {
    private static final int RENAME_NOREPLACE = 1;
    private static final int PERMISSION_BITS = 07777;

    /**
     * How often a lookup is repeated because the tree changed meanwhile. After that, the result is
     * not cached.
     */
    private static final int TRIES_MAX = 8;

    private final TreeOperations operations;
    private final KernelCache cache;
    private final Notifier notifier;
    private final int renameFlags; // those that can be heeded

    NodeRequests(
            TreeOperations operations, KernelCache cache, Notifier notifier, ChangeScope changes) {
        this.operations = operations;
        this.cache = cache;
        this.notifier = notifier;
        // Another node could create the target between the check and the rename.
        this.renameFlags = changes == ChangeScope.SHARED ? 0 : RENAME_NOREPLACE;
    }

    int lookup(RequestContext context) {
        Name name = cache.name(context.request);
        if (name.name().length() > Limits.NAME_BYTES_MAX) {
            return -Errnos.ENAMETOOLONG;
        }
        Location at = at(name);
        for (int i = 0; ; i++) {
            long changes = cache.changes.get();
            int result = operations.status(at, context.status);
            KnownNode node = result == 0 ? lookedUp(context, name) : null;
            boolean isSure = cache.changes.get() == changes;
            if (isSure || i == TRIES_MAX) {
                return answer(context, result, node, isSure);
            }
            if (node != null) {
                cache.known.forget(node.id, 1);
            }
        }
    }

    private Location at(Name name) {
        return operations.at(name.directory(), name.name());
    }

    // If the tree kept changing during the lookup, the result is returned but not cached.
    private int answer(RequestContext context, int result, KnownNode node, boolean isSure) {
        if (node != null) {
            long nameSeconds = isSure ? cache.nameSeconds(node) : 0;
            long statusSeconds = isSure ? cache.statusSeconds(node) : 0;
            context.reply.putEntry(node.id, nameSeconds, context.status, statusSeconds);
            return 0;
        }
        return result;
    }

    /** The node of a name that is about to be reported to the kernel with the present status. */
    private KnownNode lookedUp(RequestContext context, Name name) {
        return cache.lookedUp(context.status.inode, name, context.status.isDirectory());
    }

    /**
     * The node of a name in a listing, with its attributes in the context; null if the name leads
     * to another node by now.
     */
    KnownNode listed(RequestContext context, long directory, DirectoryEntry entry) {
        Name name = new Name(directory, entry.name());
        KnownNode node = cache.lookedUp(entry.inode(), name, entry.mode() == FileModes.DIRECTORY);
        int result = operations.status(at(name), context.status);
        if (result == 0 && context.status.inode == entry.inode()) {
            return node;
        }
        cache.known.forget(node.id, 1);
        return null;
    }

    int forget(RequestContext context) {
        cache.forget(context.request.node(), context.request.forgotten());
        return RequestContext.NO_ANSWER;
    }

    int forgetAll(RequestContext context) {
        FuseRequest request = context.request;
        for (int i = 0; i < request.forgetCount(); i++) {
            cache.forget(request.forgetNode(i), request.forgotten(i));
        }
        return RequestContext.NO_ANSWER;
    }

    int readLink(RequestContext context) {
        KnownNode node = cache.known.get(context.request.node());
        String target = node == null ? null : operations.linkTarget(node.at());
        if (target == null) {
            return -Errnos.EINVAL;
        }
        context.reply.putText(target);
        return 0;
    }

    int makeFile(RequestContext context) {
        return (context.request.mode() & FileModes.TYPE) == FileModes.FILE
                ? create(context, NodeType.FILE)
                : -Errnos.ENOSYS;
    }

    int makeDirectory(RequestContext context) {
        return create(context, NodeType.DIRECTORY);
    }

    private int create(RequestContext context, NodeType type) {
        Name name = cache.name(context.request);
        KnownNode node = createNode(context, name, type);
        if (node == null) {
            return context.refusal;
        }
        context.reply.putEntry(
                node.id, cache.nameSeconds(node), context.status, cache.newStatusSeconds(node));
        return 0;
    }

    /**
     * Creates a file or directory and returns its node; null if that is refused, with the reason in
     * {@link RequestContext#refusal}.
     */
    KnownNode createNode(RequestContext context, Name name, NodeType type) {
        Location at = at(name);
        notifier.ownChangeBegins(name);
        try {
            context.refusal =
                    type == NodeType.DIRECTORY
                            ? operations.makeDirectory(context.caller(), at)
                            : operations.create(context.caller(), at);
        } finally {
            cache.ownChangeEnds(name);
        }
        if (context.refusal != 0) {
            // Another node may have created the name first. The kernel was not notified of that,
            // because this change was in progress.
            cache.invalidateName(name);
            return null;
        }
        return findNode(context, name, true);
    }

    /**
     * The node that a name leads to, with the same result as {@link #createNode}.
     *
     * @param isMade whether a client of this mount has just created it
     */
    KnownNode findNode(RequestContext context, Name name, boolean isMade) {
        Location at = at(name);
        while (true) {
            context.refusal = operations.status(at, context.status);
            if (context.refusal != 0) {
                cache.invalidateName(name);
                return null;
            }
            KnownNode node = lookedUp(context, name);
            if (isMade) {
                cache.cacheCreated(node, context.status.isDirectory());
            }
            if (operations.status(at, context.status) == 0 && context.status.inode == node.inode) {
                return node;
            }
            cache.known.forget(node.id, 1);
        }
    }

    int remove(RequestContext context) {
        Name name = cache.name(context.request);
        notifier.ownChangeBegins(name);
        int result;
        try {
            result = operations.remove(context.caller(), at(name));
        } finally {
            cache.ownChangeEnds(name);
        }
        if (result != 0) {
            cache.invalidateName(name);
        }
        return result;
    }

    int rename(RequestContext context, int flags) {
        Name from = cache.name(context.request);
        Name to =
                new Name(
                        cache.known.inode(context.request.newDirectory()),
                        context.request.newName());
        if ((flags & ~renameFlags) != 0) {
            return -Errnos.EINVAL;
        }
        Location target = at(to);
        if ((flags & RENAME_NOREPLACE) != 0
                && !context.hasChanged
                && operations.status(target, context.status) == 0) {
            return -Errnos.EEXIST;
        }
        Location source = at(from);
        boolean isFound = operations.status(source, context.status) == 0;
        KnownNode node = isFound ? cache.known.get(context.status.inode, from) : null;
        int mode = context.status.mode;
        int result = rename(context.caller(), from, to, node);
        if (result == 0 && node != null) {
            // From now on, a change finds the node under its new name.
            cache.known.renamed(node, to);
        }
        boolean isThere =
                node != null
                        && operations.status(target, context.status) == 0
                        && context.status.inode == node.inode;
        if (result != 0 || !isThere) {
            cache.invalidateName(from);
            cache.invalidateName(to);
        }
        // The kernel requests the times again by itself, but it assumes that the permission bits
        // stay.
        if (node != null && (result != 0 || context.status.mode != mode)) {
            cache.invalidateAttributes(node);
        }
        return result;
    }

    private int rename(Caller caller, Name from, Name to, KnownNode node) {
        notifier.ownChangeBegins(from);
        notifier.ownChangeBegins(to);
        if (node != null) {
            node.renameBegins();
        }
        try {
            return operations.rename(caller, at(from), at(to));
        } finally {
            if (node != null) {
                node.renameEnds();
            }
            cache.ownChangeEnds(from);
            cache.ownChangeEnds(to);
        }
    }

    int getAttributes(RequestContext context) {
        KnownNode node = cache.known.get(context.request.node());
        if (node == null || node.isNameless()) {
            return -Errnos.ESTALE;
        }
        boolean isCached = cache.tryCacheAttributes(node);
        int result = status(context, node);
        if (result == 0) {
            context.reply.putAttributes(context.status, isCached ? Reply.FOREVER : 0);
        }
        return result;
    }

    /**
     * Gets the status of a node. A removed one still exists for clients that have it open; for
     * others, ESTALE repeats the lookup.
     */
    int status(RequestContext context, KnownNode node) {
        int result = operations.status(node.at(), context.status);
        if (result != -Errnos.ENOENT) {
            return result;
        }
        RemovedNode removed = node.awaitRemoved();
        if (removed == null) {
            return -Errnos.ESTALE;
        }
        removed.status(context.status);
        return 0;
    }

    int setAttributes(RequestContext context) {
        KnownNode node = cache.known.get(context.request.node());
        if (node == null || node.isNameless()) {
            return -Errnos.ESTALE;
        }
        node.ownChangeBegins();
        int result;
        try {
            result = set(context, node);
        } finally {
            node.ownChangeEnds();
        }
        if (result == 0) {
            result = afterChange(status(context, node));
        }
        if (result != 0) {
            return result;
        }
        // Not to be cached, because the kernel would store the attributes even if they were
        // invalidated meanwhile.
        context.reply.putAttributes(context.status, 0);
        return 0;
    }

    /**
     * The result of a request whose change was made. ESTALE must not be returned then, because the
     * kernel would repeat the request with a new lookup, and so make the change twice.
     */
    static int afterChange(int result) {
        return result == -Errnos.ESTALE ? -Errnos.ENOENT : result;
    }

    private int set(RequestContext context, KnownNode node) {
        FuseRequest request = context.request;
        Location at = node.at();
        int result = 0;
        if (request.setsMode()) {
            result = operations.chmod(at, request.newMode() & PERMISSION_BITS);
        }
        if (result == 0 && request.setsOwner()) {
            result = operations.chown(at, request.newUid(), request.newGid());
        }
        if (result == 0 && request.setsSize()) {
            result = truncate(context, node, request.newSize());
        }
        // Truncating a file sets its time; a time that comes with a size is only the kernel's
        // estimate of that.
        if (result == 0 && request.setsMtime() && !request.setsSize()) {
            result = operations.setMtime(context.caller(), at, request.newMtime());
        }
        return result == -Errnos.ENOENT ? setOfRemoved(request, node) : result;
    }

    /** A removed file that is still open takes a time, and ignores a mode or owner. */
    private int setOfRemoved(FuseRequest request, KnownNode node) {
        RemovedNode removed = removedIfOpen(node);
        // For a directory, ENOENT may be the answer to an unlock.
        if (removed == null || removed.isDirectory() || request.setsSize()) {
            return -Errnos.ENOENT;
        }
        if (request.setsMtime()) {
            removed.setMtime(request.newMtime());
        }
        return 0;
    }

    private static RemovedNode removedIfOpen(KnownNode node) {
        return node.isOpen() && !node.isDisplaced() ? node.awaitRemoved() : null;
    }

    private int truncate(RequestContext context, KnownNode node, long size) {
        if (size < 0) {
            return -Errnos.EFBIG;
        }
        int result = operations.truncate(context.caller(), node.at(), size);
        if (result != -Errnos.ENOENT) {
            return result;
        }
        // A client that does not have the file open used a path, which the kernel must look up
        // again.
        RemovedNode removed = removedIfOpen(node);
        if (removed == null) {
            return -Errnos.ESTALE;
        }
        result = removed.truncate(size);
        cache.retain(removed);
        return result;
    }

    int usage(RequestContext context) {
        context.reply.putUsage(operations.usage());
        return 0;
    }
}
