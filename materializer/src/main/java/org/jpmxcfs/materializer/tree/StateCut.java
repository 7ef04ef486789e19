package org.jpmxcfs.materializer.tree;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Set;
import org.jpmxcfs.log.util.Sha256;

/**
 * The state of a tree after one entry, frozen while later entries are applied. It serves to compare
 * nodes by a digest, and to send the state to another node. Unlike the rolling checksum, which
 * covers the history, the digest also detects what memory or the database have lost.
 *
 * <p>Contents that are not in memory are loaded when they are needed, so close it soon. One thread
 * at a time.
 */
public final class StateCut implements AutoCloseable {
    private final long index;
    private final Node[] nodes;
    private final ContentSource source;
    private final Runnable release;

    /** A node as of the cut; its content is null for a directory, or if it is not in memory. */
    public record Node(Attributes attributes, Content content) {}

    /**
     * Freezes the state of a tree. Call it from the thread that calls {@link Tree#apply}. It takes
     * about 0.3 us for each node: 2 ms for a cluster with a thousand guests, and 80 ms for a full
     * tree. The source has the contents that are not in memory, as they are now.
     */
    public StateCut(Tree tree, ContentSource source, Runnable release) {
        this.index = tree.appliedIndex();
        this.source = source;
        this.release = release;
        this.nodes =
                tree.nodes().all().stream()
                        .map(node -> new Node(node.attributes, node.content))
                        .toArray(Node[]::new);
    }

    public long index() {
        return index;
    }

    /**
     * The nodes with these inodes, in no particular order. Each content is loaded when the iterator
     * reaches it.
     */
    public Iterator<Node> nodes(Set<Long> inodes) {
        return Arrays.stream(nodes)
                .filter(node -> inodes.contains(node.attributes.inode()))
                .map(this::loaded)
                .iterator();
    }

    private Node loaded(Node node) {
        boolean isWhole = node.content != null || node.attributes.isDirectory();
        return isWhole ? node : new Node(node.attributes, contentOf(node));
    }

    private Content contentOf(Node node) {
        return node.content != null ? node.content : ContentCache.load(node.attributes, source);
    }

    /**
     * SHA-256 over all attributes and contents, by ascending inode, 32 bytes. Equal trees have
     * equal digests, however they came about, and pmxcfs computes the same digest. Takes about a
     * second for 128 MiB.
     */
    public byte[] digest() {
        return digest(Set.of());
    }

    /** The digest with the contents of some files left out. */
    public byte[] digest(Set<Long> withoutContent) {
        MessageDigest digest = Sha256.begin();
        Node[] sorted = nodes.clone();
        Arrays.sort(
                sorted, (a, b) -> Long.compareUnsigned(a.attributes.inode(), b.attributes.inode()));
        for (Node node : sorted) {
            Attributes attributes = node.attributes;
            digest.update(attributes.toBytes());
            if (attributes.size() > 0 && !withoutContent.contains(attributes.inode())) {
                contentOf(node).forRange(0, attributes.size(), digest::update);
            }
        }
        return digest.digest();
    }

    @Override
    public void close() {
        release.run();
    }
}
