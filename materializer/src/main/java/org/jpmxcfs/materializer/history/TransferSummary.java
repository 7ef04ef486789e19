package org.jpmxcfs.materializer.history;

import static org.jpmxcfs.materializer.history.PathChange.ABSENT;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.OpenTransfer;
import org.jpmxcfs.materializer.tree.Tree;

/** The changes of a transfer of the whole state, and why it was adopted. */
public record TransferSummary(
        Transfer.Begun begun, int put, int removed, Map<String, Sizes> sizes) {
    /** Sizes of the node at a path; {@link PathChange#ABSENT} if there is none. */
    public record Sizes(int before, int after) {}

    /** A summary in one line, such as {@code copied from node 2: 2 paths written, 1 removed}. */
    public String text(NodeNames nodes) {
        return "%s: %s written, %d removed"
                .formatted(cause(nodes), Plural.of(put, "path"), removed);
    }

    /** The same without the counts of rows, which include those of locks and states. */
    public String cause(NodeNames nodes) {
        return Bridge.isBegunBy(begun) || Archiver.isGap(begun)
                ? begun.reason()
                : source(nodes) + reason();
    }

    /** Whether it stands for changes that were recorded, and that damage has cost. */
    public boolean isOfDamage() {
        return Bridge.isBegunBy(begun)
                || (Archiver.isGap(begun) && begun.reason().equals(Archiver.DAMAGE_REASON));
    }

    private String source(NodeNames nodes) {
        return switch (begun.source()) {
            case NODE -> "copied from node " + nodes.of(begun.node());
            case DATABASE -> "loaded from config.db";
        };
    }

    private String reason() {
        boolean isExplained =
                begun.source() == Transfer.Source.DATABASE && !begun.reason().isEmpty();
        return isExplained ? " (" + Names.toText(begun.reason()) + ")" : "";
    }

    /** The changed paths that hold configuration, in order. */
    public List<String> configurationPaths() {
        return sizes.keySet().stream()
                .filter(path -> !path.isEmpty() && !BackgroundPaths.isAny(path))
                .sorted()
                .toList();
    }

    /** Applies a part of a transfer. Returns null unless it is a successful commit. */
    static PathChange apply(Replayer replayer, Entry entry) throws IOException {
        Tree tree = replayer.tree();
        OpenTransfer transfer = tree.openTransfer();
        if (!(entry.mutation() instanceof Transfer.Committed) || transfer == null) {
            replayer.apply(entry);
            return null;
        }
        Map<String, Attributes> before = byPath(tree);
        Set<Long> rewritten = rewritten(transfer, tree);
        if (!replayer.apply(entry).isDone()) {
            return null;
        }
        int put = transfer.rows().size() - (transfer.rows().containsKey(0L) ? 1 : 0);
        long removed =
                before.values().stream().filter(old -> tree.get(old.inode()) == null).count();
        Map<String, Sizes> sizes = sizes(before, byPath(tree), rewritten);
        return new PathChange(
                entry.index(),
                entry.index(),
                entry.origin(),
                entry.timeMillis(),
                entry.by(),
                PathChange.Kind.TAKEOVER,
                "",
                null,
                false,
                ABSENT,
                ABSENT,
                new TransferSummary(transfer.begun(), put, (int) removed, sizes));
    }

    private static Map<String, Attributes> byPath(Tree tree) {
        Map<String, Attributes> nodes = new HashMap<>();
        for (Attributes node : tree.entries()) {
            nodes.put(tree.pathOf(node.inode()), node);
        }
        return nodes;
    }

    /**
     * Files whose contents change but not their attributes: an edit with SQL tools often leaves the
     * version of a row unchanged.
     */
    private static Set<Long> rewritten(OpenTransfer transfer, Tree tree) {
        Set<Long> inodes = new HashSet<>();
        for (Transfer.Row row : transfer.rows().values()) {
            Attributes present = tree.get(row.inode());
            if (present != null
                    && !present.isDirectory()
                    && present.size() == row.data().length
                    && !Arrays.equals(tree.content(row.inode()).toBytes(), row.data())) {
                inodes.add(row.inode());
            }
        }
        return inodes;
    }

    private static Map<String, Sizes> sizes(
            Map<String, Attributes> before, Map<String, Attributes> after, Set<Long> rewritten) {
        Map<String, Attributes> all = new TreeMap<>(before);
        all.putAll(after);
        Map<String, Sizes> sizes = new TreeMap<>();
        all.forEach((path, node) -> {
            Attributes old = before.get(path);
            Attributes now = after.get(path);
            if (!Objects.equals(old, now) || rewritten.contains(node.inode())) {
                sizes.put(path, new Sizes(Replayer.size(old), Replayer.size(now)));
            }
        });
        return sizes;
    }
}
