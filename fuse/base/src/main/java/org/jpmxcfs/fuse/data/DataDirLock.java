package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.log.util.UserException;

/**
 * Keeps a data directory to one process. It locks the file that pmxcfs locks, and {@link
 * DataDirectory#ownLockFile}. Other users can open neither. The kernel releases both locks when the
 * process dies. {@link ChronicleJournal} takes the same locks for a program that opens the node's
 * journal. Another file notes the process and its mount point.
 *
 * <p>It also locks the directory if that is free: other users look there. Any user can hold that
 * lock, so it never refuses a start by itself.
 */
public final class DataDirLock implements AutoCloseable {
    private static final Path LOCKS = Path.of("/proc/locks");

    private final DataDirectory data;
    private final Map<Path, Held> held = new ConcurrentHashMap<>(); // changed under this
    private String note = ProcessHandle.current().pid() + "\n"; // guarded by this
    private volatile boolean isNotePending; // the disk has not taken it

    private record Held(FileIdentity file, Flock lock) {}

    /** Another process uses the data directory. */
    static final class InUseException extends UserException {
        private static final long serialVersionUID = 1L;

        InUseException(String message) {
            super(message);
        }
    }

    private DataDirLock(DataDirectory data) {
        this.data = data;
    }

    /** Also completes what a killed command has begun. */
    public static DataDirLock take(DataDirectory data) throws UserException {
        DataDirLock taken = new DataDirLock(data);
        try {
            data.requireOutsideOtherNodes();
            taken.lock();
            NodeRecord.settle(data);
            taken.writeNote();
            return taken;
        } catch (IOException e) {
            taken.close();
            throw unusable(data, e);
        }
    }

    private void lock() throws IOException {
        Files.createDirectories(
                data.path(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        if (!isHeld(data.path())) {
            Optional<Flock> directory = Flock.tryTake(data.path());
            if (directory.isEmpty() && isDeletedLockFileOpen(data)) {
                throw inUse(data, data.path());
            }
            replace(data.path(), directory);
        }
        // A process that will be refused must neither leave a file beside a running pmxcfs, nor
        // take the lock that a running daemon is about to restore.
        if (Files.exists(data.ownLockFile())) {
            lock(data.ownLockFile());
        }
        lock(data.lockFile());
        try {
            lock(data.ownLockFile());
        } catch (IOException e) {
            SystemError.requireDiskFull(e); // one lock is enough to serve
            replace(data.ownLockFile(), Optional.empty());
        }
    }

    private void lock(Path file) throws IOException {
        if (!isHeld(file)) {
            Optional<Flock> lock = Flock.tryTakePrivate(file);
            if (lock.isEmpty()) {
                throw inUse(data, file);
            }
            replace(file, lock);
        }
    }

    private boolean isHeld(Path path) {
        return held.containsKey(path) && held.get(path).file.isInPlace();
    }

    private void replace(Path path, Optional<Flock> lock) {
        Held before =
                lock.isPresent()
                        ? held.put(path, new Held(FileIdentity.of(path), lock.get()))
                        : held.remove(path);
        if (before != null) {
            before.lock.close();
        }
    }

    /** Whether another daemon runs that has not yet restored its deleted lock file. */
    private static boolean isDeletedLockFileOpen(DataDirectory data) throws IOException {
        Path deleted = data.path().toRealPath().resolve(DataDirectory.LOCK_FILE + " (deleted)");
        return ProcessHandle.allProcesses()
                .filter(process -> !process.equals(ProcessHandle.current()))
                .filter(process -> mayBeDaemon(Long.toString(process.pid()), data))
                .anyMatch(process -> openFiles(process.pid()).contains(deleted));
    }

    private static UserException unusable(DataDirectory data, IOException e) {
        if (e instanceof UserException known) {
            return known;
        }
        String remedy =
                e instanceof AccessDeniedException
                        ? "run it as root, or choose another --data-dir"
                        : SystemError.isDiskFull(e)
                                ? "free some space on that disk, or raise its quota"
                                : "check the path and its permissions";
        return new UserException(
                "%s: data directory cannot be used (%s); %s".formatted(data, reason(e), remedy), e);
    }

    private static String reason(IOException e) {
        if (e instanceof FileAlreadyExistsException there) {
            // That something exists is known without the disk.
            boolean isFile = Files.isRegularFile(Path.of(there.getFile()));
            return isFile ? "it is a file" : "its disk is failing: see 'dmesg'";
        }
        return e instanceof NoSuchFileException ? "it cannot be created there" : FailureText.of(e);
    }

    /** Whether all files still exist, so that other processes see the lock. */
    public boolean isInPlace() {
        return held.values().stream().allMatch(one -> one.file.isInPlace())
                && (isNotePending || Files.exists(data.holder()));
    }

    /** Takes the lock again if its file was deleted, moved or replaced. */
    public synchronized void takeAgain() throws UserException {
        try {
            lock();
            writeNote();
        } catch (IOException e) {
            throw unusable(data, e);
        }
    }

    /** Whether a daemon of this program or of pmxcfs has the directory. For other processes. */
    public static boolean isTaken(DataDirectory data) {
        return isTakenByJpmxcfs(data) || isLocked(data.lockFile());
    }

    /** Whether pmxcfs has the directory. It locks only the file, as we do on a full disk. */
    public static boolean isTakenByPmxcfs(DataDirectory data) {
        return !isNotedProcessAlive(data) && isLocked(data.lockFile()) && !isTakenByJpmxcfs(data);
    }

    /** A user who may not open the lock files has only the directory to go by. */
    private static boolean isTakenByJpmxcfs(DataDirectory data) {
        boolean mayOpen = DaemonUser.CURRENT.isRoot() || Files.isWritable(data.path());
        return isLocked(mayOpen ? data.ownLockFile() : data.path());
    }

    private static boolean isNotedProcessAlive(DataDirectory data) {
        return note(data).stream().limit(1).anyMatch(pid -> mayBeDaemon(pid, data));
    }

    /**
     * Whether this user or the directory's owner runs Java as this process. Unlike the name of a
     * process, no other user can fake that.
     */
    private static boolean mayBeDaemon(String pid, DataDirectory data) {
        Path process = Path.of("/proc", pid);
        return (DaemonUser.CURRENT.owns(process)
                        || DaemonUser.ownerOf(process).equals(DaemonUser.ownerOf(data.path())))
                && target(process.resolve("exe")).toString().contains("java");
    }

    private static boolean isLocked(Path path) {
        try {
            Optional<Flock> lock = Flock.tryTake(path);
            lock.ifPresent(Flock::close);
            return lock.isEmpty();
        } catch (IOException cannotBeOpened) {
            // An ordinary user cannot tell.
            return Files.exists(path) && !Files.isReadable(path);
        }
    }

    /** Notes the mount point, for {@link #mountPoint}. */
    public synchronized void recordMountPoint(Path mountPoint) throws UserException {
        note = ProcessHandle.current().pid() + "\n" + mountPoint + "\n";
        try {
            writeNote();
            if (isNotePending) {
                ChronicleJournal.releaseReserve(data.journal());
                writeNote();
            }
        } catch (IOException e) {
            throw new UserException(e);
        }
    }

    /** Writes the note if the disk has not taken it so far. */
    synchronized void completeNote() throws IOException {
        if (isNotePending) {
            writeNote();
        }
    }

    /** Overwrites the note in place: a full disk may not give a freed block back. */
    private void writeNote() throws IOException {
        try (FileChannel file =
                FileChannel.open(
                        data.holder(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.truncate(file.write(StandardCharsets.UTF_8.encode(note)));
            isNotePending = false;
        } catch (IOException e) {
            if (!SystemError.isDiskUnwritable(e)) {
                throw e;
            }
            isNotePending = true;
        }
    }

    /** The id of the process that had the lock last and, once it is known, its mount point. */
    private static List<String> note(DataDirectory data) {
        try {
            return Files.readAllLines(data.holder());
        } catch (IOException noneOrNotOurs) {
            return List.of();
        }
    }

    /**
     * Where the daemon of a data directory mounts its tree, or answers without a mount. A dead
     * mount does not count.
     */
    public static Optional<Path> mountPoint(DataDirectory data) {
        List<String> note = note(data);
        return note.stream()
                .skip(1)
                .map(Path::of)
                .filter(at -> isServed(at, note.get(0), data) || DaemonSockets.hasDaemon(at))
                .filter(at -> !isTakenByPmxcfs(data)) // the note is from before the way back
                .findFirst();
    }

    // The mount is asked only if the process is gone: a daemon that is stuck would not answer.
    // Beside an observer it is never asked, since pmxcfs may be stuck.
    private static boolean isServed(Path mountPoint, String pid, DataDirectory data) {
        return MountPoints.isMounted(mountPoint)
                && (Files.exists(Path.of("/proc", pid, "exe"))
                        || Files.exists(data.observerMark())
                        || !MountPoints.isDead(mountPoint));
    }

    /**
     * Finds the daemon of a mount by its open files: a question could keep the mount busy. Empty
     * for a past state, for a daemon that died, and where this user may not look.
     */
    public static Optional<ProcessHandle> daemonAt(Path mountPoint) {
        return ProcessHandle.allProcesses()
                .filter(process -> Processes.isOfThisProgram(process.pid()))
                .filter(DaemonUser.CURRENT::runs)
                .filter(process -> isServing(process.pid(), mountPoint))
                .findFirst();
    }

    // It notes the mount point when it begins to start. Until it has the device, what is mounted
    // there is the rest of another. And in a container the same path is another place.
    private static boolean isServing(long pid, Path mountPoint) {
        List<String> note = List.of(Long.toString(pid), mountPoint.toString());
        List<Path> files = openFiles(pid);
        return files.contains(Path.of("/dev/fuse"))
                && files.stream()
                        .filter(file -> file.endsWith(DataDirectory.LOCK_FILE))
                        .anyMatch(file -> note(new DataDirectory(file.getParent())).equals(note))
                && Processes.sharesMounts(pid);
    }

    private static List<Path> openFiles(long pid) {
        try (Stream<Path> links = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return links.map(DataDirLock::target).toList();
        } catch (IOException | UncheckedIOException goneOrNotOurs) {
            return List.of();
        }
    }

    private static Path target(Path link) {
        try {
            return Files.readSymbolicLink(link);
        } catch (IOException closedMeanwhile) {
            return link;
        }
    }

    @Override
    public synchronized void close() {
        held.values().forEach(one -> one.lock.close());
    }

    private static UserException inUse(DataDirectory data, Path locked) {
        List<String> note = note(data);
        Optional<String> holder = holder(locked, "FLOCK");
        boolean isNoted = !note.isEmpty() && note.get(0).matches("[0-9]{1,9}");
        if (locked.equals(data.lockFile()) && (!isNoted || isOfPmxcfs(data, holder))) {
            return new InUseException(
                    "%s: a running pmxcfs%s uses this data directory; record its changes with %s, replace it with 'jpmxcfs service install', stop it with %s, or choose another --data-dir"
                            .formatted(
                                    data,
                                    holder.map(pid -> " (process " + pid + ")").orElse(""),
                                    DaemonCommands.ofObserver().start(),
                                    DaemonCommands.ofPmxcfs().stop()));
        }
        // The note outlasts its daemon.
        if (!isNoted || !holder.map(note.get(0)::equals).orElse(isNotedProcessAlive(data))) {
            return new InUseException(
                    "%s: data directory is in use by %s, which has locked %s; stop that process, or choose another --data-dir"
                            .formatted(
                                    data,
                                    holder.map(pid -> "process " + pid).orElse("another process"),
                                    locked));
        }
        String remedy = "; wait for that daemon to exit";
        if (note.size() > 1) {
            Path point = Path.of(note.get(1));
            DaemonCommands daemon =
                    DaemonCommands.ofProcess(Long.parseLong(note.get(0)), point, data);
            remedy = ", mounted on %s; stop it with %s".formatted(point, daemon.stop());
        }
        return new InUseException(
                "%s: data directory is in use by the daemon with process id %s%s, or choose another --data-dir"
                        .formatted(data, note.get(0), remedy));
    }

    /** In a container, the kernel names no holder once pmxcfs has gone to the background. */
    private static boolean isOfPmxcfs(DataDirectory data, Optional<String> holder) {
        return holder.isPresent()
                ? !note(data).contains(holder.get())
                : !isNotedProcessAlive(data) && isLocked(data.lockFile());
    }

    /** The id of another process that has a lock of this type: {@code FLOCK} or {@code POSIX}. */
    public static Optional<String> holder(Path file, String type) {
        long self = ProcessHandle.current().pid();
        // A line is "1: FLOCK ADVISORY WRITE 1234 08:01:56789 0 EOF"; "->" marks a waiting process.
        try (Stream<String> lines = Files.lines(LOCKS)) {
            String inode = ":" + Files.getAttribute(file, "unix:ino");
            return lines.map(line -> line.split("\\s+"))
                    .filter(w -> w.length > 5 && w[1].equals(type) && w[5].endsWith(inode))
                    .map(w -> w[4])
                    .filter(pid -> Long.parseLong(pid) > 0 && Long.parseLong(pid) != self)
                    .findFirst();
        } catch (IOException | RuntimeException unknown) {
            return Optional.empty();
        }
    }
}
