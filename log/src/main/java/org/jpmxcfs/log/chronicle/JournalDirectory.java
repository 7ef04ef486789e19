package org.jpmxcfs.log.chronicle;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.util.FileTree;

/**
 * Names, rights, locks and listing of the files in a journal directory.
 *
 * <p>A segment {@code NAME.cq4} may also have the file {@code NAME.cq4.gz}, which the journal or a
 * person has made. {@link #isCompressed} decides by their contents which of the two is the segment.
 * Files with other names are ignored.
 */
final class JournalDirectory {
    /** Segments get their cycle number and name from it. It does not decide when they end. */
    static final RollCycle ROLL_CYCLE = LegacyRollCycles.MINUTELY;

    static final String METADATA = "metadata.cq4t";

    /** Where Chronicle works. It finds only the segment there that it writes. */
    static final String QUEUE = ".queue";

    /** Marks that a repair has removed entries; deleted once a segment records that. */
    static final String REPAIRED = ".repaired";

    /** Marks that a writer has met a disk error; deleted once the newest segment is replaced. */
    static final String FAILED = ".failed";

    static final String COMPRESSING = ".packing";

    static final String COPYING = ".copying";

    static final int CLOSE_MARK_BYTES = 4;
    private static final String SUFFIX = ".cq4";
    private static final String COMPRESSED_SUFFIX = ".gz";
    static final String ASIDE = ".damaged-";
    private static final String NAME_FORM = "yyyyMMdd-HHmm";
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern(NAME_FORM).withZone(ZoneOffset.UTC);

    private JournalDirectory() {}

    /** Size of a file whose last record ends at {@code position}, with its closing mark. */
    static long closedBytes(long position) {
        return ((position + 3) & ~3) + CLOSE_MARK_BYTES;
    }

    static int cycleOf(long timeMillis) {
        return (int) Math.floorDiv(timeMillis, (long) ROLL_CYCLE.lengthInMillis());
    }

    static long timeOf(int cycle) {
        return (long) cycle * ROLL_CYCLE.lengthInMillis();
    }

    static Path fileOf(Path directory, int cycle) {
        return directory.resolve(NAME.format(Instant.ofEpochMilli(timeOf(cycle))) + SUFFIX);
    }

    static int cycleOf(Path file) {
        return cycleOf(file.getFileName().toString());
    }

    private static int cycleOf(String name) {
        LocalDate month = LocalDate.of(number(name, 0, 4), number(name, 4, 6), 1);
        long days = month.toEpochDay() + number(name, 6, 8) - 1;
        long minutes = (days * 24 + number(name, 9, 11)) * 60 + number(name, 11, 13);
        return cycleOf(TimeUnit.MINUTES.toMillis(minutes));
    }

    private static int number(String name, int start, int end) {
        return Integer.parseInt(name, start, end, 10);
    }

    /** A free name for a damaged file. Earlier versions refuse a journal with other names. */
    static Path asideOf(Path file, Instant now) {
        return DatedCopy.free(Path.of(file + ASIDE + DatedCopy.stamp(now)));
    }

    /** Renames the file of a segment, compressed or not; returns the new names. */
    static List<Path> putAside(Path segment, Instant now) throws IOException {
        List<Path> kept = new ArrayList<>();
        for (Path file : List.of(segment, compressed(segment))) {
            if (Files.exists(file)) {
                Path aside = asideOf(file, now);
                DurableFiles.move(file, aside);
                kept.add(aside);
            }
        }
        return kept;
    }

    /** The segments, oldest first, by the names of their uncompressed files. */
    static List<Path> list(Path directory) throws JournalException {
        Set<String> names = names(directory);
        List<Path> segments = segments(directory, names);
        segments.removeAll(leftOvers(segments, names));
        return segments;
    }

    /** Deletes the files that {@link #list} leaves out, and those of an interrupted compression. */
    static void deleteLeftOvers(Path directory) throws JournalException {
        Set<String> names = names(directory);
        List<Path> segments = segments(directory, names);
        List<Path> unneeded = new ArrayList<>(leftOvers(segments, names));
        unneeded.add(compressed(directory.resolve(COMPRESSING)));
        unneeded.add(directory.resolve(METADATA)); // where earlier versions had it
        for (Path leftOver : unneeded) {
            deleteIfWritable(leftOver, Files::deleteIfExists);
        }
        for (Path segment : segments) {
            if (names.contains(segment.getFileName().toString())) {
                deleteIfWritable(segment, JournalDirectory::deleteUncompressed);
            }
        }
    }

    private static void deleteIfWritable(Path file, Deletion deletion) throws JournalException {
        try {
            deletion.delete(file);
        } catch (IOException e) {
            if (!SystemError.isDiskUnwritable(e)) { // otherwise the next start deletes it
                throw IoErrors.failed("cannot delete " + file, e);
            }
        }
    }

    @FunctionalInterface
    interface Deletion {
        void delete(Path file) throws IOException;
    }

    /**
     * Deletes the uncompressed file of a compressed segment, if the compressed one is intact. If
     * only the uncompressed one is intact, it becomes the segment.
     */
    static void deleteUncompressed(Path segment) throws IOException {
        if (!Files.exists(segment) || !isCompressed(segment)) {
            return;
        }
        if (isWhole(SegmentScan.open(segment, 0))) {
            DurableFiles.delete(segment);
        } else if (isWhole(SegmentScan.openUncompressed(segment))) {
            renameWithDate(compressed(segment));
        }
    }

    private static boolean isWhole(SegmentScan scan) throws IOException {
        try (scan) {
            while (scan.next() != null) {}
            return scan.end().end() == SegmentScan.End.CLOSED;
        }
    }

    /** Deletes a segment. A person's copy is renamed first, or it would become the segment. */
    static void delete(Path segment, Deletion deletion) throws IOException {
        try {
            renameGzippedCopy(segment);
        } catch (IOException e) {
            SystemError.requireDiskFull(e); // the space matters more than the copy
        }
        deletion.delete(segment);
        deletion.delete(compressed(segment));
    }

    /** Frees the name of a segment's compressed file if a person's copy has it. */
    static void renameGzippedCopy(Path segment) throws IOException {
        if (!isCompressed(segment) && Files.exists(compressed(segment))) {
            renameWithDate(compressed(segment));
        }
    }

    /** Gives a file of a segment a name that is ignored: {@code NAME.cq4.DATE[.gz]}. */
    static void renameWithDate(Path file) throws IOException {
        Path segment = segmentOf(file);
        String date = DatedCopy.stamp(Files.getLastModifiedTime(file).toInstant());
        String suffix = file.equals(segment) ? "" : COMPRESSED_SUFFIX;
        DurableFiles.moveExisting(file, DatedCopy.free(Path.of(segment + "." + date + suffix)));
    }

    /** The name of the uncompressed file, for either file of a segment. */
    static Path segmentOf(Path file) {
        return file.resolveSibling(segmentOf(file.getFileName().toString()));
    }

    private static String segmentOf(String name) {
        return name.endsWith(COMPRESSED_SUFFIX)
                ? name.substring(0, name.length() - COMPRESSED_SUFFIX.length())
                : name;
    }

    static Path compressed(Path segment) {
        return segment.resolveSibling(segment.getFileName() + COMPRESSED_SUFFIX);
    }

    /** {@link #compressed} in a form whose attributes are read faster. */
    static File compressedFile(Path segment) {
        return new File(segment + COMPRESSED_SUFFIX);
    }

    /**
     * Whether a segment is read from its compressed file. If both files exist, a compressed file of
     * the journal counts. One of gzip is a copy, which may be old or incomplete, unless gunzip was
     * interrupted while it unpacked that file.
     */
    static boolean isCompressed(Path segment) {
        if (!compressedFile(segment).exists()) {
            return false;
        }
        if (!segment.toFile().exists()) {
            return true;
        }
        try (PlainSegment file = PlainSegment.open(compressed(segment))) {
            return CompressedSegment.isIn(file) || GzippedSegment.continues(file, segment);
        } catch (IOException unreadableOrDeleted) {
            return !segment.toFile().exists();
        }
    }

    /** Whether a segment is read from a file that a person has made with gzip. */
    static boolean isGzipped(Path segment) {
        if (!isCompressed(segment)) {
            return false;
        }
        try (SegmentBytes bytes = CompressedSegment.open(compressed(segment))) {
            return bytes instanceof GzippedSegment;
        } catch (IOException unreadableOrDeleted) {
            return false;
        }
    }

    static Path storedFile(Path segment) {
        return isCompressed(segment) ? compressed(segment) : segment;
    }

    private static Set<String> names(Path directory) throws JournalException {
        refuseFile(directory);
        // One that is compressed meanwhile may show under neither of its names, but not twice.
        while (true) {
            Set<String> seen = namesOnce(directory);
            if (seen.equals(namesOnce(directory))) {
                return seen;
            }
        }
    }

    private static Set<String> namesOnce(Path directory) throws JournalException {
        // A stream of paths takes several times as long, which counts with hundreds of segments.
        String[] names = directory.toFile().list();
        if (names == null) {
            try {
                Files.newDirectoryStream(directory).close(); // unlike list(), it gives the reason
                throw new IOException("the journal directory could not be read");
            } catch (IOException e) {
                throw IoErrors.failed("cannot list " + directory, e);
            }
        }
        return new HashSet<>(Arrays.asList(names));
    }

    private static List<Path> segments(Path directory, Set<String> names) {
        Set<String> segments = new TreeSet<>();
        for (String name : names) {
            if (isSegment(segmentOf(name))) {
                segments.add(segmentOf(name));
            }
        }
        return segments.stream().map(directory::resolve).collect(Collectors.toList());
    }

    // Readers of earlier versions created an empty file if they opened a segment while it was
    // deleted. Only the newest may be empty because an earlier version has just begun it.
    private static List<Path> leftOvers(List<Path> sorted, Set<String> names)
            throws JournalException {
        List<Path> empty = new ArrayList<>();
        for (Path file : sorted.subList(0, Math.max(0, sorted.size() - 1))) {
            if (names.contains(file.getFileName().toString())
                    && isEmpty(file)
                    && !isCompressed(file)) {
                empty.add(file);
            }
        }
        return empty;
    }

    /** A size that cannot be read is not 0: an empty segment is deleted. */
    private static boolean isEmpty(Path file) throws JournalException {
        try {
            return Files.size(file) == 0;
        } catch (NoSuchFileException deletedMeanwhile) {
            return true;
        } catch (IOException e) {
            throw IoErrors.failed("cannot read the journal " + file.getParent(), e);
        }
    }

    // A regular expression takes several times as long, which counts with hundreds of segments.
    static boolean isSegment(String name) {
        try {
            return name.length() == NAME_FORM.length() + SUFFIX.length()
                    && name.endsWith(SUFFIX)
                    && name.charAt(NAME_FORM.indexOf('-')) == '-'
                    && cycleOf(name) >= 0;
        } catch (NumberFormatException | DateTimeException other) {
            return false;
        }
    }

    private static boolean isKnown(String name) {
        return name.equals("lock") // of earlier versions
                || name.equals(METADATA)
                || name.equals("lost+found")
                || (name.startsWith(".") && !name.contains(SUFFIX)); // not an editor's swap file
    }

    /** Whether a file is neither a segment nor one of the other files that belong beside them. */
    static boolean isUnused(Path file) {
        String name = file.getFileName().toString();
        return isSegment(segmentOf(name))
                ? !storedFile(segmentOf(file)).equals(file)
                : !isKnown(name);
    }

    /** Refuses a directory that has other files and no segment, as its path is probably wrong. */
    static void refuseOtherUse(Path directory) throws JournalException {
        Set<String> names = names(directory);
        Optional<String> other =
                names.stream().filter(name -> !isKnown(name) && !name.contains(ASIDE)).findAny();
        if (other.isPresent() && segments(directory, names).isEmpty()) {
            throw new JournalException(
                    Reason.FOREIGN,
                    "%s has no journal, but other files such as %s; use an empty directory"
                            .formatted(directory, other.get()));
        }
    }

    static void createDirectory(Path directory) throws JournalException {
        refuseFile(directory);
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory, FileTree.OWNER_ONLY);
                DurableFiles.sync(directory.toAbsolutePath().getParent());
            }
        } catch (IOException e) {
            throw IoErrors.notWritten(
                    "cannot create the journal directory " + directory, directory, e);
        }
    }

    /**
     * Creates the mark {@link #FAILED}, and returns whether it exists. It needs no sync, as it is
     * about the kernel's cache, which a power failure empties too.
     */
    static boolean markFailed(Path directory) {
        try {
            open(directory.resolve(FAILED), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
            return true;
        } catch (IOException readOnlyOrFull) {
            return false;
        }
    }

    static void refuseFile(Path directory) throws JournalException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new JournalException(
                    Reason.FOREIGN,
                    directory
                            + " is a file, but the journal needs a directory at this path; move the file away");
        }
    }

    /** Opens a file; if that creates it, only its owner may access it. */
    static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), FileTree.OWNER_FILE);
    }
}
