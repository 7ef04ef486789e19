package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The differences of a file, or of all files below a directory, between two moments.
 *
 * @param files the files that differ, by name
 * @param further paths of files that may differ, too, which were left out for their size
 */
public record Comparison(long from, long to, List<FileDifference> files, List<String> further) {

    /** The files at or below a path, by what follows it in their own. */
    private record Files(Tree tree, String root, SortedMap<String, Attributes> byName) {
        void add(String path, Attributes entry, Predicate<String> isWanted) {
            if (entry.isDirectory()) {
                for (Attributes child : tree.list(entry.inode())) {
                    if (!AtomicWrites.isTemporary(child.name())) {
                        add((path.isEmpty() ? "" : path + '/') + child.name(), child, isWanted);
                    }
                }
            } else if (isWanted.test(path)) {
                byName.put(path.substring(root.length()), entry);
            }
        }

        int size(String name) {
            return byName.containsKey(name) ? byName.get(name).size() : 0;
        }

        byte[] content(String name) {
            Attributes file = byName.get(name);
            return file == null ? null : tree.contentOnce(file.inode()).toBytes();
        }
    }

    /** Compares the states after two entries. Loads only so many bytes. */
    public static Comparison of(
            OpenPast past,
            String path,
            long first,
            long last,
            Predicate<String> isWanted,
            long bytesMax,
            ProgressListener progress)
            throws IOException {
        Timeline timeline = past.timeline();

        PastFiles pastFiles = new PastFiles(timeline, progress);
        Optional<PathVersion> before = pastFiles.underAnyName(path, first);
        Optional<PathVersion> after = pastFiles.underAnyName(path, last);
        if (Stream.of(before, after).flatMap(Optional::stream).noneMatch(isAt(path))) {
            requireKnown(past, path);
        }
        Comparison comparison = new Comparison(first, last, new ArrayList<>(), new ArrayList<>());
        if (Stream.of(before, after)
                .flatMap(Optional::stream)
                .noneMatch(PathVersion::isDirectory)) {
            comparison.addFile(path, before, after, isWanted, bytesMax);
            return comparison;
        }
        try (PastState earlier = past.at(first, progress);
                PastState later = past.at(last, progress)) {
            Predicate<String> isShown = isWanted.and(file -> timeline.isKept(file, first));
            comparison.add(files(earlier, path, isShown), files(later, path, isShown), bytesMax);
            return comparison;
        }
    }

    private static Predicate<PathVersion> isAt(String path) {
        return node -> node.path().equals(path);
    }

    /** Files in which a guest that has migrated is one file, and not a deleted and a new one. */
    public static List<FileDifference> withMigrations(List<FileDifference> files) {
        Map<Long, FileDifference> left = new HashMap<>();
        for (FileDifference file : files) {
            GuestPath guest = GuestPath.parse(file.pathBefore());
            if (guest != null && file.after() == null) {
                left.put(guest.id(), file);
            }
        }
        List<FileDifference> joined = new ArrayList<>();
        Set<String> leftPaths = new HashSet<>();
        for (FileDifference file : files) {
            GuestPath guest = file.before() == null ? GuestPath.parse(file.pathAfter()) : null;
            FileDifference old = guest == null ? null : left.get(guest.id());
            if (old == null) {
                joined.add(file);
            } else {
                joined.add(
                        new FileDifference(
                                old.pathBefore(), old.before(), file.pathAfter(), file.after()));
                leftPaths.add(old.pathBefore());
            }
        }
        joined.removeIf(file -> file.after() == null && leftPaths.contains(file.pathBefore()));
        return joined;
    }

    private static void requireKnown(OpenPast past, String path) throws IOException {
        LiveHistory history = past.history(ProgressListener.NONE);
        if (!history.knows(path)) {
            throw new UserException(
                    Printable.path(path)
                            + ": the history has no such file, directory, guest or object; 'jpmxcfs history .' shows what there is");
        }
    }

    private static Files files(PastState then, String path, Predicate<String> isWanted)
            throws IOException {
        Tree tree = then.tree();
        Attributes named = then.findName(path).map(tree::find).orElse(null);
        // The history of a directory contains paths below it, which are not names of the directory.
        String root = named == null || named.isDirectory() ? path : tree.pathOf(named.inode());
        Attributes entry = tree.find(root);
        Files files = new Files(tree, root, new TreeMap<>());
        if (entry != null) {
            files.add(root, entry, isWanted);
        }
        return files;
    }

    private void addFile(
            String path,
            Optional<PathVersion> before,
            Optional<PathVersion> after,
            Predicate<String> isWanted,
            long bytesMax) {
        Predicate<PathVersion> isShown = file -> isWanted.test(file.path());
        byte[] old = before.filter(isShown).flatMap(PathVersion::content).orElse(null);
        byte[] now = after.filter(isShown).flatMap(PathVersion::content).orElse(null);
        if (Arrays.equals(old, now)) {
            return;
        }
        String pathAfter = after.map(PathVersion::path).orElse(path);
        if ((old == null ? 0 : old.length) + (now == null ? 0 : now.length) > bytesMax) {
            further.add(pathAfter);
        } else {
            String pathBefore = before.map(PathVersion::path).orElse(path);
            files.add(new FileDifference(pathBefore, old, pathAfter, now));
        }
    }

    private void add(Files before, Files after, long bytesMax) {
        TreeSet<String> names = new TreeSet<>(before.byName.keySet());
        names.addAll(after.byName.keySet());
        // Without a change in between, the content is the same, too.
        names.removeIf(name -> Objects.equals(before.byName.get(name), after.byName.get(name)));
        long bytes = 0;
        for (String name : names) {
            int size = before.size(name) + after.size(name);
            if (bytes + size > bytesMax) {
                further.add(after.root + name);
                continue;
            }
            byte[] old = before.content(name);
            byte[] now = after.content(name);
            if (!Arrays.equals(old, now)) {
                bytes += size;
                files.add(new FileDifference(before.root + name, old, after.root + name, now));
            }
        }
    }
}
