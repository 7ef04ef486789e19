package org.jpmxcfs.fuse.mount.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.DirectoryEntry;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.util.BinarySearch;
import org.jpmxcfs.log.util.BoundedCache;

/** Answers requests about open directories. */
final class DirectoryRequests {
    static final int LISTING_BYTES_MAX = 16 << 20;
    static final int ENTRY_BYTES = 64; // the tree owns the name

    private final TreeOperations operations;
    private final KernelCache cache;
    private final NodeRequests nodes;
    private final BoundedCache<Long, Listing> listings =
            new BoundedCache<>(LISTING_BYTES_MAX); // by handle

    /**
     * The names of an open directory when it was last read. They are sorted by inode, and the inode
     * is also the offset to continue from. So a listing can be read again at any offset: after it
     * was evicted, or if another process has answered its first part.
     */
    private record Listing(List<DirectoryEntry> entries) {
        private static final int DOTS = 2; // the directory itself and its parent come first

        Listing {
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
        operations.syncs().answered(context.caller());
        KnownNode node = cache.known.get(context.request.node());
        if (node == null) {
            return -Errnos.ESTALE;
        }
        context.reply.putOpened(RequestContext.newHandle(), 0);
        return 0;
    }

    int release(RequestContext context) {
        listings.remove(context.request.handle());
        return 0;
    }

    /**
     * Lists as many names as the kernel has space for. For READDIRPLUS, each name comes with its
     * node and attributes.
     */
    int read(RequestContext context) {
        boolean withStatus = context.request.opcode() == Opcode.READDIRPLUS;
        KnownNode node = cache.known.get(context.request.node());
        if (node == null) {
            return 0; // a directory that was removed while it was open is empty
        }
        long offset = context.request.offset();
        Listing listing = offset == 0 ? null : listings.get(context.request.handle());
        if (listing == null) {
            List<DirectoryEntry> entries = new ArrayList<>();
            int result = operations.list(node.at(), entries);
            if (result != 0) {
                return result == -Errnos.ENOENT ? 0 : result;
            }
            listing = new Listing(entries);
            listings.put(context.request.handle(), listing, (long) ENTRY_BYTES * entries.size());
        }
        context.reply.beginListing(context.request.size());
        boolean hasRoom = true;
        for (int i = listing.indexAt(offset); hasRoom && i < listing.entries.size(); i++) {
            DirectoryEntry entry = listing.entries.get(i);
            hasRoom =
                    (!withStatus || putStatus(context, node.inode, entry))
                            && context.reply.putName(entry, listing.offsetAfter(i));
        }
        return 0;
    }

    /** Adds the node and attributes of a name. Returns false if there is no space for the name. */
    private boolean putStatus(RequestContext context, long directory, DirectoryEntry entry) {
        Reply reply = context.reply;
        if (!reply.hasRoomForEntry(entry.name())) {
            return false;
        }
        KnownNode node = entry.isDots() ? null : nodes.listed(context, directory, entry);
        if (node == null) {
            reply.putNoEntry();
        } else {
            reply.putEntry(
                    node.id, cache.nameSeconds(node), context.status, cache.statusSeconds(node));
        }
        return true;
    }
}
