package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;
import org.jpmxcfs.materializer.sqlite.HiddenRows;
import org.jpmxcfs.materializer.sqlite.SkippedFile;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules and messages for a database with files that its tree lacks.
 *
 * <p>Such a database is refused, unless a node has served it already. That node keeps its tree: the
 * files move to a {@link HiddenFilesCopy}, and {@code health} names them until a repair.
 */
public final class HiddenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(HiddenFiles.class);

    private HiddenFiles() {}

    /** Whether a node has served the database, and no other program has written it since. */
    static boolean isServed(DatabaseOrigin origin) {
        return origin.kind() == DatabaseOrigin.Kind.OURS
                && origin.position().journalId().isPresent();
    }

    /**
     * Why a node must not start from a database; empty if it may.
     *
     * @param readable the node's database, or a copy of it
     * @param hasJournal whether the start records the database's tree in a journal
     */
    public static Optional<String> refusalOfStart(
            DataDirectory data, Path readable, DatabaseOrigin origin, boolean hasJournal) {
        if (isServed(origin)) {
            return Optional.empty();
        }
        return describe(data.database(), in(readable, hasJournal), stoppedRepair(data));
    }

    /** Refuses a database outside a node that hides these files. */
    public static void requireNone(Path database, List<SkippedFile> hidden) throws UserException {
        Optional<String> refusal = describe(database, hidden, repairOf(database));
        if (refusal.isPresent()) {
            throw new UserException(refusal.get());
        }
    }

    /** The hidden files of a database. One that cannot be read has none, and fails when used. */
    public static List<SkippedFile> in(Path database, boolean isForJournal) {
        try {
            return (isForJournal ? HiddenRows.ofEdited(database) : HiddenRows.of(database)).files();
        } catch (StoreException e) {
            LOG.debug("{}: cannot look for hidden files", database, e);
            return List.of();
        }
    }

    /** Names the files that a database hides, and the remedy; empty if there are none. */
    public static Optional<String> describe(
            Path database, List<SkippedFile> hidden, String remedy) {
        return hidden.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s has duplicate, orphaned or invalid rows, which hide %s; %s"
                                .formatted(database, names(hidden), remedy));
    }

    /**
     * Names the files that a node's tree lacks, and the remedy; empty if there are none.
     *
     * @param inDatabase hidden files that may have no copy
     */
    public static Optional<String> warning(
            DataDirectory data, List<SkippedFile> inDatabase, String remedy) {
        List<SkippedFile> hidden = new ArrayList<>(inDatabase);
        try {
            for (HiddenFilesCopy copy : HiddenFilesCopy.in(data.path())) {
                hidden.addAll(copy.files());
            }
        } catch (StoreException e) {
            return Optional.of("the copy of hidden files cannot be read: " + e.symptom());
        } catch (IOException e) {
            LOG.debug("{}: cannot look for copies of hidden files", data, e);
        }
        return hidden.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the tree lacks %s, which duplicate, orphaned or invalid rows of config.db have hidden; %s"
                                .formatted(names(hidden.stream().distinct().toList()), remedy));
    }

    private static String names(List<SkippedFile> hidden) {
        return "%s (%s)"
                .formatted(
                        Plural.of(hidden.size(), "file"),
                        Printable.names(hidden.stream().map(SkippedFile::label).sorted().toList()));
    }

    /** The remedy for a database outside a node. */
    public static String repairOf(Path database) {
        return "run 'jpmxcfs db repair %s', which loses no file".formatted(ShellWord.of(database));
    }

    /** The remedy for a running node of a cluster. */
    public static String repairOf(DataDirectory data) {
        return "run 'jpmxcfs db repair --data-dir %s', which loses no file"
                .formatted(ShellWord.of(data.path()));
    }

    /** The remedy for any other node. */
    public static String stoppedRepair(DataDirectory data) {
        return "with the daemon stopped, " + repairOf(data);
    }

    /** Moves the hidden files of a database that is not in use to a copy in a data directory. */
    public static void setAside(Path database, DataDirectory data) throws IOException {
        if (!in(database, false).isEmpty()) {
            try (SqliteStore store = SqliteStore.open(database)) {
                HiddenRows hidden = HiddenRows.of(database);
                HiddenFilesCopy.keep(hidden, data.path());
                store.discard(hidden);
            }
        }
    }

    /** A rebuilt database may lack the hidden rows, so the base may be the last file with them. */
    static void keepThoseOfBase(DataDirectory data) throws StoreException {
        if (Files.exists(data.base()) && !in(data.base(), false).isEmpty()) {
            HiddenFilesCopy.keep(HiddenRows.of(data.base()), data.path());
        }
    }

    /**
     * Completes the opening of a node with hidden rows: deletes them from the base, too, and ends
     * the warning about files that the tree has by now. The next start repeats what fails.
     */
    static void settle(DataDirectory data, Materializer opened) {
        try {
            if (!opened.hasSkippedRows() && HiddenFilesCopy.in(data.path()).isEmpty()) {
                return;
            }
            // If an earlier version has revealed the rows, the base needs them to reach the tree.
            HiddenRows ofBase = HiddenRows.of(data.base());
            if (ofBase.areAbsentFrom(opened.tree())) {
                HiddenFilesCopy.keep(ofBase, data.path());
                DatabaseRebuild.discard(data.base(), ofBase);
            }
            SharedFiles tree = new SequencedFiles(opened::tree, null);
            for (HiddenFilesCopy copy : HiddenFilesCopy.in(data.path())) {
                if (opened.store().file().equals(data.database())
                        && new HiddenFilesPlan(List.of(copy), tree).moves().isEmpty()) {
                    copy.markRepaired();
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{}: hidden rows may stay in this file: {}", data.base(), e.getMessage());
        }
    }
}
