package org.jpmxcfs.fuse.history.view;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What the tree shows of how a file was saved, on every node and without an author.
 *
 * <p>Proxmox takes a file's cluster lock, writes {@code FILE.tmp.PID}, and renames that. A lock is
 * identified by the inode of its directory, which is the version of the tree at its creation.
 *
 * @param pid in the name of the temporary file; 0 if the file was not saved in this way
 * @param ownLock the lock of the file, if the writing node held it; otherwise 0
 * @param heldLocks all locks that the writing node held
 */
record SaveTrace(long pid, long ownLock, Set<Long> heldLocks) {
    static final SaveTrace NONE = new SaveTrace(0, 0, Set.of());

    private static final int PID_DIGITS_MAX = 10;
    private static final String LOCK = "lock";

    // The bits of evidence.
    private static final long BY_PROXMOX = 1;
    private static final long BY_OTHER = 2;

    /**
     * The trace of a step from one path to another.
     *
     * @param tree as it is after the step
     */
    static SaveTrace of(String source, String target, Tree tree) {
        String pid = source.substring(source.lastIndexOf('.') + 1);
        if (source.equals(target)
                || !AtomicWrites.targetOf(source).equals(target)
                || pid.length() > PID_DIGITS_MAX) {
            return NONE;
        }
        Attributes directory = tree.find(TreePaths.LOCKS);
        if (directory == null || !directory.isDirectory()) {
            return new SaveTrace(Long.parseLong(pid), 0, Set.of());
        }
        Set<Long> held =
                tree.list(directory.inode()).stream()
                        .filter(lock -> lock.writer() == tree.root().writer())
                        .map(Attributes::inode)
                        .collect(Collectors.toUnmodifiableSet());
        Attributes own = tree.find(TreePaths.LOCKS + "/" + ClusterLock.nameFor(target));
        boolean isHeld = own != null && held.contains(own.inode());
        return new SaveTrace(Long.parseLong(pid), isHeld ? own.inode() : 0, held);
    }

    /**
     * What a step shows of its origin, as bits. Those of a change's steps are combined by "or".
     *
     * <p>A program of Proxmox counts however it saves, which a later release may change. The lock
     * of a backup is no evidence, because the edit of a hook script may share its change.
     */
    long evidence(FileStep file, Entry entry) {
        long ofSave = evidenceOfSave(file, entry.mutation());
        if (ChangeOrigin.ofProgram(entry.by()) != ChangeOrigin.PROXMOX) {
            return ofSave;
        }
        return ofSave == 0 && changesOnlyLock(file) ? 0 : BY_PROXMOX;
    }

    /** The temporary name alone shows nothing, because scripts use {@code FILE.tmp.$$}, too. */
    private long evidenceOfSave(FileStep file, Mutation mutation) {
        if (pid != 0) {
            return ownLock != 0
                            || hasTaskLock(file.path(), file.before())
                            || hasTaskLock(file.path(), file.after())
                    ? BY_PROXMOX
                    : 0;
        }
        // Proxmox deletes such files and moves guests, but writes them in no other way.
        boolean isWritten =
                mutation instanceof Mutation.Write
                        || mutation instanceof Mutation.Truncate
                        || (mutation instanceof Mutation.Rename rename
                                && file.after().state() == PathState.FILE
                                && GuestPath.parse(rename.from().path()) == null);
        return isWritten && ObjectFile.hasObjects(file.path()) ? BY_OTHER : 0;
    }

    /** The origin of a change, from its author and the evidence of all its steps. */
    static ChangeOrigin originOf(Author by, long evidence) {
        ChangeOrigin named = ChangeOrigin.ofProgram(by);
        if (evidence == 0 || Programs.isThisProgram(by)) { // jpmxcfs saves as Proxmox does
            return named;
        }
        if (evidence == BY_OTHER) {
            return ChangeOrigin.OTHER;
        }
        return evidence == BY_PROXMOX && named != ChangeOrigin.OTHER
                ? ChangeOrigin.PROXMOX
                : ChangeOrigin.UNKNOWN;
    }

    private static boolean changesOnlyLock(FileStep file) {
        if (file.isOpaque()
                || lockIn(file.path(), file.before()).equals(lockIn(file.path(), file.after()))) {
            return false;
        }
        return file
                .before()
                .file()
                .orElseThrow()
                .changesTo(file.after().file().orElseThrow())
                .stream()
                .allMatch(edit -> edit.settings().size() == 1 && edit.setting(LOCK).isPresent());
    }

    /** Whether a version is that of a guest, with the lock of a task that changes it. */
    static boolean hasTaskLock(String path, FileStep.Version version) {
        return lockIn(path, version).filter(ChangeGrouping.TASK_LOCKS::contains).isPresent();
    }

    private static Optional<String> lockIn(String path, FileStep.Version version) {
        return Optional.ofNullable(GuestPath.parse(path))
                .flatMap(guest -> version.file().flatMap(it -> it.find(ObjectFile.keyOf(guest))))
                .flatMap(object -> object.setting(LOCK));
    }
}
