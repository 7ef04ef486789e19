package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;

/**
 * A database that SQLite may open: the file itself, or a temporary copy if pmxcfs has it open.
 * {@link LiveDatabase} explains why a second connection endangers pmxcfs.
 */
public final class ReadableDatabase implements AutoCloseable {
    private final Path path;
    private final Optional<PrivateDirectory> temporary;

    private ReadableDatabase(Path path, Optional<PrivateDirectory> temporary) {
        this.path = path;
        this.temporary = temporary;
    }

    /** Copies the database if it is that of a running pmxcfs. */
    public static ReadableDatabase of(Path database) throws IOException {
        DataDirectory data = new DataDirectory(database.getParent());
        if (!database.equals(data.database()) || !DataDirLock.isTakenByPmxcfs(data)) {
            return new ReadableDatabase(database, Optional.empty());
        }
        PrivateDirectory directory = PrivateDirectory.in(data.path());
        Path copy = directory.path().resolve(database.getFileName());
        LiveDatabase.copy(database, copy);
        return new ReadableDatabase(copy, Optional.of(directory));
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() {
        temporary.ifPresent(PrivateDirectory::close);
    }
}
