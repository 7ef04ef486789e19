package org.jpmxcfs.fuse.trial;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.SharedFiles;

/** Files of a tree, where something happens before one of them is replaced. */
record FailingFiles(SharedFiles files, String failing, Event event) implements SharedFiles {
    /** What happens. */
    @FunctionalInterface
    interface Event {
        void happen() throws IOException;
    }

    /** One of the files cannot be replaced. */
    FailingFiles(SharedFiles files, String failing) {
        this(
                files,
                failing,
                () -> {
                    throw new IOException("dead");
                });
    }

    @Override
    public Kind kind(String path) throws IOException {
        return files.kind(path);
    }

    @Override
    public long inode(String path) throws IOException {
        return files.inode(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public Optional<byte[]> read(String path) throws IOException {
        return files.read(path);
    }

    @Override
    public void replace(String path, byte[] content) throws IOException {
        if (path.equals(failing)) {
            event.happen();
        }
        files.replace(path, content);
    }

    @Override
    public boolean makeDirectory(String path) throws IOException {
        return files.makeDirectory(path);
    }

    @Override
    public boolean delete(String path) throws IOException {
        return files.delete(path);
    }

    @Override
    public boolean move(String from, String to) throws IOException {
        return files.move(from, to);
    }

    @Override
    public void setLockTime(String path, long seconds) throws IOException {
        files.setLockTime(path, seconds);
    }
}
