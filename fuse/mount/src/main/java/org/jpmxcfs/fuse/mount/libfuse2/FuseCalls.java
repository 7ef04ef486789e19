package org.jpmxcfs.fuse.mount.libfuse2;

import com.kenai.jffi.CallContext;
import com.kenai.jffi.CallingConvention;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import jnr.ffi.BaseStruct;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import jnr.ffi.Runtime;
import jnr.ffi.Struct;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.mount.libfuse2.LibFuse2.Operation;
import org.jpmxcfs.fuse.mount.ops.Caller;
import org.jpmxcfs.fuse.mount.ops.DirectoryEntry;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.FileModes;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.ops.TreeUsage;
import org.jpmxcfs.fuse.mount.ops.WaitingSyncs;
import org.jpmxcfs.log.model.Location;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import ru.serce.jnrfuse.struct.FileStat;
import ru.serce.jnrfuse.struct.FuseOperations;
import ru.serce.jnrfuse.struct.Statvfs;

/**
 * Translates libfuse's calls into file operations. Every exception becomes an error number, because
 * none may reach native code. Libfuse answers calls without a function here with ENOSYS, as in
 * pmxcfs.
 */
final class FuseCalls {
    static final Runtime RUNTIME = Runtime.getSystemRuntime();
    static final MemoryIO MEMORY = MemoryIO.getInstance();

    private static final Logger LOG = LoggerFactory.getLogger(FuseCalls.class);
    private static final int PERMISSION_BITS = 07777;
    private static final int NAME_BYTES_MAX = 4096;

    private static final FileStat STAT = new FileStat(RUNTIME); // for the offsets of its fields

    // Offsets in struct fuse_file_info and struct fuse_context of libfuse 2.9, 64-bit.
    private static final int FILE_FLAGS = 0;
    private static final int FILE_BITS = 20;
    private static final int FILE_HANDLE = 24;
    private static final int CONTEXT_UID = 8;
    private static final int CONTEXT_PID = 16;

    private static final int DIRECT_IO = 1; // in FILE_BITS: the file bypasses the page cache

    // Of fuse_fill_dir_t, which is called by its address: a proxy for each listing would cost more.
    private static final CallContext FILL_SIGNATURE =
            CallContext.getCallContext(
                    Type.SINT32,
                    new Type[] {Type.POINTER, Type.POINTER, Type.POINTER, Type.SINT64},
                    CallingConvention.DEFAULT,
                    false);

    /**
     * {@code struct fuse_operations} with these functions. jnr-fuse describes the layout, but its
     * own functions decode paths as text, which corrupts names that are not UTF-8.
     */
    final Pointer table;

    private final LibFuse2 libfuse;
    final TreeOperations operations;
    private final int ownerGid;

    // Libfuse has only the addresses of its functions; these references keep them from being
    // collected.
    private final List<Object> alive = new ArrayList<>();

    /** Serves {@code operations}; this user and {@code ownerGid} own everything. */
    FuseCalls(LibFuse2 libfuse, TreeOperations operations, int ownerGid) {
        this.libfuse = libfuse;
        this.operations = operations;
        this.ownerGid = ownerGid;
        WaitingSyncs syncs = operations.syncs();
        FuseOperations in = new FuseOperations(RUNTIME);
        table = Memory.allocateDirect(RUNTIME, Struct.size(in), true);
        set(in.getattr, (path, stat, b, c, d) -> getattr(at(path), stat));
        set(in.readlink, (path, buffer, size, c, d) -> readlink(at(path), buffer, (int) size));
        set(in.mknod, (path, mode, b, c, d) -> mknod(at(path), (int) mode));
        // Without direct I/O, as in pmxcfs, so that a client can map a file that it creates.
        set(in.create, (path, a, b, c, d) -> operations.create(caller(), at(path)));
        set(in.mkdir, (path, a, b, c, d) -> operations.makeDirectory(caller(), at(path)));
        set(in.unlink, (path, a, b, c, d) -> operations.remove(caller(), at(path)));
        set(in.rmdir, (path, a, b, c, d) -> operations.remove(caller(), at(path)));
        set(in.rename, (path, to, b, c, d) -> operations.rename(caller(), at(path), at(to)));
        set(in.chmod, (path, mode, b, c, d) -> chmod(at(path), (int) mode));
        set(in.chown, (path, uid, gid, c, d) -> chown(at(path), (int) uid, (int) gid));
        set(in.truncate, (path, size, b, c, d) -> operations.truncate(caller(), at(path), size));
        set(in.utimens, (path, times, b, c, d) -> utimens(at(path), times));
        set(in.open, (path, file, b, c, d) -> open(at(path), file));
        set(in.read, this::read);
        set(in.write, this::write);
        set(in.release, (path, file, b, c, d) -> release(file));
        set(in.fsync, (path, a, b, c, d) -> syncs.ofFile(caller(), this::isSignalled));
        set(in.fsyncdir, (path, a, b, c, d) -> syncs.ofDirectory(caller(), this::isSignalled));
        set(in.opendir, (path, a, b, c, d) -> opendir());
        set(in.readdir, (path, buffer, fill, c, d) -> readdir(at(path), buffer, fill));
        set(in.statfs, (path, statfs, b, c, d) -> statfs(statfs));
    }

    /** Makes a function callable from native code and puts its address into the table. */
    private void set(BaseStruct.Func<?> field, Operation operation) {
        Operation guarded =
                (path, a, b, c, d) -> {
                    try {
                        return operation.call(path, a, b, c, d);
                    } catch (Throwable e) {
                        return failed(e);
                    }
                };
        Pointer address = RUNTIME.getClosureManager().getClosurePointer(Operation.class, guarded);
        alive.add(guarded);
        alive.add(address);
        table.putPointer(field.offset(), address);
    }

    private static int failed(Throwable cause) {
        try {
            LOG.error("a request failed with EIO", cause);
        } catch (Throwable lost) {
            // The log may fail for the same reason as the call, and there is no other place to
            // report it.
        }
        return -Errnos.EIO;
    }

    private int getattr(Location at, long stat) {
        operations.awaitCurrentStatus(at);
        FileStatus status = new FileStatus();
        int result = operations.status(at, status);
        MEMORY.setMemory(stat, Struct.size(STAT), (byte) 0);
        MEMORY.putLong(stat + STAT.st_ino.offset(), status.inode);
        MEMORY.putInt(stat + STAT.st_mode.offset(), status.mode);
        MEMORY.putInt(stat + STAT.st_nlink.offset(), status.links);
        MEMORY.putInt(stat + STAT.st_uid.offset(), DaemonUser.CURRENT.uid());
        MEMORY.putInt(stat + STAT.st_gid.offset(), ownerGid);
        MEMORY.putLong(stat + STAT.st_size.offset(), status.size);
        MEMORY.putInt(stat + STAT.st_blksize.offset(), TreeUsage.BLOCK_BYTES);
        MEMORY.putLong(stat + STAT.st_blocks.offset(), status.blocks);
        MEMORY.putLong(stat + STAT.st_atim.tv_sec.offset(), status.mtime);
        MEMORY.putLong(stat + STAT.st_mtim.tv_sec.offset(), status.mtime);
        MEMORY.putLong(stat + STAT.st_ctim.tv_sec.offset(), status.mtime);
        return result;
    }

    private int readlink(Location at, long buffer, int size) {
        String target = operations.linkTarget(at);
        if (target == null) {
            return -Errnos.EINVAL;
        }
        putString(buffer, target, size);
        return 0;
    }

    private int mknod(Location at, int mode) {
        return (mode & FileModes.TYPE) == FileModes.FILE
                ? operations.create(caller(), at)
                : -Errnos.ENOSYS;
    }

    private int chmod(Location at, int mode) {
        return operations.chmod(at, mode & PERMISSION_BITS);
    }

    /** The operations know the owner as root. */
    private int chown(Location at, int uid, int gid) {
        return operations.chown(
                at, uid == DaemonUser.CURRENT.uid() ? DaemonUser.ROOT.uid() : uid, gid);
    }

    // The modification time is the second of two struct timespec.
    private int utimens(Location at, long times) {
        return operations.setMtime(caller(), at, MEMORY.getLong(times + Struct.size(STAT.st_mtim)));
    }

    private int open(Location at, long file) {
        operations.awaitCurrent(at);
        long handle = operations.open(caller(), at, MEMORY.getInt(file + FILE_FLAGS));
        if (handle < 0) {
            return (int) handle;
        }
        MEMORY.putLong(file + FILE_HANDLE, handle);
        MEMORY.putInt(file + FILE_BITS, MEMORY.getInt(file + FILE_BITS) | DIRECT_IO);
        return 0;
    }

    private int read(long path, long buffer, long size, long offset, long file) {
        long[] next = {buffer};
        Location at = at(path);
        operations.awaitCurrent(at);
        return operations.read(
                at,
                MEMORY.getLong(file + FILE_HANDLE),
                offset,
                (int) size,
                (array, start, length) -> {
                    MEMORY.putByteArray(next[0], array, start, length);
                    next[0] += length;
                });
    }

    private int write(long path, long buffer, long size, long offset, long file) {
        int flags = MEMORY.getInt(file + FILE_FLAGS);
        Caller caller = caller();
        Location at = at(path);
        return operations.admit(
                caller,
                at,
                flags,
                size,
                () -> {
                    byte[] data = new byte[(int) size];
                    MEMORY.getByteArray(buffer, data, 0, data.length);
                    return operations.write(caller, at, offset, data, flags);
                });
    }

    private int release(long file) {
        operations.release(MEMORY.getLong(file + FILE_HANDLE));
        return 0;
    }

    private int opendir() {
        operations.syncs().answered(caller());
        return 0;
    }

    private int readdir(Location at, long buffer, long fill) {
        List<DirectoryEntry> entries = new ArrayList<>();
        operations.awaitCurrent(at);
        int result = operations.list(at, entries);
        long stat = allocate(Struct.size(STAT) + NAME_BYTES_MAX);
        long name = stat + Struct.size(STAT);
        try {
            for (DirectoryEntry entry : entries) {
                putString(name, entry.name(), NAME_BYTES_MAX);
                MEMORY.putLong(stat + STAT.st_ino.offset(), entry.inode());
                MEMORY.putInt(stat + STAT.st_mode.offset(), entry.mode());
                // With the offset 0, libfuse keeps the whole listing and splits it itself.
                Invoker.getInstance().invokeN4(FILL_SIGNATURE, fill, buffer, name, stat, 0);
            }
        } finally {
            MEMORY.freeMemory(stat);
        }
        return result;
    }

    private int statfs(long statfs) {
        TreeUsage usage = operations.usage();
        Statvfs answer = Statvfs.of(Pointer.wrap(RUNTIME, statfs));
        answer.f_bsize.set(TreeUsage.BLOCK_BYTES);
        answer.f_frsize.set(TreeUsage.BLOCK_BYTES);
        answer.f_blocks.set(usage.blocks());
        answer.f_bfree.set(usage.blocksFree());
        answer.f_bavail.set(usage.blocksFree());
        answer.f_files.set(usage.entries());
        answer.f_ffree.set(usage.entriesFree());
        answer.f_favail.set(usage.entriesFree());
        answer.f_namemax.set(TreeUsage.NAME_BYTES_MAX);
        return 0;
    }

    private boolean isSignalled() {
        return libfuse.fuse_interrupted() != 0;
    }

    private Caller caller() {
        long context = libfuse.fuse_get_context();
        return new Caller(
                MEMORY.getInt(context + CONTEXT_UID), MEMORY.getInt(context + CONTEXT_PID), false);
    }

    /** The path at an address, without its leading slash, with one char for each byte. */
    private static Location at(long path) {
        byte[] bytes = MEMORY.getZeroTerminatedByteArray(path + 1);
        return Location.of(new String(bytes, StandardCharsets.ISO_8859_1));
    }

    private static void putString(long address, String bytes, int sizeMax) {
        byte[] text = bytes.getBytes(StandardCharsets.ISO_8859_1);
        MEMORY.putZeroTerminatedByteArray(address, text, 0, Math.min(text.length, sizeMax - 1));
    }

    /** Allocates zeroed memory outside the heap. */
    static long allocate(long bytes) {
        long address = MEMORY.allocateMemory(bytes, true);
        if (address == 0) {
            throw new OutOfMemoryError("no native memory for " + bytes + " bytes");
        }
        return address;
    }
}
