package org.jpmxcfs.fuse.it.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.crash.DiskImage.Content;
import org.jpmxcfs.fuse.it.crash.DiskImage.Inode;
import org.jpmxcfs.log.util.FileTree;

/**
 * The files of a machine, and which part of them a power failure would leave. It is not
 * thread-safe.
 *
 * <p>A file's content is durable as of its last sync. Changes of names become durable in their
 * order, as on ext4 and XFS: at the latest with the next sync of a directory, or of a file that has
 * a new name.
 */
final class TracedDisk {
    /** The directory below the root that a reboot empties. */
    private static final String VOLATILE = "run";

    private static final List<String> PERSISTENT = List.of("lib", "etc");
    private static final List<String> ALL = List.of("lib", "etc", VOLATILE);

    /** The directories below the root, by their mount points on the machine. */
    private static final Map<String, String> MOUNTS =
            Map.of("/var/lib", "lib", "/etc/corosync", "etc", "/run", VOLATILE);

    private static final int READINGS_MAX = 10_000;

    enum Crash {
        /** The kernel keeps all that the processes have written. */
        KILL,
        /** All changes of names have reached the disk, but only the synced contents. */
        POWER_FAILURE,
        /** Only what was synced has reached the disk. */
        POWER_FAILURE_WITH_OLD_NAMES
    }

    /**
     * The state of the disk.
     *
     * @param visible what processes read
     * @param durable what was synced
     */
    record State(DiskImage visible, DiskImage durable) {
        static final State EMPTY = new State(DiskImage.EMPTY, DiskImage.EMPTY);

        State after(Crash crash) {
            return switch (crash) {
                case KILL -> this;
                case POWER_FAILURE -> synced(visible.names());
                case POWER_FAILURE_WITH_OLD_NAMES -> synced(durable.names());
            };
        }

        private State synced(SortedMap<String, Inode> names) {
            SortedMap<String, Inode> kept = new TreeMap<>(names);
            kept.keySet().removeIf(name -> name.startsWith(VOLATILE + "/"));
            DiskImage image = new DiskImage(kept, durable.contents());
            return new State(image, image);
        }
    }

    private final Path root;
    private DiskImage durable = DiskImage.EMPTY;

    /** The numbers that restored files have in {@link #durable}. tmpfs reuses no number. */
    private Map<Long, Long> formerInodes = Map.of();

    /** Files with a failed sync. The kernel counts their pages as written, so no sync helps. */
    private final Set<Long> failedInodes = new HashSet<>();

    /** The root is on a tmpfs, and has the directories of an {@code ObservedMachine}. */
    TracedDisk(Path root) {
        this.root = root;
    }

    /** The path below the root of a file of the machine; empty if it is not on this disk. */
    static Optional<String> nameOf(String path) {
        return MOUNTS.entrySet().stream()
                .filter(mount -> (path + "/").startsWith(mount.getKey() + "/"))
                .map(mount -> mount.getValue() + path.substring(mount.getKey().length()))
                .findAny();
    }

    /** The names of all that a reboot can keep. */
    SortedMap<String, Inode> names() throws IOException {
        return whenSteady(() -> list(PERSISTENT));
    }

    State state() throws IOException {
        return new State(whenSteady(() -> DiskImage.read(root, list(ALL))), durable);
    }

    /** Notes the sync of a file or directory. */
    void sync(long inode) throws IOException {
        long number = formerInodes.getOrDefault(inode, inode);
        if (!failedInodes.contains(inode)) {
            durable = whenSteady(() -> durableAfterSync(number));
        }
    }

    void failSync(long inode) {
        failedInodes.add(inode);
    }

    private DiskImage durableAfterSync(long number) throws IOException {
        SortedMap<String, Inode> names = list(PERSISTENT);
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            Inode inode = name.getValue();
            if (inode.number() == number && inode.isDirectory()) {
                return new DiskImage(names, durable.contents());
            }
            if (inode.number() == number) {
                Map<Long, Content> contents = new HashMap<>(durable.contents());
                contents.put(number, Content.of(root.resolve(name.getKey())));
                boolean isNameNew = !inode.equals(durable.names().get(name.getKey()));
                return new DiskImage(isNameNew ? names : durable.names(), contents);
            }
        }
        return durable; // it is deleted, or volatile
    }

    /** Makes all durable, as {@code sync(1)} does. */
    void syncAll() throws IOException {
        durable = state().visible();
    }

    /** Replaces all files. No process may use them. */
    void restore(State state) throws IOException {
        for (String directory : ALL) {
            try (Stream<Path> files = Files.list(root.resolve(directory))) {
                for (Path file : files.toList()) {
                    FileTree.delete(file);
                }
            }
        }
        formerInodes = state.visible().writeTo(root);
        durable = state.durable();
    }

    private SortedMap<String, Inode> list(List<String> directories) throws IOException {
        SortedMap<String, Inode> names = DiskImage.list(root, directories);
        names.replaceAll((name, found) ->
                new Inode(
                        formerInodes.getOrDefault(found.number(), found.number()),
                        found.isDirectory(),
                        found.mode()));
        return names;
    }

    @FunctionalInterface
    private interface Reading<T> {
        T run() throws IOException;
    }

    /**
     * Reads until two results are equal. While one thread is held, another may still be inside its
     * last call, or store into a mapped file.
     */
    private static <T> T whenSteady(Reading<T> reading) throws IOException {
        Optional<T> previous = Optional.empty();
        for (int i = 0; i < READINGS_MAX; i++) {
            try {
                Optional<T> present = Optional.of(reading.run());
                if (present.equals(previous)) {
                    return present.get();
                }
                previous = present;
            } catch (NoSuchFileException deletedMeanwhile) {
                previous = Optional.empty();
            }
        }
        throw new IOException(
                "the files have changed during each of " + READINGS_MAX + " readings");
    }
}
