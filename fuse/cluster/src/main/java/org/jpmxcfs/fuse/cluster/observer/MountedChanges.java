package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.materializer.tree.Tree;

/** Makes changes through the mount of pmxcfs. */
final class MountedChanges {
    private final PmxcfsCalls pmxcfs;
    private final Supplier<Tree> tree;

    MountedChanges(PmxcfsCalls pmxcfs, Supplier<Tree> tree) {
        this.pmxcfs = pmxcfs;
        this.tree = tree;
    }

    Outcome make(Mutation mutation) throws IOException {
        try {
            return pmxcfs.lengthy(() -> makeNow(mutation));
        } catch (PmxcfsCalls.NoAnswerException hung) {
            return Outcome.refused(Refusal.TIMED_OUT);
        }
    }

    private boolean isWritable() {
        return pmxcfs.readState() == PmxcfsState.WRITABLE;
    }

    private Outcome makeNow(Mutation mutation) throws IOException {
        if (!isWritable()) { // what is written to the bare directory would be lost
            return Outcome.refused(Refusal.NO_QUORUM);
        }
        Path file = file(ObservedTree.changedBy(mutation));
        try {
            switch (mutation) {
                case Mutation.Write write -> {
                    return Outcome.written(write(file, write));
                }
                case Mutation.Create _ -> Files.createFile(file);
                case Mutation.MakeDirectory _ -> Files.createDirectory(file);
                case Mutation.Truncate(_, long size) -> truncate(file, size);
                case Mutation.Rename(_, Location to) ->
                        Files.move(file, file(to), StandardCopyOption.ATOMIC_MOVE);
                case Mutation.Delete _ -> Files.delete(file);
                case Mutation.SetMtime(_, long mtime) ->
                        Files.setLastModifiedTime(file, FileTime.from(mtime, TimeUnit.SECONDS));
                case Mutation.Unlock _,
                        Mutation.LogMessage _,
                        Mutation.TermOpened _,
                        Mutation.MembersChanged _,
                        Mutation.VerificationAsked _,
                        Transfer _ -> {
                    return Outcome.refused(Refusal.INVALID);
                }
            }
            return Outcome.done();
        } catch (FileAlreadyExistsException there) {
            return Outcome.refused(Refusal.EXISTS);
        } catch (NoSuchFileException missing) {
            return Outcome.refused(Refusal.NOT_FOUND);
        } catch (DirectoryNotEmptyException full) {
            return Outcome.refused(Refusal.NOT_EMPTY);
        } catch (AccessDeniedException denied) {
            return Outcome.refused(isWritable() ? Refusal.FORBIDDEN : Refusal.NO_QUORUM);
        }
    }

    private Path file(Location at) {
        String path = tree.get().pathOf(at);
        return pmxcfs.mountPoint().resolve(DiskNames.toPath(path == null ? at.path() : path));
    }

    private static int write(Path file, Mutation.Write write) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(write.data());
            while (bytes.hasRemaining()) {
                channel.write(bytes, write.offset() + bytes.position());
            }
            return write.data().length;
        }
    }

    private static void truncate(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }
}
