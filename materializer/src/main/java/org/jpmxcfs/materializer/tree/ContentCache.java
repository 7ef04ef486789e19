package org.jpmxcfs.materializer.tree;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the memory of contents that the database holds. The least recently read ones are evicted
 * first, by the clock algorithm. A content that was written and not read since is evicted as soon
 * as it is flushed: many are never read, or the kernel caches them. Contents that are not flushed
 * yet are not counted here.
 *
 * <p>A hit takes no lock. The lock is held only while a content is added and others are evicted.
 */
final class ContentCache {
    private final ContentSource source;
    private final Nodes nodes;
    private final long bytesMax;
    // The flushed contents in memory, oldest first; guarded by the lock, as is their size.
    private final Map<TreeNode, Content> held = new LinkedHashMap<>();
    private long bytes;

    ContentCache(ContentSource source, Nodes nodes, long bytesMax) {
        this.source = source;
        this.nodes = nodes;
        this.bytesMax = bytesMax;
    }

    /** The current content of a file, cached if wanted; null when it was deleted meanwhile. */
    Content get(TreeNode node, boolean isCached) {
        while (true) {
            Attributes before = node.attributes;
            Content present = node.content;
            if (present != null) {
                if (!node.touched && isCached) {
                    node.touched = true;
                }
                return present;
            }
            Content loaded = Content.of(source.read(node.inode));
            // The loaded content is current only if the file did not change meanwhile.
            if (node.attributes.version() == before.version() && node.content == null) {
                if (nodes.get(node.inode) != node) {
                    return null;
                }
                checkSize(before, loaded);
                if (isCached) {
                    keep(node, before, loaded);
                }
                return loaded;
            }
        }
    }

    /** Where contents that are not in memory are loaded from. */
    ContentSource source() {
        return source;
    }

    /** Loads the content of a file with these attributes without adding it to the cache. */
    static Content load(Attributes attributes, ContentSource source) {
        Content loaded = Content.of(source.read(attributes.inode()));
        checkSize(attributes, loaded);
        return loaded;
    }

    /** The present content of a file; if it is not in memory, it is loaded and not cached. */
    static Content load(TreeNode node, ContentSource source) {
        Content present = node.content;
        return present != null ? present : load(node.attributes, source);
    }

    /** Notes that a content was flushed and may be evicted, unless there is no limit. */
    synchronized void flushed(TreeNode node, Content content) {
        removed(node); // an earlier content
        if (node.touched || bytesMax == Long.MAX_VALUE) {
            hold(node, content);
        } else if (content.capacity() > 0) {
            node.replaceContent(content, null);
        }
    }

    /** Notes that a file was removed; the tree no longer leads to it. */
    synchronized void removed(TreeNode node) {
        Content present = held.remove(node);
        bytes -= present == null ? 0 : present.capacity();
    }

    /** The memory of flushed contents, in bytes. */
    synchronized long bytes() {
        return bytes;
    }

    // Contents are evicted only under this lock. So between this check and the change, the file
    // cannot have been written, flushed and evicted, and a stale content is never added.
    private synchronized void keep(TreeNode node, Attributes before, Content loaded) {
        boolean isPresent =
                node.attributes.version() == before.version() && nodes.get(node.inode) == node;
        if (isPresent && node.replaceContent(null, loaded)) {
            hold(node, loaded);
        }
    }

    private void hold(TreeNode node, Content content) {
        if (content.capacity() == 0) {
            return;
        }
        held.put(node, content);
        bytes += content.capacity();
        // Each is retained once at most, so that busy readers cannot prolong this.
        int chances = held.size();
        while (bytes > bytesMax) {
            TreeNode oldest = held.keySet().iterator().next();
            Content candidate = held.get(oldest);
            removed(oldest);
            if (oldest.touched && chances-- > 0) {
                oldest.touched = false;
                held.put(oldest, candidate);
                bytes += candidate.capacity();
            } else {
                oldest.replaceContent(candidate, null); // unless a later one is not stored yet
            }
        }
    }

    private static void checkSize(Attributes attributes, Content loaded) {
        if (loaded.size() != attributes.size()) {
            throw new IllegalStateException(
                    "inode %s has %s bytes in the database, not %s: it was changed by another program or is damaged"
                            .formatted(
                                    Long.toUnsignedString(attributes.inode()),
                                    loaded.size(),
                                    attributes.size()));
        }
    }
}
