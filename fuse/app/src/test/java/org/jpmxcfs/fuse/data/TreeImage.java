package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/** The contents of a tree by path. The path of a directory ends with a slash. */
record TreeImage(Map<String, String> contents) {
    static final TreeImage EMPTY = new TreeImage(Map.of());
    private static final byte PLACEHOLDER = RemovedContent.ofSize(1)[0];

    /** A file of the tree cannot be read. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreadableException(IOException cause) {
            super(cause);
        }
    }

    static TreeImage of(Tree tree) throws UnreadableException {
        Map<String, String> contents = new TreeMap<>();
        for (Attributes node : tree.entries()) {
            String path = tree.pathOf(node.inode());
            if (!node.isDirectory()) {
                contents.put(path, read(tree, node));
            } else if (node.inode() != tree.root().inode()) {
                contents.put(path + "/", "");
            }
        }
        return new TreeImage(contents);
    }

    private static String read(Tree tree, Attributes file) throws UnreadableException {
        try {
            return new String(tree.content(file.inode()).toBytes(), StandardCharsets.ISO_8859_1);
        } catch (UncheckedIOException e) {
            throw new UnreadableException(e.getCause());
        }
    }

    List<String> files() {
        return contents.keySet().stream().filter(path -> !path.endsWith("/")).toList();
    }

    /**
     * Whether commands answer nothing else from it than from another tree. They refuse a file with
     * a placeholder, and whether such a file existed is only inferred.
     */
    boolean answersAs(TreeImage served) {
        List<String> whole =
                contents.keySet().stream()
                        .filter(path -> contents.get(path).indexOf(PLACEHOLDER) < 0)
                        .toList();
        return whole.stream().allMatch(path -> contents.get(path).equals(served.contents.get(path)))
                && contents.keySet().containsAll(served.contents.keySet());
    }

    /** The paths that differ, with the sizes here and there. */
    List<String> differenceTo(TreeImage other) {
        return Stream.concat(contents.keySet().stream(), other.contents.keySet().stream())
                .distinct()
                .filter(path -> !Objects.equals(contents.get(path), other.contents.get(path)))
                .map(path -> "%s (%s, not %s)".formatted(path, sizeOf(path), other.sizeOf(path)))
                .toList();
    }

    private String sizeOf(String path) {
        return contents.containsKey(path) ? contents.get(path).length() + " bytes" : "absent";
    }

    /** Whether it differs from a tree only by the placeholders of removed contents. */
    boolean standsFor(TreeImage whole) {
        return contents.keySet().equals(whole.contents.keySet())
                && files().stream()
                        .allMatch(path -> standsFor(contents.get(path), whole.contents.get(path)));
    }

    /** Whether each file that is more than a placeholder stands for that of a tree. */
    boolean hasOnlyContentsOf(TreeImage whole) {
        return files().stream()
                .filter(path -> contents.get(path).chars().anyMatch(c -> c != PLACEHOLDER))
                .allMatch(path ->
                        standsFor(contents.get(path), whole.contents.getOrDefault(path, "")));
    }

    private static boolean standsFor(String content, String whole) {
        return content.length() == whole.length()
                && IntStream.range(0, whole.length())
                        .allMatch(i ->
                                content.charAt(i) == whole.charAt(i)
                                        || content.charAt(i) == PLACEHOLDER);
    }
}
