package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.util.Flock;

/**
 * Keeps a journal to one writer. It locks the directory {@link JournalDirectory#QUEUE}, which needs
 * no space on a full disk, and which other users cannot open.
 *
 * <p>For the journal of a node, it also locks the data directory, unless this process has done
 * that. A daemon or command of any version holds that lock from before it examines the journal, and
 * a daemon takes it again if its files are deleted.
 */
final class WriterLock implements AutoCloseable {
    private static final String JOURNAL_OF_NODE = "journal";

    /** The files that {@code DataDirLock} locks, in its order. Some versions lack the first. */
    private static final List<String> LOCKS_OF_NODE = List.of(".in-use", ".pmxcfs.lockfile");

    private static final Set<WriterLock> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final List<Flock> locks = new ArrayList<>();

    private WriterLock(Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
    }

    /** Takes the lock without waiting; {@code IN_USE} if the journal has a writer. */
    static WriterLock take(Path directory) throws JournalException {
        WriterLock taken = new WriterLock(directory);
        try {
            taken.lockQueue(taken.lockNode());
        } catch (JournalException e) {
            taken.close();
            throw e;
        }
        HELD.add(taken);
        return taken;
    }

    /** As {@link #take}, but admits the process that writes the journal. */
    static WriterLock takeUnlessHeld(Path directory) throws JournalException {
        WriterLock none = new WriterLock(directory);
        return HELD.stream().anyMatch(held -> held.directory.equals(none.directory))
                ? none
                : take(directory);
    }

    /** Returns whether this process had locked the data directory before. */
    private boolean lockNode() throws JournalException {
        if (!directory.endsWith(JOURNAL_OF_NODE)) {
            return false;
        }
        List<Path> files =
                LOCKS_OF_NODE.stream()
                        .map(directory::resolveSibling)
                        .filter(Files::exists)
                        .toList();
        if (files.stream().anyMatch(WriterLock::isOpenInThisProcess)) {
            return true;
        }
        for (Path file : files) {
            if (!tryLock(file)) {
                throw inUse();
            }
        }
        return false;
    }

    private void lockQueue(boolean isNode) throws JournalException {
        Path queue = directory.resolve(JournalDirectory.QUEUE);
        if (Files.notExists(queue)) {
            if (!isNode) {
                JournalDirectory.refuseOtherUse(directory);
            }
            try {
                JournalDirectory.createDirectory(queue);
            } catch (JournalException readOnlyOrFull) {
                return; // no segment can begin either, which reports the reason
            }
        }
        // After a chmod, any user may hold this lock. That must not keep a node from starting.
        if (!tryLock(queue) && (!isNode || isPrivate(queue))) {
            throw inUse();
        }
    }

    /** False if another writer has the lock. A file system without locks refuses nobody. */
    private boolean tryLock(Path path) {
        try {
            return Flock.tryTake(path).map(locks::add).isPresent();
        } catch (IOException | LinkageError unsupported) {
            return true;
        }
    }

    private static boolean isPrivate(Path path) {
        try {
            return Collections.disjoint(
                    Files.getPosixFilePermissions(path),
                    Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ));
        } catch (IOException deletedMeanwhile) {
            return false;
        }
    }

    /** True if that is unknown: a daemon must not be refused because of its own lock. */
    private static boolean isOpenInThisProcess(Path file) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.anyMatch(descriptor -> isOf(descriptor, file));
        } catch (IOException | UncheckedIOException unknown) {
            return true;
        }
    }

    // The name comes first: another file may be on a file system that does not answer.
    private static boolean isOf(Path descriptor, Path file) {
        try {
            return Files.readSymbolicLink(descriptor).endsWith(file.toRealPath().getFileName())
                    && Files.isSameFile(descriptor, file);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    private JournalException inUse() {
        return new JournalException(
                Reason.IN_USE,
                "the journal %s already has a writer, such as a running node; read it with ReadOnlyJournal, or stop that writer"
                        .formatted(directory));
    }

    @Override
    public void close() {
        HELD.remove(this);
        locks.forEach(Flock::close);
    }
}
