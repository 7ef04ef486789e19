package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.DurableFiles;

/**
 * The steps by which {@link JournalFiles} changes a damaged journal. After a crash, each can be
 * repeated.
 */
final class Repair {
    private static final int PART_BYTES = 64 << 10;

    private Repair() {}

    /**
     * Ends a journal after the first bytes of the first of these segments, its newest ones. Returns
     * the dated names of the former files.
     */
    static List<Path> cut(List<Path> files, long goodBytes, boolean afterPowerCut, Instant now)
            throws IOException {
        Path damaged = files.get(0);
        Path directory = damaged.toAbsolutePath().getParent();
        Path rebuilt = goodBytes == 0 ? null : damaged.resolveSibling(JournalDirectory.COPYING);
        if (rebuilt != null) {
            copyClosed(damaged, goodBytes, rebuilt);
        }
        if (rebuilt == null || !afterPowerCut) { // that one shows by itself
            mark(directory);
        }
        // Segments after a gap are useless, and would be taken for the end of the journal.
        List<Path> aside = new ArrayList<>();
        for (int i = files.size() - 1; i > 0; i--) {
            aside.addAll(0, JournalDirectory.putAside(files.get(i), now));
        }
        if (rebuilt == null) {
            aside.addAll(0, JournalDirectory.putAside(damaged, now));
        } else {
            exchange(damaged, rebuilt, now).ifPresent(kept -> aside.add(0, kept));
        }
        DurableFiles.sync(directory);
        return aside;
    }

    /** Marks the journal before any file changes: the next writer must know of the repair. */
    static void mark(Path directory) throws IOException {
        Path mark = directory.resolve(JournalDirectory.REPAIRED);
        if (!Files.exists(mark)) {
            Files.createFile(mark);
            DurableFiles.sync(directory);
        }
    }

    /**
     * Puts a rebuilt segment in place. Returns the dated name of its former file, if it had one.
     */
    static Optional<Path> exchange(Path damaged, Path rebuilt, Instant now) throws IOException {
        JournalDirectory.renameGzippedCopy(damaged);
        Path file = JournalDirectory.storedFile(damaged);
        if (!file.equals(damaged) && Files.exists(damaged)) {
            JournalDirectory.renameWithDate(damaged); // it was not read, and may be intact
        }
        Optional<Path> kept = Optional.empty();
        if (Files.exists(file)) {
            kept = Optional.of(Files.createLink(JournalDirectory.asideOf(file, now), file));
            DurableFiles.sync(damaged.toAbsolutePath().getParent());
        }
        DurableFiles.move(rebuilt, damaged);
        Files.deleteIfExists(JournalDirectory.compressed(damaged));
        return kept;
    }

    /** Copies a segment up to {@code end}, closes the copy there, and syncs it. */
    static void copyClosed(Path segment, long end, Path copy) throws IOException {
        Files.deleteIfExists(copy);
        try (SegmentBytes source = SegmentBytes.open(segment);
                FileChannel target =
                        JournalDirectory.open(
                                copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
            for (long at = 0; at < end; at += part.limit()) {
                if (source.read(part.clear().limit((int) Math.min(PART_BYTES, end - at)), at) < 0) {
                    break; // the file may lack the padding of its last record
                }
                target.write(part.flip(), at);
            }
        }
        SegmentFile.close(copy, end);
    }
}
