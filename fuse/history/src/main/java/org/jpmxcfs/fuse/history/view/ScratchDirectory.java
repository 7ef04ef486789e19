package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.util.FileTree;

/**
 * The directory of a temporary view. It is deleted when it is closed, or when a signal ends the
 * program. A daemon makes any number of them, so a closed one leaves no shutdown hook.
 */
final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final Thread atExit = new Thread(this::deleteAtExit, "view-cleanup");

    ScratchDirectory() throws IOException {
        path = Files.createTempDirectory("jpmxcfs-view", FileTree.OWNER_ONLY);
        try {
            Runtime.getRuntime().addShutdownHook(atExit);
        } catch (IllegalStateException ending) {
            FileTree.delete(path);
            throw new IOException("the program is ending", ending);
        }
    }

    Path path() {
        return path;
    }

    private void deleteAtExit() {
        try {
            FileTree.delete(path);
        } catch (IOException | UncheckedIOException busy) {
            // Nobody is left to tell; the system cleans its temporary directory.
        }
    }

    @Override
    public void close() throws IOException {
        FileTree.delete(path);
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException ending) {
            // The hook runs already.
        }
    }
}
