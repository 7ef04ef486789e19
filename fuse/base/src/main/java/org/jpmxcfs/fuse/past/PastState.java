package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Permissions;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;

/** The tree as of one entry, in memory. */
public record PastState(Timeline timeline, Replayer replayer) implements AutoCloseable {
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rwx------");

    public long index() {
        return replayer.tree().appliedIndex();
    }

    public Tree tree() {
        return replayer.tree();
    }

    /** The name in this state of a file that had this path before or has it later. */
    public String nameOf(String path) throws IOException {
        timeline.requireKept(path, index());
        return findName(path).orElseThrow(() -> notThere(path, index()));
    }

    public static NotThereException notThere(String path, long index) {
        return new NotThereException(
                "%s was not there after entry %s; 'jpmxcfs history PATH' shows when it was"
                        .formatted(Printable.path(path), index));
    }

    /** As {@link #nameOf}; empty if it was not there. */
    public Optional<String> findName(String path) throws IOException {
        if (tree().find(path) != null) {
            return Optional.of(path);
        }
        String other = timeline.history(ProgressListener.NONE).nameAt(path, index());
        return tree().find(other) == null ? Optional.empty() : Optional.of(other);
    }

    public Optional<byte[]> content(String path) {
        return content(tree(), path);
    }

    public List<Attributes> list(String directory) {
        Attributes entry = tree().find(directory);
        return entry == null || !entry.isDirectory() ? List.of() : tree().list(entry.inode());
    }

    /** Where each guest is configured, by its id. */
    public Map<Long, GuestPath> guests() {
        Map<Long, GuestPath> guests = new HashMap<>();
        for (Attributes node : list("nodes")) {
            for (GuestType type : GuestType.values()) {
                String directory = GuestPath.NODES + node.name() + "/" + type.directory();
                for (Attributes file : list(directory)) {
                    GuestPath guest = GuestPath.parse(directory + "/" + file.name());
                    if (guest != null && !file.isDirectory()) {
                        guests.put(guest.id(), guest);
                    }
                }
            }
        }
        return guests;
    }

    public static Optional<byte[]> content(Tree tree, String path) {
        Attributes entry = tree.find(path);
        return entry == null || entry.isDirectory()
                ? Optional.empty()
                : Optional.of(tree.contentOnce(entry.inode()).toBytes());
    }

    static void requireEmpty(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> present = Files.isDirectory(root) ? Files.list(root) : Stream.of(root)) {
            if (present.findAny().isPresent()) {
                throw new UserException(
                        root + " is not an empty directory; name a new or empty one");
            }
        }
    }

    /** Returns the files that are left out, because their content was removed from the history. */
    List<String> exportTo(Path root, String path) throws IOException {
        List<String> leftOut = new ArrayList<>();
        String name = nameOf(path);
        // The directory is private until all files have their modes.
        Files.createDirectories(root);
        Files.setPosixFilePermissions(root, PRIVATE);
        if (name.isEmpty()) {
            exportBelow(root, "", 0, leftOut);
        } else {
            Files.createDirectories(root.resolve(DiskNames.toPath(name)).getParent());
            export(root, name, tree().find(name), leftOut);
        }
        return leftOut;
    }

    private void exportBelow(Path root, String directory, long inode, List<String> leftOut)
            throws IOException {
        for (Attributes entry : tree().list(inode)) {
            String name = directory.isEmpty() ? entry.name() : directory + '/' + entry.name();
            export(root, name, entry, leftOut);
        }
    }

    private void export(Path root, String name, Attributes entry, List<String> leftOut)
            throws IOException {
        Path path = root.resolve(DiskNames.toPath(name));
        int mode;
        if (entry.isDirectory()) {
            Files.createDirectory(path);
            exportBelow(root, name, entry.inode(), leftOut);
            mode = Permissions.ofDirectory(name, true);
        } else {
            byte[] content = tree().contentOnce(entry.inode()).toBytes();
            if (RemovedContent.isIn(content)) {
                leftOut.add(name);
                return;
            }
            Files.write(path, content);
            mode = Permissions.ofFile(name, true);
        }
        Files.setAttribute(path, "unix:mode", mode);
        Files.setLastModifiedTime(path, FileTime.from(entry.mtime(), TimeUnit.SECONDS));
    }

    @Override
    public void close() {
        replayer.close();
    }
}
