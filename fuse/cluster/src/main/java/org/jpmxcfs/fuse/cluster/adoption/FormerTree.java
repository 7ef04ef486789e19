package org.jpmxcfs.fuse.cluster.adoption;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeRecord.Adoption;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.SqlDump;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The tree that a node had before it joined its cluster.
 *
 * @param place where it is stored, for people
 * @param warnings why it may not be the tree that was asked for
 * @param source is open as long as the tree is used
 */
public record FormerTree(Tree tree, String place, List<String> warnings, Closeable source)
        implements AutoCloseable {
    private static final String PUT_ASIDE = "before-join";
    private static final String DUMP = ".sql.gz";

    /** Where a join puts the present tree and history aside, as a data directory of its own. */
    public static Path newDirectory(DataDirectory data, Instant now) {
        return DatedCopy.nameOf(data.path().resolve(PUT_ASIDE), now);
    }

    /**
     * A node that joins a cluster, with its tree and history, if any, put aside.
     *
     * @param directory from {@link #newDirectory}
     * @param hasGuests whether the cluster gets the guests of this tree
     * @param skipped ids of guests that it does not get
     */
    public static NodeRecord putAside(
            DataDirectory data,
            NodeRecord node,
            Path directory,
            boolean hasGuests,
            Map<Long, Long> renumbering,
            Set<Long> skipped) {
        boolean hasTree = data.treeFiles().stream().anyMatch(Files::exists);
        String name = directory.getFileName().toString();
        return node.movingTree(data, directory)
                .withAdoption(hasTree ? new Adoption(name, hasGuests, renumbering, skipped) : null);
    }

    /** The directories that were put aside, the newest first. */
    public static List<Path> putAsideIn(DataDirectory data) throws IOException {
        return newestFirst(data.path(), name -> name.startsWith(PUT_ASIDE + ".")).stream()
                .filter(file -> Files.exists(new DataDirectory(file).database()))
                .toList();
    }

    /** Files whose names end with a time. */
    private static List<Path> newestFirst(Path directory, Predicate<String> isWanted)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> isWanted.test(file.getFileName().toString()))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    /**
     * Finds the newest former tree of a node that has guests: the one that {@code jpmxcfs cluster
     * join} has put aside, the state of the history before that of a cluster replaced it, or a dump
     * of {@code pvecm add}.
     */
    public static FormerTree find(DataDirectory data, String node, ProgressListener progress)
            throws IOException {
        long transfer =
                ReadOnlyJournal.isIn(data.journal()) ? lastTransfer(data, node, progress) : 0;
        if (transfer > 0) {
            return at(
                    new RecordingCheck(data, Optional::empty),
                    Moment.after(transfer - 1),
                    progress);
        }
        List<Path> files = new ArrayList<>(putAsideIn(data));
        files.addAll(newestFirst(data.path().resolve("backup"), name -> name.endsWith(DUMP)));
        for (Path file : files) {
            FormerTree former = in(file);
            if (former.tree.guests().list().stream().anyMatch(g -> g.node().equals(node))) {
                return former;
            }
            former.close();
        }
        throw new UserException(
                "neither the history of %s nor a dump in %s has former guests of %s; name a config.db or a dump with --from=FILE"
                        .formatted(data, data.path().resolve("backup"), Printable.name(node)));
    }

    /** The index of the newest transfer that took guests from the node; 0 if there is none. */
    private static long lastTransfer(DataDirectory data, String node, ProgressListener progress)
            throws IOException {
        try (OpenPast past = OpenPast.of(data)) {
            LiveHistory history = past.history(progress);
            return history.transfers().stream()
                    .filter(transfer -> tookGuests(transfer, node))
                    .mapToLong(PathChange::index)
                    .max()
                    .orElse(0);
        }
    }

    private static boolean tookGuests(PathChange transfer, String node) {
        return transfer.takeover().sizes().entrySet().stream()
                .filter(file -> file.getValue().after() == PathChange.ABSENT)
                .map(file -> GuestPath.parse(file.getKey()))
                .anyMatch(guest -> guest != null && guest.node().equals(node));
    }

    public static FormerTree at(RecordingCheck node, Moment moment, ProgressListener progress)
            throws IOException {
        OpenPast past = OpenPast.of(node.data());
        try {
            PastMoment located = past.locate(moment, node);
            PastState state = past.at(located.index(), progress);
            return new FormerTree(
                    state.tree(),
                    "the history after entry " + state.index(),
                    located.warnings(""),
                    () -> {
                        state.close();
                        past.close();
                    });
        } catch (IOException | RuntimeException e) {
            past.close();
            throw e;
        }
    }

    /**
     * The tree of a database, a directory with one, or a dump that ends with {@code .sql.gz}.
     * Refuses one with hidden files, which may be guests.
     */
    public static FormerTree in(Path file) throws IOException {
        if (!file.toString().endsWith(DUMP)) {
            Path database = Files.isDirectory(file) ? new DataDirectory(file).database() : file;
            HiddenFiles.requireNone(database, HiddenFiles.in(database, true));
            return read(database, file);
        }
        // The database of a dump exists only as long as it is open.
        Path directory = Files.createTempDirectory("jpmxcfs-dump");
        try {
            Path database = new DataDirectory(directory).database();
            SqlDump.restore(file, database);
            Optional<String> refusal =
                    HiddenFiles.describe(
                            file,
                            HiddenFiles.in(database, true),
                            "load it into a new FILE with zcat and sqlite3, run 'jpmxcfs db repair FILE', and name that file with --from");
            if (refusal.isPresent()) {
                throw new UserException(refusal.get());
            }
            return read(database, file);
        } finally {
            FileTree.delete(directory);
        }
    }

    private static FormerTree read(Path database, Path place) throws IOException {
        DatabaseReader reader = DatabaseReader.openEdited(database);
        try {
            Tree tree = reader.loadEdited(new ArrayList<>());
            return new FormerTree(tree, place.toString(), List.of(), reader::close);
        } catch (IOException | RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
