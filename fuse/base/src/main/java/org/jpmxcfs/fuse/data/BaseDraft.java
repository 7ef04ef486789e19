package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The next base of a journal, which waits in memory while the disk has no space for it. It has a
 * private directory that is named after the data directory, so the next daemon finds it. Only the
 * process that has locked the data directory may use it.
 */
public record BaseDraft(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(BaseDraft.class);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final int NAME_HASH_BYTES = 8;

    /** A replay writes two copies beside the draft, and other programs need the rest. */
    private static final int COPY_COUNT = 4;

    private static final long SPARE_BYTES = 8 << 20;

    /** Creates an empty one: in the user's runtime directory, unless that is missing or small. */
    public static BaseDraft create(DataDirectory data) throws IOException {
        long databaseBytes =
                Math.max(data.database().toFile().length(), data.base().toFile().length());
        Path runtime = runtimeDirectory();
        boolean isUsable =
                DaemonUser.CURRENT.owns(runtime)
                        && Files.isWritable(runtime)
                        && runtime.toFile().getUsableSpace()
                                > COPY_COUNT * databaseBytes + SPARE_BYTES;
        Path directory = (isUsable ? runtime : SHARED_MEMORY).resolve(nameOf(data));
        if (DaemonUser.CURRENT.owns(directory)) {
            FileTree.delete(directory);
        }
        return new BaseDraft(Files.createDirectory(directory, FileTree.OWNER_ONLY));
    }

    /**
     * Returns the draft that an earlier daemon has left, if it is needed, and deletes all others.
     */
    public static Optional<BaseDraft> recover(DataDirectory data, ChronicleJournal journal) {
        Optional<BaseDraft> needed = Optional.empty();
        try {
            for (BaseDraft draft : allOf(data, journal)) {
                if (needed.isEmpty() && draft.isNeeded(data, journal)) {
                    needed = Optional.of(draft);
                } else {
                    draft.delete();
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot search for a draft of {}", data.base(), e);
        }
        return needed;
    }

    private static List<BaseDraft> allOf(DataDirectory data, ChronicleJournal journal)
            throws IOException {
        String name = nameOf(data);
        List<BaseDraft> drafts = new ArrayList<>();
        Stream.of(runtimeDirectory(), SHARED_MEMORY)
                .map(parent -> parent.resolve(name))
                .filter(DaemonUser.CURRENT::owns)
                .forEach(directory -> drafts.add(new BaseDraft(directory)));
        if (!Files.isReadable(SHARED_MEMORY)) {
            return drafts;
        }
        // Earlier versions chose a random name, so only the content tells whose draft it is.
        try (DirectoryStream<Path> unnamed =
                Files.newDirectoryStream(SHARED_MEMORY, "jpmxcfs-[0-9]*")) {
            for (Path directory : unnamed) {
                BaseDraft draft = new BaseDraft(directory);
                if (DaemonUser.CURRENT.owns(directory) && draft.position().follows(journal.id())) {
                    drafts.add(draft);
                }
            }
        }
        return drafts;
    }

    /** Unlike {@link DaemonUser#runDir}, it is in memory, and the same in each session. */
    private static Path runtimeDirectory() {
        DaemonUser user = DaemonUser.CURRENT;
        return Path.of(user.isRoot() ? "/run" : "/run/user/" + user.uid());
    }

    private static String nameOf(DataDirectory data) throws IOException {
        Path real = MountPoints.withoutLinks(data.path().toAbsolutePath());
        byte[] hash = Sha256.of(real.toString().getBytes(StandardCharsets.UTF_8));
        return "jpmxcfs-base-" + HexFormat.of().formatHex(hash, 0, NAME_HASH_BYTES);
    }

    /** The database, which is missing until it is complete. */
    public Path file() {
        return directory.resolve("base.db");
    }

    /** Whether the journal has no base, and continues this one. */
    public boolean isNeeded(DataDirectory data, ChronicleJournal journal) {
        DatabasePosition position = position();
        return !Files.exists(data.base())
                && position.follows(journal.id())
                && position.appliedIndex() + 1 >= journal.firstIndex()
                && position.appliedIndex() <= journal.lastIndex();
    }

    private DatabasePosition position() {
        try {
            return DatabasePosition.of(file()).orElse(DatabasePosition.NONE);
        } catch (StoreException unreadable) {
            return DatabasePosition.NONE;
        }
    }

    /** Frees its memory. After a failure, the next start tries again. */
    public void delete() {
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete {}, which holds a copy of the tree; delete it", directory, e);
        }
    }
}
