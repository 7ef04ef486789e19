package org.jpmxcfs.fuse.mount.kernel;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.fuse.files.ComputedInodes;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.materializer.tree.ByteSink;
import org.jpmxcfs.materializer.tree.NodeType;

/** Answers the kernel's requests to create, open, read and write files. */
final class FileRequests {
    private static final int O_EXCL = 0200;
    private static final int O_TRUNC = 01000;
    private static final int PAGE_MASK = NativeBuffer.PAGE_BYTES - 1;

    /** Open files at which users other than root get ENFILE. Each takes about 100 bytes. */
    static final int OPEN_COUNT_MAX = 1 << 17;

    private final TreeOperations operations;
    private final KernelCache cache;
    private final NodeRequests nodes;
    private final Map<Long, OpenFile> files = new ConcurrentHashMap<>(); // by handle

    /**
     * A file that a client has open.
     *
     * @param handle from the operations; 0 if they need none
     * @param isCreated whether the file was created by this open
     */
    private record OpenFile(KnownNode node, long handle, boolean isCreated) {}

    FileRequests(TreeOperations operations, KernelCache cache, NodeRequests nodes) {
        this.operations = operations;
        this.cache = cache;
        this.nodes = nodes;
    }

    private boolean areTooManyOpen(RequestContext context) {
        return files.size() >= (context.request.uid() == 0 ? 2 * OPEN_COUNT_MAX : OPEN_COUNT_MAX);
    }

    int open(RequestContext context) {
        if (areTooManyOpen(context)) {
            return -Errnos.ENFILE;
        }
        KnownNode node = cache.known.get(context.request.node());
        if (node == null) {
            return -Errnos.ESTALE;
        }
        return open(context, node, context.request.openFlags(), false);
    }

    // The node counts as open before it is read, so that its content is kept if it is removed
    // meanwhile.
    private int open(RequestContext context, KnownNode node, int flags, boolean isCreated) {
        boolean isWriting = (flags & TreeOperations.O_WRITING) != 0;
        if (!node.opened()) {
            return -Errnos.ESTALE;
        }
        long handle = operations.open(context.caller(), node.at(), flags);
        if (handle >= 0 && !isThere(context, node, isWriting && !isCreated)) {
            handle = -Errnos.ESTALE; // makes the kernel repeat the lookup
        }
        int truncated =
                handle >= 0 && context.request.isTruncatingOpen() ? truncate(context, node) : 0;
        if (truncated < 0) {
            operations.release(handle);
            handle = truncated;
        }
        if (handle < 0) {
            node.closed();
            return (int) handle;
        }
        long opened = RequestContext.newHandle();
        files.put(opened, new OpenFile(node, handle, isCreated));
        context.reply.putOpened(opened, Reply.OPEN_DIRECT | Reply.OPEN_NO_FLUSH);
        return 0;
    }

    private int truncate(RequestContext context, KnownNode node) {
        node.ownChangeBegins();
        try {
            int result = operations.truncate(context.caller(), node.at(), 0);
            return result == -Errnos.ENOENT ? -Errnos.ESTALE : result;
        } finally {
            node.ownChangeEnds();
        }
    }

    // Whether the open can succeed. If the file was removed after the lookup, it can still be read,
    // and a new file can still be written. Only an existing file that is opened for writing must be
    // in the tree.
    private boolean isThere(RequestContext context, KnownNode node, boolean isNeeded) {
        return operations.status(node.at(), context.status) == 0
                || (!isNeeded && node.awaitRemovedBriefly() != null);
    }

    int create(RequestContext context) {
        if (areTooManyOpen(context)) {
            return -Errnos.ENFILE;
        }
        int flags = context.request.openFlags();
        Name name = cache.name(context.request);
        KnownNode node = nodes.createNode(context, name, NodeType.FILE);
        boolean isDone = node != null;
        if (!isDone && context.refusal == -Errnos.EEXIST && (flags & O_EXCL) == 0) {
            // Another client created it a moment ago, which is no error without O_EXCL.
            node = nodes.findNode(context, name, false);
            // This remains the result if the name does not exist, because then the id of the guest
            // is taken.
            context.refusal = -Errnos.EEXIST;
        }
        if (node == null) {
            return context.refusal;
        }
        boolean isTruncated = !isDone && (flags & O_TRUNC) != 0;
        int truncated = isTruncated ? truncateFound(context, node) : 0;
        if (truncated != 0) {
            cache.known.forget(node.id, 1);
            return truncated;
        }
        context.reply.putEntry(
                node.id, cache.nameSeconds(node), context.status, cache.newStatusSeconds(node));
        // As if opened for writing, because a new file is not cached.
        int result = open(context, node, flags | TreeOperations.O_WRITING, isDone);
        if (result != 0) {
            cache.known.forget(node.id, 1);
            return isDone ? NodeRequests.afterChange(result) : result;
        }
        return 0;
    }

    // The kernel takes the file for new, so it requests no truncation, and needs the new size.
    private int truncateFound(RequestContext context, KnownNode node) {
        int result = truncate(context, node);
        return result == 0 ? operations.status(node.at(), context.status) : result;
    }

    /** The file of a request, which is opened again if another process gave it; or null. */
    private OpenFile file(RequestContext context) {
        long handle = context.request.handle();
        OpenFile file = files.get(handle);
        KnownNode node = file == null ? cache.known.get(context.request.node()) : null;
        if (node == null) {
            return file;
        }
        long opened =
                ComputedInodes.includes(node.inode)
                        ? operations.open(context.caller(), node.at(), 0)
                        : 0;
        OpenFile again = new OpenFile(node, Math.max(opened, 0), false);
        file = files.putIfAbsent(handle, again);
        if (file != null) { // another thread was first
            operations.release(again.handle);
            return file;
        }
        if (node.isUncounted()) { // else the other process has counted it
            node.opened();
        }
        return again;
    }

    int read(RequestContext context) {
        OpenFile file = file(context);
        if (file == null) {
            return -Errnos.EBADF;
        }
        long offset = context.request.offset();
        int size = Math.min(context.request.size(), context.reply.room());
        // Whole pages may belong to a memory mapping, even if reads bypass the page cache.
        if (((offset | size) & PAGE_MASK) == 0) {
            file.node.markCached(KnownNode.PAGES);
        }
        return read(file, offset, size, context.byteSink);
    }

    /** Reads what the client sees of an open file. Returns 0 or a negative error number. */
    private int read(OpenFile file, long offset, int size, ByteSink sink) {
        int count = operations.read(file.node.at(), file.handle, offset, size, sink);
        if (count == -Errnos.ENOENT) {
            RemovedNode removed = file.node.awaitRemoved();
            count = removed == null ? -Errnos.ESTALE : removed.read(offset, size, sink);
        }
        return Math.min(count, 0);
    }

    int write(RequestContext context) {
        OpenFile file = file(context);
        if (file == null) {
            return -Errnos.EBADF;
        }
        if (context.request.isRepeated() && ComputedInodes.includes(file.node.inode)) {
            return -Errnos.EIO; // a command to the daemon, which may have been carried out
        }
        return operations.admit(
                context.caller(),
                file.node.at(),
                context.request.descriptorFlags(),
                context.request.size(),
                () -> write(context, file));
    }

    private int write(RequestContext context, OpenFile file) {
        int flags = context.request.descriptorFlags();
        byte[] data = context.request.data();
        if (file.isCreated) {
            data = cutAtLimit(data, context.request.offset());
        }
        int count = write(context, file.node, context.request.offset(), data, flags);
        if (count < 0) {
            return count;
        }
        context.reply.putCount(count);
        return 0;
    }

    // As in pmxcfs, writes through the descriptor that created a file are truncated at the size
    // limit.
    private static byte[] cutAtLimit(byte[] data, long offset) {
        long room = Limits.FILE_BYTES_MAX - offset;
        return room > 0 && room < data.length ? Arrays.copyOf(data, (int) room) : data;
    }

    private int write(RequestContext context, KnownNode node, long offset, byte[] data, int flags) {
        if (node.isDisplaced()) {
            return -Errnos.ENOENT; // the client must learn that its change is lost
        }
        node.ownChangeBegins();
        try {
            int count = operations.write(context.caller(), node.at(), offset, data, flags);
            RemovedNode removed = count == -Errnos.ENOENT ? node.awaitRemoved() : null;
            if (removed != null) {
                boolean isAppend = (flags & TreeOperations.O_APPEND) != 0;
                count = isAppend ? removed.append(data) : removed.write(offset, data);
                cache.retain(removed);
            }
            return count;
        } finally {
            node.ownChangeEnds();
        }
    }

    int release(RequestContext context) {
        OpenFile file = files.remove(context.request.handle());
        if (file != null) {
            operations.release(file.handle);
        }
        KnownNode node = cache.known.get(context.request.node());
        if (node != null) {
            node.closed();
        }
        return 0;
    }
}
