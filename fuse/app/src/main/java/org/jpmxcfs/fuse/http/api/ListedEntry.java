package org.jpmxcfs.fuse.http.api;

import java.util.Comparator;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import tools.jackson.databind.node.ObjectNode;

/** A file or directory of a listing, and the text by which it is sorted. */
record ListedEntry(String path, String key, Attributes attributes) {
    static final Comparator<ListedEntry> ORDER =
            Comparator.comparing(ListedEntry::key).thenComparing(ListedEntry::path);

    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final int DIGITS_MAX = 20;

    /** A key in which numbers count by their value: 99.conf is before 100.conf. */
    static String numericKey(String text) {
        return NUMBER.matcher(text)
                .replaceAll(n -> "0".repeat(Math.max(0, DIGITS_MAX - n.group().length())) + "$0");
    }

    /** Passes on what is in a directory, or at any depth below it. */
    static void forEachIn(
            Tree tree,
            String directory,
            long inode,
            boolean isDeep,
            BiConsumer<String, Attributes> out) {
        for (Attributes entry : tree.list(inode)) {
            String path = directory.isEmpty() ? entry.name() : directory + '/' + entry.name();
            out.accept(path, entry);
            if (isDeep && entry.isDirectory()) {
                forEachIn(tree, path, entry.inode(), true, out);
            }
        }
    }

    /** The fields that an entry has in every listing. */
    static ObjectNode json(String path, Attributes entry) {
        return ApiJson.object()
                .put("path", Names.toText(path))
                .put("kind", entry.isDirectory() ? "directory" : "file");
    }
}
