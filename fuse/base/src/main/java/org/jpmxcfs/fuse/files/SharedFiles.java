package org.jpmxcfs.fuse.files;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Files of the tree, accessed inside the daemon or through its mount. Paths have no slash at either
 * end. The message of an exception is one line with a remedy.
 */
public interface SharedFiles {
    enum Kind {
        NOTHING,
        FILE,
        DIRECTORY
    }

    Kind kind(String path) throws IOException;

    /** The number of what is at a path, which nothing else ever gets; 0 if nothing is there. */
    long inode(String path) throws IOException;

    /** The names in a directory, in no particular order; none where there is no directory. */
    List<String> list(String directory) throws IOException;

    Optional<byte[]> read(String path) throws IOException;

    /** As {@link #read}, but also empty where a directory is. */
    default Optional<byte[]> readIfFile(String path) throws IOException {
        return kind(path) == Kind.FILE ? read(path) : Optional.empty();
    }

    /** The contents of all wanted files at or below some paths, by path. */
    default SortedMap<String, byte[]> contents(Collection<String> paths, Predicate<String> isWanted)
            throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (String path : filePaths(paths, isWanted)) {
            read(path).ifPresent(found -> files.put(path, found)); // it may disappear at any time
        }
        return files;
    }

    /** The paths of all wanted files at or below some paths. */
    default SortedSet<String> filePaths(Collection<String> paths, Predicate<String> isWanted)
            throws IOException {
        SortedSet<String> files = new TreeSet<>();
        Deque<String> left = new ArrayDeque<>(paths);
        while (!left.isEmpty()) {
            String path = left.pop();
            Kind kind = path.isEmpty() || isWanted.test(path) ? kind(path) : Kind.NOTHING;
            if (kind == Kind.FILE) {
                files.add(path);
            } else if (kind == Kind.DIRECTORY) {
                list(path).forEach(name -> left.push(path.isEmpty() ? name : path + '/' + name));
            }
        }
        return files;
    }

    /** All paths at or below one, each directory after what is in it. */
    default List<String> pathsFrom(String path) throws IOException {
        List<String> paths = new ArrayList<>();
        for (String name : list(path)) {
            paths.addAll(pathsFrom(path + '/' + name));
        }
        if (kind(path) != Kind.NOTHING) {
            paths.add(path);
        }
        return paths;
    }

    /**
     * Gives a file a content at one instant, whether it is there or not.
     *
     * @throws java.nio.file.FileAlreadyExistsException when it is the configuration of a guest that
     *     is elsewhere
     */
    void replace(String path, byte[] content) throws IOException;

    /** Returns false when something of that name is there already. */
    boolean makeDirectory(String path) throws IOException;

    default void makeDirectoriesAbove(String path) throws IOException {
        for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
            if (kind(path.substring(0, end)) == Kind.NOTHING) {
                makeDirectory(path.substring(0, end));
            }
        }
    }

    /** Removes a file or an empty directory. One of several callers at once gets true. */
    boolean delete(String path) throws IOException;

    /** Renames a file unless the new path is taken. One of several callers at once gets true. */
    boolean move(String from, String to) throws IOException;

    /** Sets the time of a lock directory: the present renews it, 0 asks for its release. */
    void setLockTime(String path, long seconds) throws IOException;

    /**
     * Runs work that reads many files, such as planning. Where each look at the tree is a round
     * trip, it takes one for all reads up to the first write. The work's files stay valid
     * afterwards, and then see each change again.
     */
    default <T> T readInOneLook(ClusterLock.Work<T> work) throws IOException {
        return work.run(this);
    }
}
