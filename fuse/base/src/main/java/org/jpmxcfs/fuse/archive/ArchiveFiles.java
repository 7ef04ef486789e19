package org.jpmxcfs.fuse.archive;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;

/** The files of the archive of a journal, and its small notes. Each note may be lost. */
public record ArchiveFiles(Path journalDirectory) {
    public Path directory() {
        return journalDirectory.resolve(".archive");
    }

    /** The archive's own journal. */
    public Path records() {
        return directory().resolve("records");
    }

    /** The state that the archive begins with. */
    public Path base() {
        return directory().resolve("base.db");
    }

    /** The directory of its {@link WholeTree}s. */
    public Path trees() {
        return directory().resolve("trees");
    }

    /** Whether there is an archive, readable or not. */
    public boolean exists() throws IOException {
        return ReadOnlyJournal.isIn(records());
    }

    HistoryIndexer indexer() {
        return new HistoryIndexer(records(), base());
    }

    /** What a copy of the archive needs beside its records; not all of them exist. */
    public List<Path> besideRecords() throws IOException {
        List<Path> files = new ArrayList<>(List.of(base(), gapNote(), redactedNote()));
        files.add(redactedTreesNote());
        WholeTree.listIn(trees()).forEach(tree -> files.add(tree.file()));
        return files;
    }

    // --- a full disk ----------------------------------------------------------------------------

    long indexBytes() {
        File[] all = HistoryIndex.in(records()).toFile().listFiles();
        return all == null ? 0 : Stream.of(all).mapToLong(File::length).sum();
    }

    /**
     * Deletes the history before the first whole tree that frees so much space, even if other
     * processes have those files open.
     *
     * @param segments of the records, which must be closed
     * @return the first entry that is left; empty if the whole archive had to be deleted
     */
    OptionalLong reclaimOldest(List<SegmentStat> segments, long bytes) throws IOException {
        List<WholeTree> trees = WholeTree.listIn(trees());
        long freedBytes = base().toFile().length();
        int count = 0;
        for (WholeTree first : trees) {
            while (count + 1 < segments.size()
                    && segments.get(count + 1).firstIndex() <= first.record()) {
                freedBytes += segments.get(count++).diskBytes();
            }
            if (freedBytes >= bytes) {
                DiskSpace.reclaim(base()); // first: without it, readers begin with a tree
                for (SegmentStat segment : segments.subList(0, count)) {
                    JournalFiles.reclaim(segment);
                }
                for (WholeTree earlier : trees.subList(0, trees.indexOf(first))) {
                    Files.delete(earlier.file());
                }
                return OptionalLong.of(first.index() + 1);
            }
            freedBytes += first.diskBytes();
        }
        reclaimAll();
        return OptionalLong.empty();
    }

    private void reclaimAll() throws IOException {
        // The newest segment first, so that a crash leaves a shorter archive, or none.
        try (Stream<Path> all = Files.list(records())) {
            for (Path file :
                    all.filter(Files::isRegularFile).sorted(Comparator.reverseOrder()).toList()) {
                DiskSpace.reclaim(file);
            }
        }
        FileTree.delete(directory());
    }

    // --- gaps -----------------------------------------------------------------------------------

    /** The file with {@link #gapRevision}. It is replaced whenever the gaps change. */
    public Path gapNote() {
        return directory().resolve("gap");
    }

    /**
     * A text that changes with the gaps; empty if there never was one. A view that was built before
     * may list changes whose contents are gone.
     */
    public String gapRevision() throws IOException {
        return read(gapNote()).orElse("damaged").strip();
    }

    /** No gap ends after this entry; the largest index if that is unknown. */
    public long lastGapIndex() throws IOException {
        String revision = gapRevision();
        try {
            return revision.isEmpty() ? 0 : Long.parseLong(revision.split(" ", 2)[0]);
        } catch (NumberFormatException damaged) {
            return Long.MAX_VALUE;
        }
    }

    /** Notes a gap that ends at an entry. Readers then open the history again. */
    void noteGap(long lastIndex) throws IOException {
        write(gapNote(), List.of(Math.max(lastIndex, lastGapIndex()) + " " + UUID.randomUUID()));
    }

    /**
     * Discards all that was derived from the records, after files were damaged, repaired or put
     * back. A file from a backup may also hold what a redaction has removed since.
     */
    void noteOtherRecords(long lastGapIndex) throws IOException {
        indexer().dropAll();
        storeRedacted(List.of());
        noteGap(lastGapIndex);
    }

    // --- redactions -----------------------------------------------------------------------------

    private Path redactedNote() {
        return directory().resolve("redacted");
    }

    /** Earlier releases note a redaction, but leave the whole trees as they are. */
    private Path redactedTreesNote() {
        return directory().resolve("redacted-trees");
    }

    /** The IDs of the redactions that were carried out in the archive. */
    Set<String> redacted() throws IOException {
        Set<String> ids = new TreeSet<>(linesOf(redactedNote()));
        if (Files.exists(trees())) {
            ids.retainAll(linesOf(redactedTreesNote()));
        }
        return ids;
    }

    void storeRedacted(Collection<String> ids) throws IOException {
        write(redactedTreesNote(), ids);
        write(redactedNote(), ids);
    }

    void createTreeDirectory() throws IOException {
        if (Files.notExists(trees())) {
            storeRedacted(redacted());
            Files.createDirectory(trees(), FileTree.OWNER_ONLY);
            DurableFiles.sync(directory());
        }
    }

    // --- notes ----------------------------------------------------------------------------------

    /** The text of a note, which is empty if the note is missing; absent if it has a bad block. */
    private static Optional<String> read(Path note) throws IOException {
        try {
            return SystemError.unlessBadBlock(
                    note, () -> new String(Files.readAllBytes(note), StandardCharsets.UTF_8));
        } catch (NoSuchFileException none) {
            return Optional.of("");
        }
    }

    static List<String> linesOf(Path note) throws IOException {
        return read(note).orElse("").lines().toList();
    }

    static void write(Path note, Collection<String> lines) throws IOException {
        byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        DurableFiles.replace(note, text, FileTree.OWNER_FILE);
    }
}
