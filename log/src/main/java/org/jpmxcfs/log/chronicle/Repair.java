package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;

/** Keeps the good part of a damaged journal. After a crash it can be repeated. */
final class Repair {
    private static final int PART_BYTES = 64 << 10;

    private final Path directory;
    private final JournalScan found;
    private final Instant now;
    private final List<Path> aside = new ArrayList<>();

    private Repair(Path directory, JournalScan found, Instant now) {
        this.directory = directory;
        this.found = found;
        this.now = now;
    }

    static List<Path> run(JournalConfig config, InstantSource clock) throws JournalException {
        Path directory = config.directory();
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try {
            return run(config, clock.instant());
        } catch (IOException e) {
            throw IoErrors.notWritten("cannot repair the journal " + directory, directory, e);
        }
    }

    /** Repairs one damage after the other: a repair may reveal the next one. */
    private static List<Path> run(JournalConfig config, Instant now) throws IOException {
        Path directory = config.directory();
        JournalDirectory.deleteLeftOvers(directory);
        List<Path> aside = new ArrayList<>();
        int filesMax = JournalDirectory.list(directory).size();
        for (int round = 0; round < filesMax; round++) {
            JournalScan found = JournalScan.of(config);
            if (found.damage == null) {
                break;
            }
            Repair repair = new Repair(directory, found, now);
            repair.run();
            aside.addAll(repair.aside);
        }
        return List.copyOf(aside);
    }

    private void run() throws IOException {
        Path damaged = found.damaged;
        Path rebuilt = rebuild(damaged);
        if (rebuilt == null || !found.damage.afterPowerCut()) { // that one shows by itself
            mark();
        }
        // Segments after a gap are useless, and would be taken for the end of the journal.
        List<Path> files = found.files;
        for (int i = files.size() - 1; !files.get(i).equals(damaged); i--) {
            putAside(files.get(i));
        }
        if (rebuilt == null) {
            putAside(damaged);
        } else {
            exchange(damaged, rebuilt);
        }
        DurableFiles.sync(directory);
    }

    /** Marks the journal before any file changes: the next writer must know of the repair. */
    private void mark() throws IOException {
        Path mark = directory.resolve(JournalDirectory.REPAIRED);
        if (!Files.exists(mark)) {
            Files.createFile(mark);
            DurableFiles.sync(directory);
        }
    }

    private void exchange(Path damaged, Path rebuilt) throws IOException {
        Path file = JournalDirectory.storedFile(damaged);
        Path kept = JournalDirectory.asideOf(file, now);
        Files.createLink(kept, file);
        aside.add(0, kept);
        DurableFiles.sync(directory);
        DurableFiles.move(rebuilt, damaged);
        Files.deleteIfExists(JournalDirectory.compressed(damaged));
    }

    private void putAside(Path segment) throws IOException {
        aside.addAll(0, JournalDirectory.putAside(segment, now));
    }

    /** Copies the good part of the damaged segment; null if there is none. */
    private Path rebuild(Path damaged) throws IOException {
        if (found.segments.stream().noneMatch(segment -> segment.file().equals(damaged))) {
            return null;
        }
        long end = found.newest.offset();
        Path copy = directory.resolve(JournalDirectory.COPYING);
        Files.deleteIfExists(copy);
        try (SegmentBytes source = SegmentBytes.open(damaged);
                FileChannel target =
                        JournalDirectory.open(
                                copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
            for (long at = 0; at < end; at += part.limit()) {
                source.read(part.clear().limit((int) Math.min(PART_BYTES, end - at)), at);
                target.write(part.flip(), at);
            }
        }
        SegmentFile.close(copy, end);
        return copy;
    }
}
