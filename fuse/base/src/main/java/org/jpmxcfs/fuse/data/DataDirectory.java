package org.jpmxcfs.fuse.data;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.ArchiveFiles;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;

/** The directory where a node keeps its state: the one place that knows the names of its files. */
public record DataDirectory(Path path) {
    static final String LOCK_FILE = ".pmxcfs.lockfile";

    public static final DataDirectory OF_SYSTEM =
            new DataDirectory(Path.of("/var/lib/pve-cluster"));

    /** That of a node which follows a running pmxcfs. */
    public static final DataDirectory OBSERVED =
            new DataDirectory(Path.of("/var/lib/jpmxcfs/observed"));

    /** Where a user's daemon keeps its data unless an option names another directory. */
    public static DataDirectory of(DaemonUser user) {
        return user.isRoot() ? OF_SYSTEM : new DataDirectory(user.stateDir().resolve("data"));
    }

    /** The default of commands: this user's directory if it exists, otherwise the system's. */
    public static DataDirectory usual() {
        DataDirectory own = of(DaemonUser.CURRENT);
        return Files.isDirectory(own.path) ? own : OF_SYSTEM;
    }

    /**
     * Refuses a new data directory inside that of another node, which would move, delete or reject
     * it. One that holds a tree is accepted, such as {@code before-join.DATE}, and so are the
     * default ones.
     */
    void requireOutsideOtherNodes() throws IOException {
        if (hasTree() || List.of(OF_SYSTEM, OBSERVED, of(DaemonUser.CURRENT)).contains(this)) {
            return;
        }
        Optional<DataDirectory> outer = around(path);
        if (outer.isPresent()) {
            throw new UserException(
                    "%s is inside the data directory %s of another node; choose a --data-dir outside it"
                            .formatted(path, outer.get()));
        }
    }

    /** The data directory of a node that a path lies below. The path need not exist. */
    public static Optional<DataDirectory> around(Path place) throws IOException {
        Path real = MountPoints.withoutLinks(place.toAbsolutePath());
        for (Path above = real.getParent(); above != null; above = above.getParent()) {
            DataDirectory outer = new DataDirectory(above);
            // In a directory such as /tmp, any user can create these files.
            if (Files.exists(outer.lockFile())
                    && outer.hasTree()
                    && !Files.getPosixFilePermissions(above).contains(OTHERS_WRITE)) {
                return Optional.of(outer);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether a file is part of the node's tree, history, identity or locks, or of a dated copy of
     * these, also through a link. A missing file is, if it has such a name.
     */
    public boolean holds(Path file) throws IOException {
        Path real = MountPoints.withoutLinks(file.toAbsolutePath());
        List<Path> parts = new ArrayList<>(treeFiles());
        parts.addAll(List.of(node(), cluster(), lockFile(), ownLockFile(), holder()));
        for (Path part : parts) {
            if (real.startsWith(MountPoints.withoutLinks(part.toAbsolutePath()))
                    || (Files.exists(real) && Files.exists(part) && Files.isSameFile(real, part))) {
                return true;
            }
        }
        Path own = MountPoints.withoutLinks(path.toAbsolutePath());
        return Files.exists(real)
                && real.startsWith(own)
                && DatedCopy.isOne(own.relativize(real).getName(0));
    }

    private boolean hasTree() {
        return Stream.of(database(), journal(), cluster()).anyMatch(Files::exists);
    }

    /** The database: a view of the journal, as the original has it. */
    public Path database() {
        return path.resolve("config.db");
    }

    public Path journal() {
        return path.resolve("journal");
    }

    public ArchiveFiles archive() {
        return new ArchiveFiles(journal());
    }

    /**
     * Exists from when a reader has met damage in the journal until the daemon has looked at it.
     */
    public Path damageMark() {
        return journal().resolve(".damage-seen");
    }

    /** Asks the daemon to repair the journal. Any process may call it. */
    public void markDamage() {
        try {
            Files.write(damageMark(), new byte[0]);
        } catch (IOException readOnlyOrFull) {
            // The reader's own error names the file and the remedy.
        }
    }

    /** Holds what {@code journal verify} has found, until a repair or the next check. */
    public Path damageNote() {
        return journal().resolve(".damage-found");
    }

    /** Stores the findings of a check for {@code health}. Unlike a mark, it starts no repair. */
    public void noteFindings(List<String> findings) {
        try {
            if (findings.isEmpty()) {
                Files.deleteIfExists(damageNote());
            } else {
                Files.writeString(damageNote(), findings.get(0));
            }
        } catch (IOException readOnlyOrFull) {
            // The check itself has printed them.
        }
    }

    /** The {@link #damageNote} with its remedy. */
    public Optional<String> foundDamage() {
        try {
            return Optional.of(
                    "'jpmxcfs journal verify' has found damage (%s): put the file back from a backup and verify again, or stop the daemon and run 'jpmxcfs journal repair'"
                            .formatted(Files.readString(damageNote())));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /** Names the journal if it has an archive, so that the loss of that directory is noticed. */
    public Path archiveMark() {
        return path.resolve(".archived");
    }

    /** The history as objects and settings. It goes wherever the journal and its index go. */
    public Path view() {
        return HistoryIndex.in(journal()).resolve("objects.db");
    }

    /** What {@code check} remembers of the changes that caused its findings. */
    public Path findingOrigins() {
        return view().resolveSibling("origins.json");
    }

    /** Which entries are one change. Unlike the view, it cannot be derived again. */
    public Path changeBounds() {
        return journal().resolve(".changes/bounds.db");
    }

    /** The state that the journal begins with. */
    public Path base() {
        return path.resolve("base.db");
    }

    /** What the tree and its history consist of: files, and the directory of the journal. */
    public List<Path> treeFiles() {
        return List.of(
                path.resolve("config.db-shm"),
                path.resolve("config.db-wal"),
                path.resolve("config.db-journal"),
                path.resolve("config.db-failed"),
                database(),
                fingerprint(),
                reached(),
                journal(),
                base());
    }

    /** What follows a switch between observer and service. The journal is last. */
    List<Path> historyFiles() {
        List<Path> files = new ArrayList<>(List.of(base(), dailyMail(), historyLimits()));
        files.addAll(reportPositions());
        files.add(journal());
        return files;
    }

    /** The files that say how far the journal was reported. */
    List<Path> reportPositions() {
        return List.of(syslogPosition(), syslogActionsPosition(), alertPosition());
    }

    Path node() {
        return path.resolve("node.json");
    }

    /** What a member needs beside its tree: identity, mark and notes. */
    public Path cluster() {
        return path.resolve("cluster");
    }

    /** The version of corosync.conf that a Raft member last applied. */
    public Path appliedCorosyncConf() {
        return cluster().resolve("corosync.conf");
    }

    public Path mark() {
        return cluster().resolve("mark.json");
    }

    /** Repeats {@link #node} for a member whose tree may have changed without its cluster. */
    Path servedAlone() {
        return cluster().resolve("served-alone");
    }

    /** Likewise: there until a node that began with an empty tree has a cluster's. */
    Path joining() {
        return path.resolve("joining");
    }

    /** Of earlier versions, as the next two: {@link NodeRecord#hasChangedEngine}. */
    Path engineChanged() {
        return path.resolve("engine-changed");
    }

    Path renaming() {
        return path.resolve("renaming");
    }

    Path adopting() {
        return path.resolve("adopting");
    }

    /** What the database was when it was last closed here. */
    public Path fingerprint() {
        return path.resolve(".written");
    }

    /** The newest entry that the database has held; see {@link DatabaseFingerprint}. */
    public Path reached() {
        return path.resolve(".reached");
    }

    /** A database that is about to replace {@link #database}. */
    public Path rebuilt() {
        return path.resolve("config.db.rebuilt");
    }

    /** Names the journal if its first entry follows the empty tree. */
    Path emptyStart() {
        return journal().resolve(".began-empty");
    }

    Path lossNote() {
        return path.resolve("recovery-loss");
    }

    public Path syslogPosition() {
        return path.resolve("syslog-position");
    }

    /** How far tasks and logins were sent to the log server. */
    public Path syslogActionsPosition() {
        return path.resolve("syslog-actions-position");
    }

    /** How far changes were examined for alerts. */
    public Path alertPosition() {
        return path.resolve("alert-position");
    }

    /** Exists while a stop would lose lines of the cluster log. */
    public Path unsentLogNote() {
        return path.resolve(".log-unsent");
    }

    /** What the daily mail of an observer has reported. */
    public Path dailyMail() {
        return path.resolve("daily-mail");
    }

    /** Exists if an observer used the directory last; see {@link DiskLimits}. */
    public Path observerMark() {
        return path.resolve(".observer");
    }

    /** Exists from a {@link PlannedStop} of an observer until its next start. */
    Path plannedStopNote() {
        return path.resolve(".planned-stop");
    }

    /** The limits of the history that were last in force; missing for the default ones. */
    public Path historyLimits() {
        return path.resolve("history-limits");
    }

    /**
     * Dated copies of trees and journals, hidden and stray files: they are kept as they were found.
     */
    public List<Path> keptCopies() throws IOException {
        List<Path> kept = new ArrayList<>(JournalFiles.keptIn(journal()));
        kept.addAll(JournalFiles.keptIn(archive().records()));
        kept.addAll(foreignTrees());
        for (Path directory : List.of(path, journal(), archive().directory())) {
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.list(directory)) {
                    files.filter(file ->
                                    DatedCopy.isOne(file)
                                            || HiddenFilesCopy.isOne(file)
                                            || file.equals(stray()))
                            .forEach(kept::add);
                }
            }
        }
        return kept.stream().distinct().sorted().toList();
    }

    /** The files that others have put among the segments and the archive's trees. */
    public List<Path> foreignFiles() throws IOException {
        List<Path> foreign = new ArrayList<>(JournalFiles.foreignIn(journal()));
        foreign.addAll(JournalFiles.foreignIn(archive().records()));
        foreign.addAll(foreignTrees());
        return foreign;
    }

    private List<Path> foreignTrees() throws IOException {
        Path directory = archive().trees();
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Path> trees = WholeTree.listIn(directory).stream().map(WholeTree::file).toList();
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !trees.contains(file)).sorted().toList();
        }
    }

    /** What was found in the bare mount point. */
    Path stray() {
        return path.resolve("stray");
    }

    /** Held with flock(2) by the process that uses the directory, also by pmxcfs. */
    public Path lockFile() {
        return path.resolve(LOCK_FILE);
    }

    /**
     * Held likewise, but not by pmxcfs. Its name lacks the word "lock", because administrators
     * delete lock files that seem stale.
     */
    Path ownLockFile() {
        return path.resolve(".in-use");
    }

    /** Says which process that is. */
    Path holder() {
        return path.resolve(".lockfile");
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
