package org.jpmxcfs.materializer.tree;

import java.util.List;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Everything that changed in the tree between two drains, to be stored in one transaction. A node
 * that changed often appears once; one that was created and deleted in between does not appear.
 * Contents stay valid while the tree changes.
 *
 * @param root the root's attributes: version, writer and mtime of the whole tree
 * @param appliedIndex journal index of the last entry in these changes
 * @param rows nodes that are new or changed, without the root, in no particular order
 * @param deleted inodes whose rows must be deleted before the others are stored, because a transfer
 *     may reuse an inode; some may never have been stored
 * @param logDroppedThrough cluster log lines up to this uid are no longer kept
 */
public record Changes(
        Attributes root,
        long appliedIndex,
        long checksum,
        List<Row> rows,
        List<Long> deleted,
        List<LogLine> logLines,
        long logDroppedThrough,
        List<RequestLedger.Row> ledger,
        long bytes) {
    /** A node that must be stored; its content is null if the stored one is still right. */
    public record Row(Attributes attributes, Content content) {
        public boolean isContentUnchanged() {
            return content == null;
        }
    }
}
