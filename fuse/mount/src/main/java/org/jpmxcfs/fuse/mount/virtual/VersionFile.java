package org.jpmxcfs.fuse.mount.virtual;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.broadcast.StatusEntries;

/** {@code .version}: counters by which clients know which files to read again. */
public final class VersionFile implements VirtualFile {
    private final long startSeconds;
    private final LongSupplier membershipVersion;
    private final Supplier<Tree> trees;
    private final StatusEntries entries;
    private final List<String> unknownFiles;
    private final LastText text = new LastText(this::render);

    /**
     * Creates the file.
     *
     * @param startSeconds start time of this daemon; clients drop their caches when it changes
     * @param membershipVersion counts changes of the cluster's members
     * @param trees provides the present tree
     * @param entries the status entries, whose versions are listed by node and key
     * @param unknownFiles paths that clients cache, too, besides {@link Tree#watchedFiles}
     */
    public VersionFile(
            long startSeconds,
            LongSupplier membershipVersion,
            Supplier<Tree> trees,
            StatusEntries entries,
            List<String> unknownFiles) {
        this.startSeconds = startSeconds;
        this.membershipVersion = membershipVersion;
        this.trees = trees;
        this.entries = entries;
        this.unknownFiles = unknownFiles;
    }

    @Override
    public String name() {
        return ".version";
    }

    @Override
    public boolean showsTree() {
        return true;
    }

    @Override
    public byte[] content() {
        Tree tree = trees.get();
        return text.of(
                membershipVersion.getAsLong(),
                tree.guests().version(),
                tree.watchedFiles().version(),
                unknownFiles.stream().mapToLong(path -> number(tree, path)).sum(),
                entries.version());
    }

    private byte[] render() {
        Tree tree = trees.get();
        Map<String, Long> counters = new LinkedHashMap<>();
        counters.put("starttime", startSeconds);
        counters.put("clinfo", membershipVersion.getAsLong());
        counters.put("vmlist", tree.guests().version());
        counters.putAll(tree.watchedFiles().counts());
        unknownFiles.forEach(path -> counters.put(path, number(tree, path)));
        String status =
                entries.versions().entrySet().stream()
                        .map(node -> status(node.getKey(), node.getValue()))
                        .collect(Collectors.joining(",\n"));
        return PmxcfsJson.bytes(
                "{\n" + PmxcfsJson.lines(counters) + ",\n\"kvstore\": {\n" + status + "}\n}\n");
    }

    private static String status(String node, Map<String, Long> versions) {
        String end = versions.isEmpty() ? "" : "\n";
        return PmxcfsJson.quotedName(node) + ": {\n" + PmxcfsJson.lines(versions) + end + "}\n";
    }

    /** Differs after each change of a file, and is not 0, which would mean that it is unknown. */
    private static long number(Tree tree, String path) {
        Attributes file = tree.find(path);
        return file == null
                ? 1
                : 2L
                        + Integer.toUnsignedLong(
                                Objects.hash(
                                        file.inode(), file.version(), file.writer(), file.mtime()));
    }
}
