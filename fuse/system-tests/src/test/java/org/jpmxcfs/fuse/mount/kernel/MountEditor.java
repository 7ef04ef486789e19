package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Changes files through a mount, as any program does. */
class MountEditor implements Editor {
    private final Path mount;

    /** A system call, or several. */
    @FunctionalInterface
    interface Call {
        void make() throws IOException;
    }

    MountEditor(Path mount) {
        this.mount = mount;
    }

    @Override
    public void overwrite(String path, byte[] text) throws IOException {
        answered(() -> {
            try (FileChannel channel =
                    FileChannel.open(mount.resolve(path), StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(text), 0);
            }
        });
    }

    @Override
    public void replace(String path, byte[] text) throws IOException {
        Path target = mount.resolve(path);
        Path fresh = target.resolveSibling("fresh-" + target.getFileName());
        answered(() -> {
            Files.write(fresh, text);
            Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    @Override
    public void rename(String from, String to) throws IOException {
        answered(() ->
                Files.move(mount.resolve(from), mount.resolve(to), StandardCopyOption.ATOMIC_MOVE));
    }

    /** Makes a change and throws the exceptions that {@link Editor} describes. */
    static void answered(Call change) throws IOException {
        try {
            change.make();
        } catch (AccessDeniedException | NoSuchFileException | FileAlreadyExistsException refused) {
            throw refused;
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            if (message.contains("Permission denied")) {
                throw new AccessDeniedException(message);
            }
            throw new InterruptedIOException(message);
        }
    }
}
