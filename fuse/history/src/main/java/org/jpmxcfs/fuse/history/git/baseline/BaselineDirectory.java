package org.jpmxcfs.fuse.history.git.baseline;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.NodeLinks;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.UserException;

/**
 * The files of a directory that holds the intended configuration. Contents are taken byte for byte;
 * owners, modes and empty directories have no meaning.
 *
 * @param files contents by the path in the tree
 * @param links paths of what the tree cannot hold, such as links; they are not compared
 * @param skipped what cannot be in the tree, with the reason, a line each
 */
record BaselineDirectory(SortedMap<String, byte[]> files, Set<String> links, List<String> skipped) {
    private static final String GIT = ".git";

    static BaselineDirectory read(Path directory, Predicate<String> isWanted) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new UserException(
                    directory + ": no directory there; name one that holds files as in the mount");
        }
        Reader reader = new Reader(directory.toRealPath(), isWanted);
        Files.walkFileTree(reader.root, reader);
        return new BaselineDirectory(reader.files, reader.unsupported, reader.skipped);
    }

    /** The content of one file in a directory; null if there is no such plain file. */
    static byte[] contentOf(Path directory, String path) throws IOException {
        Path file = directory.resolve(DiskNames.toPath(path));
        return Files.isRegularFile(file) && Files.size(file) <= Limits.FILE_BYTES_MAX
                ? Files.readAllBytes(file)
                : null;
    }

    boolean holds(String path) {
        return files.keySet().stream()
                .anyMatch(file -> file.equals(path) || file.startsWith(path + '/'));
    }

    /** Whether a file of the tree can be compared: it is not where the directory has a link. */
    boolean isComparable(String path) {
        return links.stream().noneMatch(link -> path.equals(link) || path.startsWith(link + '/'));
    }

    private static final class Reader extends SimpleFileVisitor<Path> {
        private final Map<String, String> links = NodeLinks.of("");
        private final SortedMap<String, byte[]> files = new TreeMap<>();
        private final Set<String> unsupported = new HashSet<>();
        private final List<String> skipped = new ArrayList<>();
        private final Path root;
        private final Predicate<String> isWanted;

        Reader(Path root, Predicate<String> isWanted) {
            this.root = root;
            this.isWanted = isWanted;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String path = pathOf(directory);
            if (isOfGit(directory) || path.startsWith(".")) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            if (links.containsKey(path)) {
                skipped.add(path + ": in the tree this is a link; put its files below nodes/");
                return FileVisitResult.SKIP_SUBTREE;
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
            String path = pathOf(file);
            // A copy of a mount has its links, too.
            if (isOfGit(file) || links.containsKey(path) || !isWanted.test(path)) {
                return FileVisitResult.CONTINUE;
            }
            if (!attributes.isRegularFile()) {
                String kind = attributes.isSymbolicLink() ? "a symbolic link" : "no plain file";
                unsupported.add(path);
                skipped.add("%s: %s, which the tree cannot hold".formatted(shown(file), kind));
                return FileVisitResult.CONTINUE;
            }
            if (attributes.size() > Limits.FILE_BYTES_MAX) {
                throw new UserException(
                        "%s has %d bytes, and a file of the tree at most %d; take it out of the directory, or choose others with --only"
                                .formatted(file, attributes.size(), Limits.FILE_BYTES_MAX));
            }
            files.put(path, Files.readAllBytes(file));
            return FileVisitResult.CONTINUE;
        }

        private String pathOf(Path file) {
            return DiskNames.ofPath(root.relativize(file));
        }

        private String shown(Path file) {
            return root.relativize(file).toString();
        }

        private boolean isOfGit(Path file) {
            return !file.equals(root)
                    && file.getFileName().toString().toLowerCase(Locale.ROOT).startsWith(GIT);
        }
    }
}
