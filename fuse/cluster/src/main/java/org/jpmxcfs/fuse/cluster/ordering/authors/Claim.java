package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * States who has taken one path from one state to the next. A version alone does not identify a
 * step, because a cluster uses versions again after a split or a restoration.
 *
 * @param version of the tree after the step
 * @param seconds the time of the step, since 1970
 * @param before the {@linkplain #fingerprint fingerprint} of the path before the step
 * @param after that after the step
 * @param requestEnd if pveproxy's log has named the user, the version of the last step of that
 *     request; otherwise 0. It tells two requests with the same text apart.
 * @param client the address that the request came from; empty if it is unknown
 */
public record Claim(
        long version,
        long seconds,
        int before,
        int after,
        Author by,
        long requestEnd,
        String client) {
    /** A claim without an address. */
    public Claim(long version, long seconds, int before, int after, Author by, long requestEnd) {
        this(version, seconds, before, after, by, requestEnd, "");
    }

    /** A checksum of a path and its attributes, the same on all nodes. It omits the content. */
    static int fingerprint(Tree tree, String path) {
        CRC32C checksum = new CRC32C();
        checksum.update(Names.toBytes(path));
        Attributes node = tree.find(path);
        if (node != null) {
            checksum.update(
                    ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                            .putLong(node.version())
                            .putLong(node.mtime())
                            .putInt(node.writer())
                            .flip());
        }
        return (int) checksum.getValue();
    }

    boolean isOfSameStep(Claim other) {
        return version == other.version && before == other.before && after == other.after;
    }

    boolean hasAuthorOf(Claim other) {
        return by.equals(other.by) && requestEnd == other.requestEnd;
    }

    /** Whether pveproxy's log may still add the user or the address. */
    boolean awaitsRequest() {
        return by.isApiWorker() && requestEnd == 0 && client.isEmpty();
    }

    Claim madeBy(Author author, long end, String address) {
        return new Claim(version, seconds, before, after, author, end, address);
    }
}
