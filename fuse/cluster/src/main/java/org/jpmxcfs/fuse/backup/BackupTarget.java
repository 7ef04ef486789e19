package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.sqlite.Backups;

/**
 * The file that gets an export or a backup, and what becomes of its former content.
 *
 * <p>On a new node, {@code db export FILE} is one word away from {@code db import FILE}. So the
 * former file is discarded only if the new one {@link BackupOrigin#supersedes} it, and is otherwise
 * kept as {@code FILE.before-ID}. The ID stands for both origins, so that two nodes which write one
 * name each night leave only two such files.
 */
public record BackupTarget(Path file, Format format) {
    /** What the file holds. */
    public enum Format {
        /** A database with the tree. */
        EXPORT,
        /** The archive of a node. */
        BACKUP
    }

    /** Creates the new content. */
    @FunctionalInterface
    public interface Writer<T> {
        T write(Path unfinished) throws IOException;
    }

    /**
     * The outcome of {@link #write}.
     *
     * @param result what the writer has returned
     * @param notice says where the former file is kept; empty if it is not kept
     */
    public record Outcome<T>(T result, Optional<String> notice) {}

    /** Lets the writer create a file, which then gets the name. If it fails, nothing is changed. */
    public <T> Outcome<T> write(Writer<T> writer) throws IOException {
        try (PrivateDirectory directory = PrivateDirectory.beside(file)) {
            Path unfinished = directory.path().resolve("unfinished");
            T result = writer.write(unfinished);
            Optional<Path> kept = keptName(unfinished);
            if (kept.isPresent()) {
                rename(file, kept.get());
            }
            rename(unfinished, file);
            return new Outcome<>(result, kept.map(this::notice));
        }
    }

    private Optional<Path> keptName(Path successor) throws IOException {
        // A symbolic link is replaced itself, so the file behind it stays.
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) == 0) {
            return Optional.empty();
        }
        Optional<BackupOrigin> former = originOf(file);
        Optional<BackupOrigin> next = originOf(successor);
        if (former.isPresent() && next.isPresent() && next.get().supersedes(former.get())) {
            return Optional.empty();
        }
        Path kept = Path.of(file + ".before-" + BackupOrigin.hash(label(former), label(next)));
        if (former.isPresent() || Files.notExists(kept)) {
            return Optional.of(kept);
        }
        // Files of unknown origin never replace each other under that name. A tree that nothing
        // identifies keeps only the first, because it cannot recognize its own exports.
        return next.map(_ -> DatedCopy.free(kept));
    }

    private static String label(Optional<BackupOrigin> origin) {
        return origin.map(BackupOrigin::toLabel).orElse("");
    }

    private Optional<BackupOrigin> originOf(Path written) {
        try {
            return format == Format.EXPORT
                    ? BackupOrigin.ofExport(written)
                    : ArchiveReader.originOf(written);
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private void rename(Path from, Path to) throws IOException {
        if (format == Format.EXPORT) {
            Backups.rename(from, to);
        } else {
            DurableFiles.move(from, to);
        }
    }

    private String notice(Path kept) {
        return "the former %s may be of another node, or have guests that this node lacks, so it is kept as %s; if you meant to restore it, run 'jpmxcfs %s %s'"
                .formatted(
                        file,
                        kept,
                        format == Format.EXPORT ? "db import" : "node restore",
                        ShellWord.of(kept));
    }
}
