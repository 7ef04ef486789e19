package org.jpmxcfs.fuse.mount.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.DirectoryEntry;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.util.BinarySearch;

/** Answers requests about open directories. */
final class DirectoryRequests {
    private final TreeOperations operations;
    private final KernelCache cache;
    private final NodeRequests nodes;
    private final Map<Long, OpenDirectory> directories = new ConcurrentHashMap<>(); // by handle

    /**
     * A directory that a client has open, with its names when it was last read. They are sorted by
     * inode, and the inode is also the offset to continue from. Another process may have answered
     * the first part of a listing, so it may start at any offset.
     */
    private static final class OpenDirectory {
        private static final int DOTS = 2; // the directory itself and its parent come first

        final KnownNode node;

        final List<DirectoryEntry> entries = new ArrayList<>();
        boolean isRead;

        OpenDirectory(KnownNode node) {
            this.node = node;
        }

        void sort() {
            if (entries.size() > DOTS) {
                entries.subList(DOTS, entries.size())
                        .sort(Comparator.comparingLong(DirectoryEntry::inode));
            }
        }

        /** The offset that continues after an entry. */
        long offsetAfter(int i) {
            return i < DOTS ? i + 1 : entries.get(i).inode() + 1;
        }

        /** Index of the first entry to return at an offset. */
        int indexAt(long offset) {
            return BinarySearch.firstFrom(entries.size(), i -> offsetAfter(i) <= offset);
        }
    }

    DirectoryRequests(TreeOperations operations, KernelCache cache, NodeRequests nodes) {
        this.operations = operations;
        this.cache = cache;
        this.nodes = nodes;
    }

    int open(RequestContext context) {
        KnownNode node = cache.known.get(context.request.node());
        if (node == null) {
            return -Errnos.ESTALE;
        }
        long handle = RequestContext.newHandle();
        directories.put(handle, new OpenDirectory(node));
        context.reply.putOpened(handle, 0);
        return 0;
    }

    int release(RequestContext context) {
        directories.remove(context.request.handle());
        return 0;
    }

    /**
     * Lists as many names as the kernel has space for. For READDIRPLUS, each name comes with its
     * node and attributes.
     */
    int read(RequestContext context) {
        boolean withStatus = context.request.opcode() == Opcode.READDIRPLUS;
        OpenDirectory directory = directory(context);
        if (directory == null) {
            return -Errnos.EBADF;
        }
        synchronized (directory) {
            long offset = context.request.offset();
            if (offset == 0 || !directory.isRead) {
                int result = readNames(directory);
                if (result != 0) {
                    return result;
                }
            }
            context.reply.beginListing(context.request.size());
            boolean hasRoom = true;
            for (int i = directory.indexAt(offset); hasRoom && i < directory.entries.size(); i++) {
                DirectoryEntry entry = directory.entries.get(i);
                hasRoom =
                        (!withStatus || putStatus(context, directory, entry))
                                && context.reply.putName(entry, directory.offsetAfter(i));
            }
            return 0;
        }
    }

    /** The directory that a client has open, also if another process has opened it; or null. */
    private OpenDirectory directory(RequestContext context) {
        long handle = context.request.handle();
        OpenDirectory directory = directories.get(handle);
        KnownNode node = directory == null ? cache.known.get(context.request.node()) : null;
        if (node == null) {
            return directory;
        }
        return directories.computeIfAbsent(handle, id -> new OpenDirectory(node));
    }

    private int readNames(OpenDirectory directory) {
        directory.isRead = true;
        directory.entries.clear();
        int result = operations.list(directory.node.at(), directory.entries);
        directory.sort();
        // A directory that was removed while it was open is empty.
        return result == -Errnos.ENOENT ? 0 : result;
    }

    /** Adds the node and attributes of a name. Returns false if there is no space for the name. */
    private boolean putStatus(
            RequestContext context, OpenDirectory directory, DirectoryEntry entry) {
        Reply reply = context.reply;
        if (!reply.hasRoomForEntry(entry.name())) {
            return false;
        }
        KnownNode node = entry.isDots() ? null : nodes.listed(context, directory.node.inode, entry);
        if (node == null) {
            reply.putNoEntry();
        } else {
            reply.putEntry(
                    node.id, cache.nameSeconds(node), context.status, cache.statusSeconds(node));
        }
        return true;
    }
}
