package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDigest;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/** Takes over one part of a {@link Gap}, so that the history shows it with its own author. */
public final class PartialTransfer {
    private PartialTransfer() {}

    /** The transfer that gives the files of a part their new state; none if a directory is new. */
    public static List<Transfer> of(Gap.Part part, Tree present, Tree wanted, String reason) {
        Claim last = part.last().claim();
        WireRow root = WireRow.root(last.version(), part.last().node(), last.seconds());
        TreeIndex index = indexOf(present).with(root, root);
        List<WireRow> rows = new ArrayList<>(List.of(root));
        List<Long> dropped = new ArrayList<>();
        for (String path : part.paths()) {
            Attributes old = present.find(path);
            if (old != null) {
                dropped.add(old.inode());
                index = index.without(old.inode(), root);
            }
        }
        for (String path : part.paths()) {
            Attributes file = wanted.find(path);
            if (file != null) {
                if (!wanted.pathOf(file.parent()).equals(present.pathOf(file.parent()))) {
                    return List.of();
                }
                WireRow row = row(file, wanted);
                rows.add(row);
                dropped.remove(Long.valueOf(file.inode()));
                index = index.with(row, root);
            }
        }
        List<Transfer> transfer = new ArrayList<>();
        transfer.add(
                new Transfer.Begun(
                        Transfer.Source.DATABASE, 0, present.version(), reasonOf(part, reason)));
        rows.forEach(row -> transfer.add(row.toTransfer()));
        transfer.addAll(Transfer.Dropped.of(dropped.stream().mapToLong(Long::longValue).toArray()));
        transfer.add(new Transfer.Committed(Sha256.of(index.encode())));
        return List.copyOf(transfer);
    }

    /** An entry has one author, so several are listed in the reason. */
    private static String reasonOf(Gap.Part part, String reason) {
        String text =
                part.by().isKnown()
                        ? reason
                        : reason + ", by " + String.join(" and ", part.names());
        return text.substring(0, Math.min(text.length(), Limits.LOG_TEXT_BYTES_MAX));
    }

    private static WireRow row(Attributes file, Tree tree) {
        return new WireRow(
                file.inode(),
                file.parent(),
                file.version(),
                file.writer(),
                file.mtime(),
                file.size(),
                WireRow.FILE,
                file.name(),
                tree.content(file.inode()).toBytes());
    }

    private static TreeIndex indexOf(Tree tree) {
        try {
            return TreeIndex.decode(TreeDigest.of(tree));
        } catch (MalformedException impossible) {
            throw new IllegalStateException("the index of the own tree", impossible);
        }
    }
}
