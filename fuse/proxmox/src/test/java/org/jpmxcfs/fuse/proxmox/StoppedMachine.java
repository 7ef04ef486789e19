package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.materializer.history.ProgressListener;

/** The tree of a machine below a directory, whose daemon does not run. */
public final class StoppedMachine {
    private StoppedMachine() {}

    /** Its data directory. */
    public static DataDirectory data(Path machine) {
        return new DataDirectory(machine.resolve("var/lib/pve-cluster"));
    }

    @FunctionalInterface
    private interface Work<T> {
        T on(StoppedNode node, SequencedFiles tree) throws IOException;
    }

    private static <T> T open(Path machine, Work<T> work) throws IOException {
        DataDirLock held = DataDirLock.take(data(machine));
        try (StoppedNode node = StoppedNode.open(data(machine), line -> {})) {
            return work.on(node, node.files());
        } finally {
            held.close();
        }
    }

    /** A change of the tree. */
    @FunctionalInterface
    public interface Change {
        /** Makes it. */
        void on(SequencedFiles tree) throws IOException;
    }

    /** Changes the tree. */
    public static void change(Path machine, Change change) throws IOException {
        open(
                machine,
                (node, tree) -> {
                    change.on(tree);
                    return null;
                });
    }

    /** Index of the last entry in its journal. */
    public static long lastIndex(Path machine) throws IOException {
        return open(machine, (node, tree) -> node.lastIndex());
    }

    /** Writes files, with the directories above them. */
    public static void write(Path machine, Map<String, String> files) throws IOException {
        change(
                machine,
                tree -> {
                    for (Map.Entry<String, String> file : files.entrySet()) {
                        String path = file.getKey();
                        tree.makeDirectoriesAbove(path);
                        tree.replace(path, file.getValue().getBytes());
                    }
                });
    }

    /** All files by their paths. */
    public static Map<String, String> files(Path machine) throws IOException {
        return open(
                machine,
                (node, tree) -> {
                    Map<String, String> files = new TreeMap<>();
                    tree.contents(List.of(""), path -> true)
                            .forEach((path, content) -> files.put(path, new String(content)));
                    return files;
                });
    }

    /** Gives another machine the tree as it was after an entry, as if it was killed there. */
    public static void copyAfter(Path machine, long index, Path killed) throws IOException {
        Files.createDirectories(data(killed).path());
        try (OpenPast past = OpenPast.of(data(machine))) {
            past.writeTo(data(killed).database(), Moment.after(index), ProgressListener.NONE);
        }
    }
}
