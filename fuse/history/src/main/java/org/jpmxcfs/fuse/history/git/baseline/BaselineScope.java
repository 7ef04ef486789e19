package org.jpmxcfs.fuse.history.git.baseline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jpmxcfs.fuse.files.ProtectedPaths;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.history.git.GitCheckout;
import org.jpmxcfs.fuse.history.git.GitStream;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;

/**
 * The files of the tree that are compared with a directory. Keys, locks and states never are, and
 * guests' configurations only if they are named.
 *
 * @param named files and directories of the tree; empty for the whole tree
 * @param excluded what {@code pull --exclude} leaves out of the directory
 */
record BaselineScope(List<String> named, List<PathGlob> excluded) {
    static BaselineScope of(Path directory, List<String> named) throws IOException {
        GitCheckout.requireTop(directory);
        List<PathGlob> excluded = new ArrayList<>();
        for (String pattern : GitCheckout.excludedIn(directory)) {
            excluded.add(new PathGlob(Names.ofText(pattern)));
        }
        return new BaselineScope(named, excluded);
    }

    boolean includes(String path) {
        if (!mayBeNamed(path) || isNeverWritten(path)) {
            return false;
        }
        return named.isEmpty()
                ? !ProtectedPaths.isOfGuests(path)
                : named.stream().anyMatch(name -> includes(name, path));
    }

    /** Whether a file is meant for the tree at all. */
    boolean mayBeNamed(String path) {
        // At the top, these are the computed files, and in a directory those of git and editors.
        return !path.startsWith(".")
                && !path.toLowerCase(Locale.ROOT).contains("/.git")
                && !GitStream.isForbidden(path)
                && !AtomicWrites.isTemporary(path)
                && excluded.stream().noneMatch(pattern -> pattern.matches(path));
    }

    static boolean isNeverWritten(String path) {
        return ProtectedPaths.isKeyLockOrState(path);
    }

    boolean isWithinNamed(String path) {
        return named.isEmpty() || named.stream().anyMatch(name -> TreePaths.isWithin(path, name));
    }

    private static boolean includes(String name, String path) {
        return TreePaths.isWithin(path, name)
                && (!ProtectedPaths.isOfGuests(path) || ProtectedPaths.isOfGuests(name));
    }
}
