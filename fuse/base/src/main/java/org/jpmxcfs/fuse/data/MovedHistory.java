package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;

/**
 * The history of a machine that changes between pmxcfs with an observer and this program in its
 * place. Each has its own data directory and continues the journal of the other.
 */
public final class MovedHistory {
    private MovedHistory() {}

    /** Takes the history of an observer, which must have stopped, if there is none here. */
    public static void ofObserver(DataDirectory data) throws IOException {
        if (awaits(data)) {
            DataDirLock lock = lockObserver();
            try (lock) {
                move(DataDirectory.OBSERVED, data);
            }
        }
    }

    /** Whether the next start with this directory takes the history of an observer. */
    public static boolean awaits(DataDirectory data) throws IOException {
        return data.equals(DataDirectory.OF_SYSTEM) && isWanted(DataDirectory.OBSERVED, data);
    }

    private static DataDirLock lockObserver() throws UserException {
        try {
            return DataDirLock.take(DataDirectory.OBSERVED);
        } catch (DataDirLock.InUseException running) {
            throw new UserException(
                    "a running observer is using the history of this node: stop it with "
                            + DaemonCommands.ofObserver().stop(),
                    running);
        }
    }

    /** Takes the history beside the database of pmxcfs, which runs, if there is none here. */
    public static void beside(DataDirectory ofPmxcfs, DataDirectory data) throws IOException {
        if (isWanted(ofPmxcfs, data)) {
            // That of an earlier observer would have to replay all that the service has recorded.
            Backups.discard(data.database());
            move(ofPmxcfs, data);
        }
    }

    /**
     * Whether there is no history here, or a copy of the other one, which a killed move has left
     * there. The journal of a member of a cluster is that of the cluster, and stays where it is.
     */
    private static boolean isWanted(DataDirectory from, DataDirectory to) throws IOException {
        return Files.isDirectory(from.journal())
                && !NodeState.isMember(to)
                && !NodeState.isMember(from)
                && (Files.notExists(to.journal()) || isSameJournal(from, to));
    }

    private static boolean isSameJournal(DataDirectory one, DataDirectory other) {
        try (ReadOnlyJournal first = ReadOnlyJournal.open(one.journal());
                ReadOnlyJournal second = ReadOnlyJournal.open(other.journal())) {
            return first.id().equals(second.id());
        } catch (IOException damaged) {
            return false;
        }
    }

    /**
     * The journal is last: until it is gone, the next start goes on. Once it is there, so is all
     * else, and a base that appears here again is an older one.
     */
    private static void move(DataDirectory from, DataDirectory to) throws IOException {
        boolean isThere = Files.exists(to.journal());
        for (Path file : from.historyFiles()) {
            if (Files.exists(file) && !isThere) {
                moveOrCopy(file, to.path().resolve(file.getFileName()));
            }
            if (Files.exists(file)) {
                remove(file);
            }
        }
    }

    private static void moveOrCopy(Path from, Path to) throws IOException {
        try {
            DurableFiles.moveExisting(from, to);
        } catch (AtomicMoveNotSupportedException otherDisk) {
            Path copy = to.resolveSibling(to.getFileName() + ".new");
            try {
                FileTree.delete(copy);
                FileTree.copy(from, copy);
                DurableFiles.move(copy, to);
            } finally {
                FileTree.delete(copy); // the disk may be full
            }
        }
    }

    /** At one instant: the next observer would go on with a part of it. */
    private static void remove(Path file) throws IOException {
        Path old = file.resolveSibling(file.getFileName() + ".old");
        FileTree.delete(old); // a crash may have left it
        DurableFiles.moveExisting(file, old);
        FileTree.delete(old);
    }
}
