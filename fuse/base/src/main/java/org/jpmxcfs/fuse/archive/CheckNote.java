package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of the daemon's last {@link ArchiveCheck}: the damaged files, a line each. The time of
 * the note is that of the check.
 */
public record CheckNote(ArchiveFiles files) {
    private static final Logger LOG = LoggerFactory.getLogger(CheckNote.class);

    /** Damage should show while a backup still has the file. */
    private static final Duration PERIOD = Duration.ofDays(7);

    private static final FileTime REQUESTED = FileTime.fromMillis(0);

    private Path file() {
        return files.directory().resolve("checked");
    }

    public List<Path> damagedFiles() throws IOException {
        return ArchiveFiles.linesOf(file()).stream()
                .filter(line -> line.matches("[\\w./-]+"))
                .map(files.directory()::resolve)
                .toList();
    }

    void store(List<Path> damaged, Instant now) throws IOException {
        ArchiveFiles.write(
                file(),
                damaged.stream()
                        .map(path -> files.directory().relativize(path).toString())
                        .toList());
        Files.setLastModifiedTime(file(), FileTime.from(now));
    }

    /** Makes a check due, unless damage is known. Any process that meets damage may call it. */
    void requestCheck() {
        try {
            if (damagedFiles().isEmpty()) {
                Files.setLastModifiedTime(file(), REQUESTED);
            }
        } catch (IOException e) {
            LOG.debug("cannot ask for a check of the archive", e);
        }
    }

    boolean isRequested() throws IOException {
        return Files.exists(file()) && Files.getLastModifiedTime(file()).equals(REQUESTED);
    }

    /** While damage is known, any change of a file may be its replacement from a backup. */
    boolean isDue(Instant now) throws IOException {
        if (Files.notExists(file())) {
            return true;
        }
        Instant checked = Files.getLastModifiedTime(file()).toInstant();
        return Duration.between(checked, now).abs().compareTo(PERIOD) >= 0
                || (!damagedFiles().isEmpty() && hasNewerFile());
    }

    private boolean hasNewerFile() throws IOException {
        FileTime checked = changeTimeOf(file());
        try (Stream<Path> segments = Files.list(files.records())) {
            for (Path other : Stream.concat(segments, Stream.of(files.base())).toList()) {
                if (Files.isRegularFile(other) && changeTimeOf(other).compareTo(checked) > 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Unlike the time of the last modification, no copy preserves it. */
    private static FileTime changeTimeOf(Path path) throws IOException {
        return (FileTime) Files.getAttribute(path, "unix:ctime");
    }
}
